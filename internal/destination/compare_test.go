package destination

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"parley/internal/s3/s3test"
)

// fakeLog has one letter for each event. The node has applied some of them, and catches up with the rest.
type fakeLog struct {
	pool              string
	restore, timeline uint64
	events            string
	lag               int
}

func (l *fakeLog) Head() (Position, error) {
	applied := l.events[:len(l.events)-l.lag]
	return Position{Pool: l.pool, Restore: l.restore, Timeline: l.timeline, Offset: uint64(len(applied)),
		Chain: applied}, nil
}

func (l *fakeLog) Chain(offset uint64) (string, error) { return l.events[:offset], nil }

func (l *fakeLog) CatchUp(context.Context) error {
	l.lag = 0
	return nil
}

func newUse(place Place) Use {
	return Use{Place: place, Perm: 0o700, Lacks: func(context.Context, bool) (string, error) { return "", nil }}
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
