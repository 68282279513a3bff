package transfer_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/admin/admintest"
	"parley/webfront/transfer/exporter"
	"parley/webfront/transfer/importer"
)

func (f firm) load(file *bytes.Reader) exportformat.Result {
	f.t.Helper()
	res, err := load(f.t, f.Pool, file, false)
	if err != nil {
		f.t.Fatal(err)
	}
	return res
}

func (f firm) recreate(file *bytes.Reader) exportformat.Result {
	f.t.Helper()
	to := target(f.Pool)
	to.RecreateRemoved = true
	res, err := importer.Import(f.t.Context(), file, to, false, func(string, int) {})
	if err != nil {
		f.t.Fatal(err)
	}
	return res
}

// removeGroup revokes the policy of a group, and removes the group.
func (f firm) removeGroup(name string) {
	id := f.State().Directory().GroupByName(name).ID
	f.do(&chat.GrantPolicy{GroupsAndUnits: []event.Principal{event.GroupPrincipal(id)}})
	f.do(&chat.RemoveGroup{ID: id})
}

func TestTheGrantsOfGroupsAndUnitsAreImported(t *testing.T) {
	from, to := newFirm(t), firm{later(t), t}
	town(t, from.Pool, 0)
	until := from.State().At() + event.Time(24*time.Hour)
	from.do(&chat.CreateUser{User: "sip:gus@guest.test", Info: event.UserInfo{Enabled: true, GuestUntil: until}})
	all := event.GroupPrincipal(from.State().Directory().GroupByName("All").ID)
	from.do(&chat.SetPolicy{Scope: "user:off", Create: true})
	from.do(&chat.GrantPolicy{Scope: "user:off", GroupsAndUnits: []event.Principal{all, chat.AllGuests}})
	from.do(&chat.GrantPolicy{Users: []event.Principal{address("alice"), address("carol")}})

	to.load(file(export(t, from.Pool, exporter.Selection{})))
	for user, want := range map[event.Principal]event.Scope{
		address("alice"):     "user:sales", // by her unit
		address("bob"):       "global",
		address("carol"):     "user:off", // by a nested group, although her unit allows chat
		"sip:gus@guest.test": "user:off",
	} {
		if got := to.State().Policies().For(user).Scope; got != want {
			t.Errorf("%s has the policy %s, want %s", user, got, want)
		}
	}
}

func TestThePolicyOfGuestsIsImportedWithoutGuests(t *testing.T) {
	from, to := newFirm(t), firm{later(t), t}
	town(t, from.Pool, 0)
	const gus = "sip:gus@guest.test"
	guest := event.UserInfo{Enabled: true, GuestUntil: to.State().At() + event.Time(365*24*time.Hour)}
	from.do(&chat.CreateUser{User: gus, Info: guest})
	from.do(&chat.SetPolicy{Scope: "user:off", Create: true})
	from.do(&chat.GrantPolicy{Scope: "user:off", GroupsAndUnits: []event.Principal{chat.AllGuests}})
	from.do(&chat.RemoveUser{User: gus})

	to.load(file(export(t, from.Pool, exporter.Selection{})))
	to.do(&chat.CreateUser{User: "sip:gina@guest.test", Info: guest})
	if to.State().Enabled("sip:gina@guest.test") {
		t.Error("the first guest may chat")
	}
	for category := range to.State().Categories() {
		if !slices.Contains(category.Info.Denied, chat.AllGuests) {
			t.Errorf("category %s does not deny guests", category.Info.Name)
		}
	}
}

func TestRemovedObjectsStayRemoved(t *testing.T) {
	from, f := newFirm(t), firm{later(t), t}
	town(t, from.Pool, 0)
	lines := export(t, from.Pool, exporter.Selection{})
	f.load(file(lines))
	lobby, _ := f.State().RoomByName("Lobby")
	f.do(&chat.RemoveRoom{ID: lobby.ID})
	f.removeGroup("Desk")
	f.do(&chat.RemoveUser{User: address("alice")})
	res := f.load(file(lines))
	for _, name := range []string{"Lobby", "Desk", "alice"} {
		if res.Events != 0 || !tells(res, "--recreate-removed", name) {
			t.Errorf("%s: %d events, %+v", name, res.Events, res.Notes)
		}
	}
	f.recreate(file(lines))
	if !f.reads("alice", "Lobby") || f.State().Directory().GroupByName("Desk") == nil {
		t.Error("they are not created again on request")
	}
}

