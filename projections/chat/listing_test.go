package chat

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat/holds"
)

// say posts n messages as a user.
func (s *scene) say(name string, room event.RoomID, n int) (refs []event.MessageRef) {
	s.t.Helper()
	s.must(as(name), &Join{Rooms: []event.RoomID{room}})
	for range n {
		refs = append(refs, event.MessageRef{MessageID: s.must(as(name), &Post{Room: room, Text: "x"}).Result.MessageID, Offset: s.s.Offset()})
	}
	return refs
}

// unread returns how many messages of a room are unread for a user, -1 if it is not listed.
func (s *scene) unread(name string, id event.RoomID) (n int) {
	st := s.loaded()
	r, _ := st.Room(id)
	if !st.Listed(&r, user(name)) {
		return -1
	}
	if !slices.Contains(st.Listable(user(name)), id) {
		s.t.Errorf("%s is listed for %s, but no candidate", r.Info.Name, name)
	}
	read := st.ReadUpTo(&r, user(name))
	for m := read + 1; m <= r.LastMessage; m++ {
		if !slices.Contains(r.Aside(read), m) && !slices.ContainsFunc(r.Removed(read), func(run [2]uint64) bool { return run[0] <= m && m <= run[1] }) {
			n++
		}
	}
	return n
}

func TestListing(t *testing.T) {
	p, g := demoPool(t, "alice", "bob")
	s := &scene{p, t, g}
	hall := s.make(event.RoomInfo{Name: "Hall", Privacy: event.PrivacyOpen})
	mark := func(c ChangeMark) func() { c.Room = hall; return func() { s.must(as("bob"), &c) } }
	role := func(r event.Role) func() {
		return func() { s.must(admin, s.change(admin, hall, nil, give(user("bob"), r))) }
	}
	for i, step := range []struct {
		do   func()
		want int // after it and one more message
	}{
		{func() {}, -1},
		{mark(ChangeMark{Change: MarkVisit, Read: 1}), -1},
		{mark(ChangeMark{Change: MarkNotify, Notify: event.NotifyNone}), -1},
		{role(manager), 1},
		{role(member), 2},
		{mark(ChangeMark{Change: MarkJoin}), 3},
		{mark(ChangeMark{Change: MarkLeave}), -1},
		{mark(ChangeMark{Change: MarkRead, Read: 7}), -1},
		{mark(ChangeMark{Change: MarkJoin}), 1},
		{role(0), 2},
		{mark(ChangeMark{Change: MarkUnread, Read: 2}), 9},
		{mark(ChangeMark{Change: MarkUnread, Read: 5}), 10},
		{mark(ChangeMark{Change: MarkVisit, Read: 11}), 2},
		{mark(ChangeMark{Change: MarkFollow}), 3},
		{mark(ChangeMark{Change: MarkLeave}), -1},
		{role(member), 1},
	} {
		step.do()
		if s.say("alice", hall, 1); s.unread("bob", hall) != step.want {
			t.Fatalf("step %d: %d unread, want %d", i, s.unread("bob", hall), step.want)
		}
	}
	if m := s.s.Mark(user("bob"), hall); m.Rewinds != 1 || m.Notify != event.NotifyNone {
		t.Errorf("%+v", m)
	}
	s.checkRows()
}

// An expired message is not unread, even if a legal hold keeps it in the room.
func TestHeldExpiredMessageIsNotUnread(t *testing.T) {
	p, categoryID := demoPool(t, "alice", "bob", "carol")
	s := &scene{p, t, categoryID}
	hall := s.make(event.RoomInfo{Name: "Hall"},
		give(user("alice"), member), give(user("bob"), member), give(user("carol"), member))
	first := s.say("alice", hall, 1)[0]
	s.say("carol", hall, 1)
	last := s.say("alice", hall, 1)[0]
	past := s.now
	s.now += 2 * 24 * 3600e9
	s.say("carol", hall, 1)
	s.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{Authors: []event.Principal{user("carol")}}})
	category, _ := s.s.Category(categoryID)
	category.Info.RetentionDays = 1
	s.must(admin, &ChangeCategory{ID: categoryID, Info: category.Info})
	s.must(admin, &PurgeMessages{Room: hall, First: first, Last: last, Until: past,
		KeepsSum: holds.Sum(s.s.Keeps(hall))})
	if unread := s.unread("bob", hall); unread != 1 {
		t.Errorf("%d messages are unread, want only the one that has not expired", unread)
	}
}

