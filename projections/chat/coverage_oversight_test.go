package chat

import (
	"crypto/sha256"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/roles"
)

const daySeconds = 24 * 60 * 60

func (o *office) trading() []event.CategoryID { return []event.CategoryID{o.cat} }

// barrierAround puts a barrier between a side and dan.
func (o *office) barrierAround(side event.Principal) event.WallID {
	id := event.WallID(o.env().NewID())
	o.must(admin, &SetWall{ID: id, Info: event.WallInfo{Name: "Great", A: side, B: user("dan")}})
	return id
}

// policyFor sets a content policy for the category Trading.
func (o *office) policyFor(users ...event.Principal) *chatcmd.SetContentPolicy {
	c := &chatcmd.SetContentPolicy{Name: "Promises", Info: event.ContentPolicyInfo{
		Action: event.ActionWarn, Users: users, Categories: o.trading(), Terms: []string{"sure", "safe", "!not sure"},
	}}
	o.must(admin, c)
	return c
}

func newSupervisionCommand(name string, info event.SupervisionInfo) *chatcmd.SetSupervision {
	seed := chatcmd.SealedSeed{SHA256: make([]byte, sha256.Size), Secret: event.Secret{Sealed: []byte{1}}}
	return &chatcmd.SetSupervision{Name: name, Info: info, Seed: seed}
}

func (o *office) supervise(users ...event.Principal) *chatcmd.SetSupervision {
	c := newSupervisionCommand("Desk", event.SupervisionInfo{
		Users: users, Reviewers: []event.Principal{o.ann.By}, Rate: 20_000, AtLeast: 1, EverySeconds: daySeconds,
		DueSeconds: 7 * daySeconds,
	})
	o.must(admin, c)
	return c
}

func (o *office) superviseDanBy(reviewers ...event.Principal) {
	c := o.supervise(user("dan"))
	c.Info.Reviewers = reviewers
	o.must(admin, c)
}

func newBarrier(a, b event.Principal) Command {
	return &SetWall{Info: event.WallInfo{Name: "New", A: a, B: b}}
}

const hidesDan = `hide messages of dan@contoso.test from their reviewers in supervision "Desk"`

func changedPolicy(change func(*event.ContentPolicyInfo)) func(*office) Command {
	return func(o *office) Command {
		c := o.policyFor()
		change(&c.Info)
		return c
	}
}

func policyWithTerms(terms ...string) func(*office) Command {
	return changedPolicy(func(i *event.ContentPolicyInfo) { i.Terms = terms })
}

func changedSupervision(change func(*event.SupervisionInfo)) func(*office) Command {
	return func(o *office) Command {
		c := o.supervise(user("cat"), user("dan"))
		change(&c.Info)
		return c
	}
}

func (o *office) beforeAccount(name string) event.Time {
	return o.s.People().Owners(user(name))[0].Since - 1
}

// earlierOwnerOf returns an import that gives the past of an address to somebody else.
func (o *office) earlierOwnerOf(name string) Command {
	former := event.FormerAddressImported{User: user(name), Until: o.beforeAccount(name), DisplayName: "Another"}
	return &ImportFormerAddresses{List: []event.FormerAddressImported{former}}
}

func (o *office) importMessageOf(name string) {
	room := o.room(o.cat, "Old", event.PrivacyOpen)
	message := &event.MessageImported{MessageID: 1, Author: user(name), PostedAt: o.beforeAccount(name), Text: "x"}
	o.commit([]event.Draft{{Meta: event.Meta{By: o.ann.By, Room: room}, Event: message}})
}

