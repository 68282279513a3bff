package contents

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/text/stablequote"
	"parley/log/event"
)

// Scene knows the names of rooms and people, and who was in which room, after the last event that it followed.
type Scene struct {
	domain, pool string
	people       map[event.Principal]event.UserInfo
	rooms        map[event.RoomID]event.RoomInfo
	categories   map[event.CategoryID]event.CategoryInfo
	sessions     map[session]event.Incarnation
	removed      map[string]string // last names of rooms and categories that do not exist at the moment, by GUID
}

// session is the presence of a user in a room on one device.
type session struct {
	room     event.RoomID
	user     event.Principal
	endpoint event.Endpoint
	node     event.NodeID
}

// NewScene returns the scene before the first event of a pool.
func NewScene() *Scene {
	return &Scene{people: map[event.Principal]event.UserInfo{}, rooms: map[event.RoomID]event.RoomInfo{},
		categories: map[event.CategoryID]event.CategoryInfo{}, sessions: map[session]event.Incarnation{}, removed: map[string]string{}}
}

// Follow applies an event.
func (s *Scene) Follow(e *event.Head) {
	switch v := e.Event.(type) {
	case *event.PoolFormed:
		s.domain, s.pool = v.Domain, v.PoolURI
	case *event.UserCreated:
		s.people[v.User] = v.Info
	case *event.UserChanged:
		s.people[v.User] = v.Info
	case *event.UserRenamed:
		delete(s.people, v.User)
		s.people[v.To] = v.Info
	case *event.UserRemoved:
		delete(s.people, v.User)
	case *event.RoomCreated:
		s.rooms[e.Room] = v.Info
	case *event.RoomChanged:
		s.rooms[e.Room] = v.Info
	case *event.RoomRemoved:
		s.removed[string(e.Room)] = v.Name
		delete(s.rooms, e.Room)
	case *event.CategoryCreated:
		s.categories[v.Category] = v.Info
	case *event.CategoryChanged:
		s.categories[v.Category] = v.Info
	case *event.CategoryRemoved:
		s.removed[string(v.Category)] = s.categories[v.Category].Name
		delete(s.categories, v.Category)
	case *event.Joined:
		s.sessions[session{e.Room, e.By, v.Endpoint, e.Node}] = v.Incarnation
	case *event.Parted:
		delete(s.sessions, session{e.Room, e.By, v.Endpoint, e.Node})
	case *event.NodeLost, *event.NodeStarted:
		for x := range s.sessions {
			if x.node == e.Node {
				delete(s.sessions, x)
			}
		}
	}
}

// IsGuest reports whether the account with an address is that of a guest.
func (s *Scene) IsGuest(user event.Principal) bool { return s.people[user].GuestUntil != 0 }

// Name takes the name of a room from an event that is not followed, because it is later. Archives do not have this name.
func (s *Scene) Name(e *event.Head) {
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		s.removed[string(e.Room)] = v.Info.Name
	case *event.RoomChanged:
		s.removed[string(e.Room)] = v.Info.Name
	case *event.RoomRemoved:
		s.removed[string(e.Room)] = v.Name
	}
}

// cutOff returns the sessions that the loss or the restart of a node ends, by room, user and device.
func (s *Scene) cutOff(e *event.Head) (out []session) {
	var before event.Incarnation // sessions of earlier incarnations end
	switch v := e.Event.(type) {
	case *event.NodeLost:
		before = v.Incarnation + 1
	case *event.NodeStarted:
		before = v.Incarnation
	default:
		return nil
	}
	for x, i := range s.sessions {
		if x.node == e.Node && i < before {
			out = append(out, x)
		}
	}
	slices.SortFunc(out, func(a, b session) int {
		return cmp.Or(cmp.Compare(a.room, b.room), cmp.Compare(a.user, b.user), cmp.Compare(a.endpoint, b.endpoint))
	})
	return out
}

// person is a principal with the names at the time of an event.
type person struct {
	event.UserInfo
	by       event.Principal
	name     string // the address if the account has no display name
	internal bool
}

func (s *Scene) person(p event.Principal) person { return s.personWith(p, s.people[p]) }

// author returns the author of an imported message.
func (s *Scene) author(v *event.MessageImported) person {
	if v.Former || v.AuthorName != "" {
		return s.personWith(v.Author, event.UserInfo{DisplayName: v.AuthorName})
	}
	return s.person(v.Author)
}

