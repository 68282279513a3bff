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

// Merge returns one receipt that says the same as two. It changes neither.
func Merge(a, b *event.Receipt) event.Receipt {
	return event.Receipt{
		Shown:      joinRanges(slices.Concat(a.Shown, b.Shown)),
		Next:       max(a.Next, b.Next),
		Counted:    max(a.Counted, b.Counted),
		Failed:     max(a.Failed, b.Failed),
		Mention:    max(a.Mention, b.Mention),
		Invitation: max(a.Invitation, b.Invitation),
	}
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
