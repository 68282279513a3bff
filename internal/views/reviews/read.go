package reviews

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/chat"
)

func (q *Queue) reader() projections.Reader { return *q.rows.Load() }

// Item returns an item, and whether it exists. chat.State.MayReview says who may see it.
func (q *Queue) Item(id event.ReviewItem) (Item, bool, error) {
	var item Item
	stored, exists, err := q.reader().Get(itemKey(rowItem, id))
	if err == nil && exists {
		err = wire.Unmarshal(stored, &item)
	}
	return item, exists, err
}

// Status selects items of a queue, and their order.
type Status byte

// The statuses.
const (
	Open      Status = rowOpen      // by day and room; includes escalated items
	Escalated Status = rowEscalated // oldest first
	Overdue   Status = rowDue       // by due time
	Closed    Status = rowClosed    // latest verdict first
	Kept      Status = rowKept      // violations that are not released, oldest first
	All       Status = rowItem      // oldest first
)

// Includes reports whether an item has a status at a time.
func (s Status) Includes(item *Item, now event.Time) bool {
	switch s {
	case Open:
		return item.IsOpen()
	case OpenReports:
		return item.IsOpen() && item.IsReport()
	case Escalated:
		return item.Verdict == event.VerdictEscalated
	case Overdue:
		return item.IsOverdue(now)
	case Closed:
		return !item.IsOpen()
	case Kept:
		return item.KeptBy != 0
	}
	return s == All
}

// Selection says which items List visits.
type Selection struct {
	Queue  event.SupervisionID
	Status Status
	Now    event.Time // for Overdue
	// After is the offset in the id of an item that an earlier call has visited, even if its status has changed since.
	// 0 starts at the beginning.
	After event.Offset
}

// List visits items until visit returns false.
func (q *Queue) List(s Selection, visit func(*Item) bool) error {
	first, end := queueRange(byte(s.Status), s.Queue)
	if s.Status == Overdue {
		end = keyOf(rowDue, uint64(s.Queue), uint64(s.Now))
	}
	if s.After != 0 {
		previous, exists, err := q.Item(event.ReviewItem{Supervision: s.Queue, Offset: s.After})
		if err != nil || !exists {
			return err
		}
		first = append(listKey(s.Status, &previous), 0)
	}
	if slices.Compare(first, end) >= 0 {
		return nil
	}
	var itemErr error
	err := q.reader().Scan(first, end, func(key, _ []byte) bool {
		var item Item
		item, _, itemErr = q.Item(event.ReviewItem{Supervision: s.Queue, Offset: event.Offset(lastNumber(key))})
		return itemErr == nil && visit(&item)
	})
	return errors.Join(err, itemErr)
}

// Counts has the numbers of a queue's items. Open includes Overdue.
type Counts struct{ Open, Overdue uint64 }

// Count counts the open items of a queue. It reads a row for each hour in which items become due, and the keys of the
// items that have become due in the present hour.
func (q *Queue) Count(queue event.SupervisionID, now event.Time) (Counts, error) {
	var counts Counts
	first, end := queueRange(rowDueHour, queue)
	err := q.reader().Scan(first, end, func(key, count []byte) bool {
		counts.Open += lastNumber(count)
		if lastNumber(key) < uint64(now/hour) {
			counts.Overdue += lastNumber(count)
		}
		return true
	})
	if err != nil {
		return Counts{}, err
	}
	first, end = keyOf(rowDue, uint64(queue), uint64(now-now%hour)), keyOf(rowDue, uint64(queue), uint64(now))
	err = q.reader().Scan(first, end, func(_, _ []byte) bool {
		counts.Overdue++
		return true
	})
	return counts, err
}

// LatestReport returns the offset of somebody's latest report of any version of a message, or 0. original is the id of
// the first version.
func (q *Queue) LatestReport(reporter event.Principal, room event.RoomID, original uint64) (event.Offset, error) {
	stored, _, err := q.reader().Get(reporterKey(room, original, reporter))
	return event.Offset(lastNumber(stored)), err
}

// ForVerdict returns some items as a chatcmd.ReviewItems of a reviewer needs them. A repeated id counts once.
func (q *Queue) ForVerdict(reviewer event.Principal, ids []event.ReviewItem) ([]chatcmd.ReviewedItem, error) {
	var items []chatcmd.ReviewedItem
	seen := map[event.ReviewItem]bool{}
	for _, id := range ids {
		if seen[id] {
			continue
		}
		seen[id] = true
		item, exists, err := q.Item(id)
		if err != nil {
			return nil, err
		}
		if !exists {
			return nil, chat.RefuseReviewItem(id)
		}
		stored, _, err := q.reader().Get(shownKey(id, reviewer))
		if err != nil {
			return nil, err
		}
		shown := event.Offset(lastNumber(stored))
		if item.hasUnseenVerdict(reviewer, shown) {
			return nil, chat.Refuse(chat.CodeConflict,
				"a colleague has decided item %s since it was shown to you; open it again to see their verdict", id)
		}
		items = append(items, chatcmd.ReviewedItem{Facts: item.ItemFacts, Shown: shown})
	}
	return items, nil
}

// ReviewedUpTo returns the offset before the first text of a room that an open item or an undrawn period needs. The
// later messages of the room are its context. Without such a text it returns the highest offset there can be.
func (q *Queue) ReviewedUpTo(room event.RoomID) (event.Offset, error) {
	needed := uint64(math.MaxUint64)
	first, end := neededKey(room, 1, event.ReviewItem{}), neededKey(room, math.MaxUint64, event.ReviewItem{})
	err := q.reader().Scan(first, end, func(key, _ []byte) bool {
		needed = binary.BigEndian.Uint64(key[len(key)-3*numberBytes:])
		return false
	})
	return event.Offset(needed - 1), err
}
