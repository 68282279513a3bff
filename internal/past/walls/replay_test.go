package walls

import (
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/past/logreplay"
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

// After a clock correction, the time at which an account is created still belongs to the former owner of its address.
// The groups that it enters in that entry are its own all the same.
func TestNewOwnerOfAnAddressAfterAClockCorrection(t *testing.T) {
	const (
		bob   = "sip:bob@a.test"
		sales = "00000000-0000-4000-8000-000000000001"
		audit = "00000000-0000-4000-8000-000000000002"
	)
	var ahead event.Time
	draft := func(e event.Event) event.Draft {
		return event.Draft{Meta: event.Meta{By: "admin:root", Ahead: ahead}, Event: e}
	}
	account := &event.UserCreated{User: bob, Info: event.UserInfo{Enabled: true}}
	log := projectionstest.NewLog(t)
	log.Add(draft(&event.PoolFormed{Domain: "a.test"}), draft(account))
	log.Pass(1000 * time.Hour)
	wrongTime := log.Now()
	log.Add(draft(&event.UserRemoved{User: bob}))
	ahead = event.Time(999 * time.Hour)
	log.Add(draft(&event.ClockCorrected{From: wrongTime}))
	group := &event.GroupCreated{Group: sales, Info: event.GroupInfo{Name: "Sales"}, Members: []event.Principal{bob}}
	head := log.Add(draft(account), draft(group))
	pool := Pool{State: chat.NewStateToRead(), Log: log}
	if err := logreplay.Advance(t.Context(), log, pool.State, head, nil); err != nil {
		t.Fatal(err)
	}

	got, err := pool.careers(t.Context(), [2]event.Principal{event.GroupPrincipal(sales), event.GroupPrincipal(audit)})
	if err != nil || len(got) != 1 || got[bob] == nil {
		t.Errorf("the people on the sides are %v, want only %s: %v", got, bob, err)
	}
}

// An event of an unknown kind could change rights, whether it comes before the barrier or after it.
func TestReplayStopsAtAnUnknownKind(t *testing.T) {
	log := projectionstest.NewLog(t)
	log.Add(event.Draft{Event: &event.PoolFormed{Domain: "a.test"}})
	before := log.Now()
	head := log.Add(event.Draft{Event: &event.AdminRead{}})
	pool := Pool{State: chat.NewStateToRead(), Log: laterLog{log}}
	if err := logreplay.Advance(t.Context(), log, pool.State, head, nil); err != nil {
		t.Fatal(err)
	}
	wall := &event.WallInfo{A: event.DomainPrincipal("a.test"), B: event.DomainPrincipal("b.test")}
	for _, since := range []event.Time{before, log.Now()} {
		_, err := pool.Replay(t.Context(), wall, since, All)
		if err == nil || !strings.Contains(err.Error(), "does not know this kind") {
			t.Errorf("since %s: the error is %v", since, err)
		}
	}
}

// laterLog is the log of a later version: its second event is of a kind that this version does not know.
type laterLog struct{ *projectionstest.Log }

func (l laterLog) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := l.Log.Read(from, most)
	run = slices.Clone(run)
	for i := range run {
		if run[i].Offset == 2 {
			run[i].Event = &event.Unknown{Type: 999}
		}
	}
	return run, err
}
