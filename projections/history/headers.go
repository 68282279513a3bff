package history

import (
	"encoding/binary"
	"errors"
	"slices"

	"parley/log/event"
	"parley/log/wire"
)

// Header says who wrote a message, and what it replaces.
type Header struct {
	ID       uint64
	At       event.Time
	By       event.Principal
	Replaces event.Replaced
}

// importer reads who has imported the message of a row.
type importer event.Principal

func (by *importer) code(c *wire.Coder) { wire.Str(c, 11, by) }

// code reads a part of the row that Message.Code writes.
func (h *Header) code(c *wire.Coder) {
	wire.Int(c, 2, &h.At)
	wire.Str(c, 3, &h.By)
	c.Sub(12, h.Replaces.Code)
}

// Headers returns the last n of the messages first..last of a room that are kept, by id. n is at least 1.
func (t Timeline) Headers(room event.RoomID, first, last uint64, n int) (all []Header, err error) {
	rows, err := t.rows()
	if err != nil || first > last {
		return nil, err
	}
	var coder wire.Coder
	var bad error
	until := t.expiredUpTo(room)
	err = rows.ScanBack(key(room, first), append(key(room, last), 0), func(k, row []byte) bool {
		all = append(all, Header{ID: binary.BigEndian.Uint64(k[len(k)-8:])})
		bad = coder.Read(row, all[len(all)-1].code)
		if bad != nil || all[len(all)-1].At > until {
			return bad == nil && len(all) < n
		}
		all = all[:len(all)-1]
		var by importer
		bad = coder.Read(row, by.code)
		return bad == nil && by != "" // all messages before a posted one are older
	})
	slices.Reverse(all)
	return all, errors.Join(err, bad)
}
