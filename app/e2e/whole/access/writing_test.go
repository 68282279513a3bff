package access

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
)

// The outcomes in the event content_matched.
const (
	flagged    = "flagged"
	overridden = "overridden"
	blocked    = "blocked"

	unrecorded = "" // the text is refused without an event
)

// A writingTest sends texts that content policies match.
type writingTest struct {
	*clients
	lastRequest uint64
	lastEvent   uint64 // that expect has seen
}

// Every way to write meets a planted term under each action, and in disguises.
func TestEveryWayToWrite(t *testing.T) {
	t.Parallel()
	s := newFixture(t, 3, nil).newScenario(t, "writing", managedRoom)
	s.must(
		`PATCH /categories/vaultcategory {"direct_conversations":false}`,
		`PUT /content-policies/f {"action":"flag","terms":["project oak","🌳"],"notice":"Ask Compliance"}`,
		`PUT /content-policies/w {"action":"warn","terms":["guarant*","🚀"],"notice":"Ask Compliance"}`,
		`PUT /content-policies/b {"action":"block","terms":["off the record","🤫"],"notice":"Ask Compliance"}`,
	)
	w := writingTest{clients: s.connect("only", s.follower()), lastRequest: 1000}
	s.set("own_file", s.uploadedFile(w.web("POST /rooms/{room}/files/own?name=a.txt&size=1 a")))
	// This softphone types no commands, so it takes all messages for pushed ones.
	w.softphone.Close()
	w.softphone = s.pool.Softphone(w.node, siptest.Options{User: w.account}, regexp.MustCompile(""))

	ways := w.waysToWrite()
	w.checkAllWaysAreListed(ways)
	w.lastEvent = s.pool.Head()
	for _, way := range ways {
		w.checkBlockAndFlag(way)
	}
	w.checkWarnings(slices.DeleteFunc(ways, func(way wayToWrite) bool { return !way.warns }))
}

// follower returns a node that must forward its commands to the leader.
func (s *scenario) follower() *pooltest.Node {
	s.t.Helper()
	i := slices.IndexFunc(s.pool.Nodes, func(n *pooltest.Node) bool { return n.Metric("parley_raft_is_leader") == 0 })
	if i < 0 {
		s.t.Fatal("no node is a follower")
	}
	return s.pool.Nodes[i]
}

// checkAllWaysAreListed fails for a route of the product that is in neither table of waystowrite_test.go.
func (w *writingTest) checkAllWaysAreListed(ways []wayToWrite) {
	offered := slices.Concat(offeredUserRoutes(), offeredChatCommands(), w.offeredSIPMethods())
	for route := range w.offeredAdminRoutes() {
		if _, path, _ := pooltest.SplitRequest(route); strings.HasPrefix(path, "/rooms") {
			offered = append(offered, withAdminPrefix(route))
		}
	}
	for _, route := range offered {
		switch {
		case strings.HasPrefix(route, "GET "), strings.HasPrefix(route, "DELETE "):
		case slices.Contains(withoutTexts, sharedBotRoute(route)):
		case !slices.ContainsFunc(ways, func(way wayToWrite) bool { return way.route == route }):
			w.t.Errorf("%s has no row. Add a way to write to waystowrite_test.go, or add it to withoutTexts", route)
		}
	}
}

// newWriting makes a text unique.
func (w *writingTest) newWriting(text, emoji string) writing {
	w.lastRequest++
	return writing{text: fmt.Sprint(text, " ", w.lastRequest), emoji: emoji, request: w.lastRequest}
}

func (w *writingTest) checkBlockAndFlag(way wayToWrite) {
	for _, disguise := range []string{"off the record", "o\u200bff the re\u00adc\u2060ord", "ΟFF thе rесórd"} {
		text := w.newWriting(disguise, "🤫")
		if !strings.HasSuffix(way.route, "/remove") { // the node refuses a removal before its first step
			w.expect(way, text, blocked)
		}
		if way.retries {
			w.expect(way, text, unrecorded)
		}
	}
	w.expect(way, w.newWriting("prоj\u200dect oak", "🌳"), flagged)
	if !way.warns {
		w.expect(way, w.newWriting("guaranteed", "🚀"), flagged)
	}
}

// checkWarnings checks that a retry does not override a warning, and that the user can.
func (w *writingTest) checkWarnings(ways []wayToWrite) {
	const timeToRead = time.Second // a SIP client that repeats a text sooner overrides nothing
	var warned []writing
	for i, way := range ways {
		warned = append(warned, w.newWriting("guаran\u200bteed", ""))
		w.expect(way, warned[i], unrecorded)
	}
	time.Sleep(timeToRead)
	for i, way := range ways {
		if way.retries {
			w.expect(way, warned[i], unrecorded)
		}
	}
	time.Sleep(timeToRead)
	for i, way := range ways {
		w.lastRequest++
		w.expect(way, writing{text: warned[i].text, request: w.lastRequest, anyway: true}, overridden)
	}

	inboxes := map[string]*pooltest.Inbox{
		"softphone": w.softphone.Pushed, "chat client": w.chat[writingChatClient].Pushed,
	}
	for client, inbox := range inboxes {
		if !inbox.Await("Ask Compliance (to send it anyway, send the same text again)") {
			w.t.Errorf("the user of a %s is not told how to override a warning", client)
		}
	}
}

// expect sends a text, and compares the answer and the new events with an outcome.
func (w *writingTest) expect(way wayToWrite, text writing, want string) {
	w.t.Helper()
	accepted, answer := way.send(text)
	records := w.recordsSince(w.lastEvent + 1)
	w.lastEvent = records[len(records)-1].Offset // there is at least the record of this read
	records = slices.DeleteFunc(records, func(r record) bool { return r.By != w.principal() && r.By != officer })
	got, written := unrecorded, false
	for i, r := range records {
		if r.Kind == "content_matched" {
			got += r.Outcome
			written = i > 0 && records[i-1].Command == r.Command
		}
		if r.Match != nil {
			got, written = got+r.Match.Outcome, true
		}
	}
	passes := want == flagged || want == overridden
	explained := strings.Contains(answer, "Ask Compliance") || strings.Contains(answer, "ERROR_CONTENT_")
	if got != want || accepted != passes || written != passes || explained == passes {
		w.t.Errorf("%s %s, %+v: recorded %q, want %q; written: %t; the answer is %.600s",
			way.route, way.field, text, got, want, written, answer)
	}
}