func TestOwnExportRestoresRemovedObjects(t *testing.T) {
	f := newFirm(t)
	town(t, f.Pool, 0)
	lines := export(t, f.Pool, exporter.Selection{})
	lobby, _ := f.State().RoomByName("Lobby")
	for range 2 {
		f.do(&chat.RemoveRoom{ID: lobby.ID})
		f.removeGroup("Desk")
		f.do(&chat.RemoveUser{User: address("alice")})
		res := f.load(file(lines))
		for _, name := range []string{"Lobby", "Desk", "alice"} {
			if !tells(res, "RESTORED", name) {
				t.Errorf("%s: %+v", name, res.Notes)
			}
		}
		if _, sameID := f.State().Room(lobby.ID); !sameID || !f.reads("alice", "Lobby") {
			t.Fatalf("the room is not as before: %+v", res)
		}
	}
	if res := f.load(file(lines)); res.Events != 0 || tells(res, "RESTORED", "") {
		t.Errorf("with nothing to restore: %+v", res)
	}
}

// editPeriod returns a file with the versions from..to of a message, as a period of Slack has them: the earliest of
// these texts has the id and the time of the message. The version deletion withdraws it.
func editPeriod(t *testing.T, from, to, deletion int) *bytes.Reader {
	before := oldMessage(1)
	before.Text = oldMessage(from).Text
	rows := []any{before}
	for n := from + 1; n <= to; n++ {
		m := oldMessage(n)
		m.Replaces = &exportformat.Replaced{MessageID: before.MessageID, PostedAt: before.PostedAt}
		if before.Replaces != nil {
			m.Replaces.First = 1
		}
		if n == deletion {
			m.Text, m.Replaces.Withdrawn = "", true
		}
		rows, before = append(rows, m), m
	}
	return piece(t, 1, 0, rows...)
}

func TestEditsInAnyOrder(t *testing.T) {
	for _, periods := range [][][2]int{
		{{1, 2}, {2, 4}, {4, 5}}, {{4, 5}, {2, 4}, {1, 2}}, {{1, 2}, {4, 5}, {2, 4}}, {{2, 4}, {1, 2}, {4, 5}},
		{{3, 4}, {1, 5}}, {{4, 5}, {1, 2}, {1, 4}}, {{3, 4}, {1, 3}, {1, 5}},
	} {
		for deletion, shown := range map[int]string{0: "text 5", 5: ""} {
			t.Run(fmt.Sprint(periods, deletion), func(t *testing.T) {
				f := newFirm(t)
				for _, p := range periods {
					f.load(editPeriod(t, p[0], p[1], deletion))
				}
				for _, p := range periods {
					if res := f.load(editPeriod(t, p[0], p[1], deletion)); res.Events != 0 {
						t.Errorf("%v again: %+v", p, res)
					}
				}
				all, err := f.History(t.Context(), oldRoom, 1, 100)
				if current := history.Current(all); err != nil || len(current) != 1 || current[0].Text != shown {
					t.Errorf("users see %+v, %v", current, err)
				}
				var texts []string
				for _, m := range f.importedMessages() {
					texts = append(texts, m.Text)
					if first := cmp.Or(m.Replaces.Original(), m.VersionOf, m.MessageID); first != 1 {
						t.Errorf("a removal would not find %q: its first version is %d", m.Text, first)
					}
				}
				for n := 1; n < 5; n++ {
					if !slices.Contains(texts, oldMessage(n).Text) {
						t.Errorf("the audit log lacks version %d: %q", n, texts)
					}
				}
			})
		}
	}
}

