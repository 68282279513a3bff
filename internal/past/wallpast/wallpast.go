// Package wallpast finds what the short proof of an information barrier needs of the time before its period. It takes
// joins, parts, reads and posts from a snapshot and the indexes, and reads hardly any of their events.
package wallpast

import (
	"context"
	"io"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/internal/views/eventindex"
	"parley/log/event"
)

// Past implements proof.WallPast.
type Past struct {
	Wall  event.WallID
	First event.Offset // the last event before the period

	Log      auditindex.Source
	Index    *auditindex.Index
	Base     logreplay.Base       // nil: the open sessions are found from all earlier joins and parts
	Snapshot *eventindex.Snapshot // at a marker after First
	Commit   event.Offset         // the event with its root
}

// Ends implements proof.WallPast.
func (p *Past) Ends() (first, commit event.Offset) { return p.First, p.Commit }

// WriteIndex implements proof.WallPast. It discloses the changes of access, and the imports since the barrier was set.
func (p *Past) WriteIndex(ctx context.Context, w io.Writer) (disclosed []event.Offset, err error) {
	setBy := p.First
	open := func(e *event.Envelope, _ event.Time) (eventindex.Opening, error) {
		if set, ok := e.Event.(*event.WallSet); ok && set.Wall == p.Wall {
			setBy = min(setBy, e.Offset)
		}
		disclosed = append(disclosed, e.Offset)
		return eventindex.OpenEvent, nil
	}
	isEarlier := func(b eventindex.Bounds) bool { return b.First < p.First }
	isUnderWall := func(b eventindex.Bounds) bool { return isEarlier(b) && b.Last > setBy }
	lists := map[eventindex.List]eventindex.Query{
		eventindex.AccessChanges: {Wanted: isEarlier, Open: open},
		eventindex.Imports:       {Wanted: isUnderWall, Open: open}, // it is written second, so setBy is known
	}
	err = p.Snapshot.Prover().Prove(ctx, w, eventindex.Request{Subject: eventindex.Access(), Lists: lists})
	slices.Sort(disclosed)
	return disclosed, err
}

// otherUses are the kinds by which somebody uses a room, apart from joins, reads and posts.
var otherUses = []event.Kind{
	event.KindMessageSearched, event.KindFileUploaded, event.KindFileDownloaded, event.KindReacted, event.KindPinned,
	event.KindAdminRead, event.KindMessagesShown,
}

// Acts implements proof.WallPast.
func (p *Past) Acts(ctx context.Context, people []event.Principal, open, use func(*event.Envelope)) error {
	ends, err := p.nodeEnds(ctx)
	if err != nil {
		return err
	}
	if err := p.openSessions(ctx, ends, open); err != nil || len(people) == 0 {
		return err
	}
	last := p.First - 1
	visited := map[event.Principal]map[event.RoomID]bool{}
	for _, person := range people {
		visited[person] = map[event.RoomID]bool{}
	}
	theirs := newSessions(ends, use)
	err = p.Index.VisitsOf(ctx, p.Log, people, last, func(e *event.Envelope) {
		theirs.follow(e)
		visited[e.By][e.Room] = true
		use(e)
	})
	if err != nil {
		return err
	}
	theirs.dropLost()
	if err := p.Index.Posts(ctx, p.Log, last, visited, use); err != nil {
		return err
	}
	others := p.Index.Find(1, last, auditindex.All{auditindex.People(people...), auditindex.Kinds(otherUses...)})
	return others.Skim(ctx, p.Log, func(e *event.Envelope) error {
		if visited[e.By] != nil && slices.Contains(otherUses, e.Kind()) {
			use(e)
		}
		return nil
	})
}
