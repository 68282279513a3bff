package chat

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"parley/internal/testutil/oldlog"
	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/passwords"
	"parley/projections/chat/registry"
	"parley/projections/chat/roles"
	"parley/projections/internal/people"
)

// human is what a test knows of a person. All that the person was given has the person's name.
type human struct {
	name    string
	id      event.UserID
	address event.Principal // empty: the account was removed
	room    event.RoomID
	group   event.GroupID
	wall    event.CategoryID
	said    []Fact
}

// staff gives each person one of everything that goes by address.
type staff struct {
	*testPool
	general event.CategoryID
	vault   *passwords.Vault
	all     []*human
}

func newStaff(t fataler) *staff {
	p, general := demoPool(t)
	vault, err := passwords.NewVault(func() ([][]byte, error) { return [][]byte{[]byte("key")}, nil })
	if err != nil {
		t.Fatalf("%v", err)
	}
	return &staff{testPool: p, general: general, vault: vault}
}

func roleSet(r roles.Role) roles.Set {
	set, _ := roles.Of(string(r))
	return set
}

func directoryID(n int) event.UserID {
	return event.UserID(fmt.Sprintf("d0000000-0000-4000-8000-%012x", n))
}

func (h *human) origin() Origin {
	return Origin{By: h.address, Endpoint: "e1", Node: "n1", Incarnation: 1}
}

func (h *human) row(address event.Principal) bulk.Row {
	return bulk.Row{Kind: bulk.KindUser, ID: string(h.id), Address: address.Address()}
}

// hire imports a new person. Whoever has the address is parked.
func (x *staff) hire(address event.Principal) *human {
	n := len(x.all) + 1
	h := &human{name: fmt.Sprint("p", n), id: directoryID(n), address: address}
	row := h.row(address)
	row.DisplayName, row.Name, row.Has, row.Secret = h.name, h.name, bulk.HasDisplayName|bulk.HasName, x.vault.Secret(address, testDomain, h.name, false)
	x.must(admin, &ImportDirectory{Rows: []bulk.Row{row}})
	x.give(map[*human]event.Principal{h: address})
	x.all = append(x.all, h)

	me := []event.Principal{address}
	h.room = x.room(x.general, h.name, event.PrivacyClosed, event.Access{Principal: address, Role: event.RoleMember})
	h.group = x.must(admin, &CreateGroup{Info: event.GroupInfo{Name: "of " + h.name}, Members: me}).Result.Group
	h.wall = x.must(admin, &CreateCategory{Info: event.CategoryInfo{Name: "not " + h.name, Allowed: []event.Principal{Everyone}, Denied: me}}).Result.Category
	x.must(admin, &SetPolicy{Scope: event.Scope("user:" + h.name), Info: event.PolicyInfo{Enabled: true}, Create: true})
	x.must(admin, &GrantPolicy{Scope: event.Scope("user:" + h.name), Users: me})
	x.must(admin, &IssueToken{Admin: address, SHA256: fmt.Appendf(nil, "%32d", n), Description: h.name, Roles: roleSet(roles.Auditor)})
	x.must(admin, &SetHold{Hold: h.name, Info: event.HoldInfo{Authors: me, AsOf: x.s.At()}})
	x.commit([]event.Draft{{Meta: event.Meta{Room: h.room}, Event: &event.Invited{Invitations: []event.Invitation{{User: address, ID: 1}}}}})
	x.must(h.origin(), &PublishSetting{Setting: event.Setting{Category: roomxml.Follow, Instance: 1, Content: roomxml.New(roomxml.Follow, RoomURI(testDomain, h.room), h.name, 0, nil)}})
	x.must(h.origin(), &SignIn{ID: SignInIDOf(uint64(n)), Door: event.DoorBot, Room: h.room, SHA256: make([]byte, 32)})
	x.must(h.origin(), &SignIn{ID: SignInIDOf(0), Door: event.DoorProvider, SHA256: make([]byte, 32), Expires: 1 << 60, Issuer: "i", Subject: h.name})
	return h
}

// give notes new addresses, and parks those who lose theirs.
func (x *staff) give(to map[*human]event.Principal) {
	for _, h := range x.all {
		if slices.Contains(slices.Collect(maps.Values(to)), h.address) {
			h.address = h.address.Park(h.id)
		}
	}
	for h, address := range to {
		h.address = address
	}
}

func (x *staff) say(h *human) {
	x.must(h.origin(), &Join{Rooms: []event.RoomID{h.room}})
	x.must(h.origin(), &Post{Room: h.room, Text: "hello"})
	h.said = append(h.said, Fact{By: h.address, At: x.now})
}

