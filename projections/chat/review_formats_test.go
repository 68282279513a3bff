package chat

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat/roles"
)

// askInFormat files a request in a format, lets change alter its event, and raises the pool to the newest format.
func (o *office) askInFormat(format string, c Command, change func(*event.ApprovalAsked)) *Approve {
	o.t.Helper()
	o.goBackTo(format)
	ask := &AskApproval{Plan: Plan{Commands: []Command{c}}.Bytes(), Reason: "ticket 7"}
	d, err := o.decide(Request{Origin: o.ann, Command: ask})
	if err != nil {
		o.t.Fatal(err)
	}
	asked := d.Events[0].Event.(*event.ApprovalAsked)
	change(asked)
	o.commit(d.Events)
	o.s.state.Head.Format = event.NewestFormat
	return &Approve{Approval: event.Offset(d.Result.First), Plan: asked.Plan}
}

func reword(asked *event.ApprovalAsked) {
	asked.What, asked.Reach = []string{strings.Join(asked.What, " and ") + " in other words"}, "other words"
}

func TestRequestsSurviveOtherWords(t *testing.T) {
	for _, c := range slices.Concat(guardedChanges, coverageChanges, oversightChanges) {
		if c.says == "" { // it needs no approval
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			o := newOffice(t)
			a := o.askInFormat(event.Format05, c.make(o), reword)
			o.must(o.uninvolved(), a)
		})
	}
}

// Such a request has no fingerprints, so nothing shows that it would still do what was asked for. The file has what
// release 0.4 stored for these changes. Never write it again.
func TestRequestsFromBeforeFormat05Lapse(t *testing.T) {
	data, err := os.ReadFile("testdata/requests-0.4.json")
	if err != nil {
		t.Fatal(err)
	}
	var stored map[string]event.ApprovalAsked
	if err := json.Unmarshal(data, &stored); err != nil {
		t.Fatal(err)
	}
	for _, c := range slices.Concat(guardedChanges, coverageChanges) {
		of04, exists := stored[c.name]
		if !exists {
			continue
		}
		delete(stored, c.name)
		for format, change := range map[string]func(*event.ApprovalAsked){
			event.Format03: func(*event.ApprovalAsked) {},
			event.Format04: func(a *event.ApprovalAsked) {
				a.What, a.Reach, a.Effect = of04.What, of04.Reach, of04.Effect
			},
		} {
			t.Run(format+" "+c.name, func(t *testing.T) {
				o := newOffice(t)
				command := c.make(o)
				old := o.askInFormat(format, command, change)
				approver := o.uninvolved()
				_, _, err := o.do(approver, old)
				if err == nil || !strings.Contains(err.Error(), "it has lapsed, so decline it and let") ||
					!strings.Contains(err.Error(), "a format before 0.5") {
					t.Fatalf("the approval leads to %v", err)
				}
				o.must(approver, &DropApproval{Approval: old.Approval})
				o.must(approver, o.ask(o.ann, command))
			})
		}
	}
	// Rule D7 refuses these changes, with or without an approval.
	refused := []string{"removing a custodian by an import", "removing a held group", "removing a member of it"}
	for name := range stored {
		if !slices.Contains(refused, name) {
			t.Errorf("the change %q is missing", name)
		}
	}
}

func TestRequestsOfEarlierFormatsLapseWhenTheyDoMore(t *testing.T) {
	for name, prepare := range map[string]func(o *office) (asked, meanwhile Command){
		"a room would also leave a hold": func(o *office) (Command, Command) {
			return o.move("Chat", 50), &SetHold{Hold: "new", Info: event.HoldInfo{Categories: o.trading()}}
		},
		"a category would lack another hold": func(o *office) (Command, Command) {
			_, sellers := o.twoDesks()
			return o.members(sellers, user("cat")), &SetHold{Hold: "new", Info: event.HoldInfo{Categories: o.trading()}}
		},
		"more people would leave a side": func(o *office) (Command, Command) {
			team := o.group("team", user("cat"))
			o.barrierAround(event.GroupPrincipal(team))
			return o.members(team), o.members(team, user("cat"), user("ann"))
		},
		"a group would also leave a hold": func(o *office) (Command, Command) {
			outer, desk := o.group("outer"), o.group("desk")
			team := o.group("team", user("cat"), event.GroupPrincipal(desk))
			o.must(admin, &SetHold{Hold: "case",
				Info: event.HoldInfo{Authors: []event.Principal{event.GroupPrincipal(outer)}}})
			o.barrierAround(event.GroupPrincipal(team))
			return o.members(team), o.members(outer, event.GroupPrincipal(team))
		},
		"another group would leave a hold": func(o *office) (Command, Command) {
			team, _ := o.heldGroups()
			return o.members(team), o.members(team, event.GroupPrincipal(o.group("other")))
		},
		"a token would have a role": func(o *office) (Command, Command) {
			return tokenFor(user("dan"), 0), &ChangeAdmin{Admin: user("dan"), Roles: rolesNamed(t, roles.Auditor)}
		},
	} {
		for _, format := range []string{event.Format05, event.PreviousFormat} {
			t.Run(format+" "+name, func(t *testing.T) {
				o := newOffice(t)
				asked, meanwhile := prepare(o)
				a := o.askInFormat(format, asked, func(*event.ApprovalAsked) {})
				o.must(admin, meanwhile)
				o.refused(o.ben, a, CodeConflict, RuleSecond, o.ann.By)
			})
		}
	}
}