func (f firm) importedMessages() (all []*event.MessageImported) {
	for o := event.Offset(1); o <= f.State().Offset(); o++ {
		events, err := f.Log.Read(o, 1)
		if err != nil {
			f.t.Fatal(err)
		}
		if m, ok := events[0].Event.(*event.MessageImported); ok {
			all = append(all, m)
		}
	}
	return all
}

func TestOlderVersionsAreReported(t *testing.T) {
	f := firm{admintest.New(t, ""), t}
	f.load(editPeriod(t, 2, 3, 0))
	if res := f.load(editPeriod(t, 3, 4, 0)); res.Added != 1 || tells(res, "only auditors", "") {
		t.Errorf("a later period: %+v", res)
	}
	if res := f.load(editPeriod(t, 1, 2, 0)); res.Added != 2 || !tells(res, "only auditors", "1 in Desk;2 in Desk") {
		t.Errorf("an earlier period: %+v", res)
	}
	if all := f.importedMessages(); all[len(all)-1].VersionOf == 0 {
		t.Errorf("the older version does not name its message: %+v", all[len(all)-1])
	}
}

func TestOlderVersionsNameTheirMessageInAnotherPool(t *testing.T) {
	f := newFirm(t)
	f.load(editPeriod(t, 3, 4, 0))
	newer := exportAll(t, f.Pool)
	f.load(editPeriod(t, 1, 3, 0))
	all := exportAll(t, f.Pool)
	for _, files := range [][][]string{{all}, {newer, all}} {
		other := newFirm(t)
		for _, lines := range files {
			other.load(file(lines))
		}
		imported := other.importedMessages()
		if len(imported) != len(f.importedMessages()) {
			t.Errorf("%d files: %d messages have arrived", len(files), len(imported))
		}
		for _, m := range imported {
			if first := cmp.Or(m.Replaces.Original(), m.VersionOf, m.MessageID); first != 1 {
				t.Errorf("%d files: a removal would not find %q: its first version is %d", len(files), m.Text, first)
			}
		}
	}
}

func TestHiddenVersionsOfAnErasedMessageAreLeftOut(t *testing.T) {
	source := newFirm(t)
	source.load(editPeriod(t, 3, 4, 0))
	newer := exportAll(t, source.Pool)
	source.load(editPeriod(t, 1, 3, 0))

	f := newFirm(t)
	f.load(file(newer))
	f.removeAllVersions(chat.RemoveMessages{})
	if res := f.load(file(exportAll(t, source.Pool))); res.Added != 0 || !tells(res, "older version", "") {
		t.Errorf("the later export: %+v", res)
	}
}

func (f firm) removeAllVersions(removal chat.RemoveMessages) {
	versions, err := f.History(f.t.Context(), oldRoom, 1, 100)
	if err != nil {
		f.t.Fatal(err)
	}
	removal.Room = oldRoom
	for _, m := range versions {
		removal.Messages = append(removal.Messages, event.MessageRef{MessageID: m.ID, Offset: m.Offset})
	}
	f.do(&removal)
}

func TestEditsOfAnErasedMessage(t *testing.T) {
	for _, removal := range []chat.RemoveMessages{{}, {Replace: true, Text: "no"}} {
		f := newFirm(t)
		f.load(editPeriod(t, 3, 4, 0))
		f.removeAllVersions(removal)
		if res := f.load(editPeriod(t, 1, 3, 0)); res.Events != 0 || !tells(res, "older version", "3 in Desk") {
			t.Errorf("older edits: %+v", res)
		}
		if res := f.load(editPeriod(t, 1, 5, 0)); res.Added != 1 || !tells(res, "BRING BACK", "5 in Desk") {
			t.Errorf("a later edit: %+v", res)
		}
		if res := f.load(editPeriod(t, 1, 5, 0)); res.Events != 0 {
			t.Errorf("again: %+v", res)
		}
	}
}

func TestEditDuringAnImportIsNotReplaced(t *testing.T) {
	f := newFirm(t)
	f.load(piece(t, 1, 1))
	edit := sync.OnceFunc(func() { f.load(editPeriod(t, 2, 3, 0)) })
	to := target(f.Pool)
	submit := to.Submit
	to.Submit = func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error) {
		edit()
		return submit(ctx, step, c)
	}
	_, err := importer.Import(t.Context(), editPeriod(t, 1, 2, 0), to, false, func(string, int) {})
	if err == nil || !strings.Contains(err.Error(), "edited during the import") {
		t.Errorf("got %v", err)
	}
}

