package history

import (
	"encoding/binary"

	"parley/log/event"
)

// Gone is Places for the messages that were removed or purged.
func (t Timeline) Gone(room event.RoomID, in Span, back bool, n int) (out []Place, err error) {
	err = t.scan(buried, room, in, back, func(p Place, _ []byte) bool {
		out = append(out, p)
		return len(out) < n
	})
	return out, err
}

// Newest returns the id of the newest version of a message, by that of its first one. It also knows those that are gone or in no history.
func (t Timeline) Newest(room event.RoomID, first uint64) (uint64, error) {
	rows, err := t.rows()
	if err != nil {
		return 0, err
	}
	v, _, err := rows.Get(newestKey(room, first))
	if len(v) != 8 {
		return first, err
	}
	return binary.BigEndian.Uint64(v), err
}
