package traces

import (
	"context"
	"slices"

	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
)

// Leftovers returns the commands that erase texts which belong to nothing any more: the topics and descriptions of removed
// rooms, replacement texts that no message has, reactions to messages that are gone, and the texts and pictures of
// cleared profiles. The records of content policies go with their message, room or profile, or when they expire.
// It leaves those that a hold or a shortest retention covers. An empty room means all rooms, and also the words
// of searches and the notes that a removal has deferred.
func (f *Finder) Leftovers(ctx context.Context, s *chat.State, room event.RoomID) (out []*chat.EraseTexts, err error) {
	rows, err := f.rows(ctx, s)
	if err != nil {
		return nil, err
	}
	from, end := []byte{rowText}, []byte{rowText + 1}
	if room != "" {
		from, end = span(rowText, room, 0, s.Offset())
	}
	holds := holdings{s: s, rows: rows}
	err = each(rows, from, end, func(k []byte, t *trace) error {
		if t.offset > s.Offset() {
			return nil
		}
		room := event.RoomID(k[1 : len(k)-9])
		if used, err := f.used(ctx, s, room, t); used || err != nil {
			return err
		}
		by, err := holds.coverAny(room, *t)
		if err == nil && by == nil {
			out = add(out, s, room, t.offset)
		}
		return err
	})
	if err != nil || room != "" {
		return out, err
	}
	released, err := f.releasedQuestions(ctx, &holds)
	if err != nil {
		return nil, err
	}
	notes, err := f.releasedNotes(ctx, &holds)
	return slices.Concat(out, released, notes), err
}

// used reports whether the room of a text still exists, and for a replacement text, whether a message has it.
// A reaction is used while a hold keeps its message, and a part of a profile until that profile is cleared.
func (f *Finder) used(ctx context.Context, s *chat.State, room event.RoomID, t *trace) (bool, error) {
	if room == "" {
		return f.usedInProfile(ctx, s, t)
	}
	if r, ok := s.Room(room); !ok || r.CreatedAt > t.at { // an import can make another room with the same id
		return false, nil
	}
	if id := t.reaction.MessageID; id != 0 {
		list, err := f.History(ctx, room, id, id)
		return len(list) == 1 && !list[0].ByAdmin, err
	}
	if t.deferred {
		return false, nil
	}
	if t.matched {
		expired, err := f.expired(ctx, s, room, t)
		return !expired, err
	}
	if !t.replacement {
		return true, nil
	}
	e, err := f.event(t.offset)
	if err != nil {
		return false, err
	}
	v := e.Event.(*event.MessagesRemoved)
	for _, ref := range v.Messages {
		list, err := f.History(ctx, room, ref.MessageID, ref.MessageID)
		if err != nil || len(list) == 1 && list[0].Text == v.Text {
			return true, err
		}
	}
	return false, nil
}

// usedInProfile reports whether a profile has not been cleared since a text, or an erased person's text is in review.
func (f *Finder) usedInProfile(ctx context.Context, s *chat.State, t *trace) (bool, error) {
	author, known := s.People().At(t.by, t.at)
	if used := !known || s.ProfileClearedAt(author.ID) < t.offset; used || !s.IsErased(author.ID) {
		return used, nil
	}
	e, err := f.event(t.offset)
	if err != nil {
		return false, err
	}
	return f.isInReview(ctx, s, e)
}

// add adds an event to the last command, or to a new one. The events of a room must ascend.
func add(to []*chat.EraseTexts, s *chat.State, room event.RoomID, o event.Offset) []*chat.EraseTexts {
	if n := len(to); n == 0 || to[n-1].Room != room || len(to[n-1].Events) == chat.MaxRemoved {
		to = append(to, &chat.EraseTexts{Room: room, Holds: s.KeepEpoch()})
	}
	last := to[len(to)-1]
	last.Events = append(last.Events, o)
	return to
}

// holdings says what legal holds and shortest retentions cover. They cover an event that is no message if they would keep a message
// with its room, author and time. The time is that of the state, which is never ahead of the leader's.
type holdings struct {
	s     *chat.State
	rows  projections.Reader
	keeps map[event.RoomID][]event.Keep

	ofProfiles []event.Keep // nil: not collected yet
}

