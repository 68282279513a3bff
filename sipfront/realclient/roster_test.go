package realclient

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"parley/sipfront/siptest"
)

// pidgin-sipe shows the right participants after notices with several users and rooms.
func TestMergedPresence(t *testing.T) {
	p := sandbox(t)
	prefix := p.word() + "Quay"
	rooms := []string{prefix + " East", prefix + " West"}
	alice := p.signIn(t, "alice", p.nodes[0], "tcp")
	for _, room := range rooms {
		p.admin(t, "room", "new", room, "--category", "General", "--privacy", "open")
	}
	bob := siptest.Dial(siptest.Options{Addr: p.nodes[1].SIP, User: "bob@contoso.test"}).SignIn()
	defer bob.Close()
	var uris []string
	for len(uris) < len(rooms) && bob.Err() == nil { // until the search has them
		uris = nil
		for _, room := range bob.List(prefix) {
			uris = append(uris, room.URI)
		}
	}
	for _, room := range rooms {
		for listed := false; !listed; {
			_, listed = alice.rooms()[room]
		}
		alice.Join(room)
	}
	for range 5 { // then the pool is not quiet
		bob.BJoin(uris...)
		bob.Part(uris[0])
		bob.Part(uris[1])
	}
	var others []*siptest.Client
	for _, name := range []string{"carol", "dave", "erin"} {
		c := siptest.Dial(siptest.Options{Addr: p.nodes[1].SIP, User: name + "@contoso.test"}).SignIn()
		defer c.Close()
		if c.BJoin(uris...); c.Err() != nil || bob.Err() != nil {
			t.Fatal(c.Err(), bob.Err())
		}
		others = append(others, c)
	}
	expect := func(wait string, names ...string) {
		t.Helper()
		for _, room := range rooms {
			alice.Use(room)
			alice.Do(wait+" ^sip:erin@contoso.test$", fmt.Sprint("wait-user-count ", len(names)))
			got := slices.Sorted(maps.Keys(alice.roster()))
			same := func(uri, name string) bool { return uri == "sip:"+name+"@contoso.test" }
			if !slices.EqualFunc(got, names, same) {
				t.Errorf("alice sees %v in %s, want %v", got, room, names)
			}
		}
	}
	expect("wait-user", "alice", "carol", "dave", "erin")
	others[1].Close()
	others[2].Close()
	expect("wait-user-gone", "alice", "carol")
	alice.Quit()
}
