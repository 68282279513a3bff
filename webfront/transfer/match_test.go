package transfer_test

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/export/exportformat"
	"parley/internal/export/importids"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/transfer/exporter"
	"parley/webfront/transfer/importer"
)

func directoryID(n int) event.UserID {
	return event.UserID(fmt.Sprintf("d0000000-0000-4000-8000-%012d", n))
}

// firm is a pool that somebody moves into.
type firm struct {
	*admintest.Pool
	t *testing.T
}

func newFirm(t *testing.T) firm { return firm{admintest.New(t, ""), t} }

func (f firm) do(c chat.Command) {
	f.t.Helper()
	f.Advance(time.Second)
	f.Must(f.t, boss, c)
	f.Advance(time.Second)
}

func (f firm) hire(at, name string, id event.UserID) {
	f.t.Helper()
	f.do(&chat.CreateUser{User: address(at), Info: event.UserInfo{ID: id, DisplayName: name, Enabled: true}})
}

func (f firm) rename(from, to string) {
	f.t.Helper()
	u, _ := f.State().User(address(from))
	f.do(&chat.ChangeUser{User: u.URI, To: address(to), Info: u.Info})
}

func by(author string, n int) *exportformat.Message {
	m := oldMessage(n)
	m.Author = address(author)
	return m
}

// wrote returns the row of somebody in the source, with the time of a message.
func wrote(m *exportformat.Message, name string, id event.UserID, enabled bool) *exportformat.User {
	return &exportformat.User{User: m.Author, DisplayName: name, ID: id, Enabled: enabled, FirstPosted: m.PostedAt,
		LastPosted: m.PostedAt}
}

func left(m *exportformat.Message, name string, id event.UserID) *exportformat.FormerAddress {
	return &exportformat.FormerAddress{User: m.Author, Until: m.PostedAt, DisplayName: name, ID: id}
}

// bring imports people and messages into a secret room, whose members are the enabled people. A second import must change nothing.
func (f firm) bring(rows ...any) (exportformat.Result, error) {
	f.t.Helper()
	room := &exportformat.Room{ID: oldRoom, Name: "Desk", Category: oldCategory, Type: event.RoomNormal,
		Privacy: event.PrivacySecret, Invitations: event.InvitationsInherit}
	var users, formers, messages []any
	for _, row := range rows {
		switch v := row.(type) {
		case *exportformat.User:
			if users = append(users, v); v.Enabled {
				room.Members = append(room.Members, v.User)
			}
		case *exportformat.FormerAddress:
			formers = append(formers, v)
		default:
			messages = append(messages, v)
		}
	}
	category := &exportformat.Category{ID: oldCategory, Name: "Old", Allowed: []event.Principal{"*"}, ChatHistory: true}
	rows = slices.Concat(users, formers, []any{category, room}, messages)
	to := target(f.Pool)
	to.Overwrite = true
	res, err := importer.Import(f.t.Context(), converted(f.t, rows...), to, false, func(string, int) {})
	if err == nil {
		f.Advance(time.Second)
		again, err := importer.Import(f.t.Context(), converted(f.t, rows...), to, false, func(string, int) {})
		if err != nil || again.Events != 0 {
			f.t.Errorf("the second import: %+v, %v", again, err)
		}
	}
	return res, err
}

func (f firm) must(rows ...any) exportformat.Result {
	f.t.Helper()
	res, err := f.bring(rows...)
	if err != nil {
		f.t.Fatal(err)
	}
	return res
}

// authors returns the names of the room's authors, and checks that questions by person find each message for its author alone.
func (f firm) authors() (names []string) {
	f.t.Helper()
	all, err := f.History(f.t.Context(), oldRoom, 1, 1000)
	if err != nil {
		f.t.Fatal(err)
	}
	s := f.State()
	for _, m := range all {
		now, name := s.Author(m.By, m.At)
		if names = append(names, name); !s.People().Find(now).Has(m.By, m.At) {
			f.t.Errorf("a question about %s misses message %d under %s", now, m.ID, m.By)
		}
		for u := range s.Users() {
			if u.URI != now && s.People().Find(u.URI).Has(m.By, m.At) {
				f.t.Errorf("a question about %s finds message %d of %s", u.URI, m.ID, now)
			}
		}
	}
	return names
}

func (f firm) members() (names []string) {
	for a := range f.State().Access(oldRoom) {
		u, _ := f.State().User(a.Principal)
		names = append(names, u.Info.DisplayName)
	}
	slices.Sort(names)
	return names
}

