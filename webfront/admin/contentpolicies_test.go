package admin_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

const promises = "/content-policies/Promises"

func (f *fixture) setContentPolicy(body string) adminapi.ContentPolicy {
	f.t.Helper()
	return want[adminapi.ContentPolicy](f, 200, "PUT", promises, body)
}

func termsFile(content string) string {
	return fmt.Sprintf(`{"terms_file":%q}`, base64.StdEncoding.EncodeToString([]byte(content)))
}

func TestContentPolicySurvivesBadChanges(t *testing.T) {
	p := newPlace(t, true)
	p.setContentPolicy(`{"action":"warn","terms":["a"],"user":["alice"],"notice":"Think\ntwice"}`)
	set := p.setContentPolicy(termsFile("\ufeffTerm;Why\r\nguarant*;x\r\n;\r\nguarant*;y\r\n\"/a;b/\";z\r\n"))
	if !slices.Equal(set.Terms, []string{"guarant*", "/a;b/"}) || set.Notice != "Think twice" || len(set.Users) != 1 {
		t.Errorf("%+v", set)
	}
	bad := p.refused(400, chat.CodeInvalid, "PUT", promises, termsFile("Term\n\n/(a/\nfine\n/.{999}/\n"))
	if len(bad.Rows) != 2 || bad.Rows[0].Line != 3 || bad.Rows[1].Line != 5 {
		t.Errorf("%+v", bad)
	}
	for _, body := range []string{termsFile(""), termsFile("pr\xe4mie"), `{"terms":["!a"]}`, `{"action":"hide"}`} {
		p.refused(400, chat.CodeInvalid, "PUT", promises, body)
	}
	p.refused(404, chat.CodeNotFound, "PUT", promises, `{"user":["alcie@contoso.test"]}`)
	p.refused(409, chat.CodeConflict, "PUT", promises, `{"action":"flag","revision":1}`)
	p.refused(409, chat.CodeConflict, "PUT", promises, `{"action":"flag","create":true}`)
	p.refused(400, chat.CodeInvalid, "PUT", promises+"?since=2020-01-01T00:00:00Z", `{"action":"flag"}`)
	p.refused(403, chat.CodeForbidden, "DELETE", promises, "", as(p.issue("ann", "auditor"))...)
	if same := p.setContentPolicy(`{}`); same.Revision != set.Revision {
		t.Errorf("the policy has changed: %+v", same)
	}
	want[adminapi.Removed](p.fixture, 200, "DELETE", strings.ToLower(promises), "")
	p.refused(404, chat.CodeNotFound, "GET", promises, "")
}

func TestContentPolicyCanKeepARemovedGroup(t *testing.T) {
	p := newPlace(t, true)
	want[map[string]any](p.fixture, 201, "POST", "/groups", `{"name":"Gone"}`)
	group := p.setContentPolicy(`{"action":"flag","terms":["a"],"user":["group:Gone"]}`).Users[0].Principal
	p.removeAsPool("/groups", "Gone")
	if got := p.setContentPolicy(fmt.Sprintf(`{"user":[%q,"alice"]}`, group)); len(got.Users) != 2 {
		t.Errorf("%+v", got)
	}
}

func TestContentPolicyTrial(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "an old guarantee")
	p.pool.Advance(time.Hour)
	since := p.pool.Now()
	hit := p.say("alice", "I guаrantee it, guaranteed")
	p.say("alice", "no guarantee")
	p.say("alice", "lunch?")
	p.say("bob", "my guarantee")
	p.takes(1, rm, fmt.Sprintf(`{"id":%d}`, p.say("alice", "a replaced guarantee")))

	got := want[adminapi.ContentPolicyTrial](p.fixture, 200, "PUT", promises+"?what_if=true&since="+since.String(),
		`{"action":"block","user":["alice"],"terms":["unused","guarant*","!no guarantee"]}`)
	if got.Messages != 3 || got.Matched != 1 || got.Erased != 1 || got.TermsWithoutHits != 1 || len(got.Terms) != 1 {
		t.Fatalf("%+v", got)
	}
	term := got.Terms[0]
	if term.Hits != 1 || term.Excepted != 1 || len(term.Examples) != 1 || term.Examples[0].Match != "guаrantee" {
		t.Errorf("%+v", term)
	}
	shown, ok := p.last().Event.(*event.MessagesShown)
	if !ok || !slices.Equal(shown.Shown, []event.Hit{{Room: p.id, MessageID: hit}}) {
		t.Errorf("the record ends with %+v", p.last().Event)
	}
	p.refused(404, chat.CodeNotFound, "GET", promises, "")
}

