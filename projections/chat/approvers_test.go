package chat

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// uninvolved returns a third administrator, who has no account.
func (o *office) uninvolved() Origin {
	return Origin{By: "admin:uninvolved", Node: "n1"}.AsAdministrator(administrator)
}

func (o *office) releaseOfHoldOn(custodians ...event.Principal) Command {
	o.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{Authors: custodians, AsOf: o.now}})
	return &ReleaseHold{Hold: "case"}
}

// record commits an event without asking the rules.
func (o *office) record(by event.Principal, e event.Event) {
	o.commit([]event.Draft{{Meta: event.Meta{By: by}, Event: e}})
}

func (o *office) team(members ...event.Principal) event.Principal {
	return event.GroupPrincipal(o.group("team", members...))
}

func (o *office) allStaff() event.Principal {
	return o.team(user("ann"), user("ben"), user("cat"), user("dan"))
}

func (o *office) suggested(a *Approve) []event.Principal {
	request, err := o.s.Approval(a.Approval)
	if err != nil {
		o.t.Fatal(err)
	}
	plan, err := ReadPlan(a.Plan)
	if err != nil {
		o.t.Fatal(err)
	}
	would, _ := o.s.Review(&request, plan, "", o.env())
	return o.s.ApproversOfReviewed(&request, &would, nil, o.now)
}

func TestNobodyApprovesWhatNamesThem(t *testing.T) {
	ben := user("ben")
	for name, c := range map[string]struct {
		namesBen bool
		make     func(o *office) Command
	}{
		"his hold":             {true, func(o *office) Command { return o.releaseOfHoldOn(ben) }},
		"a hold on his group":  {true, func(o *office) Command { return o.releaseOfHoldOn(o.team(ben)) }},
		"somebody else's hold": {false, func(o *office) Command { return o.releaseOfHoldOn(user("cat")) }},
		"a hold on everybody":  {false, func(o *office) Command { return o.releaseOfHoldOn() }},
		"a hold on all staff":  {false, func(o *office) Command { return o.releaseOfHoldOn(o.allStaff()) }},
		"on all staff and him": {true, func(o *office) Command { return o.releaseOfHoldOn(o.allStaff(), ben) }},
		"a hold on his former group": {true, func(o *office) Command {
			team := o.group("team", ben)
			release := o.releaseOfHoldOn(event.GroupPrincipal(team))
			o.must(o.ben, o.members(team))
			return release
		}},
		"a later start of his hold": {true, func(o *office) Command {
			only := []event.Principal{ben}
			return o.hold(event.HoldInfo{Authors: only}, event.HoldInfo{Authors: only, From: 5})
		}},
		"somebody else's widened hold": {false, func(o *office) Command {
			o.releaseOfHoldOn(user("cat"))
			return o.releaseOfHoldOn()
		}},
		"a hold on everybody, after his was released": {false, func(o *office) Command {
			o.releaseOfHoldOn(ben)
			o.must(admin, o.releaseOfHoldOn())
			return o.releaseOfHoldOn()
		}},
		"a hold on all staff from before format 0.5": {false, func(o *office) Command {
			o.goBackTo(event.Format04)
			release := o.releaseOfHoldOn(o.allStaff())
			o.raiseTo(event.PreviousFormat)
			return release
		}},
		"a barrier between him and his reviewer": {true, func(o *office) Command {
			o.supervise(Everyone)
			return newBarrier(ben, user("ann"))
		}},
		"his token":   {true, func(*office) Command { return tokenFor(ben, 0) }},
		"his barrier": {true, func(o *office) Command { return &RemoveWall{ID: o.barrierAround(o.team(ben))} }},
		"an uncovered category for him": {true, func(o *office) Command {
			o.covered()
			return &CreateCategory{Info: event.CategoryInfo{Name: "Side", Allowed: []event.Principal{ben}}}
		}},
		"an uncovered category for everybody": {false, func(o *office) Command {
			o.covered()
			return &CreateCategory{Info: event.CategoryInfo{Name: "Side", Allowed: []event.Principal{Everyone}}}
		}},
		"a policy for his group": {true, func(o *office) Command {
			o.policyFor(o.team(ben))
			return &chatcmd.RemoveContentPolicy{Name: "Promises"}
		}},
		"a policy for everybody": {false, func(o *office) Command {
			o.policyFor()
			return &chatcmd.RemoveContentPolicy{Name: "Promises"}
		}},
		"his supervision": {true, func(o *office) Command {
			o.supervise(o.team(ben))
			return &chatcmd.RemoveSupervision{Name: "Desk"}
		}},
		"him as a reviewer": {true, changedSupervision(func(i *event.SupervisionInfo) {
			i.Reviewers = []event.Principal{ben}
		})},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t)
			a := o.ask(o.ann, c.make(o))
			for _, list := range [][]event.Principal{o.suggested(a), o.s.ToBeTold(a.Approval)} {
				if slices.Contains(list, ben) == c.namesBen {
					t.Errorf("the approvers are %v", list)
				}
			}
			if c.namesBen {
				o.refused(o.ben, a, CodeForbidden, RuleAnother, ben)
				o.must(o.uninvolved(), a)
			} else {
				o.must(o.ben, a)
			}
		})
	}
}

