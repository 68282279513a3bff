package browser

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/view"
)

func accountOf(name string) event.Principal {
	return event.UserPrincipal(name + "@" + admintest.Domain)
}

// observe names the people on the screen of the tab "1".
func (b *tab) observe(names ...string) {
	b.t.Helper()
	query := url.Values{"tab": {"1"}}
	for _, name := range names {
		query.Add("person", accountOf(name).Address())
	}
	b.ask("PUT", "/presence?"+query.Encode(), nil, nil, 204)
}

// wantPresence checks the next presence event. want has the statuses by the first part of the address.
func (b *tab) wantPresence(want map[string]string) {
	b.t.Helper()
	got := map[string]string{}
	for address, status := range b.want("presence").Presence {
		got[strings.TrimSuffix(address, "@"+admintest.Domain)] = status
	}
	if !maps.Equal(got, want) {
		b.t.Fatalf("presence is %v, want %v", got, want)
	}
}

// inLobby enters or leaves the lobby, which makes a person connected or offline.
func (b *tab) inLobby(verb string) {
	b.t.Helper()
	b.ask("POST", "/rooms/"+string(b.h.rooms["Lobby"])+"/"+verb, nil, nil, 200)
}

func TestPresence(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	h.setPassword(t, "carol", "secret carol", true)
	alice, bob, carol := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.tab(t).signIn("carol")
	alice.listenAt("/events?tab=1")
	bob.listen()
	carol.listen()
	h.bot(t, "bob", "secret bob", "Lobby").listen("") // a person's bot is not the person
	alice.observe("bob", "nobody")
	alice.wantPresence(map[string]string{"bob": "offline", "nobody": ""})

	carol.inLobby("enter") // she is not on the screen
	bob.inLobby("enter")
	alice.wantPresence(map[string]string{"bob": "connected", "nobody": ""})

	bob.ask("PATCH", "/me/preferences", body{"do_not_disturb_until": time.Now().Add(time.Hour)}, nil, 200)
	alice.wantPresence(map[string]string{"bob": "do_not_disturb", "nobody": ""})
	alice.observe("bob", "carol")
	alice.wantPresence(map[string]string{"bob": "do_not_disturb", "carol": "connected"})
	bob.inLobby("leave")
	bob.ask("PATCH", "/me/preferences", body{"do_not_disturb_until": ""}, nil, 200)
	alice.wantPresence(map[string]string{"bob": "offline", "carol": "connected"})

	alice.ask("PUT", "/presence?person=bob", nil, nil, 400)
	alice.ask("PUT", "/presence?tab=1&person=", nil, nil, 400)
	alice.ask("PUT", "/presence?tab=1"+strings.Repeat("&person=bob", maxObserved+1), nil, nil, 400)
}

// A SIP device needs no room to count as connected.
func TestPresenceOfSIPDevice(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	alice := h.tab(t).signIn("alice")
	alice.listenAt("/events?tab=1")
	alice.observe("bob")
	alice.wantPresence(map[string]string{"bob": "offline"})

	phone := h.front.origin(&device{key: key{user: accountOf("bob")}})
	phone.Endpoint = "phone"
	h.Must(t, phone, &chat.SignIn{ID: chat.SignInIDOf(1), Door: event.DoorSIP, Scheme: "digest"})
	alice.wantPresence(map[string]string{"bob": "connected"})

	h.Must(t, root, &chat.SignOut{User: accountOf("bob")})
	alice.wantPresence(map[string]string{"bob": "offline"})
}

// No event announces the end of do not disturb.
func TestPresenceFollowsTheClock(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	began := time.Now()
	var elapsed atomic.Int64
	h.front.reader.Now = func() time.Time { return began.Add(time.Duration(elapsed.Load())) }
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	alice.listenAt("/events?tab=1")
	h.front.tick(began)
	bob.ask("PATCH", "/me/preferences", body{"do_not_disturb_until": began.Add(time.Second)}, nil, 200)
	h.front.Settle(t.Context())
	alice.observe("bob")
	alice.wantPresence(map[string]string{"bob": "do_not_disturb"})

	elapsed.Store(int64(time.Minute))
	h.front.tick(h.front.reader.Now())
	alice.wantPresence(map[string]string{"bob": "offline"})
}

