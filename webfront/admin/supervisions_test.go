package admin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/admin/core"
)

// supervised is a pool in which carol reviews all that alice writes. The Lobby has three earlier messages.
type supervised struct {
	*fixture
	lobby          event.RoomID
	carol, officer []string // their headers
}

func newSupervised(t *testing.T) *supervised {
	vault, err := passwords.NewVault(func() ([][]byte, error) { return [][]byte{[]byte("a key")}, nil })
	if err != nil {
		t.Fatal(err)
	}
	s := &supervised{fixture: newFixture(t, func(o *core.Options) { o.Vault = vault })}
	s.api.Threads = s.pool
	s.lobby = s.talk()
	s.carol = as(s.issue("carol@contoso.test", "reviewer"))
	s.officer = as(s.issue("officer", "compliance-officer"))
	s.set(`{"user":["alice"],"reviewers":{"add":["carol"]},"sample":"100%"}`)
	return s
}

func (s *supervised) set(change string) objects.Supervision {
	s.t.Helper()
	return want[objects.Supervision](s.fixture, 200, "PUT", "/supervisions/Desk", change, s.officer...)
}

func (s *supervised) succeeds(method, path, body string, header ...string) {
	s.t.Helper()
	if w := s.do(method, path, body, header...); w.Code >= 300 {
		s.t.Fatalf("%s %s: %s", method, path, w.Body)
	}
}

func deviceOf(name string) chat.Origin {
	return chat.Origin{By: event.UserPrincipal(name + "@contoso.test"), Endpoint: "e1", Node: "n1", Incarnation: 1}
}

// write returns the id that the message has as an item of the supervision.
func (s *supervised) write(author string, post chat.Post) string {
	s.t.Helper()
	post.Room = s.lobby
	return fmt.Sprint("1-", s.pool.Must(s.t, deviceOf(author), &post).Offset)
}

// drawSample closes the period, as the leader does a day later.
func (s *supervised) drawSample() {
	s.t.Helper()
	s.pool.Advance(24 * time.Hour)
	state := s.pool.State()
	present, _ := state.Supervision(1)
	s.pool.Must(s.t, chat.Origin{By: "node:n1", Node: "n1"}.AsPool(), &chatcmd.CloseReviewPeriod{
		Supervision: 1, Period: present.Period.Number, Last: state.Offset(), Chain: state.Chain(),
		Next: reviews.NewSeed(s.api.Vault),
	})
}

// reportLast lets bob report the message that was just written, and returns the item.
func (s *supervised) reportLast() string {
	e := s.last()
	id := e.Event.(*event.Posted).MessageID
	out := s.pool.Must(s.t, deviceOf("bob"), &chatcmd.ReportMessage{Report: event.Report{
		Room: e.Room, MessageID: id, Original: id, Offset: e.Offset, Author: e.By, PostedAt: e.At,
		Reason: event.ReportOther,
	}})
	return fmt.Sprint("0-", out.Offset)
}

func TestSupervisionValuesAsTyped(t *testing.T) {
	s := newSupervised(t)
	for typed, shown := range map[string]string{
		"2%": "2%", " 0.5 % ": "0.5%", "0,5\u00a0%": "0.5%", ".25%": "0.25%", "0.0001%": "0.0001%",
		"100.00000%": "100%", "0": "0%",
	} {
		if got := s.set(`{"sample":"` + typed + `"}`); got.Sample != shown || len(got.Users) != 1 {
			t.Errorf("%q gives %+v", typed, got)
		}
	}
	if got := s.set(`{"every":"24h","due":"90 min"}`); got.Every != "1d" || got.Due != "90m" {
		t.Errorf("%+v", got)
	}
	for change, cause := range map[string]string{
		`{"sample":"0.5"}`: "percent sign", `{"sample":"%"}`: "percentage", `{"sample":"-1%"}`: "percentage",
		`{"sample":"0.00001%"}`: "decimal places", `{"sample":"101%"}`: "100%", `{"every":"7"}`: "not a duration",
		`{"due":"-1h"}`: "whole seconds", `{"user":[]}`: "at least one", `{"reviewers":{"add":["bob"]}}`: "role",
		`{"reviewers":{"add":["group:Desk"]}}`: "is a group",
	} {
		p := s.refused(400, chat.CodeInvalid, "PUT", "/supervisions/Desk", change)
		if !strings.Contains(p.Detail, cause) {
			t.Errorf("%s: %s", change, p.Detail)
		}
	}
}

// A supervision with the name 1 would take the place of number 1 in lists of items, and in a removal.
func TestSupervisionIsNotNamedLikeANumber(t *testing.T) {
	s := newSupervised(t)
	for _, name := range []string{"0", "1", "%201"} {
		s.refused(400, chat.CodeInvalid, "PUT", "/supervisions/"+name, `{"user":["bob"]}`)
	}
	s.succeeds("PUT", "/supervisions/Rule%203110", `{"user":["bob"]}`)
}

func TestReviewProblemsAreInTheOverview(t *testing.T) {
	s := newSupervised(t)
	check := func(open, overdue uint64, problems ...string) {
		t.Helper()
		got := want[adminapi.ComplianceOverview](s.fixture, 200, "GET", "/compliance-overview", "").ReviewSummary
		if got.Open != open || got.Overdue != overdue || !slices.EqualFunc(got.Problems, problems, strings.Contains) {
			t.Errorf("%+v, want %d open, %d overdue, and %q", got, open, overdue, problems)
		}
	}
	check(0, 0)
	s.write("alice", chat.Post{Text: "to be sampled and reported"})
	s.reportLast()
	s.drawSample()
	check(2, 0)

	s.succeeds("PATCH", "/users/carol", `{"enable_persistent_chat":false}`)
	s.succeeds("PATCH", "/admins/officer", `{"roles":{"set":["auditor"]}}`)
	check(2, 0, "wait for a compliance officer", "has no reviewer")

	s.pool.Advance(8 * 24 * time.Hour)
	check(2, 2, "officers has 1 overdue item", "wait for a compliance officer",
		`"Desk" has 1 overdue item`, "has no reviewer", "should have closed")
}

func TestSupervisionKeepsQueueingFiles(t *testing.T) {
	s := newSupervised(t)
	if got := s.set(`{"files":true}`); !strings.Contains(fmt.Sprint(got.Notes), "from the next period") {
		t.Errorf("%+v", got)
	}
	if !s.set(`{"sample":"1%"}`).Files || s.set(`{"files":false}`).Files {
		t.Error("the setting must change if, and only if, a change names it")
	}
}
