package chat

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// bank is an office with approvals and a barrier, in which dan signs in through the provider. Each group has its name
// as its claim value.
type bank struct {
	*office
	signIns uint64
}

func newBank(t *testing.T) *bank {
	b := &bank{office: newOffice(t)}
	for _, name := range strings.Fields("research banking equities bonds sales watched checked temps held chess") {
		b.must(admin, &CreateGroup{Info: event.GroupInfo{Name: name, ClaimValue: name}})
	}
	b.must(admin, b.members(b.id("research"), b.named("equities"), b.named("bonds")))
	b.must(admin, newBarrier(b.named("research"), b.named("banking")))
	b.supervise(b.named("watched"), b.named("equities"))
	b.policyFor(b.named("checked"), b.named("equities"))
	b.category("Staff", []event.Principal{Everyone}, func(i *event.CategoryInfo) {
		i.Denied = []event.Principal{b.named("temps")}
	})
	b.must(admin, &SetHold{Hold: "case", Info: event.HoldInfo{Authors: []event.Principal{b.named("held")}}})
	return b
}

func (b *bank) id(group string) event.GroupID      { return b.s.Directory().GroupByName(group).ID }
func (b *bank) named(group string) event.Principal { return event.GroupPrincipal(b.id(group)) }

func (b *bank) claimOf(values string) chatcmd.GroupsClaim {
	if values == "(omitted)" { // from a kind of answer that has carried it
		return chatcmd.GroupsClaim{Present: true, Missing: true, AsOf: b.s.Offset()}
	}
	return chatcmd.GroupsClaim{Present: values != "(unknown)", Values: strings.Fields(values), AsOf: b.s.Offset()}
}

func (b *bank) signIn(values string) Decision { return b.must(as("dan"), b.beginSignIn(values)) }

func (b *bank) beginSignIn(values string) *SignIn {
	b.signIns++
	in := cookieSignIn(b.signIns)
	in.Door, in.Issuer, in.Subject = event.DoorProvider, "https://login.test", "7"
	in.Renewal, in.Groups = Renewal{Ends: in.Expires, Session: "s"}, b.claimOf(values)
	return in
}

func (b *bank) renew(values string) Decision {
	return b.must(admin, &chatcmd.ConfirmSignIn{
		User: user("dan"), ID: SignInIDOf(1), Expires: 1 << 62, Groups: b.claimOf(values),
	})
}

// want compares dan's groups in the stored state. Those that he waits to leave have a question mark.
func (b *bank) want(groups string) {
	b.t.Helper()
	var got []string
	s := b.loaded()
	for _, p := range s.Directory().MemberOf(user("dan")) {
		id, _ := p.Group()
		name := s.Directory().Group(id).Info.Name
		if slices.Contains(s.WaitingChanges(user("dan")).Groups, id) {
			name += "?"
		}
		got = append(got, name)
	}
	slices.Sort(got)
	if strings.Join(got, " ") != groups {
		b.t.Errorf("dan is in %q, want %q", got, groups)
	}
}

func (b *bank) remap(group, value string) Command {
	info := b.s.Directory().GroupByName(group).Info
	info.ClaimValue = value
	return &ChangeGroup{ID: b.id(group), Info: info}
}

func (b *bank) mustBeApproved(c Command) {
	b.t.Helper()
	b.refused(b.ann, c, CodeForbidden, RuleSecond, "")
	b.must(b.ben, b.ask(b.ann, c))
}

func TestGroupsFollowTheClaim(t *testing.T) {
	ways := map[string]func(*bank, string) Decision{"sign-in": (*bank).signIn, "renewal": (*bank).renew}
	for _, c := range []struct{ first, then, want string }{
		{"", "research unknown Banking", "research"},
		{"research chess", "(unknown)", "chess research"},
		{"research chess", "", "research?"},
		{"research chess", "(omitted)", "research?"},
		{"watched checked temps chess", "(omitted)", "checked? temps? watched?"},
		{"research", "banking", "banking"},
		{"research watched", "banking", "banking watched?"},
		{"equities bonds", "banking", "banking"},
		{"bonds", "research", "research"},
		{"equities", "bonds", "bonds equities?"},
		{"research", "research banking", "banking research"},
		{"research banking", "banking", "banking"},
		{"research banking", "", "banking? research?"},
		{"watched", "equities", "equities"},
		{"checked temps held", "", "checked? temps?"}, // a custodian stays one
	} {
		for way, tell := range ways {
			t.Run(c.first+" to "+c.then+" at "+way, func(t *testing.T) {
				b := newBank(t)
				b.signIn(c.first)
				tell(b, c.then)
				b.want(c.want)
				for _, e := range tell(b, c.then).Events {
					if kind := e.Event.Kind(); kind != event.KindSignedIn && kind != event.KindSignInConfirmed {
						t.Errorf("the same claim again adds %s", kind)
					}
				}
			})
		}
	}
}

