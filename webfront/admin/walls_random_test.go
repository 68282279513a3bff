package admin_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/internal/past/walls"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/desk"
)

// Insider lists and trials replay only some events, and look only at whom each concerns. They agree with a plain reading of every state.
func TestWallsAgreeWithEveryState(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			f := newFirm(t)
			var states []*chat.State
			f.pool.OnApplied = func(_ []event.Envelope, _, after *chat.State) { states = append(states, after) }
			f.anything(rand.New(rand.NewPCG(seed, 1)), seed%3 == 2)
			f.pool.OnApplied = nil
			f.pool.Indexed(t)
			for room := range f.pool.State().Rooms() {
				f.insidersAgree(room.ID, states)
			}
			if seed%3 != 2 {
				f.trialAgrees([][2]string{{"g0", "g1"}, {"OU=o0,DC=contoso,DC=test", "OU=o1,DC=contoso,DC=test"}}[seed%3], states)
			}
		})
	}
}

// anything makes random changes, of which many are refused.
func (f firm) anything(rng *rand.Rand, withWall bool) {
	one := func(of ...string) string { return of[rng.IntN(len(of))] }
	name := func(kind string, n int) string { return fmt.Sprint(kind, rng.IntN(n)) }
	unit := func() string { return "OU=" + name("o", 2) + ",DC=contoso,DC=test" }
	for _, n := range []string{"0", "1"} {
		f.group("g" + n)
		f.must("POST", "/units", `{"name":"OU=o`+n+`,DC=contoso,DC=test"}`)
	}
	f.must("POST", "/units", `{"name":"OU=sub,OU=o0,DC=contoso,DC=test"}`)
	sub, _ := f.pool.State().ResolveUnit("OU=sub,OU=o0,DC=contoso,DC=test")
	other := as(f.issue("second", "administrator"))
	for step := range 300 {
		user, room, group := name("u", 10), "/rooms/"+name("r", 5), name("g", 4)
		anybody, edit := one(user, user, user, group, unit()), one("add", "add", "remove")
		if rng.IntN(3) > 0 { // most people keep to one side
			group = fmt.Sprint("g", user[1]%2)
		}
		if withWall && step == 100 {
			f.part("g0", "g1")
			f.must("POST", "/walls", `{"name":"w","between":"g0","and":"g1"}`)
		}
		requests := [][3]string{
			{"POST", "/users", fmt.Sprintf(`{"user":%q,"unit":%q}`, user, one(unit(), "ou:"+string(sub), ""))},
			{"PATCH", "/users/" + user, one(`{"address":"`+name("u", 10)+`"}`, `{"unit":"`+unit()+`"}`, `{"enable_persistent_chat":`+one("true", "true", "false")+`}`)},
			{"POST", "/groups", `{"name":"` + group + `"}`},
			{"PATCH", "/groups/" + group, fmt.Sprintf(`{"members":{%q:[%q]}}`, edit, one(user, user, user, one("g2", "g3")))},
			{"POST", "/rooms", fmt.Sprintf(`{"name":%q,"category":"General","members":{"add":[%q]}}`, name("r", 5), anybody)},
			{"PATCH", room, fmt.Sprintf(`{"members":{%q:[%q]}}`, edit, anybody)},
			{"PATCH", room, one(`{"privacy":"`+one("open", "closed", "closed", "secret", "secret")+`"}`, `{"disabled":`+one("true", "false", "false")+`}`)},
			{"PATCH", "/categories/General", fmt.Sprintf(`{"denied_members":{%q:[%q]}}`, one("add", "set", "set"), user)},
			{"PATCH", "/units/ou:" + string(sub), `{"parent":"` + unit() + `"}`},
			{"DELETE", one("/users/"+user, "/groups/g2", "/groups/g3", "/rooms/r4"), ""},
			{"POST", "/walls/w/choose", fmt.Sprintf(`{"side":%q,"all":true}`, name("g", 2))},
			{"POST", room + "/crossings", fmt.Sprintf(`{"user":%q,"reason":"r","until":%q}`, user, f.pool.Now()+30e9)},
		}
		r := requests[[]int{0, 0, 0, 1, 1, 2, 3, 3, 3, 4, 5, 5, 6, 7, 8, 9, 10, 11, 11}[rng.IntN(19)]]
		if w := f.do(r[0], r[1], r[2]); w.Code >= 500 {
			f.t.Fatal(r, w.Body)
		}
		if r[1] == room+"/crossings" {
			f.do("POST", r[1]+"/approve", `{"user":"`+user+`"}`, other...)
		}
	}
}