// Across an information barrier a person looks like an address without an account, and causes no event.
func TestPresenceStaysWithinBarriers(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	for _, name := range []string{"carol", "dave"} {
		h.setPassword(t, name, "secret "+name, true)
	}
	group := func(name, member string) event.GroupID {
		create := &chat.CreateGroup{Info: event.GroupInfo{Name: name}, Members: []event.Principal{accountOf(member)}}
		return h.Must(t, root, create).Result.Group
	}
	research, banking := group("Research", "alice"), group("Banking", "bob")
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	alice.listenAt("/events?tab=1")
	alice.observe("bob", "carol")
	alice.wantPresence(map[string]string{"bob": "offline", "carol": "offline"})
	change := func(c chat.Command) {
		h.Must(t, root, c)
		h.front.Settle(t.Context())
		h.front.tick(time.Now())
	}

	wall := event.WallInfo{Name: "Deals", A: event.GroupPrincipal(research), B: event.GroupPrincipal(banking)}
	change(&chat.SetWall{Info: wall})
	alice.wantPresence(map[string]string{"bob": "", "carol": "offline"})

	bob.ask("PATCH", "/me/preferences", body{"do_not_disturb_until": "2200-01-01T00:00:00Z"}, nil, 200)
	alice.observe("bob", "carol") // makes the stream look at both, and find no news
	alice.observe("bob", "carol", "dave")
	alice.wantPresence(map[string]string{"bob": "", "carol": "offline", "dave": "offline"})

	dave := h.tab(t).signIn("dave") // is on no side
	dave.listenAt("/events?tab=1")
	dave.observe("bob")
	dave.wantPresence(map[string]string{"bob": "do_not_disturb"})

	change(&chat.ChangeGroup{ID: banking, Info: event.GroupInfo{Name: "Banking"},
		Add: []event.Principal{accountOf("carol")}, Remove: []event.Principal{accountOf("bob")}})
	alice.wantPresence(map[string]string{"bob": "do_not_disturb", "carol": "", "dave": "offline"})
}

// An open view can show messages of rooms that are not in the list, so no "gone" names them.
func TestStreamSaysWhenABarrierMayHaveTakenRooms(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	side := func(name, member string) event.Principal {
		create := &chat.CreateGroup{Info: event.GroupInfo{Name: name}, Members: []event.Principal{accountOf(member)}}
		return event.GroupPrincipal(h.Must(t, root, create).Result.Group)
	}
	wall := event.WallInfo{Name: "Deals", A: side("Research", "alice"), B: side("Banking", "bob")}
	alice := h.tab(t).signIn("alice")
	alice.listen()
	h.Must(t, root, &chat.SetWall{Info: wall})
	h.front.Settle(t.Context())
	h.front.tick(time.Now())
	alice.want("access")
}

func TestDoNotDisturbSilencesNotifications(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	bob.listen()
	bob.ask("PATCH", "/me/preferences", body{"notify": "all"}, nil, 200)
	tokyo := sure(time.LoadLocation("Asia/Tokyo"))
	hours := func(from, to time.Duration) body {
		clock := func(d time.Duration) string { return h.Now().UTC().Add(d).In(tokyo).Format("15:04") }
		return body{"quiet_hours": view.QuietHours{From: clock(from), To: clock(to), Zone: tokyo.String()}}
	}
	for _, c := range []struct {
		name   string
		change body
		want   string
	}{
		{"paused", body{"do_not_disturb_until": h.Now().UTC().Add(time.Hour)}, ""},
		{"the pause is over", body{"do_not_disturb_until": h.Now().UTC().Add(-time.Hour)}, "mention all"},
		{"in quiet hours", hours(-time.Hour, time.Hour), ""},
		{"outside of them", hours(time.Hour, -time.Hour), "mention all"},
	} {
		bob.ask("PATCH", "/me/preferences", c.change, nil, 200)
		alice.says(h.rooms["Lobby"], "@bob")
		alice.says(h.rooms["Lobby"], "hello")
		if got := bob.notified(false); got != c.want {
			t.Errorf("%s: told for %q, want %q", c.name, got, c.want)
		}
	}
}

func TestDirectConversationNamesWhoHasLeft(t *testing.T) {
	h := newHouse(t)
	h.setPassword(t, "carol", "secret carol", true)
	general, _ := h.State().CategoryByName("General")
	general.Info.Direct = true
	h.Must(t, root, &chat.ChangeCategory{ID: general.ID, Info: general.Info})
	alice := h.tab(t).signIn("alice")
	var group view.Room
	alice.ask("POST", "/direct", body{"with": []string{"bob", "carol"}}, &group, 200)
	alice.listen()
	namesOf := func(people []view.Person) (all []string) {
		for _, p := range people {
			all = append(all, p.Name)
		}
		return all
	}
	bobAs := func(enabled bool) chat.Command {
		return &chat.ChangeUser{User: accountOf("bob"), Info: event.UserInfo{DisplayName: "Bob", Enabled: enabled}}
	}
	for _, c := range []struct {
		change chat.Command
		left   []string
	}{
		{bobAs(false), []string{"Bob"}},
		{bobAs(true), nil},
		{&chat.RemoveUser{User: accountOf("carol")}, []string{"Carol"}},
		{bobAs(false), []string{"Bob", "Carol"}},
	} {
		h.Must(t, root, c.change)
		changed := h.State().Offset()
		h.front.tick(time.Now())
		var got view.Room
		for got.Offset < changed {
			got = alice.want("room").Rooms[0]
		}
		if got.Name != "Bob, Carol" || len(got.With) != 2 || !slices.Equal(namesOf(got.Left), c.left) {
			t.Errorf("after %+v the conversation is %q with %v, of whom %v have left",
				c.change, got.Name, got.With, got.Left)
		}
		var sent struct{ Outside []view.Person }
		alice.ask("POST", "/rooms/"+string(group.ID)+"/posts", Post{Key: fmt.Sprint(changed), Text: "@bob"}, &sent, 200)
		if !slices.Equal(namesOf(sent.Outside), c.left) {
			t.Errorf("after %+v the author is warned of %v", c.change, sent.Outside)
		}
	}

	// A new account with the address is somebody else. The stored name of the conversation does not matter.
	stored, _ := h.State().Room(group.ID)
	stored.Info.Name = "Renamed"
	h.Must(t, root, &chat.ChangeRoom{ID: group.ID, Info: stored.Info})
	successor := event.UserInfo{DisplayName: "Caroline", Enabled: true}
	h.Must(t, root, &chat.CreateUser{User: accountOf("carol"), Info: successor})
	if got := h.tab(t).signIn("alice").listen().Rooms[0]; got.Name != "Bob, Carol" && got.Name != "Carol, Bob" {
		t.Errorf("with a new owner of the address the conversation is %q", got.Name)
	}
}

