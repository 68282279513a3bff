package mentions

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
)

// Query selects mentions of one user, so that a reader need not load all that the user ever had.
type Query struct {
	Rooms   []event.RoomID            // nil: all rooms
	PerRoom int                       // only the newest so many of each room are returned
	Window  func(event.RoomID) Window // nil: all messages

	Personal bool // leaves out the calls to everybody in a room
	ByName   bool // leaves out those calls and the mentions of groups

	Listable []event.RoomID // the result of chat.State.Listable for the user, if the caller has it already

	ExpiredUpTo func(event.RoomID) event.Time // Newest leaves out the messages up to this time; nil: none
}

// Window selects messages of one room by their ids.
type Window struct {
	First, Last uint64               // both included
	Accept      func(id uint64) bool // nil: all ids from First to Last
}

// UnseenWindow selects the messages of a room that are unread or were skipped.
func UnseenWindow(st *chat.State, r *chat.Room, user event.Principal) Window {
	if !st.Rights(r.ID, user).ReadHistory {
		return Window{}
	}
	mark := st.Mark(user, r.ID)
	if !mark.Opened || mark.Standing == event.StandingVisitor {
		mark.Read = max(mark.Read, chat.BeforeAccess(st, r.ID, user))
	} else if st.Listed(r, user) {
		mark.Read = st.ReadUpTo(r, user)
	}
	window := Window{First: mark.Read + 1, Last: r.LastMessage}
	if len(mark.Skipped) > 0 {
		window.First = min(window.First, slices.Min(mark.Skipped))
	}
	window.Accept = func(id uint64) bool { return !mark.HasSeen(id) }
	return window
}

func (q *Query) window(room event.RoomID) Window {
	if q.Window == nil {
		return Window{Last: math.MaxUint64}
	}
	return q.Window(room)
}

func (w Window) contains(id uint64) bool {
	return id >= w.First && id <= w.Last && (w.Accept == nil || w.Accept(id))
}

// Found contains the ids of messages by room, ascending.
type Found map[event.RoomID][]uint64

// add inserts an id, and drops the oldest one if the room then has more than limit.
func (f Found) add(room event.RoomID, id uint64, limit int) {
	ids := f[room]
	i, known := slices.BinarySearch(ids, id)
	if known {
		return
	}
	ids = slices.Insert(ids, i, id)
	f[room] = ids[max(0, len(ids)-limit):]
}

// Filter answers the query from a source that can only visit all mentions of the user.
func (q *Query) Filter(each func(visit func(event.RoomID, uint64) bool) error) (Found, error) {
	found := Found{}
	err := each(func(room event.RoomID, id uint64) bool {
		if (q.Rooms == nil || slices.Contains(q.Rooms, room)) && q.window(room).contains(id) {
			found.add(room, id, q.PerRoom)
		}
		return true
	})
	return found, err
}

// Newest returns the messages that mention a user: by name, as one of a group, or with @here. The members of groups
// and rooms are those in st. What was said to a group before the user got access to the room does not count.
// With an error it returns what it has found so far.
func (m *Mentions) Newest(st *chat.State, user event.Principal, q Query) (Found, error) {
	rows := m.rows.Load()
	if rows == nil {
		return nil, ErrNotRunning
	}
	s := &search{Query: q, rows: *rows, state: st, user: user, person: st.People().Find(user), found: Found{}}
	for _, address := range s.person.Addresses() {
		if err := s.eachRoom(address, s.byName); err != nil {
			return s.found, err
		}
	}
	if q.ByName {
		return s.found, nil
	}
	known := m.calls.Load()
	groups := called(known, known.groups, func() []event.Principal { return st.Directory().Containing(user) })
	for _, group := range groups {
		if err := s.eachRoom(group, s.byGroup); err != nil {
			return s.found, err
		}
	}
	if q.Personal {
		return s.found, nil
	}
	rooms := called(known, known.rooms, func() []event.RoomID {
		if q.Listable != nil {
			return q.Listable
		}
		return st.Listable(user)
	})
	for _, room := range rooms {
		if q.Rooms != nil && !slices.Contains(q.Rooms, room) {
			continue
		}
		if err := s.byGroup(spans.Here, room); err != nil {
			return s.found, err
		}
	}
	return s.found, nil
}

// search is one call of Newest.
type search struct {
	Query
	rows   projections.Reader
	state  *chat.State
	user   event.Principal
	person event.Tenures
	found  Found
}

// eachRoom calls read for the rooms of the query, or else for each room in which a name was mentioned.
func (s *search) eachRoom(name event.Principal, read func(event.Principal, event.RoomID) error) error {
	if s.Rooms != nil {
		var err error
		for _, room := range s.Rooms {
			err = errors.Join(err, read(name, room))
		}
		return err
	}
	return eachPart(s.rows, namePrefix(name), func(room string) error { return read(name, event.RoomID(room)) })
}

// namePrefix returns how the keys of a name's mentions begin. The room follows.
func namePrefix(name event.Principal) []byte {
	return slices.Concat([]byte{rowName}, []byte(name), []byte{0})
}

// byName finds the mentions of an address from the time when it was the user's.
func (s *search) byName(address event.Principal, room event.RoomID) error {
	return s.scan(address, room, s.window(room), func(_ event.Principal, at event.Time) bool {
		return s.person.Has(address, at)
	})
}

// byGroup finds the mentions of a group, or of everybody in the room, that others have written.
func (s *search) byGroup(group event.Principal, room event.RoomID) error {
	window := s.window(room)
	if window.First > window.Last || !s.state.Reaches(spans.Here, room, s.user) {
		return nil
	}
	window.First = max(window.First, s.state.Earlier(room, s.user)+1)
	return s.scan(group, room, window, func(author event.Principal, at event.Time) bool {
		return !s.person.Has(author, at)
	})
}

// scan adds the newest mentions of a name in a window of a room for which counts returns true.
func (s *search) scan(name event.Principal, room event.RoomID, window Window,
	counts func(author event.Principal, at event.Time) bool) error {
	if window.First > window.Last {
		return nil
	}
	scan, remaining := s.rows.Scan, math.MaxInt
	if back, ok := s.rows.(projections.BackReader); ok {
		scan, remaining = back.ScanBack, s.PerRoom
	}
	expiredUpTo := event.Time(math.MinInt64)
	if s.ExpiredUpTo != nil {
		expiredUpTo = s.ExpiredUpTo(room)
	}
	first, end := nameKey(name, room, window.First), append(nameKey(name, room, window.Last), 0)
	return scan(first, end, func(key, value []byte) bool {
		id := binary.BigEndian.Uint64(key[len(key)-8:])
		if len(value) < 8 || !window.contains(id) {
			return true
		}
		at := event.Time(binary.BigEndian.Uint64(value))
		if at > expiredUpTo && counts(event.Principal(value[8:]), at) {
			s.found.add(room, id, s.PerRoom)
			remaining--
		}
		return remaining > 0
	})
}
