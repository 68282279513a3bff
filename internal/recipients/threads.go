package recipients

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/internal/auditindex"
	"parley/log/event"
)

// A reply notifies everybody who has written in its thread and may still read the room. In an open room these people
// need not be in the audience any more. The room state has no threads, so this file finds such replies in the log.

// author is who wrote under an address at a time.
type author struct {
	address event.Principal
	at      event.Time
}

// addReplies adds the replies that were addressed to the people of a tracker, and that it has not found yet. open has
// the rooms that were open at some time during the replay.
func (f Finder) addReplies(ctx context.Context, t *tracker, open map[event.RoomID]bool, received Received) error {
	if len(t.query.People) == 0 || len(open) == 0 {
		return nil
	}
	rooms, err := f.roomsWithThreads(ctx, t, open, received)
	if err != nil || len(rooms) == 0 {
		return err
	}
	addressees, err := f.repliesToPeople(ctx, t, rooms, received)
	if err != nil || len(addressees) == 0 {
		return err
	}
	q := t.query
	q.Rooms = rooms
	again := newReplay([]Query{q})
	again.trackers, again.visited = nil, slices.Sorted(maps.Keys(addressees))
	again.visit = func(e *event.Envelope) {
		mayRead := func(a author) bool {
			user, _ := again.state.Author(a.address, a.at)
			return again.state.Rights(e.Room, user).ReadHistory
		}
		if slices.ContainsFunc(addressees[e.Offset], mayRead) {
			received[e.Room] = append(received[e.Room], event.OffsetRange{First: e.Offset, Last: e.Offset})
		}
	}
	if err := f.replay(ctx, again); err != nil {
		return err
	}
	for room, ranges := range received {
		received[room] = event.MergeRanges(ranges)
	}
	return nil
}

// roomsWithThreads returns the open rooms in which the people may have missed a reply, ascending. It looks at their
// messages or at the replies of the query, whichever are fewer.
func (f Finder) roomsWithThreads(ctx context.Context, t *tracker, open map[event.RoomID]bool, received Received,
) ([]event.RoomID, error) {
	q := t.query
	written, asked := writtenBy(q.People), auditindex.Rooms(q.Rooms...)
	own := f.Index.Find(1, q.Last, slices.Concat(written, auditindex.All{asked}))
	replies := f.Index.Find(max(q.First, 1), q.Last, auditindex.All{auditindex.Replies(), asked})
	byReplies, fewer := replies.Len() < own.Len(), own
	if byReplies {
		fewer = replies
	}
	rooms := map[event.RoomID]bool{}
	err := fewer.Each(ctx, f.Log, func(e *event.Envelope) error {
		if open[e.Room] && t.wants(e.Room) && (!byReplies || !received.Has(e.Room, e.Offset)) {
			rooms[e.Room] = true
		}
		return nil
	})
	return slices.DeleteFunc(slices.Sorted(maps.Keys(rooms)), func(room event.RoomID) bool {
		return f.Index.Find(1, q.Last, slices.Concat(written, auditindex.All{auditindex.Rooms(room)})).Len() == 0
	}), err
}

func writtenBy(people event.Tenures) auditindex.All {
	messages := auditindex.Kinds(event.KindPosted, event.KindMessageImported)
	return auditindex.All{auditindex.People(people.Addresses()...), messages}
}

// repliesToPeople returns the replies in some rooms that are not among the received messages, each with those of the
// people who had written in its thread.
func (f Finder) repliesToPeople(ctx context.Context, t *tracker, rooms []event.RoomID, received Received,
) (map[event.Offset][]author, error) {
	type messageID struct {
		room event.RoomID
		id   uint64
	}
	roots, writers := map[messageID]uint64{}, map[messageID][]author{}
	addressees := map[event.Offset][]author{}
	inRooms := auditindex.Rooms(rooms...)
	candidates := f.Index.Find(1, t.query.Last, auditindex.All{auditindex.Replies(), inRooms},
		append(writtenBy(t.query.People), inRooms))
	err := candidates.Each(ctx, f.Log, func(e *event.Envelope) error {
		m, isMessage := event.MessageOf(e)
		if _, wanted := slices.BinarySearch(rooms, e.Room); !isMessage || !wanted {
			return nil
		}
		thread := messageID{e.Room, m.ID}
		if m.ReplyTo != 0 {
			thread.id = cmp.Or(roots[messageID{e.Room, m.ReplyTo}], m.ReplyTo)
			roots[messageID{e.Room, m.ID}] = thread.id
		}
		notifies := e.Kind() == event.KindPosted && e.Offset >= t.query.First && len(writers[thread]) > 0
		if notifies && !received.Has(e.Room, e.Offset) {
			addressees[e.Offset] = writers[thread]
		}
		known := func(a author) bool { return a.address == m.By }
		if t.tenures[m.By].Has(m.By, m.At) && !slices.ContainsFunc(writers[thread], known) {
			writers[thread] = append(slices.Clip(writers[thread]), author{m.By, m.At})
		}
		return nil
	})
	return addressees, err
}
