package admin_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/storage/locked"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
)

const retirePath = "/feeds/archive/retire"

// withDelivery gives a pool a feed with one delivery. body is that of a request to retire it.
func withDelivery(t *testing.T, p *admintest.Pool, mayRetire func() error) (f *fixture, body string) {
	f = fixtureOf(t, p, func(o *core.Options) {
		o.FeedOps.Locked, o.FeedOps.MayRetire = &locked.Archive{Log: p.Log, State: p.State}, mayRetire
		o.FeedOps.Replay = func(context.Context, string, event.Offset, event.Offset,
			func(adminapi.ReplayedCut) error) error {
			return nil
		}
	})
	f.prover.feed(f)
	node := chat.Origin{By: "node:n1", Node: "n1", Trusted: true}
	p.Must(t, node, &chat.CutFeed{Feed: "archive", Epoch: 1, First: 1, Last: 2})
	p.Must(t, node, &chat.ReceiptFeed{Receipt: event.FeedReceipt{Feed: "archive", Epoch: 1, First: 1, Last: 2}})
	p.Advance(time.Minute)
	return f, fmt.Sprintf(`{"until":%q}`, (p.State().At() + event.Time(time.Second)).String())
}

func TestRetirementAsksTheNode(t *testing.T) {
	var objection error
	f, body := withDelivery(t, admintest.New(t, ""), func() error { return objection })
	second := as(f.issue("ann", "administrator"))
	want[adminapi.ApprovalRule](f, 200, "POST", "/approval-rule", "{}")
	asked := f.asks("POST", retirePath+"?reason=old", body)
	objection = chat.Refuse(chat.CodeConflict, "the node objects")
	for _, query := range []string{"", "?what_if=true"} {
		f.refused(409, chat.CodeConflict, "POST", retirePath+query, body)
		f.refused(409, chat.CodeConflict, "POST", approval(asked)+query, "{}", second...)
	}
	objection = nil
	want[adminapi.ApprovalEnded](f, 200, "POST", approval(asked), "{}", second...)
}

func TestProofZipOfAnEarlyPeriodIncludesRetiredDeliveries(t *testing.T) {
	f, body := withDelivery(t, admintest.New(t, ""), nil)
	want[adminapi.FeedRetirement](f, 200, "POST", retirePath, body)
	f.prover.broken = chat.Refuse(chat.CodeConflict, "only the range matters")
	if w := f.do("GET", "/feeds/archive/proof/zip?since=2001-01-01T00:00:00Z", ""); f.prover.from != 1 {
		t.Errorf("the proof is from event %d: %s", f.prover.from, w.Body)
	}
}
