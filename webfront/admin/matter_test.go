package admin_test

import (
	"encoding/csv"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/internal/desk"
)

// matterOf returns the terms and the marks of a hold in one line.
func (f *fixture) matterOf(hold string) string {
	f.t.Helper()
	matter := want[objects.Matter](f, 200, "GET", "/holds/"+hold+"/matter", "")
	return matter.Terms + ": " + joined(matter.Marks, func(m objects.MarkInMatter) string {
		return strings.TrimSpace(fmt.Sprintf("%s/%d %s %s", m.RoomName, m.MessageID, m.Mark, m.Reason))
	})
}

func newMatter(t *testing.T) (*fixture, event.RoomID) {
	f := newFixture(t)
	f.town()
	f.desks()
	hall := f.openRoom("Hall")
	f.write(hall, "alice", "falcon one")
	f.write(hall, "alice", "=falcon two")
	f.write(hall, "bob", "falcon three")
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["alice"],"with_rooms":false}`)
	return f, hall
}

// Release 0.7 would demand all lines of a list in one message.
func TestAListOfTermsWaitsForTheUpgrade(t *testing.T) {
	t.Parallel()
	const list = `{"terms":"- heron,\r\n- osprey"}`
	f, _ := newMatter(t)
	f.same("cleaned", want[objects.TermsSet](f, 200, "PUT", "/holds/H/terms", list).Terms, "heron\nosprey")
	f = fixtureOf(t, admintest.NewIn(t, "", event.Format07))
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{}`)
	want[objects.TermsSet](f, 200, "PUT", "/holds/H/terms", `{"terms":"heron OR osprey"}`)
	for _, body := range []string{list, `{"terms":"heron, osprey"}`} {
		if got := f.do("PUT", "/holds/H/terms", body).Body.String(); !strings.Contains(got, "upgrade finish") {
			t.Errorf("%s is answered with %s", body, got)
		}
	}
}

