package backup

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"

	"parley/app/internal/config"
	"parley/log/event"
)

func TestPauseKeepsOldBackups(t *testing.T) {
	s := newSharing(t)
	schedule := &Schedule{Config: config.Backup{Keep: 1}, Place: Place{Dir: t.TempDir()},
		History: &History{Log: s.pool.Log}, Source: Source{Log: s.pool.Log}}
	paused := errors.New("paused")
	create := func(i int) Created {
		t.Helper()
		s.upload(fmt.Sprint("file ", i))
		o := Creating{Full: true, Keep: 1, MayPrune: func() error { return paused }}
		o.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
			return CopyStopped(t.Context(), s.pool.Log, []string{s.data}, after, shared, w, nil)
		}
		out, err := reopen(t, schedule.Place.Dir).Create(o)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	first := create(1)
	if second := create(2); len(second.Removed) > 0 || len(second.Notes) != 1 {
		t.Fatalf("during the pause: %+v", second)
	}
	due, err := schedule.Prunable(t.Context())
	if err != nil || len(due) != 2 || !slices.Contains(due, first.Name) {
		t.Errorf("due are %q: %v", due, err)
	}
	paused = nil
	if third := create(3); len(third.Removed) != 4 {
		t.Errorf("after the pause, %q were removed", third.Removed)
	}
}
