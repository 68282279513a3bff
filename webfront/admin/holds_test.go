package admin_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// All commands that would remove a message under a hold are refused, with the holds and messages. Others succeed.
func TestHolds(t *testing.T) {
	f := newFixture(t)
	room := f.talk() // alice, bob, alice
	h := want[objects.Hold](f, 200, "PUT", "/holds/case%201",
		`{"user_uri":["bob"],"with_rooms":false,"rooms":["Lobby"],"reason":"why"}`)
	if h.Hold != "case 1" || h.Reason != "why" || fmt.Sprint(h.Rooms, h.UserURI) != fmt.Sprintf("[%s] [sip:bob@contoso.test]", room) || h.Since != f.head() || h.SetBy != "admin:boss" {
		t.Errorf("%+v", h)
	}
	if again := want[objects.Hold](f, 200, "PUT", "/holds/case%201", `{"reason":"better"}`); len(again.Rooms) != 1 || again.Reason != "better" || again.Since != h.Since {
		t.Errorf("a change loses what it does not say: %+v", again)
	}
	f.refused(409, chat.CodeConflict, "PUT", "/holds/case%201", fmt.Sprintf(`{"reason":"late","revision":%d}`, h.Revision))
	f.refused(409, chat.CodeConflict, "PUT", "/holds/case%201", `{"create":true}`)
	f.refused(404, chat.CodeNotFound, "PUT", "/holds/case%202", `{"rooms":["Nowhere"]}`)
	f.refused(404, chat.CodeNotFound, "GET", "/holds/case%202", "")
	if w := want[adminapi.WhatIf](f, 200, "PUT", "/holds/case%202?what_if=true", `{}`); len(w.Events) != 1 {
		t.Errorf("%+v", w)
	}

	named := func(p adminapi.Problem, messages string) {
		t.Helper()
		var rows []string
		for _, row := range p.Rows {
			rows = append(rows, fmt.Sprintf("{%d %s}", row.Line, row.Error))
		}
		if p.Rule != "H1" || !strings.Contains(p.Detail, `legal hold "case 1"`) || fmt.Sprint(rows) != messages {
			t.Errorf("%+v", p)
		}
	}
	one := `[{1 message 2 is kept by "case 1"}]`
	named(f.refused(409, chat.CodeConflict, "POST", "/rooms/Lobby/messages/remove",
		`{"all":true}`), `[{2 message 2 is kept by "case 1"}]`)
	named(want[adminapi.Problem](f, 409, "POST", "/rooms/Lobby/messages/remove?what_if=true",
		`{"user_uri":["bob"]}`), one)
	until := fmt.Sprintf(`{"end_date":%q}`, f.pool.Now())
	named(f.refused(409, chat.CodeConflict, "POST", "/rooms/Lobby/clear", until), one)
	named(f.refused(409, chat.CodeConflict, "POST", "/rooms/Lobby/clear?what_if=true", until), one)
	named(f.refused(409, chat.CodeConflict, "DELETE", "/rooms/Lobby", ""), one)
	removed := want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Lobby/messages/remove",
		`{"user_uri":["alice"],"filter":"one","remove":true}`)
	if removed.Messages != 1 {
		t.Errorf("what nobody keeps: %+v", removed)
	}

	// A hold that is set between the check and the decision is respected.
	want[adminapi.Removed](f, 200, "DELETE", "/holds/case%201?reason=settled", "")
	f.pool.BeforeSubmit = func(r chat.Request) error {
		if _, clears := r.Command.(*chat.ClearRoom); clears {
			f.pool.BeforeSubmit = nil
			f.pool.Must(t, chat.Origin{By: "admin:other", Trusted: true}, &chat.SetHold{Hold: "sudden", Info: event.HoldInfo{Authors: []event.Principal{"sip:bob@contoso.test"}}})
		}
		return nil
	}
	refusal := want[adminapi.Problem](f, 409, "POST", "/rooms/Lobby/clear", until)
	if refusal.Rule != "H1" || !strings.Contains(refusal.Detail, `"sudden"`) {
		t.Errorf("%+v", refusal)
	}
	f.pool.Must(t, chat.Origin{By: "admin:other", Trusted: true}, &chat.SetHold{Hold: "sudden", Info: event.HoldInfo{To: 1}})
	cleared := want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Lobby/clear",
		fmt.Sprintf(`{"end_date":%q}`, f.pool.Now()))
	if cleared.Messages != 2 {
		t.Errorf("a hold that keeps none of it: %+v", cleared)
	}
	if p, ok := f.last().Event.(*event.MessagesPurged); !ok || len(p.Keeps) != 1 || p.Days != 0 {
		t.Errorf("the event does not say what it leaves: %+v", f.last().Event)
	}
	want[adminapi.Removed](f, 200, "DELETE", "/rooms/Lobby", "")

	if all := want[[]objects.Hold](f, 200, "GET", "/holds", ""); len(all) != 1 || all[0].Hold != "sudden" {
		t.Errorf("%+v", all)
	}
	if all := want[[]objects.Hold](f, 200, "GET", "/holds?released=true", ""); len(all) != 2 || !all[0].Released || all[0].ReleaseReason != "settled" {
		t.Errorf("%+v", all)
	}
}

