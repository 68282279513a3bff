package admin_test

import (
	"fmt"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
)

func TestComplianceOverview(t *testing.T) {
	f := newFixture(t)
	lobby := f.talk()
	room, _ := f.pool.State().Room(event.RoomID(lobby))
	category := room.Info.Category
	overview := func() adminapi.ComplianceOverview {
		return want[adminapi.ComplianceOverview](f, 200, "GET", "/compliance-overview", "")
	}
	setFeed := func(name string, info event.FeedInfo) chat.Command { return &chat.SetFeed{Feed: name, Info: info} }
	gap := func() string {
		for _, gap := range overview().Gaps {
			if gap.ID == category {
				return gap.Archive
			}
		}
		return "no gap"
	}
	for _, step := range []struct {
		command chat.Command
		archive string
	}{
		{setFeed("siem", event.FeedInfo{Adapter: "syslog"}), "none"},
		{setFeed("joins", event.FeedInfo{Adapter: "jsonl", Kinds: []string{"joined"}}), "none"},
		{setFeed("lobby", event.FeedInfo{Adapter: "jsonl", Rooms: []event.RoomID{room.ID}}), "some_rooms"},
		{setFeed("all", event.FeedInfo{Adapter: "jsonl"}), "all_rooms"},
		{&chat.PauseFeed{Feed: "all"}, "paused"},
		{&chat.RemoveFeed{Feed: "all"}, "some_rooms"},
		{setFeed("category", event.FeedInfo{Adapter: "jsonl", Categories: []event.CategoryID{category}}), "all_rooms"},
	} {
		f.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(), step.command)
		if got := gap(); got != step.archive {
			t.Errorf("after %+v: %s, want %s", step.command, got, step.archive)
		}
	}
	want[objects.Category](f, 200, "PATCH", fmt.Sprint("/categories/", category), `{"keep_at_least_days":30}`)
	if got := gap(); got != "no gap" {
		t.Errorf("with an archive and a minimum retention: %s", got)
	}

	want[objects.Hold](f, 200, "PUT", "/holds/open", `{"reason":"a letter"}`)
	want[objects.Hold](f, 200, "PUT", "/holds/settled", `{"reason":"a letter"}`)
	want[adminapi.Removed](f, 200, "DELETE", "/holds/settled?reason=settled", "")
	if got := overview(); got.Holds != 1 || got.ApprovalsOn || got.OpenRequests != 0 {
		t.Errorf("%+v", got)
	}
}
