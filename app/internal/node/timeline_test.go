package node

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/ops"
)

// timeTravel is a single server that is restored, recovered and put back to copies of its disk. It always has the same
// directories for its archive and its backups.
type timeTravel struct {
	*trio
	share  string
	copies []diskCopy
	ids    map[uint64]bool // of all messages that were ever accepted
}

// travellingFeeds are named after their adapters, and share a directory.
var travellingFeeds = []string{"jsonl", "eml"}

type diskCopy struct {
	cfg config.Config
	dir string
}

// Whatever happens to a server, no message id is used twice, no archive has two events under one name, and nobody
// moves a file.
func TestRestoresAndRollbacks(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	for seed := range uint64(2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			x := newTimeTravel(t)
			steps := []func(*rand.Rand){x.rollBack, x.rollBack, x.rollBack, x.restore, x.restore, x.recover, x.restart}
			random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
			for _, step := range steps {
				x.talk(1 + random.IntN(3))
				x.copyDisk()
				x.talk(1 + random.IntN(20))
				step(random)
			}
			x.talk(1)
			x.checkArchive()
			x.checkBackups()
		})
	}
}

func newTimeTravel(t *testing.T) *timeTravel {
	x := &timeTravel{share: t.TempDir(), ids: map[uint64]bool{},
		trio: &trio{t: t, cfg: make([]config.Config, 1), nodes: make([]*Node, 1), log: slog.New(slog.DiscardHandler)}}
	pool, err := pooldir.Init(t.TempDir(), x.options(), time.Now())
	x.must(err)
	x.configure(pool)
	x.start()
	for _, adapter := range travellingFeeds {
		dir := event.FeedOption{Name: "dir", Value: markedDir(t, filepath.Join(x.share, "archive"))}
		info := event.FeedInfo{Adapter: adapter, Options: []event.FeedOption{dir}}
		x.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.SetFeed{Feed: adapter, Info: info})
	}
	return x
}

func (x *timeTravel) must(errs ...error) {
	x.t.Helper()
	if err := errors.Join(errs...); err != nil {
		x.t.Fatal(err)
	}
}

func (x *timeTravel) options() pooldir.Options {
	return pooldir.Options{Nodes: 1, Domain: "contoso.test", BasePort: freeport.Node.Ports(x.t, 10) - 10, Demo: true}
}

func (x *timeTravel) configure(pool *pooldir.Pool) {
	x.t.Cleanup(func() { x.stop(0) }) // before the directory of the pool is removed
	c, err := pool.Nodes[0].Load(nil)
	x.must(err)
	c.Scrub = config.Scrub{}
	c.Backup.Dir, c.Backup.Every = filepath.Join(x.share, "backup"), time.Second
	c.Feeds = nil
	x.cfg[0] = c
}

func (x *timeTravel) start() {
	x.nodes[0] = x.open(0)
	x.ready(0)
}

func (x *timeTravel) state() *chat.State { return x.nodes[0].views.State() }

func (x *timeTravel) do(origin chat.Origin, c chat.Command) chat.Outcome {
	x.t.Helper()
	out, err := x.nodes[0].Do(x.t.Context(), chat.Request{Origin: origin, Command: c})
	x.must(err)
	return out
}

// post posts some messages, and returns the outcome of the last one.
func (x *timeTravel) post(messages int) chat.Outcome {
	x.t.Helper()
	node := x.nodes[0]
	self, _ := x.state().Node(node.id)
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "desk", Node: node.id, Incarnation: self.Incarnation}
	lobby, _ := x.state().RoomByName("Lobby")
	x.do(alice, &chat.Join{Rooms: []event.RoomID{lobby.ID}})
	var last chat.Outcome
	for range messages {
		last = x.do(alice, &chat.Post{Room: lobby.ID, Text: fmt.Sprint("message ", len(x.ids))})
		if x.ids[last.Result.MessageID] {
			x.t.Fatalf("the id %d is used again", last.Result.MessageID)
		}
		x.ids[last.Result.MessageID] = true
	}
	return last
}

// talk posts some messages, and waits until they are archived and backed up.
func (x *timeTravel) talk(messages int) {
	x.t.Helper()
	node, last := x.nodes[0], x.post(messages)
	until(x.t, "deliveries and a backup", func() bool {
		return node.archives.Delivered() >= last.Offset && !node.backups.Last().Before(last.At.UTC())
	})
}

func (x *timeTravel) copyDisk() {
	x.stop(0)
	saved := diskCopy{x.cfg[0], x.t.TempDir()}
	x.must(os.CopyFS(saved.dir, os.DirFS(saved.cfg.Data)))
	x.copies = append(x.copies, saved)
	x.restart(nil)
}

// putBack stops the server, and gives it one of the copies of its disk.
func (x *timeTravel) putBack(random *rand.Rand) {
	x.stop(0)
	saved := x.copies[random.IntN(len(x.copies))]
	x.cfg[0] = saved.cfg
	x.must(os.RemoveAll(saved.cfg.Data), os.CopyFS(saved.cfg.Data, os.DirFS(saved.dir)))
}

func (x *timeTravel) restart(*rand.Rand) {
	x.stop(0)
	x.start()
	if s := x.state(); len(s.DeletionPauses()) > 0 {
		x.t.Fatalf("a restart has paused deletion: %+v", s.DeletionPauses())
	}
}