func TestClaimedMoverStaysOnASideAndSupervised(t *testing.T) {
	b, dan := newBank(t), user("dan")
	b.signIn("equities")
	notes := b.make(event.RoomInfo{Name: "Notes", Privacy: event.PrivacyClosed}, give(dan, member))
	b.must(as("dan"), join(notes))
	replay := b.s.state.Clone()
	for _, e := range b.renew("banking").Events {
		if err := replay.FoldDrafts([]event.Draft{e}, b.now); err != nil {
			t.Fatal(err)
		}
		sides := replay.SidesOf(replay.Dir.User(dan))
		if !sides.Any() || len(replay.Oversight.SupervisionsOf(replay.Dir, dan)) != 1 {
			t.Errorf("after %s, dan is on no side or unsupervised", e.Event.Kind())
		}
	}
	if b.in(notes, "dan") || b.s.Rights(notes, dan).Join {
		t.Error("dan keeps a room of his old side")
	}
	wantListed := func(want bool) {
		t.Helper()
		policy, _ := b.s.state.Oversight.Policy("Promises")
		supervision, _ := b.s.state.Oversight.SupervisionByName("Desk")
		waiting := b.s.AccountsWithWaitingChanges()
		for _, list := range [][]event.Principal{policy.Info.Users, supervision.Info.Users, waiting} {
			if slices.Contains(list, dan) != want {
				t.Errorf("dan in %v: want %t", list, want)
			}
		}
	}
	wantListed(true)
	accept := &chatcmd.AcceptGroups{User: dan}
	b.refused(b.ann.AsAdministrator(rolesNamed(t, roles.UserAdministrator)), accept, CodeForbidden, RuleRole, "")
	b.mustBeApproved(accept)
	wantListed(false)
}

func TestClaimedMoveWaitsIfItEndsAnotherBarrier(t *testing.T) {
	b := newBank(t)
	b.must(admin, &SetWall{Info: event.WallInfo{Name: "Second", A: b.named("sales"), B: b.named("banking")}})
	b.signIn("banking")
	b.renew("research")
	b.want("banking? research")
	b.mustBeApproved(&chatcmd.AcceptGroups{User: user("dan")})
	b.want("research")
}

func TestClaimedChangeStopsWaiting(t *testing.T) {
	for name, end := range map[string]func(*bank){
		"accepted":          func(b *bank) { b.mustBeApproved(&chatcmd.AcceptGroups{User: user("dan")}) },
		"claimed again":     func(b *bank) { b.renew("banking") },
		"on the other side": func(b *bank) { b.renew("research") },
		"made by hand":      func(b *bank) { b.must(admin, b.members(b.id("banking"))) },
		"no longer mapped":  func(b *bank) { b.must(admin, b.remap("banking", "")) },
		"account removed":   func(b *bank) { b.must(admin, &RemoveUser{User: user("dan")}) },
		"accepted after a rename": func(b *bank) {
			b.must(admin, &ChangeUser{User: user("dan"), To: user("daniel")})
			b.must(admin, &chatcmd.AcceptGroups{User: user("daniel")})
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.signIn("banking")
			b.renew("")
			b.want("banking?")
			end(b)
			if waiting := b.s.AccountsWithWaitingChanges(); len(waiting) > 0 {
				t.Errorf("changes of %v still wait", waiting)
			}
		})
	}
}

// Some providers repeat the groups of the sign-in at each renewal.
func TestOlderSignInCannotClaimTheOldSide(t *testing.T) {
	b := newBank(t)
	b.signIn("research")
	b.signIn("banking")
	b.renew("banking")
	b.renew("research")
	b.want("banking")
	if _, lasts := b.s.SignIn(user("dan"), SignInIDOf(1)); lasts {
		t.Error("the sign-in with the outdated claim lasts")
	}
}

func TestDelayedSignInCannotClaimTheOldSide(t *testing.T) {
	for name, c := range map[string]struct {
		move func(*bank)
		want string
	}{
		"by a sign-in":   {func(b *bank) { b.signIn("banking") }, "banking"},
		"by a renewal":   {func(b *bank) { b.renew("banking") }, "banking"},
		"by hand":        {func(b *bank) { b.must(admin, b.members(b.id("research"))) }, ""},
		"one that waits": {func(b *bank) { b.renew("") }, "research?"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.signIn("research")
			delayed := b.beginSignIn("research")
			c.move(b)
			b.refusedSaying(as("dan"), delayed, "sign in again")
			b.want(c.want)
		})
	}
}

func TestNewAccountHasItsClaimedGroups(t *testing.T) {
	b := newBank(t)
	b.must(admin, &RemoveUser{User: user("dan")})
	b.must(admin, &CreateUser{User: user("dan"), Info: event.UserInfo{Enabled: true}, Groups: b.claimOf("research")})
	b.want("research")
}

