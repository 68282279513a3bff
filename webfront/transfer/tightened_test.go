package transfer_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/export/exportformat"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/roles"
	"parley/projections/history"
	"parley/webfront/admin/admintest"
	"parley/webfront/files"
	"parley/webfront/transfer/exporter"
	"parley/webfront/transfer/importer"
)

func pick[T any](rng *rand.Rand, list ...T) (one T) {
	if len(list) > 0 {
		one = list[rng.IntN(len(list))]
	}
	return one
}

// changeAtRandom gives a pool a random command of a user or an administrator. The rules may refuse it.
func changeAtRandom(t *testing.T, p *admintest.Pool, rng *rand.Rand) {
	s := p.State()
	try := func(o chat.Origin, c chat.Command) { _, _ = p.Submit(t.Context(), chat.Request{Origin: o, Command: c}) }
	anyAddress := func() event.Principal {
		return event.UserPrincipal(pick(rng, "alice", "bob", "carol", "dave", "erin", "old") + "@contoso.test")
	}
	account, room := pick(rng, slices.Collect(s.Users())...), pick(rng, slices.Collect(s.Rooms())...)
	category := pick(rng, slices.Collect(s.Categories())...)
	group := pick(rng, slices.Collect(s.Directory().Groups())...)
	unit := pick(rng, slices.Collect(s.Directory().Units())...)
	who := pick(rng, anyAddress(), anyAddress(), event.GroupPrincipal(group.ID), event.UnitPrincipal(unit.ID), "*")
	user := chat.Origin{By: account.URI, Endpoint: "e1", Node: "n1", Incarnation: 1}
	rarely := func() bool { return rng.IntN(4) == 0 }
	switch rng.IntN(70) {
	case 0, 1:
		info := &category.Info
		info.Allowed, info.Denied = []event.Principal{pick(rng, who, "*", "*")}, pick(rng, nil, []event.Principal{who})
		info.Creators = []event.Principal{anyAddress(), anyAddress()}
		info.ChatHistory, info.Direct, info.FileUpload, info.NoCorrections = !rarely(), !rarely(), !rarely(), rarely()
		try(boss, &chat.ChangeCategory{ID: category.ID, Info: *info})
	case 2, 3:
		try(boss, &chat.ChangeRoom{ID: room.ID, Info: room.Info,
			Access: []event.Access{{Principal: who, Role: event.Role(rng.IntN(8))}}})
	case 4:
		info := &room.Info
		info.Privacy = pick(rng, event.PrivacyOpen, event.PrivacyClosed, event.PrivacySecret)
		info.Type, info.Disabled, info.ReadOnly = pick(rng, event.RoomNormal, event.RoomAuditorium), rarely(), rarely()
		try(boss, &chat.ChangeRoom{ID: room.ID, Info: *info})
	case 5:
		room.Info.Category = category.ID
		try(boss, &chat.ChangeRoom{ID: room.ID, Info: room.Info})
	case 6, 7:
		account.Info.Enabled, account.Info.Unit = !rarely(), pick(rng, "", unit.ID)
		try(boss, &chat.ChangeUser{User: account.URI, To: pick(rng, "", anyAddress()), Info: account.Info})
	case 8:
		try(boss, &chat.RemoveUser{User: account.URI})
	case 9, 10:
		info := event.UserInfo{Enabled: true, DisplayName: pick(rng, "A", "")}
		try(boss, &chat.CreateUser{User: anyAddress(), Info: info})
	case 11:
		try(boss, pick[chat.Command](rng, &chat.RemoveGroup{ID: group.ID}, &chat.RemoveUnit{ID: unit.ID},
			&chat.SetPolicy{Scope: "user:sales", Info: event.PolicyInfo{Enabled: !rarely()}}))
	case 12, 13:
		try(user, &chat.OpenDirect{With: []event.Principal{anyAddress()}})
	case 14: // a directory parks the account whose address it gives to somebody else
		try(boss, &chat.ImportDirectory{Rows: []chat.ImportRow{
			{Kind: bulk.KindUser, ID: string(groupID(100 + rng.IntN(4))), Address: anyAddress().Address()}}})
	case 15:
		try(boss, &chat.ChangeGroup{ID: group.ID, Info: group.Info,
			Add: []event.Principal{account.URI}, Remove: []event.Principal{anyAddress()}})
	default:
		try(user, &chat.Join{Rooms: []event.RoomID{room.ID}})
		try(chatAtRandom(t, p, rng, user, room))
	}
}

