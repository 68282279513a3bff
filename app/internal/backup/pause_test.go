package backup

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"

	"parley/app/internal/config"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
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

func TestPauseInTheLogOfAStoppedNodeKeepsOldBackups(t *testing.T) {
	for name, pause := range map[string]chat.Command{
		"clock":   &chatcmd.PauseDeletion{Cause: event.PausedByClock},
		"restore": &chat.RecordRecovery{Recovery: event.PoolRecovered{Closed: true}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSharing(t)
			backUpAfter := func(c chat.Command) Created {
				s.pool.Must(t, chat.Origin{By: "node:n1"}.AsPool(), c)
				s.record("admin:ann", "/backup") // so that there is something new
				return s.mustByHand(s.dir, Creating{Full: true, Keep: 1})
			}
			backUpAfter(pause)
			out := backUpAfter(&chatcmd.ResumePool{KeepPaused: true})
			if len(out.Removed) > 0 || !slices.Contains(out.Notes, "no old backup was removed: "+errPaused.Error()) {
				t.Errorf("during the pause: %+v", out)
			}
			if out = backUpAfter(&chatcmd.ResumePool{Seen: s.pool.State().Offset()}); len(out.Removed) == 0 {
				t.Errorf("after the pause: %+v", out)
			}
		})
	}
}
