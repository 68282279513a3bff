package recipients

import (
	"slices"

	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
)

// maxPending is the number of people whom Audiences checks again one by one. Beyond that it lists a room anew.
const maxPending = 256

// Audiences is chat.State.Audience for a reader who goes through the log. It lists each room once, and afterwards
// checks only the people whom an event concerned. The zero value is ready to use.
type Audiences struct {
	rooms map[event.RoomID]*audience
	// anywhere has the people whose place in any room may have changed, in the order of the events.
	anywhere []event.Principal
}

type audience struct {
	live, imported list
}

// list is an audience that may be outdated.
type list struct {
	known   bool
	people  []event.Principal // never changed in place
	pending []event.Principal // who must be checked again
	checked int               // how many of Audiences.anywhere were checked
}

// Follow takes the next event of the log, whether or not the reader wants that event. before is the state before it.
func (a *Audiences) Follow(before *chat.State, e *event.Envelope) {
	if len(a.rooms) == 0 {
		return
	}
	c := logreplay.AudienceChange(before, e)
	room := a.rooms[c.Room]
	switch {
	case c.Room == "" && c.Everyone:
		*a = Audiences{}
	case c.Room == "":
		a.anywhere = append(a.anywhere, c.People...)
	case room == nil:
	case c.Everyone:
		delete(a.rooms, c.Room)
	default:
		room.live.note(c.People)
		room.imported.note(c.People)
	}
}

func (l *list) note(people []event.Principal) {
	if l.known {
		l.pending = append(l.pending, people...)
	}
	if len(l.pending) > maxPending {
		*l = list{}
	}
}

// Of returns the audience for an event in a room, ascending. The recipients are these people and
// chat.State.MentionedOutsiders. before is the state before the event, and Follow has had all events up to there.
//
// The caller must not change the result. As long as the audience stays the same, Of mostly returns the same slice, so
// Same is quick.
func (a *Audiences) Of(before *chat.State, e *event.Envelope) []event.Principal {
	room := a.rooms[e.Room]
	if room == nil {
		room = &audience{}
		if a.rooms == nil {
			a.rooms = map[event.RoomID]*audience{}
		}
		a.rooms[e.Room] = room
	}
	l, all, has := &room.live, before.Audience, before.InAudience
	if e.Kind() == event.KindMessageImported {
		l, all, has = &room.imported, before.ImportAudience, before.InImportAudience
	}
	if unchecked := a.anywhere[l.checked:]; !l.known || len(unchecked) > maxPending {
		l.people = all(e.Room)
	} else {
		for _, user := range slices.Concat(l.pending, unchecked) {
			l.set(user, has(e.Room, user))
		}
	}
	l.known, l.pending, l.checked = true, nil, len(a.anywhere)
	return l.people
}

func (l *list) set(user event.Principal, belongs bool) {
	at, listed := slices.BinarySearch(l.people, user)
	if belongs && !listed {
		l.people = slices.Concat(l.people[:at], []event.Principal{user}, l.people[at:])
	} else if listed && !belongs {
		l.people = slices.Concat(l.people[:at], l.people[at+1:])
	}
}

// Same reports whether two results of Audiences.Of have the same people.
func Same(a, b []event.Principal) bool {
	if len(a) != len(b) {
		return false
	}
	return len(a) == 0 || &a[0] == &b[0] || slices.Equal(a, b)
}