// chatAtRandom returns a command about the messages of a room, and who gives it.
func chatAtRandom(t *testing.T, p *admintest.Pool, rng *rand.Rand, user chat.Origin, room chat.Room) (
	chat.Origin, chat.Command,
) {
	list, err := p.History(t.Context(), room.ID, room.LastMessage-min(room.LastMessage, 5), room.LastMessage)
	if err != nil {
		t.Fatal(err)
	}
	m, seen := pick(rng, history.Current(list)...), p.State().Offset()
	ref := event.MessageRef{MessageID: m.ID, Offset: m.Offset}
	post := chat.Post{Room: room.ID, Text: fmt.Sprint("text ", seen)}
	subject := chat.Target{Subject: event.Subject{MessageID: m.ID, MessageOffset: m.Offset, PostedAt: m.At}, Seen: seen}
	switch choice := rng.IntN(12); {
	case choice < 3:
		post.Traits = m.Traits
		user.By, _ = p.State().Author(m.By, m.At)
		return user, &chat.Correct{New: post, Withdraw: choice == 0,
			Old: chat.Version{MessageRef: ref, By: m.By, At: m.At, First: m.At, Seen: seen, Replaces: m.Replaces}}
	case choice == 3:
		return boss, pick[chat.Command](rng,
			&chat.RemoveMessages{Room: room.ID, Messages: []event.MessageRef{ref}, Replace: rng.IntN(2) == 0},
			&chat.ClearRoom{Room: room.ID, Until: m.Replaces.At})
	case m.Replaces.Any():
	case choice == 4:
		return boss, &chat.HideMessages{Room: room.ID, Seen: seen,
			Messages: []event.Posting{{MessageRef: ref, By: m.By, At: m.At}}}
	case choice == 5:
		return user, &chat.SetPin{Room: room.ID, To: subject}
	case choice < 8:
		return user, &chat.React{Room: room.ID, To: subject, Emoji: pick(rng, "👍", "🎉")}
	case choice < 10:
		post.ReplyTo, post.ThreadOnly = m.ID, m.ID != 0
	}
	return user, &post
}

// exportAll exports as the admin API does.
func exportAll(t *testing.T, p *admintest.Pool) []string {
	t.Helper()
	return export(t, p, exporter.Selection{Timeline: p.Timeline, Hidden: hiddenIn(p)})
}

func hiddenIn(p *admintest.Pool) exporter.History {
	return func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
		return p.Traces.Hidden(ctx, p.State(), room, first, last)
	}
}

// sameRights checks that each account may do the same in each room of two pools.
func sameRights(t *testing.T, from, to *chat.State) {
	t.Helper()
	for room := range from.Rooms() {
		for u := range from.Users() {
			if got, want := to.Rights(room.ID, u.URI), from.Rights(room.ID, u.URI); got != want {
				t.Errorf("%s in %s: %+v, want %+v", u.URI, room.Info.Name, got, want)
			}
		}
	}
}