// check fails unless everybody has exactly what they were given and have said.
func (x *staff) check(s *State) {
	for n, h := range x.all {
		for _, m := range h.said {
			if now, name := s.Author(m.By, m.At); name != h.name || h.address != "" && now != h.address || h.address == "" && s.state.Dir.User(now) != nil {
				x.t.Fatalf("what %s (%s) said as %s is shown as by %s (%s)", h.name, h.address, m.By, name, now)
			}
			for _, other := range x.all {
				held := slices.ContainsFunc(s.Keeps(h.room), func(k event.Keep) bool { return k.Hold == other.name && k.Covers(1, m.By, m.At) })
				found := s.People().Find(s.People().Name(other.id)).Has(m.By, m.At)
				if held != (other == h) || found != (other == h) {
					x.t.Fatalf("what %s said as %s: the hold on %s keeps it: %t, a search finds it: %t", h.name, m.By, other.name, held, found)
				}
			}
		}
		u, ok := s.UserByID(h.id)
		if u.URI != h.address || s.Enabled(u.URI) != (ok && !u.URI.Parked()) {
			x.t.Fatalf("%s has the address %q, want %q; enabled: %t", h.name, u.URI, h.address, s.Enabled(u.URI))
		}
		if !ok {
			continue
		}
		var has []any
		for _, other := range x.all {
			wall, _ := s.Category(other.wall)
			has = append(has, s.Role(other.room, u.URI) != 0, s.state.Dir.Contains(event.GroupPrincipal(other.group), u.URI), slices.Contains(wall.Info.Denied, u.URI),
				s.Mark(u.URI, other.room).Followed, s.state.Box.Has(u.URI, other.room), s.state.Book.Granted(u.URI) == event.Scope("user:"+other.name))
			if slices.Contains(has, any(other != h)) {
				x.t.Fatalf("%s has of %s the role, group, denial, mark, invitation, policy: %v", h.name, other.name, has)
			}
			has = nil
		}
		hashes, err := x.vault.Open(u.URI, &u.Secret)
		bound, _ := s.Binding(u.URI)
		_, bot := s.SignIn(u.URI, SignInIDOf(uint64(n+1)))
		token := slices.ContainsFunc(slices.Collect(s.AdminTokens()), func(t registry.Token) bool { return t.Admin == u.URI && t.Description == h.name })
		has = []any{err == nil && hashes.Match(u.URI, h.name), bound.Subject == h.name, bot, token, s.AdminRoles(u.URI) != 0, rules.Count(s.Settings(u.URI)) == 1}
		if slices.Contains(has, any(false)) {
			x.t.Fatalf("%s has the password, binding, bot, token, admin role, setting: %v", h.name, has)
		}
	}
}

// Swaps, rings, chains, renames back, and new owners of the addresses of removed and of parked accounts.
func TestPeopleKeepWhatIsTheirs(t *testing.T) {
	addresses := []event.Principal{user("a"), user("b"), user("c"), user("d"), "sip:a@example.test"}
	rapid.Check(t, func(rt *rapid.T) {
		x := newStaff(rt)
		for range 14 {
			here := slices.DeleteFunc(slices.Clone(x.all), func(h *human) bool { return h.address == "" })
			step, address := uniform(rt, 6, "step"), pick(rt, "address", addresses)
			if step == 0 || len(here) < 2 {
				x.say(x.hire(address))
				continue
			}
			h := pick(rt, "person", here)
			u, _ := x.s.User(h.address)
			switch step {
			case 1:
				x.must(admin, &RemoveUser{User: h.address})
				h.address = ""
			case 2:
				taken := address != h.address && x.s.state.Dir.User(address) != nil
				if _, _, err := x.do(admin, &ChangeUser{User: h.address, To: address, Info: u.Info}); (err != nil) != taken {
					rt.Fatalf("the address is taken: %t; the rename: %v", taken, err)
				} else if !taken {
					h.address = address
				}
			default:
				to, c := map[*human]event.Principal{}, &ImportDirectory{}
				for i, address := range rapid.Permutation(addresses).Draw(rt, "addresses") {
					if i < len(here) && uniform(rt, 4, "listed") > 0 {
						to[here[i]], c.Rows = address, append(c.Rows, here[i].row(address))
					}
				}
				x.must(admin, c)
				x.give(to)
				if again := x.must(admin, c); len(again.Events) > 0 {
					rt.Fatalf("the same import again has %d events", len(again.Events))
				}
			}
			if h.address != "" && !h.address.Parked() {
				x.say(h)
			}
			x.check(x.s)
			x.saved.idle = nil // in a ring, rows can come back as they were
			x.checkRows()
		}
		x.check(x.loaded())
	})
}

