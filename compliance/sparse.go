package compliance

import (
	"context"
	"errors"
	"iter"
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// reading says which events a case reads and folds in order to write its files.
type reading struct {
	src      Source
	before   *chat.State           // before the first event of the case
	removals auditindex.Candidates // what may have removed a text or file of the case
	// writtenIn is the result of roomsWrittenIn. Without partial, only Asked.WithoutAdministration sets it.
	writtenIn []event.RoomID

	// partial is nil if all events are read and folded. The other fields are then unused.
	partial   *logreplay.Partial
	events    auditindex.Candidates
	unchained bool // the files have no chain values
}

// planReading prepares the reading of the events first..last, under a checkpoint of a size.
func (c *Case) planReading(ctx context.Context, src Source, first, last, size event.Offset) (*reading, error) {
	// A complete case of people shows who else was in any room that they entered, so it needs nearly all events.
	if c.asked.Index != nil && (len(c.Rooms) > 0 || len(c.People) > 0 && c.asked.SelectedOnly) {
		return c.planSparse(ctx, src, first, last, size)
	}
	before, err := stateBefore(ctx, src, first, c.received.base)
	if err != nil {
		return nil, err
	}
	removals := c.asked.Index.Erasures(c.descriptions(before, first, last), size)
	removals.Add(c.asked.Index.Find(first, size, removing))
	r := &reading{src: src, before: before, removals: removals}
	if c.asked.WithoutAdministration {
		r.writtenIn, err = c.roomsWrittenIn(ctx, src, first, last)
	}
	return r, err
}

// planSparse is planReading for a case that reads only its own events, and what they depend on.
func (c *Case) planSparse(ctx context.Context, src Source, first, last, size event.Offset) (*reading, error) {
	index, alone := c.asked.Index, c.asked.SelectedOnly
	rooms, people := set(c.Rooms), set(c.People)
	hasSessions := func(room event.RoomID, user event.Principal) bool {
		return (len(rooms) == 0 || rooms[room]) && (!alone || len(people) == 0 || people[user])
	}
	writtenIn, err := c.roomsWrittenIn(ctx, src, first, last)
	if err != nil {
		return nil, err
	}
	var withRecipients []event.RoomID
	if !c.NoRecipients {
		withRecipients = c.notWithheld(writtenIn)
	}
	r := &reading{src: src, writtenIn: writtenIn, unchained: alone,
		partial: logreplay.ForRooms(withRecipients, hasSessions)}
	if r.before, err = c.beginReplay(ctx, src, r.partial, first, last); err != nil {
		return nil, err
	}
	if r.events, err = r.partial.Events(ctx); err != nil {
		return nil, err
	}
	next, selected := r.before.Offset()+1, c.selectable(src, first, last)
	r.events.Add(selected)
	if !alone { // its files show who was present
		r.events.Add(index.Find(next, last, auditindex.All{auditindex.Rooms(c.Rooms...)}))
	}
	err = r.events.Between(next, first-1).Skim(ctx, src, func(e *event.Envelope) error {
		return r.partial.Apply(ctx, r.before, e)
	})
	if err != nil {
		return nil, err
	}
	selected.Add(c.descriptions(r.before, first, last))
	r.removals = index.Erasures(selected, size)
	if len(writtenIn) > 0 {
		r.removals.Add(index.Find(first, size, append(slices.Clip(removing), auditindex.Rooms(writtenIn...))))
	}
	return r, nil
}

// beginReplay begins a replay before the event first, and returns its state. That is a snapshot, unless the
// replay needs only a few events since the start of the log: a snapshot has the sessions and marks of the whole pool.
func (c *Case) beginReplay(
	ctx context.Context, src Source, p *logreplay.Partial, first, last event.Offset,
) (*chat.State, error) {
	index := c.asked.Index
	if c.asked.SelectedOnly && index.Few(p.Structural(index, 1, first-1)) {
		empty := chat.NewStateToRead()
		p.Begin(index, src, empty, last)
		if open, err := p.FindOpenRooms(ctx); err != nil || len(open) == 0 {
			return empty, err
		}
	}
	start, err := logreplay.Start(ctx, c.received.base, first)
	if err == nil {
		p.Begin(index, src, start, last)
	}
	return start, err
}

// inPeriod returns the candidates for a question among those of the events first..last that the case can select.
func (c *Case) inPeriod(first, last event.Offset, question ...auditindex.Any) auditindex.Candidates {
	if !c.ByPosting {
		return c.asked.Index.Find(first, last, question)
	}
	found := c.asked.Index.Find(first, min(c.end, last), question)
	imports := append(auditindex.All{auditindex.Dated(c.asked.Since, c.asked.Until)}, question...)
	found.Add(c.asked.Index.Find(max(first, c.end+1), last, imports))
	return found
}

// selectable returns the candidates for what the filter of the case wants, apart from the starts and losses of nodes.
func (c *Case) selectable(src Source, first, last event.Offset) auditindex.Candidates {
	found := c.inPeriod(first, last, auditindex.People(c.People...), auditindex.Rooms(c.Rooms...))
	if byOthers := c.ByOthers(); len(byOthers) > 0 {
		found.Add(c.finder(src).Within(byOthers, c.inPeriod(first, last, auditindex.Kinds(writtenKinds...)), last))
	}
	return found
}

// roomsWrittenIn returns at least the rooms in which a selected event is one of writtenKinds.
func (c *Case) roomsWrittenIn(ctx context.Context, src Source, first, last event.Offset) ([]event.RoomID, error) {
	if len(c.Rooms) > 0 {
		return c.Rooms, nil
	}
	rooms := set(c.ByOthers().Rooms())
	own := c.inPeriod(first, last, auditindex.People(c.People...), auditindex.Kinds(writtenKinds...))
	err := own.Skim(ctx, src, func(e *event.Envelope) error {
		if slices.Contains(writtenKinds, e.Kind()) && c.mayInvolvePeople(e) {
			rooms[e.Room] = true
		}
		return nil
	})
	return slices.Sorted(maps.Keys(rooms)), err
}

// mayInvolvePeople reports whether an event has an address of the people as its actor or author.
func (c *Case) mayInvolvePeople(e *event.Envelope) bool {
	message, _ := event.MessageOf(e)
	_, acted := slices.BinarySearch(c.People, e.By)
	_, wrote := slices.BinarySearch(c.People, message.By)
	return wrote || acted && (!c.asked.ByAuthor || e.Kind() != event.KindMessageImported)
}

// descriptions returns the candidates for the events from which a room has its description during the case.
func (c *Case) descriptions(before *chat.State, first, last event.Offset) auditindex.Candidates {
	all := c.asked.Index.Find(first, last,
		auditindex.All{auditindex.Kinds(event.KindRoomCreated, event.KindRoomChanged), auditindex.Rooms(c.Rooms...)})
	var revisions []event.Offset
	for room := range before.Rooms() {
		if c.hasRoom(room.ID) {
			revisions = append(revisions, room.Revision)
		}
	}
	all.Add(auditindex.Of(revisions...))
	return all
}

// gone returns what was removed up to the checkpoint, as far as it concerns the case.
func (r *reading) gone(ctx context.Context, size event.Offset) (*gone, error) {
	g := newGone(size + 1)
	return g, r.removals.Skim(ctx, r.src, func(e *event.Envelope) error {
		g.add(e)
		return nil
	})
}

// cut is NewCut for a part of the case.
func (r *reading) cut(
	ctx context.Context, first, last event.Offset, base *chat.State, log without, filter *Filter,
) (Cut, iter.Seq2[event.Envelope, error], error) {
	if r.partial == nil {
		return NewCut(CaseFeed, first, last, base, log, filter)
	}
	read := r.events.Between(first, last).Each
	if r.unchained {
		read = r.events.Between(first, last).Skim
	}
	errStopped := errors.New("the reader has stopped")
	events := func(yield func(event.Envelope, error) bool) {
		err := read(ctx, r.src, func(e *event.Envelope) error {
			if !yield(log.gone.redact(e), nil) {
				return errStopped
			}
			return nil
		})
		if err != nil && !errors.Is(err, errStopped) {
			yield(event.Envelope{}, err)
		}
	}
	cut := Cut{Feed: CaseFeed, First: first, Last: last, filter: filter}
	cut.dir = &cursor{state: base, log: log, source: log}
	apply := func(s *chat.State, e *event.Envelope) error { return r.partial.Apply(ctx, s, e) }
	return cut, cut.run(base, events, apply), nil
}