// Whatever a pool has come to hold, an empty pool imports it as the preview says, also after an interruption.
func TestRoundTripOfRandomHistories(t *testing.T) {
	for seed := range uint64(suite.Size(12, 300)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng, from, to := rand.New(rand.NewPCG(seed, 1)), admintest.New(t, ""), later(t)
			town(t, from, 0)
			from.Must(t, boss, &chat.CreateCategory{Info: event.CategoryInfo{Name: "Talk",
				Allowed: []event.Principal{"*"}, Direct: true, ChatHistory: true}})
			for range 600 {
				changeAtRandom(t, from, rng)
			}
			lines := exportAll(t, from)
			if seed%2 == 1 {
				interrupt(t, to, lines, rng.Int64N(15))
			}
			dry, err := load(t, to, file(lines), true)
			if err != nil {
				t.Fatal(err)
			}
			before := to.Log.Head().Offset
			res, err := load(t, to, file(lines), false)
			events := int(to.Log.Head().Offset - before)
			if err != nil || events != dry.Events || res.Added != dry.Added {
				t.Fatalf("%d events and %d messages (%v); the preview says %+v", events, res.Added, err, dry)
			}
			differ(t, content(t, exportAll(t, to)), content(t, lines))
			sameRights(t, from.State(), to.State())
			from.Advance(time.Second)
			for _, p := range []*admintest.Pool{to, from} {
				again, err := load(t, p, file(lines), false)
				if err != nil || again.Added != 0 || p == to && again.Events != 0 {
					t.Errorf("imported again: %+v, %v", again, err)
				}
			}
		})
	}
}

// interrupt imports a file until the pool has taken some commands.
func interrupt(t *testing.T, p *admintest.Pool, lines []string, commands int64) {
	t.Helper()
	var taken atomic.Int64
	p.BeforeSubmit = func(chat.Request) error {
		if taken.Add(1) > commands {
			return chat.Refuse(chat.CodeUnavailable, "no leader")
		}
		return nil
	}
	_, err := load(t, p, file(lines), false)
	if err == nil || !strings.Contains(chat.AsRefusal(err).Text, ": line ") {
		t.Fatalf("an import that stops after %d commands does not name its row: %v", commands, err)
	}
	p.BeforeSubmit = nil
}

// tighten makes the rules of a town refuse what it holds already.
func tighten(t *testing.T, p *admintest.Pool) {
	t.Helper()
	stage, _ := p.State().RoomByName("Stage")
	lobby, _ := p.State().RoomByName("Lobby")
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	p.Must(t, alice, &chat.Post{Room: lobby.ID, Story: true, Title: strings.Repeat("ü", 256), Text: "a long title"})
	unit := p.Must(t, boss, &chat.CreateUnit{Info: event.UnitInfo{Name: "Gone"}}).Result.Unit
	p.Must(t, boss, &chat.ChangeRoom{ID: lobby.ID, Info: lobby.Info,
		Access: []event.Access{{Principal: event.UnitPrincipal(unit), Role: event.RoleMember}}})
	p.Must(t, boss, &chat.RemoveUnit{ID: unit})
	p.Must(t, boss, &chat.CreateUser{User: "sip:old@contoso.test"}) // the address of an endpoint
	p.Must(t, boss, &chat.ChangeRoom{ID: stage.ID, Info: stage.Info, Access: []event.Access{
		{Principal: "sip:bob@contoso.test", Role: event.RoleMember | event.RolePresenter}}})
	wall, _ := p.State().CategoryByName("Wall")
	wall.Info.Denied = append(slices.Clone(wall.Info.Denied), "sip:carol@contoso.test", "sip:bob@contoso.test")
	p.Must(t, boss, &chat.ChangeCategory{ID: wall.ID, Info: wall.Info})
	open, _ := p.State().CategoryByName("Open")
	open.Info.ChatHistory, open.Info.FileUpload, open.Info.NoCorrections = false, false, true
	p.Must(t, boss, &chat.ChangeCategory{ID: open.ID, Info: open.Info})
}

// onlyKinds returns the rows of a file that are of some kinds, with a new last row.
func onlyKinds(t *testing.T, lines []string, kinds ...string) *bytes.Reader {
	t.Helper()
	return rewrite(t, slices.DeleteFunc(slices.Clone(lines), func(line string) bool {
		var row struct{ Row string }
		if err := json.Unmarshal([]byte(line), &row); err != nil {
			t.Fatal(err)
		}
		return row.Row != "header" && row.Row != "end" && !slices.Contains(kinds, row.Row)
	}), func(map[string]any) {})
}

