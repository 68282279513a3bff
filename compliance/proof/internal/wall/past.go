package wall

// This file lets a check do without most events from before its period. Such a short check gets the earlier events
// that change access, and in place of all others a list of acts.

import (
	"cmp"
	"errors"
	"slices"

	"parley/log/event"
)

// Act stands for an event before the period. With a Node it began a session that is still open. Otherwise it says that
// somebody used a room, which can add to the lists of the report, but never changes the verdict.
type Act struct {
	Event    event.Offset    `json:"event"`
	By       event.Principal `json:"by"`
	Room     event.RoomID    `json:"room,omitempty"` // empty: a read through the admin API that could reach any room
	Node     event.NodeID    `json:"node,omitempty"`
	Endpoint event.Endpoint  `json:"endpoint,omitempty"`
}

// CompareActs is the order in which a check needs acts.
func CompareActs(a, b Act) int {
	return cmp.Or(cmp.Compare(a.Event, b.Event), cmp.Compare(a.Room, b.Room), cmp.Compare(a.Node, b.Node))
}

// ErrLateStart says that a short check may have missed events of its period.
var ErrLateStart = errors.New("the events must begin before the period")

// past is what a short check remembers.
type past struct {
	first event.Offset // from here on it gets all events
	acts  []Act        // that are still to come

	// turns has, for each address and room, the events after which a use can tell more than an earlier one.
	turns map[string][]event.Offset
}

// Shorten makes a new check a short one, which gets all events from first on. That event must be before the period.
func (c *Check) Shorten(first event.Offset, acts []Act) {
	c.past = &past{first: first, acts: acts, turns: map[string][]event.Offset{}}
}

// skipsTo reports whether a short check has not got the event before one.
func (c *Check) skipsTo(o event.Offset) bool { return c.past != nil && o > c.last+1 }

// recallBefore follows the acts before an event.
func (c *Check) recallBefore(e *event.Head) error {
	p := c.past
	if p == nil || e.Offset > p.first {
		return nil
	}
	if c.within {
		return ErrLateStart
	}
	for ; len(p.acts) > 0 && p.acts[0].Event < e.Offset; p.acts = p.acts[1:] {
		if c.recall(&p.acts[0]) {
			c.Recalled = append(c.Recalled, p.acts[0])
		}
	}
	return nil
}

// recall follows an act, and reports whether it has told anything new.
func (c *Check) recall(act *Act) bool {
	a, r := c.accounts[act.By], c.roomEver(act.Room)
	if a == nil || r == nil && (act.Room != "" || act.Node != "") {
		return false
	}
	if act.Node != "" {
		c.seat(session{r, a, act.Endpoint, act.Node}, true)
		return true
	}
	before := c.knownOf(a.person)
	a.use(r)
	c.noteLeaverUse(a, r, manner{})
	return c.knownOf(a.person) > before
}

// knownOf counts what the check remembers of somebody's uses of rooms.
func (c *Check) knownOf(p *person) int {
	facts := len(p.used)
	for _, d := range c.exam.departures[p] {
		if d.hasUsed {
			facts++
		}
	}
	return facts
}

// turn notes that an address or a room has got another owner or side.
func (c *Check) turn(name string) {
	if c.past != nil && c.last < c.past.first {
		c.past.turns[name] = append(c.past.turns[name], c.last)
	}
}

