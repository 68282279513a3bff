package recipients

import (
	"context"
	"maps"
	"slices"

	"parley/internal/views/auditindex"
	"parley/internal/views/threads"
	"parley/log/event"
)

// A reply notifies everybody who has written in its thread and may still read the room. In an open room these people
// need not be in the audience any more. The room state has no threads, so this file finds such replies in the log.

// author is who wrote under an address at a time.
type author struct {
	address event.Principal
	at      event.Time
	person  event.Principal // the address that means them at the end of the query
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

// roomsWithThreads returns the open rooms in which the people have written, and in which the query has a reply that is
// not among the received messages, ascending.
func (f Finder) roomsWithThreads(ctx context.Context, t *tracker, open map[event.RoomID]bool, received Received,
) ([]event.RoomID, error) {
	q := t.query
	writtenIn := func(rooms ...event.RoomID) auditindex.Candidates {
		return f.Index.Find(1, q.Last, append(writtenBy(q.People), auditindex.Rooms(rooms...)))
	}
	repliesIn := func(rooms []event.RoomID) auditindex.Candidates {
		return f.Index.Find(max(q.First, 1), q.Last, auditindex.All{auditindex.Replies(), auditindex.Rooms(rooms...)})
	}
	inOpenRoom := func(e *event.Envelope) bool { return open[e.Room] && t.wants(e.Room) }
	own, replies := writtenIn(q.Rooms...), repliesIn(q.Rooms)
	if own.Len() <= replies.Len() { // then it pays to find the people's rooms first
		rooms, err := f.roomsOf(ctx, own, inOpenRoom)
		if err != nil || len(rooms) == 0 {
			return nil, err
		}
		replies = repliesIn(rooms)
	}
	rooms, err := f.roomsOf(ctx, replies, func(e *event.Envelope) bool {
		m, _ := event.MessageOf(e)
		return m.ReplyTo != 0 && inOpenRoom(e) && !received.Has(e.Room, e.Offset)
	})
	return slices.DeleteFunc(rooms, func(room event.RoomID) bool { return writtenIn(room).Len() == 0 }), err
}

// roomsOf returns the rooms of those candidates that meet a condition, ascending.
func (f Finder) roomsOf(ctx context.Context, candidates auditindex.Candidates, counts func(*event.Envelope) bool,
) ([]event.RoomID, error) {
	rooms := map[event.RoomID]bool{}
	err := candidates.Skim(ctx, f.Log, func(e *event.Envelope) error {
		if counts(e) {
			rooms[e.Room] = true
		}
		return nil
	})
	return slices.Sorted(maps.Keys(rooms)), err
}

func writtenBy(people event.Tenures) auditindex.All {
	messages := auditindex.Kinds(event.KindPosted, event.KindMessageImported)
	return auditindex.All{auditindex.People(people.Addresses()...), messages}
}

// repliesToPeople returns the replies in some rooms that are not among the received messages, each with those of the
// people who had written in its thread.
func (f Finder) repliesToPeople(ctx context.Context, t *tracker, rooms []event.RoomID, received Received,
) (map[event.Offset][]author, error) {
	type threadID struct {
		room *threads.Tracer // the ids begin anew if an import creates a removed room again
		root uint64
	}
	tracers, writers := map[event.RoomID]*threads.Tracer{}, map[threadID][]author{}
	addressees := map[event.Offset][]author{}
	inRooms := auditindex.Rooms(rooms...)
	candidates, err := f.importedAfterTheirReplies(ctx, inRooms, t.query.Last)
	if err != nil {
		return nil, err
	}
	candidates.Add(f.Index.Find(1, t.query.Last, auditindex.All{auditindex.RepliesAndCorrections(), inRooms},
		append(writtenBy(t.query.People), inRooms), auditindex.All{auditindex.Kinds(event.KindRoomCreated), inRooms}))
	err = candidates.Skim(ctx, f.Log, func(e *event.Envelope) error {
		if e.Kind() == event.KindRoomCreated {
			tracers[e.Room] = threads.NewTracer()
		}
		m, isMessage := event.MessageOf(e)
		if _, wanted := slices.BinarySearch(rooms, e.Room); !isMessage || !wanted {
			return nil
		}
		tracer := tracers[e.Room]
		joined := tracer.Follow(e)
		thread := threadID{tracer, tracer.Root(m.ID)}
		for _, root := range joined {
			writers[thread] = slices.Concat(writers[thread], writers[threadID{tracer, root}])
		}
		notifies := e.Kind() == event.KindPosted && m.ReplyTo != 0 && e.Offset >= t.query.First
		if notifies && len(writers[thread]) > 0 && !received.Has(e.Room, e.Offset) {
			addressees[e.Offset] = writers[thread]
		}
		if !t.tenures[m.By].Has(m.By, m.At) {
			return nil
		}
		person, _ := t.state.Author(m.By, m.At) // an address can pass from one of the people to another
		known := func(a author) bool { return a.address == m.By && a.person == person }
		if !slices.ContainsFunc(writers[thread], known) {
			writers[thread] = append(slices.Clip(writers[thread]), author{m.By, m.At, person})
		}
		return nil
	})
	return addressees, err
}

// importedAfterTheirReplies returns the candidates for the messages that were imported after a reply to them.
func (f Finder) importedAfterTheirReplies(ctx context.Context, inRooms auditindex.Any, last event.Offset,
) (auditindex.Candidates, error) {
	imports := auditindex.Kinds(event.KindMessageImported)
	var times []event.Time
	replies := f.Index.Find(1, last, auditindex.All{auditindex.Replies(), inRooms, imports})
	err := replies.Skim(ctx, f.Log, func(e *event.Envelope) error {
		if imported, ok := e.Event.(*event.MessageImported); ok && imported.Answers.MessageID != 0 {
			times = append(times, imported.Answers.At)
		}
		return nil
	})
	if err != nil || len(times) == 0 {
		return auditindex.Of(), err
	}
	dated := auditindex.Dated(slices.Min(times), slices.Max(times))
	return f.Index.Find(1, last, auditindex.All{dated, inRooms, imports}), nil
}
