package chat

import (
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
)

// recoverPool records a recovery an hour later, and returns the new id floor.
func (s *scene) recoverPool() uint64 {
	s.t.Helper()
	s.now += event.Time(time.Hour)
	s.must(admin, &RecordRecovery{Recovery: event.PoolRecovered{Kept: []event.NodeID{"n1"}}})
	return s.s.IDFloor()
}

func TestIDsJumpAfterRecovery(t *testing.T) {
	p, g := demoPool(t, "alice")
	s := &scene{p, t, g}
	hall := s.make(event.RoomInfo{Name: "Hall", Privacy: event.PrivacyOpen})
	s.say("alice", hall, 3)
	first := s.recoverPool()
	if first != event.IDFloorAt(s.s.At()) {
		t.Fatalf("the floor is %d at %s", first, s.s.At())
	}
	if got := s.say("alice", hall, 2); got[0].MessageID != first+1 || got[1].MessageID != first+2 {
		t.Errorf("after the floor %d came %v", first, got)
	}
	s.recoverPool() // nobody posts before the next one
	last := s.recoverPool()
	s.say("alice", hall, 1)

	room, _ := s.loaded().Room(hall)
	if got, want := room.Gaps(0), [][2]uint64{{4, first}, {first + 3, last}}; !slices.Equal(got, want) {
		t.Errorf("the gaps are %v, want %v", got, want)
	}
	if room.MessageCount() != 6 || !room.InGap(4) || room.InGap(first+1) {
		t.Errorf("the room counts %d messages, with the gaps %v", room.MessageCount(), room.Gaps(0))
	}
	for count, wantFirst := range map[uint64]uint64{1: last + 1, 2: first + 2, 3: first + 1, 4: 3, 50: 1} {
		read := s.must(as("alice"), &ReadHistory{Room: hall, Last: count}).Result
		if read.First != wantFirst || read.Last != last+1 {
			t.Errorf("the last %d messages are %d to %d, want from %d", count, read.First, read.Last, wantFirst)
		}
	}

	// The lost history may have had a room of this name, whose ids a bot remembers.
	yard := s.make(event.RoomInfo{Name: "Yard", Privacy: event.PrivacyOpen})
	if got := s.say("alice", yard, 1)[0].MessageID; got != last+1 {
		t.Errorf("a new room begins with the id %d, want %d", got, last+1)
	}
}

// A lost message can have been in an export. It comes back under a new id, and unread counts skip the gap.
func TestImportAfterRecovery(t *testing.T) {
	p, g := demoPool(t, "alice")
	s := &scene{p, t, g}
	hall := s.make(event.RoomInfo{Name: "Hall", Privacy: event.PrivacyOpen})
	s.say("alice", hall, 3)
	floor := s.recoverPool()
	lost := []ImportedMessage{{ID: 4, Author: user("alice"), PostedAt: 1, Text: "lost"}}
	_, _, err := s.do(admin, &ImportMessages{Room: hall, Messages: lost})
	wantCode(t, err, CodeConflict)
	imported := s.must(admin, &ImportMessages{Room: hall, Messages: lost, Sifted: true})
	if e := imported.Events[0].Event.(*event.MessageImported); e.MessageID != floor+1 || e.SourceID != 4 {
		t.Errorf("message 4 was imported as %d, with the source id %d", e.MessageID, e.SourceID)
	}
	room, _ := s.loaded().Room(hall)
	if got, want := room.Unposted(0), [][2]uint64{{4, floor + 1}}; !slices.Equal(got, want) {
		t.Errorf("nobody has posted in %v, want %v", got, want)
	}
}

// Posts wait for the event of a recovery, so no reason may keep it out of the log.
func TestRecoveryTakesAnyReason(t *testing.T) {
	p, _ := demoPool(t)
	for reason, want := range map[string]string{
		"ticket 17:\r\n\tfire\xff":                     "ticket 17: fire",
		"x" + strings.Repeat("é", MaxDescriptionBytes): "x" + strings.Repeat("é", (MaxDescriptionBytes-1)/2),
	} {
		recorded := p.must(admin, &RecordRecovery{Recovery: event.PoolRecovered{Reason: reason}})
		if got := recorded.Events[0].Event.(*event.PoolRecovered).Reason; got != want {
			t.Errorf("the reason %q was recorded as %q", reason, got)
		}
	}
}