// Removed messages are not unread, however many there are. One whose text is replaced still is.
func TestRemovedIsNotUnread(t *testing.T) {
	p, g := demoPool(t, "alice", "bob")
	s := &scene{p, t, g}
	hall := s.make(event.RoomInfo{Name: "Hall"}, give(user("alice"), member), give(user("bob"), member))
	refs := s.say("alice", hall, 600)
	past := s.now
	s.now += 2 * 24 * 3600e9
	s.say("alice", hall, 3)
	c, _ := s.s.Category(g)
	c.Info.RetentionDays = 1
	s.must(admin, &ChangeCategory{ID: g, Info: c.Info})
	for _, step := range []struct {
		c    Command
		want int
	}{
		{&RemoveMessages{Room: hall, Messages: refs[:5], Replace: true}, 603},
		{&RemoveMessages{Room: hall, Messages: refs[10:590]}, 23},
		{&ClearRoom{Room: hall, Until: 1, UpTo: 4}, 19},
		{&PurgeMessages{Room: hall, First: refs[0], Last: refs[599], Until: past}, 3},
		{&ClearRoom{Room: hall, Until: 1 << 62}, 0},
	} {
		if s.must(admin, step.c); s.unread("bob", hall) != step.want {
			t.Errorf("after %T: %d unread, want %d", step.c, s.unread("bob", hall), step.want)
		}
	}
}

func TestPreferences(t *testing.T) {
	p, g := demoPool(t, "alice", "bob")
	s := &scene{p, t, g}
	set := func(to event.Preferences, fields ...string) *SetPreferences {
		return &SetPreferences{Fields: fields, To: to}
	}
	s.must(as("alice"), set(event.Preferences{Words: []string{" outage ", "", "OUTAGE", "P1"}, Theme: "dark"}, "words", "theme"))
	s.must(as("alice"), set(event.Preferences{Language: "pt-BR", Notify: event.NotifyAll}, "language", "notify"))
	for _, bad := range []*SetPreferences{set(event.Preferences{Theme: "pink"}, "theme"), set(event.Preferences{Language: "../x"}, "language"),
		set(event.Preferences{Notify: "loud"}, "notify"), set(event.Preferences{Words: make([]string, MaxWords+1)}, "words"),
		set(event.Preferences{Words: []string{strings.Repeat("x", MaxWordCharacters+1)}}, "words"), set(event.Preferences{}, "font")} {
		if _, _, err := s.do(as("alice"), bad); err == nil {
			t.Errorf("accepted %+v", bad)
		}
	}
	r, _ := s.s.Room(s.make(event.RoomInfo{Name: "Hall", Privacy: event.PrivacyOpen}))
	if a, b := s.s.Notify(&r, user("alice")), s.s.Notify(&r, user("bob")); a != event.NotifyAll || b != event.NotifyMentions {
		t.Errorf("the levels are %s and %s", a, b)
	}
	u, _ := s.s.User(user("alice"))
	s.must(admin, &ChangeUser{User: u.URI, Info: u.Info, To: user("ann")})
	want := event.Preferences{Words: []string{"outage", "P1"}, Theme: "dark", Language: "pt-BR", Notify: "all"}
	got := fmt.Sprint(s.loaded().Preferences(user("ann")), s.s.Preferences(u.URI))
	if got != fmt.Sprint(want, event.Preferences{}) {
		t.Errorf("after a change of the address: %s", got)
	}
	s.must(admin, &RemoveUser{User: user("ann")})
	if s.checkRows(); s.s.state.Personal.Len() != 0 {
		t.Error("they outlive the account")
	}
}
