package transfer_test

import (
	"bytes"
	"context"
	"fmt"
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

const (
	oldCategory event.CategoryID = "11111111-1111-4111-8111-111111111111"
	oldRoom     event.RoomID     = "22222222-2222-4222-8222-222222222222"
)

func groupID(n int) event.GroupID {
	return event.GroupID(fmt.Sprintf("33333333-3333-4333-8333-%012d", n))
}

// converted returns a converter's file with some rows.
func converted(t *testing.T, rows ...any) *bytes.Reader {
	t.Helper()
	var lines []string
	w := exportformat.NewWriter(func(line []byte) error {
		lines = append(lines, string(line))
		return nil
	})
	for _, row := range append([]any{&exportformat.Header{Domain: admintest.Domain, ConvertedFrom: "slack"}}, rows...) {
		if err := w.Put(row); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.End(); err != nil {
		t.Fatal(err)
	}
	return file(lines)
}

// noted returns the notes of a result as lines.
func noted(notes []exportformat.Note) (out []string) {
	for _, n := range notes {
		out = append(out, fmt.Sprintf("%d %s %t %s", n.Count, n.What, n.LeftOut, strings.Join(n.Examples, ",")))
	}
	return out
}

// A converted file adds what the pool lacks, and leaves alone what it has.
func TestGuest(t *testing.T) {
	p := admintest.New(t, "")
	town(t, p, 0)
	desk := p.State().Directory().GroupByName("Desk").ID
	before := content(t, export(t, p, exporter.Selection{}))
	source := func() *bytes.Reader {
		return converted(t,
			&exportformat.User{User: "sip:dave@contoso.test", DisplayName: "Dave as he was", Enabled: true},
			&exportformat.User{User: "sip:zoe@contoso.test", Name: "bob", Enabled: true},
			&exportformat.Group{ID: desk, Name: "as it was", Members: []event.Principal{"sip:bob@contoso.test"}},
			&exportformat.Group{ID: groupID(1), Name: "All", Members: []event.Principal{"sip:zoe@contoso.test"}},
			&exportformat.AddIn{ID: event.AddInID(groupID(2)), Name: "Wiki", URL: "https://old.test/"},
			&exportformat.Category{ID: oldCategory, Name: "Closed", Allowed: []event.Principal{"*"},
				Denied: []event.Principal{event.GroupPrincipal(desk)}, ChatHistory: true},
			&exportformat.Room{ID: oldRoom, Name: "lobby", Category: oldCategory, Type: event.RoomAuditorium,
				Privacy: event.PrivacySecret, Invitations: event.InvitationsInherit,
				Members:    []event.Principal{"sip:bob@contoso.test", "sip:carol@contoso.test", "sip:gone@contoso.test", event.GroupPrincipal(groupID(1))},
				Presenters: []event.Principal{"sip:alice@contoso.test", "sip:zoe@contoso.test"}},
			&exportformat.Note{What: "reaction", Reason: "rooms cannot show it", Count: 7, LeftOut: true})
	}
	res, err := load(t, p, source(), false)
	if err != nil {
		t.Fatal(err)
	}
	differ(t, noted(res.Notes), []string{"1 account false sip:zoe@contoso.test", "1 group false All", "1 group false All (slack)", "1 add_in false Wiki",
		"1 room false lobby", "1 role true sip:carol@contoso.test in lobby (slack)",
		"1 role true sip:gone@contoso.test in lobby (slack)",
		"1 role true sip:alice@contoso.test in lobby (slack)", "7 reaction true "})
	after := content(t, export(t, p, exporter.Selection{}))
	for _, row := range before {
		if !slices.Contains(after, row) {
			t.Errorf("changed: %s", row)
		}
	}
	if s := p.State(); len(after) != len(before)+5 || !s.Rights(oldRoom, "sip:zoe@contoso.test").Post || s.Rights(oldRoom, "sip:carol@contoso.test").ReadHistory {
		t.Errorf("%d rows more, roles %v", len(after)-len(before), slices.Collect(s.Access(oldRoom)))
	}

	// A later piece gives no right back, unless it is to overwrite.
	r, _ := p.State().Room(oldRoom)
	p.Must(t, boss, &chat.ChangeRoom{ID: oldRoom, Info: r.Info, Access: []event.Access{{Principal: "sip:bob@contoso.test"}}})
	for _, overwrite := range []bool{false, true} {
		to := target(p)
		to.Overwrite = overwrite
		res, err := importer.Import(t.Context(), source(), to, false, func(string, int) {})
		kept := tells(res, "which stay", "lobby (slack)")
		if err != nil || kept == overwrite || p.State().Rights(oldRoom, "sip:bob@contoso.test").ReadHistory != overwrite || !overwrite && res.Events != 0 {
			t.Errorf("overwrite %t: %+v, %v", overwrite, res, err)
		}
	}
}

// An import that is interrupted among the groups leaves none without its members.
func TestGuestGroupsInterrupted(t *testing.T) {
	const groups = 5001 // two commands
	rows := []any{&exportformat.User{User: "sip:zoe@contoso.test", Enabled: true}}
	for i := range groups {
		g := &exportformat.Group{ID: groupID(i), Name: fmt.Sprint("g", i)}
		if i == 0 {
			g.Members = []event.Principal{event.GroupPrincipal(groupID(groups - 1))}
		} else if i == groups-1 {
			g.Members = []event.Principal{"sip:zoe@contoso.test"}
		}
		rows = append(rows, g)
	}
	p := admintest.New(t, "")
	to, left := target(p), 2
	submit := to.Submit
	to.Submit = func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error) {
		if left--; left < 0 {
			return chat.Outcome{}, chat.Refuse(chat.CodeUnavailable, "no leader")
		}
		return submit(ctx, step, c)
	}
	if _, err := importer.Import(t.Context(), converted(t, rows...), to, false, func(string, int) {}); err == nil {
		t.Fatal("it was not interrupted")
	}
	if _, err := load(t, p, converted(t, rows...), false); err != nil {
		t.Fatal(err)
	}
	if !p.State().Directory().Contains(event.GroupPrincipal(groupID(0)), "sip:zoe@contoso.test") {
		t.Error("the outer group lacks its member")
	}
}
