package chat

import (
	"testing"

	"parley/log/event"
)

func with(names ...string) *OpenDirect {
	c := new(OpenDirect)
	for _, n := range names {
		c.With = append(c.With, user(n))
	}
	return c
}

// directRule is the case of R20.
func directRule(s *scene) {
	s.refused(as("alice"), with("bob"), CodeForbidden, RuleDirect, "")
	front := s.category("Front", []event.Principal{user("alice"), user("bob")}, func(i *event.CategoryInfo) { i.Direct = true })
	s.category("Rear", []event.Principal{user("bob"), user("carol")}, func(i *event.CategoryInfo) { i.Direct = true })
	s.refused(as("alice"), with("bob", "carol"), CodeForbidden, RuleDirect, user("carol"))
	s.refused(as("bob"), with("alice", "carol"), CodeForbidden, RuleDirect, "")
	s.refused(as("alice"), with("nobody"), CodeNotFound, "R15", user("nobody"))

	id := s.must(as("alice"), with("bob")).Result.Room
	if again := s.must(as("bob"), with("alice", "bob", "alice")); again.Result.Room != id || len(again.Events) > 0 {
		s.t.Fatalf("the same people get %+v", again)
	}
	if i := s.info(id); i.Name != "Direct: alice@contoso.test + bob@contoso.test" || i.Category != front || s.s.Rights(id, user("carol")).See {
		s.t.Fatalf("%+v", i)
	}
	hall := s.make(event.RoomInfo{Name: "Hall", Privacy: event.PrivacySecret}, give(user("carol"), manager))
	for _, try := range []struct {
		by Origin
		c  Command
	}{
		{admin, s.change(admin, id, nil, give(user("carol"), member))},
		{admin, s.change(admin, id, nil, give(Everyone, member))},
		{admin, s.change(admin, id, nil, give(user("bob"), member|manager))},
		{admin, s.change(admin, id, func(i *event.RoomInfo) { i.Privacy = event.PrivacyOpen })},
		{admin, s.change(admin, id, func(i *event.RoomInfo) { i.Direct = 0 })},
		{admin, s.change(admin, hall, func(i *event.RoomInfo) { i.Direct = 2 })},
		{as("carol"), s.change(admin, hall, func(i *event.RoomInfo) { i.Name = " direct: alice@contoso.test + bob@contoso.test" })},
		{as("carol"), s.change(admin, hall, func(i *event.RoomInfo) { i.Name = "Direct: x@y" })},
	} {
		if _, _, err := s.do(try.by, try.c); err == nil || AsRefusal(err).Rule != RuleDirect {
			s.t.Errorf("%+v: %v", try.c, err)
		}
	}
	s.refused(as("bob"), s.change(admin, id, nil, give(user("carol"), member)), CodeForbidden, "R4", "")

	s.say("alice", id, 1)
	c, _ := s.s.Category(front)
	c.Info.Direct = false
	s.must(admin, &ChangeCategory{ID: front, Info: c.Info})
	s.refused(as("alice"), &Post{Room: id, Text: "x"}, CodeForbidden, RuleDirect, "")
	s.must(as("bob"), &ReadHistory{Room: id})
}

// A conversation is that of its people, not of their addresses. It is in their lists when there is something to read.
func TestDirect(t *testing.T) {
	p, g := demoPool(t, "alice", "bob", "carol")
	s := &scene{p, t, g}
	s.category("Talk", []event.Principal{Everyone}, func(i *event.CategoryInfo) { i.Direct = true })
	three, two := s.must(as("alice"), with("bob", "carol")).Result.Room, s.must(as("alice"), with("bob")).Result.Room
	mark := func(c MarkChange) { s.must(as("bob"), &ChangeMark{Room: two, Change: c, Read: 9}) }
	for i, step := range []struct {
		do   func()
		want int
	}{{func() {}, -1}, {func() { s.say("alice", two, 2) }, 2}, {func() { mark(MarkLeave) }, -1}, {func() { s.say("alice", two, 1) }, 1}, {func() { mark(MarkRead) }, 0}} {
		if step.do(); s.unread("bob", two) != step.want {
			t.Errorf("step %d: %d unread, want %d", i, s.unread("bob", two), step.want)
		}
	}

	u, _ := s.s.User(user("bob"))
	s.must(admin, &ChangeUser{User: u.URI, Info: u.Info, To: user("robert")})
	s.must(admin, &RemoveUser{User: user("carol")})
	if got := s.must(as("alice"), with("robert")).Result.Room; got != two {
		t.Errorf("under another address: %s, not %s; that of three is %s", got, two, three)
	}
	s.must(admin, &CreateUser{User: user("bob"), Info: event.UserInfo{Enabled: true}})
	other := s.must(as("alice"), with("bob")).Result.Room
	if name := s.info(other).Name; name != "Direct: alice@contoso.test + bob@contoso.test (2)" || s.s.Rights(two, user("bob")).See {
		t.Errorf("a new owner of the address gets %q", name)
	}
}
