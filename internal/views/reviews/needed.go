package reviews

import "parley/log/event"

// Needs reports whether an open item or an undrawn period needs the text at an offset. Profiles have no room.
// For the contents of a file, the offset is that of its upload.
func (q *Queue) Needs(room event.RoomID, text event.Offset) (needed bool, err error) {
	first, end := neededKey(room, text, event.ReviewItem{}), neededKey(room, text+1, event.ReviewItem{})
	err = q.reader().Scan(first, end, func(_, _ []byte) bool {
		needed = true
		return false
	})
	return needed, err
}
