package transfer_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/export/exportformat"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
	"parley/projections/history"
	"parley/webfront/admin/admintest"
	"parley/webfront/transfer/exporter"
	"parley/webfront/transfer/importer"
)

var boss = chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}

// town fills a pool with all types of objects and messages.
func town(t *testing.T, p *admintest.Pool, messages int) {
	do := func(c chat.Command) chat.Result { return p.Must(t, boss, c).Result }
	europe := do(&chat.CreateUnit{Info: event.UnitInfo{Name: "Europe", Description: "d"}}).Unit
	ulm := do(&chat.CreateUnit{Info: event.UnitInfo{Name: "Ulm, an der Donau", Parent: europe}}).Unit
	for i, name := range []string{"alice", "bob", "carol", "dave"} {
		u := event.UserInfo{Enabled: i != 3, DisplayName: strings.ToUpper(name), Email: name + "@x.test", Name: name, GivenName: "G", Surname: "S", Company: "C & <D>"}
		if i%2 == 0 {
			u.Unit = ulm
		}
		do(&chat.CreateUser{User: event.UserPrincipal(name + "@contoso.test"), Info: u, Secret: event.Secret{Realm: "contoso.test", HA1SHA256: bytes.Repeat([]byte{7}, 32)}})
	}
	desk := do(&chat.CreateGroup{Info: event.GroupInfo{Name: "Desk", Unit: ulm, ClaimValue: "desk"},
		Members: []event.Principal{"sip:carol@contoso.test"}}).Group
	// Its name sorts before the group in it, and its id after.
	all := do(&chat.CreateGroup{Info: event.GroupInfo{Name: "All", Description: "d", Email: "all@x.test"}, Members: []event.Principal{event.GroupPrincipal(desk), "sip:dave@contoso.test"}}).Group
	do(&chatcmd.SetMonitoringNotice{Text: "Chats are recorded.\n<b>All</b> of them."})
	do(&chat.SetPolicy{Scope: "global", Info: event.PolicyInfo{Enabled: true}, Create: true})
	do(&chat.SetPolicy{Scope: "user:sales", Info: event.PolicyInfo{Enabled: true, Description: "d"}, Create: true})
	do(&chat.GrantPolicy{Users: []event.Principal{"sip:alice@contoso.test", "sip:carol@contoso.test"}, Scope: "user:sales"})
	grantees := []event.Principal{event.GroupPrincipal(desk), event.UnitPrincipal(europe)}
	do(&chat.GrantPolicy{GroupsAndUnits: grantees, Scope: "user:sales"})
	do(&chat.SetConfiguration{Scope: "pool:contoso.test", Create: true, Info: event.ConfigurationInfo{DefaultChatHistory: 7, MaxFileSizeKB: 8, ParticipantUpdateLimit: 9,
		RoomManagementURL: "https://rooms.test/", MessageSizeLimit: 7000, StorySizeLimit: 9000, SearchLimit: 50}})
	do(&chat.SetCompliance{Scope: "site:ulm", Create: true, Info: event.ComplianceInfo{AdapterName: "n", AdapterType: "lyncxml", OutputDirectory: "/x", RunInterval: 60e9,
		OneRoomPerFile: true, AddRoomDetails: true, AddUserDetails: true, AttachmentsManifest: true, CustomConfiguration: "<x/>"}})
	do(&chat.SetEndpoint{Address: "sip:old@contoso.test", DisplayName: "Old"})
	addIn := do(&chat.CreateAddIn{Info: event.AddInInfo{Name: "Wiki", URL: "https://wiki.test/", Trusted: true}}).AddIn
	open := do(&chat.CreateCategory{Info: event.CategoryInfo{Name: "Open", Allowed: []event.Principal{"*"}, ChatHistory: true, FileUpload: true}}).Category
	wall := do(&chat.CreateCategory{Info: event.CategoryInfo{Name: "Wall", Description: "d", Allowed: []event.Principal{event.GroupPrincipal(all), event.UnitPrincipal(europe), "domain:contoso.test"},
		Denied: []event.Principal{"sip:dave@contoso.test"}, Creators: []event.Principal{"sip:carol@contoso.test"}, Invitations: true, ChatHistory: true}}).Category
	do(&chat.CreateCategory{Info: event.CategoryInfo{Name: "Silent", Allowed: []event.Principal{"*"}}})
	lobby := do(&chat.CreateRoom{Info: event.RoomInfo{Name: "Lobby", Category: open, Privacy: event.PrivacyOpen, Type: event.RoomNormal, Invitations: event.InvitationsInherit}}).Room
	do(&chat.CreateRoom{Info: event.RoomInfo{Name: "Stage", Description: "d", Topic: "t", Category: wall, Privacy: event.PrivacySecret, Type: event.RoomAuditorium, Invitations: event.InvitationsFalse, AddIn: string(addIn)},
		Access: []event.Access{{Principal: "sip:alice@contoso.test", Role: event.RoleMember | event.RolePresenter}, {Principal: "sip:carol@contoso.test", Role: event.RoleMember | event.RoleManager},
			{Principal: event.GroupPrincipal(desk), Role: event.RoleMember}}})
	do(&chat.CreateRoom{Info: event.RoomInfo{Name: "Closed", Category: open, Privacy: event.PrivacyClosed, Type: event.RoomNormal, Invitations: event.InvitationsInherit, Disabled: true}})

	o := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	p.Must(t, o, &chat.Join{Rooms: []event.RoomID{lobby}})
	post := func(c chat.Post) event.MessageRef {
		c.Room = lobby
		out := p.Must(t, o, &c)
		return event.MessageRef{MessageID: out.Result.MessageID, Offset: out.Offset}
	}
	post(chat.Post{Text: "first\nline \u2028 <b> & \"quotes\""})
	gone := post(chat.Post{Text: "a secret", Alert: true})
	post(chat.Post{Text: "with a companion", RTF: `{\rtf1 x}`, Alert: true})
	post(chat.Post{Text: "long", Story: true, Title: "Title", Links: []event.Link{{Kind: event.LinkURL, URI: "https://x.test/"}, {Kind: event.LinkFile, URI: "ma-filelink:x", Name: "f.txt", Size: 9}}})
	post(chat.Post{Links: []event.Link{{Kind: event.LinkFile, URI: "ma-filelink:y", Name: "picture.png", Size: 9}}})
	story := post(chat.Post{Text: "a secret story", Story: true, Title: "Secret"})
	correct := func(old event.MessageRef, first uint64, c chat.Post) event.MessageRef {
		c.Room = lobby
		at := p.State().At()
		out := p.Must(t, o, &chat.Correct{New: c, Withdraw: c.Text == "", Old: chat.Version{MessageRef: old, By: o.By, At: at, First: at, Seen: p.State().Offset(),
			Replaces: event.Replaced{MessageID: first}}})
		return event.MessageRef{MessageID: out.Result.MessageID, Offset: out.Offset}
	}
	typo := post(chat.Post{Text: "with a tpyo"})
	correct(correct(typo, 0, chat.Post{Text: "with a typo"}), typo.MessageID, chat.Post{Text: "without a typo"})
	correct(post(chat.Post{Text: "withdrawn"}), 0, chat.Post{})
	do(&chat.RemoveMessages{Room: lobby, Messages: []event.MessageRef{correct(post(chat.Post{Text: "a secret too"}), 0, chat.Post{Text: "a secret again"})}})
	do(&chat.RemoveMessages{Room: lobby, Messages: []event.MessageRef{correct(post(chat.Post{Text: "not so secret"}), 0, chat.Post{})}, Replace: true, Text: "replaced"})
	do(&chat.RemoveMessages{Room: lobby, Messages: []event.MessageRef{gone}})
	do(&chat.RemoveMessages{Room: lobby, Messages: []event.MessageRef{story}, Replace: true, Text: "nothing to see"})
	for i := range messages {
		post(chat.Post{Text: fmt.Sprint("message ", i)})
	}
}

