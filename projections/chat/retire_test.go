package chat

import (
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/holds"
)

// retirement makes a delivery, and returns the command that retires it.
func (o *office) retirement() *chatcmd.RetireDeliveries {
	o.feed(event.FeedInfo{}, event.FeedInfo{})
	o.must(admin, &ClaimFeed{Feed: "vault"})
	o.must(admin, &CutFeed{Feed: "vault", Epoch: 1, First: 1, Last: 2})
	o.must(admin, &ReceiptFeed{Receipt: event.FeedReceipt{Feed: "vault", Epoch: 1, First: 1, Last: 2}})
	return &chatcmd.RetireDeliveries{Feed: "vault", Last: 2, Until: o.s.At()}
}

func TestRetirementRespectsHoldsAndMinimumRetention(t *testing.T) {
	o := newOffice(t)
	retire := o.retirement()
	refused := func(c Command, why string) {
		t.Helper()
		_, err := Decide(o.s, Request{Origin: admin, Command: c}, o.env())
		if err == nil || !strings.Contains(err.Error(), why) {
			t.Fatalf("got %v, want %q", err, why)
		}
	}
	keep := func(days uint64) {
		category, _ := o.s.Category(o.cat)
		category.Info.KeepDays = days
		o.must(admin, &ChangeCategory{ID: o.cat, Info: category.Info, Revision: category.Revision})
	}
	refused(&chatcmd.RetireDeliveries{Feed: "vault", Last: 3, Until: retire.Until}, "had not delivered")
	keep(1)
	refused(retire, "minimum retention")
	keep(0)
	refused(retire, "minimum retention") // lowering it frees nothing that was posted before
	o.now += holds.Day
	o.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{From: retire.Until}})
	refused(retire, "legal hold")
	o.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{From: retire.Until + 1}})
	o.must(admin, &chatcmd.PauseDeletion{Cause: event.PausedByClock})
	refused(retire, "paused")
	o.must(admin, &chatcmd.ResumePool{Seen: o.s.Offset()})
	o.must(admin, &RemoveFeed{Feed: "vault"})
	o.must(admin, retire)
	if feed, _ := o.s.Feed("vault"); feed.Retired != 2 || feed.RetiredAt != o.s.Offset() {
		t.Errorf("%+v", feed)
	}
	if again := o.must(admin, retire); len(again.Events) > 0 {
		t.Errorf("a repetition records %v", again.Events)
	}
	o.must(admin, &SetHold{Hold: "later"})
	refused(retire, "legal hold")
}