func (f firm) held() (ids []uint64) {
	all, _ := f.History(f.t.Context(), oldRoom, 1, 1000)
	for _, m := range all {
		if slices.ContainsFunc(f.State().Holds().KeepsOf(oldRoom, oldCategory), func(k event.Keep) bool { return k.Covers(m.Offset, m.By, m.At) }) {
			ids = append(ids, m.IDInFile())
		}
	}
	return ids
}

func tells(res exportformat.Result, reason, name string) bool {
	return slices.ContainsFunc(res.Notes, func(n exportformat.Note) bool {
		return strings.Contains(n.Reason, reason) && strings.Contains(strings.Join(n.Examples, ";"), name)
	})
}

// People with ids take and swap addresses, in the source and in the pool, each on its own. Whatever the pieces are, each message comes
// in once and by its author, roles go to the person, and what was removed stays so.
func TestPiecesWithRenames(t *testing.T) {
	const people, messages = 4, 12
	for seed := range uint64(30) {
		rng, f := rand.New(rand.NewPCG(seed, 2)), newFirm(t)
		name := func(n int) string { return fmt.Sprint("Person ", n) }
		for n := range rng.IntN(people + 1) {
			f.hire(fmt.Sprint("a", n), name(n), directoryID(n))
		}
		var want []string
		seen := map[int]bool{}
		for range 5 {
			if u, ok := f.State().UserByID(directoryID(rng.IntN(people))); ok {
				if to := address(fmt.Sprint("a", rng.IntN(people+2))); f.State().People().ID(to) == "" {
					f.do(&chat.ChangeUser{User: u.URI, To: to, Info: u.Info})
				}
			}
			at, gone := rng.Perm(people+2), rng.IntN(people+2)
			var rows []any
			var members []string
			last := map[int]*exportformat.Message{}
			for i := rng.IntN(messages) + 1; i <= messages && rng.IntN(8) > 0; i++ {
				last[i%people] = by(fmt.Sprint("a", at[i%people]), i)
				if rows = append(rows, last[i%people]); !seen[i] {
					seen[i], want = true, append(want, name(i%people))
				}
			}
			for n := range people {
				_, has := f.State().UserByID(directoryID(n))
				switch {
				case n != gone:
					if has || f.State().People().Name(directoryID(n)) == "" {
						members = append(members, name(n))
					}
					rows = append(rows, &exportformat.User{User: address(fmt.Sprint("a", at[n])), ID: directoryID(n),
						DisplayName: name(n), Enabled: true})
				case last[n] != nil:
					rows = append(rows, left(last[n], name(n), directoryID(n)))
				}
			}
			res := f.must(rows...)
			if got := f.authors(); !slices.Equal(got, want) || !slices.Equal(f.members(), members) || tells(res, "another author", "") {
				t.Fatalf("seed %d: authors %q, want %q; members %q, want %q; %+v", seed, got, want, f.members(), members, res.Notes)
			}
			if all, _ := f.History(t.Context(), oldRoom, 1, 1000); len(all) > 0 && rng.IntN(3) == 0 {
				f.do(&chat.RemoveMessages{Room: oldRoom, Messages: []event.MessageRef{{MessageID: all[0].ID, Offset: all[0].Offset}}})
				want = want[1:]
			} else if !res.Rooms[0].Equal && !tells(res, "removed by an administrator", "") {
				t.Fatalf("seed %d: %+v", seed, res.Rooms)
			}
		}
		// The pool's export tells another pool the same, and changes nothing here.
		lines, other := export(t, f.Pool, exporter.Selection{}), firm{later(t), t}
		for _, to := range []firm{f, other} {
			res, err := load(t, to.Pool, file(lines), false)
			if got := to.authors(); err != nil || !slices.Equal(got, want) || !res.Rooms[0].Equal || to == f && res.Added != 0 {
				t.Fatalf("seed %d, the export: authors %q, want %q; %+v, %v", seed, got, want, res, err)
			}
		}
	}
}

