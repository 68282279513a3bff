package views

import (
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/projectionstest"
	"parley/sipfront/commands"
)

func TestRoomsAreFoundWhileTheIndexIsBehind(t *testing.T) {
	events := projectionstest.NewLog(t)
	current := openTestNode(t, events, t.TempDir())
	behind := openTestNode(t, events, t.TempDir())
	if err := behind.Search.Runners()[0].Close(); err != nil {
		t.Fatal(err)
	}
	projectionstest.NewLife(events, 1)
	events.CommitAll()
	projectionstest.Wait(t, current.Search.Runners()[0], events.Head().Offset)
	if err := behind.Rooms.WaitFor(t.Context(), events.Head().Offset); err != nil {
		t.Fatal(err)
	}
	find := func(node *testNode, q commands.RoomQuery) []event.RoomID {
		t.Helper()
		found, err := node.FindRooms(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		slices.Sort(found)
		return found
	}
	first := slices.Collect(behind.State().Rooms())[0]
	number := strings.Fields(first.Info.Name)[1]
	for _, q := range []commands.RoomQuery{
		{Match: event.MatchOr},
		{Limit: 2},
		{Visible: func(id event.RoomID) bool { return id != first.ID }},
		{Text: number + " OOM", Match: event.MatchAll},
		{Text: number + " nowhere", Match: event.MatchOr},
		{Text: "room  " + number, Match: event.MatchExact},
		{Text: first.Info.Description, Match: event.MatchAll, Descriptions: true},
	} {
		if got, want := find(behind, q), find(current, q); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("%+v: found %v, and with the index %v", q, got, want)
		}
	}
}
