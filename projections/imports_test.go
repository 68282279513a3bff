package projections

import (
	"testing"
	"time"

	"parley/log/event"
)

func TestImportWatch(t *testing.T) {
	var w importWatch
	now, head := time.Unix(1, 0), event.Offset(0)
	for i, c := range []struct {
		last  event.Event
		grown event.Offset // in a second
		lag   uint64
		rests bool
	}{
		{&event.MessageImported{}, 1e6, 1e6, false}, // a rebuild begins
		{&event.MessageImported{}, 20_000, 1e6, true},
		{&event.MessageImported{}, 20_000, 500, false},
		{&event.Posted{}, 20_000, 1e6, false},
		{&event.MessageImported{}, 200, 1e6, false}, // the import has ended, and people talk
	} {
		now, head = now.Add(time.Second), head+c.grown
		if w.saw([]event.Envelope{{Event: c.last}}); w.outruns(now, head, c.lag) != c.rests {
			t.Errorf("step %d: want %t", i, c.rests)
		}
	}
}