func TestRecreatedRoomGetsANewID(t *testing.T) {
	f := newFirm(t)
	f.load(piece(t, 1, 2))
	ids := []event.RoomID{oldRoom}
	for i := range 2 {
		f.do(&chat.RemoveRoom{ID: ids[i]})
		if res := f.load(piece(t, 1, 2)); res.Events != 0 || !tells(res, "its room was removed", "2 in Desk") {
			t.Errorf("without the option: %+v", res)
		}
		room := f.recreate(piece(t, 1, 2)).Rooms[0]
		if slices.Contains(ids, room.Room) || !room.Equal {
			t.Fatalf("after %v: %+v", ids, room)
		}
		ids = append(ids, room.Room)
		if res := f.load(piece(t, 1, 3)); res.Events != 1 || res.Rooms[0].Room != room.Room {
			t.Errorf("a later file: %+v", res)
		}
	}
}

func TestDenialThroughARemovedGroupIsRefused(t *testing.T) {
	f := newFirm(t)
	inner := &exportformat.Group{ID: groupID(1), Name: "Inner"}
	outer := &exportformat.Group{ID: groupID(2), Name: "Outer",
		Members: []event.Principal{event.GroupPrincipal(inner.ID)}}
	f.load(converted(t, inner))
	f.do(&chat.RemoveGroup{ID: inner.ID})
	for _, denied := range []event.GroupID{inner.ID, outer.ID} {
		category := &exportformat.Category{ID: oldCategory, Name: "Old", Allowed: []event.Principal{"*"},
			Denied: []event.Principal{event.GroupPrincipal(denied)}}
		_, err := load(t, f.Pool, converted(t, inner, outer, category), false)
		if err == nil || !strings.Contains(err.Error(), `group "Inner", which was removed`) {
			t.Errorf("%s: %v", denied, err)
		}
	}
}

func TestMessagesThatTheSourceHasRemovedAreNamed(t *testing.T) {
	f := newFirm(t)
	f.load(piece(t, 1, 6))
	replaced := oldMessage(4)
	replaced.Text = "removed by the administrator"
	res := f.load(piece(t, 2, 2, replaced, oldMessage(5)))
	differ(t, noted(res.Notes),
		[]string{"1 message false Desk --id 4", "1 message true 4 in Desk", "1 message false Desk --id 3"})
}

func TestMessageAfterItsCorrectionIsReported(t *testing.T) {
	f := newFirm(t)
	correction := oldMessage(3)
	correction.Replaces = &exportformat.Replaced{MessageID: 1, PostedAt: oldMessage(1).PostedAt}
	f.load(piece(t, 2, 2, correction))
	res := f.load(piece(t, 1, 2, correction))
	if res.Added != 1 || !res.Rooms[0].Equal || !tells(res, "imported first", "1 in Desk") {
		t.Errorf("%+v", res)
	}
}

func TestChangedImportedDirectMessageStaysOne(t *testing.T) {
	from, f := newFirm(t), firm{later(t), t}
	from.hire("ann", "Ann", "")
	from.do(&chat.CreateCategory{ID: oldCategory, Info: event.CategoryInfo{Name: "C", Allowed: []event.Principal{"*"}}})
	info := event.RoomInfo{Name: "Direct: ann, bob", Category: oldCategory, Privacy: event.PrivacySecret}
	from.do(&chat.CreateRoom{ID: oldRoom, Info: info})
	info.Name = "Old times"
	from.do(&chat.ChangeRoom{ID: oldRoom, Info: info,
		Access: []event.Access{{Principal: ann, Role: event.RoleMember | event.RoleManager}}})
	lines := export(t, from.Pool, exporter.Selection{})
	f.load(file(lines))
	if s := f.State(); !s.Holds().KnowsParty(oldRoom, s.People().Find(ann)) {
		t.Error("it is no direct conversation of its member")
	}
	differ(t, content(t, export(t, f.Pool, exporter.Selection{})), content(t, lines))
}

