package destination

import "context"

// HighestSeen returns the highest offset that this node has read in the mark of a place for a timeline, since its
// start. It does not block.
func (g *Guard) HighestSeen(place Place, timeline uint64) uint64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.looks[place.String()].writers[timeline].offset
}

// Reached is Check with a new probe. It returns the offset that the mark has for the pool's timeline. That is 0 in
// a place that the pool has never written to.
func (g *Guard) Reached(ctx context.Context, u Use) (offset uint64, err error) {
	g.writableUntil.Delete(u.String())
	if err := g.Check(ctx, u); err != nil {
		return 0, err
	}
	head, err := g.Log.Head()
	if err != nil {
		return 0, err
	}
	positions, err := u.Positions(ctx)
	for _, p := range positions {
		if p.sameTimeline(head) {
			offset = p.Offset
		}
	}
	return offset, err
}