// A trial is a search, so its terms are recorded, and go with a text that they found.
func TestTrialRecordsItsTerms(t *testing.T) {
	p := newPlace(t, true)
	since := p.pool.Now()
	found := p.say("alice", "project oak is on")
	try := func(terms ...string) (event.Offset, *event.AdminRead) {
		want[adminapi.ContentPolicyTrial](p.fixture, 200, "PUT", promises+"?what_if=true&since="+since.String(),
			`{"action":"flag","terms":["`+strings.Join(terms, `","`)+`"]}`)
		record := p.at(p.head() - 1)
		return record.Offset, record.Event.(*event.AdminRead)
	}
	short, read := try("elm", "!no elm", "project oak")
	if read.Disclosed.Words != "project oak\nelm\n!no elm" || strings.Contains(read.Filter, "terms") {
		t.Errorf("%+v, %+v", read, read.Disclosed)
	}
	const activity = "for “project oak”, “elm”, “!no elm”"
	page := want[json.RawMessage](p.fixture, 200, "GET", "/activity", "")
	if !strings.Contains(string(page), activity) {
		t.Errorf("Activity lacks the terms: %s", page)
	}
	var padding []string
	for i := range 600 {
		padding = append(padding, fmt.Sprintf("%0499d", i))
	}
	long, read := try(append(padding, "oak")...)
	if !strings.HasPrefix(read.Disclosed.Words, "oak\n") || !strings.HasSuffix(read.Filter, "&unrecorded_terms=76") {
		t.Errorf("the request is %q, and the terms begin with %.20q", read.Filter, read.Disclosed.Words)
	}
	p.takes(1, rm, fmt.Sprintf(`{"id":%d,"remove":true}`, found))
	p.erased(short, long)
}

const blockSecrets = `{"action":"block","terms":["secret"]}`

// blocked gives a command that a policy must block, and returns the offset of the record.
func (p *place) blocked(user string, c chat.Command) event.Offset {
	p.t.Helper()
	_, err := p.pool.Submit(p.t.Context(), chat.Request{Origin: userOrigin(user), Command: c})
	if err == nil || p.last().Kind() != event.KindContentMatched {
		p.t.Fatalf("%+v is not blocked: %v", c, err)
	}
	return p.head()
}

func (p *place) blockedPost(user, text string) event.Offset {
	p.t.Helper()
	return p.blocked(user, &chat.Post{Room: p.id, Text: text})
}

// eraseLeftovers does the periodic work of the leader.
func (p *place) eraseLeftovers() {
	p.t.Helper()
	commands, err := p.pool.Traces.Leftovers(p.t.Context(), p.pool.State(), "")
	if err != nil {
		p.t.Fatal(err)
	}
	for _, c := range commands {
		p.pool.Must(p.t, chat.Origin{By: "node:n1"}.AsPool(), c)
	}
}

func TestBlockedTextsGoWithRemovals(t *testing.T) {
	p := newPlace(t, true)
	p.setContentPolicy(blockSecrets)
	byWord, byUser := p.blockedPost("alice", "secret oak"), p.blockedPost("bob", "secret elm")
	byClearing := p.blockedPost("alice", "secret fir")
	p.takes(0, rm, `{"filter":"oak","remove":true}`)
	p.erased(byWord)
	p.takes(0, rm, `{"user_uri":["bob"],"remove":true}`)
	p.erased(byWord, byUser)

	want[objects.Hold](p.fixture, 200, "PUT", "/holds/bob", `{"user_uri":["bob"]}`)
	held := p.blockedPost("bob", "secret yew")
	if warning := p.takes(0, "/clear", p.upToNow()); !strings.Contains(warning, "covers them: 1") {
		t.Errorf("the warning is %q", warning)
	}
	p.erased(byWord, byUser, byClearing)
	byRoom, ofProfile := p.blockedPost("alice", "secret ash"), p.blocked("alice", &chatcmd.SetProfile{Status: "secret"})
	want[adminapi.Removed](p.fixture, 200, "DELETE", "/rooms/Desk", "")
	p.eraseLeftovers()
	p.erased(byWord, byUser, byClearing, byRoom)

	want[adminapi.Removed](p.fixture, 200, "DELETE", "/holds/bob", "")
	want[map[string]any](p.fixture, 200, "DELETE", "/users/alice/profile", "")
	p.eraseLeftovers()
	p.erased(byWord, byUser, byClearing, held, byRoom, ofProfile)
}