func TestTermsAndMarksLeaveTheHoldAsItIs(t *testing.T) {
	t.Parallel()
	f, hall := newMatter(t)
	want[objects.Hold](f, 200, "PUT", "/holds/other", `{"user_uri":["carol"]}`)
	before := f.do("GET", "/holds/H", "").Body.String()
	want[objects.TermsSet](f, 200, "PUT", "/holds/H/terms", `{"terms":"kestrel"}`)
	want[objects.TermsSet](f, 200, "PUT", "/holds/h/terms", `{"terms":" two OR hawk "}`)
	want[objects.MarksSet](f, 200, "POST", "/holds/H/marks", `{"room":"Hall","message_ids":[2,1,2],"mark":"produce"}`)
	want[objects.MarksSet](f, 200, "POST", "/holds/H/marks",
		`{"room":"Hall","message_id":2,"mark":"withhold","reason":"advice"}`)
	f.same("marked", f.matterOf("H"), "two OR hawk: Hall/1 produce; Hall/2 withhold advice")
	f.same("another hold", f.matterOf("other"), ": ")
	f.same("the hold", f.do("GET", "/holds/H", "").Body.String(), before)
	f.expectHeld(true, hall, "alice")

	want[objects.MarksSet](f, 200, "POST", "/holds/H/marks", `{"room":"Hall","message_id":1,"mark":""}`)
	f.same("unmarked", f.matterOf("H"), "two OR hawk: Hall/2 withhold advice")
	f.same("activity", joined(want[[]desk.Deed](f, 200, "GET", "/activity?about=holds&result_size=4", ""),
		func(d desk.Deed) string { return d.What }),
		"Unmarked 1 message in the hold “H”; Marked 1 message to withhold in the hold “H”; "+
			"Marked 2 messages to produce in the hold “H”; Set the search terms of the hold “H” to “two OR hawk”")

	want[adminapi.Removed](f, 200, "DELETE", "/holds/H", "")
	f.same("released", f.matterOf("H"), "two OR hawk: Hall/2 withhold advice")
	f.refused(409, chat.CodeConflict, "PUT", "/holds/H/terms", `{"terms":"late"}`)
	f.refused(409, chat.CodeConflict, "GET", "/messages/page?hold=H", "")
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["bob"]}`)
	f.same("set anew", f.matterOf("H"), ": ")
}

func TestAllVersionsOfAMessageShareOneMark(t *testing.T) {
	t.Parallel()
	p := newPlace(t, true)
	first := p.say("alice", "draft")
	second := p.correct(first, "advice")
	third := p.correct(second, "falcon")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/H", `{"user_uri":["alice"]}`)
	mark := func(id uint64, mark string) {
		want[objects.MarksSet](p.fixture, 200, "POST", "/holds/H/marks",
			fmt.Sprintf(`{"room":"Desk","message_id":%d,"mark":%s}`, id, mark))
	}
	mark(first, `"produce"`)
	mark(second, `"withhold","reason":"advice"`)
	p.same("marked", p.matterOf("H"), fmt.Sprintf(": Desk/%d withhold advice", first))
	hits := want[[]desk.SearchHit](p.fixture, 200, "GET", "/messages/page?filter=falcon", "")
	p.same("first version", joined(hits, func(h desk.SearchHit) string { return fmt.Sprint(h.First) }),
		fmt.Sprint(first))
	mark(third, `""`)
	p.same("unmarked", p.matterOf("H"), ": ")
}

func TestBadTermsAndMarksAreRefused(t *testing.T) {
	t.Parallel()
	f, _ := newMatter(t)
	head := f.head()
	for _, body := range []string{`{}`, `{"terms":"(falcon OR hawk"}`, `{"terms":"??"}`, `{"terms":"falcon\n(hawk"}`} {
		f.refused(400, chat.CodeInvalid, "PUT", "/holds/H/terms", body)
	}
	for _, fields := range []string{`"message_id":1`, `"message_id":1,"mark":"keep"`, `"mark":"produce"`,
		`"message_id":1,"mark":"withhold","reason":" "`, `"message_id":0,"mark":""`} {
		f.refused(400, chat.CodeInvalid, "POST", "/holds/H/marks", `{"room":"Hall",`+fields+`}`)
	}
	f.refused(404, chat.CodeNotFound, "POST", "/holds/H/marks", `{"room":"Hall","message_ids":[1,4],"mark":"produce"}`)
	f.refused(404, chat.CodeNotFound, "POST", "/holds/H/marks", `{"room":"Hell","message_id":1,"mark":""}`)
	f.refused(404, chat.CodeNotFound, "PUT", "/holds/none/terms", `{"terms":"falcon"}`)
	f.same("events", fmt.Sprint(f.head()), fmt.Sprint(head))

	w := f.do("POST", "/holds/H/marks", `{"room":"Hall","message_ids":[1,3],"mark":"produce"}`)
	if got := w.Header().Get(adminapi.WarningHeader); !strings.Contains(got, "does not cover: 1, such as message 3") {
		t.Errorf("a mark outside the hold gets the warning %q", got)
	}
}

func TestSearchOfAHoldFindsWhatItCovers(t *testing.T) {
	t.Parallel()
	f, hall := newMatter(t)
	f.direct("carol", "alice", "falcon direct")
	want[objects.Category](f, 201, "POST", "/categories", `{"name":"Deals","allowed_members":{"set":["*"]}}`)
	deal := want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Deal","category":"Deals","privacy":"open"}`).ID
	f.write(deal, "bob", "falcon deal")
	middle, next := f.last().At+1, f.head()+1
	f.write(hall, "alice", "falcon late")

	text := func(hit desk.SearchHit) string { return strings.Fields(hit.Text)[1] }
	for i, c := range []struct{ hold, query, want string }{
		{`{"user_uri":["group:Desk"],"with_rooms":false}`, "", "one; two; late"},
		{`{"user_uri":["alice"],"with_conversations":true}`, "", "one; two; direct; late"},
		{`{"user_uri":["alice"],"rooms":["Hall"]}`, "", "one; two; three; late"},
		{`{"categories":["Deals"]}`, "", "deal"},
		{`{"categories":["Deals"],"rooms":["Hall"],"user_uri":["bob"],"with_rooms":false}`, "", "three; deal"},
		{fmt.Sprintf(`{"start_date":%q}`, middle), "&start_date=2001-01-01T00:00:00Z", "late"},
		{fmt.Sprintf(`{"end_date":%q,"rooms":["Hall"]}`, middle), "&end_date=2200-01-01T00:00:00Z", "one; two; three"},
		{`{"user_uri":["alice"]}`, "&start_date=" + url.QueryEscape(middle.String()), "late"},
		{fmt.Sprintf(`{"from_offset":%d}`, next), "", "late"},
	} {
		want[objects.Hold](f, 200, "PUT", fmt.Sprint("/holds/", i), c.hold)
		query := fmt.Sprintf("?filter=falcon&hold=%d%s", i, c.query)
		hits := want[[]desk.SearchHit](f, 200, "GET", "/messages/page"+query+"&oldest_first=true", "")
		f.same(c.hold+c.query, joined(hits, text), c.want)
		if got := strings.Count(f.do("GET", "/messages"+query, "").Body.String(), "\n"); got != len(hits) {
			t.Errorf("%s: /messages finds %d messages, and /messages/page %d", c.hold, got, len(hits))
		}
	}
	f.refused(400, chat.CodeInvalid, "GET", "/messages/page?hold=H&user_uri=bob", "")
	f.refused(404, chat.CodeNotFound, "GET", "/messages/page?hold=none", "")
	want[objects.Category](f, 201, "POST", "/categories", `{"name":"Empty"}`)
	want[objects.Hold](f, 200, "PUT", "/holds/empty", `{"categories":["Empty"]}`)
	f.refused(404, chat.CodeNotFound, "GET", "/messages/page?hold=empty", "")
}

