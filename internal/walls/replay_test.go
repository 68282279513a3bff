package walls

import (
	"testing"

	"parley/internal/logreplay"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// Commands that arrive together share a log entry and its time. An account that is created and renamed in one entry
// still counts for its side.
func TestReplayFollowsRenameWithinAnEntry(t *testing.T) {
	const (
		ann, bob, robert = "sip:ann@a.test", "sip:bob@b.test", "sip:robert@b.test"
		room             = "00000000-0000-4000-8000-000000000001"
		category         = "00000000-0000-4000-8000-000000000002"
	)
	byAdmin := func(in event.RoomID, e event.Event) event.Draft {
		return event.Draft{Meta: event.Meta{By: "admin:root", Room: in}, Event: e}
	}
	enabled := event.UserInfo{Enabled: true}
	everybody := event.CategoryInfo{Name: "General", Allowed: []event.Principal{event.Everyone}}
	lobby := event.RoomInfo{Name: "Lobby", Category: category, Type: event.RoomNormal, Privacy: event.PrivacyOpen}
	log := projectionstest.NewLog(t)
	log.Add(
		byAdmin("", &event.PoolFormed{Domain: "a.test"}),
		byAdmin("", &event.CategoryCreated{Category: category, Info: everybody}),
		byAdmin("", &event.UserCreated{User: ann, Info: enabled}),
		byAdmin(room, &event.RoomCreated{Info: lobby}),
	)
	since := log.Now()
	log.Add(
		byAdmin("", &event.UserCreated{User: bob, Info: enabled}),
		byAdmin("", &event.UserRenamed{User: bob, To: robert, Info: enabled}),
	)
	head := log.Add(event.Draft{Meta: event.Meta{By: robert, Room: room}, Event: &event.HistoryRead{}})
	pool := Pool{State: chat.NewStateToRead(), Log: log}
	if err := logreplay.Advance(t.Context(), log, pool.State, head, nil); err != nil {
		t.Fatal(err)
	}

	wall := &event.WallInfo{A: event.DomainPrincipal("a.test"), B: event.DomainPrincipal("b.test")}
	got, err := pool.Replay(t.Context(), wall, since, All)
	if err != nil {
		t.Fatal(err)
	}
	if len(got.PutOut) != 1 || got.PutOut[0].User != robert {
		t.Errorf("the barrier would have kept out %+v, want %s", got.PutOut, robert)
	}
}
