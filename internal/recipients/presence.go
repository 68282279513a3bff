package recipients

import (
	"context"
	"maps"
	"slices"

	"parley/internal/auditindex"
	"parley/log/event"
)

// Joins, parts and marks are most of what a person does, but they change an audience only in an open room.

// presencePerRoomEvent says when it pays to find the open rooms first: if the people have more joins, parts and marks
// than this for each event that creates or changes a room. Tests lower it.
var presencePerRoomEvent uint64 = 4

// presenceEvents returns the candidates for the joins, parts and marks of a replay's people that can change an
// audience, from an event on. The replay must have begun.
func (f Finder) presenceEvents(ctx context.Context, r *replay, from event.Offset) (auditindex.Candidates, error) {
	people := auditindex.People(slices.Sorted(maps.Keys(r.addresses))...)
	inRooms := func(rooms []event.RoomID) auditindex.Candidates {
		return f.Index.Find(from, r.last,
			auditindex.All{people, auditindex.Rooms(rooms...), auditindex.Kinds(event.KindJoined, event.KindParted)},
			auditindex.All{people, auditindex.Marks(rooms...), auditindex.Kinds(event.KindMarked)})
	}
	all := inRooms(slices.Sorted(maps.Keys(r.rooms)))
	roomEvents := f.Index.Find(from, r.last,
		auditindex.All{auditindex.Kinds(event.KindRoomCreated, event.KindRoomChanged)})
	if all.Len() <= presencePerRoomEvent*roomEvents.Len() {
		return all, nil
	}
	err := roomEvents.Skim(ctx, f.Log, func(e *event.Envelope) error {
		r.notePrivacyOf(e)
		return nil
	})
	// A room that opens later counts too, because sessions and marks outlast that change.
	open := slices.DeleteFunc(slices.Sorted(maps.Keys(r.open)), func(room event.RoomID) bool { return !r.wants(room) })
	if err != nil || len(open) == 0 {
		return auditindex.Of(), err
	}
	return inRooms(open), nil
}
