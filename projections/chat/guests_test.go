package chat

import (
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/roles"
)

var (
	gina  = event.UserPrincipal("gina@client.test")
	rival = event.UserPrincipal("rita@rival.test")
)

func asGuest(guest event.Principal) Origin {
	o := as("cat")
	o.By = guest
	return o
}

// firm is an office, with approvals, in which cat looks after the guest gina, and dan after a rival.
type firm struct {
	*office
	clients         event.CategoryID
	deal, rivalDeal event.RoomID
}

func newFirm(t *testing.T) *firm {
	f := &firm{office: newOffice(t)}
	f.must(admin, f.edit(f.cat, func(i *event.CategoryInfo) { i.Direct = true }))
	f.clients = f.category("Clients", []event.Principal{Everyone}, func(i *event.CategoryInfo) {
		i.Guests, i.Direct, i.Creators = true, true, []event.Principal{Everyone}
	})
	f.deal = f.make(event.RoomInfo{Name: "Deal", Category: f.clients}, give(user("cat"), manager|member))
	f.rivalDeal = f.make(event.RoomInfo{Name: "Rival", Category: f.clients}, give(user("dan"), manager|member))
	f.must(f.ann, f.admit(gina, f.deal))
	f.must(f.ann, f.admit(rival, f.rivalDeal))
	return f
}

func (f *firm) admit(guest event.Principal, rooms ...event.RoomID) *chatcmd.AdmitGuest {
	return &chatcmd.AdmitGuest{User: guest, Until: f.now + event.Time(time.Hour), Rooms: rooms}
}

func (f *firm) account(p event.Principal, change func(*event.UserInfo)) *ChangeUser {
	account, _ := f.s.User(p)
	change(&account.Info)
	return &ChangeUser{User: p, Info: account.Info}
}

func (f *firm) roles(room event.RoomID, access ...event.Access) *ChangeRoom {
	return &ChangeRoom{ID: room, Info: f.info(room), Access: access}
}

func (f *firm) signIn(door event.Door) *SignIn {
	in := &SignIn{ID: SignInIDOf(uint64(f.s.Offset())), Door: door}
	if door != event.DoorSIP {
		in.SHA256, in.Expires = make([]byte, 32), f.now+ApprovalFor
	}
	if door == event.DoorProvider {
		in.Issuer, in.Subject = "https://idp.test", "1"
	}
	return in
}

func TestAGuestAcceptsTheNotice(t *testing.T) {
	f := newFirm(t)
	f.must(admin, &chatcmd.SetMonitoringNotice{Text: "Chats are recorded."})
	notice, _ := f.s.MonitoringNotice()
	f.must(asGuest(gina), &chatcmd.AcceptMonitoringNotice{Version: notice.Version})
	if f.s.MustAcceptNotice(gina) || !f.s.MustAcceptNotice(rival) {
		t.Error("want an acceptance of gina alone")
	}
}

func TestAGuestCanReadNoOtherRoomAtAnyEvent(t *testing.T) {
	f := &firm{office: newOffice(t)}
	own := f.group("Guests", user("dan"))
	f.clients = f.category("Clients", nil, func(i *event.CategoryInfo) { i.Guests = true })
	f.deal = f.make(event.RoomInfo{Name: "Deal", Category: f.clients})
	if _, groups, _ := f.s.Directory().Counts(); groups != 1 || f.s.HasGuests() {
		t.Fatal("the pool has changed before its first guest")
	}
	replayed := f.s.Clone()
	for _, e := range f.must(f.ann, f.admit(gina, f.deal)).Events {
		if err := replayed.FoldDrafts([]event.Draft{e}, f.now); err != nil {
			t.Fatal(err)
		}
		if replayed.Rights(f.desk, gina) != (Rights{}) {
			t.Errorf("after %s the guest has rights in an open room", e.Event.Kind())
		}
	}
	if !f.s.Rights(f.deal, gina).Post || !slices.Equal(f.s.GuestsIn(f.deal), []event.Principal{gina}) {
		t.Error("the guest is not in her room")
	}
	if members := slices.Collect(f.s.Directory().Members(event.GroupPrincipal(own))); len(members) != 1 {
		t.Errorf("the firm's own group Guests has %v", members)
	}
	later := f.category("Later", []event.Principal{Everyone, gina, AllGuests}, func(*event.CategoryInfo) {})
	f.must(admin, f.edit(f.cat, func(i *event.CategoryInfo) { i.Denied = nil }))
	if f.s.Covers(later, gina) || f.s.Covers(f.cat, gina) {
		t.Error("an ordinary category admits the guest")
	}
}

