package recipients

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

// idRange is the messages of a room from one id to another, both included.
type idRange struct{ first, last uint64 }

// read says that an event has shown some messages of a room to somebody.
type read struct {
	offset event.Offset
	ids    idRange
}

// mergeIDs returns the ids of some reads in as few ranges as possible.
func mergeIDs(reads []read) []idRange {
	byFirstID := func(a, b read) int { return cmp.Compare(a.ids.first, b.ids.first) }
	var merged []idRange
	for _, r := range slices.SortedFunc(slices.Values(reads), byFirstID) {
		if last := len(merged) - 1; last >= 0 && r.ids.first <= merged[last].last+1 {
			merged[last].last = max(merged[last].last, r.ids.last)
		} else {
			merged = append(merged, r.ids)
		}
	}
	return merged
}

// roomMessages has the offsets of all messages of a room, including removed ones. Their ids ascend too, but begin anew
// where an import has created the room again after its removal.
type roomMessages struct {
	log       auditindex.Source
	offsets   []event.Offset
	creations []event.Offset
}

func (f Finder) messagesOf(ctx context.Context, room event.RoomID, last event.Offset) (*roomMessages, error) {
	offsets, err := f.Index.InRoom(ctx, f.Log, room, last, event.KindPosted, event.KindMessageImported)
	if err != nil {
		return nil, err
	}
	creations, err := f.Index.InRoom(ctx, f.Log, room, last, event.KindRoomCreated)
	return &roomMessages{log: f.Log, offsets: offsets, creations: creations}, err
}

// shownBy returns the ranges of the messages that some reads have shown. An id means a message of the room as it
// existed at the time of the read.
func (m *roomMessages) shownBy(reads []read) ([]event.OffsetRange, error) {
	byCreation := map[int][]read{} // by the number of earlier creations
	for _, r := range reads {
		creations, _ := slices.BinarySearch(m.creations, r.offset)
		byCreation[creations] = append(byCreation[creations], r)
	}
	var ranges []event.OffsetRange
	for creations, reads := range byCreation {
		messages := m.after(creations)
		for _, ids := range mergeIDs(reads) {
			shown, err := messages.withIDs(ids)
			if err != nil {
				return nil, err
			}
			ranges = append(ranges, shown)
		}
	}
	return ranges, nil
}

// after returns the messages that came after a number of creations of the room, and before the next creation.
func (m *roomMessages) after(creations int) *ascendingMessages {
	begin, end := 0, len(m.offsets)
	if creations > 0 {
		begin, _ = slices.BinarySearch(m.offsets, m.creations[creations-1])
	}
	if creations < len(m.creations) {
		end, _ = slices.BinarySearch(m.offsets, m.creations[creations])
	}
	return &ascendingMessages{log: m.log, offsets: m.offsets[begin:end], ids: map[int]uint64{}}
}

// runsOf returns ranges that have some of the room's messages, and no others. some must be ascending.
func (m *roomMessages) runsOf(some []event.Offset) []event.OffsetRange {
	var runs []event.OffsetRange
	next := -1 // the position that would continue the last run
	for _, offset := range some {
		position, _ := slices.BinarySearch(m.offsets, offset)
		if position == next {
			runs[len(runs)-1].Last = offset
		} else {
			runs = append(runs, event.OffsetRange{First: offset, Last: offset})
		}
		next = position + 1
	}
	return runs
}

// ascendingMessages has the offsets of a room's messages in a part of the log in which their ids ascend.
type ascendingMessages struct {
	log     auditindex.Source
	offsets []event.Offset
	ids     map[int]uint64 // of the offsets that were read so far, by position
}

// withIDs returns the range of the messages with some ids. It is empty if there are none.
func (m *ascendingMessages) withIDs(ids idRange) (event.OffsetRange, error) {
	begin, err := m.position(ids.first)
	if err != nil {
		return event.OffsetRange{}, err
	}
	end, err := m.position(ids.last + 1)
	if err != nil || begin == end {
		return event.OffsetRange{First: 1}, err
	}
	return event.OffsetRange{First: m.offsets[begin], Last: m.offsets[end-1]}, nil
}

// position returns the place of the first message that has an id or a higher one.
func (m *ascendingMessages) position(id uint64) (int, error) {
	low, high, err := m.bounds(id)
	if err != nil {
		return 0, err
	}
	for low < high {
		middle := (low + high) / 2
		found, err := m.idAt(middle)
		if err != nil {
			return 0, err
		}
		if found < id {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low, nil
}

// bounds returns the lowest and the highest position that an id can have, because each message has a higher id than
// the one before. If the ids have no gaps, both are the same.
func (m *ascendingMessages) bounds(id uint64) (low, high int, err error) {
	count := len(m.offsets)
	if count == 0 {
		return 0, 0, nil
	}
	first, err := m.idAt(0)
	if err != nil || id <= first {
		return 0, 0, err
	}
	last, err := m.idAt(count - 1)
	if err != nil || id > last {
		return count, count, err
	}
	steps := uint64(count - 1) // from the first message to the last
	return int(steps - min(last-id, steps)), int(min(id-first, steps)), nil
}

func (m *ascendingMessages) idAt(position int) (uint64, error) {
	if id, known := m.ids[position]; known {
		return id, nil
	}
	events, err := m.log.Read(m.offsets[position], 1)
	if err != nil {
		return 0, err
	}
	if len(events) == 0 {
		return 0, fmt.Errorf("this node does not have event %d yet", m.offsets[position])
	}
	message, ok := event.MessageOf(&events[0])
	if !ok {
		return 0, fmt.Errorf("the index lists event %d as a message, but it is none: %w", events[0].Offset,
			event.ErrCorrupt)
	}
	m.ids[position] = message.ID
	return message.ID, nil
}
