package omission

import (
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

const ofOfficers = "admin_read admin_refused reason_given approval_asked approval_given approval_dropped "

// Stored proofs name these kinds as left out, so the declarations must keep them.
const (
	quoteRooms = ofOfficers + "hold_set hold_released hold_resolved content_policy_set content_policy_removed " +
		"content_matched message_reviewed setting_published sidebar_set preferences_set crossing_asked"
	showHoldsOrSupervision = ofOfficers + "hold_set hold_released hold_resolved feed_hold_changed content_policy_set " +
		"content_policy_removed content_matched message_reviewed messages_shown groups_claimed supervision_set " +
		"supervision_removed review_period_opened review_period_closed message_reported report_noted"
)

func TestEachKindOfEventInEachKindOfExport(t *testing.T) {
	for bits := range 1 << 5 {
		s := Scope{bits&1 != 0, bits&2 != 0, bits&4 != 0, bits&8 != 0, bits&16 != 0}
		for _, kind := range event.Kinds() {
			isIn := func(names string) bool { return slices.Contains(strings.Fields(names), kind.String()) }
			quotes, shows := isIn(quoteRooms), isIn(showHoldsOrSupervision)
			if traits := kind.Traits(); traits.Since > event.Format06 {
				quotes = traits.Reveals.Has(event.RevealsAnyRoom)
				shows = traits.Reveals.Has(event.RevealsHolds | event.RevealsSupervision)
			}
			want := quotes && (s.WithholdsRooms || s.WithholdsMessages) || shows && s.WithoutMatches ||
				kind == event.KindWallRefused && s.FollowsPeople && (s.SelectedOnly || s.WithoutMatches) ||
				kind == event.KindFileUploaded && s.SelectedOnly && s.WithholdsMessages
			inEveryFormat := s.WithoutMatches && WithMatchesOnly(kind) || s.WithholdsRooms && WithAllRoomsOnly(kind)
			omission := For(s)
			omits := omission.Omits(&event.Envelope{Event: event.New(kind)})
			if (omits || inEveryFormat) != want {
				t.Errorf("%+v: is %s left out? Want %t", s, kind, want)
			}
			kinds, _ := omission.Result()
			if needsNewFormat := len(kinds) > 0; needsNewFormat != (want && !inEveryFormat) {
				t.Errorf("%+v: with %s, the proof names the kinds %q", s, kind, kinds)
			}
		}
	}
}

func TestOnlyPurgesThatNameAHoldAreSealed(t *testing.T) {
	hold, retention := event.Keep{Hold: "Zebra"}, event.Keep{Days: 30}
	for _, c := range []struct {
		scope        Scope
		keeps        []event.Keep
		salted, want bool
	}{
		{Scope{SelectedOnly: true}, []event.Keep{retention, hold}, true, true},
		{Scope{WithoutMatches: true}, []event.Keep{hold}, true, true},
		{Scope{WithholdsRooms: true}, []event.Keep{hold}, true, false},
		{Scope{SelectedOnly: true}, []event.Keep{retention}, true, false},
		{Scope{SelectedOnly: true}, []event.Keep{hold}, false, false},
	} {
		stored, omission := &event.MessagesPurged{Keeps: c.keeps}, For(c.scope)
		e := event.Envelope{Offset: 7, Meta: event.Meta{Salted: c.salted}, Event: stored}
		omission.Seal(&e)
		hasKeeps := e.Event.(*event.MessagesPurged).Keeps != nil
		if omission.HasSealed(7) != c.want || hasKeeps == c.want || stored.Keeps == nil {
			t.Errorf("%+v: got %+v", c, e.Event)
		}
	}
}