func TestWhatAGuestCannotBeGiven(t *testing.T) {
	f := newFirm(t)
	team := f.group("Team")
	guestGroup, _ := AllGuests.Group()
	unit := f.must(admin, &CreateUnit{Info: event.UnitInfo{Name: "Sales"}}).Result.Unit
	talk := f.must(as("cat"), &OpenDirect{With: []event.Principal{user("dan")}}).Result.Room
	movedTalk := f.info(talk)
	movedTalk.Category = f.clients
	open, moved := f.info(f.deal), f.info(f.desk)
	open.Privacy, moved.Category = event.PrivacyOpen, f.clients
	past := f.admit(gina, f.deal)
	past.Until = f.now
	inTeam := bulk.Row{Kind: bulk.KindUser, Address: "new@client.test", Has: bulk.HasGuestUntil,
		GuestUntil: f.now + 1, MemberOf: []string{"Team"}}
	for _, row := range []struct {
		command Command
		words   string
	}{
		{f.admit(user("cat"), f.deal), "colleague"},
		{f.admit(user("nobody"), f.deal), "colleague"},
		{f.admit(gina, f.desk), "not in a guest category"},
		{f.admit(gina), "needs 1 to"},
		{past, "in the future"},
		{f.account(gina, func(i *event.UserInfo) { i.GuestUntil = 0 }), "cannot become one of the staff"},
		{f.account(user("cat"), func(i *event.UserInfo) { i.GuestUntil = 1 }), "cannot become a guest"},
		{f.account(gina, func(i *event.UserInfo) { i.Unit = unit }), "in a unit"},
		{f.account(gina, func(i *event.UserInfo) { i.Bot = true }), "bot"},
		{&ChangeAdmin{Admin: gina, Roles: administrator}, "no roles"},
		{f.members(team, gina), "members of groups"},
		{f.members(team, AllGuests), "members of groups"},
		{&ImportDirectory{Rows: []bulk.Row{inTeam}}, "members of groups"},
		{f.members(guestGroup), "built in"},
		{&RemoveGroup{ID: guestGroup}, "refers to"},
		{f.roles(f.desk, give(gina, member)), "is a guest"},
		{f.roles(f.deal, give(gina, member|manager)), "cannot be its manager"},
		{f.roles(f.deal, give(Everyone, member)), "must name accounts"},
		{f.roles(f.deal, give(AllGuests, member)), "must name accounts"},
		{f.roles(f.deal, give(event.DomainPrincipal("rival.test"), member)), "must name accounts"},
		{&ChangeRoom{ID: f.deal, Info: open}, "must be secret"},
		{&ChangeRoom{ID: f.desk, Info: moved}, "must be secret"},
		{&ChangeRoom{ID: talk, Info: movedTalk}, "only direct conversations with a guest"},
		{f.edit(f.cat, func(i *event.CategoryInfo) { i.Guests = true }), "guest category"},
	} {
		f.refusedSaying(admin, row.command, row.words)
	}
	for _, door := range []event.Door{event.DoorSIP, event.DoorBot, event.DoorProvider} {
		f.refusedSaying(asGuest(gina), f.signIn(door), "is a guest")
	}
	f.refusedSaying(asGuest(gina), &CreateRoom{Info: event.RoomInfo{Name: "Desk", Category: f.clients}},
		"guests cannot")
	f.refusedSaying(asGuest(gina), join(f.desk), "there is no room")
}

func TestAListOfStaffChangesNoGuest(t *testing.T) {
	f := newFirm(t)
	f.must(admin, f.account(gina, func(i *event.UserInfo) { i.Enabled = false }))
	row := bulk.Row{Line: 2, Kind: bulk.KindUser, Address: gina.Address(), Has: bulk.HasEnabled, Enabled: true}
	f.refusedSaying(admin, &ImportDirectory{Rows: []bulk.Row{row}}, "is a guest")
}

func TestAManagerIsWarnedBeforeAGuestGetsTheHistory(t *testing.T) {
	f := newFirm(t)
	f.must(as("cat"), join(f.deal))
	f.must(as("cat"), &Post{Room: f.deal, Text: "x"})
	add := f.roles(f.deal, give(rival, member))
	f.refusedSaying(as("cat"), add, "all earlier messages")
	add.SharesHistory = true
	f.must(as("cat"), add)
}

