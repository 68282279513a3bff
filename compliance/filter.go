package compliance

import (
	"slices"

	"parley/internal/export/culling"
	"parley/internal/export/omission"
	"parley/internal/past/logreplay"
	"parley/internal/past/recipients"
	"parley/internal/text/textkinds"
	"parley/log/event"
	"parley/projections/chat"
)

// notExported has the events whose texts no export or feed gets.
var notExported = set(textkinds.Events(func(k *textkinds.Kind) bool { return k.Exported == textkinds.NotExported }))

// Filter selects the events for a feed: those in one of the rooms, or in a room that is in one of the categories at
// that time. A case also selects people: what they did, wrote or imported. The nil Filter selects all.
type Filter struct {
	rooms      map[event.RoomID]bool
	categories map[event.CategoryID]bool
	kinds      map[string]bool
	people     map[event.Principal]bool
	during     event.Tenures // narrows people
	byAuthor   bool          // see Asked
	roomRanges RoomRanges
	// byOthers says where a case also selects what others wrote.
	byOthers recipients.Received
	// selectedOnly says that the case must reveal nothing of other events.
	selectedOnly   bool
	withoutMatches bool // see Asked

	period *event.Period // of a case that goes by the time of posting
	isCase bool
	// isForProof keeps a flagged post whole of which a feed gets only the match: its body has the key of the terms.
	isForProof bool

	withheld       *withholding // nil: no room is
	omission       *omission.Omission
	administration *administration // nil: it is selected

	sieve  *culling.Sieve              // of a case with a plan
	sealed func(*event.Envelope) error // unless nil, gets each event that the sieve seals
}

// FilterOf returns the filter of a feed's configuration, nil if it selects everything.
func FilterOf(i *event.FeedInfo) *Filter {
	if len(i.Rooms)+len(i.Categories)+len(i.Kinds) == 0 {
		return nil
	}
	return &Filter{rooms: set(i.Rooms), categories: set(i.Categories), kinds: set(i.Kinds)}
}

func set[T comparable](list []T) map[T]bool {
	out := make(map[T]bool, len(list))
	for _, v := range list {
		out[v] = true
	}
	return out
}

func (f *Filter) anywhere() bool { return f == nil || len(f.rooms)+len(f.categories) == 0 }

func (f *Filter) covers(s *chat.State, room event.RoomID) bool {
	if f.anywhere() || f.rooms[room] {
		return true
	}
	if len(f.categories) == 0 {
		return false
	}
	r, ok := s.Room(room)
	return ok && f.categories[r.Info.Category]
}

// parts returns the implied parts in rooms that the filter covers, by room, user and endpoint.
func (f *Filter) parts(before *cursor, e *event.Envelope) (parts []event.Envelope) {
	ended := logreplay.EndedWithNode(before.sessions(), e)
	// The order must not depend on how the sessions are stored.
	for _, session := range slices.SortedFunc(ended, logreplay.CompareSessions) {
		part := logreplay.ImpliedPart(e, session)
		if !f.withholdsRoom(part.Room) && f.covers(before.state, part.Room) && f.by(part) {
			parts = append(parts, part)
		}
	}
	return parts
}

// alone reports whether the output must tell nothing of events that are not selected.
func (f *Filter) alone() bool { return f != nil && f.selectedOnly }

// beyond reports whether an event is a search that was also in rooms that a case does not select. Its words and what it found
// would tell what the messages there say.
func (f *Filter) beyond(e *event.Envelope) bool {
	v, ok := e.Event.(*event.MessageSearched)
	if ok && f.searchesWithheld(v) {
		return true
	}
	return ok && f != nil && f.isCase && len(f.rooms) > 0 &&
		(v.Everywhere || slices.ContainsFunc(v.Rooms, func(r event.RoomID) bool { return !f.rooms[r] }))
}

// omits reports whether a case leaves out an event that it selects, because of what events of its kind can reveal.
func (f *Filter) omits(e *event.Envelope) bool {
	return f != nil && (f.administration.includes(e) || f.omission.Omits(e))
}