// Somebody whom a source has deactivated takes nothing from the account with that address, in either order.
func TestLeaversTakeNothing(t *testing.T) {
	own, theirs := by("tom", 1), by("tom", 2)
	for name, want := range map[string][]uint64{"Berg, Tom": {1, 2}, "Tom Other": {1}} {
		for _, order := range [][]int{{0, 1}, {1, 0}} {
			for _, directoryFirst := range []bool{true, false} {
				f := newFirm(t)
				if directoryFirst {
					f.hire("tom", "Tom Berg", directoryID(1))
				}
				for _, i := range order {
					res := f.must([][]any{{wrote(own, "Tom Berg", directoryID(1), true), own}, {left(theirs, name, event.MakeUserID("U1")), theirs}}[i]...)
					if warned := tells(res, "a person of its own", name); warned != (i == 1 && len(want) == 1 && (directoryFirst || order[1] == 1)) {
						t.Errorf("%s, %v, directory first %t: %+v", name, order, directoryFirst, res.Notes)
					}
				}
				f.do(&chat.SetHold{Hold: "h", Info: event.HoldInfo{Authors: []event.Principal{own.Author}, AsOf: f.Now()}})
				if held := slices.Sorted(slices.Values(f.held())); !slices.Equal(held, want) || !slices.Contains(f.authors(), "Tom Berg") {
					t.Errorf("%s, %v, directory first %t: held %v, authors %q", name, order, directoryFirst, held, f.authors())
				}
			}
		}
	}
}

// A hold on an address that no account has keeps the messages of all who had it.
func TestHoldOnTwoLeavers(t *testing.T) {
	f, first, second := newFirm(t), by("pat", 2), by("pat", 1)
	f.do(&chat.SetHold{Hold: "h", Info: event.HoldInfo{Authors: []event.Principal{first.Author}, AsOf: f.Now()}})
	f.must(left(first, "Pat One", directoryID(1)), first)
	f.must(left(second, "Pat Two", directoryID(2)), second)
	if !slices.Equal(f.authors(), []string{"Pat One", "Pat Two"}) || len(f.held()) != 2 {
		t.Errorf("authors %q, held %v", f.authors(), f.held())
	}
}

// Who somebody is whose id the pool does not know.
func TestPeopleWithoutIDs(t *testing.T) {
	slack, old := event.MakeUserID("U1"), by("pat", 1)
	renamed := func(f firm) { f.hire("pat", "Pat Lund", directoryID(1)); f.rename("pat", "pat.lund") }
	reused := func(f firm) { renamed(f); f.hire("pat", "Patricia New", directoryID(2)) }
	present := func(f firm) { f.hire("pat", "Pat Lund", directoryID(1)) }
	given := func(u *exportformat.User) *exportformat.User { u.Given = true; return u }
	for _, c := range []struct {
		name                 string
		pool                 func(firm)
		recent               bool // the message is newer than what happened in the pool
		row                  *exportformat.User
		author, member, note string
	}{
		{"renamed here", renamed, false, wrote(old, "Pat Berg", slack, true), "Pat Lund", "Pat Lund", "at the time"},
		{"reused here", reused, false, wrote(old, "Pat Berg", slack, true), "Pat Lund", "Pat Lund", "at the time"},
		{"the source keeps the old address", reused, true, wrote(old, "Lund, Pat", slack, true), "Pat Lund", "Pat Lund", "another address"},
		{"the new owner, with older messages", reused, false, wrote(old, "Patricia New", slack, true), "Patricia New", "Patricia New", "a parked one"},
		{"nothing tells", reused, true, wrote(old, "P. B.", slack, true), "", "", "cannot tell who sip:pat@contoso.test"},
		{"nothing tells, without a new owner", renamed, true, wrote(old, "P. B.", slack, true), "", "", string(directoryID(1))},
		{"the operator tells", reused, true, given(wrote(old, "P. B.", directoryID(2), true)), "Patricia New", "Patricia New", ""},
		{"the operator mistypes", reused, true, given(wrote(old, "P. B.", directoryID(3), true)), "", "", "nobody in the pool"},
		{"another name", present, false, wrote(old, "Bob", slack, true), "Pat Lund", "Pat Lund", "has another name"},
		{"removed here", func(f firm) { present(f); f.do(&chat.RemoveUser{User: old.Author}) }, false, wrote(old, "Pat Lund", slack, true), "Pat Lund", "", "removed here"},
		{"an author who is there", present, false, wrote(old, "Pat", "", false), "Pat Lund", "", ""},
		{"an author before a new hire", present, false, wrote(old, "Pat Old", "", false), "Pat Old", "", "of its own"},
		{"that author by the operator's word", present, false, given(wrote(old, "Pat Old", "", false)), "Pat Lund", "", ""},
		{"an author who is not there", func(firm) {}, false, wrote(old, "Pat Old", "", false), "Pat Old", "", "no account"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, m := newFirm(t), *old
			if c.pool(f); c.recent {
				m.PostedAt = f.Now().String()
				c.row.FirstPosted, c.row.LastPosted = m.PostedAt, m.PostedAt
				f.Advance(time.Second)
			}
			accounts, head := len(slices.Collect(f.State().Users())), f.Log.Head()
			res, err := f.bring(c.row, &m)
			if c.author == "" {
				if err == nil || !strings.Contains(err.Error(), c.note) || f.Log.Head() != head {
					t.Fatalf("%v, want %s", err, c.note)
				}
				return
			}
			lines, empty := export(t, f.Pool, exporter.Selection{Level: exportformat.Users}), later(t)
			if _, err := load(t, empty, file(lines), false); err != nil {
				t.Fatal(err)
			}
			differ(t, content(t, export(t, empty, exporter.Selection{Level: exportformat.Users})), content(t, lines))
			if err != nil || strings.Join(f.authors(), "") != c.author || strings.Join(f.members(), "") != c.member || !res.Rooms[0].Equal ||
				len(slices.Collect(f.State().Users())) != accounts || tells(res, c.note, "pat@") != (c.note != "") {
				t.Errorf("authors %q, members %q, %+v, %v", f.authors(), f.members(), res, err)
			}
		})
	}
}

