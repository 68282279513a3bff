package chat

import (
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// lapses checks that a request cannot be approved, and that both the review and the refusal say why.
func (o *office) lapses(a *Approve, why string) {
	o.t.Helper()
	request, _ := o.s.state.ApprovalTable.Value(state.ApprovalKey(a.Approval))
	plan, err := ReadPlan(a.Plan)
	if err != nil {
		o.t.Fatal(err)
	}
	if _, lapsed := o.s.Review(&request, plan, "", o.env()); !strings.Contains(lapsed, why) {
		o.t.Errorf("the review says %q, want %q", lapsed, why)
	}
	_, err = Decide(o.s, Request{Origin: o.ben, Command: a}, o.env())
	if err == nil || AsRefusal(err).Rule != RuleSecond || !strings.Contains(err.Error(), why) {
		o.t.Errorf("the approval leads to %v, want %q", err, why)
	}
}

func (o *office) renameRoom(id event.RoomID, name string) {
	o.must(o.ann, o.change(o.ann, id, func(i *event.RoomInfo) { i.Name = name }))
}

func (o *office) moveRoom(id event.RoomID, to event.CategoryID) {
	o.must(admin, o.change(admin, id, func(i *event.RoomInfo) { i.Category = to }))
}

func oneDay(i *event.CategoryInfo) { i.RetentionDays = 1 }

func TestRequestsLapse(t *testing.T) {
	for name, try := range map[string]func(o *office){
		"a room is moved in": func(o *office) {
			scratch := o.category("Scratch", []event.Principal{Everyone}, nil)
			a := o.ask(o.ann, o.edit(scratch, oneDay))
			o.moveRoom(o.desk, scratch)
			o.lapses(a, `1 room ("Desk"), and was asked for`)
		},
		"another room gets the name": func(o *office) {
			scratch := o.category("Scratch", []event.Principal{Everyone}, nil)
			empty := o.room(scratch, "Empty", event.PrivacyOpen)
			a := o.ask(o.ann, o.edit(scratch, oneDay))
			o.moveRoom(empty, o.cat)
			o.renameRoom(empty, "Gone")
			o.renameRoom(o.desk, "Empty")
			o.moveRoom(o.desk, scratch)
			o.lapses(a, "have changed")
		},
		"but not for a post or a new conversation": func(o *office) {
			o.must(admin, o.edit(o.cat, directOn))
			a := o.ask(o.ann, o.retention(50))
			o.post()
			o.must(as("cat"), &OpenDirect{With: []event.Principal{user("dan")}})
			o.must(o.ben, a)
		},
		"a hold grows": func(o *office) {
			o.custodian("cat")
			a := o.ask(o.ann, &ReleaseHold{Hold: "case"})
			o.must(o.ann, &SetHold{Hold: "case"})
			o.lapses(a, `legal hold "case" was changed after the request`)
		},
		"its group grows": func(o *office) {
			team := o.group("team", user("cat"))
			o.must(admin, &SetHold{Hold: "case",
				Info: event.HoldInfo{Authors: []event.Principal{event.GroupPrincipal(team)}}})
			a := o.ask(o.ann, &ReleaseHold{Hold: "case"})
			o.must(o.ann, o.members(team, user("cat"), user("dan")))
			o.lapses(a, "dan@contoso.test")
		},
		"a feed is widened": func(o *office) {
			wider := o.feed(event.FeedInfo{Rooms: []event.RoomID{o.desk}}, event.FeedInfo{})
			a := o.ask(o.ann, &RemoveFeed{Feed: "vault"})
			o.must(admin, wider)
			o.lapses(a, `feed "vault" was changed after the request`)
		},
		"a room that is to go gets a message": func(o *office) {
			a := o.ask(o.ann, &RemoveRoom{ID: o.desk})
			o.post()
			o.lapses(a, `"Desk" up to message 4`)
		},
		"a room is renamed": func(o *office) {
			a := o.ask(o.ann, &RemoveMessages{Room: o.desk, Messages: o.posts[:1]})
			o.renameRoom(o.desk, "Rates")
			o.lapses(a, `it now reaches room "Rates"`)
		},
		"an account gets a role": func(o *office) {
			a := o.ask(o.ann, tokenFor(user("dan"), 0))
			o.must(admin, &ChangeAdmin{Admin: user("dan"), Roles: rolesNamed(o.t, roles.Auditor)})
			o.lapses(a, "token that acts as auditor sip:dan")
		},
		"an account is made again": func(o *office) {
			a := o.ask(o.ann, &ChangeAdmin{Admin: user("dan"), Roles: administrator})
			o.must(o.ann, &RemoveUser{User: user("dan")})
			o.must(o.ann, newAccount("dan"))
			o.lapses(a, "have changed")
		},
	} {
		t.Run(name, func(t *testing.T) { try(newOffice(t)) })
	}
}

// An account without a role is not protected, so a request for its role must not outlast a takeover.
func TestRequestsForARoleLapse(t *testing.T) {
	dan := user("dan")
	for name, takeOver := range map[string]func(o *office) Command{
		"password": func(o *office) Command { return o.password("dan") },
		"link": func(o *office) Command {
			expires := o.now + ApprovalFor
			return &IssuePasswordLink{User: dan, SignIn: SignInIDOf(1), SHA256: make([]byte, 32), Expires: expires}
		},
		"unbinding":     func(*office) Command { return &UnbindAccount{User: dan} },
		"second factor": func(*office) Command { return &ResetFactors{User: dan} },
	} {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t)
			o.must(o.ann, o.password("dan")) // so the words of the request stay the same
			if name == "unbinding" {
				o.commit([]event.Draft{{Event: &event.AccountBound{User: dan, Issuer: "i", Subject: "s"}}})
			}
			o.commit([]event.Draft{
				{Meta: event.Meta{By: dan}, Event: &event.FactorAdded{Factor: "f", Type: event.FactorTOTP}},
			})
			a := o.ask(o.ann, &ChangeAdmin{Admin: dan, Roles: administrator})
			command := takeOver(o)
			if change, ok := command.(*ChangeUser); ok {
				change.Secret.HA1SHA256[0] = 1
			}
			o.must(o.ann, command)
			o.lapses(a, "credentials of sip:dan@contoso.test have changed")
		})
	}
}

