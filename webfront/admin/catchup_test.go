package admin_test

import (
	"testing"

	"parley/projections/chat"
	"parley/webfront/internal/desk"
)

func TestSearchOnNodeBehind(t *testing.T) {
	f := newFixture(t)
	f.town()
	hall := f.place("Hall", true)
	f.pool.BeforeSubmit = func(chat.Request) error { // the node gets the message when it hears from the leader
		f.pool.BeforeSubmit = nil
		hall.say("alice", "tugboat")
		return nil
	}
	if hits := want[[]desk.SearchHit](f, 200, "GET", "/messages/page"+filter("tugboat"), ""); len(hits) != 1 {
		t.Errorf("the search finds %+v", hits)
	}
}
