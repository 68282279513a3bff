package admin_test

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin"
	"parley/webfront/admin/core"
)

// issue gives an administrator a token and returns it.
func (f *fixture) issue(name string, with ...string) string {
	f.t.Helper()
	token := "parley_token-of-" + name
	b := fmt.Sprintf(`{"admin":%q,"sha256":%q,"roles":["%s"]}`, name, hashOf(token), strings.Join(with, `","`))
	if len(with) == 0 {
		b = fmt.Sprintf(`{"admin":%q,"sha256":%q}`, name, hashOf(token))
	}
	want[adminapi.Token](f, 201, "POST", "/admin-tokens", b)
	return token
}

// as returns the header for a token.
func as(token string) []string { return []string{"Authorization", "Bearer " + token} }

// freeForAll has the routes that need no right.
var freeForAll = map[string]bool{
	"GET /openapi.yaml": true, "GET /openapi.json": true, "GET /self": true, "GET /names": true,
}

// Each route declares a known right. A caller without a role for it is refused, with the rule, the caller's name and
// the required roles.
func TestRights(t *testing.T) {
	f := newFixture(t)
	tokens := map[roles.Role]string{}
	for _, r := range roles.All() {
		tokens[r] = f.issue(string(r), string(r))
	}
	none := f.issue("nobody")
	for _, rt := range admin.Routes(f.api) {
		name := rt.Method + " " + rt.Path
		if freeForAll[name] {
			continue
		}
		if rt.Nodes && rt.Right == roles.PoolItself {
			f.refused(403, chat.CodeForbidden, rt.Method, rt.Path, "{}", as(tokens[roles.Administrator])...)
			continue
		}
		if !rt.Right.Known() || len(roles.For(rt.Right)) == 0 {
			t.Errorf("%s: right %q is not one that an administrator may have", name, rt.Right)
			continue
		}
		ask := func(token string) *httptest.ResponseRecorder {
			target := adminapi.Prefix + pathParam.ReplaceAllString(rt.Path, "x") + "?no_such_parameter=1"
			r := httptest.NewRequest(rt.Method, target, nil)
			r.Header.Set("Authorization", "Bearer "+token)
			w := httptest.NewRecorder()
			f.api.ServeHTTP(w, r)
			return w
		}
		denied := 0
		for role, token := range tokens {
			set, err := roles.Of(string(role))
			if err != nil {
				t.Fatal(err)
			}
			w := ask(token)
			if set.May(rt.Right) {
				if w.Code != 400 || !strings.Contains(w.Body.String(), "no_such_parameter") { // admitted, and then stopped
					t.Errorf("%s as %s: %d %s", name, role, w.Code, w.Body)
				}
				continue
			}
			denied++
			p := problemIn(t, w)
			if w.Code != 403 || p.Rule != chat.RuleRole || p.Principal != event.Principal("admin:"+string(role)) ||
				!strings.Contains(p.Detail, roles.Denial("admin:"+string(role), rt.Right)) {
				t.Errorf("%s as %s: %d %+v", name, role, w.Code, p)
			}
		}
		if denied == 0 {
			t.Errorf("%s: every role may do it", name)
		}
		if w := ask(none); w.Code != 403 {
			t.Errorf("%s without a role: %d", name, w.Code)
		}
	}
}

// The rules check the right again, so that a right which was removed meanwhile does not help.
func TestRightsOfRequests(t *testing.T) {
	f := newFixture(t)
	token := f.issue("ann", "user-administrator")
	var got []roles.Set
	f.pool.BeforeSubmit = func(r chat.Request) error {
		got = append(got, r.Roles)
		if !r.Trusted || r.Roles == 0 { // 0 would mean everything
			t.Errorf("%T is submitted with the roles %v", r.Command, r.Roles.Names())
		}
		return nil
	}
	want[objects.User](f, 201, "POST", "/users", `{"user":"zoe"}`, as(token)...)
	want[objects.User](f, 201, "POST", "/users", `{"user":"yan"}`)
	if len(got) != 2 || got[0] == got[1] || got[0].Names()[0] != "user-administrator" || got[1].Names()[0] != "administrator" {
		t.Errorf("submitted with %v", got)
	}
}