func TestOfficersAndApprovals(t *testing.T) {
	o := newOffice(t)
	role := rolesNamed(t, roles.ComplianceOfficer)
	cat := Origin{By: user("cat"), Node: "n1"}.AsAdministrator(role)
	dan := Origin{By: user("dan"), Node: "n1"}.AsAdministrator(role)
	o.must(admin, &ChangeAdmin{Admin: cat.By, Roles: role})
	o.must(o.ben, o.ask(o.ann, &ChangeAdmin{Admin: dan.By, Roles: role}))
	release := &ReleaseHold{Hold: "case"}

	o.custodian("eve")
	a := o.ask(o.ann, release)
	if got := o.suggested(a); !slices.Equal(got, []event.Principal{o.ben.By, cat.By}) {
		t.Errorf("the approvers are %v", got)
	}
	o.refused(dan, a, CodeForbidden, RuleAnother, "") // ann has just appointed him
	o.must(cat, a)

	o.custodian("eve")
	o.must(cat, &DropApproval{o.ask(cat, release).Approval})
	o.must(cat, &DropApproval{o.ask(o.ann, release).Approval})
	o.must(dan, o.ask(cat, release))
	o.must(o.ben, o.ask(cat, &RemoveWall{ID: o.wall().ID}))

	erase := &RemoveRoom{ID: o.desk}
	o.refused(cat, &AskApproval{Plan: Plan{Commands: []Command{erase}}.Bytes(), Reason: "x"}, CodeForbidden, RuleRole,
		"")
	a = o.ask(o.ann, erase)
	o.refused(cat, a, CodeForbidden, RuleRole, "")
}

func TestActingAsAnyPrivilegedUser(t *testing.T) {
	for _, role := range roles.All() {
		o := newOffice(t)
		dan := user("dan")
		o.must(admin, &ChangeAdmin{Admin: dan, Roles: rolesNamed(t, role)})
		link := &IssuePasswordLink{User: dan, SignIn: SignInIDOf(1), SHA256: make([]byte, 32),
			Expires: o.now + ApprovalFor}
		for _, c := range []Command{tokenFor(dan, 0), o.password("dan"), link, o.rename("dan", "eve")} {
			o.refused(o.ann, c, CodeForbidden, RuleSecond, "")
		}
		o.commit([]event.Draft{{Event: &event.AccountBound{User: dan, Issuer: "i", Subject: "s"}}})
		o.refused(o.ann, &UnbindAccount{User: dan}, CodeForbidden, RuleSecond, "")
	}
	// Nor by taking the role away for a while.
	o := newOffice(t)
	auditor := &ChangeAdmin{Admin: user("dan"), Roles: rolesNamed(t, roles.Auditor)}
	o.must(admin, auditor)
	o.commit([]event.Draft{{Event: &event.AccountBound{User: auditor.Admin, Issuer: "i", Subject: "s"}}})
	o.must(o.ann, &ChangeAdmin{Admin: auditor.Admin})
	o.must(o.ann, &UnbindAccount{User: auditor.Admin})
	o.refused(o.ann, auditor, CodeForbidden, RuleSecond, "")
}
