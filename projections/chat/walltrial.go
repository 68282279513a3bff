package chat

import "parley/log/event"

// Arrivals is for the trial of a wall on a log that was written without it. It folds the events of one decision under the next offsets, and
// returns which sides they bring into rooms that belong to none (rule W2). It refuses nothing and gives no room to a side, so it
// also tells of those who come second. Only the owner of s may call it.
func (s *State) Arrivals(events []event.Draft, at event.Time) ([]event.Claim, error) {
	if s.sides == nil && events[len(events)-1].Event.Kind() != event.KindWallSet {
		return nil, s.FoldDrafts(events, at)
	}
	g := &guard{decider: &decider{s: s.Clone()}, next: s, arrived: arrivals{}, people: map[event.Principal]*User{}}
	if err := s.FoldDrafts(events, at); err != nil || s.sides == nil {
		return nil, err
	}
	for _, e := range events {
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			g.admit(e.Room, v.Access)
		case *event.RoomChanged:
			g.admit(e.Room, v.Access)
		default:
			if err := g.follow(&e, nil); err != nil {
				return nil, err
			}
		}
	}
	if s.arrive(g.arrived, g.people); len(g.arrived) == 0 {
		return nil, nil
	}
	return s.claims(g.arrived), nil
}

// admit is bring without its refusals.
func (g *guard) admit(id event.RoomID, access []event.Access) {
	r := g.next.rooms.Get(id)
	var came sides
	ways, _ := g.ways(g.s.rooms.Get(id), r, access)
	for _, p := range ways {
		for u := range g.next.dir.UsersIn(p) {
			own := g.next.sidesOf(u)
			if own = g.next.binding(r, u.URI, &own); own.any() && !r.stands().barring(&own).any() && g.next.inside(r, u) {
				came.add(&own)
			}
		}
	}
	g.arrived.add(r, &came)
}
