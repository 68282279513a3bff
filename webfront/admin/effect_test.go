package admin_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/webfront/admin"
)

// previews files a request. It returns the summary, which must be the same for the applicant, in the list, and for the
// approver.
func (p *place) previews(second []string, method, path, body string) (adminapi.Approval, string) {
	p.t.Helper()
	own := want[adminapi.WhatIf](p.fixture, 200, method, path+"what_if=true", body).Effect
	a := p.asks(method, path, body)
	approvers := want[adminapi.WhatIf](p.fixture, 200, "POST", approval(a)+"?what_if=true", "{}", second...).Effect
	if own == nil || !reflect.DeepEqual(own, a.Effect) || !reflect.DeepEqual(own, approvers) {
		p.t.Fatalf("the applicant sees %+v, the list has %+v, and the approver sees %+v", own, a.Effect, approvers)
	}
	return a, strings.Join(own.Summary, "\n")
}

func hasAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func TestApproverSeesTheEffect(t *testing.T) {
	p, second := twoAdmins(t)
	p.say("alice", "one")
	p.say("bob", "two")
	p.say("bob", "three")
	p.pool.Advance(2 * holds.Day)

	_, summary := p.previews(second, "POST", "/rooms/Desk"+rm+"?reason=typo&",
		`{"filter":"one","replace_message":"I approve"}`)
	hasAll(t, summary, `room "Desk": 1 message erased`, `the replacement text is "I approve"`)

	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H",
		`{"user_uri":["alice","bob"],"with_rooms":false,"reason":"Letter of 3 March"}`)
	narrower, summary := p.previews(second, "PUT", "/holds/H?", `{"user_uri":["alice"],"reason":"out of scope"}`)
	hasAll(t, summary, "bob@contoso.test: 2 messages released", `room "Desk": 2 messages released`)
	if strings.Contains(summary, "alice") || narrower.Reason != "out of scope" {
		t.Errorf("%+v:\n%s", narrower, summary)
	}
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(narrower), "{}", second...)
	if h := want[objects.Hold](p.fixture, 200, "GET", "/holds/H", ""); h.Reason != "Letter of 3 March" ||
		len(h.UserURI) != 1 {
		t.Errorf("the hold is now %+v", h)
	}

	room, _ := p.pool.State().Room(p.id)
	category := "/categories/" + string(room.Info.Category) + "?reason=less&"
	shorter, summary := p.previews(second, "PATCH", category, `{"retention_days":1}`)
	hasAll(t, summary, `room "Desk": 2 messages erased`) // the hold keeps the third
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(shorter), "{}", second...)
	_, summary = p.previews(second, "DELETE", "/holds/H?reason=settled&", "")
	hasAll(t, summary, "1 message released from a legal hold, 1 message erased")
}

func TestEffectCountsAllVersionsOfAHeldMessage(t *testing.T) {
	p, second := twoAdmins(t)
	p.say("bob", "other")
	p.correct(p.say("alice", "first"), "second")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H", fmt.Sprintf(`{"from_offset":%d}`, p.head()))
	p.pool.Advance(3 * holds.Day)

	room, _ := p.pool.State().Room(p.id)
	category := "/categories/" + string(room.Info.Category) + "?reason=less&"
	shorter, summary := p.previews(second, "PATCH", category, `{"retention_days":1}`)
	hasAll(t, summary, `room "Desk": 1 message erased`)
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(shorter), "{}", second...)
	_, summary = p.previews(second, "DELETE", "/holds/H?reason=settled&", "")
	hasAll(t, summary, "2 messages released from a legal hold, 2 messages erased")
}

func TestLapsedRequest(t *testing.T) {
	p, second := twoAdmins(t)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H", `{"user_uri":["alice"]}`)
	a := p.asks("DELETE", "/holds/H?reason=closed", "")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H", `{"user_uri":["alice","bob"]}`)
	listed := want[[]adminapi.Approval](p.fixture, 200, "GET", "/approvals", "")[0]
	if a.State != "waiting" || listed.State != "lapsed" || !strings.Contains(listed.Lapsed, "bob@") ||
		len(listed.Approvers) > 0 {
		t.Errorf("before: %+v, after: %+v", a, listed)
	}
	p.expectOpen(0)
	hasAll(t, p.refused(409, chat.CodeConflict, "POST", approval(a), "{}", second...).Detail, "has lapsed", "bob@")
	if record, ok := p.at(p.head()).Event.(*event.AdminRefused); !ok || record.Rule != chat.RuleSecond {
		t.Errorf("the last event is %+v", p.at(p.head()).Event)
	}
}

func TestMonitoringSkipsLapsedRequests(t *testing.T) {
	p, _ := twoAdmins(t)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H", `{"user_uri":["alice"]}`)
	p.asks("DELETE", "/holds/H?reason=closed", "")
	waiting := p.api.OpenApprovals()
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H", `{"user_uri":["alice","bob"]}`)
	if lapsed := p.api.OpenApprovals(); waiting != 1 || lapsed != 0 {
		t.Errorf("a request counts as %d while it waits, and as %d when it has lapsed", waiting, lapsed)
	}
	if rule := want[adminapi.ApprovalRule](p.fixture, 200, "GET", "/approval-rule", ""); rule.Waiting != 0 {
		t.Errorf("the overview counts %d requests", rule.Waiting)
	}
}

func TestMonitoringSkipsManyLapsedRequests(t *testing.T) {
	p, _ := twoAdmins(t)
	for letter := 'A'; letter <= 'V'; letter++ {
		hold := "/holds/" + string(letter)
		want[objects.Hold](p.fixture, 200, "PUT", hold, `{"user_uri":["alice"]}`)
		p.asks("DELETE", hold+"?reason=closed", "")
		want[objects.Hold](p.fixture, 200, "PUT", hold, `{"user_uri":["alice","bob"]}`)
	}
	if open := p.api.OpenApprovals(); open != 0 {
		t.Errorf("%d lapsed requests count as waiting", open)
	}
}

