package destination

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"parley/internal/storage/s3/s3test"
)

// fakeLog has one letter for each event. The node has applied some of them, and catches up with the rest.
type fakeLog struct {
	pool              string
	restore, timeline uint64
	floor             uint64
	events            string
	lag               int
	recoveries        int
}

func (l *fakeLog) Head() (Position, error) {
	applied := l.events[:len(l.events)-l.lag]
	return Position{Pool: l.pool, Restore: l.restore, Timeline: l.timeline, Offset: uint64(len(applied)),
		Chain: applied, IDFloor: l.floor, Recoveries: l.recoveries}, nil
}

func (l *fakeLog) Chain(offset uint64) (string, error) { return l.events[:offset], nil }

func (l *fakeLog) CatchUp(context.Context) error {
	l.lag = 0
	return nil
}

func newUse(place Place) Use {
	return Use{Place: place, Perm: 0o700, MayMark: func(context.Context) (bool, error) { return true, nil }}
}

func verdict(err error) string {
	switch {
	case errors.As(err, new(*RollbackError)):
		return "rollback"
	case errors.As(err, new(*ForeignError)):
		return "foreign"
	}
	return fmt.Sprint(err)
}

func TestMarkIsComparedWithTheLog(t *testing.T) {
	const fine = "<nil>"
	for name, c := range map[string]struct {
		log  fakeLog
		want string
	}{
		"the same log":            {fakeLog{pool: "p", timeline: 5, events: "abc"}, fine},
		"a longer log":            {fakeLog{pool: "p", timeline: 5, events: "abcd"}, fine},
		"a follower that lags":    {fakeLog{pool: "p", timeline: 5, events: "abcd", lag: 3}, fine},
		"a later timeline":        {fakeLog{pool: "p", timeline: 6, events: "ax"}, fine},
		"a restored pool":         {fakeLog{pool: "p", restore: 4, timeline: 4, events: "ax"}, fine},
		"an old disk":             {fakeLog{pool: "p", timeline: 5, events: "ab"}, "rollback"},
		"a clone that is further": {fakeLog{pool: "p", timeline: 5, events: "abxyz"}, "rollback"},
		"a clone that lags":       {fakeLog{pool: "p", timeline: 5, events: "abxyz", lag: 3}, "rollback"},
		"an earlier timeline":     {fakeLog{pool: "p", events: "abcd"}, "rollback"},
		"another pool":            {fakeLog{pool: "q", timeline: 5, events: "abc"}, "foreign"},
	} {
		for _, place := range []Place{{Dir: t.TempDir()}, {Dir: "chat", Bucket: s3test.New(t).Open(t)}} {
			writer := Guard{Log: &fakeLog{pool: "p", timeline: 5, events: "abc"}}
			if err := writer.Prepare(t.Context(), newUse(place)); err != nil {
				t.Fatal(err)
			}
			// A refused writer leaves the mark alone, so the next process finds the same.
			for range 2 {
				log := c.log
				g := Guard{Log: &log}
				atStart, later := g.CompareAtStart(t.Context(), place), g.Prepare(t.Context(), newUse(place))
				reported := g.Rollback(log.timeline) != nil
				if verdict(atStart) != c.want || verdict(later) != c.want || reported != (c.want == "rollback") {
					t.Errorf("%s in %s: %v; then %v; reported: %t", name, place, atStart, later, reported)
				}
			}
		}
	}
}

// The old site was only cut off, so it has agreed with the mark before the recovery.
func TestRunningPoolNoticesARecoveryWithoutIt(t *testing.T) {
	use := newUse(Place{Dir: t.TempDir()})
	survivorLog := &fakeLog{pool: "p", events: "ab"}
	old, survivor := Guard{Log: &fakeLog{pool: "p", events: "abc"}}, Guard{Log: survivorLog}
	must(t, old.Prepare(t.Context(), use))
	must(t, old.Prepare(t.Context(), use))
	survivorLog.timeline, survivorLog.recoveries = 7, 1
	must(t, survivor.Prepare(t.Context(), use))
	must(t, old.Prepare(t.Context(), use)) // for a single server, the other pool is a clone
	old.IsCluster = func() bool { return true }
	if err := old.Prepare(t.Context(), use); verdict(err) != "rollback" {
		t.Fatalf("the old site goes on writing: %v", err)
	}
	old.Report(&RollbackError{Place: "a bucket without a mark", Highest: 8})
	if found := old.Rollback(0); !found.Recovered || found.Highest != 8 {
		t.Errorf("another place hides the recovery: %+v", *found)
	}
	must(t, survivor.Prepare(t.Context(), use))
}

