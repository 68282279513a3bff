package admin_test

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
)

func (s *supervised) decide(item, verdict, note string) {
	s.t.Helper()
	s.display(item, s.officer)
	body := fmt.Sprintf(`{"items":[%q],"verdict":%q,"note":%q}`, item, verdict, note)
	s.succeeds("POST", "/review/close", body, s.officer...)
}

// table returns the rows of a CSV file, with their cells by column.
func (s *supervised) table(query string, header []string) (rows []map[string]string) {
	s.t.Helper()
	w := s.do("GET", "/review/items?csv=true&"+query, "", header...)
	lines, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(w.Body.String(), "\ufeff"))).ReadAll()
	if err != nil || w.Code != 200 {
		s.t.Fatalf("%s: %v, %d %s", query, err, w.Code, w.Body)
	}
	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, cell := range line {
			row[lines[0][i]] = cell
		}
		rows = append(rows, row)
	}
	return rows
}

// wantItems compares both the pages and the CSV file.
func (s *supervised) wantItems(query string, header []string, items ...string) {
	s.t.Helper()
	var paged, inFile []string
	for page := s.listed(query+"&result_size=1", header); len(page) > 0 && len(paged) <= len(items); {
		paged = append(paged, page...)
		page = s.listed(query+"&result_size=1&after="+page[0], header)
	}
	for _, row := range s.table(query, header) {
		inFile = append(inFile, row["Item"])
	}
	if !slices.Equal(paged, items) || !slices.Equal(inFile, items) {
		s.t.Errorf("%s: the pages have %v and the file %v, want %v", query, paged, inFile, items)
	}
}

func TestReviewOrderAndFilters(t *testing.T) {
	s := newSupervised(t)
	s.succeeds("PUT", "/content-policies/Promises", `{"action":"flag","terms":["guarantee"]}`)
	s.write("bob", chat.Post{Text: "I guarantee it"})
	flagged := s.listed("", s.officer)[0]
	early := s.write("alice", chat.Post{Text: "early"})
	earlyAt, first := s.last().At, s.reportLast()
	s.drawSample()
	late := s.write("alice", chat.Post{Text: "late"})
	second := s.reportLast()
	for range 9 {
		s.drawSample()
	}
	for _, query := range []string{"", "status=overdue"} {
		s.wantItems(query, s.officer, first, second, flagged, early, late)
	}

	s.decide(early, "violation", "warned")
	s.decide(first, "violation", "warned")
	s.decide(late, "violation", "warned")
	s.decide(late, "no-issue", "a mistake")
	s.succeeds("PATCH", "/users/alice", `{"address":"alicia@contoso.test"}`)
	s.succeeds("DELETE", "/content-policies/Promises", "")
	s.wantItems("verdict=Violation", s.officer, first, early)
	s.wantItems("verdict=violation", s.carol, early)
	s.wantItems("status=escalated", s.officer)
	s.wantItems("status=all", as(s.issue("alicia@contoso.test", "compliance-officer")), flagged)
	s.wantItems("status=all&author=alicia", as(s.issue("bob@contoso.test", "compliance-officer")), early, late)
	s.wantItems("status=all&author=alicia", nil, early, late)
	s.wantItems("status=all&author=alice", s.officer, first, second, early, late)
	s.wantItems("policy=promises", s.officer, flagged)
	s.wantItems("policy=unknown", s.carol)
	s.wantItems("status=all&until="+earlyAt.String(), s.officer, flagged, first, early)
	s.wantItems("status=all&author=alicia&since="+(earlyAt+1).String(), s.officer, second, late)
	if read := s.last().Event.(*event.AdminRead); read.Filter != "/review/items?csv=true&status=all" {
		t.Errorf("the record is %q", read.Filter)
	}
	for query, status := range map[string]int{
		"verdict=guilty": 400, "verdict=violation&status=open": 400, "since=yesterday": 400, "author=nobody": 404,
		"policy=unknown": 404, "since=2027-01-02T00:00:00Z&until=2027-01-01T00:00:00Z": 400, "author=group:x": 400,
	} {
		if w := s.do("GET", "/review/items?"+query, "", s.officer...); w.Code != status {
			t.Errorf("%s: %d %s", query, w.Code, w.Body)
		}
	}
}