func TestOnlyTheSameChangeReplacesARequest(t *testing.T) {
	p, _ := twoAdmins(t)
	p.say("alice", "card")
	replace := func(text string) adminapi.Approval {
		return p.asks("POST", "/rooms/Desk"+rm+"?reason=x", `{"filter":"card","replace_message":"`+text+`"}`)
	}
	first, other := replace("gone"), replace("nothing")
	if first.What != other.What {
		t.Fatalf("the words differ: %q, %q", first.What, other.What)
	}
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H", `{"user_uri":["bob","carol"],"with_rooms":false}`)
	p.asks("DELETE", "/holds/H?reason=first", "")
	p.asks("PUT", "/holds/H", `{"user_uri":["bob"],"remark":"first"}`)
	expected := []event.Offset{
		other.Approval,
		replace("gone").Approval,
		p.asks("DELETE", "/holds/H?reason=second", "").Approval,
		p.asks("PUT", "/holds/H", `{"user_uri":["bob"],"remark":"second"}`).Approval,
	}
	var waiting []event.Offset
	for _, request := range want[[]adminapi.Approval](p.fixture, 200, "GET", "/approvals", "") {
		waiting = append(waiting, request.Approval)
	}
	if !slices.Equal(waiting, expected) {
		t.Errorf("the requests %v wait, want %v", waiting, expected)
	}
}

func TestOfficerApprovesOnlyTheirRequests(t *testing.T) {
	p := newPlace(t, true)
	p.issue("ann", "administrator")
	officer, auditor := as(p.issue("olga", "compliance-officer")), as(p.issue("audrey", "auditor"))
	want[adminapi.ApprovalRule](p.fixture, 200, "POST", "/approval-rule", "{}")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H", `{"user_uri":["carol"]}`)
	removal, release := p.asks("DELETE", "/rooms/Desk?reason=closed", ""), p.asks("DELETE", "/holds/H?reason=closed",
		"")
	own := want[[]adminapi.Approval](p.fixture, 200, "GET", "/approvals", "", officer...)
	if len(own) != 2 || slices.Contains(own[0].Approvers, "admin:olga") ||
		!slices.Contains(own[1].Approvers, "admin:olga") {
		t.Errorf("the officer sees %+v", own)
	}
	p.expectOpen(2, officer...)
	p.expectOpen(2, auditor...)
	if all := want[[]adminapi.Approval](p.fixture, 200, "GET", "/approvals", "", auditor...); len(all) != 2 {
		t.Errorf("the auditor sees %+v", all)
	}
	p.refused(403, chat.CodeForbidden, "POST", approval(removal)+"?what_if=true", "{}", officer...)
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(release), "{}", officer...)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H", `{"user_uri":["carol"]}`)
	hasAll(t, want[adminapi.Problem](p.fixture, 409, "DELETE", "/holds/H?reason=closed", "", officer...).Detail,
		"waits for")
}

func (f *fixture) expectOpen(requests int, caller ...string) {
	f.t.Helper()
	overview := want[adminapi.ComplianceOverview](f, 200, "GET", "/compliance-overview", "", caller...)
	if overview.OpenRequests != requests {
		f.t.Errorf("the overview has %d open requests, want %d", overview.OpenRequests, requests)
	}
}

func TestLargeRequestLeavesOthersTheirPreview(t *testing.T) {
	p, second := twoAdmins(t)
	admin.SetEffectBudget(p.api, 2)
	for range 3 {
		p.say("alice", "hello")
	}
	p.place("Small", true).say("bob", "hello")
	_, summary := p.previews(second, "DELETE", "/rooms/Desk?reason=closed&", "")
	hasAll(t, summary, "in at least 1 room: at least 2 messages erased")
	_, summary = p.previews(second, "DELETE", "/rooms/Small?reason=closed&", "")
	hasAll(t, summary, "in 1 room: 1 message erased")

	admin.SetEffectBudget(p.api, 0)
	effect := want[[]adminapi.Approval](p.fixture, 200, "GET", "/approvals", "")[0].Effect
	p.same("nothing counted", strings.Join(effect.Summary, "; "), "not counted: 1 room had too many messages")
}

func TestBusyNodeListsRequestsWithoutTheirEffect(t *testing.T) {
	p, _ := twoAdmins(t)
	p.say("alice", "hello")
	p.asks("DELETE", "/rooms/Desk?reason=closed", "")
	for {
		done, err := admin.Rebuild(p.api)
		if err != nil {
			break
		}
		t.Cleanup(done)
	}
	listed := want[[]adminapi.Approval](p.fixture, 200, "GET", "/approvals", "")[0]
	if listed.State != "waiting" || len(listed.Approvers) != 1 || listed.Effect.Unavailable == "" {
		t.Errorf("%+v with the effect %+v", listed, listed.Effect)
	}
	if effect := p.asks("DELETE", "/approval-rule?reason=enough", "").Effect; effect.Unavailable != "" {
		t.Errorf("a request that reads no room has waited: %+v", effect)
	}
}

func TestListOfRequestsRunsOutOfTime(t *testing.T) {
	p, _ := twoAdmins(t)
	admin.LeaveNoTimeForEffects(p.api)
	listed := p.asks("DELETE", "/rooms/Desk?reason=closed", "")
	hasAll(t, listed.State+" "+listed.Effect.Unavailable, "waiting", "run out of time", "--what-if")
}