// oversightChanges continues coverageChanges with content policies, supervisions, barriers and imported authors.
var oversightChanges = []struct {
	name, says string
	make       func(o *office) Command
}{
	{"policy rm", `remove content policy "Promises"`, func(o *office) Command {
		return &chatcmd.RemoveContentPolicy{Name: o.policyFor().Name}
	}},
	{"fewer terms", "1 term removed", policyWithTerms("sure", "!not sure")},
	{"another exception", "1 new exception", policyWithTerms("sure", "safe", "!not sure", "!safe trip")},
	{"more terms and fewer exceptions", "", policyWithTerms("safe", "certain", "sure")},
	{"weaker action", "flag instead of warn",
		changedPolicy(func(i *event.ContentPolicyInfo) { i.Action = event.ActionFlag })},
	{"blocking everywhere", "",
		changedPolicy(func(i *event.ContentPolicyInfo) { i.Action, i.Categories = event.ActionBlock, nil })},
	{"policy for one person", "only cat@contoso.test instead of everybody",
		changedPolicy(func(i *event.ContentPolicyInfo) { i.Users = []event.Principal{user("cat")} })},
	{"policy for everybody", "", func(o *office) Command {
		c := o.policyFor(user("cat"))
		c.Info.Users = nil
		return c
	}},
	{"policy for another category", "fewer categories", func(o *office) Command {
		c := o.policyFor()
		c.Info.Categories = []event.CategoryID{o.category("Sales", nil, nil)}
		return c
	}},
	{"move out of a policy", "it leaves a content policy", func(o *office) Command {
		o.policyFor()
		return o.move("Chat", 100)
	}},
	{"a partner diverts conversations from a policy", `lacks: content policy "Promises"`, func(o *office) Command {
		general, _ := o.s.CategoryByName("General")
		o.must(admin, &RemoveCategory{ID: general.ID})
		o.must(admin, o.edit(o.cat, directOn))
		team := o.group("team", user("cat"))
		o.category("Aside", []event.Principal{event.GroupPrincipal(team)}, directOn)
		o.policyFor(user("cat"))
		return o.members(team, user("cat"), user("dan"))
	}},
	{"leaving the group of a policy", `take cat@contoso.test out of content policy`, func(o *office) Command {
		team := o.group("team", user("cat"))
		o.policyFor(event.GroupPrincipal(team))
		return o.members(team)
	}},
	{"supervision rm", `remove supervision "Desk"`, func(o *office) Command {
		return &chatcmd.RemoveSupervision{Name: o.supervise(user("cat")).Name}
	}},
	{"fewer supervised people", "without dan@contoso.test",
		changedSupervision(func(i *event.SupervisionInfo) { i.Users = i.Users[:1] })},
	{"lower rate", "a sample of 0.5% instead of 2%",
		changedSupervision(func(i *event.SupervisionInfo) { i.Rate = 5000 })},
	{"lower minimum sample", "at least 0 messages",
		changedSupervision(func(i *event.SupervisionInfo) { i.AtLeast = 0 })},
	{"files not queued", "no longer every message with a file", func(o *office) Command {
		withoutFiles := o.supervise(user("cat"))
		withFiles := *withoutFiles
		withFiles.Info.Files = true
		o.must(admin, &withFiles)
		return withoutFiles
	}},
	{"longer periods", "periods of 2 days instead of 1 day",
		changedSupervision(func(i *event.SupervisionInfo) { i.EverySeconds *= 2 })},
	{"due later", "due after 14 days", changedSupervision(func(i *event.SupervisionInfo) { i.DueSeconds *= 2 })},
	{"another reviewer", "reviewed also by ben@contoso.test, no longer reviewed by ann",
		changedSupervision(func(i *event.SupervisionInfo) { i.Reviewers = []event.Principal{user("ben")} })},
	{"stricter supervision", "", changedSupervision(func(i *event.SupervisionInfo) {
		i.Rate, i.AtLeast, i.DueSeconds = event.WholeSample, 5, daySeconds
	})},
	{"more supervised people", "", func(o *office) Command {
		c := o.supervise(user("cat"))
		c.Info.Reviewers = []event.Principal{o.ben.By}
		o.must(admin, c)
		c.Info.Users = []event.Principal{event.DomainPrincipal(testDomain)}
		return c
	}},
	{"leaving a supervised group", `take cat@contoso.test out of supervision "Desk"`, func(o *office) Command {
		team := o.group("team", user("cat"))
		o.supervise(event.GroupPrincipal(team))
		return o.members(team)
	}},
	{"leaving one of two supervised groups", "", func(o *office) Command {
		desk := o.group("desk", user("cat"))
		o.supervise(event.GroupPrincipal(desk), o.team(user("cat")))
		return o.members(desk)
	}},
	{"leaving a supervised unit", "take dan@contoso.test out of supervision", func(o *office) Command {
		dan, _ := o.s.User(user("dan"))
		inside := dan.Info
		inside.Unit = o.must(admin, &CreateUnit{Info: event.UnitInfo{Name: "Floor"}}).Result.Unit
		o.must(admin, &ChangeUser{User: dan.URI, Info: inside})
		o.supervise(event.UnitPrincipal(inside.Unit))
		return &ChangeUser{User: dan.URI, Info: dan.Info}
	}},
	{"removing a member of a supervised group", "out of supervision", func(o *office) Command {
		o.supervise(o.team(user("dan")))
		return &RemoveUser{User: user("dan")}
	}},
	{"removing an empty supervised subgroup", `people who join group "desk"`, func(o *office) Command {
		desk := o.group("desk")
		o.supervise(o.team(event.GroupPrincipal(desk)))
		return &RemoveGroup{ID: desk}
	}},
	{"renaming a supervised person", "", func(o *office) Command {
		o.supervise(user("dan"))
		return o.rename("dan", "eve")
	}},
	{"a new account at a supervised person's earlier address", "out of supervision", func(o *office) Command {
		o.supervise(user("dan"))
		o.must(admin, o.rename("dan", "eve"))
		return &CreateUser{User: user("dan"), Info: event.UserInfo{DisplayName: "Dan again", Enabled: true}}
	}},
	{"leaving a side", `take cat@contoso.test out of a side of barrier "Great"`, func(o *office) Command {
		team := o.group("team", user("cat"))
		o.barrierAround(event.GroupPrincipal(team))
		return o.members(team)
	}},
	{"renaming a side", "", func(o *office) Command {
		o.barrierAround(user("cat"))
		return o.rename("dan", "eve")
	}},
	{"a barrier between an author and the reviewer", hidesDan, func(o *office) Command {
		o.supervise(user("dan"))
		return newBarrier(user("ann"), user("dan"))
	}},
	{"a barrier that can keep the reviewer out of the author's rooms", hidesDan, func(o *office) Command {
		o.supervise(user("dan"))
		return newBarrier(user("ann"), user("cat"))
	}},
	{"a barrier with both on one side", "", func(o *office) Command {
		o.supervise(user("dan"))
		return newBarrier(o.team(user("ann"), user("dan")), user("cat"))
	}},
	{"a barrier that leaves another reviewer", "", func(o *office) Command {
		o.superviseDanBy(user("ann"), user("ben"))
		return newBarrier(user("ann"), user("dan"))
	}},
	{"a barrier that leaves only a reviewer without the role", hidesDan, func(o *office) Command {
		o.must(admin, &ChangeAdmin{Admin: user("cat"), Roles: rolesNamed(o.t, roles.Reviewer)})
		o.superviseDanBy(user("ann"), user("cat"))
		o.must(o.ann, &ChangeAdmin{Admin: user("cat")})
		return newBarrier(user("ann"), user("dan"))
	}},
	{"a barrier while the reviewer is disabled", hidesDan, func(o *office) Command {
		o.must(admin, &ChangeAdmin{Admin: user("cat"), Roles: rolesNamed(o.t, roles.Reviewer)})
		o.superviseDanBy(user("cat"))
		o.must(o.ann, &ChangeUser{User: user("cat")})
		return newBarrier(user("cat"), user("dan"))
	}},
	{"a barrier before the officer, without reviewers", hidesDan, func(o *office) Command {
		o.must(admin, &ChangeAdmin{Admin: user("cat"), Roles: rolesNamed(o.t, roles.ComplianceOfficer)})
		o.superviseDanBy()
		return newBarrier(user("cat"), user("dan"))
	}},
	{"the reviewer joins a side", hidesDan, func(o *office) Command {
		team := o.group("team")
		o.barrierAround(event.GroupPrincipal(team))
		o.supervise(user("dan"))
		return o.members(team, user("ann"))
	}},
	{"the author joins a side", "hide messages of cat@contoso.test", func(o *office) Command {
		team := o.group("team")
		o.must(admin, newBarrier(event.GroupPrincipal(team), user("ann")))
		o.supervise(user("cat"))
		return o.members(team, user("cat"))
	}},
	{"a barrier without a supervision", "", func(*office) Command { return newBarrier(user("ann"), user("dan")) }},
	{"another author for held messages", "give imported messages of dan", func(o *office) Command {
		o.importMessageOf("dan")
		o.custodian("dan")
		return o.earlierOwnerOf("dan")
	}},
	{"another author for other messages", "", func(o *office) Command {
		o.importMessageOf("dan")
		o.custodian("cat")
		return o.earlierOwnerOf("dan")
	}},
	{"a former address before any import", "", func(o *office) Command {
		o.custodian("dan")
		return o.earlierOwnerOf("dan")
	}},
}

