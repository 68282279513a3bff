package admin_test

import (
	"context"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

func TestFeedListHasAFeedThatLeftTheConfiguration(t *testing.T) {
	f := newFixture(t)
	f.pool.Must(t, chat.Origin{By: "node:n1", Node: "n1"}.AsPool(), &chat.ClaimFeed{Feed: "gone"})
	got := want[[]adminapi.FeedStatus](f, 200, "GET", "/feeds", "")
	if len(got) != 1 || got[0].State != "failing" || !strings.Contains(got[0].LastError, "parley feed rm gone") {
		t.Errorf("the feeds are %+v", got)
	}
}

func TestFeedThatIsSetDuringTheListIsNotMissing(t *testing.T) {
	var f *fixture
	f = newFixture(t, func(o *core.Options) {
		o.FeedOps.Remote = func(context.Context, adminapi.Member) ([]adminapi.FeedStatus, error) {
			set := &chat.SetFeed{Feed: "new", Info: event.FeedInfo{Adapter: "jsonl"}}
			f.pool.Must(t, chat.Origin{By: "admin:ann", Trusted: true}, set)
			return nil, nil
		}
	})
	f.pool.Nodes = []adminapi.Member{{ID: "n2", HTTPS: "x:1"}}
	f.pool.FeedList = []adminapi.FeedStatus{{Feed: "old", Owner: "n2"}}
	got := want[[]adminapi.FeedStatus](f, 200, "GET", "/feeds", "")
	if _, isSet := f.pool.State().Feed("new"); !isSet || len(got) != 1 {
		t.Errorf("the new feed is set: %t; the feeds are %+v", isSet, got)
	}
}
