package compliance

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"iter"
	"slices"

	"parley/internal/export/culling"
	"parley/internal/export/omission"
	"parley/internal/past/logreplay"
	"parley/internal/text/addresslist"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/named"
)

// Case is a selection of the log for an auditor: what some people did in some rooms. No rooms or no people means all.
type Case struct {
	Rooms  []event.RoomID
	People []event.Principal
	During event.Tenures // narrows People, if addresses have changed
	// ByPosting says that the case has the imported messages that were posted in its time, whenever they were imported. See GoByPosting.
	ByPosting bool
	// Spool, unless nil, keeps the files of a part on a disk. Parts then have only Contents.
	Spool Spool
	// OnePart says that the format needs all events as one cut, and bounds its memory itself.
	OnePart bool
	// Withheld has the rooms of which the case shows nothing, even if it selects them, ascending.
	Withheld []event.RoomID
	// NoRecipients says that nobody calls Cut.Recipients, so that the events which only they need are not read.
	NoRecipients bool
	// Plan, unless nil, says which of the selected messages the case only lists or withholds.
	Plan *culling.Plan
	// OnSealed gets each selected event that the files lack because of Plan. Write calls it in turn with visit.
	OnSealed func(Cut, *event.Envelope) error
	// Omission, unless nil, leaves out what would reveal more than the subject of the case.
	Omission *omission.Omission

	withheld       *withholding
	administration *administration // once it is written; nil: it is selected

	asked   Asked
	later   map[batch]Later
	newer   map[batch]Later               // by author
	ends    map[batch]event.Offset        // the last event of each of later
	end     event.Offset                  // with ByPosting: the last event of its time
	read    event.Offset                  // up to which later and named are known
	named   map[event.RoomID]event.Offset // the last event that has the name of a room
	after   *chat.State                   // once it is written: the state after its last event
	direct  conversations
	annexed int // how many of newer the export has beside its events

	received reception
}

// Asked is what an auditor asks for: what some people did in some rooms, from the event First on. Rooms and people are
// named as package named accepts them.
type Asked struct {
	First         event.Offset
	Since, Until  event.Time // 0: there is no limit
	Rooms, People []string
	SelectedOnly  bool // the files must tell nothing of other events, not even who was present
	// Index is that of the log; nil: all events are read. With it, the states of a case that is narrowed to rooms or
	// people have only the names, sessions and audiences that its files show.
	Index *auditindex.Index
	// Last is the last event up to Until, if the log goes on after it; 0: it does not, or that is not known.
	Last event.Offset
	// WithConversations adds what others wrote in the direct conversations of People, also in imported ones. Rooms and
	// times still apply.
	WithConversations bool
	// Withhold names rooms that are left out and counted.
	Withhold []string
	// WithRooms adds what People received or read in any room. It includes WithConversations.
	WithRooms bool
	// WithoutMatches leaves out all kinds of events that can reveal a content policy or its matches.
	WithoutMatches bool
	// WithoutAdministration leaves out what administration describes. It needs SelectedOnly.
	WithoutAdministration bool
	// ByAuthor says that People does not select the messages that they imported for others.
	ByAuthor bool
	// FromEvent says that First is later than Since requires.
	FromEvent bool
	// RoomRanges has the rooms that are selected only in some ranges of events.
	RoomRanges RoomRanges
}

// RoomRanges has the ranges of events to which some rooms are limited.
type RoomRanges map[event.RoomID]event.OffsetRanges

// Excludes reports whether an event is in one of the rooms, or searches one, outside of its ranges.
func (r RoomRanges) Excludes(e *event.Envelope) bool {
	if len(r) == 0 {
		return false
	}
	isOutside := func(room event.RoomID) bool { return r[room] != nil && !r[room].Has(e.Offset) }
	if search, ok := e.Event.(*event.MessageSearched); ok {
		return slices.ContainsFunc(search.Rooms, isOutside)
	}
	return isOutside(e.Room)
}

