package eventindex

import (
	"context"
	"io"
	"maps"
	"slices"
	"sort"

	"parley/log/event"
)

// ProveSupervision writes the proofs for the report of a supervision about some events, and returns the events that
// they disclose, in any order. members says when each address was supervised, and directory has the kinds that are
// disclosed of AccessChanges. docs/spec/supervision-format.md specifies the result.
func (s *Snapshot) ProveSupervision(ctx context.Context, w io.Writer, id event.SupervisionID, events event.OffsetRange,
	members map[event.Principal]event.OffsetRanges, directory []event.Kind,
) (disclosed []event.Offset, err error) {
	query := func(ranges event.OffsetRanges, onlyKinds ...event.Kind) Query {
		return Query{
			Wanted: func(b Bounds) bool { return b.overlaps(ranges) },
			Open: func(e *event.Envelope, _ event.Time) (Opening, error) {
				if len(onlyKinds) > 0 && !slices.Contains(onlyKinds, e.Kind()) {
					return OpenKind, nil
				}
				disclosed = append(disclosed, e.Offset)
				return OpenEvent, nil
			},
		}
	}
	always := event.OffsetRanges{{First: 1, Last: s.Marker}}
	fromFirst := event.OffsetRanges{{First: events.First, Last: s.Marker}}
	during := event.OffsetRanges{events}
	// A pruned node shows how many items it has. No single item is partly within the range, so none is opened.
	counted := Query{Wanted: func(b Bounds) bool {
		return b.overlaps(during) && (b.First < events.First || b.Last > events.Last)
	}}
	requests := []Request{
		{Subject: Access(), Lists: map[List]Query{AccessChanges: query(always, directory...), Imports: counted}},
		{Subject: Supervision(event.OfficersQueue), Lists: map[List]Query{
			Settings: query(event.OffsetRanges{{First: 1, Last: events.Last}}),
			Reports:  query(during),
			Verdicts: query(fromFirst),
		}},
		{Subject: Supervision(id), Lists: map[List]Query{Settings: query(always), Verdicts: query(fromFirst)}},
	}
	for _, address := range slices.Sorted(maps.Keys(members)) {
		written := query(members[address], event.KindPosted, event.KindContentMatched, event.KindContentScreened)
		requests = append(requests, Request{Subject: Address(address), Lists: map[List]Query{Acts: written}})
	}
	prover := s.Prover()
	for _, request := range requests {
		if err := prover.Prove(ctx, w, request); err != nil {
			return nil, err
		}
	}
	return disclosed, nil
}

func (b Bounds) overlaps(ranges event.OffsetRanges) bool {
	i := sort.Search(len(ranges), func(i int) bool { return ranges[i].Last >= b.First })
	return i < len(ranges) && ranges[i].First <= b.Last
}