func TestNotesAreOnlyForStaffAndOutsideGuestCategories(t *testing.T) {
	f := newFirm(t)
	f.refusedSaying(asGuest(gina), &OpenDirect{Notes: true}, "guests have no notes")
	if notes := f.must(as("cat"), &OpenDirect{Notes: true}).Result.Room; f.s.IsGuestRoom(notes) {
		t.Error("notes are in the guest category, whose name comes first")
	}
}

func TestConversationsOfGuestsNeedASharedRoom(t *testing.T) {
	f := newFirm(t)
	with := func(people ...event.Principal) *OpenDirect { return &OpenDirect{With: people} }
	for _, stranger := range []event.Principal{user("dan"), rival, user("nobody")} {
		f.refusedSaying(asGuest(gina), with(stranger), "only to people who share a room")
	}
	f.refusedSaying(as("cat"), with(gina, user("dan")), "share a room")
	if staff := f.must(as("cat"), with(user("dan"))).Result.Room; f.s.IsGuestRoom(staff) {
		t.Error("a conversation of staff is in the guest category, whose name comes first")
	}
	talk := f.must(asGuest(gina), with(user("cat"))).Result.Room
	f.must(asGuest(gina), join(talk))
	f.must(as("cat"), join(talk))
	f.must(f.ann, f.admit(gina, f.rivalDeal))
	f.must(as("cat"), f.roles(f.deal, give(gina, 0)))
	for _, by := range []Origin{asGuest(gina), as("cat")} {
		f.refusedSaying(by, &Post{Room: talk, Text: "x"}, "no longer shares a room")
		f.refusedSaying(by, &React{Room: talk, Emoji: "👍"}, "no longer shares a room")
	}
	if !f.s.Rights(talk, gina).ReadHistory {
		t.Error("the guest cannot read her conversation")
	}
}

func TestAGuestEndsWithTheLastRoom(t *testing.T) {
	for name, end := range map[string]func(*firm){
		"taken out": func(f *firm) { f.must(as("cat"), f.roles(f.deal, give(gina, 0))) },
		"removed":   func(f *firm) { f.must(f.ben, f.ask(f.ann, &RemoveRoom{ID: f.deal})) },
		"moved": func(f *firm) {
			info := f.info(f.deal)
			info.Category = f.cat
			f.must(admin, &ChangeRoom{ID: f.deal, Info: info})
		},
		"category": func(f *firm) {
			f.must(admin, f.edit(f.clients, func(i *event.CategoryInfo) { i.Guests = false }))
		},
	} {
		f := newFirm(t)
		talk := f.must(asGuest(gina), &OpenDirect{With: []event.Principal{user("cat")}}).Result.Room
		f.must(asGuest(gina), f.signIn(event.DoorPage))
		f.must(asGuest(gina), &Join{Rooms: []event.RoomID{f.deal, talk}})
		link := &IssuePasswordLink{User: gina, SignIn: SignInIDOf(1), SHA256: make([]byte, 32), Expires: f.now * 2}
		f.must(admin, link)
		end(f)
		if f.s.Enabled(gina) || len(slices.Collect(f.s.SignIns(gina))) > 0 || f.s.Participates(talk, gina) {
			t.Errorf("%s: the guest keeps her account, a sign-in or a session", name)
		}
	}
}

func TestAGuestEndsAtTheDate(t *testing.T) {
	f := newFirm(t)
	f.must(asGuest(gina), f.signIn(event.DoorPage))
	f.must(asGuest(gina), join(f.deal))
	cookie := slices.Collect(f.s.SignIns(gina))[0]
	f.now += event.Time(time.Hour)
	f.refusedSaying(asGuest(gina), &Post{Room: f.deal, Text: "x"}, "ended at")
	if f.s.CredentialWorks(&cookie, f.now) {
		t.Error("the cookie works after the date")
	}
	f.must(admin, f.account(gina, func(i *event.UserInfo) { i.Enabled = false }))
	f.refusedSaying(admin, f.account(gina, func(i *event.UserInfo) { i.Enabled = true }), "set a later date")
	f.must(f.ann, f.admit(gina, f.rivalDeal))
	if f.s.Rights(f.deal, gina).Join || !f.s.Rights(f.rivalDeal, gina).Join {
		t.Error("a new invitation must give its own rooms, and only those")
	}
}

