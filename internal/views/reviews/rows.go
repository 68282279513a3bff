package reviews

import (
	"cmp"
	"encoding/binary"
	"time"

	"parley/log/event"
)

// The first bytes of the rows' keys. Numbers have 8 bytes, big-endian. A queue is the number of a supervision.
const (
	rowItem       = 'i' // queue, offset: Item
	rowPeriod     = 'p' // queue: period
	rowPopulation = 'm' // queue, offset: candidate, until its period closes
	rowShown      = 's' // queue, offset, reviewer: offset of the last event that displayed the item
	rowReporter   = 'w' // id of the first version, room, reporter: offset of their latest report
	rowDueHour    = 'h' // queue, hour: how many open items become due in it
	rowGroup      = 'g' // queue, room, a zero byte, author: group
	rowLastRead   = 'f' // nothing: offsets of the latest FileRead and of its upload
	rowViolation  = 'v' // offset of a verdict "violation": queue and offset of its item

	// Lists of items. Their keys end with the item's offset, and they have no values.
	rowOpen      = 'o' // queue, day, room
	rowEscalated = 'e' // queue
	rowReported  = 'u' // queue; open reports
	rowDue       = 'd' // queue, due time; of open items
	rowClosed    = 'c' // queue, inverted offset of the last verdict
	rowNeeded    = 'n' // room, a zero byte, offset of the text, queue; of open items, and of candidates as item 0
	rowKept      = 'k' // queue; violations that are not released
	rowKeptText  = 't' // as rowNeeded, for the same items as rowKept
)

const (
	hour        = event.Time(time.Hour)
	day         = 24 * hour
	numberBytes = 8
)

func keyOf(row byte, numbers ...uint64) []byte {
	key := []byte{row}
	for _, n := range numbers {
		key = binary.BigEndian.AppendUint64(key, n)
	}
	return key
}

func itemKey(row byte, id event.ReviewItem) []byte {
	return keyOf(row, uint64(id.Supervision), uint64(id.Offset))
}

func shownKey(id event.ReviewItem, reviewer event.Principal) []byte {
	return append(itemKey(rowShown, id), reviewer...)
}

func reporterKey(room event.RoomID, original uint64, reporter event.Principal) []byte {
	return append(keyOf(rowReporter, original), string(room)+string(reporter)...)
}

func neededKey(room event.RoomID, text event.Offset, by event.ReviewItem) []byte {
	return textKey(rowNeeded, room, text, by)
}

func textKey(row byte, room event.RoomID, text event.Offset, by event.ReviewItem) []byte {
	key := append(keyOf(row), room...)
	return append(key, keyOf(0, uint64(text), uint64(by.Supervision), uint64(by.Offset))...)
}

// queueRange returns the bounds for a scan of one queue's rows.
func queueRange(row byte, queue event.SupervisionID) (first, end []byte) {
	return keyOf(row, uint64(queue)), keyOf(row, uint64(queue)+1)
}

// lastNumber returns the number at the end of a key or value, 0 if that is empty.
func lastNumber(b []byte) uint64 {
	if len(b) < numberBytes {
		return 0
	}
	return binary.BigEndian.Uint64(b[len(b)-numberBytes:])
}

// itemIDAtEnd returns the id of the item whose queue and offset end a key or value.
func itemIDAtEnd(b []byte) event.ReviewItem {
	queue := lastNumber(b[:len(b)-numberBytes])
	return event.ReviewItem{Supervision: event.SupervisionID(queue), Offset: event.Offset(lastNumber(b))}
}

// listKey returns the key that an item has, or would have, in the list of a status.
func listKey(status Status, item *Item) []byte {
	key := keyOf(byte(status), uint64(item.ID.Supervision))
	switch {
	case status == Open:
		key = binary.BigEndian.AppendUint64(key, uint64(item.WrittenAt/day))
		key = append(key, item.Room...)
	case status == Overdue:
		key = binary.BigEndian.AppendUint64(key, uint64(item.Due))
	case status == Closed && len(item.Verdicts) > 0:
		key = binary.BigEndian.AppendUint64(key, ^uint64(item.Verdicts[len(item.Verdicts)-1]))
	}
	return binary.BigEndian.AppendUint64(key, uint64(item.ID.Offset))
}

// listKeys returns the keys of an item in all lists that have it.
func listKeys(item *Item) (keys [][]byte) {
	text := cmp.Or(item.Upload, item.Text) // a message can have a file before it is read
	if item.KeptBy != 0 {
		keys = append(keys, listKey(Kept, item), textKey(rowKeptText, item.Room, text, item.ID))
	}
	if !item.IsOpen() {
		return append(keys, listKey(Closed, item))
	}
	keys = append(keys, listKey(Open, item), listKey(Overdue, item), neededKey(item.Room, text, item.ID))
	if item.Verdict == event.VerdictEscalated {
		keys = append(keys, listKey(Escalated, item))
	}
	if item.IsReport() {
		keys = append(keys, listKey(rowReported, item))
	}
	return keys
}

// period has the settings of a supervision's latest period.
//
//wiregen:method Code
type period struct {
	rate     uint64       `wire:"1"`
	atLeast  uint64       `wire:"2"`
	dueAfter event.Time   `wire:"3"`
	drawnTo  event.Offset `wire:"4"` // the last offset of the period before
	files    bool         `wire:"5"`
}

// candidate is a message in the population of an open period.
//
//wiregen:method Code
type candidate struct {
	offset    event.Offset    `wire:"-"`
	room      event.RoomID    `wire:"1"`
	messageID uint64          `wire:"2"`
	author    event.Principal `wire:"3"`
	postedAt  event.Time      `wire:"4"`
}
