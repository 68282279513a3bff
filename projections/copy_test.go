package projections_test

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
	"parley/projections"
	"parley/projections/history"
	"parley/projections/projectionstest"
)

// exposed is the history, with access to its rows and with any version.
type exposed struct {
	*history.History
	version int
	rows    projections.Reader
}

func (e *exposed) Version() int { return e.version }

func (e *exposed) Load(r projections.Reader, at event.Offset) error {
	e.rows = r
	return e.History.Load(r, at)
}

func (e *exposed) all(t *testing.T) map[string]string {
	t.Helper()
	out := map[string]string{}
	err := e.rows.Scan(nil, nil, func(key, value []byte) bool {
		out[string(key)] = string(value)
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func runExposed(t *testing.T, fs vfs.FS, src projections.Source, version int) (*exposed, *projections.Runner) {
	t.Helper()
	store, err := projections.OpenStore("views", projections.Options{FS: fs, CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	p := &exposed{History: history.New(), version: version}
	r, err := store.Run(t.Context(), src, p)
	if err != nil {
		t.Fatal(err)
	}
	return p, r
}

// copyOfLife returns a log, the copy of its history, and the rows in that.
func copyOfLife(t *testing.T, seed int64, version int) (*projectionstest.Log, []byte, map[string]string) {
	t.Helper()
	l := projectionstest.NewLog(t)
	projectionstest.NewLife(l, seed).Until(400)
	p, r := runExposed(t, vfs.NewMem(), l, version)
	projectionstest.Wait(t, r, l.Head().Offset)
	var sent bytes.Buffer
	if err := r.Send(&sent); err != nil {
		t.Fatal(err)
	}
	return l, sent.Bytes(), p.all(t)
}

// pausedBefore returns a paused runner without rows, whose log has the events of another one.
func pausedBefore(t *testing.T, from *projectionstest.Log) (p *exposed, r *projections.Runner, resume func()) {
	t.Helper()
	l := projectionstest.NewLog(t)
	p, r = runExposed(t, vfs.NewMem(), l, 1)
	resume = r.Pause()
	projectionstest.Copy(t, from, l)
	if _, err := l.Commit(l.LastIndex()); err != nil {
		t.Fatal(err)
	}
	return p, r, resume
}

func TestBadCopiesAreRefused(t *testing.T) {
	l, good, want := copyOfLife(t, 1, 1)
	_, otherVersion, _ := copyOfLife(t, 1, 2)
	_, otherLog, _ := copyOfLife(t, 2, 1)
	projectionstest.Continue(t, l.Log).Add(slices.Repeat([]event.Draft{{Event: &event.HistoryRead{}}}, 100)...)
	p, r, resume := pausedBefore(t, l)
	refused := func(what string, sent []byte, reason string) {
		t.Helper()
		err := r.Receive(t.Context(), bytes.NewReader(sent))
		if err == nil || !strings.Contains(err.Error(), reason) || r.Offset() != 0 || len(p.all(t)) != 0 {
			t.Fatalf("%s: %v, want %q; the projection is at event %d", what, err, reason, r.Offset())
		}
	}
	refused("another version", otherVersion, "has version 2")
	refused("another log", otherLog, "made from a log with another event")
	refused("another projection", bytes.Replace(good, []byte("history"), []byte("mystery"), 1), "no copy of this")
	refused("more data", append(slices.Clone(good), 0), "after its end")
	for at := len(good) - 1; at >= 0; at -= len(good) / 20 {
		refused("a truncated copy", good[:at], "incomplete")
		damaged := slices.Clone(good)
		damaged[at] ^= 1
		refused("a damaged copy", damaged, "")
	}

	if err := r.Receive(t.Context(), bytes.NewReader(good)); err != nil || !maps.Equal(p.all(t), want) {
		t.Fatalf("after a good copy: %v, %d rows of %d", err, len(p.all(t)), len(want))
	}
	resume()
	projectionstest.Wait(t, r, l.Head().Offset)
}

// arriving is a log that calls a function when somebody waits for its last event.
type arriving struct {
	projections.Source
	last    event.Offset
	awaited func()
}

func (a arriving) WaitFor(ctx context.Context, o event.Offset) error {
	if o == a.last {
		a.awaited()
	}
	return a.Source.WaitFor(ctx, o)
}

// A copy waits for its log. After a crash meanwhile, its rows do not count: nobody has compared them with the log.
func TestCrashWhileACopyWaitsForTheLog(t *testing.T) {
	from, sent, want := copyOfLife(t, 1, 1)
	l, disk := projectionstest.NewLog(t), vfs.NewCrashableMem()
	projectionstest.Copy(t, from, l)
	var crashed vfs.FS
	p, r := runExposed(t, disk, arriving{l, from.Head().Offset, func() {
		if crashed != nil {
			return
		}
		crashed = disk.CrashClone(vfs.CrashCloneCfg{})
		if _, err := l.Commit(l.LastIndex()); err != nil {
			t.Error(err)
		}
	}}, 1)
	defer r.Pause()()
	if err := r.Receive(t.Context(), bytes.NewReader(sent)); err != nil || !maps.Equal(p.all(t), want) {
		t.Fatalf("%v, %d rows of %d", err, len(p.all(t)), len(want))
	}

	empty := projectionstest.NewLog(t)
	p, r = runExposed(t, crashed, empty, 1)
	if r.Offset() != 0 || len(p.all(t)) != 0 {
		t.Errorf("after a crash during the copy: event %d, %d rows", r.Offset(), len(p.all(t)))
	}
	p, r = runExposed(t, disk.CrashClone(vfs.CrashCloneCfg{}), empty, 1)
	if r.Offset() != from.Head().Offset || !maps.Equal(p.all(t), want) {
		t.Errorf("after a crash after the copy: event %d, %d rows", r.Offset(), len(p.all(t)))
	}
}
