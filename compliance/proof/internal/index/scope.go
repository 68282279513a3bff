package index

import (
	"maps"
	"slices"

	"parley/log/event"
)

// Scope is what a case says that it selects. The fields are those of proof.json.
type Scope struct {
	First, Last event.Offset
	Marker      event.Offset // of the root; it is after Last
	Period      event.Period
	ByPosting   bool

	Rooms, Withheld []event.RoomID
	People          []event.Principal
	During          event.Tenures

	WithConversations bool
	Conversations     []event.RoomID
	Received          map[event.RoomID]event.OffsetRanges

	RoomRanges map[event.RoomID]event.OffsetRanges // of the rooms that are selected only in part

	// OmitsKind reports whether the case may lack events of a kind, wherever they are.
	OmitsKind func(event.Kind) bool
	// OmitsAct is OmitsKind for the events that the case would select only because one of its people caused them.
	OmitsAct func(event.Kind) bool
}

// The types of subjects.
const (
	poolType = iota + 1
	roomType
	addressType
	accessType
	supervisionType
)

// The numbers of lists.
const (
	allEvents = iota + 1
	nodeEvents
	roomContent
	roomOther
	acts
	authored
	directContent
	accessChanges
	imports
	settings
	reports
	verdicts
)

var listsOf = map[byte][]byte{
	poolType:        {allEvents, nodeEvents},
	roomType:        {roomContent, roomOther},
	addressType:     {acts, authored, directContent},
	accessType:      {accessChanges, imports},
	supervisionType: {settings, reports, verdicts},
}

// region reports whether a selected event can be within some bounds.
type region func(bounds) bool

// subject says what the proof for a subject must show.
type subject struct {
	typ    byte
	name   string
	lists  map[byte]region // that must be opened
	secret bool
}

func (s subject) String() string {
	switch s.typ {
	case poolType:
		return "the pool"
	case accessType:
		return "the access to rooms"
	case supervisionType:
		return "supervision " + s.name
	case roomType:
		return "room " + s.name
	}
	return s.name
}

// subjects returns the subjects in the order of their proofs. Rooms are first, because the others need their secrets.
func (s *Scope) subjects() (all []subject) {
	rooms := slices.Concat(s.Rooms, s.Withheld, s.Conversations, slices.Collect(maps.Keys(s.Received)))
	slices.Sort(rooms)
	for _, id := range slices.Compact(rooms) {
		if room := s.room(id); room.secret || len(room.lists) > 0 {
			all = append(all, room)
		}
	}
	for _, address := range s.People {
		all = append(all, s.address(address))
	}
	pool := subject{typ: poolType, lists: map[byte]region{allEvents: s.inPeriod}}
	if len(s.Rooms)+len(s.People) > 0 {
		pool.lists = map[byte]region{allEvents: func(bounds) bool { return false }, nodeEvents: s.inPeriod}
	}
	return append(all, pool)
}

func (s *Scope) room(id event.RoomID) subject {
	room := subject{typ: roomType, name: string(id)}
	selected := s.inPeriod
	if ranges, isBounded := s.RoomRanges[id]; isBounded {
		inRanges := overlapping(ranges)
		selected = func(b bounds) bool { return inRanges(b) && s.inPeriod(b) }
	}
	switch {
	case slices.Contains(s.Withheld, id):
		room.secret = len(s.Rooms) == 0
		return room
	case len(s.People) == 0:
		room.lists = map[byte]region{roomContent: selected, roomOther: selected}
	case slices.Contains(s.Conversations, id):
		room.lists = map[byte]region{roomContent: selected}
	case len(s.Received[id]) > 0:
		received := overlapping(s.Received[id])
		room.lists = map[byte]region{roomContent: func(b bounds) bool { return received(b) && selected(b) }}
	}
	room.secret = len(s.People) > 0 && slices.Contains(s.Rooms, id)
	return room
}

func (s *Scope) address(address event.Principal) subject {
	lists := map[byte]region{
		acts: func(b bounds) bool {
			importedThen := s.ByPosting && s.inRange(b) && b.at.overlaps(s.Period.Since, s.Period.Until)
			return (importedThen || s.inPeriod(b)) && s.had(address, b.at)
		},
		authored: func(b bounds) bool { return s.inPeriod(b) && s.had(address, b.posted) },
	}
	if s.WithConversations {
		lists[directContent] = s.inPeriod
	}
	return subject{typ: addressType, name: string(address), lists: lists}
}

func (s *Scope) inRange(b bounds) bool { return b.last >= s.First && b.first <= s.Last }

// inPeriod is the region of the case's period. A message of that period that was imported after Last is in it too, so
// a case cannot leave one out by ending early.
func (s *Scope) inPeriod(b bounds) bool {
	postedThen := b.last >= s.First && b.first < s.Marker && b.posted.overlaps(s.Period.Since, s.Period.Until)
	if s.ByPosting {
		return postedThen
	}
	return s.inRange(b) || postedThen && b.last > s.Last
}

// had reports whether one of the people had an address at one of some times.
func (s *Scope) had(address event.Principal, when times) bool {
	return len(s.During) == 0 || slices.ContainsFunc(s.During, func(t event.Tenure) bool {
		return t.Address == address && when.overlaps(t.From, t.To)
	})
}
