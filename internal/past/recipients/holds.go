package recipients

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"parley/internal/rules/chatcmd"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// HoldsWithRooms returns the names of the active holds with rooms that meet a condition.
func HoldsWithRooms(s *chat.State, wanted func(holds.Resolution) bool) []string {
	var names []string
	for hold := range s.Holds().All() {
		if resolution, withRooms := s.Holds().Resolution(hold.Name); withRooms && wanted(resolution) {
			names = append(names, hold.Name)
		}
	}
	return names
}

// makingDue are the kinds of events by which texts can become due for deletion before the next midnight.
var makingDue = []event.Kind{
	event.KindMessageImported, event.KindCategoryChanged, event.KindHoldSet, event.KindHoldReleased,
	event.KindErasureOrdered, event.KindRemovalDeferred, event.KindProfileCleared,
}

// HoldsToResolve returns the holds with rooms that may keep something only because they are not resolved up to now,
// although it is due for deletion. That is so for new custodians, after midnight, when messages expire, after the move
// of a room, and after an event of makingDue. Otherwise a resolution would only fill the audit log.
func (f Finder) HoldsToResolve(ctx context.Context, s *chat.State, now event.Time) ([]string, error) {
	lastMove := sync.OnceValue(s.Holds().LastMove)
	var failed error
	names := HoldsWithRooms(s, func(r holds.Resolution) bool {
		if r.At/holds.Day != now/holds.Day || !s.Holds().IsResolved(r.Hold) || lastMove() > r.UpTo {
			return true
		}
		later := f.Index.Find(r.UpTo+1, s.Offset(), auditindex.All{auditindex.Kinds(makingDue...)})
		found, err := f.firstMatch(ctx, later, func(e *event.Envelope) bool {
			return slices.Contains(makingDue, e.Kind())
		})
		failed = cmp.Or(failed, err)
		return found != 0
	})
	return names, failed
}

// Submit gives a command to the pool, and returns the offset of its event.
type Submit func(*chatcmd.ResolveHold) (event.Offset, error)

// ResolveHolds looks up what the custodians of some holds with rooms received or read up to an event, and records it.
// A hold that has changed since the state s is skipped, and so goes on keeping all that is not resolved.
func (f Finder) ResolveHolds(ctx context.Context, s *chat.State, names []string, upTo event.Offset, submit Submit,
) error {
	if len(names) == 0 {
		return nil
	}
	var queries []Query
	for _, name := range names {
		queries = append(queries, queriesFor(s, name, upTo)...)
	}
	found, err := f.findForHolds(ctx, queries)
	if err != nil {
		return err
	}
	for i, name := range names {
		hold, _ := s.Holds().Hold(name)
		resolution, _ := s.Holds().Resolution(name)
		changed := changedRooms(s, &resolution, upTo, found[2*i], found[2*i+1])
		c := chatcmd.ResolveHold{
			Hold: name, Revision: resolution.Revision, Custodians: holds.Fingerprint(hold.People(s.People())),
		}
		err := record(c, changed, upTo, submit)
		if err != nil && chat.AsRefusal(err).Code != chat.CodeConflict {
			return fmt.Errorf("cannot record what the custodians of legal hold %q received: %w", name, err)
		}
	}
	return nil
}

// queriesFor returns two queries for a hold: the whole past of its new custodians, and the new events of the others.
func queriesFor(s *chat.State, name string, upTo event.Offset) []Query {
	hold, _ := s.Holds().Hold(name)
	resolution, _ := s.Holds().Resolution(name)
	all := hold.People(s.People())
	newcomers := resolution.Unresolved(all)
	if len(newcomers) == len(all) {
		all = nil
	}
	return []Query{
		{People: newcomers, Rooms: hold.OnlyRooms(), Last: upTo},
		{People: all, Rooms: hold.OnlyRooms(), First: resolution.UpTo + 1, Last: upTo},
	}
}