// An account that comes after the history gets it only with its author's name, and is not locked out.
func TestAccountsAfterHistory(t *testing.T) {
	f, tom, zed := newFirm(t), by("tom", 1), by("zed", 2)
	f.must(wrote(tom, "Berg, Tom", "", false), wrote(zed, "Zed Old", "", false), tom, zed)
	f.hire("tom", "Tom Berg", directoryID(1))
	f.hire("zed", "Zed Newhire", directoryID(2))
	differ(t, f.authors(), []string{"Tom Berg", "Zed Old"})
}

// The next piece finds an account again that an earlier one has found or made, whatever its address is in the source by then.
func TestRenamedInTheSource(t *testing.T) {
	slack := event.MakeUserID("U1")
	for _, c := range []struct {
		id, inPool    event.UserID
		before, after bool // the account is made before the first piece; it gets its id after that
	}{{directoryID(1), "", true, false}, {slack, "", false, false}, {slack, directoryID(1), true, false}, {slack, directoryID(1), false, true}} {
		f, id, was, is := newFirm(t), c.id, by("anna", 1), by("anna.lund", 1)
		if c.before {
			f.hire("anna", "Anna", c.inPool)
		}
		if f.must(wrote(was, "Anna", id, true), was); c.after {
			f.do(&chat.ImportDirectory{Rows: []chat.ImportRow{{Line: 1, Kind: "user", Address: "anna@contoso.test", ID: string(c.inPool)}}})
		}
		res := f.must(wrote(is, "Anna", id, true), is, by("anna.lund", 2))
		if _, twice := f.State().User(is.Author); twice || res.Present != 1 || !res.Rooms[0].Equal || !slices.Equal(f.authors(), []string{"Anna", "Anna"}) {
			t.Errorf("%+v: authors %q, %+v", c, f.authors(), res)
		}
		last := by("anna.lund", 3)
		if f.must(left(last, "Deactivated", id), last); !slices.Equal(f.authors(), []string{"Anna", "Anna", "Anna"}) {
			t.Errorf("%+v, after she has left: authors %q", c, f.authors())
		}
	}
}

