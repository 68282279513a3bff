package node

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/webfront/browser"
)

// whistleblower is the name of a user who reports, and a word of all notes about that report.
const whistleblower = "whistleblower"

// serverLog collects what nodes log.
type serverLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *serverLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *serverLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func TestReportedMessages(t *testing.T) {
	t.Parallel()
	archives := t.TempDir() // made first, so that it is removed after the nodes have stopped
	var logged serverLog
	logger := slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelDebug}))
	h := newLoggingDoorHouse(t, 3, logger)
	t.Run("nothing reveals the reporter", func(t *testing.T) {
		h.scene(t, "secrecy", "").checkSecrecy(archives, &logged)
	})
	t.Run("what can be reported", func(t *testing.T) { h.scene(t, "reporting", "").checkReporting() })
}

func (s *scene) report(n *Node, jar http.CookieJar, message uint64, fields string) reply {
	body := fmt.Sprintf(`{"room":"{room}","message":%d,%s}`, message, fields)
	return s.request(n, jar, "", "POST", browser.Prefix+"/reports", body)
}

// eventsAfter returns the events that follow an offset.
func (s *scene) eventsAfter(offset event.Offset) []event.Envelope {
	return auditlog.From(s.t, s.furthest().log, offset+1).Now()
}

func (s *scene) reportsAfter(offset event.Offset) []event.Envelope {
	isOther := func(e event.Envelope) bool { return e.Kind() != event.KindMessageReported }
	return slices.DeleteFunc(s.eventsAfter(offset), isOther)
}

func (s *scene) checkReporting() {
	const valid = `"reason":"other"`
	s.must(`POST /users {"user":"outsider","password":"`+firstPassword+`"}`,
		`PATCH /categories/{category} {"allowed_members":{"add":["outsider"]}}`)
	member, outsider := s.mustSignIn(s.names["{user}"]), s.mustSignIn("outsider")
	hidden := s.post("hidden").id
	s.must(fmt.Sprintf(`POST /rooms/{room}/messages/remove {"id":%d,"hide":true}`, hidden))
	check := func(what string, status, reports int, send func() reply) {
		before := s.head()
		if got := send(); got.status != status || len(s.reportsAfter(before)) != reports {
			s.t.Errorf("%s: %v, and %d reports", what, got, len(s.reportsAfter(before)))
		}
	}
	first, second := s.nodes[0], s.nodes[1]
	check("not in the room", 403, 0, func() reply { return s.report(first, outsider, 1, valid) })
	check("no such message", 404, 0, func() reply { return s.report(first, member, 99, valid) })
	check("hidden", 404, 0, func() reply { return s.report(first, member, hidden, valid) })
	check("no reason", 400, 0, func() reply { return s.report(first, member, 1, `"note":"why"`) })
	check("no message", 400, 0, func() reply { return s.report(first, member, 0, valid) })
	check("double click", 204, 1, func() reply {
		var clicks sync.WaitGroup
		defer clicks.Wait()
		clicks.Go(func() {
			if got := s.report(first, member, 1, valid); got.status != http.StatusNoContent {
				s.t.Errorf("the other click: %v", got)
			}
		})
		return s.report(first, member, 1, valid)
	})
	check("its edit, on another node", 204, 0, func() reply {
		return s.report(second, member, s.marks[aCorrection].id, valid)
	})
	member = s.mustSignIn(s.names["{user}"])
	check("after a new sign-in", 204, 1, func() reply { return s.report(first, member, 1, valid) })
	check("and once more", 204, 0, func() reply { return s.report(first, member, 1, valid) })
	edit := s.write("another edit", "PUT", fmt.Sprint("/", s.marks[aCorrection].id), "")
	check("after a new edit", 204, 1, func() reply { return s.report(first, member, edit.id, valid) })

	s.must(`PATCH /categories/{category} {"chat_history":false}`)
	for accepted := 0; ; accepted++ {
		got := s.report(second, member, s.post(fmt.Sprint("unlogged", accepted)).id, valid)
		if got.status == http.StatusTooManyRequests && accepted >= 10 {
			return
		}
		if got.status != http.StatusNoContent || accepted == 30 {
			s.t.Fatalf("after %d reports in a room without history: %v", accepted, got)
		}
	}
}

