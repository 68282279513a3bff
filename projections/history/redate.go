package history

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// redate moves the places that are after a correction of the clock to its time. Otherwise those messages would stay
// at the end of their rooms, and a client that goes on from one of them would miss all new messages.
func redate(w projections.Writer, now event.Time) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: a correction of the clock needs a projections.ReadWriter")
	}
	err := eachPlaceAfter(rows, buried, now, func(room event.RoomID, p Place) error {
		return setStood(w, room, Place{now, p.ID})
	})
	if err != nil {
		return err
	}
	return eachPlaceAfter(rows, kept, now, func(room event.RoomID, p Place) error {
		var m Message
		err := each(rows, room, p.ID, p.ID, func(found Message) (bool, error) {
			m = found
			return false, nil
		})
		if err != nil || m.ID == 0 {
			return err
		}
		m.Redated = now
		return errors.Join(w.Delete(placeKey(kept, room, p)), w.Set(key(room, m.ID), wire.Marshal(&m)),
			w.Set(placeKey(kept, room, m.Place()), placeRow(&m, Present)))
	})
}

// setStood stores where a message was that is gone.
func setStood(w projections.Writer, room event.RoomID, p Place) error {
	return w.Set(key(stood+room, p.ID), binary.BigEndian.AppendUint64(nil, uint64(p.At)))
}

// eachPlaceAfter visits the rows of one kind that are later than a time, in all rooms. It seeks twice for each room.
func eachPlaceAfter(
	rows projections.ReadWriter, kind string, t event.Time, visit func(event.RoomID, Place) error,
) error {
	for from, end := []byte(kind), []byte{kind[0] + 1}; ; {
		var room event.RoomID
		err := rows.Scan(from, end, func(k, _ []byte) bool {
			id, _, _ := bytes.Cut(k[len(kind):], []byte{0})
			room = event.RoomID(id)
			return false
		})
		if err != nil || room == "" {
			return err
		}
		from = []byte(kind + string(room) + "\x01")
		var places []Place
		err = rows.Scan(placeKey(kind, room, Place{t + 1, 0}), from, func(k, _ []byte) bool {
			places = append(places, placeOfKey(k))
			return true
		})
		for i := 0; i < len(places) && err == nil; i++ {
			err = visit(room, places[i])
		}
		if err != nil {
			return fmt.Errorf("cannot move the messages of room %s to the corrected time: %w", room, err)
		}
	}
}
