package reviews

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

func (f *firm) wantProblems(asker event.Principal, want ...string) {
	f.t.Helper()
	health, err := f.queue.Health(&Inquiry{State: f.state, Asker: asker, Now: f.log.Now()})
	if err != nil || !slices.EqualFunc(health.Problems, want, strings.Contains) {
		f.t.Errorf("%s gets %q and %v, want %q", asker, health.Problems, err, want)
	}
}

func TestStrandedReport(t *testing.T) {
	f := newFirm(t)
	f.appoint(roles.Auditor, alice, bob)
	direct := f.as(alice, &chat.OpenDirect{With: []event.Principal{olga, otto}}).Room
	f.report(olga, f.post(alice, f.lobby, "for Otto to review"))
	f.wantProblems(bob)
	report := f.report(olga, f.post(alice, direct, "hello"))
	f.wantProblems(bob, "officers has 1 item that nobody may close")
	f.wantProblems(root) // an administrator could find the reporter by disabling officers
	for _, involved := range []event.Principal{alice, olga, otto} {
		f.wantProblems(involved)
	}
	f.appoint(roles.ComplianceOfficer, carol)
	f.wantProblems(bob)
	check(t, f.review(carol, event.VerdictNoIssue, "", report))
}

func TestStrandedItemsOfASupervision(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(event.WholeSample, 0))
	one, two := ofDesk(f.post(alice, f.lobby, "one")), ofDesk(f.post(alice, f.lobby, "two"))
	f.post(bob, f.lobby, "three")
	f.nextDay()
	all := []event.Principal{rita, rob, olga, otto}
	control := f.do(&chat.CreateGroup{Info: event.GroupInfo{Name: "Control"}, Members: all}).Group
	f.do(&chat.SetWall{Info: event.WallInfo{
		Name: "Deal", A: alice, B: event.GroupPrincipal(control), Exempt: []event.RoomID{f.lobby},
	}})
	f.wantProblems(olga) // the administrator gets the items
	f.do(&chat.SetApprovals{On: true, Configured: []event.Principal{root, "admin:second"}})
	f.wantProblems(olga, `"Desk" has 2 items that nobody may close`)

	f.appoint(roles.ComplianceOfficer, carol)
	f.wantProblems(olga)
	check(t, f.review(carol, event.VerdictNoIssue, "", one))
	check(t, f.review(carol, event.VerdictEscalated, "Unsure", two))
	f.wantProblems(olga, `"Desk" has 1 item that nobody may close`)
}

func TestSearchForStrandedItemsReadsGroups(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(event.WholeSample, 0))
	for range 20 {
		f.post(alice, f.lobby, "hello")
	}
	f.nextDay()
	examined := 0
	items, err := f.queue.countInGroups(desk, func(*chatcmd.ItemFacts) bool {
		examined++
		return true
	})
	if err != nil || items != 20 || examined != 1 {
		t.Errorf("counted %d items by examining %d: %v", items, examined, err)
	}
}