func TestTokens(t *testing.T) {
	f := newFixture(t)
	token := f.issue("ann", "auditor")
	self := want[adminapi.Self](f, 200, "GET", "/self", "", as(token)...)
	if self.Admin != "admin:ann" || fmt.Sprint(self.Roles) != "[auditor]" || len(self.May) == 0 {
		t.Errorf("%+v", self)
	}
	want[[]objects.Room](f, 200, "GET", "/rooms", "", as(token)...)
	all := want[[]adminapi.Token](f, 200, "GET", "/admin-tokens?admin=ann", "")
	if len(all) != 1 || all[0].Admin != "admin:ann" || all[0].Expired || all[0].IssuedBy != "admin:boss" {
		t.Fatalf("%+v", all)
	}
	// Neither the list nor the log has the token or its hash.
	for _, path := range []string{"/admin-tokens", "/log/events"} {
		if b := f.do("GET", path, "").Body.String(); strings.Contains(b, token) || strings.Contains(b, hashOf(token)) {
			t.Errorf("%s tells a token", path)
		}
	}
	// Add and remove roles.
	a := want[adminapi.Admin](f, 200, "PATCH", "/admins/ann", `{"roles":{"add":["operator"]}}`)
	if fmt.Sprint(a.Roles) != "[auditor operator]" || a.Tokens != 1 {
		t.Errorf("%+v", a)
	}
	want[adminapi.Admin](f, 200, "PATCH", "/admins/admin:ann", `{"roles":{"set":["operator"]}}`)
	f.refused(403, chat.CodeForbidden, "GET", "/rooms", "", as(token)...)
	f.refused(400, chat.CodeInvalid, "PATCH", "/admins/ann", `{"roles":{"add":["king"]}}`)
	f.refused(409, chat.CodeConflict, "PATCH", "/admins/boss", `{"roles":{"set":["auditor"]}}`) // himself
	admins := want[[]adminapi.Admin](f, 200, "GET", "/admins", "")
	if len(admins) != 2 || !admins[1].Configured || admins[1].Roles[0] != "administrator" {
		t.Errorf("%+v", admins)
	}

	// The tokens of a user are removed with the account.
	want[objects.User](f, 201, "POST", "/users", `{"user":"zoe"}`)
	zoe := f.issue("zoe@contoso.test", "operator")
	want[adminapi.Self](f, 200, "GET", "/self", "", as(zoe)...)
	want[adminapi.Removed](f, 200, "DELETE", "/users/zoe", "")
	f.refused(401, adminapi.CodeUnauthenticated, "GET", "/self", "", as(zoe)...)

	// It expires, or is revoked.
	soon := f.pool.Now() + event.Time(20*time.Second)
	short := "parley_short"
	want[adminapi.Token](f, 201, "POST", "/admin-tokens",
		fmt.Sprintf(`{"admin":"ann","sha256":%q,"expires":%q}`, hashOf(short), soon))
	want[adminapi.Self](f, 200, "GET", "/self", "", as(short)...)
	for f.pool.Now() < soon {
		f.pool.Must(t, chat.Origin{By: "admin:boss", Trusted: true}, &chat.RecordRead{What: "log.read", Filter: fmt.Sprint(f.pool.Now())})
	}
	f.refused(401, adminapi.CodeUnauthenticated, "GET", "/self", "", as(short)...)
	f.refused(400, chat.CodeInvalid, "POST", "/admin-tokens", fmt.Sprintf(`{"admin":"ann","sha256":%q,"expires":%q}`, hashOf("x"), soon))
	want[adminapi.Removed](f, 200, "DELETE", "/admin-tokens/"+string(all[0].Token), "")
	f.refused(401, adminapi.CodeUnauthenticated, "GET", "/self", "", as(token)...)

	f.refused(409, chat.CodeConflict, "POST", "/admin-tokens", fmt.Sprintf(`{"admin":"ben","sha256":%q}`, hashOf(short))) // somebody has it
	f.refused(400, chat.CodeInvalid, "POST", "/admin-tokens", `{"admin":"ben","sha256":"abcd"}`)
	f.refused(400, chat.CodeInvalid, "POST", "/admin-tokens", `{"admin":"ben"}`)
	f.refused(404, chat.CodeNotFound, "POST", "/admin-tokens", fmt.Sprintf(`{"admin":"nobody@contoso.test","sha256":%q}`, hashOf("y")))
}

