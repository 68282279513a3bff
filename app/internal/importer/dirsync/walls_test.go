package dirsync

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/transfer/importer"
)

// Groups g0 and g1 are the sides, with six people each. g0 has a room.
func TestRunsAtAWall(t *testing.T) {
	into := func(w *world, groups []bool, people ...int) {
		for _, p := range people {
			w.people[p].there, w.people[p].in = true, groups
		}
	}
	g1, both, none := []bool{false, true}, []bool{true, true}, []bool{false, false}
	for _, c := range []struct {
		name, report, question string
		change                 func(*world)
	}{
		{"one moves", `barrier "deals": p0@test moves from "g0" to "g1", and loses 1 room`, "",
			func(w *world) { into(w, g1, 0) }},
		{"with a new address", `p99@test moves from "g0" to "g1", and loses 1 room`, "", func(w *world) { into(w, g1, 0); w.people[0].name = 99 }},
		{"both sides", `barrier "deals": p7@test is on both sides`, "", func(w *world) { into(w, both, 7) }},
		{"no side", `p7@test moves from "g1" to no side, and is no longer hindered`, "", func(w *world) { into(w, none, 7) }},
		{"opens a room", `"p7@test" leaves the side "g1" of information barrier "deals", and gets rooms that a ` +
			`barrier has kept them out of, with their history: "deal"`, "",
			func(w *world) { into(w, []bool{true, false}, 7) }},
		{"a newcomer", "", "", func(w *world) { into(w, g1, 12) }},
		{"many move", "p4@test moves", `barrier "deals" would take rooms from 5 people`,
			func(w *world) { into(w, g1, 0, 1, 2, 3, 4) }},
		{"a side is gone", `group "g1" is gone from the directory`, `6 people would be on no side`,
			func(w *world) { w.groups[1].there = false }},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := &world{rng: rand.New(rand.NewPCG(1, 1))}
			for i := range 13 {
				w.people = append(w.people, thing{there: i < 12, name: i, unit: -1, in: []bool{i < 6, i >= 6}})
			}
			w.groups = []thing{{there: true, unit: -1, in: none}, {there: true, name: 1, unit: -1, in: none}}
			s, ids := chat.NewState(), 0
			newID := func() string { ids++; return id(9, ids) }
			do := func(c chat.Command) {
				origin := chat.Origin{By: "admin:root", Trusted: true}
				if _, err := importer.Try(s, origin, c, s.At()+1, newID); err != nil {
					t.Fatal(err)
				}
			}
			room := event.RoomID(id(8, 2))
			run := func() *Plan {
				src, _ := s.Source("corp")
				p, err := Compare(s.Clone(), w.listing(t), Options{Source: src, Now: s.At() + 1, NewID: newID, limits: limits{1, 1}})
				if err != nil {
					t.Fatal(err)
				}
				for _, step := range p.Steps {
					if do(step); s.Rights(room, "sip:p12@test").See {
						t.Error("a newcomer is on no side for a moment")
					}
				}
				return p
			}
			a, b := event.GroupPrincipal(event.GroupID(id(1, 0))), event.GroupPrincipal(event.GroupID(id(1, 1)))
			do(&chat.FormPool{Domain: "test", PoolURI: "sip:parley@test"})
			do(&chat.SetDirectory{Directory: "corp", Info: event.DirectoryInfo{URL: "u", BindDN: "b", Base: "DC=test"}, Secret: event.Secret{Sealed: []byte{1}}})
			run()
			do(&chat.CreateCategory{ID: event.CategoryID(id(8, 1)), Info: event.CategoryInfo{Name: "all", Allowed: []event.Principal{"*"}}})
			do(&chat.CreateRoom{ID: room, Info: event.RoomInfo{Name: "deal", Category: event.CategoryID(id(8, 1))}, Access: []event.Access{{Principal: a, Role: event.RoleMember}}})
			do(&chat.SetWall{Info: event.WallInfo{Name: "deals", A: a, B: b}})
			c.change(w)
			r := run().Report
			for _, got := range []struct {
				lines []string
				want  string
			}{{r.Walls, c.report}, {r.Questions, c.question}} {
				if slices.ContainsFunc(got.lines, func(line string) bool { return strings.Contains(line, got.want) }) != (got.want != "") {
					t.Errorf("%q; want %q", got.lines, got.want)
				}
			}
			if !s.Directory().Exists(b) {
				t.Error("a side was removed")
			}
		})
	}
}
