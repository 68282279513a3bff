package chat

import (
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

func TestDamageStaysUntilOneCheckCoversIt(t *testing.T) {
	o := newOffice(t)
	o.retirement() // for its feed
	damage := func(first, last event.Offset) event.FeedDamage {
		return event.FeedDamage{First: first, Last: last, Files: 1, Findings: "a file is missing"}
	}
	for i, step := range []struct {
		first, last event.Offset
		found, want event.FeedDamage
	}{
		{first: 1, last: 9},
		{first: 3, last: 5, found: damage(3, 5), want: damage(3, 5)},
		{first: 4, last: 9, want: damage(3, 5)},
		{want: damage(3, 5)}, // a check that could not read all files
		{first: 7, last: 8, found: damage(7, 8), want: damage(3, 8)},
		{first: 3, last: 5, want: damage(3, 8)},
		{first: 3, last: 8},
	} {
		o.must(admin, &chatcmd.RecordFeedCheck{Feed: "vault", First: step.first, Last: step.last, Found: step.found})
		if feed, _ := o.s.Feed("vault"); feed.Damage != step.want {
			t.Fatalf("step %d: %+v, want %+v", i, feed.Damage, step.want)
		}
	}
}