func (s *Scene) personWith(p event.Principal, u event.UserInfo) person {
	return person{u, p, cmp.Or(u.DisplayName, p.Address()), !strings.HasPrefix(string(p), "sip:") || strings.HasSuffix(string(p), "@"+s.domain)}
}

// email returns the address for mail.
func (p *person) email() string { return cmp.Or(p.Email, p.by.Address()) }

// place is a room with the names at the time of an event.
type place struct {
	event.RoomInfo
	id                  event.RoomID
	uri, name, category string
	logged              bool
}

func (s *Scene) place(id event.RoomID) place { return s.placeWith(id, s.rooms[id]) }

func (s *Scene) placeWith(id event.RoomID, r event.RoomInfo) place {
	if id == "" {
		id, r.Name = event.ProfilesID, event.ProfilesName
	}
	g := s.categories[r.Category]
	uri := "ma-chan://" + s.domain + "/" + string(id)
	return place{r, id, uri, cmp.Or(r.Name, uri), g.Name, g.ChatHistory}
}

// Room returns the last name of a room, also of a removed one. It is "" if it is not known.
func (s *Scene) Room(id event.RoomID) string { return cmp.Or(s.rooms[id].Name, s.removed[string(id)]) }

func (s *Scene) category(id event.CategoryID) string {
	return cmp.Or(s.categories[id].Name, s.removed[string(id)])
}

// Selection says which events an archive has. An empty list selects all.
type Selection struct {
	Rooms      []event.RoomID     // events in these rooms,
	Categories []event.CategoryID // or in rooms that were in these categories
	Kinds      []string           // only these kinds
	People     []event.Principal  // only what they did, wrote or imported
	During     event.Tenures      // if not empty: only while they had these addresses
	Period     *event.Period      // only events of this time, which for an imported message is that of its posting; nil: all

	Conversations []event.RoomID // ascending: rooms in which what is Written is selected, also if others wrote it
	// Received has the ranges of other rooms in which that is so.
	Received map[event.RoomID]event.OffsetRanges

	Withheld []event.RoomID // rooms that a case leaves out, even if it selects them

	WithoutMatches bool     // no events that can reveal a content policy or its matches
	OmittedKinds   []string // further kinds that a case leaves out

	ByAuthor   bool                                // People does not select an imported message by its importer
	RoomRanges map[event.RoomID]event.OffsetRanges // of those of Rooms that are selected only in part
}

// IsOutOfRange reports whether an event is in a room, or searches one, outside the ranges in which it is selected.
func (x *Selection) IsOutOfRange(e *event.Head) bool {
	isOutside := func(room event.RoomID) bool {
		ranges, isBounded := x.RoomRanges[room]
		return isBounded && !ranges.Has(e.Offset)
	}
	if search, ok := e.Event.(*event.MessageSearched); ok {
		return slices.ContainsFunc(search.Rooms, isOutside)
	}
	return isOutside(e.Room)
}

// Written reports whether an event puts something before the readers of a room: a message, a file, a reaction, a pin
// or another text.
func Written(e event.Event) bool {
	switch e.(type) {
	case *event.Posted, *event.MessageImported, *event.FileUploaded, *event.Reacted, *event.Pinned:
		return true
	}
	return isRoomText(e)
}

// received reports whether an event was written in one of the Conversations, or in a range of Received.
func (x *Selection) received(e *event.Head) bool {
	_, listed := slices.BinarySearch(x.Conversations, e.Room)
	return (listed || x.Received[e.Room].Has(e.Offset)) && Written(e.Event)
}

// Equal reports whether two selections are the same. Names do not matter.
func (x *Selection) Equal(y *Selection) bool {
	return slices.Equal(x.Rooms, y.Rooms) && slices.Equal(x.Categories, y.Categories) && slices.Equal(x.Kinds, y.Kinds) && slices.Equal(x.People, y.People) &&
		slices.Equal(x.During, y.During) && slices.Equal(x.Conversations, y.Conversations) &&
		maps.EqualFunc(x.Received, y.Received, slices.Equal)
}

// called returns a name with the id, or the id alone if the name is not known.
func called(name, id string) string {
	if name == "" {
		return id
	}
	return fmt.Sprintf("%s (%s)", stablequote.Quote(name), id)
}

