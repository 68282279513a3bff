package chat

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/policy"
	"parley/projections/chat/roles"
)

// policyStep returns the command for a word such as off:team, which grants the policy that forbids chat, or nil.
func (a *arrival) policyStep(verb string, p event.Principal) Command {
	switch verb {
	case "on", "off", "none":
		scope := policy.User(verb)
		if verb == "none" {
			scope = ""
		} else if _, exists := a.s.Policies().Policy(scope); !exists {
			a.must(admin, &SetPolicy{Scope: scope, Create: true, Info: event.PolicyInfo{Enabled: verb == "on"}})
		}
		if p == a.bob {
			return &GrantPolicy{Scope: scope, Users: []event.Principal{p}}
		}
		return &GrantPolicy{Scope: scope, GroupsAndUnits: []event.Principal{p}}
	case "pool-off":
		a.must(admin, &SetPolicy{Scope: "user:alice", Create: true, Info: event.PolicyInfo{Enabled: true}})
		a.must(admin, &GrantPolicy{Scope: "user:alice", Users: []event.Principal{user("alice")}})
		return &SetPolicy{Scope: policy.Pool(testDomain), Create: true}
	case "on-forbids":
		return &SetPolicy{Scope: "user:on"}
	case "on-goes", "off-goes":
		return &RemovePolicy{Scope: policy.User(strings.TrimSuffix(verb, "-goes")), Force: true}
	case "only": // in one command, bob leaves his groups and joins another
		id, _ := p.Group()
		rows := []bulk.Row{}
		for g := range a.s.Directory().Groups() {
			row := bulk.Row{Kind: bulk.KindGroup, Name: g.Info.Name, Has: bulk.HasMembers}
			if g.ID == id {
				row.Members = []string{string(a.bob)}
			}
			rows = append(rows, row)
		}
		return &ImportDirectory{Rows: rows}
	}
	return nil
}

func (a *arrival) run(words string) {
	a.t.Helper()
	for word := range strings.FieldsSeq(words) {
		a.must(admin, a.step(word))
	}
}

func TestWhichPolicyApplies(t *testing.T) {
	for steps, want := range map[string]string{
		"off:team":                                      "none",
		"pool-off on:team":                              "pool:" + testDomain,
		"join:team off:team":                            "user:off Team",
		"join:team on:team pool-off":                    "user:on Team",
		"join:team off:team on:bob":                     "user:on bob",
		"join:team on:team off:bob":                     "user:off bob",
		"join:team join:staff on:team off:staff":        "user:off Staff",
		"join:team join:staff off:team on:staff":        "user:off Team",
		"join:team team-joins:staff on:team off:staff":  "user:off Staff",
		"join:team move:desk on:team off:desk":          "user:off Desk",
		"move:desk desk-moves:floor on:desk off:floor":  "user:off Floor",
		"move:floor desk-moves:floor off:desk":          "none",
		"join:team off:team on:team":                    "user:on Team",
		"join:team off:team none:team":                  "none",
		"join:team off:team off-goes":                   "none",
		"join:team off:team rename:rob@branch.test":     "user:off Team",
		"move:desk off:desk desk-moves:floor":           "user:off Desk",
		"join:team move:desk off:team on:desk off-goes": "user:on Desk",
	} {
		t.Run(steps, func(t *testing.T) {
			a := newArrival(t)
			a.run(steps)
			names := map[event.Principal]string{
				a.bob: " bob", a.team: " Team", a.staff: " Staff", a.desk: " Desk", a.floor: " Floor",
			}
			for _, s := range []*State{a.s, a.s.Clone(), a.loaded()} {
				choice, got := s.Policies().Choose(a.bob), "none"
				if choice.Policy != nil {
					got = string(choice.Policy.Scope) + names[choice.Grantee]
				}
				mayChat := want == "none" || strings.HasPrefix(want, "user:on")
				if got != want || s.Enabled(a.bob) != mayChat {
					t.Errorf("got %s, enabled: %t; want %s", got, s.Enabled(a.bob), want)
				}
			}
			a.checkRows()
		})
	}
}

