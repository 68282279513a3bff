package filereading

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/filetext"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
)

// fakeNode is a pool and its list of files.
type fakeNode struct {
	t        *testing.T
	state    *chat.State
	files    []files.File
	busy     bool
	lost     event.FileID // its content is unreachable
	broken   error        // of the reader
	refusals int          // conflicts that are still to come
	onRead   func()

	reads    int
	recorded []event.FileID
}

func newFakeNode(t *testing.T) *fakeNode {
	n := &fakeNode{t: t, state: chat.NewState(), onRead: func() {}}
	n.fold(&event.PoolFormed{Domain: "contoso.test", Format: event.Format06})
	return n
}

func (n *fakeNode) fold(e event.Event) {
	n.t.Helper()
	envelope := event.Envelope{Offset: n.state.Offset() + 1}
	envelope.Event = e
	if err := n.state.Fold(envelope, nil); err != nil {
		n.t.Fatal(err)
	}
}

func (n *fakeNode) add(id event.FileID, imported bool) {
	n.fold(&event.AdminRead{}) // stands for the upload, which would need a room
	n.files = append(n.files, files.File{ID: id, Offset: n.state.Offset(), Imported: imported})
}

func (n *fakeNode) State() *chat.State              { return n.state }
func (n *fakeNode) Busy() bool                      { return n.busy }
func (n *fakeNode) Revision() (event.Offset, error) { return 0, nil }

func (n *fakeNode) Submit(_ context.Context, c chat.Command) (chat.Outcome, error) {
	if !n.state.ReadsFiles() {
		return chat.Outcome{}, chat.Refuse(chat.CodeConflict, "the reading of files is off")
	}
	if n.refusals > 0 {
		n.refusals--
		return chat.Outcome{}, chat.Refuse(chat.CodeConflict, "try again")
	}
	n.recorded = append(n.recorded, c.(*chatcmd.RecordFileRead).File)
	return chat.Outcome{}, nil
}

func (n *fakeNode) Get(id event.FileID) (files.File, bool, error) {
	index := slices.IndexFunc(n.files, func(f files.File) bool { return f.ID == id })
	if index < 0 {
		return files.File{}, false, nil
	}
	return n.files[index], true, nil
}

func (n *fakeNode) NewestUnread(after, upTo event.Offset) (files.File, bool, error) {
	for _, f := range slices.Backward(n.files) {
		if after < f.Offset && f.Offset <= upTo && !slices.Contains(n.recorded, f.ID) {
			return f, true, nil
		}
	}
	return files.File{}, false, nil
}

func (n *fakeNode) jobs() (uploads, earlier jobs.Job) {
	done := func(context.Context) error { return nil }
	table := Jobs(Config{
		Pool: n, List: n, Settle: done, IndexLags: func() bool { return false },
		Listed:   func() event.Offset { return n.state.Offset() },
		Lexicons: func() *chat.Lexicons { return new(chat.Lexicons) },
		Open: func(_ context.Context, f *files.File) (*os.File, error) {
			if f.ID == n.lost {
				return nil, fs.ErrNotExist
			}
			return os.Open(os.DevNull)
		},
		Read: func(context.Context, *os.File, string, bool) (filetext.Result, error) {
			n.reads++
			n.onRead()
			return filetext.Result{Outcome: filetext.Complete}, n.broken
		},
	})
	return table[0], table[1]
}

// expect runs a job often enough for all files, and compares what it has recorded.
func (n *fakeNode) expect(job jobs.Job, want ...event.FileID) {
	n.t.Helper()
	before := len(n.recorded)
	for range len(n.files) + 1 {
		if err := job.Run(n.t.Context()); err != nil && !errors.Is(err, jobs.ErrNotDue) {
			n.t.Fatal(err)
		}
	}
	if got := n.recorded[before:]; !slices.Equal(got, want) {
		n.t.Fatalf("%s has recorded %v, want %v", job.Name, got, want)
	}
}

func TestEachFileBelongsToOneJob(t *testing.T) {
	n := newFakeNode(t)
	uploads, earlier := n.jobs()
	n.add("before the upgrade", false)
	n.expect(earlier)
	n.fold(&event.FormatRaised{Format: event.Format07})
	n.add("just before the switch", false)
	n.add("imported", true)
	n.fold(&event.FileReadingSet{Off: true})
	n.add("while off", false)
	n.expect(uploads)
	n.expect(earlier)
	n.fold(&event.FileReadingSet{})
	n.add("new", false)
	n.expect(earlier, "while off", "imported", "before the upgrade")
	n.expect(uploads, "new", "just before the switch")
}

func TestObstacles(t *testing.T) {
	n := newFakeNode(t)
	uploads, earlier := n.jobs()
	n.fold(&event.FormatRaised{Format: event.Format07})

	n.add("older", false)
	n.add("lost", false)
	n.lost, n.refusals = "lost", 2
	n.expect(uploads, "older")
	if _, err := uploads.Remark(); !errors.Is(err, fs.ErrNotExist) || n.reads != 1 {
		t.Errorf("after a lost file and two conflicts: the remark %v, and %d reads", err, n.reads)
	}

	n.add("removed meanwhile", false)
	n.onRead = func() { n.files = n.files[:2] }
	n.expect(uploads)

	n.lost, n.broken, n.onRead = "", errors.New("no process"), func() {}
	uploads.Reset()
	if err := uploads.Run(t.Context()); !errors.Is(err, n.broken) {
		t.Errorf("with a broken reader, the run returns %v", err)
	}
	n.broken = nil
	uploads.Reset()
	n.expect(uploads, "lost")

	n.add("imported", true)
	n.busy = true
	n.expect(earlier)
	for range mostYields {
		_ = earlier.Run(t.Context())
	}
	if !slices.Contains(n.recorded, "imported") {
		t.Error("a pool that is always busy reads no earlier file")
	}
}

func TestTurningOffDuringAReadingIsNoFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newFakeNode(t)
		uploads, _ := n.jobs()
		n.fold(&event.FormatRaised{Format: event.Format07})
		n.add("interrupted", false)
		n.onRead = func() { n.fold(&event.FileReadingSet{Off: true}) }
		n.expect(uploads)

		n.onRead = func() {}
		n.fold(&event.FileReadingSet{})
		time.Sleep(time.Minute)
		n.expect(uploads, "interrupted")
	})
}