func TestHitsAsCSV(t *testing.T) {
	t.Parallel()
	f, _ := newMatter(t)
	w := f.do("GET", "/messages/page?hold=H&filter=falcon&csv=true&result_size=1", "")
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(w.Body.String(), "\ufeff"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	f.same("rows", joined(rows, func(row []string) string { return row[1] + " " + row[3] + " " + row[8] }),
		"Room Message Text; Hall 2 '=falcon two; Hall 1 falcon one")
	if shown, ok := f.last().Event.(*event.MessagesShown); !ok || len(shown.Shown) != 2 {
		t.Errorf("the download is recorded as %+v", f.last().Event)
	}
}

func TestTermsAndReasonsAreErasedOnlyAfterTheRelease(t *testing.T) {
	t.Parallel()
	f, _ := newMatter(t)
	terms := want[objects.TermsSet](f, 200, "PUT", "/holds/H/terms", `{"terms":"falcon"}`)
	marks := want[objects.MarksSet](f, 200, "POST", "/holds/H/marks",
		`{"room":"Hall","message_id":2,"mark":"withhold","reason":"advice"}`)
	erase := func(offset event.Offset) string { return fmt.Sprintf(`{"offset":%d}`, offset) }
	f.refused(409, chat.CodeConflict, "POST", "/searches/erase", erase(terms.Offset))
	f.refused(409, chat.CodeConflict, "POST", "/searches/erase", erase(marks.Offset))
	want[adminapi.Removed](f, 200, "DELETE", "/holds/H", "")
	want[adminapi.SearchesErased](f, 200, "POST", "/searches/erase", erase(terms.Offset))
	want[adminapi.SearchesErased](f, 200, "POST", "/searches/erase", erase(marks.Offset))
}

func TestHoldListsNoExportThatBrokeOff(t *testing.T) {
	t.Parallel()
	f, _ := newMatter(t)
	exportAndCount := func() int {
		f.do("GET", "/case?format=csv&hold=H", "")
		return len(want[objects.Matter](f, 200, "GET", "/holds/H/matter", "").Exports)
	}
	f.prover.broken = errors.New("the disk has failed")
	afterFailure := exportAndCount()
	f.prover.broken = nil
	if afterSuccess := exportAndCount(); afterFailure != 0 || afterSuccess != 1 {
		t.Errorf("the hold lists %d exports after a failure, and then %d", afterFailure, afterSuccess)
	}
}