// A repeated request issues one token.
func TestTokenOnce(t *testing.T) {
	f := newFixture(t)
	b := fmt.Sprintf(`{"admin":"ann","sha256":%q,"roles":["auditor"]}`, hashOf("x"))
	one := want[adminapi.Token](f, 201, "POST", "/admin-tokens", b, adminapi.KeyHeader, "k")
	head := f.head()
	two := want[adminapi.Token](f, 201, "POST", "/admin-tokens", b, adminapi.KeyHeader, "k")
	if two.Token != one.Token || f.head() != head {
		t.Errorf("%+v, then %+v", one, two)
	}
}

// Reads of other people's data are recorded first, each time; those without texts once an hour, and invalid requests
// not at all.
func TestReadsAreRecorded(t *testing.T) {
	f := newFixture(t, replays, withBackups)
	room := f.talk()
	f.prover.feed(f)
	token := f.issue("ann", "auditor")
	want[adminapi.Feed](f, 200, "PUT", "/feeds/j", `{"adapter":"jsonl","options":{"dir":"/a"}}`)
	want[any](f, 200, "PUT", "/holds/H", `{}`)
	path := map[string]string{"GET /log/events": "/log/events?kind=posted", "GET /rooms/{room}/messages": "/rooms/Lobby/messages?filter=one",
		"GET /messages": "/messages?filter=one", "GET /data/export": "/data/export?level=user",
		"GET /feeds/{feed}/proof": "/feeds/archive/proof?from=1", "GET /feeds/{feed}/texts": "/feeds/archive/texts?end=3&from=1&size=4&to=2", "GET /log/records": "/log/records?to=3", "GET /log/state": "/log/state?at=9",
		"GET /feeds/{feed}/replay": "/feeds/j/replay?from=2", "GET /case": "/case?format=csv&room=Lobby",
		"GET /review/items": "", "GET /review/context": "", "GET /review/items/{item}/file": "", // not for auditors
		"GET /backup":   "", // the same; see TestBackup
		"GET /case/zip": "/case/zip?room=Lobby", "GET /case/count": "/case/count?room=Lobby",
		"GET /messages/page": "/messages/page?filter=nothing", "GET /rooms/{room}/conversation": "/rooms/Lobby/conversation?result_size=0", "GET /rooms/{room}/past": "/rooms/Lobby/past",
		"GET /rooms/{room}/readers": "/rooms/Lobby/readers?id=1", "GET /activity": "/activity?about=holds", "GET /rooms/{room}/insiders": "/rooms/Lobby/insiders",
		"GET /messages/unsearched":              "", // it needs the list of files
		"GET /supervisions/{supervision}/proof": "", "GET /holds/{hold}/matter": "/holds/H/matter",

		"GET /feeds/{feed}/stored": "",
		"GET /rooms/{room}/file":   "", "GET /feeds/{feed}/bucket": "", "GET /feeds/{feed}/replay/zip": "",
		"GET /feeds/{feed}/proof/zip": "", "GET /walls/{wall}/proof": ""} // these need a whole node: TestEveryEndpoint
	for _, rt := range admin.Routes(f.api) {
		name := rt.Method + " " + rt.Path
		p, listed := path[name]
		if rt.Recorded != listed {
			t.Errorf("%s is recorded: %v; name a question here", name, rt.Recorded)
		}
		if p == "" {
			continue
		}
		before := f.head()
		if w := f.do(rt.Method, p, "", as(token)...); w.Code != 200 {
			t.Errorf("%s: %d %s", p, w.Code, w.Body)
		}
		r, ok := f.last().Event.(*event.AdminRead)
		if f.head() != before+1 || !ok || f.last().By != "admin:ann" || r.What != string(rt.Right) || r.Filter != p {
			t.Errorf("%s: %d events, the last is %+v", p, f.head()-before, f.last())
		}
		f.do(rt.Method, p, "", as(token)...)
		hourly := name == "GET /feeds/{feed}/proof" || name == "GET /case/count"
		if (f.head() == before+1) != hourly {
			t.Errorf("%s: asked twice, there are %d records", p, f.head()-before)
		}
		before = f.head()
		f.do(rt.Method, p, "") // somebody else
		if f.head() != before+1 {
			t.Errorf("%s: asked by another, it is not written down", p)
		}
	}
	before := f.head()
	for range 3 {
		f.pool.Must(t, bobAtHisDesk, &chat.ReadHistory{Room: room})
		if got := lines(t, f.do("GET", "/log/events?kind=history_read", "").Body.String()); len(got) == 0 || got[len(got)-1].Offset < uint64(f.head()-1) {
			t.Errorf("a script that watches readers gets %+v", got)
		}
	}
	if f.head() != before+3+1 {
		t.Errorf("a script that watches readers has left %d records", f.head()-before-3)
	}
	f.refused(400, chat.CodeInvalid, "GET", "/rooms/Lobby/messages?start_date=never", "")
	f.refused(404, chat.CodeNotFound, "GET", "/data/export?scope=nowhere", "")

	// If the record fails nothing is returned.
	f.pool.BeforeSubmit = func(chat.Request) error { return fmt.Errorf("no leader for 3 s") }
	for _, p := range []string{"/log/events?kind=joined", "/rooms/Lobby/messages", "/data/export"} {
		if p := f.refused(503, chat.CodeUnavailable, "GET", p, ""); !strings.Contains(p.Detail, "recorded") {
			t.Errorf("%+v", p)
		}
	}
	want[[]objects.Room](f, 200, "GET", "/rooms", "")
}

