package projections

import (
	"slices"
	"time"

	"parley/log/event"
)

// When an import outruns a projection, and how long that rests before it looks again.
const (
	importLag  = 4000 // events; with more, the search index keeps up by slowing the import down
	importRate = 2000 // events a second
	importRest = time.Second
)

// importWatch tells whether an import runs that a projection cannot keep up with. Its work would then only slow down the import
// and people's posts, and it would not be complete any sooner.
type importWatch struct {
	among bool // the projection has got to imported messages
	at    time.Time
	head  event.Offset // of the log at that time
}

func (w *importWatch) saw(run []event.Envelope) {
	w.among = slices.ContainsFunc(run, func(e event.Envelope) bool { return e.Kind() == event.KindMessageImported })
}

func (w *importWatch) outruns(now time.Time, head event.Offset, lag uint64) bool {
	fast := float64(head-w.head) > importRate*now.Sub(w.at).Seconds()
	w.at, w.head = now, head
	return w.among && fast && lag > importLag
}
