package received

import (
	"cmp"
	"slices"
	"time"

	"parley/log/event"
)

// Within is how soon a receipt must follow the record of a read or a post to prove that it has arrived.
const Within = time.Minute

// Shown returns the receipt for the texts of some messages. It moves no position over a gap.
func Shown(messages ...uint64) event.Receipt {
	ranges := make([]event.MessageRange, len(messages))
	for i, id := range messages {
		ranges[i] = event.MessageRange{First: id, Last: id}
	}
	return event.Receipt{Shown: joinRanges(ranges)}
}

// Merge adds what a receipt says to another one, whose ranges it changes in place.
func Merge(into, added *event.Receipt) {
	into.Shown = AddRanges(into.Shown, added.Shown...)
	into.Next = max(into.Next, added.Next)
	into.Counted = max(into.Counted, added.Counted)
	into.Failed = max(into.Failed, added.Failed)
	into.Mention = max(into.Mention, added.Mention)
	into.Invitation = max(into.Invitation, added.Invitation)
}

// AddRanges adds ranges to ascending ones, in place. The usual case, the next live message, allocates nothing.
func AddRanges(ranges []event.MessageRange, added ...event.MessageRange) []event.MessageRange {
	if last := len(ranges) - 1; last >= 0 && len(added) == 1 && added[0].First == ranges[last].Last+1 {
		ranges[last].Last = added[0].Last
		return ranges
	}
	return joinRanges(append(ranges, added...))
}

// Compare orders receipts, so that equal ones can be grouped.
func Compare(a, b *event.Receipt) int {
	return cmp.Or(cmp.Compare(a.Next, b.Next), cmp.Compare(a.Counted, b.Counted), cmp.Compare(a.Failed, b.Failed),
		cmp.Compare(a.Mention, b.Mention), cmp.Compare(a.Invitation, b.Invitation),
		slices.CompareFunc(a.Shown, b.Shown, compareRanges))
}

// ShowsAny reports whether a receipt is for the text of a message from first to last.
func ShowsAny(r *event.Receipt, first, last uint64) bool {
	return slices.ContainsFunc(r.Shown, func(s event.MessageRange) bool { return s.First <= last && first <= s.Last })
}

func compareRanges(a, b event.MessageRange) int {
	return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Last, b.Last))
}

// joinRanges sorts ranges, and joins those that overlap or touch, in place.
func joinRanges(ranges []event.MessageRange) []event.MessageRange {
	slices.SortFunc(ranges, compareRanges)
	joined := ranges[:0]
	for _, next := range ranges {
		if last := len(joined) - 1; last >= 0 && next.First <= joined[last].Last+1 {
			joined[last].Last = max(joined[last].Last, next.Last)
		} else {
			joined = append(joined, next)
		}
	}
	return joined
}