// export returns the lines of an export file.
func export(t *testing.T, p *admintest.Pool, sel exporter.Selection) (lines []string) {
	t.Helper()
	err := exporter.Export(t.Context(), p.State(), p.History, sel, func(line []byte) error {
		lines = append(lines, string(line))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// file returns an export file with some lines.
func file(lines []string) *bytes.Reader {
	return bytes.NewReader([]byte(strings.Join(lines, "\n") + "\n"))
}

func target(p *admintest.Pool) importer.Target {
	return importer.Target{State: p.State, Scratch: p.Scratch, Origin: boss, History: p.History, Timeline: p.Timeline,
		Now: p.Now, NewID: p.NewID,
		Log: p.Log, Index: p.Index,
		Submit: func(ctx context.Context, _ string, c chat.Command) (chat.Outcome, error) {
			return p.Submit(ctx, chat.Request{Origin: boss, Command: c})
		}}
}

func load(t *testing.T, p *admintest.Pool, f *bytes.Reader, dry bool) (exportformat.Result, error) {
	t.Helper()
	return importer.Import(t.Context(), f, target(p), dry, func(string, int) {})
}

// later returns an empty pool whose clock is after that of the exported one.
func later(t *testing.T) *admintest.Pool {
	p := admintest.New(t, "")
	p.Advance(24 * time.Hour)
	return p
}

// content returns the rows without the first and last one, and without the creators and creation times of rooms, which
// differ between pools.
func content(t *testing.T, lines []string) (out []string) {
	t.Helper()
	for _, l := range lines[1 : len(lines)-1] {
		var r exportformat.Room
		if strings.HasPrefix(l, `{"row":"room"`) {
			if err := json.Unmarshal([]byte(l), &r); err != nil {
				t.Fatal(err)
			}
			r.CreatedAt, r.CreatedBy = "", ""
			b, err := json.Marshal(r)
			if err != nil {
				t.Fatal(err)
			}
			l = string(b)
		}
		out = append(out, l)
	}
	return out
}

// An import into an empty pool, exported again, gives the same bytes. A second import changes nothing.
func TestRoundTrip(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 600) // more than a page
	from.Must(t, boss, &chat.RemoveUser{User: "sip:dave@contoso.test"})
	tighten(t, from)
	lines := export(t, from, exporter.Selection{})
	seen := map[string]bool{}
	for _, l := range lines {
		var row struct{ Row string }
		if err := json.Unmarshal([]byte(l), &row); err != nil {
			t.Fatal(err)
		}
		seen[row.Row] = true
	}
	for _, kind := range exportformat.Kinds() {
		if !seen[kind] && kind != exportformat.RowFile {
			t.Errorf("the archive has no row of kind %s", kind)
		}
	}
	if text := strings.Join(lines, "\n"); strings.Contains(text, "secret") && strings.Contains(text, "a secret") || strings.Contains(text, "ha1") {
		t.Error("the archive has what was removed, or a password")
	}
	if again := export(t, from, exporter.Selection{}); !slices.Equal(lines, again) {
		t.Error("exported twice, it is not the same")
	}

	to := later(t)
	dry, err := load(t, to, file(lines), true)
	if err != nil {
		t.Fatal(err)
	}
	before := to.Log.Head()
	if !dry.DryRun || dry.Rows != len(lines)-2 || dry.Source != admintest.Domain || dry.AsOf != from.State().Offset() || to.State().Offset() != 2 {
		t.Errorf("%+v; the pool is at event %d", dry, to.State().Offset())
	}
	res, err := load(t, to, file(lines), false)
	if err != nil {
		t.Fatal(err)
	}
	after := to.Log.Head()
	if res.Events != dry.Events || after.Offset-before.Offset != event.Offset(dry.Events) || res.Offset != after.Offset {
		t.Errorf("a dry run says %d events, the import %d, up to %d; the log grew from %d to %d", dry.Events, res.Events, res.Offset, before.Offset, after.Offset)
	}
	got := export(t, to, exporter.Selection{})
	differ(t, content(t, got), content(t, lines))
	sameRights(t, from.State(), to.State())
	if notes := fmt.Sprint(res.Notes); notes != fmt.Sprint(dry.Notes) || !strings.Contains(notes, "has no effect") ||
		!strings.Contains(notes, "turns the history off") {
		t.Errorf("the import notes %v, and its preview %v", res.Notes, dry.Notes)
	}
	for _, p := range []*admintest.Pool{from, to} { // users see the same in both pools
		lobby, _ := p.State().RoomByName("Lobby")
		list, err := p.History(t.Context(), lobby.ID, 1, 20)
		if err != nil {
			t.Fatal(err)
		}
		var seen []string
		for _, m := range history.Current(list) {
			seen = append(seen, m.Text)
		}
		if text := strings.Join(seen, "|"); !strings.Contains(text, "|nothing to see|without a typo||replaced|message 0") {
			t.Errorf("users see %s", text)
		}
	}

	again, err := load(t, to, file(lines), false)
	if err != nil || again.Events != 0 || to.Log.Head() != after {
		t.Errorf("imported again: %+v, %v", again, err)
	}
	// It can also be imported into the original pool, which has everything already.
	head := from.Log.Head()
	from.Advance(48 * time.Hour)
	if res, err := load(t, from, file(got), false); err != nil || from.Log.Head() != head {
		t.Errorf("back where it came from: %+v, %v, the log grew from %d to %d", res, err, head.Offset, from.Log.Head().Offset)
	}
}

func TestNotesStayNotesInTheNextPool(t *testing.T) {
	from, to := admintest.New(t, ""), later(t)
	town(t, from, 0)
	talk := event.CategoryInfo{Name: "Talk", Allowed: []event.Principal{"*"}, Direct: true, ChatHistory: true}
	from.Must(t, boss, &chat.CreateCategory{Info: talk})
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "a", Node: "n1", Incarnation: 1}
	notes := &chat.OpenDirect{Notes: true}
	id := from.Must(t, alice, notes).Result.Room
	from.Must(t, alice, &chat.Join{Rooms: []event.RoomID{id}})
	from.Must(t, alice, &chat.Post{Room: id, Text: "call the bank"})
	if _, err := load(t, to, file(export(t, from, exporter.Selection{})), false); err != nil {
		t.Fatal(err)
	}
	r, _ := to.State().Room(to.Must(t, alice, notes).Result.Room)
	if r.ID != id || r.Info.Name != "Direct: alice@contoso.test" || r.LastMessage != 1 {
		t.Errorf("her notes are %+v", r)
	}
}

// A direct conversation is one in the next pool too.
func TestDirectConversation(t *testing.T) {
	from, to := admintest.New(t, ""), later(t)
	town(t, from, 0)
	from.Must(t, boss, &chat.CreateCategory{Info: event.CategoryInfo{Name: "Talk", Allowed: []event.Principal{"*"}, Direct: true}})
	alice, bob := chat.Origin{By: "sip:alice@contoso.test", Node: "n1"}, &chat.OpenDirect{With: []event.Principal{"sip:bob@contoso.test"}}
	id := from.Must(t, alice, bob).Result.Room
	if _, err := load(t, to, file(export(t, from, exporter.Selection{})), false); err != nil {
		t.Fatal(err)
	}
	if r, _ := to.State().Room(to.Must(t, alice, bob).Result.Room); r.ID != id || r.Info.Name != "Direct: alice@contoso.test + bob@contoso.test" {
		t.Errorf("the same people get %+v", r)
	}

	from.Advance(time.Second)
	bobsID, next := from.State().People().ID(bob.With[0]), later(t)
	from.Must(t, boss, &chat.RemoveUser{User: bob.With[0]})
	if _, err := load(t, next, file(export(t, from, exporter.Selection{})), false); err != nil {
		t.Fatal(err)
	}
	if s := next.State(); !s.Holds().KnowsParty(id, s.People().Tenures(bobsID)) {
		t.Errorf("without an account and a message, bob is not among the parties %v", s.Holds().Parties(id))
	}

	lacking, lines := later(t), export(t, from, exporter.Selection{})
	asRelease04 := target(lacking)
	asRelease04.Submit = func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error) {
		if create, ok := c.(*chat.CreateRoom); ok {
			c = &chat.CreateRoom{ID: create.ID, Info: create.Info, Access: create.Access}
		}
		return target(lacking).Submit(ctx, step, c)
	}
	if _, err := importer.Import(t.Context(), file(lines), asRelease04, false, func(string, int) {}); err != nil {
		t.Fatal(err)
	}
	for pool, want := range map[*admintest.Pool]bool{next: false, lacking: true} {
		result, err := load(t, pool, file(lines), false)
		if err != nil || strings.Contains(fmt.Sprint(result), "former members who") != want {
			t.Errorf("import into an existing room: %+v, %v; want a warning: %v", result, err, want)
		}
	}
}

