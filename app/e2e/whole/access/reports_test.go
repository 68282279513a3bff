package access

import (
	"fmt"
	"net/http"
	"sync"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
)

func TestReportedMessages(t *testing.T) {
	t.Parallel()
	archives := t.TempDir() // made first, so that it is removed after the nodes have stopped
	f := newFixture(t, 3, pooltest.Config{"log_level": "debug"})
	t.Run("nothing reveals the reporter", func(t *testing.T) { f.testReporterStaysSecret(t, archives) })
	t.Run("what can be reported", f.testWhatCanBeReported)
}

// report reports a message of the scenario's room. fields are further ones of the request.
func (s *scenario) report(browser *pooltest.Client, message uint64, fields string) pooltest.Reply {
	return browser.Do(`POST /reports {"room":%q,"message":%d,%s}`, s.room, message, fields)
}

func (s *scenario) reportsSince(from uint64) []record {
	return s.recordsSoFar(from, "kind=message_reported")
}

func (f *fixture) testWhatCanBeReported(t *testing.T) {
	const valid = `"reason":"other"`
	s := f.newScenario(t, "reporting", closedRoom)
	s.must(
		`POST /users {"user":"outsider","password":"{password}"}`,
		`PATCH /categories/{category} {"allowed_members":{"add":["outsider"]}}`,
	)
	member, outsider := s.pool.SignedIn(s.name), s.pool.SignedIn("outsider")
	hidden := s.post("hidden").id
	s.must(fmt.Sprintf(`POST /rooms/{room}/messages/remove {"id":%d,"hide":true}`, hidden))

	// expect also counts the reports that the audit log has got since the last call.
	next := s.pool.Head() + 1
	expect := func(what string, reply pooltest.Reply, status, newReports int) {
		t.Helper()
		reports := s.reportsSince(next)
		if reply.Status != status || len(reports) != newReports {
			t.Errorf("%s: %v, and %d reports", what, reply, len(reports))
		}
		next = s.pool.Head() + 1
	}
	expect("not in the room", s.report(outsider, 1, valid), http.StatusForbidden, 0)
	expect("no such message", s.report(member, 99, valid), http.StatusNotFound, 0)
	expect("hidden", s.report(member, hidden, valid), http.StatusNotFound, 0)
	expect("no reason", s.report(member, 1, `"note":"why"`), http.StatusBadRequest, 0)
	expect("no message", s.report(member, 0, valid), http.StatusBadRequest, 0)

	var clicks sync.WaitGroup
	var first, second pooltest.Reply
	clicks.Go(func() { first = s.report(member, 1, valid) })
	clicks.Go(func() { second = s.report(member, 1, valid) })
	clicks.Wait()
	expect("a double click", first, http.StatusNoContent, 1)
	expect("the other click", second, http.StatusNoContent, 0)

	otherNode, correction := s.pool.Nodes[1], s.planted[aCorrection].id
	expect("its edit, on another node", s.report(member.On(otherNode), correction, valid), http.StatusNoContent, 0)
	member = s.pool.SignedIn(s.name)
	expect("after a new sign-in", s.report(member, 1, valid), http.StatusNoContent, 1)
	expect("and once more", s.report(member, 1, valid), http.StatusNoContent, 0)
	edit := s.correct("edit", correction)
	expect("after a new edit", s.report(member, edit.id, valid), http.StatusNoContent, 1)

	s.must(`PATCH /categories/{category} {"chat_history":false}`)
	for accepted := 0; ; accepted++ {
		reply := s.report(member.On(otherNode), s.post(fmt.Sprint("unlogged", accepted)).id, valid)
		if reply.Status == http.StatusTooManyRequests && accepted >= 10 {
			return
		}
		if reply.Status != http.StatusNoContent || accepted == 30 {
			t.Fatalf("after %d reports in a room without history: %v", accepted, reply)
		}
	}
}