func TestACloneKeepsItsOwnMembers(t *testing.T) {
	a := newArrival(t)
	a.run("off:team")
	before := a.s.Clone()
	a.run("join:team")
	if !before.Policies().Choose(a.bob).Allows() || a.s.Policies().Choose(a.bob).Allows() {
		t.Error("a state answers with the members of another one")
	}
}

// Bob is signed in and in a room before the last step.
func TestAccessEndsWithThePolicyOfAGroup(t *testing.T) {
	for steps, ends := range map[string]bool{
		"join:team off:team":                                             true,
		"move:desk desk-moves:floor off:floor":                           true,
		"off:team join:team":                                             true,
		"off:staff join:team team-joins:staff":                           true,
		"off:desk move:desk":                                             true,
		"off:floor move:desk desk-moves:floor":                           true,
		"off:team only:team":                                             true,
		"join:team on:team on-forbids":                                   true,
		"join:team on:team pool-off leave:team":                          true,
		"join:team on:team pool-off none:team":                           true,
		"join:team on:team pool-off on-goes":                             true,
		"join:team off:team on:bob none:bob":                             true,
		"move:desk on:desk pool-off move:floor":                          true,
		"join:team team-joins:staff on:staff pool-off dissolve:team":     true,
		"join:team team-joins:staff on:staff pool-off team-leaves:staff": true,

		"on:bob off:team join:team":                                false,
		"join:team on:team pool-off":                               false,
		"join:team on:team pool-off move:desk":                     false,
		"move:desk on:desk on:floor pool-off move:floor":           false,
		"join:team on:team on:staff pool-off only:staff":           false,
		"join:staff on:team on:staff pool-off only:team":           false,
		"join:team join:staff on:team on:staff pool-off none:team": false,
	} {
		t.Run(steps, func(t *testing.T) {
			a := newArrival(t)
			last := strings.LastIndexByte(steps, ' ')
			a.run("grant:bob " + steps[:last])
			bob := as("bob")
			bob.Proven = a.s.Offset()
			a.must(admin, &IssueToken{Admin: a.bob, SHA256: make([]byte, 32)})
			a.must(bob, cookieSignIn(1))
			a.must(bob, &Join{Rooms: []event.RoomID{a.hall}})

			events, _, err := a.do(admin, a.step(steps[last+1:]))
			if err != nil {
				t.Fatal(err)
			}
			left := fmt.Sprint(rules.Count(a.s.SignIns(a.bob)), rules.Count(a.s.SessionsOf(a.bob)),
				rules.Count(a.s.AdminTokens()))
			want := "1 1 1"
			if ends {
				want = "0 0 0"
			}
			if left != want || a.s.Ended(a.bob, bob.Proven) != ends || a.s.Enabled(a.bob) == ends {
				t.Errorf("sign-ins, sessions and tokens: %s, want %s", left, want)
			}
			tellsFronts := func(e event.Envelope) bool {
				who, anybody := MayEnd(&e)
				return who == a.bob || anybody
			}
			if ends && !slices.ContainsFunc(events, tellsFronts) {
				t.Error("no event tells the fronts")
			}
			a.checkRows()
		})
	}
}

func TestAnOwnPolicyStillComesFirstAfterARename(t *testing.T) {
	a := newArrival(t)
	a.run("on:bob join:team off:team")
	a.must(admin, &IssueToken{Admin: a.bob, SHA256: make([]byte, 32)})
	a.run("rename:rob@branch.test")
	if tokens := rules.Count(a.s.AdminTokens()); tokens != 1 || !a.s.Enabled(a.bob) {
		t.Errorf("%d tokens are left; may chat: %t", tokens, a.s.Enabled(a.bob))
	}
}