// An import keeps the properties that a file of an earlier version does not have.
func TestMissingProperties(t *testing.T) {
	p := admintest.New(t, "")
	town(t, p, 0)
	g, _ := p.State().CategoryByName("Wall")
	g.Info.RetentionDays, g.Info.ArchiveLag, g.Info.NoCorrections = 30, 60e9, true
	p.Must(t, boss, &chat.ChangeCategory{ID: g.ID, Info: g.Info})
	old := rewrite(t, export(t, p, exporter.Selection{}), func(row map[string]any) {
		delete(row, "topic")
		delete(row, "retention_days")
		delete(row, "corrections")
	})
	if res, err := load(t, p, old, false); err != nil || res.Events != 0 {
		t.Errorf("%+v, %v", res, err)
	}
}

func differ(t *testing.T, got, want []string) {
	t.Helper()
	for i := range max(len(got), len(want)) {
		g, w := "nothing", "nothing"
		if i < len(got) {
			g = got[i]
		}
		if i < len(want) {
			w = want[i]
		}
		if g != w {
			t.Fatalf("row %d:\ngot  %s\nwant %s", i+2, g, w)
		}
	}
}

// Each level has its kinds of rows, and together they have all.
func TestLevels(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 150)
	tighten(t, from)
	to := later(t)
	var rows int
	levels := []exportformat.Level{
		exportformat.Users, exportformat.Categories, exportformat.RoomDirectory, exportformat.Content,
	}
	for _, level := range levels {
		lines := export(t, from, exporter.Selection{Level: level})
		rows += len(lines) - 2
		if _, err := load(t, to, file(lines), false); err != nil {
			t.Errorf("level %s: %v", level, err)
		}
	}
	var without []string // policies and others are in no level
	for _, l := range content(t, export(t, from, exporter.Selection{})) {
		if !strings.HasPrefix(l, `{"row":"policy"`) && !strings.HasPrefix(l, `{"row":"grant"`) && !strings.HasPrefix(l, `{"row":"configuration"`) &&
			!strings.HasPrefix(l, `{"row":"compliance"`) && !strings.HasPrefix(l, `{"row":"endpoint"`) &&
			!strings.HasPrefix(l, `{"row":"notice"`) {
			without = append(without, l)
		}
	}
	if rows != len(without) {
		t.Errorf("%d rows in the levels, %d in all that have one", rows, len(without))
	}
	differ(t, content(t, export(t, to, exporter.Selection{})), without)

	c, _ := from.State().CategoryByName("Wall")
	scoped := exporter.Selection{Level: exportformat.RoomDirectory, Scope: []event.CategoryID{c.ID}}
	for _, l := range content(t, export(t, from, scoped)) {
		if strings.Contains(l, "Lobby") {
			t.Errorf("outside the scope: %s", l)
		}
	}
	all := len(export(t, from, exporter.Selection{Level: exportformat.Content}))
	recent := exporter.Selection{Level: exportformat.Content, Since: from.Now() - 100e9}
	if n := len(export(t, from, recent)); n >= all || n < 90 {
		t.Errorf("since 100 s ago: %d of %d rows", n, all)
	}
}

