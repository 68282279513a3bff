package received

import (
	"slices"

	"parley/log/event"
)

// maxSeenByAnswer is how many messages after a gap one answer marks as read.
const maxSeenByAnswer = 100

// Answer is a message that a user writes on a SIP device. It proves that the user has looked at that device's window.
type Answer struct {
	Message    uint64
	ReadBefore uint64               // the user's read marker
	Displayed  []event.MessageRange // what the device has shown during this sign-in
	NotUnread  []event.MessageRange // what the read marker may pass unseen, such as imported messages
}

// Read returns the new read marker, which passes no message that the sign-in has not shown, and the shown messages
// after it. The answer itself is always among those.
func (a Answer) Read() (marker uint64, seen []uint64) {
	own := []event.MessageRange{{First: a.Message, Last: a.Message}}
	marker = a.ReadBefore
	for _, run := range joinRanges(slices.Concat(a.Displayed, a.NotUnread, own)) {
		if run.First <= marker+1 {
			marker = max(marker, min(run.Last, a.Message))
		}
	}
	for _, run := range slices.Backward(a.NewlyDisplayed()) {
		for id := run.Last; id >= run.First && id > marker && len(seen) < maxSeenByAnswer; id-- {
			seen = append(seen, id)
		}
	}
	slices.Reverse(seen)
	return marker, append(seen, a.Message)
}

// NewlyDisplayed returns the shown messages between the read marker and the answer.
func (a Answer) NewlyDisplayed() (runs []event.MessageRange) {
	for _, run := range a.Displayed {
		run.First, run.Last = max(run.First, a.ReadBefore+1), min(run.Last, a.Message-1)
		if run.First <= run.Last {
			runs = append(runs, run)
		}
	}
	return runs
}
