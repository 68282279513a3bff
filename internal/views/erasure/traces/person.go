package traces

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"parley/internal/text/textkinds"
	"parley/internal/views/auditindex"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
)

// Cause says why a text of a person stays. The values are those of the admin API.
type Cause string

// The causes.
const (
	CauseHold           Cause = "hold"
	CauseRetention      Cause = "minimum_retention"
	CauseInUse          Cause = "in_use"          // it is the present topic or description of a room
	CauseEarlierRelease Cause = "earlier_release" // it was stored outside the body of its event
	CauseImport         Cause = "imported"        // it is a part of somebody else's imported message
)

// Stay is a reason for which texts of a kind stay.
type Stay struct {
	Kind  *textkinds.Kind
	Cause Cause
	Name  string // of the hold, or with CauseInUse of the room
	Days  uint64 // of the minimum retention
}

// PersonPlan says what an order erases. Nothing that it exports depends on a report, a flag or a review:
//
//   - confidential kinds are not counted (see IsCounted);
//   - a text that only a review keeps counts as erased;
//   - a text that an earlier order covers is not counted again, neither as erased nor as protected.
type PersonPlan struct {
	Erased     map[*textkinds.Kind]int
	Rooms      map[event.RoomID]int // the erased messages
	Stays      map[Stay]int
	Earlier    Orders // that cover some of the same texts
	HasWritten bool   // the person is the author of a message, which may be gone

	pending pending
}

// IsCounted reports whether an answer may say how many texts of a kind a person has.
func IsCounted(k *textkinds.Kind) bool {
	return k.SeenBy != textkinds.Supervisors && k.SeenBy != textkinds.UninvolvedOfficers
}

func goesWithPerson(k *textkinds.Kind) bool { return k.Erased.Has(textkinds.WithPerson) }

// planner makes a PersonPlan, and can carry it out room by room.
type planner struct {
	PersonPlan
	f     *Finder
	s     *chat.State
	order Order
	holds *holdings
	run   *Executor // nil in a preview

	hits          Hits
	coverQuestion func(context.Context, event.Offset, *question) (*event.Keep, error)

	rooms  map[event.RoomID]*roomTexts // the empty id has the texts outside rooms
	items  map[event.Offset]bool       // the person's texts that can be review items
	erased map[event.Offset]bool       // events that a TextsErased names, even if this node still has their bodies

	settingsAuthors event.Tenures // the order's addresses, and those that the person has had since

	lastWords     []string // the notification words that were counted last
	lastWordsKept bool
}

func (p *planner) executes() bool { return p.run != nil }

// roomTexts has what a person has written in a room.
type roomTexts struct {
	messages  roaring64.Bitmap
	covered   roaring64.Bitmap            // the messages from before the order, also the erased ones
	lastEdit  event.Offset                // of the newest version of a covered message
	reactions map[uint64][]event.Envelope // by message
	hasTopics bool
	erasable  []event.Offset // other events whose bodies go now
}

func (p *planner) in(room event.RoomID) *roomTexts {
	if p.rooms[room] == nil {
		p.rooms[room] = &roomTexts{reactions: map[uint64][]event.Envelope{}}
	}
	return p.rooms[room]
}

// PreviewPerson counts what an order would erase and keep.
func (f *Finder) PreviewPerson(ctx context.Context, s *chat.State, order *event.ErasureOrdered) (*PersonPlan, error) {
	return f.planPerson(ctx, s, Order{order, s.Offset() + 1}, nil)
}

func newPlanner(f *Finder, s *chat.State, order Order) *planner {
	p := &planner{f: f, s: s, order: order,
		rooms: map[event.RoomID]*roomTexts{}, items: map[event.Offset]bool{}, erased: map[event.Offset]bool{}}
	p.Erased, p.Rooms, p.Stays = map[*textkinds.Kind]int{}, map[event.RoomID]int{}, map[Stay]int{}
	return p
}