// A file that is incomplete or changed anywhere is refused, and nothing changes.
func TestDamage(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 10)
	whole := []byte(strings.Join(export(t, from, exporter.Selection{}), "\n") + "\n")
	to := later(t)
	head, hash := to.Log.Head(), to.State().Hash()
	refused := func(what string, b []byte) {
		t.Helper()
		for _, dry := range []bool{true, false} {
			var f *chat.Refusal
			if _, err := load(t, to, bytes.NewReader(b), dry); !errors.As(err, &f) {
				t.Errorf("%s: %v", what, err)
			}
		}
		if to.Log.Head() != head || to.State().Hash() != hash {
			t.Fatalf("%s: the pool has changed", what)
		}
	}
	refused("nothing", nil)
	refused("no archive", []byte("kind,address\nuser,zoe\n"))
	refused("another version", bytes.Replace(whole, []byte(`"version":1`), []byte(`"version":2`), 1))
	refused("twice", append(bytes.Clone(whole), whole...))
	refused("cut in the last row", whole[:len(whole)-2])
	refused("a row after the last one", append(bytes.Clone(whole), `{"row":"user"}`...))
	for _, as := range [][]byte{whole[:len(whole)-1], append(bytes.Clone(whole), "\r\n \n"...)} { // as editors save it
		if _, err := load(t, later(t), bytes.NewReader(as), false); err != nil {
			t.Error(err)
		}
	}
	lines := bytes.SplitAfter(whole, []byte("\n"))
	for i := 1; i < len(lines)-1; i += 4 {
		refused(fmt.Sprintf("cut after line %d", i), bytes.Join(lines[:i], nil))
		refused(fmt.Sprintf("without line %d", i+1), bytes.Join(slices.Delete(slices.Clone(lines), i, i+1), nil))
		if i > 1 {
			swapped := slices.Clone(lines)
			swapped[i-1], swapped[i] = swapped[i], swapped[i-1]
			refused(fmt.Sprintf("lines %d and %d exchanged", i, i+1), bytes.Join(swapped, nil))
		}
	}
	for at := 7; at < len(whole)-1; at += len(whole) / 40 { // a cut of the last line end is accepted
		refused(fmt.Sprintf("cut at byte %d", at), whole[:at])
		flipped := bytes.Clone(whole)
		flipped[at] ^= 2
		refused(fmt.Sprintf("a bit of byte %d", at), flipped)
	}
}