func TestRenameEndsSignInsAndSessions(t *testing.T) {
	x := newStaff(t)
	h := x.hire(user("old"))
	x.say(h)
	proven := x.s.Offset()
	u, _ := x.s.User(h.address)
	x.must(admin, &ChangeUser{User: h.address, To: user("new"), Info: u.Info})
	if _, page := x.s.SignInFrom(user("old"), SignInIDOf(0)); page || !x.s.Ended(user("old"), proven) || rules.Count(x.s.Sessions()) > 0 {
		t.Error("a sign-in or a session has outlived the address")
	}
	if bot, ok := x.s.SignInFrom(user("old"), SignInIDOf(1)); !ok || bot.User != user("new") {
		t.Errorf("the token of the bot: %+v", bot)
	}

	// A new password ends the tokens of this person, not those of whoever has the address before the command.
	x.must(admin, &UnbindAccount{User: user("new")}) // or it would take no password
	other := x.hire(user("old"))
	rows := []bulk.Row{h.row(user("old")), other.row(user("new"))}
	rows[0].Secret = x.vault.Secret(user("old"), testDomain, "secret", false)
	x.must(admin, &ImportDirectory{Rows: rows})
	if left := slices.Collect(x.s.AdminTokens()); len(left) != 1 || left[0].Description != other.name || left[0].Admin != user("new") {
		t.Errorf("tokens: %+v", left)
	}
	clerk := Origin{By: "admin:clerk", Node: "n1", Trusted: true, Roles: roleSet(roles.UserAdministrator)}
	_, _, err := x.do(clerk, &ImportDirectory{Rows: []bulk.Row{h.row(user("mine"))}})
	wantCode(t, err, CodeForbidden)
}

func TestOnlyThePersonCorrects(t *testing.T) {
	p, general := demoPool(t, "pat")
	room := p.room(general, "Lobby", event.PrivacyOpen)
	p.must(as("pat"), &Join{Rooms: []event.RoomID{room}})
	p.must(as("pat"), &Post{Room: room, Text: "I accept"})
	old := Version{MessageRef: event.MessageRef{MessageID: 1, Offset: p.s.Offset()}, By: user("pat"), At: p.now, First: p.now, Seen: p.s.Offset()}
	p.must(admin, &ChangeUser{User: user("pat"), To: user("patty"), Info: event.UserInfo{Enabled: true}})
	p.must(admin, &CreateUser{User: user("pat"), Info: event.UserInfo{Enabled: true}})
	correct := func(name string) error {
		p.must(as(name), &Join{Rooms: []event.RoomID{room}})
		_, _, err := p.do(as(name), &Correct{New: Post{Room: room, Text: "I refuse"}, Old: old})
		return err
	}
	wantCode(t, correct("pat"), CodeForbidden)
	if err := correct("patty"); err != nil {
		t.Error(err)
	}
}

func TestAccountsTakeTheIDOfADirectory(t *testing.T) {
	p, _ := demoPool(t, "old", "local")
	made, then := p.s.People().ID(user("old")), p.now
	if !event.IsGUID(string(made)) || made.FromDirectory() || made == p.s.People().ID(user("local")) {
		t.Fatalf("the id that the pool has made: %q", made)
	}
	p.must(admin, &ChangeUser{User: user("old"), To: user("pat"), Info: event.UserInfo{Enabled: true}})
	row := func(id event.UserID, name string) []bulk.Row {
		return []bulk.Row{{Line: 1, Kind: bulk.KindUser, ID: string(id), Address: name + "@" + testDomain}}
	}
	p.must(admin, &ImportDirectory{Rows: row(directoryID(1), "pat")})
	p.must(admin, &ChangeUser{User: user("pat"), Info: event.UserInfo{Enabled: true}})
	for _, id := range []event.UserID{made, event.MakeUserID("another pool"), "4711"} {
		p.must(admin, &ImportDirectory{Rows: row(id, "pat")})
	}
	if u, _ := p.s.UserByID(directoryID(1)); u.URI != user("pat") || u.Info.ID != directoryID(1) || !p.s.Wrote(user("pat"), user("old"), then) {
		t.Errorf("after the adoption: %+v", u)
	}
	for text, err := range map[string]error{
		"another account has it":        p.s.CheckImport(row(directoryID(1), "local")),
		"the address of another person": p.s.CheckImport(row(directoryID(2), "pat")),
	} {
		if err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("got %v, want %q", err, text)
		}
	}
	p.must(admin, &ImportDirectory{Rows: []bulk.Row{{Kind: bulk.KindUser, ID: string(directoryID(1)), Has: bulk.HasEnabled}}})
	if err := p.s.CheckImport(row(directoryID(2), "pat")); err != nil || p.s.state.Dir.User(user("pat")) == nil {
		t.Errorf("the address of a disabled account: %v", err)
	}
}