// shown returns a selected event as the output may have it.
func (f *Filter) shown(e event.Envelope) event.Envelope {
	if f.alone() {
		e.Unlink()
	}
	if notExported[e.Kind()] { // here, so that a firm's own adapter does not get it either
		e.Event = event.WithoutBody(e.Event, e.Salted)
	}
	if e.Kind().SecretBody() { // no output has it, so none lacks it, and none depends on when it was erased
		e.Erased = false
	}
	if f != nil {
		f.omission.Seal(&e)
	}
	if f != nil && f.administration != nil && omission.HasOnlyQuery(&e) {
		e.Event, e.Erased = event.WithoutBody(e.Event, e.Salted), false
	}
	if posted, ok := e.Event.(*event.Posted); ok && e.Concealed && !f.takesMatches() {
		e.Event = new(posted.WithoutOversight())
	}
	if !f.hasKind(event.KindPosted) && !f.isForProof {
		e = event.AsMatch(e)
	}
	if f.beyond(&e) {
		search := *e.Event.(*event.MessageSearched)
		if search.Query.Text = ""; e.Salted { // otherwise they are in the stored bytes
			search.Query.Authors = nil
		}
		e.Event, e.Erased = &search, true
	}
	return e
}

func (f *Filter) hasKind(kind event.Kind) bool {
	return f == nil || len(f.kinds) == 0 || f.kinds[kind.String()]
}

// takesMatches reports whether the output may show policy matches. A feed gets those of posts only if it gets the
// other ones, which are in no room.
func (f *Filter) takesMatches() bool {
	if f != nil && f.isCase {
		return !f.withoutMatches
	}
	return f.anywhere() && f.hasKind(event.KindContentMatched)
}

func (f *Filter) anybody() bool { return f == nil || len(f.people) == 0 }

// isActor reports whether the filter has the address that caused an event, and selects the event for that.
func (f *Filter) isActor(e *event.Envelope) bool {
	return f.people[e.By] && (!f.byAuthor || e.Kind() != event.KindMessageImported)
}

// by reports whether an event is by a person of the filter. An imported message is by its author too.
func (f *Filter) by(e event.Envelope) bool {
	if f.anybody() || f.isActor(&e) && f.during.Allows(e.By, e.At) {
		return true
	}
	v, ok := e.Event.(*event.MessageImported)
	return ok && f.people[v.Author] && f.during.Allows(v.Author, v.PostedAt)
}

// wants reports whether an event is for the feed. The cursor is before the event.
func (f *Filter) wants(at *cursor, e *event.Envelope) bool {
	if f == nil {
		return true
	}
	if f.withoutMatches && omission.WithMatchesOnly(e.Kind()) {
		return false
	}
	before := at.state
	if f.period != nil && !f.period.Has(e, f.isActor(e)) || f.roomRanges.Excludes(e) {
		return false
	}
	kind := f.hasKind(e.Kind()) || f.hasKind(e.StoredKind()) || event.IsFlaggedPost(e.Event) && f.takesMatches()
	switch e.Event.(type) {
	case *event.NodeLost, *event.NodeStarted:
		// Implied parts count like recorded ones.
		parted := (kind || f.kinds[event.KindParted.String()]) && len(f.parts(at, e)) > 0
		return parted || kind && f.anywhere() && f.anybody()
	case *event.FeedReceipt: // its hash confirms a guess of a delivered text, also of one that is erased or outside of the case
		kind = kind && !f.isCase
	}
	received := f.byOthers.Has(e.Room, e.Offset) && slices.Contains(writtenKinds, e.Kind())
	if !f.by(*e) && !received || f.alone() && f.beyond(e) {
		return false
	}
	if !kind || f.anywhere() {
		return kind
	}
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		return f.rooms[e.Room] || f.categories[v.Info.Category]
	case *event.CategoryCreated:
		return f.categories[v.Category]
	case *event.CategoryChanged:
		return f.categories[v.Category]
	case *event.CategoryRemoved:
		return f.categories[v.Category]
	case *event.MessageSearched:
		return slices.ContainsFunc(v.Rooms, func(r event.RoomID) bool { return f.covers(before, r) })
	}
	return e.Room != "" && f.covers(before, e.Room)
}