// rewrite changes rows and writes a new last row, as an editor of the file would.
func rewrite(t *testing.T, lines []string, change func(row map[string]any)) *bytes.Reader {
	t.Helper()
	var out []string
	w := exportformat.NewWriter(func(line []byte) error {
		out = append(out, string(line))
		return nil
	})
	for _, l := range lines[:len(lines)-1] {
		d := json.NewDecoder(strings.NewReader(l))
		d.UseNumber()
		row := map[string]any{}
		if err := d.Decode(&row); err != nil {
			t.Fatal(err)
		}
		change(row)
		if err := exportformat.PutKind(w, row["row"].(string), row); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.End(); err != nil {
		t.Fatal(err)
	}
	return file(out)
}

// All bad rows are reported with their line, and nothing changes.
func TestBadRows(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 600)
	lines := export(t, from, exporter.Selection{})
	line := func(part string) uint32 {
		i := slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, part) })
		if i < 0 {
			t.Fatalf("no row with %s", part)
		}
		return uint32(i + 1)
	}
	want := []uint32{line(`"user":"sip:bob@contoso.test"`), line(`"scope":"pool:contoso.test"`), line(`"name":"Wiki"`), line(`"name":"Stage"`), line(`"text":"message 3"`), line(`"text":"message 599"`)}
	bad := rewrite(t, lines, func(row map[string]any) {
		switch {
		case row["user"] == "sip:bob@contoso.test" && row["row"] == "user":
			row["email"] = "two\nlines"
		case row["scope"] == "pool:contoso.test" && row["row"] == "configuration":
			row["default_chat_history"] = 501
		case row["name"] == "Wiki":
			row["url"] = "ftp://x"
		case row["name"] == "Stage":
			row["members"] = []string{"dave"} // which is no principal
			row["managers"], row["presenters"] = []string{}, []string{}
		case row["text"] == "message 3":
			row["author"] = "nobody"
		case row["text"] == "message 599":
			row["message_id"] = 0
		}
	})
	to := later(t)
	head, hash := to.Log.Head(), to.State().Hash()
	for _, dry := range []bool{true, false} {
		_, err := load(t, to, bad, dry)
		var f *chat.Refusal
		if !errors.As(err, &f) {
			t.Fatalf("%v", err)
		}
		var got []uint32
		for _, r := range f.Rows {
			got = append(got, r.Line)
		}
		if !slices.Equal(got, want) || !strings.Contains(f.Text, "nothing was changed") {
			t.Errorf("bad rows %v, want %v: %v", got, want, f.Rows)
		}
		if to.Log.Head() != head || to.State().Hash() != hash {
			t.Error("the pool has changed")
		}
		if _, err := bad.Seek(0, 0); err != nil {
			t.Fatal(err)
		}
	}
}

