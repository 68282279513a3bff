package reviews

import (
	"errors"
	"math"

	"parley/log/event"
)

// Needs reports whether an open item, an undrawn period or a violation needs the text at an offset. Profiles have no
// room. For the contents of a file, the offset is that of its upload.
func (q *Queue) Needs(room event.RoomID, text event.Offset) (needed bool, err error) {
	for _, row := range []byte{rowNeeded, rowKeptText} {
		first, end := textKey(row, room, text, event.ReviewItem{}), textKey(row, room, text+1, event.ReviewItem{})
		err = q.reader().Scan(first, end, func(_, _ []byte) bool {
			needed = true
			return false
		})
		if needed || err != nil {
			break
		}
	}
	return needed, err
}

// Violations returns the items of a room that keep their texts until an officer releases them.
func (q *Queue) Violations(room event.RoomID) (items []Item, err error) {
	var itemErr error
	first := textKey(rowKeptText, room, 1, event.ReviewItem{})
	end := textKey(rowKeptText, room, math.MaxUint64, event.ReviewItem{})
	err = q.reader().Scan(first, end, func(key, _ []byte) bool {
		var item Item
		item, _, itemErr = q.Item(itemIDAtEnd(key))
		items = append(items, item)
		return itemErr == nil
	})
	return items, errors.Join(err, itemErr)
}