func (f *Finder) planPerson(ctx context.Context, s *chat.State, order Order, run *Executor) (*PersonPlan, error) {
	rows, err := f.rows(ctx, s)
	if err != nil {
		return nil, err
	}
	p := newPlanner(f, s, order)
	p.holds, p.run = &holdings{s: s, rows: rows}, run
	p.pending = pending{since: s.At(), holds: s.KeepEpoch(), reviews: map[event.RoomID]event.Offset{}}
	protectedRooms := sync.OnceValues(p.holds.protectedRooms)
	p.hits = func(context.Context, event.Query, event.Offset) ([]event.RoomID, error) {
		return protectedRooms()
	}
	p.coverQuestion = f.protection(p.holds, p.hits.asSearch())
	for _, step := range []func(context.Context) error{p.findEarlierOrders, p.readEvents, p.planNotes, p.planRooms} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return &p.PersonPlan, nil
}

func (p *planner) findEarlierOrders(ctx context.Context) error {
	if p.executes() {
		return nil
	}
	all, err := p.f.Orders(ctx, p.s)
	p.Earlier = slices.DeleteFunc(all, func(o Order) bool {
		return !slices.ContainsFunc(o.Addresses, func(t event.Tenure) bool { return p.isPerson(t.Address, t.From) })
	})
	return err
}

func (p *planner) isPerson(by event.Principal, at event.Time) bool {
	return event.Tenures(p.order.Addresses).Has(by, at)
}

// readEvents reads the person's events that can have a text which the table of kinds lets go with them.
func (p *planner) readEvents(ctx context.Context) error {
	kinds := append(textkinds.Events(goesWithPerson), event.KindPictureSet, event.KindPictureSynced,
		event.KindContentScreened)
	addresses := event.Tenures(p.order.Addresses).Addresses()
	p.settingsAuthors = slices.Concat(p.order.Addresses, p.s.People().Tenures(p.order.Person))
	found := p.f.Postings.Find(1, p.s.Offset(),
		auditindex.All{auditindex.People(p.settingsAuthors.Addresses()...), auditindex.Kinds(settingsKinds...)},
		auditindex.All{auditindex.People(addresses...), auditindex.Kinds(kinds...)},
		auditindex.All{auditindex.Reactors(addresses...)})
	if err := p.findErased(ctx, found); err != nil {
		return err
	}
	return found.Each(ctx, p.f.Log, func(e *event.Envelope) error { return p.readEvent(ctx, e) })
}

func (p *planner) findErased(ctx context.Context, among auditindex.Candidates) error {
	return p.f.Postings.Erasures(among, p.s.Offset()).Each(ctx, p.f.Log, func(e *event.Envelope) error {
		if v, ok := e.Event.(*event.TextsErased); ok {
			for _, offset := range v.Events {
				p.erased[offset] = true
			}
		}
		return nil
	})
}

func (p *planner) readEvent(ctx context.Context, e *event.Envelope) error {
	if m, ok := event.MessageOf(e); ok {
		p.readMessage(e, &m)
		return nil
	}
	written := traceOf(e)
	picture, pictured := event.PictureOf(e)
	if pictured != "" {
		written.by = pictured
	}
	if !p.coversEvent(e.Kind(), written) {
		return nil
	}
	if match, item := event.MatchOf(e); match != nil {
		p.items[item] = true
	}
	switch {
	case slices.Contains(roomChanges, e.Kind()):
		p.in(e.Room).hasTopics = goesWithPerson(textkinds.Topics)
	case e.Erased || p.erased[e.Offset]:
	case e.Kind() == event.KindContentScreened:
		return p.planNoMatch(e)
	case len(picture) > 0:
		p.count(textkinds.Profiles, written, p.holds.coverProfile(&written))
	default:
		for text := range textkinds.Of(e) {
			if goesWithPerson(text.Kind) && text.Kind.Owner != textkinds.Organisation {
				return p.planText(ctx, e, text.Kind) // the texts of an event share one body
			}
		}
	}
	return nil
}

// settingsKinds are the events that copy a user's notification words or topic feeds, whichever setting they change.
var settingsKinds = []event.Kind{event.KindPreferencesSet, event.KindSidebarSet}

// coversEvent is Order.Covers for an event of a kind. Settings are copied even while the order waits for its approval.
// So they are covered up to the event of the order, which empties them, and under addresses that the order lacks.
func (p *planner) coversEvent(kind event.Kind, written trace) bool {
	if slices.Contains(settingsKinds, kind) {
		return written.offset < p.order.Offset && p.settingsAuthors.Has(written.by, written.at)
	}
	return p.order.Covers(written.offset, written.by, written.at)
}

