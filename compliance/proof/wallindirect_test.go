package proof_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/internal/rules/effect"
	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	indirectTitle = "Indirect access"
	attemptsTitle = "Refused attempts"
)

// administer commits the command of an administrator who may have an account.
func (b bank) administer(by event.Principal, c chat.Command) {
	b.t.Helper()
	b.must(olivia, c, func(all []event.Draft) []event.Draft {
		for i := range all {
			if all[i].By == olivia {
				all[i].By = by
			}
		}
		return all
	})
}

// record appends an event without asking the rules.
func (b bank) record(by event.Principal, e event.Event) {
	b.now += hour / 60
	b.append(draft(by, "", e))
}

var somePassword = event.Secret{Realm: "contoso.test", HA1SHA256: make([]byte, 32)}

func (b bank) setPassword(by, of event.Principal) {
	b.administer(by, b.account(of, func(c *chat.ChangeUser) { c.Secret = somePassword }))
}

func (b bank) read(who event.Principal, room event.RoomID) {
	b.now += hour / 60
	b.append(draft(who, room, &event.HistoryRead{}))
}

func feedOf(info event.FeedInfo) *event.FeedSet { return &event.FeedSet{Feed: "mine", Info: info} }

func (b bank) wantReservation(period event.Period, want bool) {
	b.t.Helper()
	r := b.verify(b.prove(deals, period))
	verdict, _, _ := strings.Cut(r.WallReport, "\n")
	if strings.HasSuffix(verdict, "TO REVIEW") != want || (r.WallIndirect > 0) != want || !r.Wall.Held {
		b.t.Errorf("%d to review, and the verdict is %s", r.WallIndirect, verdict)
	}
}

func TestReportListsEveryKindOfIndirectAccess(t *testing.T) {
	const used = ` bea (side B), at T; afterwards the account used room "Deal"`
	change := func(how func(*chat.ChangeUser)) func(bank) {
		return func(b bank) { b.administer(rita, b.account(bea, how)) }
	}
	record := func(e event.Event) func(bank) { return func(b bank) { b.record(rita, e) } }
	puppet := event.UserInfo{DisplayName: "Pat", Enabled: true, Unit: banking}
	tried := map[event.Kind]bool{}
	for _, c := range []struct {
		act  func(bank)
		want string
	}{
		{func(b bank) { b.setPassword(rita, bea) }, "set the password of" + used},
		{change(func(c *chat.ChangeUser) { c.Info.Email = "rita@home.test" }),
			"changed the mail address that gets the password links of" + used},
		{change(func(c *chat.ChangeUser) { c.Info.ID = guid[event.UserID](77) }),
			"gave another person's id to the account" + used},
		{change(func(c *chat.ChangeUser) { c.To = user("b") }),
			"changed the address of an account to b (side B), at T"},
		{change(func(c *chat.ChangeUser) { c.Info.Unit = "" }), "took bea (side B) off that side, at T"},
		{func(b bank) {
			b.administer(rita, &chat.CreateUser{User: user("pat"), Info: puppet, Secret: somePassword})
		},
			"created the account pat (side B) with a password, at T"},
		{record(&event.PasswordLinkIssued{User: bea}), "made a link that sets the password of" + used},
		{record(&event.EnrolmentLinkIssued{User: bea}), "made a link that enrols a second factor for" + used},
		{record(&event.FactorsReset{User: bea}), "reset the second factors of" + used},
		{record(&event.AccountUnbound{User: bea}), "let another single sign-on identity claim the account" + used},
		{record(&event.TokenIssued{Admin: bea}), "issued a token that acts as" + used},
		{record(&event.BotTokenIssued{User: bea}), "got a token of the bot" + used},
		{record(&event.TokenIssued{Admin: oscar}), "issued a token that acts as admin:oscar, at T"},
		{func(b bank) { b.record(oscar, &event.AdminRead{Credential: event.Credential{IssuedBy: rita}}) },
			"issued a token that acts as admin:oscar, which was used to read, at T"},
		{record(&event.DirectorySet{Directory: "mine"}),
			"set up or changed a directory, which decides who signs in to any account, at T"},
		{record(&event.FormerAddressImported{User: bea, Until: 1, ID: guid[event.UserID](77)}),
			"imported a former address, which changes who wrote as bea (side B), at T"},
		{record(feedOf(event.FeedInfo{})), `set up or changed the feed "mine", at T; it selects all rooms`},
		{record(feedOf(event.FeedInfo{Rooms: list(deal)})),
			`set up or changed the feed "mine", at T; it selects room "Deal"`},
		{func(b bank) {
			b.record(rita, feedOf(event.FeedInfo{Categories: list(general)}))
			b.record(rita, &event.FeedRemoved{Feed: "mine"})
		}, `set up or changed the feed "mine", at T; it selects room "Notes", room "Deal", room "Shared"`},
	} {
		b := walledBank(t)
		before := len(b.log)
		c.act(b)
		for _, e := range b.log[before:] {
			tried[e.kind] = true
		}
		b.read(bea, deal)
		b.wantSection(event.Period{}, indirectTitle, "rita (side A): "+c.want)
		b.wantReservation(event.Period{}, true)
	}
	for _, kind := range effect.AccessKinds() {
		if !tried[kind] {
			t.Errorf("no case has %s", kind)
		}
	}
}

