package transfer_test

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/transfer/exporter"
	"parley/webfront/transfer/importer"
)

const ann, ben event.Principal = "sip:ann@contoso.test", "sip:ben@contoso.test"

func walledPool(t *testing.T) *admintest.Pool {
	p := admintest.New(t, "")
	for _, user := range []event.Principal{ann, ben} {
		p.Must(t, boss, &chat.CreateUser{User: user, Info: event.UserInfo{Enabled: true}})
	}
	p.Must(t, boss, &chat.SetWall{Info: event.WallInfo{Name: "deals", A: ann, B: ben}})
	return p
}

func TestImportAtAWall(t *testing.T) {
	p, mixed := walledPool(t), event.RoomID(groupID(1))
	room := func(id event.RoomID, name string, members ...event.Principal) *exportformat.Room {
		return &exportformat.Room{ID: id, Name: name, Category: oldCategory, Type: event.RoomNormal,
			Privacy: event.PrivacyClosed, Invitations: event.InvitationsInherit, Members: members}
	}
	message := func(room event.RoomID, n int, by event.Principal) *exportformat.Message {
		m := oldMessage(n)
		m.Room, m.Author = room, by
		return m
	}
	rows := []any{
		&exportformat.Category{ID: oldCategory, Name: "Old", Allowed: []event.Principal{"*"}, ChatHistory: true},
		room(oldRoom, "Desk", ann), room(mixed, "Mixed", ann, ben),
		message(oldRoom, 1, ann), message(oldRoom, 2, ben), message(oldRoom, 3, "sip:yves@old.test"), message(mixed, 1, ann)}
	for i, c := range []struct {
		dry   bool
		added int
	}{{true, 2}, {false, 2}, {false, 0}} {
		res, err := load(t, p, converted(t, rows...), c.dry)
		notes := strings.Join(noted(res.Notes), "\n")
		if err != nil || res.Added != c.added {
			t.Fatalf("import %d has added %d messages: %v", i, res.Added, err)
		}
		for _, want := range []string{
			`1 room true cannot save room "Mixed": information barrier "deals" stands between ` +
				`ann@contoso.test and ben@contoso.test`,
			"2 message true 2 in Desk, by ben@contoso.test,1 in Mixed, by ann@contoso.test"} {
			if !strings.Contains(notes, want) {
				t.Errorf("import %d: %q is not in %q", i, want, notes)
			}
		}
	}
	kept, err := p.History(t.Context(), oldRoom, 1, 10)
	if _, made := p.State().Room(mixed); err != nil || made || len(kept) != 2 || kept[0].Text != "text 1" || kept[1].Text != "text 3" {
		t.Errorf("the pool has the mixed room (%t), or other messages: %+v, %v", made, kept, err)
	}
}

func TestAnImportTellsOfFrozenRooms(t *testing.T) {
	p := walledPool(t)
	piece := func(dry bool, first int, authors ...event.Principal) string {
		rows := []any{
			&exportformat.Category{ID: oldCategory, Name: "Old", Allowed: []event.Principal{"*"}, ChatHistory: true},
			&exportformat.Room{ID: oldRoom, Name: "Desk", Category: oldCategory, Type: event.RoomNormal,
				Privacy: event.PrivacyClosed, Invitations: event.InvitationsInherit},
		}
		for i, by := range authors {
			m := oldMessage(first + i)
			m.Author = by
			rows = append(rows, m)
		}
		res, err := load(t, p, converted(t, rows...), dry)
		if err != nil {
			t.Fatal(err)
		}
		all, ofRoom := strings.Join(noted(res.Notes), "\n"), strings.Join(noted(res.Rooms[0].Notes), "\n")
		if !strings.Contains(all, ofRoom) {
			t.Errorf("the room has the notes %q, and the import %q", ofRoom, all)
		}
		return ofRoom
	}
	const where = `Desk, at information barrier "deals"`
	const freezes, writes = `1 room false ` + where, `2 message false ` + where
	got := []string{piece(false, 1, "sip:yves@old.test"), piece(true, 2, ann, ben), piece(false, 2, ann, ben), piece(false, 2, ann, ben), piece(true, 3, ben, ben, ann), piece(false, 3, ben, ben, ann)}
	if want := []string{"", freezes, freezes, "", writes, writes}; !slices.Equal(got, want) || !p.State().Frozen(oldRoom) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnExportNamesTheWallsThatItLacks(t *testing.T) {
	lines := export(t, walledPool(t), exporter.Selection{})
	for p, want := range map[*admintest.Pool]bool{later(t): true, walledPool(t): false} {
		if res, err := load(t, p, file(lines), true); err != nil || slices.Contains(noted(res.Notes), "1 wall false deals") != want {
			t.Errorf("%q, %v", noted(res.Notes), err)
		}
	}
}

func TestAnImportNamesWhoLeavesASide(t *testing.T) {
	p, desk := walledPool(t), groupID(1)
	p.Must(t, boss, &chat.CreateGroup{ID: desk, Info: event.GroupInfo{Name: "Desk"}})
	emptyDesk := export(t, p, exporter.Selection{})
	const cat event.Principal = "sip:cat@contoso.test"
	p.Must(t, boss, &chat.CreateUser{User: cat, Info: event.UserInfo{Enabled: true}})
	p.Must(t, boss, &chat.ChangeGroup{ID: desk, Info: event.GroupInfo{Name: "Desk"}, Add: []event.Principal{cat}})
	p.Must(t, boss, &chat.SetWall{Info: event.WallInfo{Name: "research", A: event.GroupPrincipal(desk), B: ben}})
	to := target(p)
	to.Overwrite = true
	for _, dry := range []bool{true, false} {
		res, err := importer.Import(t.Context(), file(emptyDesk), to, dry, func(string, int) {})
		if err != nil || !tells(res, "off a side", "cat@contoso.test") {
			t.Errorf("preview %t: %q, %v", dry, noted(res.Notes), err)
		}
	}
}
