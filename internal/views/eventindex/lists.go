package eventindex

import (
	"slices"
	"strconv"

	"parley/log/event"
)

// SubjectType says what a subject is.
type SubjectType uint8

// The types of subjects.
const (
	TypePool SubjectType = iota + 1
	TypeRoom
	TypeAddress
	TypeAccess
	TypeSupervision
)

// Subject is what has lists in the index.
type Subject struct {
	Type SubjectType
	Name string
}

// Pool returns the subject with the lists of the whole pool.
func Pool() Subject { return Subject{Type: TypePool} }

// Access returns the subject with the events that decide who may read which room.
func Access() Subject { return Subject{Type: TypeAccess} }

// Room returns the subject of a room.
func Room(id event.RoomID) Subject { return Subject{Type: TypeRoom, Name: string(id)} }

// Address returns the subject of a principal.
func Address(p event.Principal) Subject { return Subject{Type: TypeAddress, Name: string(p)} }

// Supervision returns the subject of a supervision, or of event.OfficersQueue.
func Supervision(id event.SupervisionID) Subject {
	return Subject{Type: TypeSupervision, Name: strconv.FormatUint(uint64(id), 10)}
}

// String names the subject in an error.
func (s Subject) String() string {
	switch s.Type {
	case TypePool:
		return "the pool"
	case TypeAccess:
		return "the access to rooms"
	case TypeSupervision:
		return "supervision " + s.Name
	case TypeRoom:
		return "room " + s.Name
	}
	return s.Name
}

// List is the number of a list.
type List uint8

// The lists.
const (
	AllEvents     List = iota + 1 // of the pool
	NodeEvents                    // of the pool: node_started and node_lost
	RoomContent                   // of a room: see IsContent
	RoomOther                     // of a room: its other events
	Acts                          // of an address: the events with it as Meta.By
	Authored                      // of an address: the imported messages with it as author
	DirectContent                 // of an address: the content of its direct conversations
	AccessChanges                 // of Access: see accessKinds
	Imports                       // of Access: all imported messages
	Settings                      // of a supervision: its definitions and periods; of the officers: content policies
	Reports                       // of the officers' queue: message_reported
	Verdicts                      // of a supervision or the officers' queue: message_reviewed
)

// maxLists is the highest number of lists that a subject has.
const maxLists = 3

var listsByType = [...][]List{
	TypePool:        {AllEvents, NodeEvents},
	TypeRoom:        {RoomContent, RoomOther},
	TypeAddress:     {Acts, Authored, DirectContent},
	TypeAccess:      {AccessChanges, Imports},
	TypeSupervision: {Settings, Reports, Verdicts},
}

// lists returns the lists of the subject, ascending.
func (s Subject) lists() []List { return listsByType[s.Type] }

// slot returns the position of one of the subject's lists among them.
func (s Subject) slot(list List) int { return int(list - s.lists()[0]) }

// IsContent reports whether events of a kind are in the lists RoomContent and DirectContent.
func IsContent(kind event.Kind) bool {
	switch kind {
	case event.KindPosted, event.KindMessageImported, event.KindFileUploaded, event.KindReacted, event.KindPinned:
		return true
	}
	return false
}

// accessKinds are the kinds in the list AccessChanges. They are part of the format, and so do not follow the traits.
var accessKinds = []event.Kind{
	event.KindPoolFormed, event.KindPoolPlaced, event.KindFormatRaised,
	event.KindClockCorrected, event.KindSigningKeyRotated,
	event.KindUserCreated, event.KindUserChanged, event.KindUserRenamed, event.KindUserRemoved,
	event.KindFormerAddressImported,
	event.KindGroupCreated, event.KindGroupChanged, event.KindGroupRemoved,
	event.KindUnitCreated, event.KindUnitChanged, event.KindUnitRemoved,
	event.KindPolicySet, event.KindPolicyRemoved, event.KindPolicyGranted,
	event.KindCategoryCreated, event.KindCategoryChanged, event.KindCategoryRemoved,
	event.KindRoomCreated, event.KindRoomChanged, event.KindRoomRemoved,
	event.KindWallSet, event.KindWallRemoved, event.KindRoomsSided,
	event.KindCrossingAsked, event.KindCrossingApproved, event.KindCrossingEnded,
	event.KindFeedSet, event.KindFeedRemoved, event.KindPasswordLinkIssued, event.KindBotTokenIssued,
}