// Find starts a case: it finds the rooms and people that an auditor has named, in the log up to head, because a name can
// also mean a removed room or a removed account. base is as in FeedConfig.
func Find(ctx context.Context, src Source, q Asked, head event.Offset, base func(context.Context, event.Offset) (*chat.State, error)) (*Case, error) {
	names, err := q.Index.Names(ctx, src, head, slices.Concat(q.Rooms, q.People, q.Withhold)...)
	if err != nil {
		return nil, err
	}
	c := &Case{asked: q, named: map[event.RoomID]event.Offset{}, later: map[batch]Later{}, newer: map[batch]Later{},
		ends: map[batch]event.Offset{}, direct: newConversations(), received: newReception(base)}
	c.asked.WithConversations = q.WithConversations || q.WithRooms
	for _, name := range q.Rooms {
		found, err := names.Rooms(name)
		if err != nil {
			return nil, err
		}
		if q.SelectedOnly && len(found) > 1 { // its receiver must not get a room by accident
			return nil, fmt.Errorf("%d rooms have or had the name %q: %q: %w", len(found), name, found, named.ErrMany)
		}
		c.Rooms = append(c.Rooms, found...)
	}
	for _, name := range q.People {
		found, err := names.People(addresslist.Bare(name))
		if err != nil {
			return nil, err
		}
		if q.SelectedOnly && len(found) > 1 && slices.ContainsFunc(found, event.Principal.Parked) {
			return nil, fmt.Errorf("several people have had the address %q: %q: %w", name, found, named.ErrMany)
		}
		c.People = append(c.People, found...)
	}
	slices.Sort(c.Rooms)
	c.Rooms = slices.Compact(c.Rooms)
	if err := c.findWithheld(names); err != nil {
		return nil, err
	}
	c.People, c.During = names.Tenures(c.People...).Split()
	if err := c.follow(ctx, src, head); err != nil {
		return nil, err
	}
	return c, nil
}

// Asked returns what the auditor has asked for.
func (c *Case) Asked() Asked { return c.asked }

// LeaveOutMatches sets Asked.WithoutMatches. A case with a Plan needs that, because a match has words of its message.
func (c *Case) LeaveOutMatches() { c.asked.WithoutMatches = true }

// CatchUp reads the log up to an event. That may add to ByOthers.
func (c *Case) CatchUp(ctx context.Context, src Source, to event.Offset) error {
	return c.follow(ctx, src, to)
}

// Limits returns the rooms, people and times of the case, for the record of its export.
func (c *Case) Limits() event.Disclosure {
	limits := event.Disclosure{Rooms: c.notWithheld(c.Rooms), Since: c.asked.Since, Until: c.asked.Until,
		People: c.tenures(), Conversations: c.notWithheld(c.ByOthers().Rooms())}
	if c.asked.FromEvent {
		limits.First = c.asked.First
	}
	return limits
}

// tenures returns the addresses of the people, each with the time in which it is selected.
func (c *Case) tenures() (all event.Tenures) {
	if len(c.During) > 0 {
		return c.During
	}
	for _, address := range c.People {
		all = append(all, event.Tenure{Address: address})
	}
	return all
}

// StateAfter returns, after Write, the state after the last event of the case.
func (c *Case) StateAfter() *chat.State { return c.after }

// Later counts messages that were posted in the period of a case, but imported, corrected or withdrawn only after that
// period. The case lacks this.
type Later struct {
	Messages    int
	First, Last event.Time // when that was
}

func (l Later) and(at event.Time) Later {
	if l.Messages++; l.First == 0 || at < l.First {
		l.First = at
	}
	l.Last = max(l.Last, at)
	return l
}

// batch is what imported messages have in common if a case has all of them or none.
type batch struct {
	room       event.RoomID
	author, by event.Principal
	received   bool // by the people of the case
}

