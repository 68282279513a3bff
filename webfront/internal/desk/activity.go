package desk

import (
	"context"
	"maps"
	"slices"
	"strings"

	"parley/internal/admin/dump"
	"parley/internal/rules/effect"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// Deed is something that somebody did.
type Deed struct {
	Offset event.Offset `json:"offset" doc:"of its event; of the first one, if there are more"`
	At     string       `json:"at"`
	Actor
	What     string       `json:"what" doc:"in plain words"`
	More     int          `json:"more" doc:"further events of that kind which the person caused at once, as in an import"`
	Room     event.RoomID `json:"room_id"`
	RoomName string       `json:"room_name"`
	Message  uint64       `json:"message_id,omitempty" doc:"a message of that room that it is about"`
	Why      string       `json:"why" doc:"the reason or purpose that was given"`
	Via      string       `json:"via,omitempty" doc:"of a privileged read: its credential and network address"`
	Approver *Actor       `json:"approver,omitempty" doc:"the second administrator, if the change needed one"`
	Event    dump.RawLine `json:"event" doc:"as in GET /log/events, but without the text of a message"`
	Before   dump.RawLine `json:"before,omitempty" doc:"of a change of settings: the event with the earlier settings"`
}

// DeedPage is a page of deeds, newest first.
type DeedPage struct {
	Deeds []Deed
	More  bool // there may be older ones

	scope   event.Disclosure
	anyRoom bool // it has the words of a search of all rooms

	changes map[event.Kind][]settingsChange // newest first
}

// Disclosure says what the page contains. It has no messages.
func (p *DeedPage) Disclosure() event.Disclosure {
	scope := p.scope
	if p.anyRoom {
		scope.Rooms = nil
	}
	return scope
}

func (p *DeedPage) add(deed Deed, e *event.Envelope) {
	if kind := e.Kind(); changesSettings(kind) {
		p.changes[kind] = append(p.changes[kind], settingsChange{len(p.Deeds), e})
	}
	p.Deeds = append(p.Deeds, deed)
	p.disclose(e)
}

// disclose notes that the page shows an event.
func (p *DeedPage) disclose(e *event.Envelope) {
	rooms, quotes := roomsOf(e), quotesSearch(e)
	p.scope.Rooms = append(p.scope.Rooms, rooms...)
	p.scope.Details = p.scope.Details || len(rooms) > 0
	p.scope.SearchWords = p.scope.SearchWords || quotes
	p.anyRoom = p.anyRoom || quotes && len(rooms) == 0
}

// topics are the filters of the activity list, by their names in the API. Under "reads" everybody's events count; under
// the others, those of administrators, and what information barriers have refused to anybody.
var topics = map[string]event.Topics{
	"looks": event.TopicLooks, "refusals": event.TopicRefusals, "holds": event.TopicHolds,
	"removals": event.TopicRemovals, "rooms": event.TopicRooms, "roles": event.TopicRoles,
	"archiving": event.TopicArchiving, "walls": event.TopicWalls, "approvals": event.TopicApprovals,
	"imports": event.TopicImports, "reads": event.TopicReads, "people": event.TopicPeople,
	"supervision": event.TopicSupervision,
}

// TopicNames returns the names of the topics, sorted.
func TopicNames() []string { return slices.Sorted(maps.Keys(topics)) }

// kindsOf returns the kinds of a topic. Without a topic it returns all but parts of other events, and messages, which
// are too many.
func kindsOf(topic string) []event.Kind {
	if topic != "" {
		return event.KindsWith(func(t event.KindTraits) bool { return t.Topics.Has(topics[topic]) })
	}
	return slices.DeleteFunc(event.Kinds(), func(k event.Kind) bool {
		cause := k.Traits().CausedBy
		return cause == event.ByOtherEvent || cause == event.ByImport || k == event.KindPosted
	})
}

// Inquiry selects deeds. Empty fields do not restrict it.
type Inquiry struct {
	People []event.Principal
	Rooms  []event.RoomID
	Topic  string
	During event.Period
	Before event.Offset // of the last deed of the page before
}

// pageEvents is after how many events a page ends, although it is not full.
const pageEvents = 20_000

// Activity returns up to n deeds.
func (d *Desk) Activity(ctx context.Context, q Inquiry, n int) (*DeedPage, error) {
	page, err := d.deeds(ctx, q, n)
	if err != nil {
		return nil, err
	}
	return page, d.addEarlierSettings(ctx, page)
}

func (d *Desk) deeds(ctx context.Context, q Inquiry, n int) (*DeedPage, error) {
	first, last, err := d.period(q.During)
	if err != nil {
		return nil, err
	}
	if q.Before != 0 {
		last = min(last, q.Before-1)
	}
	f, err := d.filterOf(ctx, q)
	if err != nil {
		return nil, err
	}
	page := &DeedPage{Deeds: []Deed{}, changes: map[event.Kind][]settingsChange{}}
	tell := teller{Desk: d, placements: map[event.RoomID][]placement{}}
	var newer event.Envelope // the first event of the last deed
	for events, read := d.Index.Find(first, last, f.questions()...), 0; events.Len() > 0; {
		var run []event.Envelope
		err := events.Pop(uint64(min(max(read, 256), 4096))).Each(ctx, d.Log, func(e *event.Envelope) error {
			read++
			if !f.has(e) {
				return nil
			}
			if e.Kind() == event.KindTextsErased {
				if isDeed, err := d.erasesNamedSearches(e); !isDeed {
					return err
				}
			}
			concerns, err := f.concernsRoom(e)
			if concerns {
				run = append(run, *e)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		for _, e := range slices.Backward(run) {
			switch {
			case len(page.Deeds) > 0 && alike(&e, &newer):
				deed := &page.Deeds[len(page.Deeds)-1]
				deed.Offset = e.Offset
				deed.More++
			case len(page.Deeds) == n:
				page.More = true
				return page, nil
			default:
				deed, err := tell.deed(ctx, &e)
				if err != nil {
					return nil, err
				}
				page.add(deed, &e)
			}
			newer = e
		}
		if read >= pageEvents && len(page.Deeds) > 0 && n <= pageEvents {
			page.More = events.Len() > 0
			return page, nil
		}
	}
	return page, nil
}

// erasesNamedSearches reports whether an administrator's event is that of `message erase-search`. Their other erasures
// of texts are part of a removal in a room, or of the end of a request for approval.
func (d *Desk) erasesNamedSearches(e *event.Envelope) (bool, error) {
	erasure, ok := e.Event.(*event.TextsErased)
	if !ok || e.Room != "" || len(erasure.Events) == 0 {
		return false, nil
	}
	erased, err := d.event(erasure.Events[0])
	if err != nil {
		return false, err
	}
	return erased.Kind() != event.KindApprovalAsked, nil
}

// alike reports whether two events are one deed: of one command, or of one import.
func alike(a, b *event.Envelope) bool {
	isRead := a.Kind().Traits().Topics.Has(event.TopicReads)
	return a.By == b.By && a.Kind() == b.Kind() && (a.Command == b.Command && a.Index == b.Index && !isRead ||
		a.Kind() == event.KindMessageImported && a.Room == b.Room)
}

// deedFilter is an Inquiry that is ready for many events.
type deedFilter struct {
	Inquiry
	d      *Desk
	people event.Tenures
	roles  map[event.Principal][]event.Offset // of accounts: where they got roles and lost them again, in turns
	kinds  []event.Kind
	pasts  map[event.RoomID]roomPast // of Rooms
}

func (d *Desk) filterOf(ctx context.Context, q Inquiry) (*deedFilter, error) {
	f := &deedFilter{Inquiry: q, d: d, people: d.State.People().Find(q.People...), kinds: kindsOf(q.Topic),
		roles: map[event.Principal][]event.Offset{}, pasts: map[event.RoomID]roomPast{}}
	if q.Topic == "" || topics[q.Topic] == event.TopicRemovals {
		f.kinds = append(f.kinds, event.KindTextsErased) // see erasesNamedSearches
	}
	for _, room := range q.Rooms {
		past, err := d.pastOf(ctx, room)
		if err != nil {
			return nil, err
		}
		f.pasts[room] = past
	}
	return f, d.each(ctx, 1, d.State.Offset(), func(e *event.Envelope) error {
		if v, ok := e.Event.(*event.AdminChanged); ok {
			who := d.actor(v.Admin, e.At).By
			hadRoles, hasRoles := len(f.roles[who])%2 == 1, len(v.Roles) > 0
			if hadRoles != hasRoles {
				f.roles[who] = append(f.roles[who], e.Offset)
			}
		}
		return nil
	}, auditindex.All{auditindex.Kinds(event.KindAdminChanged)})
}

func (f *deedFilter) questions() []auditindex.All {
	who := auditindex.People(f.people.Addresses()...)
	if len(who) == 0 && f.Topic != "reads" {
		who = append(auditindex.Admins(), auditindex.People(f.d.State.People().Find(slices.Collect(maps.Keys(f.roles))...).Addresses()...)...)
	}
	kinds := f.kinds
	stopped := auditindex.All{auditindex.Kinds(event.KindWallRefused)} // of any user
	if len(f.Rooms) == 0 {
		return []auditindex.All{{who, auditindex.Kinds(kinds...)}, stopped}
	}
	return []auditindex.All{{auditindex.Rooms(f.Rooms...), who, auditindex.Kinds(kinds...)},
		{auditindex.Kinds(event.KindAdminRead, event.KindHoldSet), who},
		{auditindex.Kinds(effect.AccessKinds()...), who}, stopped}
}

func (f *deedFilter) has(e *event.Envelope) bool {
	k := e.Kind()
	if !f.people.Allows(e.By, e.At) || isNode(e.By) {
		return false
	}
	if !slices.Contains(f.kinds, k) {
		return false
	}
	if f.Topic == "reads" || k == event.KindWallRefused || strings.HasPrefix(string(e.By), "admin:") {
		return true
	}
	if v, ok := e.Event.(*event.SignedOut); ok && v.User == e.By || k.Traits().CausedBy == event.ByUser {
		return false
	}
	turns, _ := slices.BinarySearch(f.roles[f.d.actor(e.By, e.At).By], e.Offset)
	return turns%2 == 1
}

// concernsRoom reports whether an event names a room of the inquiry, gives indirect access to it, or is a privileged
// read that may have disclosed its messages or files. All events concern an inquiry without rooms.
func (f *deedFilter) concernsRoom(e *event.Envelope) (bool, error) {
	asked := func(room event.RoomID) bool { return slices.Contains(f.Rooms, room) }
	if len(f.Rooms) == 0 || slices.ContainsFunc(roomsOf(e), asked) {
		return true, nil
	}
	read, ok := e.Event.(*event.AdminRead)
	if !ok {
		opens := func(room event.RoomID) bool { return f.d.opensRoom(e, f.pasts[room]) }
		return slices.ContainsFunc(f.Rooms, opens), nil
	}
	later := func(room event.RoomID) bool { return e.Offset < f.pasts[room].created }
	existing := slices.DeleteFunc(slices.Clone(f.Rooms), later)
	if len(existing) == 0 {
		return false, nil
	}
	if scope := read.Scope(); slices.ContainsFunc(existing, scope.Covers) && (scope.Messages || scope.Files) {
		return true, nil
	}
	listed, err := f.d.listedBy(e)
	return slices.ContainsFunc(listed.Shown, func(h event.Hit) bool { return asked(h.Room) }) ||
		slices.ContainsFunc(listed.Excerpts, func(h event.FileHit) bool { return asked(h.Room) }), err
}

// roomsOf returns the rooms that an event names.
func roomsOf(e *event.Envelope) []event.RoomID {
	switch v := e.Event.(type) {
	case *event.WallSet, *event.RoomsSided:
		return auditindex.WalledRooms(v)
	case *event.AdminRead:
		return v.Scope().Rooms
	case *event.MessageSearched:
		return v.Rooms
	case *event.HoldSet:
		return v.Info.Rooms
	}
	if e.Room == "" {
		return nil
	}
	return []event.RoomID{e.Room}
}
