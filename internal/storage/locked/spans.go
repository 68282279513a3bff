package locked

import (
	"cmp"
	"slices"

	"parley/log/event"
)

// span is a range of offsets, with both ends.
type span struct{ first, last event.Offset }

func (s span) has(o event.Offset) bool { return s.first <= o && o <= s.last }

// spans is a set of offsets. Its ranges ascend, and neither overlap nor touch. Methods do not change a set.
type spans []span

func (all spans) has(o event.Offset) bool {
	return slices.ContainsFunc(all, func(s span) bool { return s.has(o) })
}

func (all spans) plus(more ...span) (out spans) {
	sorted := slices.Concat(all, more)
	slices.SortFunc(sorted, func(a, b span) int { return cmp.Compare(a.first, b.first) })
	for _, s := range sorted {
		switch end := len(out) - 1; {
		case s.first > s.last:
		case end >= 0 && s.first <= out[end].last+1:
			out[end].last = max(out[end].last, s.last)
		default:
			out = append(out, s)
		}
	}
	return out
}

func (all spans) minus(others ...span) spans {
	for _, other := range others {
		var left spans
		for _, s := range all {
			if s.first < other.first {
				left = append(left, span{s.first, min(s.last, other.first-1)})
			}
			if s.last > other.last {
				left = append(left, span{max(s.first, other.last+1), s.last})
			}
		}
		all = left
	}
	return all
}

func (all spans) within(others spans) spans { return all.minus(all.minus(others...)...) }