func traceOf(e *event.Envelope) trace { return trace{offset: e.Offset, by: e.By, at: e.At} }

// isInBody reports whether the erasure of an event's body takes all its texts of a kind.
func isInBody(e *event.Envelope, kind *textkinds.Kind) bool {
	for text := range textkinds.Of(&event.Envelope{Event: event.WithoutBody(e.Event, e.Salted)}) {
		if text.Kind == kind {
			return false
		}
	}
	return e.Kind().Erasable()
}

// planText decides about a text that is neither a message nor a topic.
func (p *planner) planText(ctx context.Context, e *event.Envelope, kind *textkinds.Kind) error {
	if !isInBody(e, kind) {
		p.stay(Stay{Kind: kind, Cause: CauseEarlierRelease})
		return nil
	}
	room := textkinds.RoomOf(e)
	switch v := e.Event.(type) {
	case *event.Reacted:
		reactions := p.in(room).reactions
		reactions[v.MessageID] = append(reactions[v.MessageID], *e)
		return nil
	case *event.ContentMatched:
		if v.MessageID != 0 || v.File != "" { // it goes with its message or file
			return nil
		}
	case *event.FileRead: // it goes with its file
		return nil
	case *event.MessagesRemoved:
		if e.Salted && v.Replaced { // the history needs the replacement text in the same body
			p.stay(Stay{Kind: kind, Cause: CauseEarlierRelease})
			return nil
		}
	case *event.SidebarSet:
		owner, _ := p.s.Author(e.By, e.At)
		if _, inForce := p.s.Sidebar(owner); p.executes() && inForce == e.Offset {
			return nil // never erase what the room state has
		}
	case *event.PreferencesSet:
		if owner, _ := p.s.Author(e.By, e.At); p.executes() && p.s.NotificationWordsAt(owner) == e.Offset {
			return nil // never erase what the room state has
		}
	}
	keep, err := p.coverText(ctx, e)
	if err != nil || !p.executes() && p.repeatsWords(e, keep != nil) {
		return err
	}
	if !p.count(kind, traceOf(e), keep) || kind == textkinds.Profiles { // those become leftovers
		return nil
	}
	return p.eraseUnlessInReview(ctx, room, e)
}

// repeatsWords reports whether an event only copies the notification words before it, and shares their fate.
func (p *planner) repeatsWords(e *event.Envelope, isKept bool) bool {
	v, ok := e.Event.(*event.PreferencesSet)
	if !ok || p.Earlier.Cover(e.Offset, e.By, e.At) {
		return false
	}
	repeats := slices.Equal(v.Words, p.lastWords) && isKept == p.lastWordsKept
	p.lastWords, p.lastWordsKept = v.Words, isKept
	return repeats
}

func (p *planner) coverText(ctx context.Context, e *event.Envelope) (*event.Keep, error) {
	if e.Kind() == event.KindMessageSearched {
		return p.coverQuestion(ctx, e.Offset, new(questionOf(e)))
	}
	return p.holds.coverAny(textkinds.RoomOf(e), traceOf(e))
}

func (p *planner) eraseUnlessInReview(ctx context.Context, room event.RoomID, e *event.Envelope) error {
	needed, err := p.f.isInReview(ctx, p.s, e)
	if needed {
		p.pending.nextRun = true
	} else {
		p.in(room).erasable = append(p.in(room).erasable, e.Offset)
	}
	return err
}

// isInReview reports whether an open review item or a violation is about the text in an event.
func (f *Finder) isInReview(ctx context.Context, s *chat.State, e *event.Envelope) (bool, error) {
	if f.Reviews == nil {
		return false, nil
	}
	queue, err := f.Reviews(ctx, s.Offset())
	if err != nil {
		return false, err
	}
	if match, item := event.MatchOf(e); match != nil {
		return queue.Needs(match.ForRoom, item)
	}
	return queue.Needs(e.Room, e.Offset)
}

// count counts a text that keep covers, or that nothing covers if keep is nil. It reports whether the text may go.
func (p *planner) count(kind *textkinds.Kind, written trace, keep *event.Keep) bool {
	isNew := IsCounted(kind) && !p.Earlier.Cover(written.offset, written.by, written.at)
	if keep == nil || !kind.Held {
		if isNew {
			p.Erased[kind]++
		}
		return true
	}
	why := Stay{Kind: kind, Cause: CauseHold, Name: keep.Hold}
	if keep.Days > 0 {
		why = Stay{Kind: kind, Cause: CauseRetention, Days: keep.Days}
	}
	if isNew {
		p.stay(why)
	}
	p.pending.awaitEndOf(keep, written.at)
	return false
}