func TestNamedPeopleStayNamed(t *testing.T) {
	for name, prepare := range map[string]func(o *office) (Origin, *Approve){
		"under a new address": func(o *office) (Origin, *Approve) {
			release := o.releaseOfHoldOn(o.ben.By)
			o.must(o.ben, o.rename("ben", "eve"))
			return officer("eve"), o.ask(o.ann, release)
		},
		"as somebody whom they have appointed": func(o *office) (Origin, *Approve) {
			o.must(o.ann, o.ask(o.ben, &ChangeAdmin{Admin: user("dan"), Roles: administrator}))
			return officer("dan"), o.ask(o.ann, o.releaseOfHoldOn(o.ben.By))
		},
		"with a role that is newer than the request": func(o *office) (Origin, *Approve) {
			a := o.ask(o.ann, o.releaseOfHoldOn(user("dan")))
			o.must(admin, &ChangeAdmin{Admin: user("dan"), Roles: administrator})
			return officer("dan"), a
		},
		"after leaving the group": func(o *office) (Origin, *Approve) {
			team := o.group("team", o.ben.By)
			a := o.ask(o.ann, &RemoveWall{ID: o.barrierAround(event.GroupPrincipal(team))})
			o.must(admin, o.members(team))
			return o.ben, a
		},
		"after his hold is widened to everybody": func(o *office) (Origin, *Approve) {
			o.releaseOfHoldOn(o.ben.By)
			o.must(o.ben, &SetHold{Hold: "case"})
			o.must(o.ben, &SetHold{Hold: "case", Info: event.HoldInfo{Reason: "once more"}})
			o.must(o.ben, o.rename("ben", "eve"))
			return officer("eve"), o.ask(o.ann, &ReleaseHold{Hold: "case"})
		},
		"after his held group is filled with everybody": func(o *office) (Origin, *Approve) {
			team := o.group("team", o.ben.By)
			release := o.releaseOfHoldOn(event.GroupPrincipal(team))
			o.must(o.ben, o.members(team, user("ann"), user("ben"), user("cat"), user("dan")))
			return o.ben, o.ask(o.ann, release)
		},
		"after his policy is widened, and he leaves its group": func(o *office) (Origin, *Approve) {
			team := o.group("team", o.ben.By)
			c := o.policyFor(event.GroupPrincipal(team))
			c.Info.Users = nil
			o.must(o.ben, c)
			o.must(o.ben, o.members(team))
			return o.ben, o.ask(o.ann, &chatcmd.RemoveContentPolicy{Name: c.Name})
		},
		"after his supervision is widened": func(o *office) (Origin, *Approve) {
			c := o.supervise(o.team(o.ben.By))
			c.Info.Users = []event.Principal{Everyone}
			o.must(o.ben, c)
			return o.ben, o.ask(o.ann, &chatcmd.RemoveSupervision{Name: c.Name})
		},
		"after everybody has joined a side of his barrier": func(o *office) (Origin, *Approve) {
			team := o.group("team", o.ben.By)
			barrier := o.barrierAround(event.GroupPrincipal(team))
			o.must(o.ben, o.members(team, user("ann"), user("ben"), user("cat")))
			o.must(o.ben, &ChangeUser{User: user("dan")})
			return o.ben, o.ask(o.ann, &RemoveWall{ID: barrier})
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t)
			named, a := prepare(o)
			if slices.Contains(o.suggested(a), named.By) {
				t.Errorf("%s is suggested", named.By)
			}
			o.refused(named, a, CodeForbidden, RuleAnother, named.By)
			o.must(o.uninvolved(), a)
		})
	}
}

func TestOfficersDeclineErasures(t *testing.T) {
	o := newOffice(t)
	cat := Origin{By: user("cat"), Node: "n1"}.AsAdministrator(rolesNamed(t, roles.ComplianceOfficer))
	o.must(admin, &ChangeAdmin{Admin: cat.By, Roles: cat.Roles})
	for _, erasure := range []Command{
		&RemoveMessages{Room: o.desk, Messages: o.posts}, &ClearRoom{Room: o.desk, Until: o.now},
		&RemoveRoom{ID: o.desk}, o.retention(1), o.move("Chat", 1),
	} {
		a := o.ask(o.ann, erasure)
		if told := o.s.ToBeTold(a.Approval); !slices.Contains(told, cat.By) {
			t.Errorf("%T: only %v are told", erasure, told)
		}
		o.refused(cat, a, CodeForbidden, RuleRole, "")
		o.must(cat, &DropApproval{a.Approval})
	}
	other := o.ask(o.ann, tokenFor(user("dan"), 0))
	o.refused(cat, &DropApproval{other.Approval}, CodeForbidden, RuleRole, "")
}

func TestRequestForARoleTellsOfATakeover(t *testing.T) {
	dan := user("dan")
	for says, takeover := range map[string]event.Event{
		"unbound their account from single sign-on at": &event.AccountUnbound{User: dan},
		"reset their second factors at":                &event.FactorsReset{User: dan},
	} {
		o := newOffice(t)
		tells := func(name string) bool {
			a := o.ask(o.ann, &ChangeAdmin{Admin: user(name), Roles: administrator})
			request, _ := o.s.Approval(a.Approval)
			return strings.Contains(request.What[0], says)
		}
		o.record(dan, takeover)
		if tells("dan") {
			t.Errorf("the request says %q of his own act", says)
		}
		o.record(o.ann.By, takeover)
		o.must(o.ann, o.rename("dan", "eve"))
		o.must(o.ann, newAccount("dan"))
		if !tells("eve") || tells("dan") {
			t.Errorf("%q is missing for the account, or stays with its address", says)
		}
	}
}
