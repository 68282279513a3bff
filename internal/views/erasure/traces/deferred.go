package traces

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/chat"
)

// noteDeferred notes the questions, notes and matched texts that a removal in a room had to leave, unless they were
// erased meanwhile.
func noteDeferred(rows projections.ReadWriter, room event.RoomID, deferred []event.Offset) error {
	for _, offset := range deferred {
		if err := errors.Join(deferNote(rows, offset), deferMatchedText(rows, room, offset)); err != nil {
			return err
		}
		var row []byte
		from, end := span(rowQuestion, "", offset, offset)
		err := each(rows, from, end, func(_ []byte, asked *question) error {
			row = wire.Marshal(asked)
			return nil
		})
		if err == nil && row != nil {
			err = rows.Set(key(rowDeferred, "", offset), row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// releasedQuestions returns the commands that erase the deferred words which nothing covers any more. If the record
// of a question lacks the ids of its rooms, all rooms count: a name may belong to another room by now.
func (f *Finder) releasedQuestions(ctx context.Context, holds *holdings) (out []*chat.EraseTexts, err error) {
	s, protectedRooms := holds.s, sync.OnceValues(holds.protectedRooms)
	from, end := span(rowDeferred, "", 0, s.Offset())
	var released []event.Offset
	err = each(holds.rows, from, end, func(k []byte, asked *question) error {
		e, err := f.event(event.Offset(numberOf(k)))
		if err != nil {
			return err
		}
		rooms, unlisted, err := f.recordedRooms(s, e, asked)
		if err != nil {
			return err
		}
		if unlisted || asked.room != string(asked.roomIn(s)) {
			protected, err := protectedRooms()
			if err != nil {
				return err
			}
			rooms = append(rooms, protected...)
		}
		keep, err := holds.coverInAny(rooms, e)
		if err != nil {
			return err
		}
		if keep == nil {
			released = append(released, e.Offset)
		}
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	released, err = f.WithSequels(ctx, s, released)
	for _, o := range released {
		out = add(out, s, "", o)
	}
	return out, err
}

// protectedRooms returns the rooms, also removed ones, in which a hold or a minimum retention keeps anything.
func (h *holdings) protectedRooms() (protected []event.RoomID, err error) {
	var all []event.RoomID
	err = h.rows.Scan([]byte{rowCategory}, []byte{rowCategory + 1}, func(k, _ []byte) bool {
		room, _, _ := bytes.Cut(k[1:], []byte{0})
		all = append(all, event.RoomID(room))
		return true
	})
	if err != nil {
		return nil, err
	}
	for _, room := range slices.Compact(all) {
		keeps, err := h.in(room)
		if err != nil {
			return nil, err
		}
		if len(keeps) > 0 {
			protected = append(protected, room)
		}
	}
	return protected, nil
}
