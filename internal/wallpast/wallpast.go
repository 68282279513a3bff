// Package wallpast finds what the short proof of an information barrier needs of the time before its period. It takes
// joins, parts, reads and posts from the indexes, without reading their events.
package wallpast

import (
	"context"
	"io"
	"slices"

	"parley/internal/auditindex"
	"parley/internal/eventindex"
	"parley/log/event"
)

// Past implements proof.WallPast.
type Past struct {
	Wall  event.WallID
	First event.Offset // the last event before the period

	Log      auditindex.Source
	Index    *auditindex.Index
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
	last := p.First - 1
	visited := map[event.Principal]map[event.RoomID]bool{}
	for _, person := range people {
		visited[person] = map[event.RoomID]bool{}
	}
	sessions, err := p.newSessions(ctx)
	if err != nil {
		return err
	}
	err = p.Index.AllVisits(ctx, p.Log, last, func(e *event.Envelope) {
		sessions.follow(e)
		if rooms := visited[e.By]; rooms != nil {
			rooms[e.Room] = true
			use(e)
		}
	})
	if err != nil {
		return err
	}
	sessions.each(open)
	if len(people) == 0 {
		return nil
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

// sessions finds the sessions that are open before an event. It needs the joins and parts of each room in order.
type sessions struct {
	endedUpTo map[event.NodeID]event.Offset // the last start or loss of each node, which ends its sessions
	joins     map[session]event.Offset
}

type session struct {
	room     event.RoomID
	user     event.Principal
	node     event.NodeID
	endpoint event.Endpoint
}

func (p *Past) newSessions(ctx context.Context) (*sessions, error) {
	s := &sessions{endedUpTo: map[event.NodeID]event.Offset{}, joins: map[session]event.Offset{}}
	ofNodes := p.Index.Find(1, p.First-1, auditindex.All{auditindex.Kinds(event.KindNodeStarted, event.KindNodeLost)})
	return s, ofNodes.Skim(ctx, p.Log, func(e *event.Envelope) error {
		if e.Kind() == event.KindNodeStarted || e.Kind() == event.KindNodeLost {
			s.endedUpTo[e.Node] = e.Offset
		}
		return nil
	})
}

func (s *sessions) follow(e *event.Envelope) {
	if e.Offset < s.endedUpTo[e.Node] {
		return
	}
	switch v := e.Event.(type) {
	case *event.Joined:
		s.joins[session{e.Room, e.By, e.Node, v.Endpoint}] = e.Offset
	case *event.Parted:
		delete(s.joins, session{e.Room, e.By, e.Node, v.Endpoint})
	}
}

// each visits the join of each open session.
func (s *sessions) each(visit func(*event.Envelope)) {
	for x, joined := range s.joins {
		meta := event.Meta{By: x.user, Room: x.room, Node: x.node}
		visit(&event.Envelope{Offset: joined, Meta: meta, Event: &event.Joined{Endpoint: x.endpoint}})
	}
}