func TestReviewNotesStayTextInTheCSV(t *testing.T) {
	s := newSupervised(t)
	item := s.write("alice", chat.Post{Text: "rude"})
	report := s.reportLast()
	s.drawSample()
	for _, note := range []string{"=1+1", "+1", "-1", "@SUM(A1)", "=\"a\",\nb"} {
		s.decide(item, "violation", note)
		if got := s.table("status=closed", s.carol)[0]["Note"]; got != "'"+note {
			t.Errorf("%q is %q in the file", note, got)
		}
	}
	s.decide(report, "no-issue", "asked bob@contoso.test")
	s.decide(report, "violation", "Bob was right")
	row := s.table("status=closed", s.officer)[0]
	if row["Note"] != "[name] was right" || !strings.HasSuffix(row["Earlier verdicts"], "asked [name]") ||
		row["Room"]+row["Message"] != "" || strings.Contains(strings.ToLower(fmt.Sprint(row)), "bob") {
		t.Errorf("the report is %q", row)
	}
	if note := s.display(report, s.officer).Note; note != "Bob was right" {
		t.Errorf("the opened report has the note %q", note)
	}
}

func TestReviewCSVIsTheSameForEveryReporter(t *testing.T) {
	s := newSupervised(t)
	s.write("alice", chat.Post{Text: "rude"})
	report := s.reportLast()
	s.decide(report, "violation", "Alice insulted Carol and her assistant Bob")
	s.succeeds("POST", "/review/items/"+report+"/hide", "", s.officer...)
	day := s.last().At.UTC().Format(time.DateOnly)
	row := s.table("status=closed", s.officer)[0]
	if row["Note"] != "Alice insulted [name] and her assistant [name]" || !strings.HasSuffix(row["Actions"], day) {
		t.Errorf("%q", row)
	}
}

func TestReviewCSVHasMoreThanAPage(t *testing.T) {
	s := newSupervised(t)
	var items []string
	for range suite.Size(501, 2000) {
		items = append(items, s.write("alice", chat.Post{Text: "an order"}))
	}
	s.drawSample()
	if rows := s.table("", s.officer); len(rows) != len(items) {
		t.Errorf("%d rows for %d items", len(rows), len(items))
	}
}

func TestReviewQueuesCountWaitingReports(t *testing.T) {
	s := newSupervised(t)
	s.write("alice", chat.Post{Text: "rude"})
	s.reportLast()
	author := as(s.issue("alice@contoso.test", "compliance-officer"))
	for reports, headers := range map[int][][]string{0: {author, nil}, 1: {s.officer}} {
		for _, header := range headers {
			queues := want[[]adminapi.ReviewQueue](s.fixture, 200, "GET", "/review/queues", "", header...)
			if queues[0].Reports != reports {
				t.Errorf("%s gets %+v", header, queues)
			}
		}
	}
}

func TestReviewListAfterAnErasure(t *testing.T) {
	s := newSupervised(t)
	s.succeeds("PUT", "/content-policies/Cards", `{"action":"flag","terms":["card"]}`)
	s.write("alice", chat.Post{Text: "card 4000123412341234"})
	s.decide(s.listed("", s.officer)[0], "violation", "she posted card 4000123412341234")
	s.succeeds("POST", "/rooms/Lobby/messages/remove", `{"id":4,"remove":true}`)
	stillOnDisk := s.display(s.listed("status=all", s.officer)[0], s.officer).Verdicts[0]
	if stillOnDisk.Note != "" || !stillOnDisk.NoteErased {
		t.Errorf("before the erasure, the removed note is %+v", stillOnDisk)
	}
	if _, err := s.pool.Log.Erase(t.Context(), s.head()); err != nil {
		t.Fatal(err)
	}
	row := s.table("verdict=violation", s.officer)[0]
	if row["Note"] != "(note erased)" || !strings.HasPrefix(row["Actions"], "removed by ") {
		t.Errorf("%q", row)
	}
	w := s.do("GET", "/review/items?status=all&policy=Cards", "", s.officer...)
	if warning := w.Header().Get(adminapi.WarningHeader); !strings.Contains(warning, "erased with their texts: 1.") {
		t.Errorf("the filter by policy warns %q, and finds %s", warning, w.Body)
	}
}

func TestReviewListEndsAtABarrier(t *testing.T) {
	s := newSupervised(t)
	item := s.write("alice", chat.Post{Text: "a deal"})
	s.drawSample()
	s.wantItems("status=all", s.carol, item)
	s.succeeds("POST", "/walls", `{"name":"Deals","between":"alice","and":"carol"}`)
	s.wantItems("status=all", s.carol)
}
