package sipfront_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/sipfront"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// seen is what a client believes about who is in its rooms. The keys are a room's id, a blank, and a user.
type seen map[string]bool

// apply follows notices, and fails at one that tells nothing new.
func (s seen) apply(t *testing.T, notices []xccos.Item) {
	t.Helper()
	set := func(room, user string, there bool) {
		key := siptest.RoomID(room) + " " + user
		if s[key] == there {
			t.Errorf("a needless notice of %s", key)
		}
		if s[key] = there; !there {
			delete(s, key)
		}
	}
	for _, n := range notices {
		for _, user := range n.Data.Users {
			for _, room := range user.Rooms {
				set(room.Value, user.URI, true)
			}
		}
		for _, room := range n.Data.Chans {
			for _, user := range room.Users {
				set(room.URI, user.URI, false)
			}
		}
	}
}

func withWindow(window time.Duration) func(*sipfront.Config) {
	return func(c *sipfront.Config) { c.PresenceWindow = window }
}

// Here the window never ends, so an update comes only before a reply that lists users.
func TestChangesAreMerged(t *testing.T) {
	s := serve(t, withWindow(time.Hour))
	alice, bob, carol, dave := s.client("alice"), s.client("bob"), s.client("carol"), s.client("dave")
	alice.BJoin(lobby, announc)
	bob.Join(lobby)
	alice.ExpectNotice("ntc:join", "bob@contoso.test") // the pool is quiet

	bob.Close()
	eventually(t, "bob is gone", func() bool { return !s.joined(lobby, "bob") })
	s.client("bob").Join(lobby)
	carol.BJoin(lobby, announc)
	for range 10 {
		dave.Join(lobby)
		dave.Part(lobby)
	}
	alice.Post(lobby, "a message does not wait")
	alice.Expect(lobby, "a message does not wait")
	if early := alice.Notices(); len(early) > 0 {
		t.Fatalf("notices within the window: %+v", early)
	}
	alice.Join(lobby)
	check(t, alice, carol, dave)
	got := alice.Notices()
	if len(got) != 1 || got[0].ID != xccos.NtcBJoin || len(got[0].Data.Users) != 1 {
		t.Fatalf("want one notice, of carol in both rooms: %+v", got)
	}
	if user := got[0].Data.Users[0]; user.URI != "sip:carol@contoso.test" || len(user.Rooms) != 2 {
		t.Errorf("the notice has %+v", user)
	}
	s.ofKind(event.KindJoined).AwaitExactly(16)
}

func TestRostersAreRightInTheEnd(t *testing.T) {
	s := serve(t, withWindow(20*time.Millisecond))
	rooms, users := []string{lobby, announc}, []string{"bob", "carol", "dave", "erin"}
	alice, clients := s.client("alice"), map[string]*siptest.Client{}
	alice.BJoin(rooms...)
	random, want := rand.New(rand.NewPCG(1, 2)), seen{}
	for range 300 {
		user, room := users[random.IntN(len(users))], rooms[random.IntN(len(rooms))]
		keyOf := func(room string) string { return fmt.Sprintf("%s sip:%s@%s", siptest.RoomID(room), user, domain) }
		switch c := clients[user]; {
		case c == nil:
			clients[user] = s.client(user)
		case random.IntN(5) == 0:
			c.Close()
			delete(clients, user)
			for _, room := range rooms {
				eventually(t, "the sessions end", func() bool { return !s.joined(room, user) })
				delete(want, keyOf(room))
			}
		case want[keyOf(room)]:
			c.Part(room)
			delete(want, keyOf(room))
		default:
			c.Join(room)
			want[keyOf(room)] = true
		}
	}
	check(t, slices.Collect(maps.Values(clients))...)
	got := seen{}
	eventually(t, "alice knows who is there", func() bool {
		got.apply(t, alice.Notices())
		return maps.Equal(got, want)
	})
}