// checkSecrecy compares how often each output names somebody, before their report and after its review.
func (s *scene) checkSecrecy(archives string, logged *serverLog) {
	s.must(`POST /users {"user":"whistleblower","password":"`+firstPassword+`"}`,
		`PATCH /groups/{group} {"members":{"add":["whistleblower"]}}`,
		`PATCH /rooms/{room} {"members":{"add":["whistleblower"]}}`,
		`PATCH /admins/{user}@contoso.test {"roles":{"set":["compliance-officer"]}}`,
		`PUT /supervisions/desk {"user":["{writer}"]}`,
		`POST /walls {"name":"wall","between":"domain:left.test","and":"domain:right.test"}`)
	s.names["{wall}"], s.names["{supervision}"] = "wall", "desk"
	for _, format := range archiveFormats {
		s.must(fmt.Sprintf(`PUT /feeds/%s {"adapter":%[1]q,"every":"0s","options":{"dir":%q}}`,
			format, filepath.Join(archives, format)))
	}
	reporter := s.mustSignIn(whistleblower)
	s.post("before")
	before := s.mentionsInOutputs(archives, logged)
	if before["/log/events?"] == 0 || before["archive jsonl"] == 0 {
		s.t.Fatalf("the outputs do not even show the new account: %v", before)
	}

	start := s.head()
	got := s.report(s.nodes[1], reporter, s.marks[aMessage].id, `"reason":"harassment","note":"whistleblower"`)
	if got.status != http.StatusNoContent {
		s.t.Fatal(got)
	}
	report := s.reportsAfter(start)[0]
	s.await(s.t, report.Offset)
	s.names["{item}"] = fmt.Sprint("0-", report.Offset)
	until(s.t, "the metric", func() bool { return s.openItemsMetric() == 1 })
	s.reviewReport()
	s.checkUnlinked(&report, s.eventsAfter(start))
	for output, mentions := range s.mentionsInOutputs(archives, logged) {
		if mentions != before[output] {
			s.t.Errorf("%s names the reporter %d times, and %d times before", output, mentions, before[output])
		}
	}
	for _, format := range archiveFormats {
		s.must("POST /feeds/" + format + "/pause {}") // the next subtest needs no feeds
	}
}

// reviewReport lets an officer review the item in the console. Then it tries that with roles that are refused.
func (s *scene) reviewReport() {
	const context, file = "GET /review/context?item={item}", "GET /review/items/{item}/file?file={file}"
	jar := s.mustSignIn(s.names["{user}"])
	check := func(request string, status int, has string) string {
		method, path, body := split(request)
		got := s.request(s.nodes[0], jar, "", method, adminapi.Prefix+path, body, "Parley-User", s.user.Address())
		if got.status != status || !strings.Contains(got.text, has) {
			s.t.Errorf("%s: %v", request, got)
		}
		return got.text
	}
	check("GET /review/items", 200, s.names["{item}"])
	check(context, 200, `"reporter":"sip:whistleblower@`)
	shown := check(context, 200, `"files"`)
	position := regexp.MustCompile(`"id":"((own|before\d+|after\d+)-1)"`).FindStringSubmatch(shown)
	if position == nil || strings.Contains(shown, `"id":"`+s.names["{file}"]) {
		s.t.Fatalf("the URL of a download would have the file's id: %s", shown)
	}
	check("GET /review/items/{item}/file?file="+position[1], 200, s.marks[aFile].text)
	check(file, 200, s.marks[aFile].text)
	s.upload("unposted", "b.txt", "")
	check("GET /review/items/{item}/file?file={unposted}", 404, "has no file")
	check(`POST /review/close {"items":["{item}"],"verdict":"violation","note":"thanked whistleblower"}`, 200, "")
	check(context, 200, "thanked whistleblower")

	for _, role := range []string{"administrator", "reviewer"} {
		s.must(`PATCH /admins/{user}@contoso.test {"roles":{"set":["` + role + `"]}}`)
		check("GET /review/items?status=closed", 200, "[]")
		check(context, 404, "has no item")
	}
	s.must(makeAuditor)
	check(file, 403, "may not")
}

