package chat

import (
	"slices"
	"testing"

	"parley/log/event"
)

func savedChange(field string, room event.RoomID, message uint64) *SetPreferences {
	saved := []event.SavedMessage{{Room: room, Message: message}}
	return &SetPreferences{Fields: []string{field}, To: event.Preferences{Saved: saved}}
}

func TestSavedMessages(t *testing.T) {
	p, g := demoPool(t, "alice", "bob")
	s := &scene{p, t, g}
	hall := s.make(event.RoomInfo{Name: "Hall", Privacy: event.PrivacyOpen})
	board := p.room(g, "Board", event.PrivacySecret, event.Access{Principal: user("bob"), Role: event.RoleMember})
	s.say("alice", hall, MaxSaved+1)
	s.say("bob", board, 1)
	for _, id := range []uint64{1, 2, 3, 1} {
		s.must(as("alice"), savedChange("save", hall, id))
	}
	before := s.s.Clone()
	s.must(as("alice"), savedChange("unsave", hall, 2))
	want := []event.SavedMessage{{Room: hall, Message: 3}, {Room: hall, Message: 1}}
	if got := s.loaded().Preferences(user("alice")).Saved; !slices.Equal(got, want) {
		t.Errorf("saved %v, want %v", got, want)
	}
	if got := before.Preferences(user("alice")).Saved; got[1].Message != 2 {
		t.Errorf("an earlier state has changed to %v", got)
	}
	for room, id := range map[event.RoomID]uint64{board: 1, hall: MaxSaved + 2, "none": 1} {
		_, _, err := s.do(as("alice"), savedChange("save", room, id))
		wantCode(t, err, CodeNotFound)
	}
	for id := range uint64(MaxSaved) {
		s.must(as("alice"), savedChange("save", hall, id+1))
	}
	_, _, err := s.do(as("alice"), savedChange("save", hall, MaxSaved+1))
	wantCode(t, err, CodeTooLarge)
}

func quietHoursChange(from, to, zone string) *SetPreferences {
	hours := event.QuietHours{From: from, To: to, Zone: zone}
	return &SetPreferences{Fields: []string{"quiet_hours"}, To: event.Preferences{QuietHours: hours}}
}

func TestQuietHoursAreChecked(t *testing.T) {
	p, _ := demoPool(t, "alice")
	p.must(as("alice"), quietHoursChange("22:00", "07:00", "America/Port-au-Prince"))
	p.must(as("alice"), quietHoursChange("", "", ""))
	for _, bad := range [][3]string{
		{"22:00", "22:00", "UTC"}, {"24:00", "07:00", "UTC"}, {"7:00", "08:00", "UTC"}, {"22:00", "", "UTC"},
		{"22:00", "07:00", ""}, {"22:00", "07:00", "../x"},
	} {
		_, _, err := p.do(as("alice"), quietHoursChange(bad[0], bad[1], bad[2]))
		wantCode(t, err, CodeInvalid)
	}
}