// Nodes of version 0.2 know neither ids nor renames, and their holds are by address.
func TestPeopleOfAnOlderPool(t *testing.T) {
	p := newPoolIn(t, oldlog.Format02)
	var times []event.Time
	for n := range 3 {
		p.must(admin, &ImportDirectory{Rows: []bulk.Row{{Kind: bulk.KindUser, Address: "pat@" + testDomain}}})
		if times = append(times, p.now); n == 1 {
			p.must(admin, &SetHold{Hold: "h", Info: event.HoldInfo{Authors: []event.Principal{user("pat")}}})
		}
		if n < 2 {
			p.must(admin, &RemoveUser{User: user("pat")})
		}
	}
	without := p.s.Clone()
	if without.state.PeopleTable = people.New(state.RowOwner); without.Hash() != p.s.Hash() {
		t.Error("the hash depends on the owners of addresses")
	}
	id := p.s.People().ID(user("pat"))
	p.raiseTo(event.PreviousFormat)
	p.must(admin, &ChangeUser{User: user("pat"), To: user("patty"), Info: event.UserInfo{Enabled: true}})
	if u, _ := p.s.UserByID(id); u.URI != user("patty") || id.FromDirectory() {
		t.Errorf("the id %q is that of %q", id, u.URI)
	}
	keeps := p.s.Holds().KeepsOf("", "")
	for n, at := range times {
		if held := slices.ContainsFunc(keeps, func(k event.Keep) bool { return k.Covers(1, user("pat"), at) }); held != (n < 2) {
			t.Errorf("owner %d is held: %t", n, held)
		}
	}
}

func TestFormerAddressesOfAnotherSystem(t *testing.T) {
	p, _ := demoPool(t, "pat", "anna")
	c := &ImportFormerAddresses{List: []event.FormerAddressImported{
		{User: user("pat"), Until: 200, DisplayName: "Pat First"},
		{User: user("pat"), Until: 100, ID: p.s.People().ID(user("anna"))},
		{User: user("anna"), Until: p.now, DisplayName: "while Anna had it"},
	}}
	for _, want := range []uint64{2, 0} {
		if r := p.must(admin, c).Result; r.Changed != want || p.s.Contradicts(&c.List[0]) || !p.s.Contradicts(&c.List[2]) {
			t.Errorf("%+v, want %d changes, and the last entry contradicted", r, want)
		}
	}
	first, name := p.s.Author(user("pat"), 101)
	if name != "Pat First" || !first.Parked() || !p.s.Wrote(user("anna"), user("pat"), 100) || !p.s.Wrote(user("pat"), user("pat"), 201) {
		t.Errorf("%s (%s); owners: %+v", name, first, p.s.People().Owners(user("pat")))
	}
	for _, bad := range []event.FormerAddressImported{{User: "pat", Until: 1}, {User: user("pat")}, {User: user("pat"), Until: 1 << 60}, {User: user("pat"), Until: 1, ID: "7"}} {
		_, _, err := p.do(admin, &ImportFormerAddresses{List: []event.FormerAddressImported{bad}})
		wantCode(t, err, CodeInvalid)
	}
}

// A hold can be set before an import, when nobody knows yet how many people have had the address.
func TestHoldBeforeItsPeople(t *testing.T) {
	p, _ := demoPool(t)
	p.must(admin, &SetHold{Hold: "h", Info: event.HoldInfo{Authors: []event.Principal{user("pat")}, AsOf: p.s.At()}})
	held := func(at event.Time) bool {
		return slices.ContainsFunc(p.s.Holds().KeepsOf("", ""), func(k event.Keep) bool { return k.Covers(1, user("pat"), at) })
	}
	create := &CreateUser{User: user("pat")}
	for i, c := range []Command{&ImportFormerAddresses{List: []event.FormerAddressImported{{User: user("pat"), Until: 100}}}, create, &RemoveUser{User: user("pat")}, create} {
		if p.must(admin, c); !held(100) || !held(101) || held(p.now) != (i < 3) {
			t.Errorf("after step %d: %t %t %t", i, held(100), held(101), held(p.now))
		}
	}
}
