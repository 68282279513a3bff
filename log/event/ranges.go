package event

import (
	"cmp"
	"slices"
	"sort"
)

// OffsetRange is the events from First to Last, both included.
type OffsetRange struct {
	First Offset `wire:"1" json:"first"`
	Last  Offset `wire:"2" json:"last"`
}

// OffsetRanges are ascending, and neither overlap nor touch.
type OffsetRanges []OffsetRange

// MergeRanges returns the events of some ranges in any order as OffsetRanges. It reuses the slice.
func MergeRanges(ranges []OffsetRange) OffsetRanges {
	slices.SortFunc(ranges, func(a, b OffsetRange) int { return cmp.Compare(a.First, b.First) })
	merged := ranges[:0]
	for _, r := range ranges {
		last := len(merged) - 1
		switch {
		case r.First > r.Last:
		case last >= 0 && r.First <= merged[last].Last+1:
			merged[last].Last = max(merged[last].Last, r.Last)
		default:
			merged = append(merged, r)
		}
	}
	return merged
}

// Has reports whether one of the ranges has an event.
func (l OffsetRanges) Has(offset Offset) bool {
	i := sort.Search(len(l), func(i int) bool { return l[i].Last >= offset })
	return i < len(l) && l[i].First <= offset
}
