package dirsync

import (
	"fmt"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// newOfficeWithPolicy returns an office of six people, whose group and unit have a policy. The global policy says the
// opposite.
func newOfficeWithPolicy(t *testing.T, allows bool) office {
	o := newOffice(t)
	for i := len(o.people); i < 6; i++ {
		o.people = append(o.people, thing{there: true, name: i, unit: -1, in: make([]bool, size)})
	}
	o.run()
	o.do(&chat.SetPolicy{Scope: "global", Info: event.PolicyInfo{Enabled: !allows}})
	o.do(&chat.SetPolicy{Scope: "user:site", Create: true, Info: event.PolicyInfo{Enabled: allows}})
	grantees := []event.Principal{event.Principal("group:" + id(1, 0)), event.Principal("ou:" + id(0, 0))}
	o.do(&chat.GrantPolicy{Scope: "user:site", GroupsAndUnits: grantees})
	return o
}

// runUnconfirmed applies what needs no confirmation, and returns the questions, and who may chat afterwards.
func (o office) runUnconfirmed() (questions, chatting string) {
	o.t.Helper()
	src, _ := o.s.Source("corp")
	p, err := Compare(o.s.Clone(), o.listing(o.t), Options{Source: src, Now: o.s.At() + 1, NewID: o.newID})
	if err == nil && len(p.Report.Questions) > 0 {
		p, err = p.HoldBack()
	}
	if err != nil {
		o.t.Fatal(err)
	}
	for _, step := range p.Steps {
		o.do(step)
	}
	for i := range o.people {
		if _, mayChat := reach(o.s, i); mayChat {
			chatting += fmt.Sprint(i)
		}
	}
	return strings.Join(p.Report.Questions, "\n"), chatting
}

func (o office) wantRun(question, chatting string) {
	o.t.Helper()
	asked, got := o.runUnconfirmed()
	if got != chatting || !strings.Contains(asked, question) || question == "" && asked != "" {
		o.t.Errorf("%q may chat, and the sync asks %q; want %q and %q", got, asked, chatting, question)
	}
}

var places = map[string]func(person *thing, inside bool){
	"group": func(person *thing, inside bool) { person.in[0] = inside },
	"unit": func(person *thing, inside bool) {
		person.unit = -1
		if inside {
			person.unit = 0
		}
	},
}

func TestASyncAsksBeforeAPolicyKeepsManyOut(t *testing.T) {
	for name, place := range places {
		for _, allows := range []bool{true, false} {
			t.Run(fmt.Sprint(name, " allows ", allows), func(t *testing.T) {
				o := newOfficeWithPolicy(t, allows)
				for i := range o.people {
					place(&o.people[i], allows)
				}
				o.wantRun("", "012345")
				place(&o.people[0], !allows)
				o.wantRun("", "12345")
				for i := range o.people {
					place(&o.people[i], !allows)
				}
				o.wantRun("a policy would forbid chat to 5 accounts", "12345")
				o.run()
				o.wantRun("", "")
			})
		}
	}
}

func TestASyncAsksBeforeAPolicyKeepsTheLastAdministratorOut(t *testing.T) {
	for name, place := range places {
		for _, allows := range []bool{true, false} {
			t.Run(fmt.Sprint(name, " allows ", allows), func(t *testing.T) {
				o := newOfficeWithPolicy(t, allows)
				for i := range o.people {
					place(&o.people[i], allows)
				}
				o.run()
				for i := range 2 {
					account, _ := o.s.UserByID(event.UserID(id(2, i)))
					administrator, _ := roles.Of(string(roles.Administrator))
					o.do(&chat.ChangeAdmin{Admin: account.URI, Roles: administrator})
				}
				place(&o.people[0], !allows)
				o.wantRun("", "12345")
				place(&o.people[1], !allows)
				place(&o.people[2], !allows)
				o.wantRun("the last accounts with the role administrator", "1345")
				o.run()
				o.wantRun("", "345")
			})
		}
	}
}

func TestASyncAsksBeforeSomebodyEscapesAPolicy(t *testing.T) {
	for name, place := range places {
		t.Run(name, func(t *testing.T) {
			o := newOfficeWithPolicy(t, false)
			place(&o.people[0], true)
			o.wantRun("", "12345")
			place(&o.people[0], false)
			o.wantRun(`policy "user:site" forbids chat to`, "12345")
			o.run()
			o.wantRun("", "012345")
		})
	}
}

func TestASyncKeepsADeletedGroupThatHasAPolicy(t *testing.T) {
	o := newOfficeWithPolicy(t, true)
	o.groups[0].there, o.units[0].there = false, false
	o.run()
	if _, groups, units := o.s.Directory().Counts(); groups != 1 || units != 1 {
		t.Errorf("%d groups and %d units are left", groups, units)
	}
}
