package state

import (
	"cmp"
	"iter"
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Session is the presence of a user in a room on one endpoint, served by one node.
//
//wiregen:method code
type Session struct {
	Room        event.RoomID      `wire:"1"`
	User        event.Principal   `wire:"2"`
	Endpoint    event.Endpoint    `wire:"3"`
	Node        event.NodeID      `wire:"4"`
	Incarnation event.Incarnation `wire:"5"`
	Since       event.Offset      `wire:"6"`
}

// sessionLink is the form of a Session in memory.
type sessionLink struct {
	*sessionClient
	since event.Offset
}

// sessionClient contains the fields that all sessions of one client share. Never assign them: that would change other
// sessions, also in clones.
type sessionClient struct {
	endpoint    event.Endpoint
	node        event.NodeID
	incarnation event.Incarnation
}

func (l sessionLink) session(room event.RoomID, user event.Principal) Session {
	return Session{
		Room: room, User: user, Endpoint: l.endpoint, Node: l.node, Incarnation: l.incarnation, Since: l.since,
	}
}

func (x *Session) client() sessionClient { return sessionClient{x.Endpoint, x.Node, x.Incarnation} }

// compareClients orders the sessions of one user in one room like the keys of their rows.
func compareClients(a, b sessionLink) int {
	return cmp.Or(cmp.Compare(a.endpoint, b.endpoint), cmp.Compare(a.node, b.node))
}

// Participant is a user in the roster of a room.
type Participant struct {
	User    event.Principal
	Manager bool
	// only in auditoriums
	Presenter bool
}

func (s *State) joined(e *event.Envelope, v *event.Joined, save Saver) error {
	room := e.Room
	if t := s.Tallies.Get(room); t == nil || t.Participants <= 0 { // an occupied room cannot be removed
		r := s.RoomTable.Get(room)
		if r == nil {
			return contradiction("there is no room %s", room)
		}
		room = r.ID // the tables keep the string of the first session
	}
	switch {
	case !s.Participates(e.Room, e.By):
		s.countParticipant(save, room, +1)
	case s.Joined(e.Room, e.By, v.Endpoint, e.Node):
		return contradiction("%s has already joined room %s on this endpoint", e.By, e.Room)
	}
	user, client := s.sharedClient(e.By, sessionClient{v.Endpoint, e.Node, v.Incarnation})
	link := sessionLink{client, e.Offset}
	s.SessionIndex.Set(user, room, link)
	s.sessionsOn.add(client.node, +1)
	if save != nil {
		row := link.session(e.Room, user)
		buffer := table.BufferOf(save)
		save.Set(row.keyIn(buffer), table.Value(buffer, row.code))
	}
	return nil
}

// countParticipant changes a room's number of participants, in place unless a clone has the tally too.
func (s *State) countParticipant(save Saver, room event.RoomID, change int) {
	if s.generation == nil {
		s.generation = new(generation)
	}
	t := s.Tallies.Get(room)
	if t == nil || t.madeIn != s.generation {
		t = s.Tally(room)
		t.madeIn = s.generation
	}
	t.count(change, s.quietAbove())
	s.Tallies.Put(save, t)
}

// key returns the key of the session's row.
func (x *Session) key() []byte { return x.keyIn(nil) }

func (x *Session) keyIn(buffer *table.Buffer) []byte {
	return buffer.Key(rowSession, string(x.Room), string(x.User), string(x.Endpoint), string(x.Node))
}

// sessionCounts says how many open sessions each node has.
type sessionCounts []sessionCount

type sessionCount struct {
	node event.NodeID
	open int
}

func (c sessionCounts) of(node event.NodeID) int {
	for _, count := range c {
		if count.node == node {
			return count.open
		}
	}
	return 0
}

func (c *sessionCounts) add(node event.NodeID, change int) {
	for i, count := range *c {
		if count.node == node {
			(*c)[i].open += change
			return
		}
	}
	*c = append(*c, sessionCount{node, change})
}

// sharedClient saves memory. It returns an equal client of another session, or a user and a new client with strings
// of the state.
func (s *State) sharedClient(user event.Principal, client sessionClient) (event.Principal, *sessionClient) {
	if s.lastClient != nil && *s.lastClient == client {
		return user, s.lastClient
	}
	for _, link := range s.SessionIndex.SomeOf(user) {
		if *link.Value.sessionClient == client {
			return user, link.Value.sessionClient
		}
	}
	if u := s.Dir.User(user); u != nil {
		user = u.URI
	}
	s.lastClient = new(client)
	s.shareNodeID(&s.lastClient.node)
	return user, s.lastClient
}

func (s *State) shareNodeID(id *event.NodeID) {
	if n := s.NodeTable.Get(*id); n != nil {
		*id = n.ID
	}
}

func (s *State) closeSession(save Saver, x Session) {
	s.sessionsOn.add(x.Node, -1)
	s.dropSession(save, x)
	if !s.Participates(x.Room, x.User) {
		s.countParticipant(save, x.Room, -1)
	}
}

func (s *State) dropSession(save Saver, x Session) {
	s.SessionIndex.Remove(x.User, x.Room, sessionLink{sessionClient: new(x.client())})
	if save != nil {
		save.Delete(x.keyIn(table.BufferOf(save)))
	}
}

// Participates reports whether a user is a participant of a room.
//
// Rule "Participants": A *participant* is a user with at least one session in the room, on any device and node. The
// other participants are told when the user's first session begins, and when the last session ends.
// Source: ours; that users are followed by device: SfBServerEnforcer CSIPParser.
func (s *State) Participates(room event.RoomID, user event.Principal) (found bool) {
	for _, link := range s.SessionIndex.Between(user, room) {
		if !s.hasEnded(link.Value) {
			return true
		}
	}
	return false
}

// AnnouncesPresence reports whether a room exists and is not quiet, so that its participants learn who comes and goes.
func (s *State) AnnouncesPresence(room event.RoomID) bool {
	if t := s.Tallies.Get(room); t != nil && (t.quiet || t.Participants > 0) {
		return !t.quiet
	}
	return s.RoomTable.Get(room) != nil
}

// FindSession returns a session if it is open.
func (s *State) FindSession(room event.RoomID, user event.Principal, endpoint event.Endpoint,
	node event.NodeID) (x Session, open bool) {
	for _, link := range s.SessionIndex.Between(user, room) {
		if l := link.Value; l.endpoint == endpoint && l.node == node && !s.hasEnded(l) {
			return l.session(room, user), true
		}
	}
	return Session{}, false
}

// Joined reports whether this session exists.
func (s *State) Joined(room event.RoomID, user event.Principal, endpoint event.Endpoint, node event.NodeID) bool {
	_, open := s.FindSession(room, user, endpoint, node)
	return open
}

// Sessions returns all sessions, by room.
func (s *State) Sessions() iter.Seq[Session] {
	return func(yield func(Session) bool) {
		s.SessionIndex.ByRoom(func(user event.Principal, room event.RoomID, l sessionLink) bool {
			return s.hasEnded(l) || yield(l.session(room, user))
		})
	}
}

// SessionsIn returns the sessions of a room, by user.
func (s *State) SessionsIn(room event.RoomID) iter.Seq[Session] {
	return func(yield func(Session) bool) {
		s.SessionIndex.In(room, func(user event.Principal, l sessionLink) bool {
			return s.hasEnded(l) || yield(l.session(room, user))
		})
	}
}

// SessionsOf returns the sessions of a user, by room.
func (s *State) SessionsOf(user event.Principal) iter.Seq[Session] {
	return func(yield func(Session) bool) {
		s.SessionIndex.Of(user, func(room event.RoomID, l sessionLink) bool {
			return s.hasEnded(l) || yield(l.session(room, user))
		})
	}
}

// HasSession reports whether a user is in some room on an accepted endpoint. It is much faster than SessionsOf.
func (s *State) HasSession(user event.Principal, accept func(event.Endpoint) bool) bool {
	for _, link := range s.SessionIndex.AllOf(user) {
		if !s.hasEnded(link.Value) && accept(link.Value.endpoint) {
			return true
		}
	}
	return false
}

// SessionsOn returns the sessions that a node serves, by room. It passes those of all nodes: an index by node would be
// a third of the cost of each join, and is needed only when a node is lost.
func (s *State) SessionsOn(node event.NodeID) iter.Seq[Session] {
	return func(yield func(Session) bool) {
		if s.CountSessionsOn(node) > 0 {
			s.Sessions()(func(x Session) bool { return x.Node != node || yield(x) })
		}
	}
}

// CountSessionsOn returns the number of sessions that a node serves.
func (s *State) CountSessionsOn(node event.NodeID) int { return s.sessionsOn.of(node) }

// Roster returns the users with a session in a room, by URI.
func (s *State) Roster(room event.RoomID) []Participant {
	r, t := s.RoomTable.Get(room), s.Tallies.Get(room)
	if r == nil || t == nil {
		return nil
	}
	roster := make([]Participant, 0, max(t.Participants, 0))
	s.SessionIndex.PrincipalsIn(room, func(user event.Principal) bool {
		if len(s.Remains) == 0 || s.Participates(room, user) {
			roster = append(roster, s.participant(r, user))
		}
		return true
	})
	return roster
}

// Participant returns how a user is shown in the roster of a room.
func (s *State) Participant(room event.RoomID, user event.Principal) Participant {
	if r := s.RoomTable.Get(room); r != nil {
		return s.participant(r, user)
	}
	return Participant{User: user}
}

// participant spares most users a check of their rights, which passes all their groups: few can have an office.
func (s *State) participant(r *Room, user event.Principal) Participant {
	const office = event.RoleManager | event.RolePresenter
	u := s.Dir.User(user)
	givesOffice := func(g collectiveGrant) bool { return g.Role&office != 0 }
	if u == nil || s.RoleOf(r, u)&office == 0 && !slices.ContainsFunc(r.access.Shared.List, givesOffice) {
		return Participant{User: user}
	}
	rights := s.RightsOf(r, u)
	return Participant{User: user, Manager: rights.Manager, Presenter: rights.Presenter}
}

// Heard reports whether a session was open at an event, and so has got the message that this one posted.
func (s *State) Heard(room event.RoomID, user event.Principal, endpoint event.Endpoint, node event.NodeID, posted event.Offset) bool {
	x, open := s.FindSession(room, user, endpoint, node)
	return open && x.Since < posted
}

// PeoplePresent returns the number of users who are in a room.
func (s *State) PeoplePresent() (n int) {
	if len(s.Remains) == 0 {
		return s.SessionIndex.CountPrincipals()
	}
	var last event.Principal
	s.visitSessions(func(_ table.Cursor, x Session) {
		if x.User != last {
			n, last = n+1, x.User
		}
	})
	return n
}

// visitSessions visits the open sessions in the order of table.Relation.Scan.
func (s *State) visitSessions(visit func(table.Cursor, Session)) {
	visitIfOpen := func(at table.Cursor, user event.Principal, room event.RoomID, l sessionLink) bool {
		if !s.hasEnded(l) {
			visit(at, l.session(room, user))
		}
		return true
	}
	s.SessionIndex.Scan(table.Cursor{}, visitIfOpen)
}
