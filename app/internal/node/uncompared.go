package node

import (
	"context"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/internal/destination"
	"parley/log/event"
)

// markedPlaces returns the destinations of the present settings whose marks can reveal a rollback.
func (n *Node) markedPlaces() []destination.Place {
	places := n.archives.Directories()
	if n.backups != nil {
		places = append(places, n.backups.Destination())
	}
	return places
}

// uncomparedDestination objects to automatic deletion while a destination may still reveal a rollback.
func (n *Node) uncomparedDestination() error {
	places := n.markedPlaces()
	places = slices.DeleteFunc(places, func(p destination.Place) bool { return !n.destinations.Uncompared(p) })
	if len(places) == 0 {
		return nil
	}
	names := make([]string, len(places))
	for i, place := range places {
		names[i] = place.String()
	}
	return fmt.Errorf("this node has not found this pool's mark in %s since its start, so it cannot rule out that it "+
		"runs on an old copy of its disk: bring the share or bucket back. If it was emptied on purpose, run "+
		"`parley destination mark %[1]s`", slices.Min(names))
}

// erasableUpTo returns the offset up to which the texts of removed messages may be erased.
func (n *Node) erasableUpTo() event.Offset {
	if n.uncomparedDestination() != nil {
		return 0
	}
	return n.archives.Delivered()
}

// compareLateDestinations compares the destinations that were away at the start, as soon as they are back.
func (n *Node) compareLateDestinations(ctx context.Context) {
	const ticksPerBucket = 60 // requests to a bucket are billed
	ticks := 0
	for range wait.Ticks(ctx, time.Second) {
		ticks++
		for _, place := range n.markedPlaces() {
			if n.destinations.Uncompared(place) && (place.Bucket == nil || ticks%ticksPerBucket == 0) {
				_ = n.destinations.CompareKnown(ctx, place) // the health check of the destination names the cause
			}
		}
	}
}
