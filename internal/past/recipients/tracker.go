package recipients

import (
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
)

// tracker notes when the people of a query are in the audience of each room. It does not need to see the messages: it
// checks the people again after each event that may have moved them.
type tracker struct {
	query   Query
	tenures map[event.Principal]event.Tenures // of the query, by address
	wanted  map[event.RoomID]bool             // empty: all rooms
	// handovers has the addresses that the people get or give up, by the time of that change.
	handovers map[event.Time][]event.Principal

	state  *chat.State // the replay folds each event after follow
	owners *logreplay.Addresses
	last   event.Offset // the event that follow had last
	lastAt event.Time   // its time, or just after it once a later event has come

	unchecked  map[place]bool // where something may have changed since the last check
	placements map[event.Principal]map[event.RoomID]placement
	rooms      map[event.RoomID]*roomRanges
}

// place is a person in a room. An empty field stands for all.
type place struct {
	user event.Principal
	room event.RoomID
}

// placement says of which messages of a room a person is a recipient.
type placement uint8

const (
	outside placement = iota
	inImportAudienceOnly
	inAudience
)

// roomRanges is what the people got of one room.
type roomRanges struct {
	live, importsOnly presence
	reads             []read
}

// presence collects the ranges in which at least one of the people had a placement.
type presence struct {
	people int
	since  event.Offset // the first event of the range that has not ended
	ranges []event.OffsetRange
}

func newTracker(q Query) *tracker {
	t := &tracker{
		query: q, tenures: map[event.Principal]event.Tenures{}, wanted: map[event.RoomID]bool{},
		unchecked: map[place]bool{}, placements: map[event.Principal]map[event.RoomID]placement{},
		rooms: map[event.RoomID]*roomRanges{}, handovers: map[event.Time][]event.Principal{},
	}
	for _, tenure := range q.People {
		t.tenures[tenure.Address] = append(t.tenures[tenure.Address], tenure)
		for _, at := range []event.Time{tenure.From - 1, tenure.To} {
			if at > 0 { // otherwise that end is open
				t.handovers[at] = append(t.handovers[at], tenure.Address)
			}
		}
	}
	for _, room := range q.Rooms {
		t.wanted[room] = true
	}
	return t
}

func (t *tracker) wants(room event.RoomID) bool { return len(t.wanted) == 0 || t.wanted[room] }

// tracks reports whether an address meant one of the people in the event with an offset and a time.
func (t *tracker) tracks(address event.Principal, offset event.Offset, at event.Time) bool {
	tenures := t.tenures[address]
	return tenures != nil && tenures.Has(address, t.owners.OwnerTime(address, offset, at))
}

func (t *tracker) room(id event.RoomID) *roomRanges {
	if t.rooms[id] == nil {
		t.rooms[id] = &roomRanges{}
	}
	return t.rooms[id]
}

func (t *tracker) begin(state *chat.State, owners *logreplay.Addresses) {
	t.state, t.owners = state, owners
	t.last, t.lastAt = state.Offset(), state.At()
	t.unchecked[place{}] = true
}

// follow takes an event before it is folded. Events that change no audience and mention nobody may be skipped.
func (t *tracker) follow(e *event.Envelope, c logreplay.Change, mentioned []event.Principal) {
	// An address means its new owner from one nanosecond after the change. A later event shows that this time has come.
	if e.At > t.lastAt {
		t.noteChange(logreplay.Change{People: t.handovers[t.lastAt]})
		t.lastAt++
	}
	somethingWritten := e.Offset > t.last+1 || e.Kind().Traits().Writes == event.Yes
	if somethingWritten && e.Offset >= t.query.First {
		t.check()
	}
	for _, user := range mentioned {
		if e.Offset >= t.query.First && t.wants(e.Room) && t.tracks(user, e.Offset, e.At) {
			live := &t.room(e.Room).live
			live.ranges = append(live.ranges, event.OffsetRange{First: e.Offset, Last: e.Offset})
		}
	}
	if c.Room == "" || t.wants(c.Room) {
		t.noteChange(c)
	}
	if e.Kind() == event.KindClockCorrected { // tracks goes by time, and may have answered for another owner
		t.unchecked[place{}] = true
	}
	t.last, t.lastAt = e.Offset, e.At
}