// coverProfile returns what covers a text or picture of a profile, or nil. A profile is shown in all rooms, so every
// room's minimum retention counts, and every hold on its author, whatever rooms it names. A hold on one room as a whole
// does not.
func (h *holdings) coverProfile(t *trace) *event.Keep {
	holds := h.s.Holds()
	for hold := range holds.All() {
		period := event.Keep{Hold: hold.Name, From: hold.Info.From, To: hold.Info.To, First: hold.Info.FromOffset}
		if keep := covering(holds.WithMisdated(period), t); keep != nil && holds.HasCustodian(hold.Name, t.by, t.at) {
			return keep
		}
	}
	if h.ofProfiles == nil {
		h.ofProfiles = append([]event.Keep{}, holds.KeepsOf("", "")...)
		for r := range h.s.Rooms() {
			h.ofProfiles = append(h.ofProfiles, h.s.Shortest(r.ID).Keeps(h.s.At())...)
		}
	}
	return covering(h.ofProfiles, t)
}

// covering returns the first of some keeps that covers an event, or nil.
func covering(keeps []event.Keep, t *trace) *event.Keep {
	if i := slices.IndexFunc(keeps, func(k event.Keep) bool { return k.Covers(t.offset, t.by, t.at) }); i >= 0 {
		return &keeps[i]
	}
	return nil
}

// cover returns what covers an event in a room, or nil. Without a room only holds on all rooms count.
func (h *holdings) cover(room event.RoomID, t *trace) (*event.Keep, error) {
	keeps, known := h.keeps[room]
	if !known {
		var err error
		if keeps, err = h.in(room); err != nil {
			return nil, err
		}
		if h.keeps == nil {
			h.keeps = map[event.RoomID][]event.Keep{}
		}
		h.keeps[room] = keeps
	}
	return covering(keeps, t), nil
}

// coverAny returns what covers one of some events of a room, or nil. Those without a room count as a part of a profile.
func (h *holdings) coverAny(room event.RoomID, events ...trace) (keep *event.Keep, err error) {
	for i := 0; i < len(events) && keep == nil && err == nil; i++ {
		if room == "" {
			keep = h.coverProfile(&events[i])
		} else {
			keep, err = h.cover(room, &events[i])
		}
	}
	return keep, err
}

// coverInAny returns what covers an event in one of some rooms, or nil.
func (h *holdings) coverInAny(rooms []event.RoomID, e *event.Envelope) (*event.Keep, error) {
	if keep := h.activeHoldOf(e); keep != nil {
		return keep, nil
	}
	for _, room := range rooms {
		if keep, err := h.cover(room, &trace{offset: e.Offset, by: e.By, at: e.At}); keep != nil || err != nil {
			return keep, err
		}
	}
	return nil, nil
}

// activeHoldOf returns the legal hold whose terms or marks an event sets, or nil. Its exports depend on them until it
// is released.
func (h *holdings) activeHoldOf(e *event.Envelope) *event.Keep {
	var name string
	switch v := e.Event.(type) {
	case *event.HoldTermsSet:
		name = v.Hold
	case *event.HoldMarksSet:
		name = v.Hold
	}
	if hold, exists := h.s.Holds().Hold(name); exists && !hold.Released && hold.Since < e.Offset {
		return &event.Keep{Hold: name}
	}
	return nil
}

// in returns what holds keep in a room. For a removed room all categories count that it was ever in.
func (h *holdings) in(room event.RoomID) ([]event.Keep, error) {
	if _, ok := h.s.Room(room); ok {
		return h.s.KeepsAt(room, h.s.At()), nil
	}
	keeps, from := append(h.s.Holds().KeepsOf(room, ""), h.s.Shortest(room).Keeps(h.s.At())...), prefix(rowCategory, room)
	err := h.rows.Scan(from, append(slices.Clip(from), 0xff), func(k, _ []byte) bool { // ids are ASCII
		keeps = append(keeps, h.s.Holds().KeepsOf(room, event.CategoryID(k[len(from):]))...)
		return true
	})
	return keeps, err
}