// What a role or a legal hold forbids is recorded, once an hour. A wrong name or a question is not.
func TestRefusalsAreRecorded(t *testing.T) {
	f := newFixture(t)
	room := f.talk()
	token := f.issue("ann", "auditor")
	want[objects.Hold](f, 200, "PUT", "/holds/case", `{"rooms":["Lobby"]}`)
	grows := func(n event.Offset, method, path, body string, header ...string) *event.AdminRefused {
		t.Helper()
		before := f.head()
		if w := f.do(method, path, body, header...); w.Code < 400 {
			t.Fatalf("%s %s: %d", method, path, w.Code)
		}
		if f.head() != before+n {
			t.Fatalf("%s %s: %d events, want %d", method, path, f.head()-before, n)
		}
		r, _ := f.last().Event.(*event.AdminRefused)
		return r
	}
	remove := "/rooms/Lobby/messages/remove"
	if r := grows(1, "POST", remove+"?what_if=true", `{"filter":"one"}`); r != nil { // it is a read
		t.Errorf("%+v", r)
	}
	grows(0, "POST", "/rooms/Nowhere/messages/remove", `{}`)
	r := grows(1, "POST", remove, `{"filter":"one"}`)
	if e := f.last(); r.What != "message.remove" || r.Rule != "H1" || r.Request != "POST "+remove || !strings.Contains(r.Reason, "case") || e.By != "admin:boss" || e.Room != room {
		t.Errorf("%+v", e)
	}
	grows(0, "POST", remove, `{"filter":"one"}`)
	if r := grows(1, "POST", remove, `{}`, as(token)...); r.Rule != "A1" || f.last().By != "admin:ann" {
		t.Errorf("%+v", r)
	}
	f.pool.Advance(time.Hour)
	grows(1, "POST", remove, `{"filter":"one"}`)

	// The answer is the same if the record fails.
	f.pool.BeforeSubmit = func(chat.Request) error { return fmt.Errorf("no leader for 3 s") }
	if p := f.refused(403, chat.CodeForbidden, "DELETE", "/rooms/Lobby", "", as(token)...); p.Rule != "A1" {
		t.Errorf("%+v", p)
	}
	f.pool.BeforeSubmit = nil
	grows(1, "DELETE", "/rooms/Lobby", "", as(token)...)
}