// IsAccessChange reports whether events of a kind are in the list AccessChanges.
func IsAccessChange(kind event.Kind) bool { return slices.Contains(accessKinds, kind) }

// RoomOf returns the room in whose lists an event is, or nothing.
func RoomOf(e *event.Envelope) event.RoomID {
	search, ok := e.Event.(*event.MessageSearched)
	switch {
	case !ok:
		return e.Room
	case len(search.Rooms) == 1 && !search.Everywhere:
		return search.Rooms[0]
	}
	return ""
}

// eachList calls add for the lists of an event, except for DirectContent, which depends on earlier events.
func eachList(e *event.Envelope, add func(Subject, List)) {
	add(Pool(), AllEvents)
	if kind := e.Kind(); kind == event.KindNodeStarted || kind == event.KindNodeLost {
		add(Pool(), NodeEvents)
	}
	if IsAccessChange(e.Kind()) {
		add(Access(), AccessChanges)
	}
	if e.Kind() == event.KindMessageImported {
		add(Access(), Imports)
	}
	if room := RoomOf(e); room != "" && IsContent(e.Kind()) {
		add(Room(room), RoomContent)
	} else if room != "" {
		add(Room(room), RoomOther)
	}
	if by := e.StoredBy(); by != "" {
		add(Address(by), Acts)
	}
	if imported, ok := e.Event.(*event.MessageImported); ok && imported.Author != "" {
		add(Address(imported.Author), Authored)
	}
	if id, list := supervisionListOf(e); list != 0 {
		add(Supervision(id), list)
	}
}

// supervisionListOf returns in which list of which supervision an event is. The list is 0 if it is in none.
func supervisionListOf(e *event.Envelope) (event.SupervisionID, List) {
	switch v := e.Event.(type) {
	case *event.SupervisionSet:
		return v.Supervision, Settings
	case *event.SupervisionRemoved:
		return v.Supervision, Settings
	case *event.ReviewPeriodOpened:
		return v.Supervision, Settings
	case *event.ReviewPeriodClosed:
		return v.Supervision, Settings
	case *event.ContentPolicySet, *event.ContentPolicyRemoved:
		return event.OfficersQueue, Settings
	case *event.MessageReported:
		return event.OfficersQueue, Reports
	case *event.MessageReviewed:
		return v.Item.Supervision, Verdicts
	}
	return 0, 0
}

// introduced returns the addresses that exist from an event on, even without an item. An export can name each of them.
func introduced(e *event.Envelope) [2]event.Principal {
	switch v := e.Event.(type) {
	case *event.UserCreated:
		return [2]event.Principal{v.User}
	case *event.UserRenamed:
		return [2]event.Principal{v.To}
	case *event.FormerAddressImported:
		return [2]event.Principal{v.User, v.User.Unparked()}
	case *event.AdminChanged:
		return [2]event.Principal{v.Admin}
	case *event.TokenIssued:
		return [2]event.Principal{v.Admin}
	}
	return [2]event.Principal{}
}

// conversation says from which event on a room is a direct conversation, and whose.
type conversation struct {
	offset  event.Offset
	start   event.Time
	members []event.Principal // ascending
}

// conversationOf returns the direct conversation that an event creates, or nil.
func conversationOf(e *event.Envelope) *conversation {
	created, ok := e.Event.(*event.RoomCreated)
	if !ok || created.Info.Direct == 0 || e.Room == "" {
		return nil
	}
	c := &conversation{offset: e.Offset, start: e.At}
	for _, access := range created.Access {
		if access.Principal != "" {
			c.members = append(c.members, access.Principal)
		}
	}
	slices.Sort(c.members)
	c.members = slices.Compact(c.members)
	return c
}
