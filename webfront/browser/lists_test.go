package browser

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

type body = map[string]any

// open creates open rooms in which nobody has a role.
func (h *house) open(t *testing.T, names ...string) (ids []event.RoomID) {
	for _, name := range names {
		info := room(h, "Lobby")
		info.Name = name
		ids = append(ids, h.Must(t, root, &chat.CreateRoom{Info: info}).Result.Room)
	}
	return ids
}

// listed returns a room as a stream that begins now has it, with its mentions.
func (b *tab) listed(id event.RoomID) (r view.Room, mentions []uint64) {
	b.t.Helper()
	state := (&tab{t: b.t, h: b.h, client: b.client}).listen()
	if i := slices.IndexFunc(state.Rooms, func(r view.Room) bool { return r.ID == id }); i >= 0 {
		r = state.Rooms[i]
	}
	return r, state.Mentions[id]
}

// An open room is listed by a mention until that is seen, and by joining until the user leaves: live and after a reload alike.
func TestJoinAndLeave(t *testing.T) {
	h := newHouse(t)
	alice, bob, hall := h.tab(t).signIn("alice"), h.inside(t, h.rooms["Lobby"]), h.open(t, "Hall")[0]
	path := "/rooms/" + string(hall)
	post := func(text string) { h.Must(t, bob, &chat.Post{Room: hall, Text: text}) }
	h.Must(t, bob, &chat.Join{Rooms: []event.RoomID{hall}})
	alice.listen()
	step := func(event, want string, do func()) {
		t.Helper()
		do()
		h.front.tick(time.Now())
		live := alice.want(event)
		r, mentions := alice.listed(hall)
		if got := fmt.Sprint(r.Name, r.Visitor, r.Followed, r.Read, r.Last, r.Skipped, mentions, r.Notify); got != want {
			t.Fatalf("after a reload: %s, want %s", got, want)
		}
		for _, got := range live.Rooms {
			if got.Offset = r.Offset; fmt.Sprint(got) != fmt.Sprint(r) {
				t.Fatalf("live %+v, after a reload %+v", got, r)
			}
		}
	}
	mark := func(b body) func() { return func() { alice.ask("PUT", path+"/mark", b, nil, 200) } }
	const unlisted = "false false 0 0 [] []"
	step("room", "Halltrue false 2 2 [2] [2]", func() { post("one"); post("@alice") })
	step("gone", unlisted, func() { alice.ask("PUT", path+"/read", Read{ID: 2, Visit: true}, nil, 204) })
	step("room", "Hallfalse false 3 3 [] []", func() { post("three"); mark(body{"joined": true})() })
	step("last", "Hallfalse false 3 4 [] []", func() { post("four") })
	step("room", "Hallfalse false 3 4 [] []none", mark(body{"notify": "none"}))
	step("mentions", "Hallfalse false 1 4 [] [2]none", mark(body{"unread_from": 2}))
	step("room", "Hallfalse false 4 4 [] []none", func() {
		alice.catchUp(map[event.RoomID]uint64{hall: 4, "none": 1}, false)
	})
	step("gone", unlisted, mark(body{"joined": false}))

	alice.ask("PUT", path+"/mark", body{"notify": "loud"}, nil, 400)
	var starred view.Room
	if alice.ask("PUT", path+"/mark", body{"favourite": true}, &starred, 200); starred.Visitor || !starred.Followed || starred.Rewinds != 1 {
		t.Errorf("a favourite: %+v", starred)
	}
}