// Any claim value can be one of an administrator, so the last step of each way needs the right to give roles.
func TestClaimValuesLockNoAdministratorOut(t *testing.T) {
	helpDesk := Origin{By: "admin:desk", Node: "n1"}.AsAdministrator(rolesNamed(t, roles.UserAdministrator))
	grant := func(b *bank, scope event.Scope, group string) Command {
		return &GrantPolicy{Scope: scope, GroupsAndUnits: []event.Principal{b.named(group)}}
	}
	for name, way := range map[string]func(b *bank) Command{
		"mapping":  func(b *bank) Command { return b.remap("banned", "it") },
		"granting": func(b *bank) Command { return grant(b, "user:off", "chess") },
		"nesting":  func(b *bank) Command { return b.members(b.id("banned"), b.named("chess")) },
		"taking the value of a permission away": func(b *bank) Command {
			b.must(admin, grant(b, "user:on", "chess"))
			b.must(admin, &GrantPolicy{Scope: "user:on", Users: []event.Principal{b.ann.By, b.ben.By}})
			b.must(admin, &SetPolicy{Scope: "pool:" + testDomain, Create: true})
			return b.remap("chess", "nobody")
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.must(admin, &SetApprovals{})
			b.must(admin, &SetPolicy{Scope: "user:off", Create: true})
			b.must(admin, &SetPolicy{Scope: "user:on", Create: true, Info: event.PolicyInfo{Enabled: true}})
			b.group("banned")
			b.must(helpDesk, grant(b, "user:off", "banned"))
			b.must(helpDesk, b.remap("chess", "games"))
			lockOut := way(b)
			b.refusedSaying(helpDesk, lockOut, "because they can be administrators")
			trial := b.env()
			trial.Trial = true
			if _, err := Decide(b.s, Request{Origin: b.ann, Command: lockOut}, trial); err != nil {
				t.Errorf("an administrator gets: %v", err)
			}
		})
	}
}

func TestClaimValuesNeedApprovals(t *testing.T) {
	b := newBank(t)
	for _, group := range strings.Fields("banking bonds watched checked temps held") {
		b.mustBeApproved(b.remap(group, "other"))
		b.mustBeApproved(b.remap(group, ""))
	}
	b.must(b.ann, b.remap("chess", "other"))
	b.mustBeApproved(b.members(b.id("banking"), b.named("chess")))
	b.mustBeApproved(&RemoveGroup{ID: b.id("chess")})

	b.signIn("research")
	own := officer("dan").AsAdministrator(rolesNamed(t, roles.UserAdministrator))
	b.refused(own, b.remap("research", "other"), CodeForbidden, RuleRole, "")
}

func TestDirectoryGroupIgnoresTheClaim(t *testing.T) {
	b := newBank(t)
	source := event.DirectoryInfo{URL: "ldaps://dc.test", BindDN: "cn=parley", Base: "dc=test"}
	b.must(admin, &SetDirectory{Directory: "corp", Info: source, Secret: event.Secret{Sealed: []byte{1}}})
	adopted := event.GroupInfo{Name: "chess", ClaimValue: "chess", Origin: event.Origin{Directory: "corp"}}
	b.must(admin, &ChangeGroup{ID: b.id("chess"), Info: adopted})
	b.signIn("chess")
	b.want("")
	b.refused(admin, b.remap("chess", "other"), CodeConflict, "D1", b.named("chess"))
}

func TestStaleClaimDoesNotUndoAMove(t *testing.T) {
	for name, move := range map[string]func(*bank){
		"by hand": func(b *bank) {
			b.must(admin, b.members(b.id("banking"), user("dan")))
			b.must(admin, b.members(b.id("equities")))
			b.signIn("banking")
		},
		"by a renewal": func(b *bank) {
			b.signIn("equities")
			b.must(admin, &chatcmd.ConfirmSignIn{
				User: user("dan"), ID: SignInIDOf(2), Expires: 1 << 62, Groups: b.claimOf("banking"),
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t)
			b.signIn("equities")
			move(b)
			b.renew("equities")
			b.want("banking")
		})
	}
}

func TestAccountsOnNoSideAreKnown(t *testing.T) {
	b := newBank(t)
	b.signIn("chess")
	b.signIn("chess")
	if got := b.s.BoundAccountsOnNoSide(); !slices.Equal(got, []event.Principal{user("dan")}) {
		t.Errorf("on no side: %v", got)
	}
	b.renew("bonds") // an ordinary change, which the older sign-in may bring
	if got := b.s.BoundAccountsOnNoSide(); len(got) > 0 {
		t.Errorf("on no side after joining one: %v", got)
	}
}