func TestReactionsFollowThePerson(t *testing.T) {
	f, m := newFirm(t), by("bob", 1)
	f.hire("anna.lund", "Anna", directoryID(1))
	f.hire("anna", "Intern", directoryID(2))
	m.Reactions = []event.Reaction{{Emoji: "👍", By: []event.Principal{address("anna")}}}
	f.must(&exportformat.User{User: address("anna"), ID: directoryID(1), Enabled: true}, m)
	timeline, err := f.Timeline(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got, err := timeline.AllReactions(oldRoom, 1); err != nil || len(got) != 1 || got[0].By[0] != address("anna.lund") {
		t.Errorf("%+v, %v", got, err)
	}
}

// The proof does not call a message equal that the pool has by somebody else.
func TestAnotherAuthorIsCounted(t *testing.T) {
	f := newFirm(t)
	f.must(by("ann", 1))
	if res := f.must(by("bob", 1)); res.Added != 0 || res.Rooms[0].Equal || !tells(res, "present with another author", "1 in Desk") {
		t.Errorf("%+v", res)
	}
	m := by("pat", 2)
	f.must(wrote(m, "Pat", directoryID(1), true), m)
	if res := f.must(left(m, "Somebody Else", ""), m); res.Rooms[0].Equal {
		t.Errorf("under the same address: %+v", res)
	}
}

// An export of version 0.2 has no ids. After a rename it neither makes the account again nor gives its roles to a new owner.
func TestExportWithoutIDsAfterARename(t *testing.T) {
	f := newFirm(t)
	f.hire("anna", "Anna", "")
	f.must(wrote(by("anna", 1), "Anna", "", true), by("anna", 1))
	lines := export(t, f.Pool, exporter.Selection{})
	f.rename("anna", "anna.lund")
	f.hire("anna", "Intern", "")
	_, err := load(t, f.Pool, rewrite(t, lines, func(row map[string]any) {
		if row["row"] == exportformat.RowUser {
			delete(row, "id")
		}
	}), false)
	if u, _ := f.State().User(address("anna")); err != nil || u.Info.DisplayName != "Intern" || f.State().Rights(oldRoom, u.URI).ReadHistory || !slices.Equal(f.authors(), []string{"Anna"}) {
		t.Errorf("%+v, members %q, %v", u, f.members(), err)
	}
}

// --overwrite lifts no denial, names what it replaces, and takes nothing from a source that knows no rights.
func TestOverwrite(t *testing.T) {
	f, ann, bob := newFirm(t), wrote(by("ann", 1), "Ann", directoryID(1), true), wrote(by("bob", 1), "Bob", directoryID(2), true)
	f.hire("walt", "Walt", "")
	f.must(ann)
	c, _ := f.State().Category(oldCategory)
	c.Info.Denied = []event.Principal{address("walt")}
	f.do(&chat.ChangeCategory{ID: c.ID, Info: c.Info})
	res := f.must(bob)
	if f.State().Covers(oldCategory, address("walt")) || !tells(res, "lifts a denial", "walt@") || !tells(res, "takes it away", "ann@") || !tells(res, "gives it", "bob@") {
		t.Errorf("%+v", res.Notes)
	}

	before, to := content(t, export(t, f.Pool, exporter.Selection{Level: exportformat.RoomDirectory})), target(f.Pool)
	to.Overwrite = true
	roomDirectory := exporter.Selection{Level: exportformat.RoomDirectory}
	archive := rewrite(t, export(t, f.Pool, roomDirectory), func(row map[string]any) {
		if row["row"] == exportformat.RowHeader {
			row["converted_from"], row["no_rights"] = "lyncxml", true
		} else if row["row"] == exportformat.RowRoom {
			delete(row, "members")
		}
	})
	quiet := func(string, int) {}
	if res, err := importer.Import(t.Context(), archive, to, false, quiet); err != nil || len(res.Notes) != 0 {
		t.Errorf("%+v, %v", res, err)
	}
	differ(t, content(t, export(t, f.Pool, exporter.Selection{Level: exportformat.RoomDirectory})), before)
}

// Compliance files have the messages that the old server has removed.
func TestComplianceFilesShowReadersNothingNew(t *testing.T) {
	f := newFirm(t)
	f.must(wrote(by("ann", 1), "Ann", directoryID(1), true), by("ann", 1))
	const newRoom = event.RoomID("00000000-0000-4000-8000-0000000000c1")
	inNewRoom := by("ann", 3)
	inNewRoom.Room = newRoom
	rows := []any{&exportformat.Category{ID: importids.LyncXMLCategory, Name: "Compliance files", ChatHistory: true}}
	for id, name := range map[event.RoomID]string{oldRoom: "Desk", newRoom: "Gone"} {
		rows = append(rows, &exportformat.Room{ID: id, Name: name, Category: importids.LyncXMLCategory,
			Type: event.RoomNormal, Privacy: event.PrivacySecret, Invitations: event.InvitationsInherit})
	}
	content, err := io.ReadAll(converted(t, append(rows, by("ann", 1), by("ann", 2), inNewRoom)...))
	if err != nil {
		t.Fatal(err)
	}
	for _, added := range []int{2, 0} {
		res := f.load(rewrite(t, slices.Collect(strings.Lines(string(content))), func(row map[string]any) {
			if row["row"] == exportformat.RowHeader {
				row["converted_from"], row["no_rights"] = "lyncxml", true
			}
		}))
		if res.Added != added || !tells(res, "only auditors", "2 in Desk") {
			t.Errorf("want %d added: %+v", added, res)
		}
	}
	for room, want := range map[event.RoomID]uint64{oldRoom: 1, newRoom: 3} {
		if shown, err := f.History(t.Context(), room, 1, 100); err != nil || len(shown) != 1 || shown[0].ID != want {
			t.Errorf("the history has %+v, %v; want only message %d", shown, err, want)
		}
	}
}
