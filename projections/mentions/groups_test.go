package mentions

import (
	"math"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// Groups and @here mention the people of the room, but not the author. A name means the group that had it then, also after a restart.
func TestGroups(t *testing.T) {
	const ann, bob, eve, late = event.Principal("sip:ann@a.test"), event.Principal("sip:bob@a.test"), event.Principal("sip:eve@a.test"), event.Principal("sip:late@a.test")
	const room, category, group = "00000000-0000-4000-8000-00000000000a", "00000000-0000-4000-8000-00000000000b", "00000000-0000-4000-8000-00000000000c"
	l, fs, st := projectionstest.NewLog(t), vfs.NewMem(), chat.NewState()
	add := func(in event.RoomID, e event.Event) {
		meta := event.Meta{By: ann, Room: in}
		if err := st.Fold(event.Envelope{Offset: l.Add(event.Draft{Meta: meta, Event: e}), Meta: meta, Event: e}, nil); err != nil {
			t.Fatal(err)
		}
	}
	id := uint64(0)
	post := func(texts ...string) {
		for _, text := range texts {
			id++
			add(room, &event.Posted{MessageID: id, Text: text})
		}
	}
	check := func(want map[event.Principal][]uint64) {
		t.Helper()
		s, err := projections.OpenStore("views", projections.Options{FS: fs, CacheBytes: 1 << 20})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		m := New()
		r, err := s.Run(t.Context(), l, m)
		if err != nil {
			t.Fatal(err)
		}
		projectionstest.Wait(t, r, st.Offset())
		for _, user := range []event.Principal{ann, bob, eve, late} {
			all, err := m.Newest(st, user, Query{PerRoom: math.MaxInt})
			got := all[room]
			if err != nil || !slices.Equal(got, want[user]) {
				t.Errorf("%s is mentioned in %v, %v; want %v", user, got, err, want[user])
			}
			newest, err := m.Newest(st, user, Query{PerRoom: 2})
			if err != nil || !slices.Equal(newest[room], got[max(0, len(got)-2):]) {
				t.Errorf("the newest two of %v for %s: %v, %v", got, user, newest, err)
			}
			named, err := m.Newest(st, user, Query{PerRoom: 2, ByName: true})
			if err != nil || user == bob && !slices.Equal(named[room], []uint64{3}) || user != bob && len(named) > 0 {
				t.Errorf("%s is named in %v, %v", user, named, err)
			}
		}
	}
	add("", &event.PoolFormed{Domain: "a.test", PoolURI: "sip:pool@a.test"})
	for _, user := range []event.Principal{ann, bob, eve, late} {
		add("", &event.UserCreated{User: user, Info: event.UserInfo{Enabled: true}})
	}
	add("", &event.GroupCreated{Group: group, Info: event.GroupInfo{Name: "Night Shift"}, Members: []event.Principal{ann, bob, eve}})
	add("", &event.CategoryCreated{Category: category, Info: event.CategoryInfo{Name: "General", ChatHistory: true, Allowed: []event.Principal{event.Everyone}}})
	info := event.RoomInfo{Name: "Ops", Category: category, Privacy: event.PrivacyOpen, Type: event.RoomNormal}
	add(room, &event.RoomCreated{Info: info, Access: []event.Access{{Principal: ann, Role: event.RoleMember}, {Principal: bob, Role: event.RoleMember}}})
	post("@here", "@night shift", "@bob @channel @Night Shift", "@nights")
	check(map[event.Principal][]uint64{bob: {1, 2, 3}})

	add("", &event.GroupChanged{Group: group, Info: event.GroupInfo{Name: "Nights"}})
	add(room, &event.RoomChanged{Info: info, Access: []event.Access{{Principal: late, Role: event.RoleMember}}})
	post("@night shift", "@nights", "@here")
	check(map[event.Principal][]uint64{bob: {1, 2, 3, 6, 7}, late: {7}})

	post("@all")
	early := st.Offset()
	add("", &event.FormatRaised{Format: event.Format06})
	check(map[event.Principal][]uint64{bob: {1, 2, 3, 6, 7}, late: {7}})
	if st.Spans("@all", ann, early) != nil || st.Spans("@all", ann, st.Offset()) == nil {
		t.Error("in the state, @all must be a mention from format 0.6 on, and not before")
	}
	post("@All, look", "@allen")
	add("", &event.GroupChanged{Group: group, Info: event.GroupInfo{Name: "All"}})
	post("@all")
	add("", &event.UserCreated{User: "sip:all@a.test", Info: event.UserInfo{Enabled: true}})
	post("@all")
	check(map[event.Principal][]uint64{bob: {1, 2, 3, 6, 7, 9, 11}, late: {7, 9}})

	info.NoGroupMentions = true
	add(room, &event.RoomChanged{Info: info})
	check(map[event.Principal][]uint64{bob: {3}})
}

// A guest stays one under a new address, and whoever gets the address later is none. The second round loads the rows.
func TestGuestsMentionNoGroup(t *testing.T) {
	const first, second = event.Principal("sip:gina@client.test"), event.Principal("sip:lee@client.test")
	l, fs := projectionstest.NewLog(t), vfs.NewMem()
	add := func(e event.Event) event.Offset { return l.Add(event.Draft{Event: e}) }
	add(&event.GroupCreated{Group: "00000000-0000-4000-8000-00000000000c", Info: event.GroupInfo{Name: "Traders"}})
	cases := []struct {
		by     event.Principal
		at     event.Offset
		groups int
	}{
		{first, add(&event.UserCreated{User: first, Info: event.UserInfo{GuestUntil: 1 << 62}}), 0},
		{second, add(&event.UserRenamed{User: first, To: second}), 0},
		{first, add(&event.UserCreated{User: first}), 1},
	}
	add(&event.UserRemoved{User: second})
	for round := range 2 {
		s, err := projections.OpenStore("views", projections.Options{FS: fs, CacheBytes: 1 << 20})
		if err != nil {
			t.Fatal(err)
		}
		m := New()
		r, err := s.Run(t.Context(), l, m)
		if err != nil {
			t.Fatal(err)
		}
		projectionstest.Wait(t, r, l.Appended())
		for _, c := range cases {
			if all, ok := m.Spans("@traders", c.by, c.at); !ok || len(spans.Groups(all)) != c.groups {
				t.Errorf("round %d: %s at %d writes %+v, %t", round, c.by, c.at, all, ok)
			}
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