// The number beside the icon for people is that of the members, whether they are connected or not.
func TestMemberCount(t *testing.T) {
	h := newHouse(t)
	board := h.rooms["Board"]
	alice := h.tab(t).signIn("alice")
	for i, name := range []string{"alice", "bob"} {
		access := []event.Access{{Principal: accountOf(name), Role: event.RoleMember}}
		h.Must(t, root, &chat.ChangeRoom{ID: board, Info: room(h, "Board"), Access: access})
		var inside Inside
		var counted, listed about
		alice.ask("POST", "/rooms/"+string(board)+"/enter", nil, &inside, 200)
		alice.ask("GET", "/rooms/"+string(board)+"/members?count=true", nil, &counted, 200)
		alice.ask("GET", "/rooms/"+string(board)+"/members", nil, &listed, 200)
		if want := i + 1; inside.Members != want || counted.Total != want || len(listed.Members) != want {
			t.Errorf("%d, %d and %d members, want %d", inside.Members, counted.Total, len(listed.Members), want)
		}
	}
}

func TestWhoHasLeftStaysWithinBarriers(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	for _, name := range []string{"carol", "dave"} {
		h.setPassword(t, name, "secret "+name, true)
	}
	general, _ := h.State().CategoryByName("General")
	general.Info.Direct = true
	h.Must(t, root, &chat.ChangeCategory{ID: general.ID, Info: general.Info})
	alice := h.tab(t).signIn("alice")
	var withBob, withAll view.Room
	alice.ask("POST", "/direct", body{"with": []string{"bob"}}, &withBob, 200)
	alice.ask("POST", "/direct", body{"with": []string{"bob", "carol", "dave"}}, &withAll, 200)
	group := func(name string, members ...event.Principal) event.Principal {
		create := &chat.CreateGroup{Info: event.GroupInfo{Name: name}, Members: members}
		return event.GroupPrincipal(h.Must(t, root, create).Result.Group)
	}
	h.Must(t, root, &chat.SetWall{Info: event.WallInfo{Name: "Deals", Exempt: []event.RoomID{withBob.ID, withAll.ID},
		A: group("Research", accountOf("alice"), accountOf("carol")), B: group("Banking", accountOf("bob"))}})
	expectLeft := func(user, when, want string) {
		t.Helper()
		r, _ := h.State().Room(withAll.ID)
		var names []string
		for _, p := range view.RoomOf(h.State(), &r, accountOf(user)).Left {
			names = append(names, p.Name)
		}
		if got := fmt.Sprint(names); got != want {
			t.Errorf("%s, %s is told that %s have left, want %s", when, user, got, want)
		}
	}
	disable := func(user, name string) {
		h.Must(t, root, &chat.ChangeUser{User: accountOf(user), Info: event.UserInfo{DisplayName: name}})
	}
	h.front.Settle(t.Context())
	alice.listen()

	disable("bob", "Bob")
	expectLeft("alice", "with Bob disabled", "[]")
	expectLeft("dave", "with Bob disabled", "[Bob]") // he is on no side
	disable("carol", "Carol")
	expectLeft("alice", "with Carol disabled too", "[Carol]")
	h.front.Settle(t.Context())
	h.front.tick(time.Now())
	if sent := alice.want("room").Rooms; len(sent) != 1 || sent[0].ID != withAll.ID || len(sent[0].Left) != 1 {
		t.Errorf("Alice's stream has %+v, want only the conversation with Carol", sent)
	}

	h.Must(t, root, &chat.RemoveUser{User: accountOf("bob")})
	expectLeft("alice", "with Bob removed", "[Carol]")
	expectLeft("dave", "with Bob removed", "[Bob Carol]")
	h.Must(t, root, &chat.RemoveUser{User: accountOf("carol")})
	h.Must(t, root, &chat.RemoveUser{User: accountOf("dave")})
	expectLeft("alice", "with all removed", "[Carol Dave]")
	var sent struct{ Outside []view.Person }
	alice.ask("POST", "/rooms/"+string(withBob.ID)+"/posts", Post{Key: "k", Text: "hello"}, &sent, 200)
	if len(sent.Outside) != 1 {
		t.Errorf("Alice is warned that %v cannot read her message, want Bob", sent.Outside)
	}
}
