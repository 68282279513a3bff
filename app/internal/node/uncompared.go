package node

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/base/symptom"
	"parley/internal/storage/destination"
	"parley/internal/version"
	"parley/log/event"
	"parley/projections/chat"
)

// markedPlaces returns the destinations of the present settings whose marks can reveal a rollback.
func (n *Node) markedPlaces() []destination.Place {
	if n.jobs.Trial {
		return nil
	}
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
		return n.uncomparedBucket()
	}
	names := make([]string, len(places))
	for i, place := range places {
		names[i] = place.String()
	}
	err := fmt.Errorf("this node has not found this pool's mark in %s since its start, so it cannot rule out that it "+
		"runs on an old copy of its disk: bring the share or bucket back. If it was emptied on purpose, run "+
		"`parley destination mark %[1]s`", slices.Min(names))
	return symptom.Tag(err, symptom.About{Kind: symptom.Waiting, Destination: slices.Min(names)})
}

// uncomparedBucket is uncomparedDestination for WORM storage, which has no mark.
func (n *Node) uncomparedBucket() error {
	feed := n.archives.UncomparedBucket()
	if feed == "" {
		return nil
	}
	err := fmt.Errorf("this node has not been able to read the bucket of feed %s since its start, so it cannot rule "+
		"out that it runs on an old copy of its disk: bring the bucket back, or correct locked_buckets. If the bucket "+
		"is gone for good, give the feed another one, or remove the feed", feed)
	return symptom.Tag(err, symptom.About{Kind: symptom.Waiting, Feed: feed})
}

// erasableUpTo returns the offset up to which the texts of removed messages may be erased.
func (n *Node) erasableUpTo() event.Offset {
	if n.uncomparedDestination() != nil {
		return 0
	}
	return n.archives.Delivered()
}

// compareLateDestinations returns a job's function that compares the destinations that were away at the start, as soon
// as they are back.
func (n *Node) compareLateDestinations() jobs.Func {
	const runsPerBucket = 60 // requests to a bucket are billed
	runs := 0
	return func(ctx context.Context) (result error) {
		runs++
		for _, place := range n.markedPlaces() {
			if n.destinations.Uncompared(place) && (place.Bucket == nil || runs%runsPerBucket == 0) {
				_ = n.destinations.CompareKnown(ctx, place) // the health check of the destination names the cause
			}
			if n.destinations.Uncompared(place) {
				result = jobs.ErrNotDue
			}
		}
		return result
	}
}

// skipMessageIDs lets message ids jump, because the node cannot rule out a rollback, for the given reason. The node
// must not have clients yet.
func (n *Node) skipMessageIDs(ctx context.Context, reason string) error {
	if n.joinsRunningPool(ctx) {
		return nil
	}
	out, err := n.agent.Submit(ctx, &chat.StartNode{Version: version.Number, SkipIDsAt: n.raft.Now()})
	if err != nil {
		return fmt.Errorf("skip message ids, because %s: %w", reason, err)
	}
	n.logger.Warn(reason + ", so this node cannot rule out that its disk is an old copy; " +
		"message ids jump as a precaution")
	return n.views.CatchUp(ctx, out.Offset)
}

// joinsRunningPool reports whether another node serves clients already, and so has looked for a rollback before.
func (n *Node) joinsRunningPool(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, destination.AnswerAtStart)
	defer cancel()
	var running atomic.Bool
	var calls panics.WaitGroup
	for _, m := range n.members.Others() {
		calls.Go(func() {
			if status, err := n.nodes.Status(ctx, m, 0); err == nil && status.Ready {
				running.Store(true)
				cancel()
			}
		})
	}
	calls.Wait()
	return running.Load()
}
