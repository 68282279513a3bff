package node

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/config"
	"parley/app/internal/node/archives"
	"parley/internal/base/jobs"
	"parley/internal/storage/destination"
	"parley/projections/chat"
)

func TestUnwritableArchiveIsStillChecked(t *testing.T) {
	t.Parallel()
	x := newTimeTravel(t)
	x.talk(1)
	n, dir := x.nodes[0], t.TempDir()
	// Even root fails the probe: it follows no link out of the directory, and its file's name contains the node's.
	guard := &destination.Guard{Log: auditLog{n}, Node: "no/name"}
	x.must(os.Symlink(filepath.Join(x.share, "archive", destination.MarkName), dir+"/"+destination.MarkName))
	cfg := n.cfg
	cfg.Data, cfg.Feeds = t.TempDir(), []config.Feed{{Name: "jsonl", Adapter: "jsonl", Dir: dir}}
	a := &archives.Archives{Config: &cfg, Log: n.log, Views: n.views, Files: n.files, Pool: n.agent, Now: n.raft.Now,
		Logger: n.logger, Destinations: guard, Members: n.members.Members}
	x.must(a.Open(prometheus.NewRegistry()))
	all := a.Jobs(nil)
	watch := all[slices.IndexFunc(all, func(j jobs.Job) bool { return j.Name == "archive-files" })].RunFor("jsonl")
	says := func(text string) bool {
		x.must(watch(t.Context()))
		return strings.Contains(fmt.Sprint(a.WrongFiles()), text)
	}
	feed, _ := x.state().Feed("jsonl")
	x.must(os.Remove(filepath.Join(x.share, "archive", feed.Last.Name)))
	if !says("cannot write") || !says("is missing") || a.Holdings("jsonl").UpTo == 0 {
		t.Errorf("%v; holdings: %+v", a.WrongFiles(), a.Holdings("jsonl"))
	}
	x.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.PauseFeed{Feed: "jsonl"})
	until(t, "a paused feed without the warning", func() bool { return !says("cannot write") })
}
