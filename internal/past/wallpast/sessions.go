package wallpast

import (
	"context"
	"math"
	"sort"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// nodeEnds has the starts and losses of each node, in order. Each ends all sessions of its node.
type nodeEnds map[event.NodeID][]event.Envelope

// nodeEnds returns those before the period.
func (p *Past) nodeEnds(ctx context.Context) (nodeEnds, error) {
	ends := nodeEnds{}
	ofNodes := p.Index.Find(1, p.First-1, auditindex.All{auditindex.Kinds(event.KindNodeStarted, event.KindNodeLost)})
	return ends, ofNodes.Skim(ctx, p.Log, func(e *event.Envelope) error {
		if e.Kind() == event.KindNodeStarted || e.Kind() == event.KindNodeLost {
			ends[e.Node] = append(ends[e.Node], *e)
		}
		return nil
	})
}

// after returns the first start or loss of a node after an event, or nil.
func (n nodeEnds) after(node event.NodeID, o event.Offset) *event.Envelope {
	ends := n[node]
	i := sort.Search(len(ends), func(i int) bool { return ends[i].Offset > o })
	if i == len(ends) {
		return nil
	}
	return &ends[i]
}

// openSessions visits the join of each session that is open before the event First.
func (p *Past) openSessions(ctx context.Context, ends nodeEnds, visit func(*event.Envelope)) error {
	start, err := logreplay.Start(ctx, p.Base, p.First)
	if err != nil {
		return err
	}
	all := newSessions(ends, func(*event.Envelope) {})
	for x := range start.Sessions() {
		all.joins[session{x.Room, x.User, x.Node, x.Endpoint}] = x.Since
	}
	if err := p.Index.AllVisits(ctx, p.Log, start.Offset()+1, p.First-1, all.follow); err != nil {
		return err
	}
	all.dropLost()
	for x, joined := range all.joins {
		meta := event.Meta{By: x.user, Room: x.room, Node: x.node}
		visit(&event.Envelope{Offset: joined, Meta: meta, Event: &event.Joined{Endpoint: x.endpoint}})
	}
	return nil
}

// sessions follows joins and parts. Only those of one room must be in order.
type sessions struct {
	ends  nodeEnds
	lost  func(part *event.Envelope) // gets a part for each session that has ended with its node
	joins map[session]event.Offset   // until dropLost, also of such sessions
}

type session struct {
	room     event.RoomID
	user     event.Principal
	node     event.NodeID
	endpoint event.Endpoint
}

func newSessions(ends nodeEnds, lost func(part *event.Envelope)) *sessions {
	return &sessions{ends: ends, lost: lost, joins: map[session]event.Offset{}}
}

func (s *sessions) follow(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.Joined:
		x := session{e.Room, e.By, e.Node, v.Endpoint}
		s.dropIfLost(x, e.Offset)
		s.joins[x] = e.Offset
	case *event.Parted:
		delete(s.joins, session{e.Room, e.By, e.Node, v.Endpoint})
	}
}

// dropLost leaves only the open sessions. Call it after the last event.
func (s *sessions) dropLost() {
	for x := range s.joins {
		s.dropIfLost(x, math.MaxUint64)
	}
}

// dropIfLost forgets a session if it has ended with its node before an event.
func (s *sessions) dropIfLost(x session, before event.Offset) {
	joined, known := s.joins[x]
	if !known {
		return
	}
	if end := s.ends.after(x.node, joined); end != nil && end.Offset < before {
		delete(s.joins, x)
		part := logreplay.ImpliedPart(end, chat.Session{Room: x.room, User: x.user, Node: x.node, Endpoint: x.endpoint})
		s.lost(&part)
	}
}
