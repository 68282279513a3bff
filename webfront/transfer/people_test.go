package transfer_test

import (
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/transfer"
)

func address(name string) event.Principal { return event.UserPrincipal(name + "@contoso.test") }

// A pool follows the renames and removals of another one, and an earlier file does not undo them.
func TestImportFollowsPeople(t *testing.T) {
	from, to := admintest.New(t, ""), later(t)
	town(t, from, 10)
	move := func(lines []string) {
		t.Helper()
		for again := range 2 {
			if res, err := load(t, to, file(lines), false); err != nil || again == 1 && res.Events != 0 {
				t.Fatalf("%+v, %v", res, err)
			}
		}
	}
	first := export(t, from, transfer.Selection{Level: transfer.Users})
	move(first)
	then, book := from.Now(), from.State().People()
	alice, bob, carol := book.ID(address("alice")), book.ID(address("bob")), book.ID(address("carol"))
	for _, step := range [][2]string{{"alice", "x"}, {"bob", "alice"}, {"x", "bob"}} {
		u, _ := from.State().User(address(step[0]))
		from.Must(t, boss, &chat.ChangeUser{User: u.URI, To: address(step[1]), Info: u.Info})
	}
	from.Must(t, boss, &chat.RemoveUser{User: address("carol")})
	from.Must(t, boss, &chat.CreateUser{User: address("carol"), Info: event.UserInfo{DisplayName: "Another Carol"}})
	second := export(t, from, transfer.Selection{Level: transfer.Users})
	for _, lines := range [][]string{second, first} {
		move(lines)
		s := to.State()
		for name, want := range map[string]event.UserID{"alice": alice, "bob": bob, "carol": carol} {
			if now, _ := s.Author(address(name), then); now == address(name) || s.People().ID(now) != want {
				t.Errorf("what %s wrote is by %s", name, now)
			}
		}
	}

	empty := later(t)
	if _, err := load(t, empty, file(second), false); err != nil {
		t.Fatal(err)
	}
	differ(t, content(t, export(t, empty, transfer.Selection{Level: transfer.Users})), content(t, second))
}

// A converted file knows the addresses of its time, and the pool those of today.
func TestConvertedPeople(t *testing.T) {
	const anna, left, pat = "d0000000-0000-4000-8000-000000000001", "d0000000-0000-4000-8000-000000000002", "d0000000-0000-4000-8000-000000000003"
	p := later(t)
	then := p.Now() - event.Time(48*time.Hour)
	p.Must(t, boss, &chat.CreateUser{User: address("anna.lund"), Info: event.UserInfo{ID: anna, Enabled: true}})
	p.Must(t, boss, &chat.CreateUser{User: address("pat"), Info: event.UserInfo{ID: pat, Enabled: true}})
	p.Must(t, boss, &chat.CreateUser{User: address("sam"), Info: event.UserInfo{Enabled: true}})
	p.Advance(time.Hour)
	var lines []string
	w := transfer.NewWriter(func(line []byte) error { lines = append(lines, string(line)); return nil })
	for _, row := range []any{
		&transfer.Header{Domain: "contoso.test", Level: transfer.All, ConvertedFrom: "persistent-chat"},
		&transfer.User{User: address("anna.berg"), ID: anna, Enabled: true},
		&transfer.User{User: address("pat"), ID: left, DisplayName: "Pat First", Enabled: true},
		&transfer.FormerAddress{User: address("sam"), Until: then.String(), DisplayName: "Sam First"},
		&transfer.FormerAddress{User: address("sam"), Until: p.Now().String(), DisplayName: "too late"},
		&transfer.Group{ID: "d0000000-0000-4000-8000-0000000000aa", Name: "Desk", Members: []event.Principal{address("anna.berg"), address("pat")}},
	} {
		if err := w.Put(row); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.End(); err != nil {
		t.Fatal(err)
	}
	p.Advance(time.Hour)
	for again := range 2 {
		res, err := load(t, p, file(lines), false)
		if err != nil || again == 1 && res.Events != 0 || !slices.ContainsFunc(res.Notes, func(n transfer.Note) bool { return n.LeftOut && n.Count == 1 }) {
			t.Fatalf("%+v, %v", res, err)
		}
	}
	s := p.State()
	members := slices.Collect(s.Directory().Members("group:d0000000-0000-4000-8000-0000000000aa"))
	if want := []event.Principal{address("anna.lund"), address("pat").Park(left)}; !slices.Equal(members, want) {
		t.Errorf("members %q, want %q", members, want)
	}
	for name, want := range map[string]string{"pat": "Pat First", "sam": "Sam First"} {
		if now, got := s.Author(address(name), then); got != want || !now.Parked() {
			t.Errorf("what %s wrote is by %s (%s)", name, got, now)
		}
	}
	if !s.Wrote(address("anna.lund"), address("anna.berg"), then) {
		t.Error("Anna has lost her messages")
	}
}