func (x *timeTravel) rollBack(random *rand.Rand) {
	x.putBack(random)
	x.startOnNewTimeline(event.PausedByRollback)
}

func (x *timeTravel) recover(random *rand.Rand) {
	x.putBack(random)
	survey, err := stopped.Look([]string{x.cfg[0].Data})
	x.must(err)
	x.must(survey.Recover("an old disk"))
	x.startOnNewTimeline(event.PausedByRollback)
}

func (x *timeTravel) restore(random *rand.Rand) {
	x.stop(0)
	set, err := backup.Open(x.cfg[0].Backup.Dir)
	x.must(err)
	timelines := set.Timelines()
	set.Select(timelines[random.IntN(len(timelines))].Number)
	at := backup.Moment{Event: set.Last().To.Event - event.Offset(random.IntN(5))}
	restoring := backup.Restoring{Dir: x.t.TempDir(), Pool: x.options(), At: at, NoKeys: true}
	restored, err := set.Restore(x.t.Context(), restoring, time.Now(), nil)
	x.must(err)
	x.configure(restored.Pool)
	x.startOnNewTimeline(event.PausedByRestore)
	for _, feed := range restored.Feeds {
		x.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.ResumeFeed{Feed: feed})
	}
}

func (x *timeTravel) startOnNewTimeline(cause event.PauseCause) {
	x.t.Helper()
	x.start()
	s := x.state()
	if pauses := s.DeletionPauses(); len(pauses) == 0 || pauses[len(pauses)-1].Cause != cause {
		x.t.Fatalf("after a %s the pauses are %+v", cause, pauses)
	}
	if err := x.nodes[0].mailObjection(); err == nil && cause == event.PausedByRestore {
		x.t.Error("a restored pool sends mail before it is resumed")
	}
	x.do(chat.Origin{By: "admin:test", Trusted: true}, &chatcmd.ResumePool{Seen: s.Offset()})
}

func (x *timeTravel) checkArchive() {
	files, err := filepath.Glob(filepath.Join(x.share, "archive", "*.jsonl"))
	x.must(err)
	type name struct{ Timeline, Offset uint64 }
	chains, archived := map[name]string{}, map[uint64]bool{}
	for _, file := range files {
		content, err := os.ReadFile(file)
		x.must(err)
		for text := range strings.Lines(string(content)) {
			var line struct {
				name
				Chain     string
				MessageID uint64 `json:"message_id"`
			}
			x.must(json.Unmarshal([]byte(text), &line))
			if chain, seen := chains[line.name]; seen && chain != line.Chain {
				x.t.Errorf("the archive has two events as %+v", line.name)
			}
			chains[line.name], archived[line.MessageID] = line.Chain, true
		}
	}
	for id := range x.ids {
		if !archived[id] {
			x.t.Errorf("the archive lacks message %d", id)
		}
	}
	archives := x.nodes[0].archives
	until(x.t, "the check of the archive's files", func() bool {
		return !errors.As(archives.WrongFiles(), new(ops.Unchecked))
	})
	x.must(archives.WrongFiles())
	if archives.SkippedFiles() == "" {
		x.t.Error("the files of the lost timelines are not counted")
	}
	for _, feed := range travellingFeeds {
		x.checkProof(feed, 1)
		x.checkProof(feed, archives.Delivered())
	}
}

// checkProof replays the deliveries of a feed from an event on, and verifies them as an auditor does.
func (x *timeTravel) checkProof(feed string, from event.Offset) {
	node, folder := x.nodes[0], fstest.MapFS{}
	var first, last event.Offset
	x.must(node.archives.Replay(x.t.Context(), feed, from, x.state().Offset(), func(c adminapi.ReplayedCut) error {
		first, last = cmp.Or(first, c.First), c.Last
		for name, content := range c.All() {
			data, err := io.ReadAll(content)
			if err != nil {
				return err
			}
			folder[name] = &fstest.MapFile{Data: data}
		}
		return nil
	}))
	var zipped bytes.Buffer
	x.must(node.prover.Zip(x.t.Context(), &zipped, feed, first, last, nil))
	folder[feed+proof.ProofSuffix] = &fstest.MapFile{Data: zipped.Bytes()}
	keys, err := pki.LoadSigningKeys(x.cfg[0].SigningKey)
	x.must(err)
	key, err := note.NewVerifier(keys[0].Public)
	x.must(err)
	report, err := proof.Verify(folder, nil, key)
	x.must(err)
	if len(report.Findings) > 0 || !report.Said.Compared {
		x.t.Errorf("the proof of feed %s from event %d: %v", feed, from, report.Findings)
	}
}

func (x *timeTravel) checkBackups() {
	x.stop(0)
	set, err := backup.Open(x.cfg[0].Backup.Dir)
	x.must(err)
	const atLeast = 7 // the first one, and one for each step but the restart
	if len(set.Timelines()) < atLeast {
		x.t.Errorf("the backups are of the timelines %s", backup.ListTimelines(set.Timelines()))
	}
	for _, timeline := range set.Timelines() {
		set.Select(timeline.Number)
		applied, err := set.Apply(x.t.Context(), backup.Moment{}, nil, nil, nil)
		x.must(err)
		if applied.State.Timeline() != timeline.Number {
			x.t.Errorf("the backup of timeline %d ends on timeline %d", timeline.Number, applied.State.Timeline())
		}
	}
}
