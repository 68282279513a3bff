package transfer_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/transfer/exporter"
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
	first := export(t, from, exporter.Selection{Level: exportformat.Users})
	move(first)
	then, book := from.Now(), from.State().People()
	alice, bob, carol := book.ID(address("alice")), book.ID(address("bob")), book.ID(address("carol"))
	for _, step := range [][2]string{{"alice", "x"}, {"bob", "alice"}, {"x", "bob"}} {
		u, _ := from.State().User(address(step[0]))
		from.Must(t, boss, &chat.ChangeUser{User: u.URI, To: address(step[1]), Info: u.Info})
	}
	from.Must(t, boss, &chat.RemoveUser{User: address("carol")})
	from.Must(t, boss, &chat.CreateUser{User: address("carol"), Info: event.UserInfo{DisplayName: "Another Carol"}})
	second := export(t, from, exporter.Selection{Level: exportformat.Users})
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
	differ(t, content(t, export(t, empty, exporter.Selection{Level: exportformat.Users})), content(t, second))
}

// An export's person who meets a stranger's account is named with both names, and a new address keeps the two apart.
func TestExportMeetsAnotherName(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 10)
	lines, bob := export(t, from, exporter.Selection{}), address("bob")
	poolWith := func(name string) *admintest.Pool {
		to := later(t)
		to.Must(t, boss, &chat.CreateUser{User: bob, Info: event.UserInfo{Enabled: true, DisplayName: name}})
		return to
	}
	notesOf := func(to *admintest.Pool, dry bool) string {
		t.Helper()
		res, err := load(t, to, file(lines), dry)
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(res.Notes)
	}
	const warning = "its password and tokens"

	to := poolWith("Robert Stranger")
	for _, dry := range []bool{true, false} {
		notes := notesOf(to, dry)
		if !strings.Contains(notes, warning) || !strings.Contains(notes, `"BOB": the pool has "Robert Stranger"`) {
			t.Errorf("preview %v: %s", dry, notes)
		}
	}
	to.Must(t, boss, &chat.ChangeUser{User: bob, Info: event.UserInfo{Enabled: true, DisplayName: "New Name"}})
	for _, same := range []*admintest.Pool{to, poolWith(""), poolWith("Bob Builder")} {
		if notes := notesOf(same, false); strings.Contains(notes, warning) {
			t.Errorf("the same id, or no conflict: %s", notes)
		}
	}

	to = poolWith("Robert Stranger")
	stranger, _ := to.State().User(bob)
	to.Must(t, boss, &chat.ChangeUser{User: bob, To: address("robert"), Info: stranger.Info})
	const split = "outside that one's legal holds"
	for _, dry := range []bool{true, false} {
		notes := notesOf(to, dry)
		hasNames := strings.Contains(notes, `"BOB": the pool has sip:robert@contoso.test "Robert Stranger"`)
		if !hasNames || !strings.Contains(notes, split) || strings.Contains(notes, warning) {
			t.Errorf("after the change of address, preview %v: %s", dry, notes)
		}
	}
	s := to.State()
	robert, _ := s.User(address("robert"))
	if robert.Info.DisplayName != "Robert Stranger" || s.People().ID(bob) != from.State().People().ID(bob) {
		t.Errorf("the two are one account: %+v", robert)
	}
	for room := range s.Rooms() {
		messages, err := to.History(t.Context(), room.ID, 1, room.LastMessage)
		if err != nil || s.Role(room.ID, robert.URI) != 0 {
			t.Errorf("the stranger has a role in %s: %v", room.Info.Name, err)
		}
		for _, m := range messages {
			if author, _ := s.Author(m.By, m.At); author == robert.URI {
				t.Errorf("the stranger is the author of message %d in %s", m.ID, room.Info.Name)
			}
		}
	}

	// The warning's advice for one person: the file's display name.
	to = poolWith("Robert Stranger")
	to.Must(t, boss, &chat.ChangeUser{User: bob, To: address("robert"), Info: event.UserInfo{DisplayName: "BOB"}})
	notes := notesOf(to, false)
	if _, isSplit := to.State().User(bob); isSplit || strings.Contains(notes, split) {
		t.Errorf("one person has two accounts: %s", notes)
	}
}

// An account that the import follows to any address keeps the warning about access, without the advice to move it.
func TestFollowedAccountKeepsTheAccessWarning(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 10)
	lines, bob := export(t, from, exporter.Selection{Level: exportformat.Users}), address("bob")
	info := event.UserInfo{Enabled: true, DisplayName: "Robert Stranger"}
	for _, directoryID := range []string{"3f2a91c0-5d1e-4b7a-9c44-0e6b1d2f8a13", ""} {
		to := later(t)
		to.Must(t, boss, &chat.CreateUser{User: bob, Info: info})
		if directoryID != "" {
			row := chat.ImportRow{Line: 1, Kind: "user", Address: bob.Address(), ID: directoryID}
			to.Must(t, boss, &chat.ImportDirectory{Rows: []chat.ImportRow{row}})
		}
		check := func(when string, dry bool) {
			t.Helper()
			res, err := load(t, to, rewrite(t, lines, func(row map[string]any) {
				if directoryID == "" && row["row"] == "user" {
					delete(row, "id")
				}
			}), dry)
			if err != nil {
				t.Fatal(err)
			}
			notes := fmt.Sprint(res.Notes)
			warns := strings.Contains(notes, "GIVE ACCESS") && strings.Contains(notes, `"Robert Stranger"`)
			if !warns || strings.Contains(notes, "--address") {
				t.Errorf("directory id %q, %s: %s", directoryID, when, notes)
			}
		}
		check("at the same address", true)
		to.Must(t, boss, &chat.ChangeUser{User: bob, To: address("robert"), Info: info})
		check("preview after the move", true)
		check("import after the move", false)
	}
}