// A clone that has made way must not drive the original from its timeline.
func TestCloneAndOriginalSettle(t *testing.T) {
	use := newUse(Place{Dir: t.TempDir()})
	cloned := &fakeLog{pool: "p", events: "ax"}
	original, clone := Guard{Log: &fakeLog{pool: "p", events: "abc"}}, Guard{Log: cloned}
	if err := errors.Join(original.Prepare(t.Context(), use), original.Check(t.Context(), use)); err != nil {
		t.Fatal(err)
	}
	if err := clone.Prepare(t.Context(), use); verdict(err) != "rollback" {
		t.Fatalf("the clone: %v", err)
	}
	cloned.timeline = 7
	if err := errors.Join(clone.Prepare(t.Context(), use), original.Prepare(t.Context(), use)); err != nil {
		t.Error(err)
	}
	if positions, err := use.Positions(t.Context()); err != nil || len(positions) != 2 {
		t.Errorf("the mark has %+v, %v", positions, err)
	}
}

func TestOldMarkAndTakeOver(t *testing.T) {
	use := newUse(Place{Dir: t.TempDir()})
	const torn = `{"pool":"p","timeline":0,"offset":9,"chain":"a","check":1}` + "\n{\n"
	if err := os.WriteFile(filepath.Join(use.Dir, MarkName), []byte(markText+torn), 0o600); err != nil {
		t.Fatal(err)
	}
	first, second := Guard{Log: &fakeLog{pool: "p", events: "a"}}, Guard{Log: &fakeLog{pool: "q", events: "b"}}
	if err := first.Prepare(t.Context(), use); err != nil {
		t.Fatalf("with a mark that has no intact position: %v", err)
	}
	if err := second.Prepare(t.Context(), use); verdict(err) != "foreign" {
		t.Fatalf("another pool: %v", err)
	}
	if err := errors.Join(use.Release(t.Context(), "test"), second.Prepare(t.Context(), use)); err != nil {
		t.Fatal(err)
	}
	if err := first.Check(t.Context(), use); verdict(err) != "foreign" {
		t.Errorf("after it was taken over: %v", err)
	}
	unmounted := Place{Dir: t.TempDir()}
	if err := unmounted.Record(t.Context(), Position{Pool: "p"}, "test"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a position without a mark: %v", err)
	}
}

func TestMountPoints(t *testing.T) {
	const mountinfo = "20 1 8:1 / / rw - ext4 /dev/sda1 rw\n" +
		`21 20 8:1 /exports /mnt/my\040share rw - ext4 /dev/sda1 rw` + "\n"
	for dir, want := range map[string]bool{"/mnt/my share": true, "/mnt": false, "/exports": false} {
		if got := isMountPoint(dir, mountinfo); got != want {
			t.Errorf("%s is a mount point: %t", dir, got)
		}
	}
}

// Going back to release 0.4 may take a restore with that release, which begins no timeline.
func TestPoolThatRelease04Restored(t *testing.T) {
	for name, original := range map[string]*fakeLog{
		"on the first timeline": {pool: "p", events: "abc"},
		"after a recovery":      {pool: "p", timeline: 5, floor: 5, events: "abc"},
	} {
		use := newUse(Place{Dir: t.TempDir()})
		restored := &fakeLog{pool: "p", floor: 9, events: "ax"}
		for _, log := range []*fakeLog{original, restored, original, restored} {
			if err := (&Guard{Log: log}).Prepare(t.Context(), use); err != nil {
				t.Errorf("%s, with the events %s: %v", name, log.events, err)
			}
		}
		oldDisk := Guard{Log: &fakeLog{pool: "p", floor: 9, events: "a"}}
		if err := oldDisk.Check(t.Context(), use); verdict(err) != "rollback" {
			t.Errorf("%s, an old disk of the restored pool: %v", name, err)
		}
	}
}

func TestPoolsThatSharedADirectory(t *testing.T) {
	use := newUse(Place{Dir: t.TempDir()})
	first, second := Guard{Log: &fakeLog{pool: "p", events: "abc"}}, Guard{Log: &fakeLog{pool: "q", events: "xy"}}
	if err := first.Prepare(t.Context(), use); err != nil {
		t.Fatal(err)
	}
	withFile := use
	withFile.HasOwnFile = func(context.Context) (bool, error) { return true, nil }
	err := errors.Join(second.Prepare(t.Context(), withFile), second.Check(t.Context(), use),
		first.Prepare(t.Context(), use))
	if err != nil {
		t.Fatal(err)
	}
	for want, log := range map[string]*fakeLog{"rollback": {pool: "q", events: "x"}, "foreign": {pool: "r"}} {
		if err := (&Guard{Log: log}).Check(t.Context(), use); verdict(err) != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// Nodes write a mark without a lock. Whatever a reader meets, it is no rollback.
func TestConcurrentWritersOfAMark(t *testing.T) {
	use := newUse(Place{Dir: t.TempDir()})
	if err := use.Mark(t.Context(), use.Perm); err != nil {
		t.Fatal(err)
	}
	const events = "abcdefghijklmnopqrstuvwxyz"
	var nodes sync.WaitGroup
	for range 4 {
		nodes.Go(func() {
			for lag := range len(events) {
				g := Guard{Log: &fakeLog{pool: "p", events: events, lag: len(events) - 1 - lag}}
				if err := g.Prepare(t.Context(), use); err != nil {
					t.Error(err)
				}
			}
		})
	}
	nodes.Wait()
}
