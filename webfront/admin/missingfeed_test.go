package admin_test

import (
	"strings"
	"testing"

	"parley/projections/chat"
	"parley/webfront/admin"
)

func TestFeedListHasAFeedThatLeftTheConfiguration(t *testing.T) {
	f := newFixture(t)
	f.pool.Must(t, chat.Origin{By: "node:n1", Node: "n1"}.AsPool(), &chat.ClaimFeed{Feed: "gone"})
	got := want[[]admin.FeedStatus](f, 200, "GET", "/feeds", "")
	if len(got) != 1 || got[0].State != "failing" || !strings.Contains(got[0].LastError, "parley feed rm gone") {
		t.Errorf("the feeds are %+v", got)
	}
}
