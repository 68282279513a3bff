package node

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// The texts and pictures of a cleared profile leave all files of the node, but not while a hold covers them.
func TestClearedProfileIsErased(t *testing.T) {
	t.Parallel()
	c := newCanaries(t)
	alice := c.both("alice", 0, 0, map[string]event.RoomID{})
	api := func(method, path, body string) {
		t.Helper()
		c.send(alice, method, "https://"+c.n.Addresses().HTTPS+adminapi.Prefix+path, body, nil)
	}
	node, _ := c.n.views.State().Node(c.n.id)
	for _, name := range []string{"bob", "carol", "dave"} {
		account := event.UserPrincipal(name + "@contoso.test")
		user := chat.Origin{By: account, Node: c.n.id, Incarnation: node.Incarnation}
		c.do(user, &chatcmd.SetProfile{Status: c.mark(name + " before")})
		c.do(user, &chatcmd.SetProfile{Title: c.mark(name + " title"), Status: c.mark(name + " status")})
		c.do(user, &chatcmd.SetPicture{JPEG: []byte(c.mark(name + " picture"))})
		person := c.n.views.State().People().ID(account)
		photo := &chatcmd.SyncPicture{Person: person, Checksum: 1, JPEG: []byte(c.mark(name + " photo"))}
		c.do(chat.Origin{By: "admin:test"}.AsPool(), photo)
	}
	c.settle()
	isSnapshot := func(file string) bool { return strings.HasPrefix(file, "views/snapshots/") }
	if found := c.where()["bob title"]; !slices.ContainsFunc(found, isSnapshot) {
		t.Fatalf("the test does not see the title in a snapshot, only in %v", found)
	}
	profilesOf := func(names ...string) (fields []string) {
		for _, name := range names {
			fields = append(fields, name+" before", name+" title", name+" status", name+" picture", name+" photo")
		}
		return fields
	}
	awaitErased := func(events int) {
		c.events().Where(func(e event.Envelope) bool { return e.Erased }).Await(events)
	}

	lobby, _ := c.n.views.State().RoomByName("Lobby")
	onCarol := event.HoldInfo{Authors: []event.Principal{"sip:carol@contoso.test"}, Rooms: []event.RoomID{lobby.ID}}
	admin := chat.Origin{By: "admin:test", Trusted: true}
	c.do(admin, &chat.SetHold{Hold: "matter", Info: onCarol})
	api("DELETE", "/users/carol/profile", "")
	api("DELETE", "/users/bob", "")
	api("DELETE", "/users/bob/profile", "")
	awaitErased(4)
	c.left("with a hold", profilesOf("carol", "dave")...)

	c.do(admin, &chat.ReleaseHold{Hold: "matter"})
	awaitErased(8)
	c.left("after the hold", profilesOf("dave")...)
	c.checkRebuiltState()
}

// The leader erases the texts of a person that snapshots of the room state have, although no request is running.
func TestErasedPersonLeavesTheSnapshots(t *testing.T) {
	t.Parallel()
	c := newCanaries(t)
	node, _ := c.n.views.State().Node(c.n.id)
	bob := chat.Origin{By: "sip:bob@contoso.test", Node: c.n.id, Incarnation: node.Incarnation}
	for _, field := range []string{"old topic", "present topic"} {
		lobby, _ := c.n.views.State().RoomByName("Lobby")
		lobby.Info.Topic = c.mark(field)
		c.do(bob.AsPool(), &chat.ChangeRoom{ID: lobby.ID, Info: lobby.Info, Revision: lobby.Revision})
		words := event.Preferences{Words: []string{c.mark("word with " + field)}, Theme: "dark"}
		c.do(bob, &chat.SetPreferences{Fields: []string{"words", "theme"}, To: words})
		c.settle()
	}
	s := c.n.views.State()
	c.do(chat.Origin{By: "admin:test"}.AsPool(),
		&chatcmd.OrderErasure{Person: s.People().ID(bob.By), Addresses: s.People().Find(bob.By), UpTo: s.Offset()})
	c.events().Where(func(e event.Envelope) bool { return e.Erased }).Await(3)
	c.left("after the order", "present topic")
	c.checkRebuiltState()
}

func (c *canaries) checkRebuiltState() {
	t := c.t
	now, rebuilt := c.n.views.State(), chat.NewState()
	for _, e := range c.events().Now()[:now.Offset()] {
		if err := rebuilt.Fold(e, nil); err != nil {
			t.Fatal(err)
		}
	}
	if rebuilt.Hash() != now.Hash() {
		t.Error("the erased log gives another room state")
	}
}
