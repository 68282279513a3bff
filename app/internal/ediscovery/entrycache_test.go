package ediscovery

import (
	"testing"

	"parley/log/event"
)

func TestEntryCacheReadsOnceWithinItsLimit(t *testing.T) {
	batch := event.Batch{Base: 1, At: 1, Events: []event.Draft{{Event: &event.NodeLost{}}}}
	sealed, _, err := batch.Seal()
	if err != nil {
		t.Fatal(err)
	}
	head, bodies, err := event.Split(sealed)
	if err != nil {
		t.Fatal(err)
	}
	entry, err := event.ParseEntry(head, bodies)
	if err != nil {
		t.Fatal(err)
	}
	const room = 10 // for so many entries
	for events, wantReads := range map[event.Offset]int{room: room, 2 * room: 4 * room} {
		reads := 0
		cache := newEntryCache(func(event.Offset) (*event.Entry, error) {
			reads++
			return entry, nil
		}, room*entryBytes(entry))
		for range 2 {
			for o := range events {
				if got, err := cache.get(o + 1); got != entry || err != nil {
					t.Fatalf("event %d: %v, %v", o+1, got, err)
				}
			}
		}
		if reads != wantReads || len(cache.entries) > room {
			t.Errorf("twice %d events: %d reads and %d entries kept, want %d and at most %d",
				events, reads, len(cache.entries), wantReads, room)
		}
	}
}
