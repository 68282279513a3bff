package walls

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/barriers"
	"parley/projections/chat/internal/state"
)

// arrivals has the sides that have come into rooms which did not belong to them.
type arrivals map[*state.Room]barriers.Sides

func (all arrivals) add(r *state.Room, own *barriers.Sides) {
	t := state.StandingOf(r)
	if fresh := own.But(t.A.Or(t.B)); fresh.Any() {
		have := all[r]
		have.Add(&fresh)
		all[r] = have
	}
}

// claims returns the arrivals by wall, side and room.
func claims(s *state.State, all arrivals) (out []event.Claim) {
	var rooms [state.MaxWalls][event.SideBoth + 1][]event.RoomID
	for _, r := range slices.SortedFunc(maps.Keys(all), func(a, b *state.Room) int { return cmp.Compare(a.ID, b.ID) }) {
		own := all[r]
		for slot := range own.A.Or(own.B).Slots() {
			rooms[slot][own.Of(slot)] = append(rooms[slot][own.Of(slot)], r.ID)
		}
	}
	for slot := range rooms {
		for side, ids := range rooms[slot] {
			if len(ids) > 0 {
				out = append(out, event.Claim{Wall: s.Sides.Walls[slot].ID, Side: event.Side(side), Rooms: ids})
			}
		}
	}
	return out
}

// crowd has some people on sides in a form that tells for all rooms who of them is inside, in about the time that it takes to read
// the rooms' access lists. People are numbered so that those of a party follow each other.
type crowd struct {
	parties []party
	party   []int32 // of each person
	byURI   map[event.Principal]int32
	byOwn   []int32   // by the number of an account: its number here plus 1, or 0
	through [][]int32 // by the number of a group, unit or domain: the people in it, ascending
	covered map[event.CategoryID]bitset
}

// party are people whom all walls treat alike.
type party struct {
	sides   barriers.Sides
	crosser event.Principal // somebody with a crossing is a party alone
}

type bitset []uint64

func (b bitset) has(i int32) bool { return b[i/64]>>(i%64)&1 != 0 }

func (b bitset) put(i int32, in bool) {
	if b[i/64] &^= 1 << (i % 64); in {
		b[i/64] |= 1 << (i % 64)
	}
}

// crowdOf takes the enabled ones of some people.
func crowdOf(s *state.State, people map[event.Principal]*state.User) *crowd {
	crosses := map[event.Principal]bool{}
	for x := range s.Crossings() {
		crosses[x.User] = true
	}
	parties, highest := map[party][]*state.User{}, directory.Number(0)
	for _, u := range people { // in any order: arrivals are a union
		if p := (party{sides: s.SidesOf(u)}); s.IsEnabled(u) {
			if crosses[u.URI] {
				p.crosser = u.URI
			}
			parties[p], highest = append(parties[p], u), max(highest, u.Number())
		}
	}
	c := &crowd{byURI: make(map[event.Principal]int32, len(people)), byOwn: make([]int32, highest+1),
		through: make([][]int32, s.Dir.Size()), covered: map[event.CategoryID]bitset{}}
	var in []directory.Ref
	for p, users := range parties {
		for _, u := range users {
			i := int32(len(c.party))
			c.party, c.byURI[u.URI], c.byOwn[u.Number()] = append(c.party, int32(len(c.parties))), i, i+1
			in = s.Dir.Reach(u, in[:0])
			for _, ref := range in {
				c.through[ref] = append(c.through[ref], i)
			}
		}
		c.parties = append(c.parties, p)
	}
	return c
}

// coveredBy returns the people whom a category covers (rule R1).
func (c *crowd) coveredBy(g *state.CategoryRow) bitset {
	set, known := c.covered[g.ID]
	if known {
		return set
	}
	set = make(bitset, len(c.party)/64+1)
	for n, list := range []*state.Scope{&g.Allowed, &g.Denied} {
		refs := list.Shared
		if list.Everyone {
			refs = []directory.Ref{directory.Everyone}
		}
		for _, ref := range refs {
			for _, i := range c.through[ref] {
				set.put(i, n == 0)
			}
		}
		for p := range list.Users {
			if i, ok := c.byURI[p]; ok {
				set.put(i, n == 0)
			}
		}
	}
	c.covered[g.ID] = set
	return set
}

// inside visits the parties of which somebody is inside a room, as State.inside has it; some more than once.
func (c *crowd) inside(r *state.Room, g *state.CategoryRow, visit func(*party)) {
	covered := c.coveredBy(g)
	all := func(ref directory.Ref) {
		for list := c.through[ref]; len(list) > 0; {
			next, p := 1, c.party[list[0]]
			if covered.has(list[0]) {
				visit(&c.parties[p])
				next = sort.Search(len(list), func(i int) bool { return c.party[list[i]] > p })
			}
			list = list[next:]
		}
	}
	if state.AccessOf(r).Gate.Open {
		all(directory.Everyone)
		return
	}
	for _, given := range state.AccessOf(r).Shared.List {
		if given.Role&entering != 0 {
			all(given.To)
		}
	}
	for _, given := range state.AccessOf(r).Own.Slots {
		if given.Role()&entering == 0 || int(given.Number()) >= len(c.byOwn) {
			continue
		}
		if i := c.byOwn[given.Number()] - 1; i >= 0 && covered.has(i) {
			visit(&c.parties[c.party[i]])
		}
	}
}

// arrive adds the sides of some people to the rooms that they are inside, unless a wall keeps them out.
func arrive(s *state.State, all arrivals, people map[event.Principal]*state.User) {
	if len(people) == 0 {
		return
	}
	c := crowdOf(s, people)
	look := func(r *state.Room) bool {
		var came barriers.Sides
		t := state.StandingOf(r)
		c.inside(r, s.CategoryTable.Get(r.Info.Category), func(p *party) {
			own := p.sides.But(t.Exempt)
			if p.crosser != "" {
				own = s.BindingSides(r, p.crosser, &own)
			}
			if !t.Barring(&own).Any() {
				came.Add(&own)
			}
		})
		all.add(r, &came)
		return true
	}
	if len(people) > fewPeople {
		s.RoomTable.Scan(look)
		return
	}
	s.RoomTable.Scan(func(r *state.Room) bool { return !state.AccessOf(r).Gate.Open || look(r) })
	for p := range people {
		for _, in := range s.Dir.Containing(p) {
			for g := range s.Grants.Of(in) {
				look(s.RoomTable.Get(g.Room))
			}
		}
	}
}

// fewPeople is up to how many it is faster to find their rooms than to read all access lists.
const fewPeople = 4
