package commands

import (
	"context"
	"slices"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/blocks"
)

// A selection is the pages of one history reply. They fit into the reply, so all that they read is sent.
type selection struct {
	state    *chat.State
	user     event.Principal
	prefetch *gate.Prefetch
	budget   *int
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
		s := &selection{state: d.Pool.State(), user: k.user(), budget: blocks.Budget()}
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
		sizes, err := s.prefetch.Sizes(ctx, p.Read.Room, p.Read.From, p.Read.UpTo)
		if err != nil {
			return err
		}
		allFit := p.Fit(sizes, s.budget)
		s.pages = append(s.pages, p)
		if !allFit {
			break
		}
	}
	return nil
}

// A planner returns the parts that read the wanted messages of a span.
type planner func(history.Span) ([]blocks.Page, error)

// addByTime adds the parts of a room that is ordered by time. If their messages do not fit, it plans a shorter span.
func (s *selection) addByTime(ctx context.Context, in history.Span, back bool, plan planner) error {
	parts, err := s.resolvePlan(in, plan)
	if err != nil {
		return err
	}
	var sizes []gate.Size
	for i := range parts {
		read := &parts[i].Read
		some, err := s.prefetch.Sizes(ctx, read.Room, read.From, read.UpTo)
		if err != nil {
			return err
		}
		sizes = append(sizes, some...)
	}
	if shorter, allFit := blocks.FitByTime(in, back, sizes, s.budget); !allFit {
		if parts, err = s.resolvePlan(shorter, plan); err != nil {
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
