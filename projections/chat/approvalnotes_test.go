package chat

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/approvalnotes"
)

// countingState counts the accounts that are checked against all categories.
type countingState struct {
	approvalnotes.State
	checked int
}

func (s *countingState) CategoriesOf(u *directory.User) (all, direct []event.CategoryID) {
	s.checked++
	return s.State.CategoriesOf(u)
}

// Every node folds each event of a directory sync, so an event must not cost as much as its group or unit is large.
func TestFoldChecksOnlyAccountsThatMayLoseACategory(t *testing.T) {
	o := newOffice(t)
	cat, dan := []event.Principal{user("cat")}, []event.Principal{user("dan")}
	staff := []event.Principal{event.GroupPrincipal(o.group("staff", user("ann"), user("ben"), user("cat")))}
	unlisted, inner, denied := o.group("unlisted", staff...), o.group("inner", cat...), o.group("denied", cat...)
	allowed := []event.Principal{event.GroupPrincipal(o.group("allowed", event.GroupPrincipal(inner)))}
	o.category("Sales", allowed, func(i *event.CategoryInfo) {
		i.Denied = []event.Principal{event.GroupPrincipal(denied)}
	})
	floor := o.must(admin, &CreateUnit{Info: event.UnitInfo{Name: "Floor"}}).Result.Unit
	tower := o.must(admin, &CreateUnit{Info: event.UnitInfo{Name: "Tower"}}).Result.Unit
	o.must(admin, &ChangeUser{User: user("dan"), Info: event.UserInfo{Enabled: true, Unit: floor}})
	trading := func(allowed, denied []event.Principal) event.Event {
		return &event.CategoryChanged{Category: o.cat, Info: event.CategoryInfo{Allowed: allowed, Denied: denied}}
	}
	everybody := []event.Principal{Everyone}
	for name, c := range map[string]struct {
		event   event.Event
		checked int
	}{
		"joining an unlisted group":  {&event.GroupChanged{Group: unlisted, Added: dan}, 0},
		"leaving an unlisted group":  {&event.GroupChanged{Group: unlisted, Removed: staff}, 0},
		"removing an unlisted group": {&event.GroupRemoved{Group: unlisted}, 0},
		"joining an allowed group":   {&event.GroupChanged{Group: inner, Added: staff}, 0},
		"leaving an allowed group":   {&event.GroupChanged{Group: inner, Removed: cat}, 1},
		"removing an allowed group":  {&event.GroupRemoved{Group: inner}, 1},
		"joining a denied group":     {&event.GroupChanged{Group: denied, Added: staff}, 3},
		"leaving a denied group":     {&event.GroupChanged{Group: denied, Removed: cat}, 0},
		"renaming a unit":            {&event.UnitChanged{Unit: floor, Info: event.UnitInfo{Name: "Hall"}}, 0},
		"moving a unit":              {&event.UnitChanged{Unit: floor, Info: event.UnitInfo{Parent: tower}}, 1},
		"allowing more people":       {trading(slices.Concat(everybody, staff), nil), 0},
		"allowing fewer people":      {trading(staff, nil), 4},
		"denying one person":         {trading(everybody, dan), 1},
	} {
		pool := o.s.state.WithNotes()
		counter := &countingState{State: pool.State}
		pool.State = counter
		pool.Prepare(c.event)
		if counter.checked != c.checked {
			t.Errorf("%s: %d accounts are checked, want %d", name, counter.checked, c.checked)
		}
	}
}

func TestLaterUpgradeKeepsPeopleNamed(t *testing.T) {
	o := newOffice(t)
	o.releaseOfHoldOn(o.ben.By)
	release := o.releaseOfHoldOn()
	o.record(admin.By, &event.FormatRaised{Format: o.s.state.Head.Format})
	o.refused(o.ben, o.ask(o.ann, release), CodeForbidden, RuleAnother, o.ben.By)
}

func TestRoleRequestWarnsOfAPasswordFromBeforeApprovals(t *testing.T) {
	o := newOffice(t)
	o.must(admin, &SetApprovals{})
	o.must(o.ann, o.password("cat"))
	o.must(o.ann, &SetApprovals{On: true})
	plan := Plan{Commands: []Command{&ChangeAdmin{Admin: user("cat"), Roles: administrator}}}
	asked := o.must(o.ann, &AskApproval{Plan: plan.Bytes(), Reason: "ticket 7"}).Events[0].Event
	if words := fmt.Sprint(asked); !strings.Contains(words, "somebody else may have set their password") {
		t.Errorf("the request does not warn: %s", words)
	}
}
