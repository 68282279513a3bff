package destination

import (
	"maps"
	"slices"
	"time"
)

// WriterStopsAfter is how long after its last write another timeline counts as stopped. An idle pool writes only with
// its backups, and the mark in a bucket is read once an hour.
const WriterStopsAfter = 2 * time.Hour

// Writer is another timeline of the pool that writes to a destination, such as the original beside a restored pool.
type Writer struct {
	Timeline uint64
	Seen     time.Time // when this node last saw it advance; zero: never
	offset   uint64
}

// look is what a node has found in the mark of a destination so far.
type look struct {
	own     uint64            // the pool's timeline at the last look
	writers map[uint64]Writer // by timeline
}

// noteWriters compares the positions of a mark with those of the last look. That needs no clock of the other writer.
func (g *Guard) noteWriters(place Place, positions []Position, head Position) {
	noted := slices.DeleteFunc(slices.Clone(positions), func(p Position) bool {
		return p.Pool != head.Pool || p.Timeline != head.Timeline && g.isOwnPast(p, head)
	})
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.looks == nil {
		g.looks = map[string]look{}
	}
	last, lookedBefore := g.looks[place.String()]
	known := last.writers
	if !lookedBefore {
		known = map[uint64]Writer{}
	}
	g.looks[place.String()] = look{own: head.Timeline, writers: known}
	for _, p := range noted {
		if p.Offset <= known[p.Timeline].offset {
			continue
		}
		writer := Writer{Timeline: p.Timeline, offset: p.Offset}
		// The pool's timeline at the last look may have advanced before a recovery ended it, on nodes that are lost.
		if lookedBefore && p.Timeline != head.Timeline && p.Timeline != last.own {
			writer.Seen = time.Now()
		}
		known[p.Timeline] = writer
	}
}

// isOwnPast reports whether the log has the event of a position, which the pool may have noted before its timeline
// changed.
func (g *Guard) isOwnPast(p, head Position) bool {
	if p.Offset == 0 || p.Offset > head.Offset {
		return false
	}
	chain, err := g.Log.Chain(p.Offset)
	return err == nil && chain == p.Chain
}

// OtherWriters returns the timelines, apart from the pool's own, that this node has lately seen writing to a place.
// It does not block.
func (g *Guard) OtherWriters(place Place, own uint64, now time.Time) (writers []Writer) {
	g.mu.Lock()
	defer g.mu.Unlock()
	known := g.looks[place.String()].writers
	for _, timeline := range slices.Sorted(maps.Keys(known)) {
		if timeline != own && now.Sub(known[timeline].Seen) < WriterStopsAfter {
			writers = append(writers, known[timeline])
		}
	}
	return writers
}
