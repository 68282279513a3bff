package chat

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/policy"
)

func cookieSignIn(id uint64) *SignIn {
	return &SignIn{ID: SignInIDOf(id), Door: event.DoorPage, SHA256: make([]byte, 32), Expires: 1 << 62}
}

// asSetting returns the command with which release 0.2 stored a cookie or a token.
func asSetting(in *SignIn) *PublishSetting {
	const content = `{"sha256":"%x","proof":"proof","expires":%d,"room":%q}`
	instance, err := strconv.ParseUint(string(in.ID), 16, 64)
	if err != nil {
		panic(err)
	}
	return &PublishSetting{Setting: event.Setting{Category: state.SignInSetting, Instance: instance,
		Content: fmt.Sprintf(content, in.SHA256, int64(in.Expires), in.Room)}}
}

func sipSignIn(id uint64) *SignIn {
	return &SignIn{ID: SignInIDOf(id), Door: event.DoorSIP, Scheme: "digest"}
}

// Each end of access takes everything of one user in one decision, and refuses for good what was proven before (rule I1).
func TestAccessEnds(t *testing.T) {
	alice := user("alice")
	on, secret := event.UserInfo{Enabled: true}, event.Secret{Realm: testDomain, HA1SHA256: []byte{1}}
	imported := func(r bulk.Row) Command {
		r.Kind, r.Address = bulk.KindUser, alice.Address()
		return &ImportDirectory{Rows: []bulk.Row{r}}
	}
	allow := event.PolicyInfo{Enabled: true}
	for name, c := range map[string]struct {
		before    []Command
		end, undo Command
		stays     bool
	}{
		"the same password":       {end: &ChangeUser{User: alice, Info: on, Secret: secret}},
		"disabled":                {end: &ChangeUser{User: alice}, undo: &ChangeUser{User: alice, Info: on}},
		"disabled by an import":   {end: imported(bulk.Row{Has: bulk.HasEnabled}), undo: imported(bulk.Row{Has: bulk.HasEnabled, Enabled: true})},
		"a password of an import": {end: imported(bulk.Row{Secret: event.Secret{HA1SHA256: []byte{2}}}), undo: imported(bulk.Row{Secret: secret})},
		"removed":                 {end: &RemoveUser{User: alice}, undo: &CreateUser{User: alice, Info: on, Secret: secret}},
		"signed out":              {end: &SignOut{User: alice}},
		"the global policy":       {end: &SetPolicy{Scope: policy.Global}, undo: &SetPolicy{Scope: policy.Global, Info: allow}},
		"her policy": {before: []Command{&SetPolicy{Scope: "user:a", Create: true, Info: allow}, &GrantPolicy{Scope: "user:a", Users: []event.Principal{alice}}},
			end: &SetPolicy{Scope: "user:a"}, undo: &SetPolicy{Scope: "user:a", Info: allow}},
		"her policy is removed": {before: []Command{&SetPolicy{Scope: "user:a", Create: true, Info: allow}, &GrantPolicy{Scope: "user:a", Users: []event.Principal{alice}}, &SetPolicy{Scope: policy.Global}},
			end: &RemovePolicy{Scope: "user:a", Force: true}, undo: &SetPolicy{Scope: policy.Global, Info: allow}},
		"the policy of a site": {before: []Command{&SetPolicy{Scope: "site:x", Create: true}}, end: &PlacePool{Site: "x"}, undo: &PlacePool{}},

		"another name":          {end: &ChangeUser{User: alice, Info: event.UserInfo{Enabled: true, DisplayName: "A"}}, stays: true},
		"the same import again": {end: imported(bulk.Row{Secret: secret}), stays: true},
		"a policy of others":    {end: &SetPolicy{Scope: "user:b", Create: true}, stays: true},
	} {
		t.Run(name, func(t *testing.T) {
			p, g := demoPool(t, "alice", "bob")
			s := &scene{p, t, g}
			room := s.make(event.RoomInfo{Name: "Hall", Privacy: event.PrivacyOpen})
			for _, c := range append([]Command{&ChangeUser{User: alice, Info: on, Secret: secret}, &SetPolicy{Scope: "user:bob", Create: true, Info: allow},
				&GrantPolicy{Scope: "user:bob", Users: []event.Principal{user("bob")}}, &IssueToken{Admin: alice, SHA256: make([]byte, 32)}}, c.before...) {
				p.must(admin, c)
			}
			o := as("alice")
			o.Proven = p.s.Offset()
			first := o
			first.ID = event.CommandID{1}
			p.must(first, cookieSignIn(1))
			p.must(o, sipSignIn(2))
			p.must(o, asSetting(cookieSignIn(3)))
			p.must(o, &Join{Rooms: []event.RoomID{room}})
			p.must(as("bob"), cookieSignIn(1))
			has := func() string {
				return fmt.Sprint(rules.Count(p.s.SignIns(alice)), rules.Count(p.s.Settings(alice)), rules.Count(p.s.SessionsOf(alice)), rules.Count(p.s.AdminTokens()), rules.Count(p.s.SignIns(user("bob"))))
			}

			events, _, err := p.do(admin, c.end)
			if err != nil {
				t.Fatal(err)
			}
			if c.stays {
				if has() != "3 1 1 1 1" || p.s.Ended(alice, o.Proven) {
					t.Errorf("left: %s", has())
				}
				return
			}
			if !slices.ContainsFunc(events, func(e event.Envelope) bool { u, all := MayEnd(&e); return u == alice || all }) {
				t.Error("no event tells the fronts")
			}
			if has() != "0 0 0 0 1" {
				t.Errorf("left: %s", has())
			}
			if c.undo != nil {
				p.must(admin, c.undo)
			}
			p.must(first, cookieSignIn(1)) // a retry
			s.refused(o, cookieSignIn(4), CodeForbidden, RuleEnded, alice)
			s.refused(o, &Join{Rooms: []event.RoomID{room}}, CodeForbidden, RuleEnded, alice)
			p.must(o, &Part{Rooms: []event.RoomID{room}, Reason: event.PartClosed})
			if has() != "0 0 0 0 1" {
				t.Errorf("back: %s", has())
			}
			o.Proven = p.s.Offset()
			p.must(o, cookieSignIn(4))
			p.checkRows()
			if p.loaded().Hash() != p.s.Hash() {
				t.Error("a loaded state differs")
			}
		})
	}
}