// A node that has not caught up only returns its own status, and accepts no tokens of the pool.
func TestNotCurrent(t *testing.T) {
	current := true
	f := newFixture(t, func(o *core.Options) { o.Current = func() bool { return current } })
	f.town()
	token := f.issue("ann", "administrator")
	current = false
	for _, rt := range admin.Routes(f.api) {
		path, early := strings.ReplaceAll(rt.Path, "{", "x"), false
		switch rt.Path {
		case "/openapi.yaml", "/node", "/node/guesses", "/status", "/projections":
			early = true
		case "/node/digest":
			continue // it needs an offset; see below
		}
		path = strings.ReplaceAll(path, "}", "")
		w := f.do(rt.Method, path, "")
		if early && w.Code != 200 {
			t.Errorf("%s %s: %d %s", rt.Method, rt.Path, w.Code, w.Body)
		}
		if p := w.Code == 503 && w.Header().Get("Retry-After") != "" && problemIn(t, w).Code == string(chat.CodeUnavailable); !early && !p {
			t.Errorf("%s %s: %d %s, want 503", rt.Method, rt.Path, w.Code, w.Body)
		}
		if w := f.do(rt.Method, path, "", as(token)...); w.Code != map[bool]int{true: 401, false: 503}[early] {
			t.Errorf("%s %s with a token of the pool: %d %s", rt.Method, rt.Path, w.Code, w.Body)
		}
	}
	if w := f.do("GET", fmt.Sprintf("/node/digest?at=%d", f.head()), ""); w.Code != 200 {
		t.Errorf("digest: %d %s", w.Code, w.Body)
	}
	current = true
	want[[]objects.Room](f, 200, "GET", "/rooms", "", as(token)...)
}

// An administrator with a credential in the configuration may do everything without roles in the pool. So removing the
// last role must not be possible.
func TestLastRoleOfAConfiguredAdministrator(t *testing.T) {
	f := newFixture(t, func(o *core.Options) {
		o.Credentials = append(o.Credentials, core.Credential{Name: "clerk", SHA256: hashOf("clerk's")})
	})
	want[adminapi.Admin](f, 200, "PATCH", "/admins/clerk", `{"roles":{"set":["auditor"]}}`)
	f.refused(409, chat.CodeConflict, "PATCH", "/admins/clerk", `{"roles":{"remove":["auditor"]}}`)
	f.refused(409, chat.CodeConflict, "PATCH", "/admins/clerk", `{"roles":{"set":[]}}`)
	self := want[adminapi.Self](f, 200, "GET", "/self", "", as("clerk's")...)
	if len(self.Roles) != 1 || self.Roles[0] != "auditor" {
		t.Errorf("the roles are %v", self.Roles)
	}
	f.issue("ann", "auditor") // an administrator of the pool may lose the last role
	stripped := want[adminapi.Admin](f, 200, "PATCH", "/admins/ann", `{"roles":{"remove":["auditor"]}}`)
	if len(stripped.Roles) != 0 {
		t.Errorf("ann is %v", stripped.Roles)
	}
}