func TestProtectionsThatAnExportLacks(t *testing.T) {
	from, f := newFirm(t), firm{later(t), t}
	from.hire("ann", "Ann", "")
	from.hire("ben", "Ben", "")
	category := event.CategoryInfo{Name: "C", Allowed: []event.Principal{"*"}, ChatHistory: true, KeepDays: 30}
	from.do(&chat.CreateCategory{ID: oldCategory, Info: category})
	both := []event.Access{{Principal: ann, Role: event.RoleMember}, {Principal: ben, Role: event.RoleMember}}
	from.do(&chat.CreateRoom{ID: oldRoom, Info: event.RoomInfo{Name: "Mixed", Category: oldCategory}, Access: both})
	from.do(&chat.CreateRoom{Info: event.RoomInfo{Name: "Hers", Category: oldCategory}, Access: both[:1]})
	wall := &chat.SetWall{Info: event.WallInfo{Name: "deals", A: ann, B: ben}}
	from.do(wall)
	from.do(&chat.SetHold{Hold: "H", Info: event.HoldInfo{Authors: []event.Principal{ann}}})
	from.do(&chat.SetHold{Hold: "Settled", Info: event.HoldInfo{Authors: []event.Principal{ben}}})
	from.do(&chat.ReleaseHold{Hold: "Settled"})
	category.KeepDays = 1
	from.do(&chat.ChangeCategory{ID: oldCategory, Info: category})
	lines := export(t, from.Pool, exporter.Selection{})

	differ(t, noted(f.load(file(lines)).Notes), []string{"1 wall false deals", "1 legal hold true ",
		"2 earlier minimum retention of a room true ", `1 room false Mixed, at "deals"`})
	if f.reads("ben", "Mixed") || !f.reads("ann", "Hers") {
		t.Error("people have other access than in the exported pool")
	}
	f.do(wall)
	f.load(file(lines))
	if room, _ := f.State().Room(oldRoom); room.Info.Disabled || !f.State().Frozen(oldRoom) {
		t.Errorf("with the barrier: %+v", room.Info)
	}
}

func TestReactionsThatAHoldMayMissAreCounted(t *testing.T) {
	f, m := newFirm(t), oldMessage(2)
	m.Reactions = []event.Reaction{{Emoji: "👍", By: []event.Principal{ann}}}
	before := tells(f.load(piece(t, 1, 1, m)), "--with-rooms", "")
	f.do(&chat.SetHold{Hold: "H", Info: event.HoldInfo{Authors: []event.Principal{ann}}})
	if after := tells(f.load(piece(t, 1, 1, m)), "--with-rooms", ""); before || !after {
		t.Errorf("a note without a hold: %t, with one: %t", before, after)
	}
}

func TestImportInvitesNobody(t *testing.T) {
	source, target := newFirm(t), newFirm(t)
	source.do(&chat.SetPolicy{Scope: "global", Info: event.PolicyInfo{Enabled: true}, Create: true})
	category := source.Must(t, boss, &chat.CreateCategory{Info: event.CategoryInfo{Name: "Inviting", Invitations: true,
		ChatHistory: true, Allowed: []event.Principal{"*"}}}).Result.Category
	info := event.RoomInfo{Name: "News", Category: category}
	room := source.Must(t, boss, &chat.CreateRoom{Info: info}).Result.Room
	for _, name := range []string{"alice", "bob"} { // the first import creates the room, the second changes it
		source.do(&chat.CreateUser{User: address(name), Info: event.UserInfo{Enabled: true}})
		source.do(&chat.ChangeRoom{ID: room, Info: info,
			Access: []event.Access{{Principal: address(name), Role: event.RoleMember}}})
		target.load(file(export(t, source.Pool, exporter.Selection{})))
		if !source.State().Invited(room, address(name)) || !target.reads(name, "News") {
			t.Fatalf("%s is no member", name)
		}
		if n := target.State().InvitationCount(); n != 0 {
			t.Errorf("the import has made %d invitations", n)
		}
	}
}
