package node

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/node/mailforward"
	"parley/compliance/adaptertest"
	"parley/internal/base/jobs"
	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
	"parley/webfront/files"
)

// n1 is recovered, and is down while n2 and n3 go on as the old pool. All share one directory for backups.
func TestOldSiteIsFenced(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	backups, mailbox := t.TempDir(), adaptertest.NewMailbox(t)
	x := newTrio(t, func(c *config.Config) {
		c.Backup.Dir = backups
		c.Scrub.Every = time.Hour // the fence interrupts this check, which must not end the node
		c.MailServers = []config.MailServer{{Name: "relay", Address: mailbox.Addr, NoTLS: true}}
		c.Mail = config.Mail{Server: "relay", From: "chat@contoso.test"}
	})
	archive := markedDir(t, t.TempDir())
	info := event.FeedInfo{Adapter: "jsonl", Options: []event.FeedOption{{Name: "dir", Value: archive}}}
	admin := chat.Origin{By: "admin:test", Trusted: true}
	setFeed := chat.Request{Origin: admin, Command: &chat.SetFeed{Feed: "archive", Info: info}}
	if _, err := x.nodes[0].Do(t.Context(), setFeed); err != nil {
		t.Fatal(err)
	}
	x.write(0, "before")
	x.stopAll()
	x.recoverOn(0)
	chosen := x.awaitTimelineInMark(0)
	x.stop(0)

	x.nodes[1], x.nodes[2] = x.open(1), x.open(2)
	x.ready(1)
	x.ready(2)
	x.write(1, "old")
	old := x.nodes[1]
	sip := old.Addresses().SIP
	if err := old.deletion.Check(); err == nil || !strings.Contains(err.Error(), "recovered without these nodes") {
		t.Errorf("the old site has seen the mark, and says of deletion: %v", err)
	}
	if len(servingJobs(old)) == 0 {
		t.Fatal("the old site runs no jobs")
	}

	x.nodes[0] = x.open(0)
	x.ready(0)
	for _, n := range x.nodes[1:] {
		until(t, "the node has stopped its clients and jobs", func() bool {
			return n.front.Load() == nil && n.browser.Load() == nil && len(servingJobs(n)) == 0
		})
		expectFenced(t, n)
		expectOutOfService(t, n, http.MethodPost, mailforward.Path)
	}
	if conn, err := net.Dial("tcp", sip); err == nil {
		t.Error("the SIP port is still open", conn.Close())
	}
	const finding = "n2 and n3 are back after the pool was recovered without them. Their history differs, " +
		"and each holds no messages that the pool lacks: run `parley pool rejoin`"
	until(t, "the survivor says that they are back", func() bool {
		err := x.nodes[0].members.CheckNodes()
		return err != nil && strings.HasPrefix(err.Error(), finding)
	})
	if timeline := x.nodes[0].views.State().Timeline(); timeline != chosen {
		t.Errorf("the survivor has left its timeline %d for %d", chosen, timeline)
	}

	x.stop(1)
	x.stop(2)
	until(t, "the finding ends", func() bool { return x.nodes[0].members.CheckNodes() == nil })
	x.write(0, "after")
	x.stop(0)
	x.nodes[1], x.nodes[2] = x.open(1), x.open(2)
	for _, n := range x.nodes[1:] {
		expectFenced(t, n)
		if n.front.Load() != nil || len(servingJobs(n)) > 0 || !strings.Contains(n.Waits(), "parley pool rejoin") {
			t.Errorf("after a restart, %s runs %v, and waits because %s", n.id, servingJobs(n), n.Waits())
		}
	}
}

// The operator goes back to the history of the old site, while n3 still runs there.
func TestServingNodeRestartsWhenItsFenceLifts(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTrio(t, func(*config.Config) {})
	x.write(0, "before")
	x.stopAll()
	x.recoverOn(0)
	x.stop(0)
	x.nodes[1], x.nodes[2] = x.open(1), x.open(2)
	x.ready(1)
	x.ready(2)
	x.write(1, "old")
	var restarts atomic.Bool
	x.nodes[2].OnRestart(Restarter{Begin: func() { restarts.Store(true) }})
	x.nodes[0] = x.open(0)
	expectFenced(t, x.nodes[1])
	expectFenced(t, x.nodes[2])
	x.stop(0)
	x.stop(1)
	if restarts.Load() {
		t.Fatal("n3 restarts while it is fenced")
	}
	x.recoverOn(1)
	until(t, "n3 restarts", restarts.Load)
}

// The old nodes have had a leader and are still starting when the recovered node calls them.
func TestNodeThatIsFencedWhileItStartsOpensNothing(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	backups := t.TempDir()
	x := newTrio(t, func(c *config.Config) {
		c.Backup.Dir = backups
		c.Demo = false // making the demo would hold the start too
	})
	x.stopAll()
	x.recoverOn(0)
	x.awaitTimelineInMark(0)
	x.stop(0)

	var held atomic.Int32
	holding, release := context.WithCancel(t.Context())
	defer release()
	holdStart := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.MessageKey && strings.Contains(a.Value.String(), "message ids jump") {
			held.Add(1)
			<-holding.Done()
		}
		return a
	}
	x.log = slog.New(slog.NewTextHandler(io.Discard, &slog.HandlerOptions{ReplaceAttr: holdStart}))
	x.nodes[1], x.nodes[2] = x.open(1), x.open(2)
	until(t, "both starts are held", func() bool { return held.Load() == 2 })
	x.nodes[0] = x.open(0)
	until(t, "both are fenced", func() bool { return x.nodes[1].isFenced() && x.nodes[2].isFenced() })
	release()
	time.Sleep(timeToMisbehave)
	for _, n := range x.nodes[1:] {
		select {
		case <-n.Ready():
			t.Errorf("%s has opened its fronts and started its jobs", n.id)
		default:
			expectFenced(t, n)
		}
	}
}