func (p *planner) stay(why Stay) {
	if IsCounted(why.Kind) {
		p.Stays[why]++
	}
}

// planNotes erases the notes on the person's texts. What they noted as a reviewer stays.
func (p *planner) planNotes(ctx context.Context) error {
	if !p.executes() {
		return nil
	}
	mayGo := func(n *note) bool {
		return n.written.offset <= p.order.UpTo && goesWithPerson(n.kind()) && p.items[n.item.Offset]
	}
	return p.f.eachNote(ctx, p.holds, mayGo, func(n *note, item *reviews.Item) error {
		kept, err := p.holds.keepsNote(n, item)
		switch {
		case item.IsOpen() || item.KeptBy != 0:
			p.pending.nextRun = true
		case kept:
			p.pending.daily = true
		default:
			p.in("").erasable = append(p.in("").erasable, n.written.offset)
		}
		return err
	})
}

func (p *planner) planRooms(ctx context.Context) error {
	for _, room := range slices.Sorted(maps.Keys(p.rooms)) {
		if err := p.planRoom(ctx, room); err != nil {
			return err
		}
	}
	return nil
}

// planRoom counts or erases the texts of a room. Quotations go first: only the quoted texts tell which they are.
func (p *planner) planRoom(ctx context.Context, room event.RoomID) error {
	if err := p.planTopics(ctx, room); err != nil {
		return err
	}
	reactions, err := p.planReactions(room)
	if err != nil {
		return err
	}
	quotes := p.f.QuotesBy(p.s, room, p.hits.asSearch())
	quotes.occasion = textkinds.WithPerson
	removals, err := p.planMessages(ctx, room, quotes)
	if err != nil || !p.executes() {
		return err
	}
	erasable := slices.Sorted(slices.Values(p.in(room).erasable))
	if err := quotes.AddMatched(ctx, erasable); err != nil {
		return err
	}
	searches, _, err := quotes.Commands(ctx, false)
	if err != nil {
		return err
	}
	var own []*chat.EraseTexts
	for _, offset := range erasable {
		own = add(own, p.s, room, offset)
	}
	for _, c := range slices.Concat(searches, quotes.Notes(), own) {
		if err := p.run.Submit(ctx, c); err != nil {
			return err
		}
	}
	for _, c := range slices.Concat(reactions, removals) {
		if waits, err := p.submitUnlessInReview(ctx, room, c); waits || err != nil {
			return err
		}
		p.pending.nextRun = true // the author may have just edited a message
	}
	return nil
}

// waitsForReview reports whether a review needs a text of a room from before the order. All of the person's messages
// and reactions there then stay: they are its context, and the first one left would point to the reported message.
func (p *planner) waitsForReview(ctx context.Context, room event.RoomID) (bool, error) {
	if p.f.ReviewedUpTo == nil || !p.executes() {
		return false, nil
	}
	last := p.lastCovered(room)
	reviewed, err := p.f.ReviewedUpTo(ctx, room)
	if reviewed < last {
		p.pending.reviews[room] = last
	}
	return reviewed < last, err
}

// lastCovered returns the last event that can have a text of a room which the order covers.
func (p *planner) lastCovered(room event.RoomID) event.Offset {
	return max(p.order.UpTo, p.in(room).lastEdit)
}

// submitUnlessInReview repeats the check of waitsForReview with a command, as somebody may have just made a report.
func (p *planner) submitUnlessInReview(ctx context.Context, room event.RoomID, c chat.Command) (waits bool, err error) {
	guard := reviews.Guard{State: p.run.State, ReviewedUpTo: p.f.ReviewedUpTo}
	waits, err = guard.Submit(ctx, room, p.lastCovered(room), func(asOf event.Offset) error {
		if removal, ok := c.(*chat.RemoveMessages); ok {
			removal.AsOf = asOf
		}
		return p.run.Submit(ctx, c)
	})
	if waits {
		p.pending.reviews[room] = p.lastCovered(room)
	}
	return waits, err
}