// part makes sure that nobody is in both of two groups.
func (f firm) part(a, b string) {
	d := f.pool.State().Directory()
	first, second := event.GroupPrincipal(d.GroupByName(a).ID), event.GroupPrincipal(d.GroupByName(b).ID)
	for u := range d.UsersIn(first) {
		if d.Contains(second, u.URI) {
			f.must("DELETE", "/users/"+u.URI.Address(), "")
		}
	}
}

func (f firm) insidersAgree(room event.RoomID, states []*chat.State) {
	rows, now := want[[]desk.Insider](f.fixture, 200, "GET", "/rooms/"+string(room)+"/insiders", ""), f.pool.State()
	for _, s := range states {
		var listed, could []event.Principal
		for _, r := range rows {
			if at := s.At().String(); r.What == desk.CouldRead && r.From <= at && (r.To == "" || at < r.To) {
				listed = append(listed, r.By)
			}
		}
		for u := range s.Users() {
			if s.Rights(room, u.URI).Join {
				could = append(could, now.People().Name(s.People().ID(u.URI)))
			}
		}
		slices.Sort(listed)
		if slices.Sort(could); !slices.Equal(listed, could) {
			f.t.Fatalf("room %s after event %d: the list has %v, the rules %v", room, s.Offset(), listed, could)
		}
	}
}

// trialAgrees compares the rooms that have had both sides since some state.
func (f firm) trialAgrees(sides [2]string, states []*chat.State) {
	f.pool.OnApplied = func(_ []event.Envelope, _, after *chat.State) { states = append(states, after) }
	f.part("g0", "g1")
	f.pool.OnApplied = nil
	last := f.pool.State()
	var principals [2]event.Principal
	for i, name := range sides {
		principals[i], _ = last.ResolvePrincipal(name)
	}
	sideIn := func(s *chat.State, id event.UserID) (side event.Side) {
		for i, p := range principals {
			if account := s.People().Account(id); account != "" && s.Directory().Contains(p, account) {
				side |= 1 << i
			}
		}
		return side
	}
	had := map[event.RoomID]event.Side{}
	for start := len(states) - 1; start >= 0; start-- {
		s := states[start]
		for u := range s.Users() {
			id := s.People().ID(u.URI)
			side := sideIn(s, id)
			for i := start; side == 0 && sideIn(last, id) != 0; i++ {
				side = sideIn(states[i], id)
			}
			for r := range s.Rooms() {
				if inside := s.Rights(r.ID, u.URI).Member || r.Info.Privacy == event.PrivacyOpen && s.Enabled(u.URI) && s.Admits(r.Info.Category, u.URI); inside && side != event.SideBoth {
					had[r.ID] |= side
				}
			}
		}
		if start%30 != 0 {
			continue
		}
		both := slices.DeleteFunc(slices.Sorted(maps.Keys(had)), func(id event.RoomID) bool { return had[id] != event.SideBoth })
		past := want[walls.Trial](f.fixture, 200, "POST", "/walls?what_if=true&since="+(s.At()+1).String(), fmt.Sprintf(`{"name":"t","between":%q,"and":%q}`, sides[0], sides[1])).Past
		f.is(fmt.Sprint("rooms since event ", s.Offset()), slices.Sorted(slices.Values(each(past.Rooms, func(r walls.SharedRoom) string { return string(r.ID) }))), fmt.Sprint(both))
		if start == 0 && len(both) == 0 {
			f.t.Error("no room has had both sides")
		}
	}
}
