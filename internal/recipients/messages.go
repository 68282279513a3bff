package recipients

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/auditindex"
	"parley/log/event"
)

// idRange is the messages of a room from one id to another, both included.
type idRange struct{ first, last uint64 }

// roomMessages has the offsets of all messages of a room, including removed ones. Their ids ascend too.
type roomMessages struct {
	log     auditindex.Source
	offsets []event.Offset
	ids     map[int]uint64 // of the offsets that were read so far, by position
}

func (f Finder) messagesOf(ctx context.Context, room event.RoomID, last event.Offset) (*roomMessages, error) {
	offsets, err := f.Index.InRoom(ctx, f.Log, room, last, event.KindPosted, event.KindMessageImported)
	return &roomMessages{log: f.Log, offsets: offsets, ids: map[int]uint64{}}, err
}

// withIDs returns the range of the messages with some ids. It is empty if there are none.
func (m *roomMessages) withIDs(ids idRange) (event.OffsetRange, error) {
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
func (m *roomMessages) position(id uint64) (int, error) {
	low, high := 0, len(m.offsets)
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

func (m *roomMessages) idAt(position int) (uint64, error) {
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