func TestBrowse(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	ids := h.open(t, "devops", "ops", "it-ops", "opsec")
	for i := range maxFound {
		h.open(t, fmt.Sprint("team ", i))
	}
	find := func(b *tab, query string) (found Rooms) {
		t.Helper()
		b.ask("GET", "/rooms?"+query, nil, &found, 200)
		return found
	}
	if got := names(find(alice, "find=OPS").Rooms); !slices.Equal(got, []string{"ops", "opsec", "it-ops", "devops"}) {
		t.Errorf("found %q", got)
	}
	if first, rest := find(alice, ""), find(alice, "skip=100"); !first.More || rest.More || len(first.Rooms)+len(rest.Rooms) != 105 || rest.Total != 105 {
		t.Errorf("%d and %d of %d rooms", len(first.Rooms), len(rest.Rooms), rest.Total)
	}
	alice.ask("GET", "/rooms?skip=-1", nil, nil, 400)
	h.inside(t, ids[3])
	alice.ask("PUT", "/rooms/"+string(ids[0])+"/mark", body{"joined": true}, nil, 200)
	if got := names(find(alice, "suggest=true").Rooms); len(got) != maxSuggested || !slices.Equal(got[:2], []string{"opsec", "it-ops"}) {
		t.Errorf("suggested: %q", got)
	}

	// Who cannot enter a room learns whom to ask, and nothing else. Its manager finds it also when it is disabled.
	team := h.Must(t, root, &chat.CreateGroup{Info: event.GroupInfo{Name: "Alice's team"}, Members: []event.Principal{aliceURI}}).Result.Group
	h.setPassword(t, "carol", "secret carol", true)
	info := event.RoomInfo{Name: "ops", Privacy: event.PrivacyClosed, Topic: "see https://contoso.test/"}
	h.Must(t, root, &chat.ChangeRoom{ID: ids[1], Info: info, Access: []event.Access{{Principal: event.GroupPrincipal(team), Role: event.RoleMember},
		{Principal: "sip:carol@contoso.test", Role: event.RoleManager}}})
	members := func(b *tab, id event.RoomID) (all []string) {
		var a about
		b.ask("GET", "/rooms/"+string(id)+"/members", nil, &a, 200)
		for _, m := range a.Members {
			all = append(all, m.Name)
		}
		return all
	}
	if got := fmt.Sprint(members(alice, ids[1]), members(bob, ids[1]), members(bob, ids[0])); got != "[Carol Alice] [Carol] [Alice]" {
		t.Errorf("members: %s", got)
	}
	bob.ask("PUT", "/rooms/"+string(ids[1])+"/mark", body{"joined": true}, nil, 403)
	info.Disabled = true
	h.Must(t, root, &chat.ChangeRoom{ID: ids[1], Info: info})
	carol := h.tab(t).signIn("carol")
	if r, _ := carol.listed(ids[1]); !r.Disabled || find(carol, "find=ops").Total != 4 || find(alice, "find=ops").Total != 3 {
		t.Errorf("a disabled room: %+v", r)
	}

	var people []view.Person
	if bob.ask("GET", "/people?groups=true&find=alice", nil, &people, 200); len(people) != 2 || people[0].Name != "Alice" || people[1].Address != "group:"+string(team) {
		t.Errorf("suggested: %v", people)
	}
}

func TestNotesToOneself(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	offersNotes := func() bool {
		var me view.Me
		alice.ask("GET", "/me", nil, &me, 200)
		return me.Notes
	}
	h.admitGuest(t)
	alice.ask("POST", "/direct", body{"notes": true}, nil, 403)
	if offersNotes() {
		t.Error("notes are offered although only a guest category allows direct conversations")
	}
	g, _ := h.State().CategoryByName("General")
	g.Info.Direct = true
	h.Must(t, root, &chat.ChangeCategory{ID: g.ID, Info: g.Info})
	if !offersNotes() || h.State().MayOpenNotes(guestURI) {
		t.Error("notes must be offered to staff, and not to guests")
	}
	alice.ask("POST", "/direct", body{"notes": true, "with": []string{"bob"}}, nil, 400)
	var notes, again view.Room
	alice.ask("POST", "/direct", body{"notes": true}, &notes, 200)
	alice.ask("POST", "/direct", body{"notes": true}, &again, 200)
	if !notes.Notes || notes.Name != "Alice" || len(notes.With) != 1 || again.ID != notes.ID {
		t.Errorf("the notes are %+v, and then %+v", notes, again)
	}
	alice.says(notes.ID, "ask @bob")
	bob.ask("GET", "/rooms/"+string(notes.ID)+"/history", nil, nil, 404)
}