func TestOfficersApproveWeakerOversight(t *testing.T) {
	o := newOffice(t)
	cat := Origin{By: user("cat"), Node: "n1"}.AsAdministrator(rolesNamed(t, roles.ComplianceOfficer))
	o.must(admin, &ChangeAdmin{Admin: cat.By, Roles: cat.Roles})
	o.must(o.ben, o.ask(cat, &chatcmd.RemoveSupervision{Name: o.supervise(user("dan")).Name}))

	policy := o.policyFor()
	removal := &chatcmd.RemoveContentPolicy{Name: policy.Name}
	a := o.ask(o.ann, removal)
	policy.Info.Action = event.ActionBlock
	o.must(cat, policy)
	o.lapses(a, `content policy "Promises" was changed after the request`)
	o.must(cat, o.ask(o.ann, removal))
}

func TestNoAdministratorTakesReviewItemsAlone(t *testing.T) {
	officerRole := rolesNamed(t, roles.ComplianceOfficer)
	for name, prepare := range map[string]func(o *office) Command{
		"as an officer too": func(o *office) Command {
			return &ChangeAdmin{Admin: o.ann.By, Roles: administrator | officerRole}
		},
		"as an officer instead": func(o *office) Command {
			o.must(admin, &ChangeAdmin{Admin: user("dan"), Roles: administrator})
			return &ChangeAdmin{Admin: o.ann.By, Roles: officerRole}
		},
		"in a new supervision": func(o *office) Command {
			c := o.supervise(user("cat"))
			c.Name, c.Info.Users = "Mine", []event.Principal{user("dan")}
			return c
		},
		"in a wider supervision": changedSupervision(func(i *event.SupervisionInfo) {
			i.Users = []event.Principal{Everyone}
		}),
		"in a supervised group": func(o *office) Command {
			team := o.group("team")
			o.supervise(event.GroupPrincipal(team))
			return o.members(team, user("dan"))
		},
		"in a supervised unit": func(o *office) Command {
			return &ChangeUser{User: user("dan"), Info: event.UserInfo{Enabled: true, Unit: o.supervisedUnit()}}
		},
		"with a new account in a supervised unit": func(o *office) Command {
			return &CreateUser{User: user("eve"), Info: event.UserInfo{Enabled: true, Unit: o.supervisedUnit()}}
		},
		"in a supervision that was removed": func(o *office) Command {
			c := o.supervise(user("cat"))
			o.must(admin, &chatcmd.RemoveSupervision{Name: c.Name})
			return c
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t)
			c := prepare(o)
			o.refused(o.ann, c, CodeForbidden, RuleSecond, "")
			o.must(o.ben, o.ask(o.ann, c))
		})
	}
}

func (o *office) supervisedUnit() event.UnitID {
	unit := o.must(admin, &CreateUnit{Info: event.UnitInfo{Name: "Floor"}}).Result.Unit
	o.supervise(event.UnitPrincipal(unit))
	return unit
}

func TestSupervisedGroupsGrowWithoutApproval(t *testing.T) {
	o := newOffice(t)
	team := o.group("team")
	c := o.supervise(event.GroupPrincipal(team))
	o.must(o.ben, o.members(team, user("dan"))) // he is no reviewer
	c.Info.Users = []event.Principal{Everyone}
	o.must(admin, c)
	o.must(o.ann, newAccount("eve"))
}

func TestOfficersAssignThemselvesAlone(t *testing.T) {
	o := newOffice(t)
	o.ann.Roles |= rolesNamed(t, roles.ComplianceOfficer)
	o.must(admin, &ChangeAdmin{Admin: o.ann.By, Roles: o.ann.Roles})
	c := o.supervise(user("cat"))
	c.Name = "Mine"
	o.must(o.ann, c)
}