// findForHolds answers the queries about the whole past apart from the others, which can start from a snapshot.
func (f Finder) findForHolds(ctx context.Context, queries []Query) ([]Received, error) {
	found := make([]Received, len(queries))
	for _, wholePast := range []bool{true, false} {
		var group []Query
		var places []int
		for i, q := range queries {
			if len(q.People) > 0 && (q.First == 0) == wholePast {
				group, places = append(group, q), append(places, i)
			}
		}
		if len(group) == 0 {
			continue
		}
		answers, err := f.FindAll(ctx, group)
		if err != nil {
			return nil, err
		}
		for i, place := range places {
			found[place] = answers[i]
		}
	}
	return found, nil
}

// changedRooms returns the rooms whose ranges differ from the recorded ones, after adding what was found.
func changedRooms(s *chat.State, resolution *holds.Resolution, upTo event.Offset, found ...Received) []event.HeldRoom {
	recorded, all := map[event.RoomID][]event.OffsetRange{}, map[event.RoomID][]event.OffsetRange{}
	for _, held := range s.Holds().HeldRooms(resolution.Hold) {
		recorded[held.Room] = held.Ranges
		for _, r := range held.Ranges {
			r.Last = cmp.Or(r.Last, resolution.UpTo)
			all[held.Room] = append(all[held.Room], r)
		}
	}
	for _, received := range found {
		for room, ranges := range received {
			all[room] = append(all[room], ranges...)
		}
	}
	var changed []event.HeldRoom
	for _, room := range slices.Sorted(maps.Keys(all)) {
		ranges := closeSmallestGaps(event.MergeRanges(all[room]), holds.MaxRanges)
		if last := len(ranges) - 1; last >= 0 && ranges[last].Last >= upTo {
			ranges[last].Last = 0
		}
		if _, exists := s.Room(room); exists && !slices.Equal(ranges, recorded[room]) {
			changed = append(changed, event.HeldRoom{Room: room, Ranges: ranges})
		}
	}
	return changed
}

// closeSmallestGaps joins ranges until at most limit are left. It reuses the slice.
func closeSmallestGaps(ranges []event.OffsetRange, limit int) []event.OffsetRange {
	if len(ranges) <= limit {
		return ranges
	}
	gapAfter := make([]int, len(ranges)-1)
	for i := range gapAfter {
		gapAfter[i] = i
	}
	size := func(i int) event.Offset { return ranges[i+1].First - ranges[i].Last }
	slices.SortStableFunc(gapAfter, func(a, b int) int { return cmp.Compare(size(a), size(b)) })
	for _, i := range gapAfter[:len(ranges)-limit] {
		ranges[i].Last = ranges[i+1].First
	}
	return event.MergeRanges(ranges)
}

// record submits the rooms in as many commands as they need. Only the last one ends the resolution.
func record(template chatcmd.ResolveHold, rooms []event.HeldRoom, upTo event.Offset, submit Submit) error {
	for {
		c := template
		count := min(len(rooms), chat.MaxHeldRooms)
		c.Rooms, rooms = rooms[:count], rooms[count:]
		if len(rooms) == 0 {
			c.UpTo = upTo
		}
		offset, err := submit(&c)
		if err != nil || len(rooms) == 0 {
			return err
		}
		template.Revision = offset
	}
}

// ResolveInScratch is ResolveHolds for a preview: it changes only a scratch state, which the caller owns. upTo is the
// last event of that state that is in the log.
func (f Finder) ResolveInScratch(ctx context.Context, scratch *chat.State, names []string, upTo event.Offset) error {
	return f.ResolveHolds(ctx, scratch, names, upTo, func(c *chatcmd.ResolveHold) (event.Offset, error) {
		draft := event.Draft{Event: &event.HoldResolved{Hold: c.Hold, UpTo: c.UpTo, Rooms: c.Rooms}}
		err := scratch.FoldDrafts([]event.Draft{draft}, scratch.At())
		return scratch.Offset(), err
	})
}
