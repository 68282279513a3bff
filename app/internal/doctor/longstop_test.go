package doctor

import (
	"slices"
	"strings"
	"testing"

	"parley/app/internal/node/deletion"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

func TestLongStop(t *testing.T) {
	stop := deletion.Describe(chat.DeletionPause{Cause: event.PausedByClock,
		Detail: "the time went from 2026-04-02T17:00:00Z to 2026-04-06T09:00:00Z, so the pool was stopped that long"})
	replace := func(old, with string) func(*Facts) {
		return func(f *Facts) { f.Nodes[0].Problems[0] = strings.Replace(f.Nodes[0].Problems[0], old, with, 1) }
	}
	const harmless = "nothing is due"
	for name, change := range map[string]func(*Facts){
		harmless:           func(*Facts) {},
		"a message is due": func(f *Facts) { f.Resume.Due.Messages = 1 },
		"not all is known": func(f *Facts) { f.Resume.Due.Uncounted = []string{"old backups"} },
		"no preview":       func(f *Facts) { f.Resume = nil },
		"a second pause":   func(f *Facts) { f.Resume.Ended = append(f.Resume.Ended, adminapi.DeletionPause{}) },
		"an objection":     replace(stop, stop+deletion.AlsoSeparator+"backup.keep differs"),
		"a year":           replace("2026-04-06", "2027-04-06"),
		"a step back":      replace("the time went", "the clock was set back"),
	} {
		f := healthy()
		f.Nodes[0].Problems = []string{"deletion: automatic deletion is paused: " + stop}
		f.Resume = &adminapi.PoolResumed{Ended: []adminapi.DeletionPause{{Text: stop}}, Due: new(adminapi.DueDeletion)}
		change(&f)
		if found := Examine(f); slices.ContainsFunc(found, Finding.ToDo) == (name == harmless) {
			t.Errorf("%s: %v", name, found)
		}
	}
}
