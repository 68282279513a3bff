package admin_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin"
)

// deskWithCarol makes the closed room Desk, in which alice writes three messages. Carol is a member only for the
// second one, and never connects.
func (f *fixture) deskWithCarol() {
	f.t.Helper()
	f.town()
	desk := want[objects.Room](f, 201, "POST", "/rooms",
		`{"name":"Desk","category":"General","privacy":"closed","members":{"set":["alice"]}}`)
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	f.pool.Must(f.t, alice, &chat.Join{Rooms: []event.RoomID{desk.ID}})
	f.pool.Must(f.t, alice, &chat.Post{Room: desk.ID, Text: "before"})
	want[objects.Room](f, 200, "PATCH", "/rooms/Desk", `{"members":{"add":["carol"]}}`)
	f.pool.Must(f.t, alice, &chat.Post{Room: desk.ID, Text: "during"})
	want[objects.Room](f, 200, "PATCH", "/rooms/Desk", `{"members":{"remove":["carol"]}}`)
	f.pool.Must(f.t, alice, &chat.Post{Room: desk.ID, Text: "after"})
}

func TestHoldWithRoomsKeepsWhatWasReceived(t *testing.T) {
	f := newFixture(t)
	f.deskWithCarol()
	if h := want[objects.Hold](f, 200, "PUT", "/holds/h", `{"user_uri":["carol"]}`); !h.WithRooms || h.Unresolved {
		t.Errorf("%+v", h)
	}
	desk := want[objects.Room](f, 200, "GET", "/rooms/Desk", "")
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	f.pool.Must(t, alice, &chat.Post{Room: desk.ID, Text: "newer than the hold"})

	remove := func(word string) string { return fmt.Sprintf(`{"filter":%q,"remove":true}`, word) }
	want[adminapi.Problem](f, 409, "POST", "/rooms/Desk/messages/remove", remove("during"))
	want[adminapi.Problem](f, 409, "DELETE", "/rooms/Desk", "")
	for _, word := range []string{"newer", "after"} {
		r := want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Desk/messages/remove", remove(word))
		if r.Messages != 1 {
			t.Errorf("%s: %+v", word, r)
		}
	}

	f.pool.Advance(50 * 24 * time.Hour)
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"retention_days":30}`)
	if p := want[objects.Purged](f, 200, "POST", "/categories/General/purge", `{}`); p.Messages != 1 || p.Held != 1 {
		t.Errorf("%+v", p)
	}
	foreseen := want[adminapi.WhatIf](f, 200, "PUT", "/holds/h?what_if=true", `{"with_rooms":false}`)
	if !strings.Contains(fmt.Sprint(foreseen.LowersCoverage), "without what they received in rooms") {
		t.Errorf("%+v", foreseen)
	}
}

func TestHoldWithRoomsNeedsCustodians(t *testing.T) {
	f := newFixture(t)
	f.town()
	f.refused(400, chat.CodeInvalid, "PUT", "/holds/h", `{"with_rooms":true}`)
	f.refused(400, chat.CodeInvalid, "PUT", "/holds/h?force=true", `{"user_uri":["CN=Bob,DC=other,DC=com"]}`)
	warning := f.do("PUT", "/holds/h?what_if=true", `{"user_uri":["typo"]}`).Header().Get(adminapi.WarningHeader)
	if !strings.Contains(warning, "check the spelling") {
		t.Errorf("the preview of a hold on a misspelt name warns %q", warning)
	}
	if w := f.doUnforced("PUT", "/holds/h", `{"user_uri":["typo"]}`); w.Code != 409 {
		t.Errorf("an unconfirmed hold on a misspelt name: %d %s", w.Code, w.Body)
	}
	want[any](f, 200, "PUT", "/holds/h?force=true", `{"user_uri":["typo"]}`)
	if w := f.doUnforced("PUT", "/holds/h", `{"user_uri":["typo","alice"]}`); w.Code != 200 {
		t.Errorf("a name that was confirmed before: %d %s", w.Code, w.Body)
	}
	w := f.doUnforced("PUT", "/holds/h", `{"user_uri":["typo","alcie"]}`)
	f.expectInAnswer(problemIn(t, w).Effects, "take alice@contoso.test out of legal hold", `custodian "alcie@`)
}

// A custodian reads a room after its removal has checked the messages, and another request resolves the hold.
func TestRoomThatIsReadDuringItsRemovalStays(t *testing.T) {
	f := newFixture(t)
	f.town()
	hall := want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Hall","category":"General","privacy":"open"}`)
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	f.pool.Must(t, alice, &chat.Join{Rooms: []event.RoomID{hall.ID}})
	f.pool.Must(t, alice, &chat.Post{Room: hall.ID, Text: "for whoever comes"})
	const hold = `{"user_uri":["carol"],"with_rooms":true}`
	want[objects.Hold](f, 200, "PUT", "/holds/h", hold)
	f.pool.BeforeSubmit = func(r chat.Request) error {
		if _, removes := r.Command.(*chat.RemoveRoom); removes {
			carol := chat.Origin{By: "sip:carol@contoso.test", Endpoint: "e2", Node: "n1", Incarnation: 1}
			f.pool.Must(t, carol, &chat.ReadHistory{Room: hall.ID, Last: 10})
			f.do("POST", "/categories/General/purge", `{}`)
		}
		return nil
	}
	want[adminapi.Problem](f, 409, "DELETE", "/rooms/Hall", "")
	if f.pool.State().Holds().KeepsWholeRoom("h", hall.ID) {
		t.Error("the hold was not resolved after the read")
	}
}

// Until the next look-up, a read keeps the whole room. That does not end a request to remove another message.
func TestApprovalAfterACustodianHasRead(t *testing.T) {
	p, second := twoAdmins(t)
	p.say("alice", "one")
	p.say("alice", "two")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/h", `{"user_uri":["carol"],"with_rooms":true}`)
	request := p.asks("POST", "/rooms/Desk"+rm+"?reason=typo", `{"filter":"one","remove":true}`)
	carol := chat.Origin{By: "sip:carol@contoso.test", Endpoint: "e2", Node: "n1", Incarnation: 1}
	p.pool.Must(t, carol, &chat.ReadHistory{Room: p.id, Last: 1})
	if listed := want[[]adminapi.Approval](p.fixture, 200, "GET", "/approvals", "")[0]; listed.State != "waiting" {
		t.Errorf("%+v", listed)
	}
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(request), "{}", second...)
}

// The list of requests takes a replay slot, and must not wait for a second one to look up a hold.
func TestEffectOnAHoldWithRoomsNeedsOneSlot(t *testing.T) {
	p, _ := twoAdmins(t)
	p.say("alice", "one")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/h", `{"user_uri":["alice"],"with_rooms":true}`)
	p.asks("DELETE", "/holds/h?reason=settled", "")
	done, err := admin.Rebuild(p.api)
	if err != nil {
		t.Fatal(err)
	}
	defer done()
	effect := want[[]adminapi.Approval](p.fixture, 200, "GET", "/approvals", "")[0].Effect
	if effect.Unavailable != "" {
		t.Errorf("%+v", effect)
	}
}