func TestDirect(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	alice.ask("POST", "/direct", body{"with": []string{"bob"}}, nil, 403)
	g, _ := h.State().CategoryByName("General")
	g.Info.Direct = true
	h.Must(t, root, &chat.ChangeCategory{ID: g.ID, Info: g.Info})
	alice.ask("POST", "/direct", body{"with": []string{"alice"}}, nil, 400)
	alice.ask("POST", "/direct", body{"with": []string{"b ob"}}, nil, 400)
	if !bob.listen().Me.Direct {
		t.Error("bob is not offered conversations")
	}
	var r view.Room
	if alice.ask("POST", "/direct", body{"with": []string{"BOB"}}, &r, 200); r.Name != "Bob" || !r.Direct || r.Visitor {
		t.Fatalf("%+v", r)
	}
	path := "/rooms/" + string(r.ID)
	for n := range uint64(2) { // it comes with a message, also after he has closed it
		h.front.tick(time.Now())
		isLast := bob.flushStream() // a stream that watches the room only after the post needs a further tick
		for !isLast(bob.want("me")) {
			continue
		}
		if r, _ := bob.listed(r.ID); r.ID != "" {
			t.Fatalf("bob has %+v", r)
		}
		alice.ask("POST", path+"/posts", Post{Key: fmt.Sprint(n), Text: "hello @bob"[:5+5*n]}, nil, 200)
		h.front.tick(time.Now())
		if got := bob.want("room").Rooms[0]; got.Name != "Alice" || got.Read != n || got.Last != n+1 || got.Visitor {
			t.Errorf("bob gets %+v", got)
		}
		bob.ask("PUT", path+"/mark", body{"joined": false}, nil, 200)
		bob.want("gone")
	}
	var found Rooms
	if bob.ask("GET", "/rooms?find=alice", nil, &found, 200); found.Total != 0 {
		t.Errorf("among the rooms: %v", names(found.Rooms))
	}
	var said Found
	if bob.ask("GET", "/messages?text=hello+in:alice", nil, &said, 200); len(said.Hits) != 2 || said.Hits[0].Name != "Alice" {
		t.Errorf("found in the conversation: %+v", said)
	}
	bob.ask("PATCH", path, body{"privacy": "open"}, nil, 403)

	// The list of mentions has the newest first, of all rooms, and is recorded.
	alice.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: "l", Text: "@bob!"}, nil, 200)
	alice.ask("POST", path+"/posts", Post{Key: "k", Text: "@bob?"}, nil, 200)
	bob.ask("POST", path+"/posts", Post{Key: "k", Text: "@bob himself"}, nil, 200)
	var mentions Found
	var got []string
	bob.ask("GET", "/mentions", nil, &mentions, 200)
	for _, hit := range mentions.Hits {
		got = append(got, hit.Name+": "+hit.Message.Text)
	}
	record := auditlog.Of[*event.MessageSearched](t, h.Log).Now()
	if !slices.Equal(got, []string{"Alice: @bob?", "Lobby: @bob!", "Alice: hello @bob"}) || len(record) != 2 {
		t.Errorf("mentions %q in %d records", got, len(record))
	}
}

func TestPreferences(t *testing.T) {
	h := newHouse(t)
	phone, laptop := h.tab(t).signIn("alice"), h.tab(t).signIn("alice")
	laptop.listen()
	phone.ask("PATCH", "/me/preferences", body{"words": []string{"outage"}, "theme": "dark"}, nil, 200)
	laptop.want("me")
	phone.ask("PATCH", "/me/preferences", body{"theme": "", "language": "de"}, nil, 200)
	phone.ask("PATCH", "/me/preferences", body{"theme": "pink"}, nil, 400)
	want := view.Preferences{Words: []string{"outage"}, Language: "de"}
	if got := laptop.want("me").Me.Preferences; fmt.Sprint(*got) != fmt.Sprint(want) {
		t.Errorf("on the laptop: %+v", got)
	}
}
