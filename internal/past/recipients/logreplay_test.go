package recipients_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/past/logreplay"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
)

// history is a full replay of a firm's log. states[i] is the state before events[i], and one more follows the last.
type history struct {
	*firm
	events []event.Envelope
	states []*chat.State
}

// After each event, each form of the partial replay gives the answers of a full one, and the answers have changed only
// for the people whom the event is said to concern.
func TestPartialReplaysAgreeWithAFullOne(t *testing.T) {
	for seed := range uint64(suite.Size(4, 16)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			h := history{firm: newFirm(t, newPoolIn(t, formatOf(seed)), seed)}
			for range 300 {
				h.step()
			}
			h.pool.Indexed(t)
			s := chat.NewStateToRead()
			for e, err := range logreplay.Events(t.Context(), h.pool.Log, 1, h.pool.State().Offset()) {
				if err != nil {
					t.Fatal(err)
				}
				before := s.Clone()
				if err := logreplay.Apply(s, &e); err != nil {
					t.Fatal(err)
				}
				h.checkChanges(before, s, &e)
				h.events, h.states = append(h.events, e), append(h.states, before)
			}
			h.states = append(h.states, s)

			rooms, everybody := h.rooms[1:4], slices.Concat(h.people, h.freed)
			person := s.People().Find(pick(h.firm, h.people)).Addresses()
			noSessions := func(event.RoomID, event.Principal) bool { return false }
			for _, start := range []int{0, len(h.events) / 3} {
				h.checkPartial(logreplay.ForRights(setOf(rooms)), start, rooms, everybody, false)
				h.checkPartial(logreplay.ForRooms(rooms, noSessions), start, rooms, everybody, true)
				h.checkPartial(logreplay.ForPeople(setOf(person), setOf(rooms)), start, rooms, person, true)
				h.checkPartial(logreplay.ForPeople(setOf(person), nil), start, h.rooms, person, true)
			}
		})
	}
}

func setOf[T comparable](list []T) map[T]bool {
	set := map[T]bool{}
	for _, v := range list {
		set[v] = true
	}
	return set
}

func sameAudiences(a, b *chat.State, room event.RoomID, user event.Principal) bool {
	return a.InAudience(room, user) == b.InAudience(room, user) &&
		a.InImportAudience(room, user) == b.InImportAudience(room, user)
}

// checkPartial gives a replay only the events that it asks for, from the state after so many events on.
func (h history) checkPartial(
	replay *logreplay.Partial, start int, rooms []event.RoomID, people []event.Principal, withAudiences bool,
) {
	h.t.Helper()
	s := h.states[start].Clone()
	replay.Begin(h.pool.Index, h.pool.Log, s, event.Offset(len(h.events)))
	needed, err := replay.Events(h.t.Context())
	if err != nil {
		h.t.Fatal(err)
	}
	for _, e := range h.events[start:] {
		if needed.Between(e.Offset, e.Offset).Len() > 0 {
			if err := replay.Apply(h.t.Context(), s, &e); err != nil {
				h.t.Fatal(err)
			}
		}
		full := h.states[e.Offset]
		for _, user := range people {
			// An address can also have belonged to somebody whose other addresses the replay does not know.
			isUnknown := func(address event.Principal) bool { return !slices.Contains(people, address) }
			if slices.ContainsFunc(full.People().Find(user).Addresses(), isUnknown) {
				continue
			}
			for _, room := range rooms {
				sameRights := s.Rights(room, user) == full.Rights(room, user)
				if !sameRights || withAudiences && !sameAudiences(s, full, room, user) {
					h.t.Fatalf("after event %d (%s), the replays differ for %s in %s", e.Offset, e.Kind(), user, room)
				}
			}
		}
	}
}

func (f *firm) checkChanges(before, after *chat.State, e *event.Envelope) {
	for _, room := range f.rooms {
		for _, user := range slices.Concat(f.people, f.freed) {
			isUser := func(p event.Principal) bool { return p == user || after.Directory().Contains(p, user) }
			mustConcern := func(c logreplay.Change) {
				if c.Room != "" && c.Room != room || !c.Everyone && !slices.ContainsFunc(c.People, isUser) {
					f.t.Fatalf("event %d (%s) concerns %s in %s, not only %+v", e.Offset, e.Kind(), user, room, c)
				}
			}
			if before.Rights(room, user).Join != after.Rights(room, user).Join {
				mustConcern(logreplay.AccessChange(before, e, room))
				mustConcern(logreplay.AccessChange(before, e, ""))
			}
			if !sameAudiences(before, after, room, user) {
				mustConcern(logreplay.AudienceChange(before, e))
			}
		}
	}
}
