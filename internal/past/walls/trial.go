package walls

import (
	"cmp"
	"maps"
	"slices"

	"parley/internal/admin/dump"
	"parley/log/event"
	"parley/projections/chat"
)

// Trial is the answer to a new wall with what_if.
type Trial struct {
	WhatIf      bool           `json:"what_if"`
	Between     WallSide       `json:"between"`
	And         WallSide       `json:"and"`
	Frozen      []FrozenRoom   `json:"frozen" doc:"rooms that it would freeze now, by name"`
	FrozenCount int            `json:"frozen_count"`
	PutOut      []PutOut       `json:"put_out" doc:"people who could no longer enter those rooms, by name"`
	PutOutCount int            `json:"put_out_count"`
	Readers     []WallReader   `json:"readers" doc:"as for an existing barrier"`
	Events      []dump.RawLine `json:"events" doc:"the first events that would be written"`
	Past        *Replayed      `json:"past,omitempty" doc:"only with since"`

	NeedsApproval  []string `json:"needs_approval,omitempty" doc:"what in it needs four-eyes approval, in words"`
	LowersCoverage []string `json:"lowers_coverage,omitempty" doc:"where approvals are off: what messages would lose"`
}

// FrozenRoom is a room that a new wall would freeze.
type FrozenRoom struct {
	RoomName
	Written []string `json:"written" doc:"sides that ever wrote in it, or got it from another barrier"`
}

// PutOut is somebody whom a wall keeps out of rooms.
type PutOut struct {
	PersonName
	Side      string     `json:"side" doc:"its name"`
	Rooms     []RoomName `json:"rooms" doc:"the first 10 by name"`
	RoomCount int        `json:"room_count"`
}

func byName(a, b PersonName) int {
	return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.User, b.User))
}

// Try decides a chat.SetWall of a new wall, and folds it into a state of the caller's own. Lists have at most so many entries.
func Try(s *chat.State, req chat.Request, env chat.Env, most int) (*Trial, error) {
	env.Trial = true
	d, err := chat.Decide(s, req, env)
	if err != nil {
		return nil, err
	}
	out, before := &Trial{WhatIf: true, Frozen: []FrozenRoom{}, Events: []dump.RawLine{}}, s.Clone()
	out.NeedsApproval, out.LowersCoverage = d.Needs, d.Result.Lowered
	if err := s.FoldDrafts(d.Events, env.At); err != nil {
		return nil, err
	}
	for _, e := range first(d.Events, most) {
		out.Events = append(out.Events, dump.DraftLine(&e, s.Domain()))
	}
	cmd := req.Command.(*chat.SetWall)
	w, err := Find(s, cmd.Info.Name)
	if err != nil {
		return nil, err
	}
	shown := Show(s, &w, All)
	out.Between, out.And, out.FrozenCount, out.Readers = shown.Between, shown.And, shown.FrozenCount, shown.Readers
	written := map[event.RoomID][]string{}
	for _, c := range cmd.Past {
		name := sideName(s, &w.Info, c.Side)
		for _, id := range c.Rooms {
			if !slices.Contains(written[id], name) {
				written[id] = append(written[id], name)
			}
		}
	}
	for _, r := range first(shown.Frozen, most) {
		out.Frozen = append(out.Frozen, FrozenRoom{r, first(written[r.ID], All)})
	}
	out.PutOut, out.PutOutCount = putOut(before, s, &w, shown.Frozen, most)
	return out, nil
}

// way is how people come into rooms. Thousands of rooms can have the same, and thousands of people can take it.
type way struct {
	category event.CategoryID
	member   event.Principal // of an open room: everyone
}

// waysInto returns the places in a list of the rooms that each way leads to.
func waysInto(s *chat.State, rooms []RoomName) map[way][]int {
	ways := map[way][]int{}
	for i, name := range rooms {
		r, _ := s.Room(name.ID)
		add := func(p event.Principal) { ways[way{r.Info.Category, p}] = append(ways[way{r.Info.Category, p}], i) }
		switch {
		case r.Info.Disabled:
		case r.Info.Privacy == event.PrivacyOpen:
			add(event.Everyone)
		default:
			for a := range s.Access(r.ID) {
				if a.Role&event.RoleMember != 0 {
					add(a.Principal)
				}
			}
		}
	}
	return ways
}

// putOut returns the first of the people on the sides of a wall who could enter its frozen rooms before it, and how many they are.
func putOut(before, after *chat.State, w *chat.Wall, frozen []RoomName, most int) ([]PutOut, int) {
	sided := map[event.Principal][]event.Principal{} // by the principal that contains them
	reach := map[event.Principal][][]int{}
	for way, rooms := range waysInto(before, frozen) {
		if _, known := sided[way.member]; !known {
			sided[way.member] = nil
			for u := range before.Directory().UsersIn(way.member) {
				if after.SideOf(w.ID, u.URI) != 0 && before.Enabled(u.URI) {
					sided[way.member] = append(sided[way.member], u.URI)
				}
			}
		}
		for _, p := range sided[way.member] {
			if reach[p] != nil || before.Admits(way.category, p) && slices.ContainsFunc(rooms, func(i int) bool { return before.Rights(frozen[i].ID, p).Join }) {
				reach[p] = append(reach[p], rooms)
			}
		}
	}
	out := []PutOut{}
	for _, who := range first(names(before, reach), most) {
		var rooms []RoomName
		for _, i := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(reach[who.User]...)))) {
			if before.Rights(frozen[i].ID, who.User).Join {
				rooms = append(rooms, frozen[i])
			}
		}
		out = append(out, PutOut{who, sideName(after, &w.Info, after.SideOf(w.ID, who.User)), first(rooms, Few), len(rooms)})
	}
	return out, len(reach)
}

// names returns the people in a map, by name.
func names[T any](s *chat.State, people map[event.Principal]T) (out []PersonName) {
	for p := range maps.Keys(people) {
		out = append(out, person(s, p))
	}
	slices.SortFunc(out, byName)
	return out
}