// EarlierUsers returns the addresses whose earlier uses of rooms can add to the report of a short check that has ended:
// those of people who came to a side in the period, or wrote to a side that they had left.
func (c *Check) EarlierUsers() (addresses []event.Principal) {
	for _, p := range c.movers {
		if slices.ContainsFunc(p.moves, func(m move) bool { return slices.Contains(sides[:], m.to) }) {
			addresses = append(addresses, p.addresses...)
		}
	}
	for p, departures := range c.exam.departures {
		if slices.ContainsFunc(departures, func(d *departure) bool { return d.wroteBack }) {
			addresses = append(addresses, p.addresses...)
		}
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

// Acts collects acts in any order. Of uses that tell the same, it keeps only the first.
type Acts struct {
	turns     map[string][]event.Offset
	wasExempt set[event.RoomID]
	sessions  []Act
	uses      map[sameUse]event.Offset
}

type sameUse struct {
	by                   event.Principal
	room                 event.RoomID
	ownerTurn, roomsTurn int
}

// NewActs returns a collection for a second run of a short check that has ended.
func (c *Check) NewActs() *Acts {
	x := &Acts{turns: c.past.turns, wasExempt: set[event.RoomID]{}, uses: map[sameUse]event.Offset{}}
	for _, s := range c.exemptions {
		x.wasExempt[s.room.id] = true
	}
	return x
}

// AddSession adds the join of a session that is still open.
func (x *Acts) AddSession(joined *event.Envelope) {
	if v, ok := joined.Event.(*event.Joined); ok {
		x.sessions = append(x.sessions, Act{joined.Offset, joined.By, joined.Room, joined.Node, v.Endpoint})
	}
}

// AddUses adds the uses of rooms that an event shows.
func (x *Acts) AddUses(e *event.Envelope) {
	rooms := roomsUsed(e)
	// A room can get its side while a session is open. But a session that ends with an exemption is no use of the room.
	if e.Kind() == event.KindParted && !x.wasExempt[e.Room] {
		rooms = []event.RoomID{e.Room}
	}
	for _, room := range rooms {
		use := sameUse{by: e.By, room: room}
		use.ownerTurn, _ = slices.BinarySearch(x.turns[string(e.By)], e.Offset)
		use.roomsTurn, _ = slices.BinarySearch(x.turns[string(room)], e.Offset)
		x.uses[use] = min(cmp.Or(x.uses[use], e.Offset), e.Offset)
	}
}

// Sorted returns the acts for Shorten.
func (x *Acts) Sorted() []Act {
	all := slices.Clone(x.sessions)
	for use, first := range x.uses {
		all = append(all, Act{Event: first, By: use.by, Room: use.room})
	}
	slices.SortFunc(all, CompareActs)
	return all
}

// roomsUsed returns the rooms whose content somebody may know by an event, as watch and watchAdministrators see it.
func roomsUsed(e *event.Envelope) []event.RoomID {
	switch v := e.Event.(type) {
	case *event.Joined, *event.Posted, *event.HistoryRead, *event.FileDownloaded, *event.Reacted, *event.Pinned:
		return []event.RoomID{e.Room}
	case *event.FileUploaded:
		if v.Endpoint != "" {
			return []event.RoomID{e.Room}
		}
	case *event.MessageSearched:
		return withHits(v.Rooms, v.Shown)
	case *event.MessagesShown:
		return withHits(nil, v.Shown)
	case *event.AdminRead:
		scope := v.Scope()
		if !passesContent(&scope) {
			return nil
		}
		if len(scope.Rooms) == 0 {
			return []event.RoomID{""}
		}
		return scope.Rooms
	}
	return nil
}

// writePast says what a short proof has of the time before its period, and what shows that it is true.
func (c *Check) writePast(t *text) {
	sessions := 0
	for _, act := range c.Recalled {
		if act.Node != "" {
			sessions++
		}
	}
	t.line("The proof has no messages. Of each event from event %d on, it tells who did what, when and in which room.",
		c.past.first)
	t.line("Of the time before, it has the changes of accounts, groups, rooms, policies and walls, and the")
	t.line("imports since the wall was set. The pool's index shows that none of these is missing.")
	t.line("Earlier joins, posts and reads were not checked. Only the pool's signature vouches for:")
	t.line("  the sessions that were open at the start (%d). If one is missing, and nobody leaves it in the", sessions)
	t.line("  period, the report does not show whether it stayed open across the wall;")
	t.line("  the earlier uses of rooms by people who changed sides (%d). The verdict does not depend on them.",
		len(c.Recalled)-sessions)
}
