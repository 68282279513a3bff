package proof_test

import (
	"archive/zip"
	"bytes"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// The titles of the sections for examiners begin with these words.
const (
	leaversTitle  = "People who left a side, and"
	bridgesTitle  = "People on neither side"
	onSideTitle   = "Reads and writes across"
	onNoSideTitle = "Reads and writes in rooms"
)

var reportTime = regexp.MustCompile(`\d{4}-\S+ \S+ UTC`)

// wantSection proves and verifies a period, and compares the lines of a section, with T for each time.
func (b bank) wantSection(period event.Period, title string, want ...string) {
	b.t.Helper()
	r := b.verify(b.prove(deals, period))
	if len(r.Findings) > 0 {
		b.t.Fatalf("%v\n%s", r.Findings, r.WallReport)
	}
	_, section, found := strings.Cut(r.WallReport, "\n"+title)
	section, _, _ = strings.Cut(section, "\n\n")
	_, section, _ = strings.Cut(strings.ReplaceAll(section, "\n  ", "\n"), "\n")
	section = strings.ReplaceAll(reportTime.ReplaceAllString(section, "T"), "@contoso.test", "")
	if !found || section != strings.Join(want, "\n") {
		b.t.Errorf("%s:\n got %s\nwant %s", title, section, strings.Join(want, "\n"))
	}
}

func walledBank(t *testing.T) bank {
	b := newBank(t)
	b.must(olivia, wallOfDeals(townHall))
	return b
}

func TestReportNamesTheRoomsThatALeaverUsed(t *testing.T) {
	b := walledBank(t)
	b.must(olivia, b.group(equities, nil, list(ravi)))
	b.must(olivia, b.group(research, nil, list(rita)))
	b.must(rita, &chat.Post{Room: notes, Text: "SECRET goodbye"})
	b.must(olivia, b.room(deal, nil, members(rita)...))
	b.must(rita, &chat.Join{Rooms: list(deal)})
	b.must(olivia, b.group(research, list(rita), nil))
	b.must(rita, &chat.Post{Room: notes, Text: "SECRET price"})
	b.wantSection(event.Period{}, leaversTitle,
		"ravi: left side A at T; used no such room in the period",
		`rita: left side A at T, and returned at T; was in room "Deal" from T to T; `+
			`afterwards wrote in room "Notes" of side A at T`)
	if report := b.verify(b.prove(deals, event.Period{})).WallReport; !strings.Contains(report, "\nTO REVIEW: ") {
		t.Errorf("the verdict stands alone:\n%s", report)
	}
}

func TestReportNamesWhoLeftBeforeThePeriodAndStaysInARoom(t *testing.T) {
	b := walledBank(t)
	b.must(olivia, b.group(equities, nil, list(ravi)))
	b.must(olivia, b.group(research, nil, list(rita)))
	b.must(olivia, b.room(deal, nil, members(rita)...))
	b.must(rita, &chat.Join{Rooms: list(deal)})
	period := event.Period{Since: b.now + 1}
	b.must(bea, &chat.Post{Room: deal, Text: "SECRET price"})
	b.wantSection(period, leaversTitle, `rita: left side A at T; was in room "Deal" at T`)
}

func TestReportNamesWhoIsOnNeitherSideAndInRoomsOfBoth(t *testing.T) {
	b := walledBank(t)
	const line = `nora: of side A room "Notes"; of side B room "Deal"`
	b.must(olivia, &chat.RemoveRoom{ID: forum})
	b.wantSection(event.Period{}, bridgesTitle, line)

	b.must(olivia, b.room(deal, nil, event.Access{Principal: nora}))
	b.wantSection(event.Period{}, bridgesTitle, line)
	period := event.Period{Since: b.now + 1}
	b.must(bea, &chat.Post{Room: deal, Text: "SECRET price"})
	b.wantSection(period, bridgesTitle)

	b.must(olivia, b.room(deal, nil, members(nora)...)) // she never opens it
	b.wantSection(period, bridgesTitle, line)
}

func TestReportNamesWhatAdministratorsDidAcross(t *testing.T) {
	b := walledBank(t)
	read := func(by event.Principal, scope *event.Disclosure) {
		b.commit(draft(by, "", &event.AdminRead{What: "log.read", Disclosed: scope}))
	}
	for _, admin := range list(bea, olivia) {
		for _, room := range list(notes, deal, townHall) {
			stored, _ := b.state.Room(room)
			b.now += hour
			b.commit(draft(admin, room, &event.RoomChanged{Info: stored.Info, NewTopic: true}))
		}
	}
	b.now += hour
	b.commit(draft(rita, deal, &event.MessagesRemoved{Until: b.now, Replaced: true, Text: "SECRET text"}))
	for _, scope := range []*event.Disclosure{
		{Route: "/case/zip", Messages: true, Files: true, Rooms: list(notes, deal, shared)},
		{Route: "/activity", SearchWords: true},
		{Route: "/rooms/{room}/past", Details: true, Rooms: list(deal)},
		{Route: "/case/count", Rooms: list(deal)},
		nil,
	} {
		b.now += hour
		read(rita, scope)
	}
	b.now += hour
	b.commit(draft(rita, "", &event.MessagesShown{Shown: list(event.Hit{Room: notes}, event.Hit{Room: deal})}))
	read(oscar, &event.Disclosure{Route: "/rooms/{room}/past", Details: true, Rooms: list(deal)})
	const inDeal = `rita (side A), room "Deal" (a room of side B): `
	b.wantSection(event.Period{}, onSideTitle,
		`bea (side B), room "Notes" (a room of side A): set the topic, at T`,
		inDeal+"replaced messages with a text, at T",
		inDeal+"could read messages, files through /case/zip, at T",
		`rita (side A), room "Shared" (frozen): could read messages, files through /case/zip, at T`,
		"rita (side A), any room: could read search words through /activity, at T",
		inDeal+"could read room details through /rooms/{room}/past, at T",
		"rita (side A), any room: perhaps could read messages, files, room details, search words "+
			"through log.read, at T",
		inDeal+"got messages, at T")
	b.wantSection(event.Period{}, onNoSideTitle,
		`admin:olivia (no side), room "Notes" (a room of side A): set the topic, at T`,
		`admin:olivia (no side), room "Deal" (a room of side B): set the topic, at T`)
	b.wantSection(event.Period{Since: b.now}, onSideTitle, inDeal+"got messages, at T")

	b.now += hour
	read(rita, &event.Disclosure{Route: "/messages/page", InFiles: true})
	b.commit(draft(rita, "", &event.MessagesShown{Excerpts: list(event.FileHit{Room: deal, File: "f"})}))
	b.wantSection(event.Period{Since: b.now}, onSideTitle, inDeal+"got excerpts of files, at T")
}

func (b bank) adminRead(by event.Principal, read event.AdminRead) {
	b.now += hour
	b.commit(draft(by, "", &read))
}

func exportOf(rooms ...event.RoomID) event.AdminRead {
	scope := &event.Disclosure{Route: "/case/zip", Messages: true, Rooms: rooms}
	return event.AdminRead{What: "log.read", Disclosed: scope}
}

func TestReportNamesAnAdministratorWhoStepsOffTheirSide(t *testing.T) {
	for _, c := range []struct {
		read          event.AdminRead
		leaver, where string
	}{
		{exportOf(deal), `could read room "Deal"`, `room "Deal" (a room of side B)`},
		{exportOf(), "could read any room", "any room"},
	} {
		b := walledBank(t)
		b.must(olivia, b.group(research, nil, list(rita)))
		b.adminRead(rita, c.read)
		b.adminRead(rita, c.read)
		b.adminRead(rita, exportOf(notes))
		b.must(olivia, b.group(research, list(rita), nil))
		b.must(rita, &chat.Post{Room: notes, Text: "SECRET price"})
		b.wantSection(event.Period{}, leaversTitle, "rita: left side A at T, and returned at T; "+c.leaver+
			` from T to T; afterwards wrote in room "Notes" of side A at T`)
		b.wantSection(event.Period{}, onSideTitle,
			"rita (had left side A), "+c.where+": could read messages through /case/zip, 2 times from T to T")
		b.wantSection(event.Period{}, onNoSideTitle,
			`rita (no side), room "Notes" (a room of side A): could read messages through /case/zip, at T`)
		const notice = "of the other: 1; reads and writes across the barrier through the admin API: 2."
		if report := b.verify(b.prove(deals, event.Period{})).WallReport; !strings.Contains(report, notice) {
			t.Errorf("no %q in\n%s", notice, report)
		}
	}
}

var saveWall = flag.String("save-wall", "", "zip file to which TestReportWithEveryFinding writes its proof")

// cmd/parley-verify/testdata/wall2.zip has this story. A new version of the report needs a new file beside that one.
func TestReportWithEveryFinding(t *testing.T) {
	b := walledBank(t)
	b.must(olivia, b.group(equities, nil, list(ravi)))
	b.must(olivia, b.group(research, nil, list(rita)))
	b.must(olivia, b.room(deal, nil, members(rita, ravi)...))
	b.must(ravi, &chat.Join{Rooms: list(deal)})
	b.adminRead(rita, exportOf(notes, deal, shared))
	b.adminRead(rita, exportOf())
	b.must(rita, &chat.Join{Rooms: list(deal)})
	b.must(rita, &chat.Post{Room: deal, Text: "SECRET rating"})
	b.must(olivia, b.group(research, list(rita), nil))
	b.must(rita, &chat.Post{Room: notes, Text: "SECRET price"})
	for _, right := range list("message.remove", "wall.read", "wall.change", "log.read", "message.read", "room.read") {
		for _, room := range list("", notes) { // without Disclosed, for each case of the assumed scope
			b.adminRead(bea, event.AdminRead{What: right, OnlyRoom: room})
			b.adminRead(bea, event.AdminRead{What: right, OnlyRoom: room, Listed: true})
		}
	}
	listed := exportOf(notes)
	listed.Listed, listed.Disclosed.Files = true, true
	b.adminRead(ben, listed)
	b.commit(draft(ben, "", &event.MessagesShown{Shown: list(event.Hit{Room: notes})}))
	b.commit(draft(ben, notes, &event.MessagesRemoved{Until: b.now, Replaced: true, Text: "SECRET text"}))
	b.adminRead(oscar, exportOf(deal))
	b.attempt(ben, &chat.Join{Rooms: list(notes)})
	b.setPassword(oscar, ben)
	b.read(ben, deal)
	b.record(ben, feedOf(event.FeedInfo{Rooms: list(notes)}))

	files := b.prove(deals, event.Period{})
	r := b.verify(files)
	for _, title := range list(leaversTitle, bridgesTitle, onSideTitle, onNoSideTitle, indirectTitle, attemptsTitle) {
		if len(r.Findings) > 0 || !regexp.MustCompile(`\n`+title+`.*: \d+\n`).MatchString(r.WallReport) {
			t.Fatalf("findings %v, or nothing under %q in\n%s", r.Findings, title, r.WallReport)
		}
	}
	if *saveWall != "" {
		var zipped bytes.Buffer
		w := zip.NewWriter(&zipped)
		b.check(w.AddFS(files))
		b.check(w.Close())
		b.check(os.WriteFile(*saveWall, zipped.Bytes(), 0o600))
	}
}

func TestReportDoesNotVerifyAsAnotherVersion(t *testing.T) {
	b := walledBank(t)
	if r := b.reportIn("parley-wall/4", deals); !strings.Contains(fmt.Sprint(r.Findings), "report.txt: does not say") {
		t.Errorf("no finding in\n%s", r.WallReport)
	}
}
