package history

import (
	"bytes"
	"cmp"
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
			w.Set(placeKey(kept, room, m.Place()), placeRow(&m, Present)), noteMisdated(rows, room, &m))
	})
}

// misdatedSpan returns the earliest place and the latest own time of a room's messages that redate has moved. Both are
// 0 if there are none.
func misdatedSpan(
	scan func(from, to []byte, visit func(k, v []byte) bool) error, room event.RoomID,
) (first, last event.Time, err error) {
	var bad error
	err = scan(key(moved+room, 0), key(moved+room, 1), func(_, row []byte) bool {
		if len(row) != 16 {
			bad = fmt.Errorf("the times of misdated messages have %d bytes: %w", len(row), event.ErrCorrupt)
		} else {
			first, last = event.Time(binary.BigEndian.Uint64(row)), event.Time(binary.BigEndian.Uint64(row[8:]))
		}
		return false
	})
	return first, last, errors.Join(err, bad)
}

// noteMisdated widens the misdatedSpan of a room by a message.
func noteMisdated(rows projections.ReadWriter, room event.RoomID, m *Message) error {
	first, last, err := misdatedSpan(rows.Scan, room)
	if err != nil {
		return err
	}
	row := binary.BigEndian.AppendUint64(nil, uint64(min(cmp.Or(first, m.Redated), m.Redated)))
	return rows.Set(key(moved+room, 0), binary.BigEndian.AppendUint64(row, uint64(max(last, m.At))))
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
