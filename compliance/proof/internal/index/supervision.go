package index

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"sort"

	"parley/log/event"
)

// SupervisionScope says which events the report of a supervision must have.
type SupervisionScope struct {
	ID        event.SupervisionID
	Events    event.OffsetRange
	Members   map[event.Principal]event.OffsetRanges // when each address was supervised
	Directory []event.Kind                           // the changes of access that matter
}

// CheckSupervision reads the proofs for the report of a supervision. It returns an error unless the disclosed events
// are in the index, and include all events of the scope. It returns the number of imports among the scope's events.
func CheckSupervision(proofs io.Reader, root []byte, s *SupervisionScope, events Events) (imported uint64, err error) {
	first, last := s.Events.First, s.Events.Last
	always := func(bounds) bool { return true }
	fromFirst := func(b bounds) bool { return b.last >= first }
	during := overlapping(event.OffsetRanges{s.Events})
	partlyDuring := func(b bounds) bool { return during(b) && (b.first < first || b.last > last) }
	subjects := []subject{
		{typ: accessType, lists: map[byte]region{accessChanges: always, imports: partlyDuring}},
		{typ: supervisionType, name: "0", lists: map[byte]region{
			settings: func(b bounds) bool { return b.first <= last }, reports: during, verdicts: fromFirst,
		}},
		{typ: supervisionType, name: fmt.Sprint(s.ID), lists: map[byte]region{settings: always, verdicts: fromFirst}},
	}
	for _, address := range slices.Sorted(maps.Keys(s.Members)) {
		lists := map[byte]region{acts: overlapping(s.Members[address])}
		subjects = append(subjects, subject{typ: addressType, name: string(address), lists: lists})
	}
	c := &checker{reader: reader{in: proofs}, of: "the report", events: events, times: map[event.Offset]event.Time{}}
	c.scope, c.omitsKind = new(Scope), s.omitsKind
	c.sawPruned = func(list byte, b bounds, items uint64) {
		if list == imports && during(b) {
			imported += items
		}
	}
	err = c.all(subjects, root)
	return imported, err
}

func (s *SupervisionScope) omitsKind(list byte, kind event.Kind) bool {
	switch list {
	case accessChanges:
		return !slices.Contains(s.Directory, kind)
	case acts:
		return kind != event.KindPosted && kind != event.KindContentMatched && kind != event.KindContentScreened
	}
	return false
}

// overlapping returns the region of some ranges of events.
func overlapping(ranges event.OffsetRanges) region {
	return func(b bounds) bool {
		i := sort.Search(len(ranges), func(i int) bool { return ranges[i].Last >= b.first })
		return i < len(ranges) && ranges[i].First <= b.last
	}
}
