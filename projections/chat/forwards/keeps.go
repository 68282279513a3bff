package forwards

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"parley/log/event"
)

// Every purge of a room lists its keeps. So the holds share maxKeeps of them, but each hold has at least minKeeps.
const (
	maxKeeps = 1024
	minKeeps = 16
)

// Keeps returns what legal holds keep in a room only because they keep a forward, or the forward of a forward. direct
// returns what the holds keep in any room by themselves. The entries are sorted by hold.
//
// Each version of an original has its own entry. If those are too many, the closest ones are joined, and the entry
// also keeps the messages between them.
func (t *Table) Keeps(room event.RoomID, direct func(event.RoomID) []event.Keep) []event.Keep {
	versions := t.versionsIn(room)
	if len(versions) == 0 {
		return nil
	}
	g := t.graphOf(slices.Values(versions), direct)
	kept := map[string][]event.Offset{}
	for _, v := range versions {
		keptAnyway := g.holdsOn(room, &v.Message)
		for hold := range g.nodeOf(v).holds {
			if !slices.Contains(keptAnyway, hold) {
				kept[hold] = append(kept[hold], v.Message.Offset)
			}
		}
	}
	return KeepsOfOffsets(kept)
}

// KeepsOfOffsets returns entries for the events that each hold keeps, sorted by hold. If the events are too many, the
// closest ones are joined.
func KeepsOfOffsets(kept map[string][]event.Offset) (keeps []event.Keep) {
	for _, hold := range slices.Sorted(maps.Keys(kept)) {
		for _, r := range ranges(kept[hold], max(maxKeeps/len(kept), minKeeps)) {
			keeps = append(keeps, event.Keep{Hold: hold, First: r.First, Last: r.Last})
		}
	}
	return keeps
}

// KeptOriginals returns at most limit ascending ranges with the originals of all forwards that legal holds keep, in all
// rooms and with all versions. direct is as for Keeps.
func (t *Table) KeptOriginals(limit int, direct func(event.RoomID) []event.Keep) []event.OffsetRange {
	g := t.graphOf(t.VersionsFrom(0), direct)
	var kept []event.Offset
	for v := range t.VersionsFrom(0) {
		if len(g.nodeOf(v).holds) > 0 {
			kept = append(kept, v.Message.Offset)
		}
	}
	if len(kept) == 0 {
		return nil
	}
	return ranges(kept, limit)
}

// graph has some originals, and all other originals from which links lead to them.
type graph struct {
	table  *Table
	direct func(event.RoomID) []event.Keep
	keeps  map[event.RoomID][]event.Keep // the results of direct

	nodes      map[Target]*node
	unexplored []Target
}

// node is an original.
type node struct {
	holds     map[string]bool // that keep one of its forwards
	originals []*node         // that it links to
}

// graphOf finds out which holds keep the originals that have some versions.
func (t *Table) graphOf(versions iter.Seq[*Version], direct func(event.RoomID) []event.Keep) *graph {
	g := &graph{table: t, direct: direct, keeps: map[event.RoomID][]event.Keep{}, nodes: map[Target]*node{}}
	for v := range versions {
		g.nodeOf(v)
	}
	g.explore()
	g.spread()
	return g
}

func (g *graph) nodeOf(v *Version) *node {
	key := Target{v.Room, v.First}
	if g.nodes[key] == nil {
		g.nodes[key] = &node{holds: map[string]bool{}}
		g.unexplored = append(g.unexplored, key)
	}
	return g.nodes[key]
}

// explore follows the links backwards. It visits each original once, so circles end.
func (g *graph) explore() {
	for len(g.unexplored) > 0 {
		key := g.unexplored[0]
		g.unexplored = g.unexplored[1:]
		original := g.nodes[key]
		for _, link := range g.table.linksTo(key.Room, key.ID) {
			for _, hold := range g.holdsOn(link.Room, &link.Message) {
				original.holds[hold] = true
			}
			if v := g.table.versionAt(link.Message.Offset); v != nil {
				forward := g.nodeOf(v)
				forward.originals = append(forward.originals, original)
			}
		}
	}
}

// spread passes each hold on along the links. The result does not depend on the order.
func (g *graph) spread() {
	type step struct {
		from *node
		hold string
	}
	var steps []step
	for _, n := range g.nodes {
		for hold := range n.holds {
			steps = append(steps, step{n, hold})
		}
	}
	for ; len(steps) > 0; steps = steps[1:] {
		hold := steps[0].hold
		for _, original := range steps[0].from.originals {
			if !original.holds[hold] {
				original.holds[hold] = true
				steps = append(steps, step{original, hold})
			}
		}
	}
}

// holdsOn returns the holds that keep a message by themselves. A hold may be listed twice.
func (g *graph) holdsOn(room event.RoomID, m *event.Posting) (holds []string) {
	keeps, known := g.keeps[room]
	if !known {
		keeps = g.direct(room)
		g.keeps[room] = keeps
	}
	for i := range keeps {
		if keeps[i].Covers(m.Offset, m.By, m.At) {
			holds = append(holds, keeps[i].Hold)
		}
	}
	return holds
}

// ranges returns at most limit ranges that contain some offsets. It leaves the widest gaps open.
func ranges(offsets []event.Offset, limit int) []event.OffsetRange {
	slices.Sort(offsets)
	starts := make([]int, len(offsets)-1) // the positions at which a further range could begin
	for i := range starts {
		starts[i] = i + 1
	}
	gapBefore := func(i int) event.Offset { return offsets[i] - offsets[i-1] }
	slices.SortStableFunc(starts, func(a, b int) int { return cmp.Compare(gapBefore(b), gapBefore(a)) })
	starts = starts[:min(len(starts), limit-1)]
	slices.Sort(starts)

	var all []event.OffsetRange
	begin := 0
	for _, end := range append(starts, len(offsets)) {
		all = append(all, event.OffsetRange{First: offsets[begin], Last: offsets[end-1]})
		begin = end
	}
	return all
}
