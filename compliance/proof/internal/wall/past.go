package wall

// This file lets a check do without most events from before its period. Such a short check gets the earlier events
// that change access, and in place of all others a list of acts.

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"parley/log/event"
)

// Act stands for an event before the period. With a Node it began a session that is still open. Otherwise it says that
// somebody used a room, or that their session in it ended. That can add to the lists of the report, but never changes
// the verdict.
type Act struct {
	Event    event.Offset    `json:"event"`
	By       event.Principal `json:"by"`
	Room     event.RoomID    `json:"room,omitempty"` // empty: a read through the admin API that could reach any room
	Node     event.NodeID    `json:"node,omitempty"`
	Endpoint event.Endpoint  `json:"endpoint,omitempty"`
	Ended    event.Time      `json:"ended,omitempty"` // the time of the event, if it ended a session
}

// CompareActs is the order in which a check needs acts.
func CompareActs(a, b Act) int {
	return cmp.Or(cmp.Compare(a.Event, b.Event), cmp.Compare(a.Room, b.Room), cmp.Compare(a.Node, b.Node),
		cmp.Compare(a.By, b.By))
}

// ErrLateStart says that a short check may have missed events of its period.
var ErrLateStart = errors.New("the events must begin before the period")

// past is what a short check remembers.
type past struct {
	first event.Offset // from here on it gets all events
	acts  []Act        // that are still to come
	at    event.Time   // of the last event, by its own clock

	// turns has, for each address and room, the events after which a use can tell more than an earlier one.
	turns map[string][]event.Offset
}

// Shorten makes a new check a short one, which gets all events from first on. That event must be before the period.
func (c *Check) Shorten(first event.Offset, acts []Act) {
	c.past = &past{first: first, acts: acts, turns: map[string][]event.Offset{}}
}

// skipsTo reports whether a short check has not got the event before one.
func (c *Check) skipsTo(o event.Offset) bool { return c.past != nil && o > c.last+1 }

// recallEndsOfDecision follows the ends of sessions before an event that have the time of the last one. A check of all
// events sees them before it has settled the decision that caused them, such as somebody's return to a side. They may
// also be of a later decision with the same time, so recallBefore follows them again.
func (c *Check) recallEndsOfDecision(next event.Offset, nextAt event.Time) {
	p := c.past
	if p == nil {
		return
	}
	for i := 0; i < len(p.acts) && p.acts[i].Event < next; i++ {
		if act := &p.acts[i]; act.Ended != 0 && act.Ended == p.at && c.recall(act) {
			c.Recalled = append(c.Recalled, *act)
		}
	}
	p.at = nextAt
}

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
	if e.Offset == p.first { // an end can have told something twice
		slices.SortFunc(c.Recalled, CompareActs)
		c.Recalled = slices.Compact(c.Recalled)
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
	if act.Ended == 0 { // as in seat
		a.use(r)
	}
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
	turns    map[string][]event.Offset
	sessions []Act
	uses     map[sameUse]Act
}

type sameUse struct {
	by                   event.Principal
	room                 event.RoomID
	ownerTurn, roomsTurn int
	isEnd                bool
}

// NewActs returns a collection for a second run of a short check that has ended.
func (c *Check) NewActs() *Acts {
	return &Acts{turns: c.past.turns, uses: map[sameUse]Act{}}
}

// AddSession adds the join of a session that is still open.
func (x *Acts) AddSession(joined *event.Envelope) {
	if v, ok := joined.Event.(*event.Joined); ok {
		x.sessions = append(x.sessions,
			Act{Event: joined.Offset, By: joined.By, Room: joined.Room, Node: joined.Node, Endpoint: v.Endpoint})
	}
}

// AddUses adds the uses of rooms that an event shows. The end of a session counts, because its room can have got a side
// since the join.
func (x *Acts) AddUses(e *event.Envelope) {
	if e.Kind() == event.KindParted {
		x.addUse(Act{Event: e.Offset, By: e.By, Room: e.Room, Ended: e.At})
	}
	for _, room := range roomsUsed(e) {
		x.addUse(Act{Event: e.Offset, By: e.By, Room: room})
	}
}

func (x *Acts) addUse(act Act) {
	use := sameUse{by: act.By, room: act.Room, isEnd: act.Ended != 0}
	use.ownerTurn, _ = slices.BinarySearch(x.turns[string(act.By)], act.Event)
	use.roomsTurn, _ = slices.BinarySearch(x.turns[string(act.Room)], act.Event)
	if first, known := x.uses[use]; !known || act.Event < first.Event {
		x.uses[use] = act
	}
}

// Sorted returns the acts for Shorten.
func (x *Acts) Sorted() []Act {
	all := slices.AppendSeq(slices.Clone(x.sessions), maps.Values(x.uses))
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
		return withExcerpts(withHits(nil, v.Shown), v.Excerpts)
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

// recalledSessions counts the sessions among the acts that the report depends on.
func (c *Check) recalledSessions() (sessions int) {
	for _, act := range c.Recalled {
		if act.Node != "" {
			sessions++
		}
	}
	return sessions
}