// checkUnlinked checks that no event names both a report and where its message is.
func (s *scene) checkUnlinked(report *event.Envelope, events []event.Envelope) {
	if report.Room != "" || report.Node != "" {
		s.t.Errorf("the report has %+v", report.Meta)
	}
	for _, e := range events {
		fields, err := json.Marshal(e.Event)
		if err != nil {
			s.t.Fatal(err)
		}
		text := string(fields) + string(e.Room)
		ofReview := strings.Contains(text, "review") || strings.Contains(text, `"Supervision":0`)
		ofMessage := strings.Contains(text, string(s.room)) || strings.Contains(text, s.names["{file}"])
		if ofReview && ofMessage || strings.Contains(string(e.By), whistleblower) {
			s.t.Errorf("%s by %s: %s", e.Kind(), e.By, text)
		}
	}
}

var archiveFormats = []string{"jsonl", "csv", "eml", "lyncxml", "actiance"}

// mentionsInOutputs counts the reporter's name in the archives, the server log, and the answers of recorded routes.
func (s *scene) mentionsInOutputs(archives string, logged *serverLog) map[string]int {
	outputs := map[string]string{}
	paths := []string{"/case?format=rsmf", "/activity?csv=true", "/activity?about=reads&csv=true"}
	head := s.head()
	for _, format := range archiveFormats {
		s.awaitFeed(format, head)
		outputs["archive "+format] = s.filesBelow(filepath.Join(archives, format))
		paths = append(paths, "/case?format="+format, "/feeds/"+format+"/proof/zip")
	}
	for _, d := range disclosingRoutes {
		path, reads := strings.CutPrefix(d.route, "GET ")
		// A backup has all secrets, a page of the activity moves on, and reviewReport tries the review.
		if reads && path != "/backup" && path != "/activity" && !strings.HasPrefix(path, "/review/") {
			paths = append(paths, path+"?"+d.base)
		}
	}
	s.await(s.t, head)
	s.names["{head}"] = fmt.Sprint(head)
	for _, path := range paths {
		outputs[path] = decoded(decoded(s.must("GET " + path).text)) // a zip file can have base64
	}
	for _, path := range []string{"/me", "/rooms/{room}/history"} {
		outputs["the author's "+path] = s.request(s.nodes[0], s.writer, "", "GET", browser.Prefix+path, "").text
	}
	outputs["server log"] = logged.String()
	mentions := map[string]int{}
	for name, text := range outputs {
		mentions[name] = strings.Count(text, whistleblower)
	}
	return mentions
}

// awaitFeed waits until a feed has delivered the last message or refusal up to an offset. A review ends with one.
func (s *scene) awaitFeed(name string, upTo event.Offset) {
	var needed event.Offset
	for _, e := range s.eventsAfter(s.start) {
		if e.Offset <= upTo && (e.Kind() == event.KindPosted || e.Kind() == event.KindAdminRefused) {
			needed = e.Offset
		}
	}
	until(s.t, "the delivery of "+name, func() bool {
		feed, _ := s.nodes[0].views.State().Feed(name)
		return feed.Receipt >= needed
	})
}

func (s *scene) filesBelow(dir string) string {
	var all strings.Builder
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(entry.Name(), ".") { // still being written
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

func (s *scene) openItemsMetric() float64 {
	families, err := s.nodes[0].registry.Gather()
	for _, family := range families {
		if family.GetName() == "parley_review_items_open" {
			return family.GetMetric()[0].GetGauge().GetValue()
		}
	}
	s.t.Fatal("the metric is missing: ", err)
	return 0
}