// Expired messages are purged, those under a hold or not delivered stay, and what_if returns the numbers.
func TestPurgeCategory(t *testing.T) {
	receipts := event.Offset(1 << 40)
	f := newFixture(t, func(o *core.Options) { o.Receipts = func() event.Offset { return receipts } })
	f.talk()
	f.pool.Advance(50 * 24 * 3600e9)
	f.refused(409, chat.CodeConflict, "POST", "/categories/General/purge", `{}`)
	f.refused(400, chat.CodeInvalid, "POST", "/categories/General/purge", `{"retention_days":30}`)
	f.refused(400, chat.CodeInvalid, "PATCH", "/categories/General", `{"retention_days":99999}`)
	count := func(path, body string) string {
		t.Helper()
		p := want[objects.Purged](f, 200, "POST", "/categories/General/purge"+path, body)
		return fmt.Sprintf("rooms %d, messages %d, held %d, waiting %d, event %v", p.Rooms, p.Messages, p.Held, p.Waiting, p.Offset == f.head())
	}
	if got := count("?what_if=true", `{"retention_days":30}`); got != "rooms 1, messages 3, held 0, waiting 0, event false" {
		t.Error(got)
	}
	if got := count("?what_if=true", `{"retention_days":60}`); got != "rooms 0, messages 0, held 0, waiting 0, event false" {
		t.Error(got)
	}
	if c := want[objects.Category](f, 200, "PATCH", "/categories/General", `{"retention_days":30}`); c.RetentionDays != 30 {
		t.Errorf("%+v", c)
	}
	want[objects.Hold](f, 200, "PUT", "/holds/h", `{"user_uri":["bob"],"with_rooms":false}`)
	first := want[objects.Room](f, 200, "GET", "/rooms/Lobby", "")
	receipts = first.Revision + 3 // the first message, after two joins
	if got := count("", `{}`); got != "rooms 1, messages 1, held 1, waiting 1, event true" {
		t.Error(got)
	}
	receipts = 1 << 40
	if got := count("", `{}`); got != "rooms 1, messages 1, held 1, waiting 0, event true" {
		t.Error(got)
	}
	if got := count("", `{}`); got != "rooms 0, messages 0, held 1, waiting 0, event false" {
		t.Error(got)
	}
	want[adminapi.Removed](f, 200, "DELETE", "/holds/h", "")
	if got := count("", `{}`); got != "rooms 1, messages 1, held 0, waiting 0, event true" {
		t.Error(got)
	}
}

func TestPurgeCountsMessagesWithoutHistory(t *testing.T) {
	p := newPlace(t, false)
	p.say("alice", "expired")
	p.say("bob", "held")
	p.pool.Advance(50 * 24 * 3600e9)
	p.say("alice", "young")
	want[objects.Category](p.fixture, 200, "PATCH", "/categories/Of%20Desk", `{"retention_days":30}`)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/h", `{"user_uri":["bob"],"with_rooms":false}`)
	for _, due := range []int{1, 0} {
		got := want[objects.Purged](p.fixture, 200, "POST", "/categories/Of%20Desk/purge", `{}`)
		if got.Messages != due || got.Held != 1 {
			t.Errorf("%+v, want %d purged and 1 held", got, due)
		}
	}
	p.has("held", "young")
}
