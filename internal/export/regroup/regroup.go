// Package regroup sorts the items of a long sequence into groups with bounded memory, by reading the sequence several
// times. The first reading measures the groups. Each later one collects as many groups as the budget allows, and
// finishes a group at its last item. If the groups follow each other, as the days of conversations mostly do, one
// later reading is enough.
package regroup

// Groups has the groups of a sequence, by their keys. G is what is collected for a group.
type Groups[K comparable, G any] struct {
	budget  int
	all     map[K]*group[G]
	pending int // groups that are not finished

	reading int // counts the readings after the first
	held    int // weight of the groups that are being collected
	touched []K // since the last Advance
}

type group[G any] struct {
	weight    int
	last      uint64 // position of its last item
	collected *G
	postponed int // the reading in which it did not fit
	finished  bool
}

// New returns Groups that collect at most the weight budget at a time, or else a single group.
func New[K comparable, G any](budget int) *Groups[K, G] {
	return &Groups[K, G]{budget: budget, all: map[K]*group[G]{}}
}

// Measure notes an item during the first reading. Positions ascend.
func (g *Groups[K, G]) Measure(key K, position uint64, weight int) {
	if g.all[key] == nil {
		g.all[key] = new(group[G])
		g.pending++
	}
	g.all[key].weight += weight
	g.all[key].last = position
}

// Pending returns the number of groups that are not finished.
func (g *Groups[K, G]) Pending() int { return g.pending }

// Rewind begins another reading.
func (g *Groups[K, G]) Rewind() { g.reading++ }

// Open returns where an item of a group belongs, or nil if the present reading does not collect that group.
func (g *Groups[K, G]) Open(key K) *G {
	x := g.all[key]
	if x == nil || x.finished || x.postponed == g.reading {
		return nil
	}
	if x.collected == nil {
		if g.held > 0 && g.held+x.weight > g.budget {
			x.postponed = g.reading
			return nil
		}
		x.collected = new(G)
		g.held += x.weight
	}
	g.touched = append(g.touched, key)
	return x.collected
}

// Advance says that all items at a position were added, and calls finish for the groups that end there.
func (g *Groups[K, G]) Advance(position uint64, finish func(K, *G) error) error {
	touched := g.touched
	g.touched = nil
	for _, key := range touched {
		x := g.all[key]
		if x.finished || x.last > position {
			continue
		}
		if err := finish(key, x.collected); err != nil {
			return err
		}
		x.collected, x.finished = nil, true
		g.held -= x.weight
		g.pending--
	}
	return nil
}
