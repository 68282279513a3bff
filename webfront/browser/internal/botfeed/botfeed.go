// Package botfeed finds the messages that are due in the stream of a bot account, in the order of the log. It reads no
// texts.
package botfeed

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/mentions"
	"parley/webfront/browser/view"
)

// perRoom is how many messages of one room a step looks at.
const perRoom = 100

// Due is a message or a correction of somebody else.
type Due struct {
	Room     event.RoomID
	ID       uint64
	Corrects uint64 // id of the first version; 0: the message is new
	Offset   event.Offset
}

// Feed is the position of one stream.
type Feed struct {
	user   event.Principal
	reader *view.Reader
	gate   gate.Gate

	offset   event.Offset // all that is due up to it was returned
	caughtUp bool
	skipped  map[event.RoomID]bool // rooms without history that NewlySkipped has returned
	// The next two maps only save work.
	handled map[event.RoomID]uint64        // the room has nothing due up to this id
	next    map[event.RoomID]history.Place // where the last step has stopped in the middle of a room
}

// New returns the feed of an account after an offset.
func New(user event.Principal, after event.Offset, reader *view.Reader, g gate.Gate) *Feed {
	return &Feed{user: user, reader: reader, gate: g, offset: after, skipped: map[event.RoomID]bool{},
		handled: map[event.RoomID]uint64{}, next: map[event.RoomID]history.Place{}}
}

// Offset returns up to where Next has returned everything.
func (f *Feed) Offset() event.Offset { return f.offset }

// CaughtUp reports whether the last call of Next has reached the end of its state.
func (f *Feed) CaughtUp() bool { return f.caughtUp }

// NewlySkipped returns those of the account's rooms that Next skips because their history is off, each once.
func (f *Feed) NewlySkipped(st *chat.State, rooms []chat.Room) (ids []event.RoomID) {
	for i := range rooms {
		id := rooms[i].ID
		if st.ShowsHistory(id) {
			delete(f.skipped, id)
		} else if !f.skipped[id] {
			f.skipped[id] = true
			ids = append(ids, id)
		}
	}
	return ids
}

// batch is what one step has found in one room.
type batch struct {
	room     event.RoomID
	last     uint64            // of the room
	messages []history.Message // without texts, in the order of posting
	cutShort bool              // the room has more
}

// Next returns the next messages of the account's rooms, and the next mentions of it in other rooms.
func (f *Feed) Next(ctx context.Context, st *chat.State, rooms []chat.Room) ([]Due, error) {
	if f.caughtUp && st.Offset() == f.offset {
		return nil, nil
	}
	batches, err := f.mentionsOutside(ctx, st, rooms)
	for i := 0; i < len(rooms) && err == nil; i++ {
		if r := &rooms[i]; r.LastMessage > f.handled[r.ID] && gate.Searchable(st, r.ID, f.user) {
			var b batch
			b, err = f.nextInRoom(ctx, r)
			batches = append(batches, b)
		}
	}
	if err != nil {
		return nil, err
	}
	horizon := st.Offset() // beyond it, a room that was cut short may have messages that are not known yet
	for _, b := range batches {
		if b.cutShort {
			horizon = min(horizon, max(f.offset, lastPosted(b.messages)))
		}
	}
	var due []Due
	for _, b := range batches {
		due = append(due, f.take(st, b, horizon)...)
	}
	slices.SortFunc(due, func(a, b Due) int { return cmp.Compare(a.Offset, b.Offset) })
	f.offset, f.caughtUp = horizon, horizon == st.Offset()
	return due, nil
}

func lastPosted(messages []history.Message) (last event.Offset) {
	for i := range messages {
		if messages[i].Importer == "" {
			last = max(last, messages[i].Offset)
		}
	}
	return last
}

// take returns what is due in a batch up to an offset, and notes where its room goes on.
func (f *Feed) take(st *chat.State, b batch, upTo event.Offset) (due []Due) {
	for i := range b.messages {
		m := &b.messages[i]
		if m.Importer == "" && m.Offset > upTo {
			return due
		}
		f.next[b.room] = m.Place().Next()
		if m.Importer == "" && m.Offset > f.offset && !st.Wrote(f.user, m.By, m.At) {
			due = append(due, Due{Room: b.room, ID: m.ID, Corrects: m.Replaces.Original(), Offset: m.Offset})
		}
	}
	if !b.cutShort {
		f.handled[b.room] = b.last
		delete(f.next, b.room)
	}
	return due
}

// nextInRoom returns the messages of a room from about the feed's offset on.
func (f *Feed) nextInRoom(ctx context.Context, r *chat.Room) (batch, error) {
	b := batch{room: r.ID, last: r.LastMessage}
	t, err := f.reader.Timeline(ctx)
	if err != nil {
		return b, err
	}
	in := history.During(0, 0)
	var known bool
	if in.First, known = f.next[r.ID]; !known {
		if in.First, err = f.locate(ctx, t, r.ID); err != nil {
			return b, err
		}
		f.next[r.ID] = in.First
	}
	places, err := t.Places(r.ID, in, false, perRoom)
	b.cutShort = len(places) == perRoom
	for i := 0; i < len(places) && err == nil; i++ {
		err = f.add(ctx, &b, places[i].ID)
	}
	return b, err
}

// locate returns a place shortly before the first message of a room that was posted after the feed's offset. It goes
// back in growing steps, so it costs as much as the stream has missed.
func (f *Feed) locate(ctx context.Context, t history.Timeline, room event.RoomID) (history.Place, error) {
	in := history.During(0, 0)
	for step := 1; ; step = min(2*step, perRoom) {
		places, err := t.Places(room, in, true, step)
		if err != nil || len(places) == 0 {
			return in.First, err
		}
		oldest := places[len(places)-1]
		m, err := f.gate.About(ctx, room, oldest.ID)
		if err != nil || m != nil && m.Offset <= f.offset {
			return oldest.Next(), err
		}
		in.Last = oldest.Previous()
	}
}

// add adds a message to a batch, unless it is gone.
func (f *Feed) add(ctx context.Context, b *batch, id uint64) error {
	m, err := f.gate.About(ctx, b.room, id)
	if m != nil {
		b.messages = append(b.messages, *m)
	}
	return err
}

// mentionsOutside returns the messages that mention the account in rooms that it may read, and does not belong to.
func (f *Feed) mentionsOutside(ctx context.Context, st *chat.State, own []chat.Room) (batches []batch, err error) {
	window := func(id event.RoomID) mentions.Window {
		_, isOwn := slices.BinarySearchFunc(own, id, func(r chat.Room, id event.RoomID) int {
			return cmp.Compare(r.ID, id)
		})
		if isOwn || !gate.Searchable(st, id, f.user) {
			return mentions.Window{}
		}
		r, _ := st.Room(id)
		return mentions.Window{First: f.handled[id] + 1, Last: r.LastMessage}
	}
	found, complete := f.reader.FindMentions(f.user, mentions.Query{PerRoom: view.MaxUnseen, Window: window})
	if !complete {
		return nil, errors.New("the list of mentions is not ready")
	}
	for room, ids := range found {
		b := batch{room: room, last: window(room).Last}
		isOld := func(m history.Message) bool { return m.Importer == "" && m.Offset <= f.offset }
		for i := len(ids) - 1; i >= 0 && err == nil && !slices.ContainsFunc(b.messages, isOld); i-- {
			err = f.add(ctx, &b, ids[i])
		}
		slices.Reverse(b.messages)
		batches = append(batches, b)
	}
	return batches, err
}