func (t *tracker) noteChange(c logreplay.Change) {
	if c.Everyone {
		t.unchecked[place{room: c.Room}] = true
	}
	for _, user := range c.People {
		if t.tenures[user] != nil {
			t.unchecked[place{user, c.Room}] = true
		}
	}
}

// end closes the ranges at the last event of the query.
func (t *tracker) end() {
	t.check()
	t.last = t.query.Last
	for user, rooms := range t.placements {
		for room := range rooms {
			t.move(user, room, outside)
		}
	}
}

// check brings the placements up to date. Changes count from the event after the last one.
func (t *tracker) check() {
	if len(t.unchecked) == 0 {
		return
	}
	if t.unchecked[place{}] {
		t.unchecked = map[place]bool{{}: true}
	}
	for p := range t.unchecked {
		if p.user != "" {
			t.checkPerson(p.user, p.room)
			continue
		}
		for user := range t.tenures {
			t.checkPerson(user, p.room)
		}
	}
	t.unchecked = map[place]bool{}
}

// checkPerson checks one room of a person, or with "" all rooms.
func (t *tracker) checkPerson(user event.Principal, only event.RoomID) {
	rooms := []event.RoomID{only}
	if only == "" {
		rooms = slices.AppendSeq(t.state.RoomsWithAudience(user), maps.Keys(t.placements[user]))
	}
	tracked := t.tracks(user, t.last+1, t.lastAt)
	for _, room := range rooms {
		switch {
		case !tracked || !t.wants(room) || !t.state.InImportAudience(room, user):
			t.move(user, room, outside)
		case t.state.InAudience(room, user):
			t.move(user, room, inAudience)
		default:
			t.move(user, room, inImportAudienceOnly)
		}
	}
}

func (t *tracker) move(user event.Principal, id event.RoomID, to placement) {
	from := t.placements[user][id]
	if from == to {
		return
	}
	room := t.room(id)
	if from != outside {
		room.presenceOf(from).leave(t.last)
		delete(t.placements[user], id)
	}
	if to != outside {
		room.presenceOf(to).enter(max(t.last+1, t.query.First))
		if t.placements[user] == nil {
			t.placements[user] = map[event.RoomID]placement{}
		}
		t.placements[user][id] = to
	}
}

func (r *roomRanges) presenceOf(p placement) *presence {
	if p == inAudience {
		return &r.live
	}
	return &r.importsOnly
}

func (p *presence) enter(from event.Offset) {
	if p.people == 0 {
		p.since = from
	}
	p.people++
}

func (p *presence) leave(after event.Offset) {
	p.people--
	if p.people == 0 {
		p.ranges = append(p.ranges, event.OffsetRange{First: p.since, Last: after})
	}
}

// noteRead notes the messages that an event shows to one of the people. It ignores all other events.
func (t *tracker) noteRead(e *event.Envelope) {
	if !t.tracks(e.By, e.Offset, e.At) {
		return
	}
	add := func(id event.RoomID, ids idRange) {
		if t.wants(id) && ids.last != 0 {
			t.room(id).reads = append(t.room(id).reads, read{e.Offset, ids})
		}
	}
	switch v := e.Event.(type) {
	case *event.HistoryRead:
		add(e.Room, idRange{v.First, v.Last})
	case *event.MessageSearched:
		for _, hit := range v.Shown {
			add(hit.Room, idRange{hit.MessageID, hit.MessageID})
		}
	}
}

// noteImportedReactions notes an imported message to which one of the people had reacted, and which they had so read.
func (t *tracker) noteImportedReactions(e *event.Envelope) {
	imported, ok := e.Event.(*event.MessageImported)
	if !ok || !t.wants(e.Room) {
		return
	}
	isTracked := func(by event.Principal) bool { return t.tenures[by].Has(by, imported.PostedAt) }
	isTheirs := func(r event.Reaction) bool { return slices.ContainsFunc(r.By, isTracked) }
	if slices.ContainsFunc(imported.Reactions, isTheirs) {
		live := &t.room(e.Room).live
		live.ranges = append(live.ranges, event.OffsetRange{First: e.Offset, Last: e.Offset})
	}
}