// A group of the importing pool is not overwritten by one with the same name, because its members may enter rooms.
func TestGroupOfTheSameName(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 1)
	to := later(t)
	to.Must(t, boss, &chat.CreateGroup{Info: event.GroupInfo{Name: "desk"}})
	head := to.Log.Head()
	_, err := load(t, to, file(export(t, from, exporter.Selection{})), false)
	var f *chat.Refusal
	if !errors.As(err, &f) || to.Log.Head() != head {
		t.Fatalf("%v, %d events", err, to.Log.Head().Offset-head.Offset)
	}
	// The group that it is in, its policy, and the room that it may enter, depend on it.
	summary := chat.RowFault{Line: 9, Text: "3 rows from here on cannot be checked without line 8, which is refused"}
	if !strings.Contains(f.Rows[0].Text, `another group, with the id `) || !strings.HasPrefix(f.Text, "1 of ") ||
		f.Rows[0].Line != 8 || !slices.Equal(f.Rows[1:], []chat.RowFault{summary}) {
		t.Errorf("%s: %+v", f.Text, f.Rows)
	}
}

// A repeated long import changes nothing, even if a group has both a list of members and users who join it in their own rows.
func TestDirectoryRepeated(t *testing.T) {
	rows := []chat.ImportRow{
		{Kind: bulk.KindGroup, Name: "Traders", Members: []string{"u1@contoso.test"}, Has: bulk.HasMembers},
		{Kind: bulk.KindGroup, Name: "Desk", MemberOf: []string{"traders"}},
		{Kind: bulk.KindGroup, Name: "Others"},
	}
	for i := range 5001 {
		r := chat.ImportRow{Kind: bulk.KindUser, Address: fmt.Sprintf("u%d@contoso.test", i)}
		if i == 2 {
			r.MemberOf = []string{"Traders", "Others"}
		}
		rows = append(rows, r)
	}
	for i := range rows {
		rows[i].Line = uint32(i + 2)
	}
	p := admintest.New(t, "")
	for _, want := range []int{5001 + 3 + 2, 0} {
		head := p.Log.Head().Offset
		for _, step := range importer.Directory(rows) {
			p.Must(t, boss, step)
		}
		if got := int(p.Log.Head().Offset - head); got != want {
			t.Errorf("%d events, want %d", got, want)
		}
	}
	g := p.State().Directory().GroupByName("Traders")
	for _, who := range []event.Principal{"sip:u1@contoso.test", "sip:u2@contoso.test", event.GroupPrincipal(p.State().Directory().GroupByName("Desk").ID)} {
		if !slices.Contains(slices.Collect(p.State().Directory().Members(event.GroupPrincipal(g.ID))), who) {
			t.Errorf("%s is not in it", who)
		}
	}
}

