package admin_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/export/exportformat"
	"parley/internal/front/answer"
	"parley/internal/past/walls"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

// twoAdmins is a place with approvals. The second result has the header of the second administrator.
func twoAdmins(t *testing.T) (*place, []string) {
	p := newPlace(t, true)
	second := as(p.issue("ann", "administrator"))
	want[adminapi.ApprovalRule](p.fixture, 200, "POST", "/approval-rule", "{}")
	return p, second
}

// asks sends a change that must wait, and returns its request.
func (f *fixture) asks(method, path, body string) adminapi.Approval {
	f.t.Helper()
	p := want[adminapi.Problem](f, 409, method, path, body)
	all := want[[]adminapi.Approval](f, 200, "GET", "/approvals", "")
	if p.Code != answer.CodeWaits || len(all) == 0 || !strings.Contains(p.Detail, fmt.Sprint("approval approve ", all[len(all)-1].Approval)) {
		f.t.Fatalf("%s %s: %+v, and these wait: %+v", method, path, p, all)
	}
	return all[len(all)-1]
}

func approval(a adminapi.Approval) string { return fmt.Sprintf("/approvals/%d/approve", a.Approval) }

// What the history says at the approval counts, and the filter rests nowhere.
func TestApprovedRemoval(t *testing.T) {
	p, second := twoAdmins(t)
	id := p.say("alice", "card 4000123412341234")
	p.say("bob", "thanks")
	const path, body = "/rooms/Desk" + rm, `{"filter":"4000123412341234","replace_message":"gone"}`
	trial := want[adminapi.WhatIf](p.fixture, 200, "POST", path+"?what_if=true", body)
	if !slices.Equal(trial.NeedsApproval,
		[]string{`erase 1 message of room "Desk" (id 1), and put a text in their place`}) {
		t.Errorf("what if: %q", trial.NeedsApproval)
	}
	tried := p.head()
	p.refused(400, chat.CodeInvalid, "POST", path, body)
	a := p.asks("POST", path+"?reason=a+card", body)
	if a.Reason != "a card" || a.Room != p.id || !slices.Equal(a.Messages, []uint64{id}) || !slices.Equal(a.Approvers, []event.Principal{"admin:ann"}) {
		t.Errorf("%+v", a)
	}
	if asked := p.at(a.Approval).Event.(*event.ApprovalAsked); strings.Contains(fmt.Sprintf("%s %s", asked.What, asked.Plan), "40001234") {
		t.Errorf("the request has the filter: %+v", asked)
	}
	p.correct(id, "card 4000123412341234, expires in May")
	searched := p.search("bob", "4000123412341234")
	p.say("bob", "also 4000123412341234") // nobody has asked for this one
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/all", "{}")
	if f := p.refused(409, chat.CodeConflict, "POST", approval(a), "{}", second...); f.Rule != chat.RuleHold {
		t.Errorf("under a hold: %+v", f)
	}
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(p.asks("DELETE", "/holds/all?reason=settled", "")),
		"{}", second...)
	release := p.head() - 4
	p.refused(403, chat.CodeForbidden, "POST", approval(a), "{}")
	retried := append(second, adminapi.KeyHeader, "once")
	for range 2 {
		want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(a), "{}", retried...)
	}
	p.refused(404, chat.CodeNotFound, "POST", approval(a), "{}", second...)
	p.has("gone", "thanks", "gone", "also 4000123412341234")
	p.erased(tried, a.Approval, searched, release)
}

func TestActivityNamesTheApprover(t *testing.T) {
	p, second := twoAdmins(t)
	p.say("alice", "erase this")
	p.say("alice", "hide this")
	request := p.asks("POST", "/rooms/Desk"+rm+"?reason=asked", `{"id":1,"remove":true}`)
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(request), "{}", second...)
	want[any](p.fixture, 200, "POST", "/rooms/Desk"+rm+"?reason=rude", `{"id":2,"hide":true}`)
	deeds := want[[]desk.Deed](p.fixture, 200, "GET", "/activity?about=removals", "")
	if len(deeds) != 2 || deeds[0].Approver != nil || deeds[1].Approver == nil || deeds[1].Approver.By != "admin:ann" {
		t.Errorf("want a hiding without an approver, after a removal that Ann has approved: %+v", deeds)
	}
}

func TestApprovedRooms(t *testing.T) {
	p, second := twoAdmins(t)
	p.say("alice", "before")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/carol", `{"user_uri":["carol"]}`) // so that the rules need a fresh look
	a := p.asks("POST", "/rooms/Desk/clear?reason=old", `{"end_date":"2200-01-01T00:00:00Z"}`)
	p.pool.Advance(time.Second)
	p.say("alice", "after")
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(a), "{}", second...)
	p.has("after")
	a = p.asks("DELETE", "/rooms/Desk?reason=closed", "")
	p.say("bob", "bye")
	p.refused(409, chat.CodeConflict, "POST", approval(a), "{}", second...) // nobody has asked to erase that
	a = p.asks("DELETE", "/rooms/Desk?reason=closed", "")
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(a), "{}", second...)
	p.refused(404, chat.CodeNotFound, "GET", "/rooms/Desk", "")

	a = p.asks("DELETE", "/approval-rule?reason=enough", "")
	p.pool.Advance(chat.ApprovalFor)
	if rule := want[adminapi.ApprovalRule](p.fixture, 200, "GET", "/approval-rule", ""); !rule.On || rule.Waiting != 0 {
		t.Errorf("after a week: %+v", rule)
	}
	p.refused(409, chat.CodeConflict, "POST", approval(a), "{}", second...)
}

