package node

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/storage/s3/s3test"
	"parley/log/event"
	"parley/projections/chat"
)

func TestTrialCopyLeavesProductionAlone(t *testing.T) {
	t.Parallel()
	x, outside := newTimeTravel(t), s3test.New(t)
	x.talk(1)
	x.stop(0)
	before := x.listShare()
	set, err := backup.Open(x.cfg[0].Backup.Dir)
	x.must(err)
	restoring := backup.Restoring{Dir: t.TempDir(), Pool: x.options(), NoKeys: true, Trial: true}
	restored, err := set.Restore(t.Context(), restoring, time.Now(), nil)
	x.must(err)
	x.configure(restored.Pool) // with production's backup.dir
	c := &x.cfg[0]
	c.Feeds = []config.Feed{{Name: "new", Adapter: "jsonl", Dir: x.share + "/archive", Every: time.Second}}
	c.Files.S3 = config.S3{Endpoint: outside.URL, Bucket: s3test.Bucket, AccessKey: "key", SecretKeyFile: c.SigningKey}
	c.Tracing.Collector = outside.URL
	x.must(os.Remove(filepath.Join(c.Data, "TRIAL"))) // the certificate is enough
	x.startOnNewTimeline(event.PausedByRestore)
	x.post(1)

	n := x.nodes[0]
	api := n.adminOptions()
	_, backupNow := api.BackUp(t.Context(), "admin:test", false)
	_, resume := api.Pool.Submit(t.Context(), n.agent.Request(&chat.ResumeFeed{Feed: "jsonl"}))
	_, byHand := set.CreateFromStopped(t.Context(), n.log, backup.Creating{})
	setFeed := api.FeedOps.Check("other", &event.FeedInfo{}, false)
	for i, err := range []error{backupNow, resume, byHand, setFeed, api.FeedOps.MayRetire()} {
		if !strings.Contains(fmt.Sprint(err), "trial copy") {
			t.Errorf("command %d: %v", i, err)
		}
	}
	for _, path := range []string{"/", "/rooms", "/admin", "/help", "/help/operate/backup"} {
		response, err := http.Get("http://" + n.Addresses().Ops + path)
		x.must(err)
		page, err := io.ReadAll(response.Body)
		x.must(err, response.Body.Close())
		if !strings.Contains(string(page), "is a trial copy.") || !strings.Contains(string(page), "/trial-copy.css") {
			t.Errorf("%s has no banner", path)
		}
	}
	if marked, err := datadir.IsTrial(c.Data); !marked {
		t.Errorf("the audit log has not brought the marker back: %v", err)
	}
	unfenced := &Node{cfg: *c, parts: parts{log: n.log, views: n.views}}
	if unfenced.confirmTrial() == nil {
		t.Error("a node with another CA's certificate would run unfenced")
	}
	x.stop(0)
	if after := x.listShare(); after != before || outside.Requests() > 0 {
		t.Errorf("%d requests; the share was\n%s\nand is\n%s", outside.Requests(), before, after)
	}

	added, _, err := restored.Pool.AddNode("n2", "", "", time.Now())
	x.must(err)
	second, err := added.Load(nil)
	x.must(err)
	if id, err := pki.LoadIdentity(second.TLS.CA, second.TLS.Cert, second.TLS.Key); err != nil || !id.IsTrial() {
		t.Errorf("an added node is no part of the trial: %v", err)
	}
}

func TestTrialCertificateLeavesNoMarkerInRealData(t *testing.T) {
	t.Parallel()
	x := newTimeTravel(t)
	x.stop(0)
	options := x.options()
	options.Trial = true
	trial, err := pooldir.Init(t.TempDir(), options, time.Now())
	x.must(err)
	wrong, err := trial.Nodes[0].Load(nil)
	x.must(err)
	ownCA, ownErr := os.ReadFile(x.cfg[0].TLS.CA) // without it, the node refuses its data directory
	trialCA, err := os.ReadFile(wrong.TLS.CA)
	x.must(ownErr, err, os.WriteFile(wrong.TLS.CA, append(ownCA, trialCA...), 0o600))
	x.cfg[0].TLS = wrong.TLS
	x.start()
	if marked, err := datadir.IsTrial(x.cfg[0].Data); marked || err != nil || !x.nodes[0].jobs.Trial {
		t.Errorf("marked: %t, %v; fenced: %t", marked, err, x.nodes[0].jobs.Trial)
	}
}

// listShare returns the names and times of all files and directories in the share.
func (x *timeTravel) listShare() string {
	var list strings.Builder
	x.must(filepath.WalkDir(x.share, func(name string, _ fs.DirEntry, unread error) error {
		info, err := os.Stat(name)
		if err == nil {
			fmt.Fprintln(&list, name, info.ModTime())
		}
		return errors.Join(unread, err)
	}))
	return list.String()
}
