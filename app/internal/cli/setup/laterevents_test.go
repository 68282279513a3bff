package setup

import (
	"strings"
	"testing"

	"parley/app/internal/backup"
	"parley/log/event"
)

func TestOnlyEventsThatWouldBeLostAreDescribed(t *testing.T) {
	restore := &event.PoolRecovered{Timeline: 2, Reason: event.RestoredUpTo + "39"}
	restoredAndUsed := []event.Envelope{
		{Offset: 39, Index: 20, At: 100, Event: &event.FeedPaused{}},
		{Offset: 40, Index: 21, At: 300, Event: restore},
		{Offset: 41, Index: 21, At: 300, Event: &event.FeedPaused{}},
		{Offset: 42, Index: 23, At: 400, Event: &event.FeedPaused{}},
	}
	neverStarted := restoredAndUsed[:3]
	for name, c := range map[string]struct {
		old  []event.Envelope
		end  backup.Mark
		want string
	}{
		"no events":                 {nil, backup.Mark{Event: 39, At: 100}, ""},
		"the same restore again":    {neverStarted, backup.Mark{Event: 39, At: 100}, ""},
		"a later moment":            {neverStarted, backup.Mark{Event: 48, At: 200}, ""},
		"a shorter backup":          {neverStarted, backup.Mark{Event: 30, At: 50}, "goes on to event 39"},
		"a server has run":          {restoredAndUsed, backup.Mark{Event: 39, At: 100}, "goes on to event 42"},
		"a longer, older timeline":  {restoredAndUsed, backup.Mark{Event: 48, At: 200}, "another timeline"},
		"the backup has everything": {restoredAndUsed, backup.Mark{Event: 42, At: 400}, ""},
	} {
		got := describeLaterEvents(c.old, c.end)
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
