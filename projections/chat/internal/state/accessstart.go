package state

import (
	"math"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/barriers"
)

// Earlier returns the id of the newest message of a room that is from before a user's time: one that was posted while
// the user had no access, or imported before format 0.3; later imports are in Room.Imports. It is 0 if there is none.
// In an open room, the time of a member or manager begins with the role, unless the user has joined before.
func (s *State) Earlier(room event.RoomID, member event.Principal) uint64 {
	earlier := s.newestWithoutAccess(room, member, true)
	if t := s.Tallies.Get(room); t != nil && len(t.runs) == 0 {
		return max(earlier, t.Imported)
	}
	return earlier
}

// BeforeAccess is Earlier for what is addressed to a user personally, which needs no role in an open room.
func BeforeAccess(s *State, room event.RoomID, user event.Principal) uint64 {
	return s.newestWithoutAccess(room, user, false)
}

// readingRoles returns the roles whose holders can read a room and have it in their lists.
func readingRoles(r *Room) event.Role {
	if isOpen(r) {
		return event.RoleMember | event.RoleManager
	}
	return event.RoleMember
}

// newestWithoutAccess goes back through a room's messages, from one change of the user's access to the one before.
func (s *State) newestWithoutAccess(room event.RoomID, user event.Principal, fromRole bool) uint64 {
	r, u, last := s.RoomTable.Get(room), s.Dir.User(user), s.LastMessage(room)
	if r == nil || u == nil || last == 0 {
		return 0
	}
	if r.access.Gate.direct { // all of it is addressed to the user
		return s.Grants.get(room, user).after
	}
	p := pastAccess{s: s, room: r, user: u, last: last, message: last, roles: readingRoles(r),
		ofUser: s.historyOf(string(user)), ofRoom: s.historyOf(roomSubject(room))}
	p.milestones, _ = s.milestones.Value(room)
	var buf [ReachHint]directory.Ref
	in := p.withFormer(s.Dir.Reach(u, buf[:0]))
	role := s.RoleOf(r, u) | r.access.Shared.Role(in[:p.present])
	if role&event.RoleMember == 0 {
		p.roles |= event.RoleManager
	}
	if isOpen(r) && fromRole && role&p.roles != 0 || !isOpen(r) && len(p.ofRoom.changes) > 0 {
		p.openAfter = joinedAfter(s.Mark(user, room))
	}
	for p.message > 0 && p.hadArrived() && (p.wasOpen() || p.hadRole(in)) && p.wasAdmitted(in) && !p.wasBarred() {
		p.message, p.previous = p.previous, 0
	}
	return p.message
}

// joinedAfter returns the id after which a user who has joined a room has something left to read.
func joinedAfter(m Mark) uint64 {
	switch {
	case !m.Opened || m.Standing != "":
		return math.MaxUint64
	case len(m.Skipped) > 0:
		return min(m.Read, slices.Min(m.Skipped)-1)
	}
	return m.Read
}

// pastAccess answers questions about a user's access at the time of one message. The argument in of its methods is the
// result of withFormer. It is no field, so that it can stay on the stack.
type pastAccess struct {
	s              *State
	room           *Room
	user           *User
	ofUser, ofRoom accessHistory
	milestones     milestones
	last           uint64     // the newest message of the room
	present        int        // how many of in contain the user now
	roles          event.Role // that count as access
	openAfter      uint64     // that the room was open counts only for later messages

	message  uint64
	previous uint64 // the newest earlier message for which one of the answers so far can differ
}

// withFormer appends the collectives that the user has left to those that contain the user.
func (p *pastAccess) withFormer(in []directory.Ref) []directory.Ref {
	p.present = len(in)
	for _, change := range p.ofUser.changes {
		if change.condition != accountInside || change.began {
			continue
		}
		if ref, known := p.s.Dir.Find(event.Principal(change.object)); known {
			in = append(in, ref)
		}
	}
	return in
}

// isAfter reports whether the message came after another one. Every answer must compare ids here.
func (p *pastAccess) isAfter(id uint64) bool {
	if p.message <= id {
		return false
	}
	p.previous = max(p.previous, id)
	return true
}

func (p *pastAccess) isAfterStamp(stamp uint64) bool {
	return stamp == 0 || p.isAfter(p.milestones.messageAt(stamp, p.last))
}

func (p *pastAccess) isDuring(g endedGrant) bool { return !p.isAfter(g.last) && p.isAfter(g.after) }

// held reports whether a condition of an account or a category held. now says whether it holds now.
func (p *pastAccess) held(h *accessHistory, c condition, object string, now bool) bool {
	for _, change := range h.changes {
		if change.condition == c && change.object == object && !p.isAfterStamp(change.at) {
			return !change.began
		}
	}
	return now
}

