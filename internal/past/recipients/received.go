package recipients

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

// Add adds the ranges of another result. It does not change the slices of either.
func (r Received) Add(more Received) {
	for room, ranges := range more {
		r[room] = event.MergeRanges(slices.Concat(r[room], ranges))
	}
}

// WithWholeRooms returns a copy that also has all events of some rooms, such as direct conversations.
func (r Received) WithWholeRooms(rooms []event.RoomID) Received {
	all := Received{}
	maps.Copy(all, r)
	for _, room := range rooms {
		all[room] = event.OffsetRanges{{First: 1, Last: math.MaxInt64}}
	}
	return all
}

// Within returns those of some candidates that may be in the ranges of their rooms. last is the last candidate or a
// later event.
func (f Finder) Within(r Received, candidates auditindex.Candidates, last event.Offset) auditindex.Candidates {
	within := auditindex.Range(1, 0)
	first, _ := candidates.Bounds()
	for room, ranges := range r {
		from, to := max(first, ranges[0].First), min(last, ranges[len(ranges)-1].Last)
		within.Add(f.Index.Find(from, to, auditindex.All{auditindex.Rooms(room)}).Within(ranges))
	}
	within.Keep(candidates)
	return within
}

// MayGrow reports whether some people can have received or read anything in the events first..last. It costs much
// less than Find.
func (f Finder) MayGrow(ctx context.Context, people event.Tenures, first, last event.Offset) (bool, error) {
	written := event.KindsWith(func(t event.KindTraits) bool { return t.Writes == event.Yes })
	reads, addresses := []event.Kind{event.KindHistoryRead, event.KindMessageSearched}, people.Addresses()
	candidates := f.Index.Find(first, last, auditindex.All{auditindex.Kinds(written...)},
		auditindex.All{auditindex.People(addresses...), auditindex.Kinds(reads...)})
	errFound := errors.New("found")
	err := candidates.Skim(ctx, f.Log, func(e *event.Envelope) error {
		if slices.Contains(written, e.Kind()) || slices.Contains(reads, e.Kind()) && slices.Contains(addresses, e.By) {
			return errFound
		}
		return nil
	})
	if errors.Is(err, errFound) {
		return true, nil
	}
	return false, err
}
