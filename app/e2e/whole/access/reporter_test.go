package access

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
)

// whistleblower is the name of a user who reports, and a word of all notes about that report.
const whistleblower = "whistleblower"

// archiveFormats also name the feeds, and their folders.
var archiveFormats = []string{"jsonl", "csv", "eml", "lyncxml", "actiance"}

// testReporterStaysSecret compares how often each output names somebody, before their report and after its review. The
// feeds write below the directory archives.
func (f *fixture) testReporterStaysSecret(t *testing.T, archives string) {
	s := f.newScenario(t, "secrecy", closedRoom)
	s.set("wall", "wall")
	s.set("supervision", "desk")
	s.set("hold", "unrelated")
	s.must(
		`PUT /holds/{hold} {"end_date":"2001-01-01T00:00:00Z"}`,
		`POST /users {"user":"whistleblower","password":"{password}"}`,
		`PATCH /groups/{group} {"members":{"add":["whistleblower"]}}`,
		`PATCH /rooms/{room} {"members":{"add":["whistleblower"]}}`,
		`PATCH /admins/{user}@{domain} {"roles":{"set":["compliance-officer"]}}`,
		`PUT /supervisions/{supervision} {"user":["{writer}"]}`,
		`POST /walls {"name":"{wall}","between":"domain:left.test","and":"domain:right.test"}`,
	)
	for _, format := range archiveFormats {
		s.must(fmt.Sprintf(`PUT /feeds/%s {"adapter":%[1]q,"every":"0s","options":{"dir":%q}}`,
			format, filepath.Join(archives, format)))
	}
	reporter := s.pool.SignedIn(whistleblower).On(s.pool.Nodes[1])
	s.post("before")
	before := s.countMentionsOfReporter(archives)
	if before["/log/events?"] == 0 || before["archive jsonl"] == 0 {
		t.Fatalf("the outputs do not even show the new account: %v", before)
	}

	from := s.pool.Head() + 1
	reply := s.report(reporter, s.planted[aMessage].id, `"reason":"harassment","note":"whistleblower"`)
	reports := s.reportsSince(from)
	if reply.Status != http.StatusNoContent || len(reports) != 1 {
		t.Fatalf("%v, and %d reports", reply, len(reports))
	}
	s.set("item", fmt.Sprint("0-", reports[0].Offset))
	pooltest.Until(t, "the metric", func() bool { return s.pool.Nodes[0].Metric("parley_review_items_open") == 1 })
	s.reviewReport()
	s.checkReportIsUnlinked(reports[0], from)
	for output, mentions := range s.countMentionsOfReporter(archives) {
		if mentions != before[output] {
			t.Errorf("%s names the reporter %d times, and %d times before", output, mentions, before[output])
		}
	}
	for _, format := range archiveFormats {
		s.must("POST /feeds/" + format + "/pause {}") // the next subtest needs no feeds
	}
}

// reviewReport lets the user review the item in the compliance console. Then it tries that with roles that are refused.
func (s *scenario) reviewReport() {
	const context, file = "GET /review/context?item={item}", "GET /review/items/{item}/file?file="
	console := s.pool.SignedIn(s.name)
	console.Prefix = pooltest.AdminAPI
	expect := func(request string, status int, text string) string {
		s.t.Helper()
		reply := console.Send(s.fill(request), "Parley-User", s.fill("{user}@{domain}"))
		if reply.Status != status || !strings.Contains(reply.Text, s.fill(text)) {
			s.t.Errorf("%s: %v", request, reply)
		}
		return reply.Text
	}
	expect("GET /review/items", http.StatusOK, "{item}")
	expect(context, http.StatusOK, `"reporter":"sip:whistleblower@`)
	shown := expect(context, http.StatusOK, `"files"`)
	position := regexp.MustCompile(`"id":"((own|before\d+|after\d+)-1)"`).FindStringSubmatch(shown)
	if position == nil || strings.Contains(shown, s.fill(`"id":"{file}`)) {
		s.t.Fatalf("the URL of a download would have the file's id: %s", shown)
	}
	expect(file+position[1], http.StatusOK, s.planted[aFile].word)
	expect(file+"{file}", http.StatusOK, s.planted[aFile].word)
	s.upload("unposted", "b.txt", "")
	expect(file+"{unposted}", http.StatusNotFound, "has no file")
	expect(`POST /review/close {"items":["{item}"],"verdict":"violation","note":"thanked whistleblower"}`,
		http.StatusOK, "")
	expect(context, http.StatusOK, "thanked whistleblower")

	for _, role := range []string{"administrator", "reviewer"} {
		s.must(`PATCH /admins/{user}@{domain} {"roles":{"set":["` + role + `"]}}`)
		expect("GET /review/items?status=closed", http.StatusOK, "[]")
		expect(context, http.StatusNotFound, "has no item")
	}
	s.must(makeAuditor)
	expect(file+"{file}", http.StatusForbidden, "may not")
	expect("GET /backup", http.StatusForbidden, "may not")
}