// The removal of a message is in both histories. Its erasure falls due when the old nodes are fenced.
func TestFencedNodeErasesNothing(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	due := make(chan struct{})
	delayErasure := func(_ event.NodeID, job jobs.Job) jobs.Job {
		if erase := job.Run; job.Name == "erasure" {
			job.Run = func(ctx context.Context) error {
				select {
				case <-due:
				case <-ctx.Done():
				}
				return erase(ctx)
			}
		}
		return job
	}
	x := configurePool(t, 3, slog.New(slog.DiscardHandler))
	x.timing = &timing{clock: machineClock, eraseGather: 50 * time.Millisecond, alterJob: delayErasure}
	x.start()
	const text = "said by mistake"
	x.postAndRemove(text)
	x.write(0, "before")
	x.stopAll()
	x.recoverOn(0)
	x.stop(0)
	x.nodes[1], x.nodes[2] = x.open(1), x.open(2)
	x.ready(1)
	x.ready(2)
	x.nodes[0] = x.open(0)
	x.ready(0)
	expectFenced(t, x.nodes[1])
	expectFenced(t, x.nodes[2])

	close(due)
	hasText := func(n *Node) bool {
		events, err := json.Marshal(auditlog.All(t, n.log).Now())
		return err != nil || bytes.Contains(events, []byte(text))
	}
	until(t, "the recovered node erases the text", func() bool { return !hasText(x.nodes[0]) })
	time.Sleep(timeToMisbehave)
	for _, n := range x.nodes[1:] {
		if !hasText(n) {
			t.Errorf("%s has erased the text", n.id)
		}
	}
}

// timeToMisbehave is how long a test watches for something that must not happen.
const timeToMisbehave = 2 * time.Second

func (x *trio) postAndRemove(text string) {
	x.t.Helper()
	rooms := map[string]event.RoomID{}
	for r := range x.nodes[0].views.State().Rooms() {
		rooms[r.Info.Name] = r.ID
	}
	alice := x.both("alice", 0, 0, rooms)
	alice.enter("Lobby")
	alice.ask("POST", "/rooms/"+string(rooms["Lobby"])+"/posts", browser.Post{Key: "1", Text: text})
	remove := chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true},
		Command: &chat.ClearRoom{Room: rooms["Lobby"], Until: machineClock()}}
	if _, err := x.nodes[0].Do(x.t.Context(), remove); err != nil {
		x.t.Fatal(err)
	}
}

// awaitTimelineInMark waits until the mark of the backups has the timeline of a recovered node, and returns it.
func (x *trio) awaitTimelineInMark(i int) uint64 {
	x.t.Helper()
	chosen := x.nodes[i].views.State().Timeline()
	until(x.t, "the mark has the recovery", func() bool {
		timelines, err := x.nodes[i].backups.Destination().Timelines(x.t.Context())
		return err == nil && chosen != 0 && slices.Contains(timelines, chosen)
	})
	return chosen
}

// recoverOn recovers the pool on a stopped node, and starts it.
func (x *trio) recoverOn(i int) {
	x.t.Helper()
	survey, err := stopped.Look([]string{x.cfg[i].Data})
	if err == nil {
		err = survey.Recover("fire")
	}
	if err != nil {
		x.t.Fatal(err)
	}
	x.nodes[i] = x.open(i)
	x.ready(i)
}

// servingJobs returns the running jobs that begin when a node is ready, such as feeds, backups, erasure and mail.
func servingJobs(n *Node) []string {
	running, _ := n.jobs.Unfinished()
	return slices.DeleteFunc(running, func(name string) bool {
		return slices.ContainsFunc(n.startupJobs(), func(job jobs.Job) bool { return job.Name == name })
	})
}

func expectFenced(t *testing.T, n *Node) {
	t.Helper()
	until(t, "the node says only that it is fenced", func() bool {
		status := n.admin().Node()
		return !status.Ready && len(status.Problems) == 1 && strings.Contains(status.Problems[0], "parley pool rejoin")
	})
	if n.deletion.Check() == nil || n.Err() != nil {
		t.Errorf("%s may delete, or has ended: %v", n.id, n.Err())
	}
	expectOutOfService(t, n, http.MethodGet, files.Prefix+"any")
	expectOutOfService(t, n, http.MethodGet, browser.Prefix+"/events")
}

func expectOutOfService(t *testing.T, n *Node, method, path string) {
	t.Helper()
	response := httptest.NewRecorder()
	n.web[len(n.web)-1].Handler.ServeHTTP(response, httptest.NewRequest(method, "https://pool"+path, nil))
	if !strings.Contains(response.Body.String(), "out of service") {
		t.Errorf("%s answers %s with %d: %s", n.id, path, response.Code, response.Body)
	}
}