// An interrupted import is finished by repeating it.
func TestBrokenOff(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 10)
	lines := export(t, from, exporter.Selection{})
	for _, after := range []int{0, 1, 5, 9, 14, 17} {
		to := later(t)
		n := 0
		to.BeforeSubmit = func(chat.Request) error {
			if n++; n > after {
				return chat.Refuse(chat.CodeUnavailable, "no leader")
			}
			return nil
		}
		tg := target(to)
		submit := tg.Submit
		slots := make(chan struct{}, 1) // one at a time, so that n is the number of finished ones
		tg.Submit = func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error) {
			slots <- struct{}{}
			defer func() { <-slots }()
			return submit(ctx, step, c)
		}
		quiet := func(string, int) {}
		if _, err := importer.Import(t.Context(), file(lines), tg, false, quiet); !errors.Is(err, chat.ErrUnavailable) {
			t.Fatalf("broken off after %d commands: %v", after, err)
		}
		to.BeforeSubmit = nil
		if _, err := load(t, to, file(lines), false); err != nil {
			t.Fatalf("repeated after %d commands: %v", after, err)
		}
		differ(t, content(t, export(t, to, exporter.Selection{})), content(t, lines))
	}
}

func TestImportThatStopsNamesTheRoom(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 10)
	lines := export(t, from, exporter.Selection{})
	for _, failure := range []error{chat.Refuse(chat.CodeUnavailable, "no leader"), errors.New("the disk is full")} {
		to := later(t)
		failing := target(to)
		submit := failing.Submit
		room, _ := from.State().RoomByName("Lobby")
		failing.Submit = func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error) {
			if messages, ok := c.(*chat.ImportMessages); ok && messages.Room == room.ID {
				return chat.Outcome{}, failure
			}
			return submit(ctx, step, c)
		}
		_, err := importer.Import(t.Context(), file(lines), failing, false, func(string, int) {})
		if !strings.Contains(fmt.Sprint(err), `room "Lobby": `) {
			t.Errorf("%v becomes %v", failure, err)
		}
	}
}

// An interrupted import is finished by repeating it, also if the pool remembers its commands, and no command is wrongly
// taken for a duplicate.
func TestRepeatedAfterBreak(t *testing.T) {
	suite.SlowWithRace(t)
	from := admintest.New(t, "")
	town(t, from, 3*chat.MaxImportMessages)
	lines := export(t, from, exporter.Selection{})
	for _, whole := range []int{12, 18, 19} { // commands that take effect before it is interrupted
		to := later(t)
		var left atomic.Int64 // several rooms are submitted at a time
		left.Store(int64(whole))
		keyed := target(to)
		keyed.Submit = func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error) {
			if left.Add(-1) < 0 {
				return chat.Outcome{}, chat.Refuse(chat.CodeUnavailable, "no leader")
			}
			o := boss
			sum := sha256.Sum256([]byte(step))
			copy(o.ID[:], sum[:])
			return to.Submit(ctx, chat.Request{Origin: o, Command: c})
		}
		quiet := func(string, int) {}
		if _, err := importer.Import(t.Context(), file(lines), keyed, false, quiet); err == nil {
			t.Fatalf("%d commands are all there is", whole)
		}
		left.Store(1 << 20)
		if _, err := importer.Import(t.Context(), file(lines), keyed, false, quiet); err != nil {
			t.Fatal(err)
		}
		t.Logf("broken off after %d, finished with %d more", whole, 1<<20-left.Load())
		differ(t, content(t, export(t, to, exporter.Selection{})), content(t, lines))
	}
}