// nextRoomChange returns the first change of a condition of the room after the message.
func (p *pastAccess) nextRoomChange(c condition) (accessChange, bool) {
	for _, change := range p.ofRoom.changes {
		if change.condition == c && !p.isAfter(change.at) {
			return change, true
		}
	}
	return accessChange{}, false
}

// hadArrived reports whether the account had been enabled for the first time. A later pause makes nothing read.
func (p *pastAccess) hadArrived() bool {
	first := slices.IndexFunc(p.ofUser.changes, func(c accessChange) bool { return c.condition == accountEnabled })
	if first >= 0 && p.ofUser.changes[first].began {
		return p.isAfterStamp(p.ofUser.changes[first].at)
	}
	return p.isAfterStamp(p.ofUser.created)
}

// wasBarred reports whether the user was on a side, since left, whose people a barrier keeps out of the room.
func (p *pastAccess) wasBarred() bool {
	for _, change := range p.ofUser.changes {
		leftSide := change.condition == accountOnSide && !change.began
		if !leftSide || !p.held(&p.ofUser, accountOnSide, change.object, false) {
			continue
		}
		var sides barriers.Sides
		left := event.Principal(change.object)
		for _, w := range p.s.WallsNaming(left) {
			sides.A.Put(w.slot, w.Info.A == left)
			sides.B.Put(w.slot, w.Info.B == left)
		}
		if binding := p.s.BindingSides(p.room, p.user.URI, &sides); !StandingOf(p.room).Admits(&binding) {
			return true
		}
	}
	return false
}

func (p *pastAccess) wasOpen() bool {
	open := isOpen(p.room)
	if change, changed := p.nextRoomChange(roomOpen); changed {
		open = !change.began
	}
	return open && p.isAfter(p.openAfter)
}

func (p *pastAccess) wasInside(collective event.Principal, in []directory.Ref) bool {
	ref, known := p.s.Dir.Find(collective)
	return p.held(&p.ofUser, accountInside, string(collective), known && slices.Contains(in[:p.present], ref))
}

func (p *pastAccess) wasGranted(to event.Principal) bool {
	g := p.s.Grants.get(p.room.ID, to)
	return g.role&p.roles != 0 && p.isAfter(g.after)
}

func (p *pastAccess) hadRole(in []directory.Ref) bool {
	if p.s.RoleOf(p.room, p.user) != 0 && p.wasGranted(p.user.URI) {
		return true
	}
	for i, ref := range in {
		if p.room.access.Shared.Role(in[i:i+1]) == 0 { // few of a user's 200 groups have a role here
			continue
		}
		if collective := p.s.Dir.Principal(ref); p.wasGranted(collective) && p.wasInside(collective, in) {
			return true
		}
	}
	return slices.ContainsFunc(p.ofUser.ended, func(g endedGrant) bool {
		return g.object == string(p.room.ID) && p.isDuring(g)
	}) || slices.ContainsFunc(p.ofRoom.ended, func(g endedGrant) bool {
		return p.isDuring(g) && p.wasInside(event.Principal(g.object), in)
	})
}

// wasAdmitted is rule R1. A category that has been removed counts as having admitted the user.
func (p *pastAccess) wasAdmitted(in []directory.Ref) bool {
	id := p.room.Info.Category
	if move, moved := p.nextRoomChange(roomInCategory); moved {
		id = event.CategoryID(move.object)
	}
	c, history := p.s.CategoryTable.Get(id), p.s.historyOf(categorySubject(id))
	return c == nil || p.wasListed(c, &history, categoryAllows, in) && !p.wasListed(c, &history, categoryDenies, in)
}

// wasListed reports whether the user was among the allowed or the denied members of a category.
func (p *pastAccess) wasListed(c *CategoryRow, history *accessHistory, list condition, in []directory.Ref) bool {
	scope := c.scope(list)
	if _, named := scope.Users[p.user.URI]; p.held(&p.ofUser, list, string(c.ID), named) {
		return true
	}
	through := func(collective event.Principal, now bool) bool {
		return p.wasInside(collective, in) && p.held(history, list, string(collective), now)
	}
	return slices.ContainsFunc(in, func(ref directory.Ref) bool {
		return scope.lists(ref) && through(p.s.Dir.Principal(ref), true)
	}) || slices.ContainsFunc(history.changes, func(change accessChange) bool {
		return change.condition == list && !change.began && through(event.Principal(change.object), false)
	})
}

func (g *CategoryRow) scope(list condition) *Scope {
	if list == categoryDenies {
		return &g.Denied
	}
	return &g.Allowed
}

// lists reports whether a scope names exactly this collective.
func (m *Scope) lists(ref directory.Ref) bool {
	if ref == directory.Everyone {
		return m.Everyone
	}
	if !m.filter.MayContain(ref) {
		return false
	}
	_, found := slices.BinarySearch(m.Shared, ref)
	return found
}