// The reason reaches the request from routes that make their origin or their parameter themselves.
func TestApprovedWallAndLink(t *testing.T) {
	f := newFixture(t, func(o *core.Options) { o.PageURL = func() string { return "https://chat.contoso.test" } })
	f.town()
	second := as(f.issue("carol@contoso.test", "administrator"))
	want[any](f, 201, "POST", "/walls", `{"name":"Great","between":"alice","and":"bob"}`)
	want[adminapi.ApprovalRule](f, 200, "POST", "/approval-rule", "{}")
	want[adminapi.ApprovalEnded](f, 200, "POST",
		approval(f.asks("DELETE", "/walls/Great?reason=merged", "")), "{}", second...)
	f.refused(404, chat.CodeNotFound, "GET", "/walls/Great", "")

	p := want[adminapi.Problem](f, 409, "POST", "/users/carol/password-link?reason=forgotten", "{}")
	if !strings.Contains(p.Detail, "Keep the link https://chat.contoso.test/#password=") || len(slices.Collect(f.pool.State().SignIns("sip:carol@contoso.test"))) > 0 {
		t.Errorf("the link is not shown, or works already: %s", p.Detail)
	}
	if p.Cause != chat.CausePasswordLink || !strings.HasPrefix(p.Subject, "https://chat.contoso.test/#password=") {
		t.Errorf("cause %q, subject %q", p.Cause, p.Subject)
	}
	p = want[adminapi.Problem](f, 400, "POST", "/users/carol/password-link", "{}")
	if p.Cause != chat.CauseNeedsReason || !strings.Contains(p.Subject, "carol") {
		t.Errorf("without a reason: cause %q, subject %q", p.Cause, p.Subject)
	}
}

// A barrier that takes an author's reviewer away waits. It also gets the rooms in which a side has written meanwhile.
func TestApprovedBarrier(t *testing.T) {
	f := firm{newSupervised(t).fixture} // carol reviews alice
	const barrier = `{"name":"Great","between":"alice","and":"carol"}`
	if trial := want[walls.Trial](f.fixture, 200, "POST", "/walls?what_if=true", barrier); trial.LowersCoverage == nil {
		t.Errorf("the trial does not warn: %+v", trial)
	}
	second := as(f.issue("ann", "administrator"))
	f.must("POST", "/approval-rule", "{}")
	if trial := want[walls.Trial](f.fixture, 200, "POST", "/walls?what_if=true", barrier); trial.NeedsApproval == nil {
		t.Errorf("the trial needs no approval: %+v", trial)
	}
	request := f.asks("POST", "/walls?reason=deal", barrier)
	f.room("Meanwhile", "alice", "carol")
	f.say("alice", "Meanwhile")
	f.members("/rooms/Meanwhile", "remove", "alice")
	f.must("POST", approval(request), "{}", second...)
	if room := want[objects.Room](f.fixture, 200, "GET", "/rooms/Meanwhile", ""); !room.Frozen {
		t.Errorf("carol can read what the other side wrote: %+v", room)
	}
}

func TestImportAsksForAChangeOfHeldAuthors(t *testing.T) {
	f := newFixture(t)
	until := f.pool.Now().String()
	f.pool.Advance(time.Hour)
	f.town()
	f.imported("Old", nil, "alice")
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["alice"]}`)
	second := as(f.issue("ann", "administrator"))
	want[adminapi.ApprovalRule](f, 200, "POST", "/approval-rule", "{}")
	var file strings.Builder
	w := exportformat.NewWriter(func(line []byte) error {
		_, err := fmt.Fprintf(&file, "%s\n", line)
		return err
	})
	const alice, bob = "sip:alice@contoso.test", "sip:bob@contoso.test"
	account := func(user event.Principal) error {
		return w.Put(&exportformat.User{User: user, ID: f.pool.State().People().ID(user), Enabled: true})
	}
	err := errors.Join(w.Put(&exportformat.Header{Domain: admintest.Domain}), account(alice), account(bob),
		w.Put(&exportformat.FormerAddress{User: alice, Until: until, DisplayName: "Another Alice"}),
		w.Put(&exportformat.FormerAddress{User: bob, Until: until, DisplayName: "Another Bob"}), w.End())
	if err != nil {
		t.Fatal(err)
	}
	owners := func() string {
		people := f.pool.State().People()
		return fmt.Sprint(len(people.Owners(alice)), len(people.Owners(bob)))
	}

	f.refused(403, chat.CodeForbidden, "POST", "/data/import?what_if=true&reason=old", file.String())
	if p := f.refused(400, chat.CodeInvalid, "POST", "/data/import", file.String()); p.Cause != chat.CauseNeedsReason {
		t.Errorf("without a reason: %+v", p)
	}
	request := f.asks("POST", "/data/import?reason=old", file.String())
	f.same("owners before the approval", owners(), "1 1")
	want[adminapi.ApprovalEnded](f, 200, "POST", approval(request), "{}", second...)
	f.same("owners after the approval", owners(), "2 1")
	want[exportformat.Result](f, 200, "POST", "/data/import", file.String())
	f.same("owners after the import", owners(), "2 2")
}