func TestAnEndedGuestReturnsOnlyWithARoomAndADate(t *testing.T) {
	f := newFirm(t)
	enable := func(i *event.UserInfo) { i.Enabled = true }
	extend := func(i *event.UserInfo) { i.GuestUntil += event.Time(time.Hour) }
	f.must(as("dan"), f.roles(f.rivalDeal, give(rival, 0)))
	f.refusedSaying(admin, f.account(rival, enable), "with the last room")
	f.refusedSaying(admin, f.account(rival, extend), "user invite --guest")

	f.now += event.Time(time.Hour)
	f.refusedSaying(admin, f.account(gina, enable), "ended at")
	f.must(admin, f.account(gina, func(i *event.UserInfo) { i.Enabled = false }))
	f.refusedSaying(admin, f.account(gina, extend), "--disabled=false")
	both := f.account(gina, extend)
	both.Info.Enabled = true
	if f.must(admin, both); !f.s.Rights(f.deal, gina).Join {
		t.Error("the guest stays locked out")
	}
}

func TestAChangedEndDateNeedsConfirmation(t *testing.T) {
	f := newFirm(t)
	second := f.make(event.RoomInfo{Name: "Second", Category: f.clients})
	account, _ := f.s.User(gina)
	end, unforced := account.Info.GuestUntil, f.ann
	unforced.Unforced = true
	until := func(date event.Time) *chatcmd.AdmitGuest {
		return &chatcmd.AdmitGuest{User: gina, Until: date, Rooms: []event.RoomID{second}}
	}
	old := "from " + end.UTC().Format(time.RFC3339)
	for _, shift := range []time.Duration{time.Minute, -time.Minute} {
		f.refusedSaying(unforced, until(end+event.Time(shift)), old)
		f.refusedSaying(unforced, until(end+event.Time(shift)), `also in 1 room: "Deal"`)
	}
	f.must(unforced, until(end))

	before := f.s.Clone()
	f.must(f.ann, until(end+event.Time(time.Hour)))
	if _, err := JudgeImport(&unforced, before, f.s, f.now); err == nil || !strings.Contains(err.Error(), old) {
		t.Errorf("an import with another date: %v", err)
	}
	limited := unforced
	limited.Roles, _ = roles.Of(string(roles.UserAdministrator))
	if _, err := JudgeImport(&limited, before, f.s, f.now); err == nil || strings.Contains(err.Error(), "Deal") {
		t.Errorf("an administrator who may not know of all rooms gets: %v", err)
	}

	f.now += event.Time(3 * time.Hour) // no job has disabled her yet
	f.must(unforced, until(f.now+event.Time(time.Hour)))
	if f.s.Rights(f.deal, gina).Join {
		t.Error("an invitation after the end prolongs the first room")
	}
}

func TestARefusedUploadNamesTheCategoryOnlyToStaff(t *testing.T) {
	f := newFirm(t)
	f.must(asGuest(gina), join(f.deal))
	f.must(as("cat"), join(f.deal))
	for _, allowsFiles := range []bool{false, true} {
		f.must(admin, f.edit(f.clients, func(i *event.CategoryInfo) { i.FileUpload, i.FileQuota = allowsFiles, 1 }))
		for _, person := range []event.Principal{gina, user("cat")} {
			err := f.s.MayUpload(f.deal, person, 2)
			if err == nil || strings.Contains(err.Error(), "Clients") == (person == gina) {
				t.Errorf("%s, where files are allowed (%t): %v", person, allowsFiles, err)
			}
		}
	}
}

func TestNoGuestConnectsTheSidesOfABarrier(t *testing.T) {
	f := newFirm(t)
	f.wall() // between cat and dan
	f.refusedSaying(f.ann, f.admit(gina, f.rivalDeal), `both sides of information barrier "Great"`)
	f.refusedSaying(as("dan"), f.roles(f.rivalDeal, give(gina, member)), "both sides of an information barrier")
	neutral := f.make(event.RoomInfo{Name: "Neutral", Category: f.clients}, give(gina, member))
	f.refusedSaying(f.ann, f.roles(neutral, give(user("dan"), member)), "both sides")

	f = newFirm(t)
	f.must(f.ann, f.admit(gina, f.rivalDeal))
	f.wall()
	if f.s.Enabled(gina) || !f.s.Enabled(rival) {
		t.Error("a new barrier must disable the guest who connects its sides, and no other")
	}
	f.refusedSaying(f.ann, f.account(gina, func(i *event.UserInfo) { i.Enabled = true }), "both sides")
	f.must(f.ann, f.admit(gina, f.deal))
}