func TestBlockedTextsFollowRetention(t *testing.T) {
	p := newPlace(t, true)
	p.setContentPolicy(blockSecrets)
	category := "/categories/" + string(must(p.pool.State().Room(p.id)).Info.Category)
	want[objects.Category](p.fixture, 200, "PATCH", category, `{"keep_at_least_days":2,"retention_days":5}`)
	old := p.blockedPost("alice", "secret")
	p.takes(0, rm, `{"user_uri":["alice"],"remove":true}`)
	p.pool.Advance(4 * 24 * time.Hour)
	middle := p.blockedPost("alice", "secret")
	p.eraseLeftovers()
	p.erased()
	p.pool.Advance(3 * 24 * time.Hour)
	p.blockedPost("alice", "secret")
	reviewed := old - 1
	p.pool.Traces.ReviewedUpTo = func(context.Context, event.RoomID) (event.Offset, error) { return reviewed, nil }
	p.eraseLeftovers()
	p.erased()
	reviewed = p.head()
	p.closeAs(event.VerdictViolation, old, "warned")
	p.eraseLeftovers()
	p.erased()
	want[any](p.fixture, 200, "POST", fmt.Sprintf("/review/items/0-%d/release", old), "")
	p.eraseLeftovers()
	p.erased(old)

	want[adminapi.Removed](p.fixture, 200, "DELETE", "/rooms/Desk", "")
	p.eraseLeftovers()
	p.erased(old, middle) // the minimum retention still keeps the third
}

// Proofs show which events an erasure lists, so that must not depend on whether a text was flagged.
func TestRecordsWithAndWithoutMatchAreErasedAlike(t *testing.T) {
	for name, erase := range map[string]func(*place){
		"removal": func(p *place) {
			const body = `{"user_uri":["alice"],"remove":true}`
			p.expectWarning("removal includes", ": 1", "POST", "/rooms/Desk"+rm+"?what_if=true", body)
			p.takes(0, rm, body)
		},
		"retention": func(p *place) {
			category := "/categories/" + string(must(p.pool.State().Room(p.id)).Info.Category)
			want[objects.Category](p.fixture, 200, "PATCH", category, `{"retention_days":1}`)
			p.pool.Advance(3 * 24 * time.Hour)
			p.say("bob", "later")
			p.pool.Traces.ReviewedUpTo = nil
			p.eraseLeftovers()
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlace(t, true)
			p.setContentPolicy(`{"action":"flag","terms":["secret"]}`)
			var records []event.Offset
			for _, topic := range []string{"lunch", "secret"} {
				info := must(p.pool.State().Room(p.id)).Info
				info.Topic = topic
				manager := chat.Origin{By: userOrigin("alice").By, Trusted: true}
				p.pool.Must(t, manager, &chat.ChangeRoom{ID: p.id, Info: info})
				records = append(records, p.head())
			}
			erase(p)
			p.erased(records...)
		})
	}
}

func TestMatchedTermsGoWithTheirMessage(t *testing.T) {
	p := newPlace(t, true)
	p.setContentPolicy(`{"action":"flag","terms":["secret"]}`)
	p.say("alice", "a secret")
	removed := p.head()
	p.say("alice", "another secret")
	p.takes(1, rm, `{"id":1,"remove":true}`)
	p.erased() // no event beside the message
	for offset, terms := range map[event.Offset]int{removed: 0, removed + 1: 1} {
		if match, _ := event.MatchOf(new(p.at(offset))); match == nil || len(match.Matches) != terms {
			t.Errorf("event %d has the match %+v", offset, match)
		}
	}
}

// The match lies between the change and its reason.
func TestRetryOfFlaggedRename(t *testing.T) {
	p := newPlace(t, true)
	p.setContentPolicy(`{"action":"flag","terms":["secret"]}`)
	for range 2 {
		room := want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Desk?reason=asked", `{"name":"Secret"}`,
			adminapi.KeyHeader, "once")
		if room.Name != "Secret" || p.at(p.head()-1).Kind() != event.KindContentMatched {
			t.Errorf("the room is %+v, and the last event but one %+v", room, p.at(p.head()-1))
		}
	}
}

func TestErasingBlockedTextsNeedsApproval(t *testing.T) {
	for _, c := range []struct {
		route, body string
		messages    int
	}{
		{rm, `{"user_uri":["alice"],"remove":true}`, 0},
		{rm, `{"user_uri":["alice"],"remove":true}`, 1},
		{"/clear", `{"end_date":"2200-01-01T00:00:00Z"}`, 0},
		{"/clear", `{"end_date":"2200-01-01T00:00:00Z"}`, 1},
	} {
		p, second := twoAdmins(t)
		p.setContentPolicy(blockSecrets)
		for range c.messages {
			p.say("alice", "hello")
		}
		asked := p.blockedPost("alice", "secret")
		info := must(p.pool.State().Room(p.id)).Info
		info.Topic = "lunch"
		p.pool.Must(t, chat.Origin{By: userOrigin("alice").By, Trusted: true}, &chat.ChangeRoom{ID: p.id, Info: info})
		noMatch := p.head()
		request := p.asks("POST", "/rooms/Desk"+c.route+"?reason=asked", c.body)
		p.erased()
		p.blockedPost("alice", "a later secret")
		want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(request), "{}", second...)
		p.erased(asked, noMatch, request.Approval)
	}
}