// A category that the file does not bring keeps its rules. The refusal names each row with its rule.
func TestRulesOfThePoolApplyToAFileWithoutThem(t *testing.T) {
	from, to := admintest.New(t, ""), later(t)
	town(t, from, 0)
	tighten(t, from)
	lines := export(t, from, exporter.Selection{})
	if _, err := load(t, to, onlyKinds(t, lines, "ou", "user", "group", "add_in", "category"), false); err != nil {
		t.Fatal(err)
	}
	head := to.Log.Head()
	for _, dry := range []bool{true, false} {
		_, err := load(t, to, onlyKinds(t, lines, "room", "message"), dry)
		if err == nil || to.Log.Head() != head {
			t.Fatalf("the pool takes roles and messages against its rules: %v", err)
		}
		var got []string
		for _, row := range chat.AsRefusal(err).Rows {
			got = append(got, fmt.Sprint(row.Line, " ", row.Rule))
		}
		if want := []string{"3 R1", "5 R14"}; !slices.Equal(got, want) {
			t.Errorf("refused rows %v, want %v: %v", got, want, err)
		}
	}
	if _, err := load(t, to, file(lines), false); err != nil {
		t.Errorf("the whole file, after the refusal: %v", err)
	}
}

// The role of a group that the category does not admit gives access, so only a file with that category restores it.
func TestSingleLevelGivesNoAccessAgainstTheRules(t *testing.T) {
	const alice, bob, carol event.Principal = "sip:alice@contoso.test", "sip:bob@contoso.test", "sip:carol@contoso.test"
	from := admintest.New(t, "")
	town(t, from, 0)
	stage, _ := from.State().RoomByName("Stage")
	wall, _ := from.State().CategoryByName("Wall")
	wall.Info.Allowed = []event.Principal{"*"}
	from.Must(t, boss, &chat.ChangeCategory{ID: wall.ID, Info: wall.Info})
	from.Must(t, boss, &chat.ChangeRoom{ID: stage.ID, Info: stage.Info, Access: []event.Access{
		{Principal: "*", Role: event.RoleMember}, {Principal: bob, Role: event.RolePresenter}}})
	wall.Info.Allowed, wall.Info.Creators = []event.Principal{alice, bob}, nil
	from.Must(t, boss, &chat.ChangeCategory{ID: wall.ID, Info: wall.Info})
	open, _ := from.State().CategoryByName("Open")
	open.Info.ChatHistory = false
	from.Must(t, boss, &chat.ChangeCategory{ID: open.ID, Info: open.Info})
	importLevels := func(to *admintest.Pool, levels ...exportformat.Level) (notes string, added int) {
		for _, level := range levels {
			res, err := load(t, to, file(export(t, from, exporter.Selection{Level: level})), false)
			if err != nil {
				t.Fatalf("level %s: %v", level, err)
			}
			notes += fmt.Sprint(res.Notes)
			added += res.Added
		}
		return notes, added
	}

	whole := later(t)
	notes, messages := importLevels(whole, exportformat.All)
	if !whole.State().Rights(stage.ID, bob).Join || !strings.Contains(notes, "GIVES ACCESS") {
		t.Errorf("after the whole file, bob may %+v, and the notes are %s", whole.State().Rights(stage.ID, bob), notes)
	}

	to := later(t)
	notes, added := importLevels(to, exportformat.Users, exportformat.Categories,
		exportformat.RoomDirectory, exportformat.Content)
	s := to.State()
	if s.Rights(stage.ID, bob).Join || s.Role(stage.ID, bob) != 0 || !strings.Contains(notes, "* in Stage") ||
		!strings.Contains(notes, string(bob)+" in Stage") {
		t.Errorf("level by level, bob may %+v, and the notes are %s", s.Rights(stage.ID, bob), notes)
	}
	if !s.Rights(stage.ID, alice).Join || s.Role(stage.ID, carol) == 0 || added != messages {
		t.Errorf("level by level, a role is missing, or %d of %d messages have arrived", added, messages)
	}

	importLevels(whole, exportformat.RoomDirectory)
	sameRights(t, from.State(), whole.State())
}

