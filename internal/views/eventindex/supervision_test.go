package eventindex_test

import (
	"math/rand/v2"
	"testing"

	"parley/log/event"
)

func TestListsOfSupervisions(t *testing.T) {
	l := randomLog(t, 2)
	for _, e := range []event.Event{
		&event.SupervisionSet{Supervision: 12}, &event.ReviewPeriodOpened{Supervision: 12},
		&event.ReviewPeriodClosed{Supervision: 12}, &event.SupervisionRemoved{Supervision: 12},
		&event.ContentPolicySet{}, &event.ContentPolicyRemoved{}, &event.ContentMatched{}, &event.MessageReported{},
		&event.MessageReviewed{}, &event.MessageReviewed{Item: event.ReviewItem{Supervision: 12}},
	} {
		last := l.add(t, byNode(e), marker())
		checkProofs(t, rand.New(rand.NewPCG(1, 2)), build(t, l, last), l)
	}
}