// checkReportIsUnlinked checks that no event from an offset on names both a report and where its message is. It reads
// the stored events, because the admin API omits the bodies of reports.
func (s *scenario) checkReportIsUnlinked(report record, from uint64) {
	events := s.pool.StoredEvents(s.pool.Nodes[0]) // the first one has the offset 1
	if stored := events[report.Offset-1]; stored.Room != "" || stored.Node != "" {
		s.t.Errorf("the report has a room or node: %+v", stored.Meta)
	}
	for _, e := range events[from-1:] {
		fields, err := json.Marshal(e.Event)
		if err != nil {
			s.t.Fatal(err)
		}
		text := string(fields) + string(e.Room)
		namesReview := strings.Contains(text, "review") || strings.Contains(text, `"Supervision":0`)
		namesMessage := strings.Contains(text, s.room) || strings.Contains(text, s.planted[aFile].file)
		if namesReview && namesMessage || strings.Contains(string(e.By), whistleblower) {
			s.t.Errorf("%s by %s reveals the report: %s", e.Kind(), e.By, text)
		}
	}
}

// countMentionsOfReporter counts the reporter's name in each archive, the server logs, the answers of recorded routes,
// and what the author of the reported message is told.
func (s *scenario) countMentionsOfReporter(archives string) map[string]int {
	outputs := map[string]string{}
	paths := []string{"/case?format=rsmf", "/activity?csv=true", "/activity?about=reads&csv=true"}
	s.set("head", s.pool.Settle())
	// A review ends with a refusal.
	messagesAndRefusals := s.recordsSince(s.start, "kind=posted", "kind=admin_refused")
	for _, format := range archiveFormats {
		s.awaitDelivery(format, messagesAndRefusals[len(messagesAndRefusals)-1].Offset)
		outputs["archive "+format] = s.readFilesBelow(filepath.Join(archives, format))
		paths = append(paths, "/case?selected_only=false&without_policy_matches=false&format="+format,
			"/feeds/"+format+"/proof/zip")
	}
	for _, r := range recordedRoutes {
		path, isRead := strings.CutPrefix(r.route, "GET ")
		// A backup has all secrets, a page of the activity moves on, and reviewReport tries the review.
		if isRead && path != "/backup" && path != "/activity" && !strings.HasPrefix(path, "/review/") {
			paths = append(paths, path+"?"+r.base)
		}
	}
	for _, path := range paths {
		outputs[path] = s.unpack(s.unpack(s.must("GET " + path).Text)) // the files of a zip archive can have base64
	}
	for _, path := range []string{"/me", "/rooms/{room}/history"} {
		outputs["the author's "+path] = s.asWriter("GET " + path).Text
	}
	for _, node := range s.pool.Nodes {
		outputs["the server log of "+node.ID] = node.ServerLog()
	}

	mentions := map[string]int{}
	for name, text := range outputs {
		mentions[name] = strings.Count(text, whistleblower)
	}
	return mentions
}

// readFilesBelow leaves out hidden files, which a feed is still writing.
func (s *scenario) readFilesBelow(dir string) string {
	var all strings.Builder
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(entry.Name(), ".") {
			return err
		}
		content, err := os.ReadFile(path)
		all.Write(content)
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return all.String()
}
