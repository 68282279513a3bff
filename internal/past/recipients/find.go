// Package recipients follows the recipients of messages through the audit log. Package chat defines who they are for
// one message (chat.State.Recipients). This package answers the two questions that concern many messages:
//
//   - Audiences gives the recipients of each message of a run of events, for archives.
//   - Find gives the messages that some people received or read, for legal holds, searches and exports.
package recipients

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// Received has, for each room, the ranges of the log in which some people were recipients of everything that was
// written there, or read every message. A range can have events of other rooms, and may have no message.
type Received map[event.RoomID]event.OffsetRanges

// Has reports whether the people received or read what was written in a room with an event.
func (r Received) Has(room event.RoomID, offset event.Offset) bool { return r[room].Has(offset) }

// Rooms returns the rooms that have a range, ascending.
func (r Received) Rooms() []event.RoomID { return slices.Sorted(maps.Keys(r)) }

// Query asks what some people received or read.
type Query struct {
	People event.Tenures  // all addresses that the people have had
	Rooms  []event.RoomID // empty: all, including removed rooms
	// First and Last are the events in which the people received messages. First may be 0.
	First, Last event.Offset
	// ReadsUntil is the last event whose reads count, if that is later than Last. Reads count from First on. A read
	// adds its messages whenever they were posted, so the result can have events before First and after Last.
	ReadsUntil event.Offset
}

// Finder reads a node's audit log.
type Finder struct {
	Log   auditindex.Source
	Index *auditindex.Index // nil: the whole log is read
	// Base returns a state at or before an event, which the caller may change, or nil if there is none. It may be nil.
	Base logreplay.Base

	maxReplayed uint64 // 0: there is no limit
}

// isTooCostly reports whether there are more candidates than the finder may replay.
func (f Finder) isTooCostly(candidates auditindex.Candidates) bool {
	return f.maxReplayed != 0 && candidates.Len() > f.maxReplayed
}

// Find answers a query. It reads the events that changed rights, and what the people did themselves, from a snapshot
// before Query.First on. Of the messages of others it reads only those that may mention the people, and the replies in
// open rooms in which the people have written.
func (f Finder) Find(ctx context.Context, q Query) (Received, error) {
	all, err := f.FindAll(ctx, []Query{q})
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

// FindAll answers several queries with one replay. There must be one at least, and all must have the same Last.
func (f Finder) FindAll(ctx context.Context, queries []Query) ([]Received, error) {
	run := newReplay(queries)
	if err := f.replay(ctx, run); err != nil {
		return nil, fmt.Errorf("cannot find what the people received: %w", err)
	}
	all := make([]Received, len(queries))
	for i, t := range run.trackers {
		var err error
		if all[i], err = f.addReads(ctx, t); err != nil {
			return nil, fmt.Errorf("cannot find what the people read: %w", err)
		}
		if err := f.addReplies(ctx, t, run.partial.OpenRooms(), all[i]); err != nil {
			return nil, fmt.Errorf("cannot find the replies to the people: %w", err)
		}
	}
	return all, nil
}

// addReads returns the result of a tracker that has followed the log, with what its people have read.
func (f Finder) addReads(ctx context.Context, t *tracker) (Received, error) {
	q, received := t.query, Received{}
	if len(q.People) == 0 {
		return received, nil
	}
	last := max(q.Last, q.ReadsUntil)
	reads := f.Index.Find(max(q.First, 1), last, auditindex.All{
		auditindex.People(q.People.Addresses()...), auditindex.Rooms(q.Rooms...),
		auditindex.Kinds(event.KindHistoryRead, event.KindMessageSearched),
	}, auditindex.All{auditindex.Reactors(q.People.Addresses()...), auditindex.Rooms(q.Rooms...)})
	if f.isTooCostly(reads) {
		return nil, ErrTooCostly
	}
	err := reads.Skim(ctx, f.Log, func(e *event.Envelope) error {
		t.noteRead(e)
		t.noteImportedReactions(e)
		return nil
	})
	if err != nil {
		return nil, err
	}
	for id, room := range t.rooms {
		ranges, err := f.rangesOf(ctx, id, room, last)
		if err != nil {
			return nil, fmt.Errorf("room %s: %w", id, err)
		}
		if len(ranges) > 0 {
			received[id] = ranges
		}
	}
	return received, nil
}

// rangesOf returns all ranges of a room. Reads name messages by id, and the import audience gets only imported
// messages, so both need the offsets of the room's messages.
func (f Finder) rangesOf(ctx context.Context, id event.RoomID, room *roomRanges, last event.Offset,
) (event.OffsetRanges, error) {
	ranges, importsOnly := room.live.ranges, event.MergeRanges(room.importsOnly.ranges)
	if len(room.reads)+len(importsOnly) == 0 {
		return event.MergeRanges(ranges), nil
	}
	messages, err := f.messagesOf(ctx, id, last)
	if err != nil {
		return nil, err
	}
	shown, err := messages.shownBy(room.reads)
	if err != nil {
		return nil, err
	}
	ranges = append(ranges, shown...)
	if len(importsOnly) > 0 {
		imported, err := f.Index.InRoom(ctx, f.Log, id, last, event.KindMessageImported)
		if err != nil {
			return nil, err
		}
		outside := func(offset event.Offset) bool { return !importsOnly.Has(offset) }
		ranges = append(ranges, messages.runsOf(slices.DeleteFunc(imported, outside))...)
	}
	return event.MergeRanges(ranges), nil
}
