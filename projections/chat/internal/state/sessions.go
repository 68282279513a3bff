package state

import (
	"hash/maphash"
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

// CompactSession is the form of a Session in memory. A large pool has more than a million sessions, so those of one
// client share their sessionClient. Never assign its fields: that would change other sessions, also in clones.
type CompactSession struct {
	Room event.RoomID
	*sessionClient
	Since event.Offset
}

// sessionClient contains the fields that are equal in all sessions of one client.
type sessionClient struct {
	User        event.Principal
	Endpoint    event.Endpoint
	Node        event.NodeID
	Incarnation event.Incarnation
}

// Session returns the session as a value of its own.
func (x *CompactSession) Session() Session {
	return Session{
		Room: x.Room, User: x.User, Endpoint: x.Endpoint, Node: x.Node, Incarnation: x.Incarnation, Since: x.Since,
	}
}

func (x Session) client() sessionClient {
	return sessionClient{User: x.User, Endpoint: x.Endpoint, Node: x.Node, Incarnation: x.Incarnation}
}

// compact returns the session with a client of its own, which the caller may replace by a shared one.
func (x Session) compact() *CompactSession {
	return &CompactSession{Room: x.Room, sessionClient: new(x.client()), Since: x.Since}
}

// searchKey is compact in one allocation, for lookups in the index.
func (x Session) searchKey() *CompactSession {
	both := &struct {
		session CompactSession
		client  sessionClient
	}{client: x.client()}
	both.session = CompactSession{Room: x.Room, sessionClient: &both.client}
	return &both.session
}

// Participant is a user in the roster of a room.
type Participant struct {
	User    event.Principal
	Manager bool
	// only in auditoriums
	Presenter bool
}

func (s *State) joined(e *event.Envelope, v *event.Joined, save Saver) error {
	t := s.Tally(e.Room)
	if t.Participants <= 0 && s.RoomTable.Get(e.Room) == nil { // a room with participants cannot be removed
		return contradiction("there is no room %s", e.Room)
	}
	client := sessionClient{User: e.By, Endpoint: v.Endpoint, Node: e.Node, Incarnation: v.Incarnation}
	x := &CompactSession{Room: t.room, sessionClient: s.sharedClient(client), Since: e.Offset}
	participates := s.Participates(x.Room, x.User)
	if participates && s.Joined(x.Room, x.User, x.Endpoint, x.Node) {
		return contradiction("%s has already joined room %s on this endpoint", e.By, e.Room)
	}
	t.sessions = t.sessions.With(occupantOf(x))
	if participates {
		s.Tallies.Put(nil, t)
	} else {
		t.count(+1, s.quietAbove())
		s.Tallies.Put(save, t)
	}
	if save != nil {
		row := x.Session()
		save.Set(row.key(), table.Encode(&row, (*Session).code))
	}
	s.SessionIndex.Set(x)
	s.sessionsOn, s.lastClient = s.sessionsOn.plus(x.Node, +1), x.sessionClient
	return nil
}

// userHint is a hash, because many addresses begin alike. The order of users differs between nodes, so only the
// sweep of remains, which readers and hashes do not see, may depend on it.
func (x *CompactSession) userHint() uint64 { return maphash.String(hintSeed, string(x.User)) }

var hintSeed = maphash.MakeSeed()

// key returns the key of the session's row.
func (x *Session) key() []byte { return x.keyIn(nil) }

func (x *Session) keyIn(buffer *table.Buffer) []byte {
	return buffer.Key(rowSession, string(x.Room), string(x.User), string(x.Endpoint), string(x.Node))
}

func sessionsByUser(a, b *CompactSession) bool {
	if a.User != b.User {
		return a.User < b.User
	}
	if a.Room != b.Room {
		return a.Room < b.Room
	}
	if a.Endpoint != b.Endpoint {
		return a.Endpoint < b.Endpoint
	}
	return a.Node < b.Node
}

// sessionCounts says how many open sessions each node has. Clones of a state share it, so a change makes a new one.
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

func (c sessionCounts) plus(node event.NodeID, change int) sessionCounts {
	changed := append(make(sessionCounts, 0, len(c)+1), sessionCount{node, c.of(node) + change})
	for _, count := range c {
		if count.node != node {
			changed = append(changed, count)
		}
	}
	return changed
}

// sharedClient returns an equal client of another session, to save memory, or a new one with strings of the state.
func (s *State) sharedClient(client sessionClient) *sessionClient {
	if s.lastClient != nil && *s.lastClient == client {
		return s.lastClient
	}
	const mostCompared = 64 // the sessions of a few clients; beyond them, a new client is cheaper than the search
	compared := 0
	for x := range s.CompactSessionsOf(client.User) {
		if *x.sessionClient == client {
			return x.sessionClient
		}
		if compared++; compared == mostCompared {
			break
		}
	}
	return s.newClient(client)
}

// newClient returns a copy of a client, with the strings that the state has for its user and its node.
func (s *State) newClient(client sessionClient) *sessionClient {
	if u := s.Dir.User(client.User); u != nil {
		client.User = u.URI
	}
	if n := s.NodeTable.Get(client.Node); n != nil {
		client.Node = n.ID
	}
	return &client
}

// CompactSessionsOf returns the sessions of a user by room, also those that have ended and are not yet swept.
func (s *State) CompactSessionsOf(user event.Principal) iter.Seq[*CompactSession] {
	return func(yield func(*CompactSession) bool) {
		s.SessionIndex.From(Session{User: user}.searchKey(), func(x *CompactSession) bool {
			return x.User == user && yield(x)
		})
	}
}

func (s *State) closeSession(save Saver, x *CompactSession) {
	s.sessionsOn = s.sessionsOn.plus(x.Node, -1)
	if s.dropSession(save, x); !s.Participates(x.Room, x.User) {
		t := s.Tally(x.Room)
		t.count(-1, s.quietAbove())
		s.Tallies.Put(save, t)
	}
}

func (s *State) dropSession(save Saver, x *CompactSession) {
	s.SessionIndex.Remove(x)
	if save != nil {
		row := x.Session()
		save.Delete(row.key())
	}
	if old := s.Tallies.Get(x.Room); old != nil { // remains can outlast their room
		t := *old
		t.sessions = t.sessions.Without(occupantOf(x))
		s.Tallies.Put(nil, &t)
	}
}

// Participates reports whether a user has a session in a room, on any endpoint and node.
func (s *State) Participates(room event.RoomID, user event.Principal) (found bool) {
	s.SessionIndex.From(Session{Room: room, User: user}.searchKey(), func(x *CompactSession) bool {
		if x.User != user || x.Room != room {
			return false
		}
		found = !s.Over(x)
		return !found
	})
	return found
}

// AnnouncesPresence reports whether a room exists and is not quiet, so that its participants learn who comes and goes.
func (s *State) AnnouncesPresence(room event.RoomID) bool {
	if t := s.Tallies.Get(room); t != nil && (t.quiet || t.Participants > 0) {
		return !t.quiet
	}
	return s.RoomTable.Get(room) != nil
}

// FindSession finds a session through its user, who has few; a room may have thousands.
func (s *State) FindSession(room event.RoomID, user event.Principal, endpoint event.Endpoint,
	node event.NodeID) *CompactSession {
	wanted := Session{Room: room, User: user, Endpoint: endpoint, Node: node}
	if x := s.SessionIndex.Get(wanted.searchKey()); x != nil && !s.Over(x) {
		return x
	}
	return nil
}

// Joined reports whether this session exists.
func (s *State) Joined(room event.RoomID, user event.Principal, endpoint event.Endpoint, node event.NodeID) bool {
	return s.FindSession(room, user, endpoint, node) != nil
}

// OpenIn returns the open sessions of a room, by user. t may be nil.
func (s *State) OpenIn(t *tally) iter.Seq[*CompactSession] {
	return func(yield func(*CompactSession) bool) {
		if t == nil {
			return
		}
		for x := range t.sessions.All() {
			if !s.Over(x.CompactSession) && !yield(x.CompactSession) {
				return
			}
		}
	}
}

// Sessions returns all sessions, by room.
func (s *State) Sessions() iter.Seq[Session] {
	return func(yield func(Session) bool) {
		for _, t := range s.Tallies.Sorted() {
			for x := range s.OpenIn(t) {
				if !yield(x.Session()) {
					return
				}
			}
		}
	}
}

// SessionsIn returns the sessions of a room, by user.
func (s *State) SessionsIn(room event.RoomID) iter.Seq[Session] {
	return func(yield func(Session) bool) {
		s.OpenIn(s.Tallies.Get(room))(func(x *CompactSession) bool { return yield(x.Session()) })
	}
}

// SessionsOf returns the sessions of a user, by room.
func (s *State) SessionsOf(user event.Principal) iter.Seq[Session] {
	return func(yield func(Session) bool) {
		s.CompactSessionsOf(user)(func(x *CompactSession) bool { return s.Over(x) || yield(x.Session()) })
	}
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
	for x := range s.OpenIn(t) {
		if n := len(roster); n == 0 || roster[n-1].User != x.User {
			roster = append(roster, s.participant(r, x.User))
		}
	}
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
	x := s.FindSession(room, user, endpoint, node)
	return x != nil && x.Since < posted
}

// PeoplePresent returns the number of users who are in a room.
func (s *State) PeoplePresent() (n int) {
	var last event.Principal
	s.SessionIndex.Scan(func(x *CompactSession) bool {
		if x.User != last && !s.Over(x) {
			n, last = n+1, x.User
		}
		return true
	})
	return n
}