func TestReportOmitsWhatGivesNoAccessToASide(t *testing.T) {
	b := walledBank(t)
	b.setPassword(bea, bea)
	b.setPassword(olivia, nora)
	b.administer(rita, b.account(bea, func(c *chat.ChangeUser) { c.Info.DisplayName = "Beatrice" }))
	b.record(rita, feedOf(event.FeedInfo{Adapter: "syslog"}))
	b.record(rita, feedOf(event.FeedInfo{Rooms: list(townHall, vacant)}))
	b.read(bea, deal)
	b.wantSection(event.Period{}, indirectTitle)
	b.wantReservation(event.Period{}, false)

	b.read(nora, deal)
	b.wantSection(event.Period{}, indirectTitle,
		`admin:olivia (no side): set the password of nora, at T; afterwards the account used room "Deal"`)
	b.wantReservation(event.Period{}, true)
	if r := b.reportIn("parley-wall/2", deals); r.WallIndirect > 0 || !r.WallOmitsIndirect {
		t.Errorf("the report of release 0.4 lists indirect access:\n%s", r.WallReport)
	}
}

func TestEarlierAccessLastsIntoThePeriod(t *testing.T) {
	b := newBank(t)
	b.setPassword(rita, bea) // even before the barrier
	b.must(olivia, wallOfDeals(townHall))
	b.setPassword(rita, ben)
	b.setPassword(ben, ben)
	b.record(rita, &event.PasswordLinkIssued{User: nora})
	b.setPassword(nora, nora) // with that link
	b.record(rita, &event.FeedSet{Feed: "gone"})
	b.record(rita, &event.FeedRemoved{Feed: "gone"})
	b.record(olivia, feedOf(event.FeedInfo{}))
	period := b.nextPeriod()
	b.read(ben, deal)
	b.wantReservation(period, false)
	b.read(bea, deal)
	b.read(nora, deal)
	const used = `, at T, before the period; afterwards the account used room "Deal"`
	b.wantSection(period, indirectTitle,
		"rita (side A): set the password of bea (side B)"+used,
		"rita (side A): made a link that sets the password of nora"+used,
		`admin:olivia (no side): set up or changed the feed "mine", at T, before the period; it selects all rooms`)
	b.wantReservation(period, true)
	if b.indexed(64).sameAsWhole(deals, period) == "" {
		t.Error("there is no short proof")
	}
}

func TestChangeOfAnAccountInAnOlderFormatIsPerhapsAPassword(t *testing.T) {
	b := bank{newPool(t, oldlog.Format02)}
	b.commit(draft(olivia, "", &event.FormatRaised{Format: event.Format04}))
	b.found()
	b.must(olivia, wallOfDeals(townHall))
	b.setPassword(rita, bea)
	b.wantSection(event.Period{}, indirectTitle, "rita (side A): perhaps set the password of bea (side B), at T")
	if report := b.verify(b.prove(deals, event.Period{})).WallReport; !strings.Contains(report, "who set a password") {
		t.Errorf("the report does not say what it cannot show:\n%s", report)
	}
}

