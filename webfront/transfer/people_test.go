package transfer_test

import (
	"testing"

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