// Describe says in words what is selected, with the names of the moment; "": everything.
func (x *Selection) Describe(s *Scene) string {
	var where, out []string
	for _, id := range x.Rooms {
		where = append(where, "room "+called(s.Room(id), string(id)))
	}
	for _, id := range x.Categories {
		where = append(where, "category "+called(s.category(id), string(id)))
	}
	if len(where) > 0 {
		out = append(out, strings.Join(where, " or "))
	}
	if len(x.Kinds) > 0 {
		out = append(out, "events of the kinds "+strings.Join(x.Kinds, ", "))
	}
	if len(x.People) > 0 {
		var who []string
		for _, p := range x.People {
			if p.Parked() && slices.Contains(x.People, p.Unparked()) {
				who = append(who, "an imported or earlier account of "+p.Unparked().Address()+x.periods(p))
				continue
			}
			who = append(who, p.Address()+x.periods(p))
		}
		by := "by " + strings.Join(who, " or ")
		if n := len(x.Conversations); n > 0 {
			by += fmt.Sprintf(", or written by others in their direct conversations (%d)", n)
		}
		if n := len(x.Received); n > 0 {
			by += fmt.Sprintf(", or received or read by them in rooms (%d)", n)
		}
		out = append(out, by)
	}
	return strings.Join(out, " and only ")
}

// periods says in words when an address is selected; "": always.
func (x *Selection) periods(p event.Principal) string {
	var all []string
	for _, t := range x.During {
		switch {
		case t.Address != p:
		case t.Always():
			return ""
		case t.From == 0:
			all = append(all, "until "+t.To.String())
		case t.To == 0:
			all = append(all, "from "+t.From.String())
		default:
			all = append(all, "from "+t.From.String()+" until "+t.To.String())
		}
	}
	if len(x.During) == 0 {
		return ""
	}
	return " (" + cmp.Or(strings.Join(all, ", and "), "never") + ")"
}

func (x *Selection) anywhere() bool { return len(x.Rooms)+len(x.Categories) == 0 }

func (x *Selection) room(s *Scene, id event.RoomID) bool {
	r, known := s.rooms[id]
	return x.anywhere() || slices.Contains(x.Rooms, id) || known && slices.Contains(x.Categories, r.Category)
}

func (x *Selection) kind(k event.Kind) bool {
	return len(x.Kinds) == 0 || slices.Contains(x.Kinds, k.String())
}

// cutOff returns the selected sessions that the loss or the restart of a node ends.
func (x *Selection) cutOff(s *Scene, e *event.Head) []session {
	return slices.DeleteFunc(s.cutOff(e), func(y session) bool {
		return !x.shows(s, y.room) || !x.person(y.user, e.At)
	})
}

func (x *Selection) person(p event.Principal, at event.Time) bool {
	return len(x.People) == 0 || slices.Contains(x.People, p) && x.During.Allows(p, at)
}

// has reports whether the archive has an event. s is the scene before it.
func (x *Selection) has(s *Scene, e *event.Head) bool {
	if x.WithoutMatches && canRevealMatches(e.Event) || slices.Contains(x.OmittedKinds, e.Kind().String()) {
		return false
	}
	actorCounts := !x.ByAuthor || e.Kind() != event.KindMessageImported
	if x.Period != nil && !x.Period.Has(&e.Envelope, actorCounts && slices.Contains(x.People, e.By)) {
		return false
	}
	if x.IsOutOfRange(e) {
		return false
	}
	kind := x.kind(e.Kind()) || x.kind(e.StoredKind()) ||
		event.IsFlaggedPost(e.Event) && x.anywhere() && x.kind(event.KindContentMatched)
	switch e.Event.(type) {
	case *event.NodeLost, *event.NodeStarted: // they end sessions, which counts as parted
		return kind && x.anywhere() && len(x.People) == 0 || (kind || x.kind(event.KindParted)) && len(x.cutOff(s, e)) > 0
	}
	m, isMessage := event.MessageOf(&e.Envelope)
	byActor := actorCounts && x.person(e.By, e.At)
	if !byActor && (!isMessage || !x.person(m.By, m.At)) && !x.received(e) {
		return false
	}
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		return kind && (x.anywhere() || slices.Contains(x.Rooms, e.Room) || slices.Contains(x.Categories, v.Info.Category))
	case *event.CategoryCreated:
		return kind && (x.anywhere() || slices.Contains(x.Categories, v.Category))
	case *event.CategoryChanged:
		return kind && (x.anywhere() || slices.Contains(x.Categories, v.Category))
	case *event.CategoryRemoved:
		return kind && (x.anywhere() || slices.Contains(x.Categories, v.Category))
	case *event.MessageSearched:
		return kind && (x.anywhere() || slices.ContainsFunc(v.Rooms, func(r event.RoomID) bool { return x.room(s, r) }))
	}
	return kind && (x.anywhere() || e.Room != "" && x.room(s, e.Room))
}
