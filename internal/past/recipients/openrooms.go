package recipients

import (
	"context"
	"errors"
	"maps"
	"slices"

	"parley/internal/text/roomxml"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// Joins, parts and read markers are most of what people do, but they change an audience only in an open room.
// One exception is accepted: of more than 50,000 marks, the pool forgets the oldest in rooms that are not followed. A
// replay that skips marks does not forget them, and can find messages that such a person did not receive.

// sessionsAndMarks returns the candidates for the Joined, Parted and Marked events that a replay needs, from an event
// on. The replay must have begun.
func (f Finder) sessionsAndMarks(ctx context.Context, r *replay, from event.Offset) (auditindex.Candidates, error) {
	people := auditindex.People(slices.Sorted(maps.Keys(r.addresses))...)
	sessions, marks := auditindex.Kinds(event.KindJoined, event.KindParted), auditindex.Kinds(event.KindMarked)
	wanted := auditindex.Rooms(slices.Sorted(maps.Keys(r.rooms))...)
	allMarks := auditindex.All{people, marks}

	roomEvents := f.Index.Find(from, r.last,
		auditindex.All{auditindex.Kinds(event.KindRoomCreated, event.KindRoomChanged), wanted})
	// Finding the open rooms pays only if it reads fewer events than it can save. Counting without a filter by kind
	// is cheap, so do that first. If the people have clearly more events, it pays nearly always.
	const clearlyMore = 10
	if f.Index.Find(from, r.last, auditindex.All{people}).Len() <= clearlyMore*roomEvents.Len() {
		all := f.Index.Find(from, r.last, auditindex.All{people, wanted, sessions}, allMarks)
		if all.Len() <= roomEvents.Len() {
			return all, nil
		}
	}
	open, err := f.openRooms(ctx, r, roomEvents)
	if err != nil || len(open) == 0 {
		return auditindex.Of(), err
	}
	neededMarks := auditindex.All{people, auditindex.Marks(open...), marks}
	settings := f.Index.Find(from, r.last, auditindex.All{people, auditindex.Kinds(event.KindSettingPublished)})
	usesSettings, err := f.hasRoomSettings(ctx, r, settings)
	if usesSettings { // the mark of a closed room can remove a setting whose number an open room uses too
		neededMarks = allMarks
	}
	return f.Index.Find(from, r.last, auditindex.All{people, auditindex.Rooms(open...), sessions}, neededMarks), err
}

// openRooms returns the rooms of a replay that are open at its start, or become so with one of some events, ascending.
// A room that opens later counts from the start, because sessions and marks outlast that change.
func (f Finder) openRooms(ctx context.Context, r *replay, roomEvents auditindex.Candidates) ([]event.RoomID, error) {
	err := roomEvents.Skim(ctx, f.Log, func(e *event.Envelope) error {
		r.followPrivacy(e)
		return nil
	})
	unwanted := func(room event.RoomID) bool { return !r.wants(room) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.open)), unwanted), err
}

// hasRoomSettings reports whether the people of a replay have a setting by which SIP clients follow or read a room: at
// its start, or by one of some events.
func (f Finder) hasRoomSettings(ctx context.Context, r *replay, published auditindex.Candidates) (bool, error) {
	isOfRoom := func(s event.Setting) bool { return s.Category == roomxml.Follow || s.Category == roomxml.Read }
	for address := range r.addresses {
		for stored := range r.state.Settings(address) {
			if isOfRoom(stored.Setting) {
				return true, nil
			}
		}
	}
	errFound := errors.New("found")
	err := published.Skim(ctx, f.Log, func(e *event.Envelope) error {
		if v, ok := e.Event.(*event.SettingPublished); ok && r.addresses[e.By] && isOfRoom(v.Setting) {
			return errFound
		}
		return nil
	})
	if errors.Is(err, errFound) {
		return true, nil
	}
	return false, err
}