// The rows that depend on a refused row do not bury the cause.
func TestDependentRowsAreSummed(t *testing.T) {
	for name, damage := range map[string]func(row map[string]any, field string){
		"too long":      func(row map[string]any, field string) { row[field] = strings.Repeat("x", 5000) },
		"wrong type":    func(row map[string]any, field string) { row[field] = 7 },
		"unknown field": func(row map[string]any, _ string) { row["colour"] = "red" },
	} {
		t.Run(name, func(t *testing.T) { checkDependentRows(t, damage) })
	}
}

func checkDependentRows(t *testing.T, damage func(row map[string]any, field string)) {
	t.Helper()
	from := admintest.New(t, "")
	town(t, from, 30)
	lines := export(t, from, exporter.Selection{})
	for kind, field := range map[string]string{"ou": "name", "user": "email", "group": "name", "policy": "description",
		"add_in": "name", "category": "name", "room": "name"} {
		broken := 0
		bad := rewrite(t, lines, func(row map[string]any) {
			if row["row"] == kind {
				damage(row, field)
				broken++
			}
		})
		_, err := load(t, later(t), bad, true)
		if err == nil {
			t.Fatalf("%s: accepted", kind)
		}
		summaries := 0
		for _, row := range chat.AsRefusal(err).Rows {
			if strings.Contains(row.Text, "cannot be checked without line") {
				summaries++
			} else if !strings.HasPrefix(lines[row.Line-1], `{"row":"`+kind+`"`) {
				t.Errorf("%s: a dependent row is listed: %+v", kind, row)
			}
		}
		if summaries == 0 || summaries > broken {
			t.Errorf("%s: %d summaries for %d refused rows", kind, summaries, broken)
		}
	}
}

// Rows that are listed as one have one summary of their dependent rows, which cites the listed line.
func TestFaultsAlikeShareASummary(t *testing.T) {
	from := admintest.New(t, "")
	const count = 20
	for i := range count {
		user := address(fmt.Sprint("user", i))
		from.Must(t, boss, &chat.CreateUser{User: user, Info: event.UserInfo{Enabled: true}})
		from.Must(t, boss, &chat.ImportDirectory{Rows: []chat.ImportRow{
			{Line: 1, Kind: bulk.KindGroup, Name: fmt.Sprint("Group ", i)},
		}})
	}
	groups := 0
	bad := rewrite(t, export(t, from, exporter.Selection{}), func(row map[string]any) {
		if user, _ := row["user"].(string); row["row"] == "user" && strings.HasPrefix(user, "sip:user") {
			row["colour"] = "red"
		}
		if row["row"] == "group" {
			row["members"] = []event.Principal{address(fmt.Sprint("user", groups))}
			groups++
		}
	})
	_, err := load(t, later(t), bad, true)
	if err == nil {
		t.Fatal("accepted")
	}
	rows := chat.AsRefusal(err).Rows
	want := fmt.Sprintf("%d rows from here on cannot be checked without line %d "+
		"and the later lines with the same fault", count, rows[0].Line)
	if len(rows) != 2 || rows[1].Text != want {
		t.Errorf("%v", rows)
	}
}

// Many rows with the same fault are listed once.
func TestFaultsAlikeAreSummed(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 30)
	bad := rewrite(t, export(t, from, exporter.Selection{}), func(row map[string]any) {
		if row["row"] == "message" {
			row["posted_at"] = "never"
		}
	})
	_, err := load(t, later(t), bad, true)
	var f *chat.Refusal
	if !errors.As(err, &f) {
		t.Fatal(err)
	}
	if len(f.Rows) > 15 || !slices.ContainsFunc(f.Rows, func(r chat.RowFault) bool { return strings.HasSuffix(r.Text, " later lines)") }) {
		t.Errorf("%v", f.Rows)
	}
}