// late counts a message that was posted in the time of the case, and imported, corrected or withdrawn after it.
func (c *Case) late(e *event.Envelope) {
	if c.asked.Until == 0 || e.At <= c.asked.Until || c.asked.RoomRanges.Excludes(e) {
		return
	}
	in := func(posted event.Time) bool { return posted >= c.asked.Since && posted <= c.asked.Until }
	counts := func(by event.Principal, at event.Time) bool {
		return c.direct.theirs[e.Room] || c.During.Allows(by, at)
	}
	received := func(o event.Offset) bool { return c.received.ranges.Has(e.Room, o) }
	switch v := e.Event.(type) {
	case *event.MessageImported:
		key, byAuthor := batch{e.Room, v.Author, e.By, received(e.Offset)}, counts(v.Author, v.PostedAt)
		if in(v.PostedAt) && (byAuthor || key.received || c.During.Has(e.By, e.At)) {
			c.later[key], c.ends[key] = c.later[key].and(e.At), e.Offset
			return
		}
		key.received = received(cmp.Or(v.Replaces.Offset, e.Offset))
		if v.Replaces.Any() && in(v.Replaces.At) && v.PostedAt > c.asked.Until && (byAuthor || key.received) {
			c.newer[key] = c.newer[key].and(v.PostedAt)
		}
	case *event.Posted:
		key := batch{e.Room, e.By, e.By, received(v.Replaces.Offset)}
		if v.Replaces.Any() && in(v.Replaces.At) && (key.received || counts(e.By, e.At)) {
			c.newer[key] = c.newer[key].and(e.At)
		}
	}
}

// Later counts the messages by the people and in the rooms of the case that were posted in its period, but imported
// after it. After Write the count includes the imports up to the checkpoint. With ByPosting the case lacks none.
func (c *Case) Later() Later {
	if c.ByPosting {
		return Later{}
	}
	return c.sum(c.later)
}

// GoByPosting makes a case of a period select imported messages by the time of their posting. last is the last event of the period,
// or the one before it if it has none. It returns the last event that the case needs, of a log with size events. now is a state that has them.
//
// A case whose rooms have no imported messages stays as it is.
func (c *Case) GoByPosting(ctx context.Context, src Source, now *chat.State, last, size event.Offset) (event.Offset, error) {
	if c.asked.Since == 0 && c.asked.Until == 0 {
		return last, nil
	}
	if c.asked.Last != 0 && last > c.asked.Last {
		return 0, chat.Refuse(chat.CodeUnavailable, "the clock was corrected during the export: try again")
	}
	if err := c.follow(ctx, src, size); err != nil {
		return 0, err
	}
	c.end = last
	for k, o := range c.ends {
		if c.selects(k) {
			c.ByPosting, last = true, max(last, o)
		}
	}
	for r := range now.Rooms() {
		c.ByPosting = c.ByPosting || r.LastImported != 0 && (len(c.Rooms) == 0 || slices.Contains(c.Rooms, r.ID))
	}
	return last, nil
}

// Corrected counts, in the same way, the messages that their authors corrected or withdrew after the period.
func (c *Case) Corrected() Later {
	lacking := c.sum(c.newer)
	if lacking.Messages -= c.annexed; lacking.Messages <= 0 {
		return Later{}
	}
	return lacking
}

// NoteVersion takes a version that the export has although the case does not select it. Corrected does not count it.
func (c *Case) NoteVersion(e *event.Envelope) {
	m, _ := event.MessageOf(e)
	since, until := c.asked.Since, c.asked.Until
	if m.Replaces.Any() && m.Replaces.At >= since && m.Replaces.At <= until && m.At > until {
		c.annexed++
	}
}

func (c *Case) selects(k batch) bool {
	byPeople := len(c.People) == 0 || slices.Contains(c.People, k.author) ||
		!c.asked.ByAuthor && slices.Contains(c.People, k.by)
	return c.hasRoom(k.room) && (byPeople || k.received || c.direct.theirs[k.room])
}

