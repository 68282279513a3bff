package logreplay

import (
	"context"
	"io"
	"slices"
	"sort"

	"parley/internal/views/auditindex"
	"parley/internal/views/eventindex"
	"parley/log/event"
)

// WallPast implements proof.WallPast: it finds what the short proof of an information barrier needs of the time before
// its period. It takes joins, parts, reads and posts from a snapshot and the indexes, and reads hardly any of their
// events.
type WallPast struct {
	Wall  event.WallID
	First event.Offset // the last event before the period

	Log      auditindex.Source
	Index    *auditindex.Index
	Base     Base                 // nil: the open sessions are found from all earlier joins and parts
	Snapshot *eventindex.Snapshot // at a marker after First
	Commit   event.Offset         // the event with its root
}

// Ends implements proof.WallPast.
func (p *WallPast) Ends() (first, commit event.Offset) { return p.First, p.Commit }

// WriteIndex implements proof.WallPast. It discloses the changes of access, and the imports since the barrier was set.
func (p *WallPast) WriteIndex(ctx context.Context, w io.Writer) (disclosed []event.Offset, err error) {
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
func (p *WallPast) Acts(ctx context.Context, people []event.Principal, open, use func(*event.Envelope)) error {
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
	var theirs Sessions
	partIfLost := func(x Session, before event.Offset) {
		if end := ends.of(x); end != nil && end.Offset < before {
			part := ImpliedPart(end, x.Session)
			use(&part)
		}
	}
	err = p.Index.VisitsOf(ctx, p.Log, people, last, func(e *event.Envelope) {
		theirs.Follow(e, func(x Session) {
			if e.Kind() != event.KindParted {
				partIfLost(x, e.Offset)
			}
		})
		visited[e.By][e.Room] = true
		use(e)
	})
	if err != nil {
		return err
	}
	for x := range theirs.all {
		partIfLost(x, p.First)
	}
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

// openSessions visits the join of each session that is open before the event First.
func (p *WallPast) openSessions(ctx context.Context, ends nodeEnds, visit func(*event.Envelope)) error {
	start, err := Start(ctx, p.Base, p.First)
	if err != nil {
		return err
	}
	sessions := sessionsOf(start)
	err = p.Index.AllVisits(ctx, p.Log, start.Offset()+1, p.First-1, func(e *event.Envelope) {
		sessions.Follow(e, nil)
	})
	if err != nil {
		return err
	}
	for x := range sessions.all {
		if ends.of(x) == nil {
			meta := event.Meta{By: x.User, Room: x.Room, Node: x.Node}
			visit(&event.Envelope{Offset: x.Since, Meta: meta, Event: &event.Joined{Endpoint: x.Endpoint}})
		}
	}
	return nil
}

// nodeEnds has the starts and losses of each node, in order. The index gives joins and parts room by room, so Sessions
// cannot follow these events between them.
type nodeEnds map[event.NodeID][]event.Envelope

// nodeEnds returns the starts and losses before the period.
func (p *WallPast) nodeEnds(ctx context.Context) (nodeEnds, error) {
	ends := nodeEnds{}
	ofNodes := p.Index.Find(1, p.First-1, auditindex.All{auditindex.Kinds(nodeKinds...)})
	return ends, ofNodes.Skim(ctx, p.Log, func(e *event.Envelope) error {
		if slices.Contains(nodeKinds, e.Kind()) {
			ends[e.Node] = append(ends[e.Node], *e)
		}
		return nil
	})
}

// of returns the first start or loss of a session's node after the join, or nil.
func (n nodeEnds) of(x Session) *event.Envelope {
	ends := n[x.Node]
	i := sort.Search(len(ends), func(i int) bool { return ends[i].Offset > x.Since })
	if i == len(ends) {
		return nil
	}
	return &ends[i]
}