func TestTokensEndWithARenameIntoAForbiddenUnit(t *testing.T) {
	a := newArrival(t)
	a.run("off:desk")
	a.must(admin, &IssueToken{Admin: a.bob, SHA256: make([]byte, 32)})
	desk, _ := a.desk.Unit()
	a.must(admin, &ChangeUser{User: a.bob, Info: event.UserInfo{Enabled: true, Unit: desk}, To: user("rob")})
	if tokens := rules.Count(a.s.AdminTokens()); tokens != 0 || a.s.Enabled(user("rob")) {
		t.Errorf("%d tokens are left", tokens)
	}
}

// Bob is the administrator, and the last step would lock him out.
func TestPoliciesOfGroupsLockNoAdministratorOut(t *testing.T) {
	helpDesk := Origin{By: "admin:desk", Node: "n1"}.AsAdministrator(rolesNamed(t, roles.UserAdministrator))
	for _, steps := range []string{
		"join:team off:team",
		"off:team join:team",
		"off:staff join:team team-joins:staff",
		"off:floor move:desk desk-moves:floor",
		"join:team on:team pool-off leave:team",
		"join:team on:team pool-off none:team",
	} {
		t.Run(steps, func(t *testing.T) {
			a := newArrival(t)
			last := strings.LastIndexByte(steps, ' ')
			a.run(steps[:last])
			a.must(admin, &ChangeAdmin{Admin: a.bob, Roles: administrator})
			lockOut := a.step(steps[last+1:])
			a.refused(helpDesk, lockOut, CodeForbidden, RuleRole, a.bob)
			a.refused(officer("bob"), lockOut, CodeConflict, RuleLastAdministrator, "")

			a.must(admin, &ChangeAdmin{Admin: a.bob})
			a.must(helpDesk, lockOut)
		})
	}
}

func TestASecondPolicyLiftsNoBanUnasked(t *testing.T) {
	confirmed := Origin{By: "admin:desk", Node: "n1"}.AsAdministrator(rolesNamed(t, roles.UserAdministrator))
	unasked := confirmed
	unasked.Unforced = true
	for _, grants := range [][2]string{{"bob", "bob"}, {"team", "team"}, {"desk", "desk"}, {"team", "bob"}} {
		a := newArrival(t)
		banned, allowed := grants[0], grants[1]
		a.run("join:team off:" + banned)
		_, _, err := a.do(unasked, a.step("on:"+allowed))
		if err == nil || AsRefusal(err).Code != CodeNeedsForce || !strings.Contains(err.Error(), "policy user:off") {
			t.Errorf("a grant to %s after a ban of %s: %v", allowed, banned, err)
		}
		before := a.s.Clone()
		a.must(confirmed, a.step("on:"+allowed))
		if _, err := JudgeImport(&unasked, before, a.s, a.s.At()); err == nil {
			t.Errorf("an import can grant chat to %s after a ban of %s", allowed, banned)
		}
		for _, verb := range []string{"off:", "none:", "on:"} {
			a.must(unasked, a.step(verb+banned))
		}
	}
}

func TestAGroupWithAPolicyIsNotRemoved(t *testing.T) {
	a := newArrival(t)
	a.run("off:team off:desk")
	desk, _ := a.desk.Unit()
	a.refused(admin, a.step("dissolve:team"), CodeConflict, "D7", a.team)
	a.refused(admin, &RemoveUnit{ID: desk}, CodeConflict, "D7", a.desk)
	a.refused(admin, &RemovePolicy{Scope: "user:off"}, CodeConflict, "V4", a.team)
	a.run("off-goes dissolve:team")
	a.must(admin, &RemoveUnit{ID: desk})

	for _, other := range []event.Principal{a.team, a.bob, Everyone, event.DomainPrincipal(testDomain)} {
		a.refused(admin, &GrantPolicy{GroupsAndUnits: []event.Principal{other}}, CodeNotFound, "V3", other)
	}
}