func (c *Case) sum(all map[batch]Later) (out Later) {
	for k, l := range all {
		if !c.selects(k) || c.withheld.hasRoom(k.room) {
			continue
		}
		if out.Messages += l.Messages; out.First == 0 || l.First < out.First {
			out.First = l.First
		}
		out.Last = max(out.Last, l.Last)
	}
	return out
}

// follow reads the log from where it was read to an offset, for the rooms, ranges and late messages of the case.
func (c *Case) follow(ctx context.Context, src Source, to event.Offset) error {
	if to <= c.read {
		return nil
	}
	if err := c.findConversations(ctx, src, c.read+1, to); err != nil {
		return err
	}
	if err := c.findReceived(ctx, src, c.read+1, to); err != nil {
		return err
	}
	rooms := auditindex.Rooms(c.Rooms...)
	var needed []auditindex.All
	if len(rooms) > 0 {
		needed = append(needed, auditindex.All{rooms, auditindex.Kinds(event.KindRoomCreated, event.KindRoomChanged, event.KindRoomRemoved)})
	}
	if c.asked.Until != 0 {
		needed = append(needed, auditindex.All{auditindex.Dated(c.asked.Since, c.asked.Until), auditindex.People(c.People...), rooms})
	}
	if byOthers := c.ByOthers().Rooms(); c.asked.Until != 0 && len(byOthers) > 0 {
		dated := auditindex.Dated(c.asked.Since, c.asked.Until)
		needed = append(needed, auditindex.All{dated, auditindex.Rooms(byOthers...)})
	}
	first := c.read + 1
	c.read = to
	return c.asked.Index.Find(first, to, needed...).Skim(ctx, src, func(e *event.Envelope) error {
		c.late(e)
		switch e.Event.(type) {
		case *event.RoomCreated, *event.RoomChanged, *event.RoomRemoved:
			c.named[e.Room] = e.Offset
		}
		return nil
	})
}

// CaseFeed is the name in the files of a case, where those of a feed have the name of the feed.
const CaseFeed = "case"

// Part is a part of a case: the events First to Last with their files.
type Part struct {
	First, Last event.Offset
	Receipt     Receipt
	Files       map[string][]byte
	// Contents has readers for the same files. They are valid until the function that gets the part returns.
	Contents map[string]*io.SectionReader
}

// writePart writes the files of a cut, and passes them on.
func (c *Case) writePart(ctx context.Context, cut Cut, run iter.Seq2[event.Envelope, error],
	mk func(fs FS) (Adapter, error), pass func(Part) error) error {
	fs := NewSpooled(c.Spool)
	defer fs.Close()
	a, err := mk(fs)
	if err != nil {
		return err
	}
	r, err := a.Deliver(ctx, cut, run)
	if err != nil {
		return fmt.Errorf("cannot export the events %d to %d: %w", cut.First, cut.Last, err)
	}
	part := Part{First: cut.First, Last: cut.Last, Receipt: r, Contents: fs.Contents()}
	if c.Spool == nil {
		part.Files = fs.Files()
	}
	return pass(part)
}

