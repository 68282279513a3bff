package desk

import (
	"cmp"
	"context"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

// placement says that a room is in a category from an event on.
type placement struct {
	from     event.Offset
	category event.CategoryID
}

// ofRoomChange puts the change of a room into words.
func (t *teller) ofRoomChange(ctx context.Context, e *event.Envelope, change *event.RoomChanged) (string, error) {
	before, err := t.categoryBefore(ctx, e.Room, e.Offset)
	if err != nil {
		return "", err
	}
	what := "Changed the room " + quoted(change.Info.Name)
	if now := change.Info.Category; before != "" && before != now {
		what = "Moved the room " + quoted(change.Info.Name) + " from " + t.category(before) + " to " + t.category(now)
	}
	return what + t.access(change.Access, e.At), nil
}

// categoryBefore returns the category that a room was in before an event.
func (t *teller) categoryBefore(ctx context.Context, room event.RoomID, at event.Offset) (event.CategoryID, error) {
	moves, known := t.placements[room]
	if !known {
		var err error
		if moves, err = t.placementsOf(ctx, room); err != nil {
			return "", err
		}
		t.placements[room] = moves
	}
	i, _ := slices.BinarySearchFunc(moves, at, func(p placement, o event.Offset) int { return cmp.Compare(p.from, o) })
	if i == 0 {
		return "", nil
	}
	return moves[i-1].category, nil
}

func (t *teller) category(id event.CategoryID) string {
	if c, ok := t.State.Category(id); ok {
		return "the category " + quoted(c.Info.Name)
	}
	return "the removed category " + string(id)
}

// placementsOf returns where a room has been, from its creation on.
func (d *Desk) placementsOf(ctx context.Context, room event.RoomID) (moves []placement, err error) {
	err = d.each(ctx, 1, d.State.Offset(), func(e *event.Envelope) error {
		var category event.CategoryID
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			category = v.Info.Category
		case *event.RoomChanged:
			category = v.Info.Category
		}
		if e.Room == room && category != "" {
			moves = append(moves, placement{e.Offset, category})
		}
		return nil
	}, auditindex.All{auditindex.Rooms(room), auditindex.Kinds(event.KindRoomCreated, event.KindRoomChanged)})
	return moves, err
}
