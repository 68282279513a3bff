package access

import (
	"slices"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
)

// testHiddenMessages tries all endpoints before and after the messages of a room are hidden, under a legal hold and a
// minimum retention. Users get nothing of these messages, and auditors get all.
func (f *fixture) testHiddenMessages(t *testing.T) {
	s := f.newScenario(t, "hiding", closedRoom)
	s.joinThread()
	c := s.connect("old", s.pool.Nodes[1])
	c.checkEndpoints("before", granted, userEndpoints())

	pins := func() []uint64 { return pooltest.Decode[struct{ Pins []uint64 }](t, c.roomBot.Do("GET /pins")).Pins }
	s.asWriter(`PUT /rooms/{room}/pins/2 {}`)
	s.asWriter(`POST /rooms/{room}/posts {"key":"reply","text":"this stays, and quotes","reply_to":2}`)
	s.pool.Settle()
	if got := pins(); !slices.Equal(got, []uint64{2}) {
		t.Fatalf("the pins are %v", got)
	}
	tab := c.openRoomInBrowser()
	s.must(
		`PATCH /categories/{category} {"keep_at_least_days":1}`,
		`PUT /holds/{name} {"rooms":["{name}"]}`,
		`POST /rooms/{room}/messages/remove {"hide":true,"filter":"news"}`,
	)
	if !tab.Await(`"removed"`) {
		t.Error("an open web client is not told")
	}
	if got := pins(); len(got) > 0 {
		t.Errorf("the pins %v stay", got)
	}
	c.checkEndpoints("hidden", denied, userEndpoints())
	c.checkEndpoints("hidden", granted, adminEndpoints())
}