// Write writes the events first..last of a case. first must be Asked.First of Find. Like a feed, Write starts a new
// part after 10,000 events or 64 MiB. mk returns the adapter, which must write to fs. Write calls visit for each selected
// event, while it is the present event of the cut, and part for each part with its files.
//
// size is the size of the checkpoint with which the case is proven: messages that were removed up to that event count
// as erased. The result is for a reader who has the events up to end.
func (c *Case) Write(ctx context.Context, src Source, first, last, end, size event.Offset,
	mk func(fs FS) (Adapter, error), part func(Part) error, visit func(Cut, event.Envelope) error) (*Needed, error) {
	if err := c.follow(ctx, src, size); err != nil {
		return nil, err
	}
	reading, err := c.planReading(ctx, src, first, last, size)
	if err != nil {
		return nil, err
	}
	gone, err := reading.gone(ctx, size)
	if err != nil {
		return nil, err
	}
	at, begin := reading.before, first
	need := newNeeds(at)
	if first > 1 {
		need.offsets[1], need.offsets[first-1] = true, true // the domain, and when the time before ended
	}
	for _, r := range c.Rooms {
		if _, ok := at.Room(r); ok {
			need.place(r)
		} else {
			need.open(c.named[r]) // it was removed before, or is made later
		}
	}
	if err := c.needCreations(ctx, src, need, first, last); err != nil {
		return nil, err
	}
	filter := c.scopeFilter()
	if c.asked.WithoutAdministration {
		c.administration = &administration{people: filter.people, rooms: set(reading.writtenIn),
			firstWritten: map[event.Principal]event.Offset{}}
		if len(c.Rooms) == 0 {
			c.administration.firstMessages = map[event.RoomID]event.Offset{}
		}
		filter.administration = c.administration
	}
	filter.withheld, filter.omission, filter.sieve = c.withheld, c.Omission, culling.NewSieve(c.Plan)
	if c.withheld != nil && !c.asked.SelectedOnly { // the reader counts the withheld messages among the received ones
		c.withheld.note = c.received.note
	}
	filter.selectedOnly, filter.withoutMatches = c.asked.SelectedOnly, c.asked.WithoutMatches
	log, lost, state := without{src, gone}, map[event.Offset]event.Envelope{}, at
	var shown *logreplay.Sessions
	openPart := func(until event.Offset) (Cut, iter.Seq2[event.Envelope, error], error) {
		cut, run, err := reading.cut(ctx, first, until, state, log, filter)
		if err != nil {
			return Cut{}, nil, err
		}
		cut.whole, cut.exportedUpTo, cut.dir.shownAtStart = true, size, shown
		cut.form = form03
		return cut, run, nil
	}
	for first <= last {
		need.begun = map[event.RoomID]bool{}
		until, events, bytes := last, 0, 0
		if first <= c.end && !c.OnePart { // no conversation goes on after the time of the case
			until = c.end
		}
		cut, run, err := openPart(until)
		if err != nil {
			return nil, err
		}
		filter.sealed = func(e *event.Envelope) error {
			if _, isMessage := event.MessageOf(e); isMessage && e.Erased { // the verdict says who erased it
				lost[e.Offset] = *e
			}
			return cmp.Or(ctx.Err(), c.visitSealed(cut, e))
		}
		for e, err := range run {
			if err == nil {
				err = ctx.Err()
			}
			if err != nil {
				return nil, err
			}
			if need.event(cut, &e); e.Erased && !filter.beyond(&e) {
				lost[e.Offset] = e
			}
			c.noteActive(&e)
			c.received.note(&e)
			if err := visit(cut, e); err != nil {
				return nil, err
			}
			n, _ := (&event.Draft{Meta: e.Meta, Event: e.Event}).Size() // an unknown kind is an error of the adapter
			events, bytes = events+1, bytes+n
			if !c.OnePart && (events >= DefaultMaxEvents || bytes >= maxCutBytes) {
				until = e.Offset
				break
			}
		}
		filter.sealed = nil // the adapter reads the part again
		cut, run, err = openPart(until)
		if err != nil {
			return nil, err
		}
		if err := c.writePart(ctx, cut, run, mk, part); err != nil {
			return nil, err
		}
		state, shown, first = cut.dir.state, cut.dir.shown, until+1
	}
	c.after = state
	for _, r := range c.Rooms { // the summary has their last names
		if room, ok := state.Room(r); ok {
			need.open(room.Revision)
		} else {
			need.open(c.named[r])
		}
	}
	if err := need.removals(ctx, src, reading.removals, lost); err != nil {
		return nil, err
	}
	return need.result(begin, end), nil
}