// Quotas that came with the file do not refuse its shared files, and the pool's own quota does.
func TestLoweredQuotas(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 0)
	there := shared(t, from)
	lobby, _ := from.State().RoomByName("Lobby")
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	for _, name := range []string{"notes.txt", "run.bat"} {
		key := files.Key{User: alice.By, Room: lobby.ID, Name: name}
		_, appendErr := there.Append(key, 5, 0, strings.NewReader("hello"))
		done, err := there.Finish(t.Context(), key, name)
		if err != nil || appendErr != nil {
			t.Fatal(appendErr, err)
		}
		upload := &chat.UploadFile{Room: lobby.ID, Size: 5, SHA256: done.Sum[:], Extension: chat.FileExtension(name)}
		uri := chat.FileURI(admintest.Domain, lobby.ID, from.Must(t, alice, upload).Result.File, upload.Extension)
		links := []event.Link{{Kind: event.LinkFile, URI: uri, Name: name}}
		from.Must(t, alice, &chat.Post{Room: lobby.ID, Links: links})
	}
	open, _ := from.State().CategoryByName("Open")
	limits, _ := from.State().Policies().Configuration("pool:contoso.test")
	lobby.Info.FileQuota, open.Info.FileQuota, limits.Info.FileQuota = 1, 1, 1
	from.Must(t, boss, &chat.ChangeRoom{ID: lobby.ID, Info: lobby.Info})
	from.Must(t, boss, &chat.ChangeCategory{ID: open.ID, Info: open.Info})
	from.Must(t, boss, &chat.SetConfiguration{Scope: limits.Scope, Info: limits.Info})
	lines := export(t, from, exporter.Selection{Files: there})

	to := later(t)
	x := target(to)
	x.Files = shared(t, to, "bat")
	to.Must(t, boss, &chat.SetConfiguration{Scope: "global", Info: limits.Info})
	withoutLimits := onlyKinds(t, lines, "ou", "user", "group", "add_in", "category", "room", "file", "message")
	_, err := importer.Import(t.Context(), withoutLimits, x, false, func(string, int) {})
	if !strings.Contains(fmt.Sprint(err), "for all files of this pool") {
		t.Errorf("against the pool's own quota: %v", err)
	}
	for _, dry := range []bool{true, false} {
		before := to.Log.Head().Offset
		res, err := importer.Import(t.Context(), file(lines), x, dry, func(string, int) {})
		if err != nil || len(res.Refused) != 1 || !dry && int(to.Log.Head().Offset-before) != res.Events {
			t.Errorf("preview %t: %+v, %v", dry, res, err)
		}
	}
	if room, _ := to.State().Room(lobby.ID); room.FileBytes != 5 {
		t.Errorf("the room has %d bytes of files, want 5", room.FileBytes)
	}
}