// A leader of version 0.2 leaves the setting of a sign-in when it disables an account. The sign-in ends all the same, and the
// hash of the state does not show the tables that its nodes lack.
func TestEndedUnderOldLeader(t *testing.T) {
	p, alice := newPoolIn(t, oldlog.Format02), user("alice")
	p.must(admin, &CreateUser{User: alice, Info: event.UserInfo{Enabled: true}})
	p.must(as("alice"), asSetting(cookieSignIn(1)))
	for _, enabled := range []bool{false, true} {
		p.commit([]event.Draft{{Event: &event.UserChanged{User: alice, Info: event.UserInfo{Enabled: enabled}}}})
	}
	p.must(as("alice"), asSetting(cookieSignIn(2)))
	if all := slices.Collect(p.s.SignIns(alice)); len(all) != 1 || all[0].SignIn != SignInIDOf(2) {
		t.Errorf("%+v", all)
	}
	for k := range p.saved.rows {
		if k[0] == state.RowSignIn || k[0] == state.RowEnding {
			delete(p.saved.rows, k)
		}
	}
	old := NewState()
	if err := old.Load(p.saved.all); err != nil || old.Hash() != p.s.Hash() {
		t.Errorf("the hash is not that of version 0.2: %v", err)
	}
}

// SIP sign-ins go with their connection or their node, expired ones with the next sign-in, and there is a limit.
func TestSignInsDoNotPileUp(t *testing.T) {
	p, g := demoPool(t, "alice", "bob")
	s, alice := &scene{p, t, g}, user("alice")
	on := func(node event.NodeID) Origin {
		o := as("alice")
		o.Node, o.Incarnation = node, event.Incarnation(p.must(Origin{By: "node:x", Node: node, Trusted: true}, &StartNode{}).Result.Epoch)
		return o
	}
	left := func(want int) {
		t.Helper()
		if n := rules.Count(p.s.SignIns(alice)); n != want {
			t.Errorf("%d sign-ins, want %d", n, want)
		}
	}
	n2, n3, short := on("n2"), on("n3"), cookieSignIn(9000)
	short.Expires = p.now + 2
	p.must(n2, short)
	p.must(n2, cookieSignIn(9001))
	p.must(n3, sipSignIn(0))
	for id := range uint64(MaxConnections - 1) {
		p.must(n2, sipSignIn(id+1))
	}
	left(MaxConnections + 1)
	_, _, err := p.do(n2, sipSignIn(9002))
	wantCode(t, err, CodeTooLarge)
	s.refused(as("bob"), &SignOut{User: alice}, CodeForbidden, RuleRole, "")

	one := SignOut{User: alice, ID: string(SignInIDOf(1))}
	if d := p.must(admin, &CloseSignIns{SignIns: []SignOut{one, one, {User: alice, ID: "gone"}}}); len(d.Events) != 1 {
		t.Errorf("%d events", len(d.Events))
	}
	left(MaxConnections)
	p.must(admin, &LoseNode{Node: "n2", Incarnation: n2.Incarnation})
	left(2)
	_, _, err = p.do(n2, sipSignIn(1))
	wantCode(t, err, CodeUnavailable)
	on("n3")
	left(1)
	p.checkRows()
}

// An account is bound to one subject of one issuer (rule I2). A new account with its address is not.
func TestBinding(t *testing.T) {
	p, g := demoPool(t, "alice")
	s, alice := &scene{p, t, g}, user("alice")
	through := func(id uint64, issuer, subject string) *SignIn {
		c := cookieSignIn(id)
		c.Door, c.Issuer, c.Subject = event.DoorProvider, issuer, subject
		return c
	}
	p.must(as("alice"), through(1, "i", "s"))
	p.must(admin, &SignOut{User: alice})
	s.refused(as("alice"), through(2, "i", "S"), CodeForbidden, RuleBound, alice)
	s.refused(as("alice"), through(2, "j", "s"), CodeForbidden, RuleBound, alice)
	if d := p.must(as("alice"), through(2, "i", "s")); len(d.Events) != 1 {
		t.Errorf("%d events", len(d.Events))
	}
	p.must(admin, &RemoveUser{User: alice})
	p.must(admin, &CreateUser{User: alice, Info: event.UserInfo{Enabled: true}})
	p.must(as("alice"), through(3, "j", "t"))
	p.checkRows()
}