// attempt commits what the rules record of a command that they refuse, and returns the number of events.
func (b bank) attempt(by event.Principal, c chat.Command) int {
	b.t.Helper()
	events, err := b.decide(b.state, by, c)
	if err == nil {
		b.t.Fatalf("%T is not refused", c)
	}
	b.commit(events...)
	return len(events)
}

func TestReportListsRefusedAttempts(t *testing.T) {
	b := walledBank(t)
	manager := event.Access{Principal: nora, Role: event.RoleManager}
	b.must(olivia, b.room(deal, func(info *event.RoomInfo) { info.Privacy = event.PrivacySecret }, manager))
	b.attempt(rita, &chat.OpenDirect{With: list(bea)})
	b.attempt(nora, b.room(deal, nil, members(ravi)...))
	b.attempt(rita, &chat.Join{Rooms: list(deal)})
	b.attempt(rita, &chat.Post{Room: deal, Text: "the same attempt in the same hour"})
	b.attempt(rita, &chat.Join{Rooms: list(vacant)}) // she is only no member
	b.now += hour
	b.attempt(rita, &chatcmd.TryRoom{Room: deal})
	b.must(bea, &chat.Join{Rooms: list(deal, notes), Batch: true})
	b.wantSection(event.Period{}, attemptsTitle,
		"rita (side A): tried to begin a conversation with bea, at T",
		`nora (no side), room "Deal": tried to bring ravi into a room, at T`,
		`rita (side A), room "Deal": tried to use the room, 2 times from T to T`,
		`bea (side B), room "Notes": tried to use the room, at T`)
	b.wantReservation(event.Period{}, false)
}

func TestRefusedAttemptsCannotFloodTheLog(t *testing.T) {
	b := walledBank(t)
	var rooms []event.RoomID
	for i := range 30 {
		id := guid[event.RoomID](100 + i)
		info := event.RoomInfo{Name: "Deal " + string(id), Category: general}
		b.must(olivia, &chat.CreateRoom{ID: id, Info: info, Access: members(bea)})
		rooms = append(rooms, id)
	}
	recorded := 0
	for _, id := range append(rooms, rooms...) {
		recorded += b.attempt(rita, &chat.Join{Rooms: list(id)})
	}
	before := len(b.log)
	b.must(ravi, &chat.Join{Rooms: rooms, Batch: true})
	if inBatch := len(b.log) - before; recorded != 20 || inBatch != 20 {
		t.Errorf("%d single attempts are recorded, and %d of a batch", recorded, inBatch)
	}
	report := b.verify(b.prove(deals, event.Period{})).WallReport
	if strings.Count(report, "further attempts of that hour are not recorded") != 2 {
		t.Errorf("the report does not say that both have reached the limit:\n%s", report)
	}
}

func TestReportListsFeedsOfConfigurationFiles(t *testing.T) {
	const node, line = "node:n1", `node:n1 (no side): %s the feed "archive" of a configuration file, at T; ` +
		"it selects all rooms"
	b := walledBank(t)
	b.record(olivia, feedOf(event.FeedInfo{Adapter: "syslog"}))
	b.record(node, &event.FeedClaimed{Feed: "mine", Epoch: 1})
	b.record(node, &event.FeedClaimed{Feed: "archive", Epoch: 1})
	b.now += hour
	later := event.Period{Since: b.now}
	b.record(node, &event.FeedCut{Feed: "archive", Epoch: 1, First: 1, Last: 2})
	b.wantSection(event.Period{}, indirectTitle, fmt.Sprintf(line, "started"))
	b.wantReservation(event.Period{}, true)
	b.wantSection(later, indirectTitle, fmt.Sprintf(line, "ran"))
	b.wantReservation(later, false)
}
