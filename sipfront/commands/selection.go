package commands

import (
	"context"
	"slices"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/blocks"
	"parley/sipfront/internal/references"
)

// A selection is the pages of one history reply. They fit into the reply, so all that they read is sent.
type selection struct {
	desk     *Desk
	state    *chat.State
	user     event.Principal
	oneRoom  bool
	prefetch *gate.Prefetch
	budget   *int
	full     bool // no further message is loaded
	pages    []blocks.Page
}

// selectPages answers a command with the pages that choose adds. They end with the newest post that this node knows. A
// client gets later posts live in the rooms that it has joined; for other rooms, the node first catches up.
func (d *Desk) selectPages(k *Call, rooms []event.RoomID, choose func(context.Context, *selection) error) {
	st, read := d.Pool.State(), d.read
	isOutside := func(room event.RoomID) bool { return !st.Joined(room, k.user(), k.Origin.Endpoint, k.Origin.Node) }
	if slices.ContainsFunc(rooms, isOutside) {
		read = d.readCaughtUp
	}
	read(k, func(ctx context.Context) {
		s := &selection{desk: d, state: d.Pool.State(), user: k.user(), oneRoom: len(rooms) == 1}
		isRefused := func(room event.RoomID) bool { return gate.May(s.state, room, s.user) != nil }
		s.budget, s.full = blocks.Budget(), slices.ContainsFunc(rooms, isRefused) // one room fails the whole query
		s.prefetch = gate.For(d.Pool, k.Origin).Prefetch()
		if err := choose(ctx, s); err != nil {
			d.broken(k, "history", err)
			return
		}
		d.pages(k, s.pages, s.prefetch)
	})
}

// resolve fixes the ids of a page.
func (s *selection) resolve(p *blocks.Page) {
	p.Resolve(s.state)
	if !gate.Searchable(s.state, p.Read.Room, s.user) {
		p.ReadNothing()
	}
}

// addByID adds the parts of a room that is ordered by ids, as far as they fit.
func (s *selection) addByID(ctx context.Context, parts []blocks.Page) error {
	for _, p := range parts {
		s.resolve(&p)
		cut := s.full && p.Omit()
		omitted, err := s.fit(ctx, []blocks.Page{p}, s.oneRoom && len(parts) == 1)
		if err != nil {
			return err
		}
		if omitted != nil {
			p.EndBefore(omitted.ID)
		}
		s.pages = append(s.pages, p)
		if cut || omitted != nil {
			break
		}
	}
	return nil
}

// A planner returns the parts that read the wanted messages of a span.
type planner func(history.Span) ([]blocks.Page, error)

// addByTime adds the parts of a room that is ordered by time. If their messages do not fit, it plans a shorter span.
func (s *selection) addByTime(ctx context.Context, in history.Span, plan planner) error {
	parts, err := s.resolvePlan(in, plan)
	if err != nil {
		return err
	}
	if s.full {
		parts = parts[:1]
		parts[0].Omit()
	}
	omitted, err := s.fit(ctx, parts, s.oneRoom)
	if err != nil {
		return err
	}
	if omitted != nil {
		if parts, err = s.resolvePlan(parts[0].SpanBefore(in, *omitted), plan); err != nil {
			return err
		}
		parts[0].Shortened = true
	}
	s.pages = append(s.pages, parts...)
	return nil
}

func (s *selection) resolvePlan(in history.Span, plan planner) ([]blocks.Page, error) {
	parts, err := plan(in)
	if err != nil {
		return nil, err
	}
	for i := range parts {
		s.resolve(&parts[i])
	}
	return blocks.WithoutEmpty(parts), nil
}

// fit loads the messages of a room's parts, and returns the first that does not fit; nil if all do. alone says that the
// reply has no other parts.
func (s *selection) fit(ctx context.Context, parts []blocks.Page, alone bool) (*history.Place, error) {
	room := parts[0].Read.Room
	var ranges []history.Range
	for i := range parts {
		ranges = append(ranges, history.Range{First: parts[i].Read.From, Last: parts[i].Read.UpTo})
	}
	omitted, err := s.prefetch.Fit(ctx, room, ranges, parts[0].Order, func(list []history.Message) (int, error) {
		if len(list) == 0 || alone && blocks.SurelyFit(s.state, room, list) {
			return len(list), nil
		}
		return s.countFitting(ctx, room, list)
	})
	s.full = s.full || omitted != nil
	return omitted, err
}

// countFitting returns how many of the first messages fit, and subtracts them from the budget.
func (s *selection) countFitting(ctx context.Context, room event.RoomID, list []history.Message) (int, error) {
	c := s.desk.newContext()
	if err := s.desk.addAnnotations(ctx, c, room, list); err != nil {
		return 0, err
	}
	for i := range list {
		if err := references.Stored(ctx, s.desk.Pool, nil, room, &list[i], c.References); err != nil {
			return 0, err
		}
		if !blocks.MessageFits(s.state, c, room, &list[i], s.budget) {
			return i, nil
		}
	}
	return len(list), nil
}