// Somebody who was renamed and then removed is one former member, also if an earlier export lists both addresses.
func TestRenamedLeaverIsListedOnce(t *testing.T) {
	from, to := admintest.New(t, ""), later(t)
	town(t, from, 0)
	from.Must(t, boss, &chat.CreateCategory{Info: event.CategoryInfo{Name: "Talk", Allowed: []event.Principal{"*"},
		Direct: true, ChatHistory: true}})
	bob := chat.Origin{By: "sip:bob@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	room := from.Must(t, bob, &chat.OpenDirect{With: []event.Principal{"sip:alice@contoso.test"}}).Result.Room
	account, _ := from.State().User(bob.By)
	bob.By = "sip:bob.lee@contoso.test"
	from.Must(t, boss, &chat.ChangeUser{User: account.URI, To: bob.By, Info: account.Info})
	from.Must(t, bob, &chat.Join{Rooms: []event.RoomID{room}})
	from.Must(t, bob, &chat.Post{Room: room, Text: "under the new address"})
	from.Must(t, boss, &chat.RemoveUser{User: bob.By})
	lines := export(t, from, exporter.Selection{})
	twice := rewrite(t, lines, func(row map[string]any) {
		if former, ok := row["former_members"].([]any); ok {
			row["former_members"] = append(former, map[string]any{"user": bob.By, "at": (from.Now() - 1).String()})
		}
	})
	if _, err := load(t, to, twice, false); err != nil {
		t.Fatal(err)
	}
	differ(t, content(t, export(t, to, exporter.Selection{})), content(t, lines))
}

// A role without effect does not take anybody past the pool's barrier when the denial is lifted.
func TestRestoredRoleStaysBehindABarrier(t *testing.T) {
	from, to := admintest.New(t, ""), walledPool(t)
	info := event.CategoryInfo{Name: "Deals", Allowed: []event.Principal{"*"}, ChatHistory: true}
	category := from.Must(t, boss, &chat.CreateCategory{Info: info}).Result.Category
	create := &chat.CreateRoom{Info: event.RoomInfo{Name: "Desk", Category: category}}
	for _, user := range []event.Principal{ann, ben} {
		from.Must(t, boss, &chat.CreateUser{User: user, Info: event.UserInfo{Enabled: true}})
		create.Access = append(create.Access, event.Access{Principal: user, Role: event.RoleMember})
	}
	room := from.Must(t, boss, create).Result.Room
	denying := info
	denying.Denied = []event.Principal{ben}
	from.Must(t, boss, &chat.ChangeCategory{ID: category, Info: denying})
	to.Advance(time.Hour)
	if _, err := load(t, to, file(export(t, from, exporter.Selection{})), false); err != nil {
		t.Fatal(err)
	}
	to.Must(t, boss, &chat.ChangeCategory{ID: category, Info: info})
	if s := to.State(); s.Role(room, ben) == 0 || s.Rights(room, ben).Join || !s.Rights(room, ann).Join {
		t.Errorf("ann may %+v, and ben %+v", s.Rights(room, ann), s.Rights(room, ben))
	}
}

// An export cannot shorten the pool's minimum retention without a four-eyes approval.
func TestTightenedExportNeedsApproval(t *testing.T) {
	from, to := admintest.New(t, ""), later(t)
	town(t, from, 0)
	tighten(t, from)
	lines := export(t, from, exporter.Selection{})
	if _, err := load(t, to, file(lines), false); err != nil {
		t.Fatal(err)
	}
	open, _ := to.State().CategoryByName("Open")
	open.Info.KeepDays = 30
	to.Must(t, boss, &chat.ChangeCategory{ID: open.ID, Info: open.Info})
	to.Must(t, boss, &chat.SetApprovals{On: true, Configured: []event.Principal{boss.By, "admin:second"}})
	x, head := target(to), to.Log.Head()
	administrator, err := roles.Of(string(roles.Administrator))
	if err != nil {
		t.Fatal(err)
	}
	x.Origin = boss.AsAdministrator(administrator)
	_, err = importer.Import(t.Context(), file(lines), x, false, func(string, int) {})
	if err == nil || chat.AsRefusal(err).Rule != chat.RuleSecond || to.Log.Head() != head {
		t.Errorf("without an approval: %v", err)
	}
}

// The new owner of an address keeps a reaction to a message from the time of its former owner.
func TestReactionUnderAReusedAddress(t *testing.T) {
	from, to := admintest.New(t, ""), later(t)
	town(t, from, 1)
	lobby, _ := from.State().RoomByName("Lobby")
	list, err := from.History(t.Context(), lobby.ID, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	carol, _ := from.State().User("sip:carol@contoso.test")
	const renamed, newcomer event.Principal = "sip:bob@contoso.test", "sip:dave@contoso.test"
	from.Must(t, boss, &chat.RemoveUser{User: renamed})
	from.Must(t, boss, &chat.ChangeUser{User: carol.URI, To: renamed, Info: carol.Info})
	from.Must(t, boss, &chat.RemoveUser{User: newcomer})
	from.Must(t, boss, &chat.CreateUser{User: newcomer, Info: event.UserInfo{Enabled: true}})
	for _, by := range []event.Principal{renamed, newcomer} {
		user := chat.Origin{By: by, Endpoint: "e1", Node: "n1", Incarnation: 1}
		from.Must(t, user, &chat.Join{Rooms: []event.RoomID{lobby.ID}})
		from.Must(t, user, &chat.React{Room: lobby.ID, Emoji: "👍", To: chat.Target{Seen: from.State().Offset(),
			Subject: event.Subject{MessageID: 1, MessageOffset: list[0].Offset, PostedAt: list[0].At}}})
	}
	lines := exportAll(t, from)
	if _, err := load(t, to, file(lines), false); err != nil {
		t.Fatal(err)
	}
	differ(t, content(t, exportAll(t, to)), content(t, lines))
	for _, by := range []event.Principal{renamed, newcomer} {
		timeline, err := to.Timeline(t.Context())
		own, readErr := timeline.ReactorsAs(to.State(), lobby.ID, 1, by)
		if err != nil || readErr != nil || len(own) != 1 {
			t.Errorf("the reactions of %s are %v (%v, %v)", by, own, err, readErr)
		}
	}
}

// Messages that a clock dated in the future are exported with the times of their places.
func TestRedatedMessages(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 0)
	lines := export(t, from, exporter.Selection{})
	misdated := func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
		list, err := from.History(ctx, room, first, last)
		for i := range list {
			m := &list[i]
			m.Redated, m.At = m.At, m.At+event.Time(1000*time.Hour)
			if m.Replaces.Any() {
				m.Replaces.At += event.Time(1000 * time.Hour)
			}
		}
		return list, err
	}
	var got []string
	err := exporter.Export(t.Context(), from.State(), misdated, exporter.Selection{}, func(line []byte) error {
		got = append(got, string(line))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	differ(t, got, lines)
}

// A group can grow beyond the members that one change may list.
func TestLargeGroup(t *testing.T) {
	suite.Long(t)
	from, to := admintest.New(t, ""), later(t)
	rows := []chat.ImportRow{{Kind: bulk.KindGroup, Name: "All"}}
	for i := range plan.MaxMembers + 1 {
		rows = append(rows, chat.ImportRow{Kind: bulk.KindUser, Address: fmt.Sprintf("u%d@contoso.test", i),
			MemberOf: []string{"All"}})
	}
	for _, step := range importer.Directory(rows) {
		from.Must(t, boss, step)
	}
	lines := export(t, from, exporter.Selection{})
	for _, changes := range []bool{true, false} {
		if res, err := load(t, to, file(lines), false); err != nil || (res.Events > 0) != changes {
			t.Fatalf("%d events: %v", res.Events, err)
		}
	}
	if !slices.Equal(content(t, export(t, to, exporter.Selection{})), content(t, lines)) {
		t.Error("the rows differ")
	}
}

// The note that a group's role gives access names the group.
func TestNoteNamesTheGroup(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 0)
	stage, _ := from.State().RoomByName("Stage")
	wall, _ := from.State().CategoryByName("Wall")
	wall.Info.Allowed, wall.Info.Denied, wall.Info.Creators = []event.Principal{"*"}, nil, nil
	from.Must(t, boss, &chat.ChangeCategory{ID: wall.ID, Info: wall.Info})
	desk := event.GroupPrincipal(from.State().Directory().GroupByName("Desk").ID)
	from.Must(t, boss, &chat.ChangeRoom{ID: stage.ID, Info: stage.Info,
		Access: []event.Access{{Principal: desk, Role: event.RoleMember}}})
	wall.Info.Allowed = []event.Principal{address("carol")}
	from.Must(t, boss, &chat.ChangeCategory{ID: wall.ID, Info: wall.Info})
	res, err := load(t, later(t), file(export(t, from, exporter.Selection{})), true)
	if err != nil || !strings.Contains(fmt.Sprint(res.Notes), string(desk)+` "Desk" in Stage`) {
		t.Errorf("%v, %v", res.Notes, err)
	}
}
