package chat

import (
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat/internal/rules/rooms"
)

func remind(room event.RoomID, message uint64, at event.Time) *SetPreferences {
	reminders := []event.Reminder{{Room: room, Message: message, At: at}}
	return &SetPreferences{Fields: []string{"remind"}, To: event.Preferences{Reminders: reminders}}
}

func TestReminders(t *testing.T) {
	p, g := demoPool(t, "alice", "bob")
	s := &scene{p, t, g}
	hall := s.make(event.RoomInfo{Name: "Hall", Privacy: event.PrivacyOpen})
	board := p.room(g, "Board", event.PrivacySecret, event.Access{Principal: user("bob"), Role: event.RoleMember})
	s.say("alice", hall, rooms.MaxReminders+1)
	s.say("bob", board, 1)
	const day = event.Time(24 * time.Hour)
	now := s.s.At()
	for id := range uint64(4) {
		s.must(as("alice"), remind(hall, id+1, now+9*day-event.Time(id)*day))
	}
	before := s.s.Clone()
	s.must(as("alice"), remind(hall, 1, now+day))
	s.must(as("alice"), savedChange("unremind", hall, 2))
	s.must(as("alice"), savedChange("unsave", hall, 3))
	got := s.loaded().Preferences(user("alice"))
	want := []event.Reminder{{Room: hall, Message: 1, At: now + day}, {Room: hall, Message: 4, At: now + 6*day}}
	if !slices.Equal(got.Reminders, want) || len(got.Saved) != 3 {
		t.Errorf("reminders %v of the saved messages %v, want %v of three", got.Reminders, got.Saved, want)
	}
	if got := before.Preferences(user("alice")).Reminders; got[0].Message != 4 || got[3].Message != 1 {
		t.Errorf("an earlier state has changed to %v", got)
	}

	for _, at := range []event.Time{0, now, now + (rooms.MaxReminderDays+1)*day} {
		_, _, err := s.do(as("alice"), remind(hall, 1, at))
		wantCode(t, err, CodeInvalid)
	}
	_, _, err := s.do(as("alice"), remind(board, 1, now+day))
	wantCode(t, err, CodeNotFound)
	s.must(as("bob"), savedChange("save", board, 1))
	deal, _ := s.s.Room(board)
	s.must(admin, &ChangeRoom{ID: board, Info: deal.Info, Access: []event.Access{{Principal: user("bob")}}})
	s.must(as("bob"), savedChange("save", board, 1)) // a repeat changes nothing, even in a lost room
	_, _, err = s.do(as("bob"), remind(board, 1, now+day))
	wantCode(t, err, CodeNotFound)

	for id := range uint64(rooms.MaxReminders) {
		s.must(as("alice"), remind(hall, id+1, now+day))
	}
	_, _, err = s.do(as("alice"), remind(hall, rooms.MaxReminders+1, now+day))
	wantCode(t, err, CodeTooLarge)
	s.must(as("alice"), remind(hall, 1, now+2*day)) // another time is no further reminder
}
