package rules

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/internal/state"
)

// Kick adds the end of each session in a room whose user will have no right to be there. info, cat and roles are the
// room's fields, category and changed roles after the decision.
//
// Rule R8: A user who loses the right to be in a room leaves the room at once. The cause can be a change of a role,
// group, unit, category, policy or account. A change is never refused because users would have to leave.
// Source: SDK ChatRoomSession.
func (d *Decider) Kick(events []event.Draft, room event.RoomID, info *event.RoomInfo, cat *state.CategoryRow,
	roles map[event.Principal]event.Role) []event.Draft {
	shared := d.State.SharedIn(room)
	for p, role := range roles { // in any order: shared sorts them
		if r, ok := d.State.Dir.Find(p); ok && directory.IsCollective(p) {
			shared.Set(r, role)
		}
	}
	var buf [state.ReachHint]directory.Ref
	var user event.Principal
	var stays bool
	for x := range d.State.SessionsIn(room) {
		if info.Disabled {
			events = append(events, d.Parted(&x, event.PartDisabled))
			continue
		}
		if x.User != user { // the sessions of a user follow each other
			user = x.User
			stays = false
			if u := d.State.Dir.User(user); u != nil && d.State.IsEnabled(u) {
				own, changed := roles[user]
				if !changed {
					own = d.State.Role(room, user)
				}
				in := d.State.Dir.Reach(u, buf[:0])
				stays = state.RightsIn(state.GateOf(info), cat, u, in, own|shared.Role(in)).Join
			}
		}
		if !stays {
			events = append(events, d.Parted(&x, event.PartKicked))
		}
	}
	return events
}

// Lose returns the sessions that a plan ends, by room, user, endpoint and node: those of removed accounts, and those of
// users who lose the right to join.
//
// To be fast it looks either at the sessions of the accounts that move, or at the sessions in the rooms that refer to
// the groups and units concerned, whichever are fewer.
func Lose(s *state.State, p *plan.Plan) []state.Session {
	e := p.Effect()
	l := &Losing{S: s, P: p, After: map[event.Principal]*state.User{}}
	l.OfUsers(e.Changed)
	rooms, participants := RoomsThrough(s, e.Through)
	if users, few := UsersIn(s, e.Moved, participants); few {
		l.OfUsers(users)
	} else {
		l.InRooms(rooms)
	}
	return l.Sessions()
}

// Losing collects the sessions that end.
type Losing struct {
	S     *state.State
	P     *plan.Plan
	After map[event.Principal]*state.User // as planned; nil: removed
	out   []state.Session
}

// Sessions returns the collected sessions without duplicates.
func (l *Losing) Sessions() []state.Session {
	slices.SortFunc(l.out, func(a, b state.Session) int {
		return cmp.Or(cmp.Compare(a.Room, b.Room), cmp.Compare(a.User, b.User), cmp.Compare(a.Endpoint, b.Endpoint), cmp.Compare(a.Node, b.Node))
	})
	return slices.Compact(l.out) // an account may be both changed and moved
}

func (l *Losing) OfUsers(users []event.Principal) {
	for _, u := range users {
		l.ofUser(u)
	}
}

func (l *Losing) InRooms(rooms []event.RoomID) {
	for _, room := range rooms {
		for x := range l.S.SessionsIn(room) {
			l.look(x)
		}
	}
}

func (l *Losing) ofUser(u event.Principal) {
	for x := range l.S.SessionsOf(u) {
		l.look(x)
	}
}

func (l *Losing) look(x state.Session) {
	if l.P.After(x.User) != x.User { // a rename ends all sessions
		return
	}
	u, known := l.After[x.User]
	if !known {
		u = l.P.User(x.User)
		l.After[x.User] = u
	}
	r := l.S.RoomTable.Get(x.Room)
	// A session that the pool opened without a right is not ended by an unrelated change.
	if u == nil || l.S.RightsOf(r, l.S.Dir.User(x.User)).Join && !l.S.RightsBy(l.P, r, u).Join {
		l.out = append(l.out, x)
	}
}

// UsersIn returns the accounts in these principals, or few=false if there are more than limit.
func UsersIn(s *state.State, list []event.Principal, limit int) (users []event.Principal, few bool) {
	for _, p := range list {
		for u := range s.Dir.UsersIn(p) {
			if len(users) >= limit {
				return nil, false
			}
			users = append(users, u.URI)
		}
	}
	slices.Sort(users)
	return slices.Compact(users), true
}

// RoomsThrough returns the rooms in which one of these principals has a role, or whose category names it, and how many
// users are in them.
func RoomsThrough(s *state.State, through map[directory.Ref]bool) (rooms []event.RoomID, participants int) {
	found := map[event.RoomID]bool{}
	for r := range through {
		if r >= s.Dir.Size() {
			continue // new, so no room refers to it
		}
		p := s.Dir.Principal(r)
		for g := range s.Grants.Of(p) {
			found[g.Room] = true
		}
	}
	concerned := map[event.CategoryID]bool{}
	s.CategoryTable.Scan(func(g *state.CategoryRow) bool {
		if slices.ContainsFunc(slices.Concat(g.Allowed.Shared, g.Denied.Shared), func(r directory.Ref) bool { return through[r] }) {
			concerned[g.ID] = true
		}
		return true
	})
	if len(concerned) > 0 {
		s.RoomTable.Scan(func(r *state.Room) bool {
			if concerned[r.Info.Category] {
				found[r.ID] = true
			}
			return true
		})
	}
	for room := range found {
		if t := s.Tallies.Get(room); t != nil && t.Participants > 0 {
			participants += t.Participants
			rooms = append(rooms, room)
		}
	}
	slices.Sort(rooms)
	return rooms, participants
}
