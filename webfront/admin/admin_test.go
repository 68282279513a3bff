package admin_test

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/admin"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
)

//suite:cost race=190

const token = "parley_test-token"

func hashOf(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}

type fixture struct {
	t      *testing.T
	pool   *admintest.Pool
	api    *admin.API
	prover *fakeProver
}

func newFixture(t *testing.T, change ...func(*core.Options)) *fixture {
	t.Helper()
	return fixtureOf(t, admintest.New(t, ""), change...)
}

func fixtureOf(t *testing.T, p *admintest.Pool, change ...func(*core.Options)) *fixture {
	t.Helper()
	prover := new(fakeProver)
	o := core.Options{Prover: prover, Pool: p, Log: p.Log, Node: "n1", Logger: slog.New(slog.DiscardHandler),
		Now: p.Now, NewID: p.NewID, Timeline: p.Timeline, History: p.History, Traces: p.Traces, Index: p.Index,
		DigestMD5: true, Credentials: []core.Credential{{Name: "boss", SHA256: hashOf(token)}}}
	o.Reviews = p.ReviewQueue
	for _, c := range change {
		c(&o)
	}
	api, err := admin.New(o)
	if err != nil {
		t.Fatal(err)
	}
	return &fixture{t: t, pool: p, api: api, prover: prover}
}

// do sends a request as administrator boss, who confirms any loss. body is JSON or empty.
func (f *fixture) do(method, path, body string, header ...string) *httptest.ResponseRecorder {
	f.t.Helper()
	w := f.doUnforced(method, path, body, header...)
	if !strings.Contains(w.Body.String(), `"code":"needs_force"`) {
		return w
	}
	path, query, _ := strings.Cut(path, "?")
	return f.doUnforced(method, path+"?force=true&"+query, body, header...)
}

func (f *fixture) doUnforced(method, path, body string, header ...string) *httptest.ResponseRecorder {
	f.t.Helper()
	r := httptest.NewRequest(method, adminapi.Prefix+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+token)
	if body != "" {
		r.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i+1 < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	f.api.ServeHTTP(w, r)
	f.asDeclared(r, w)
	return w
}

// asDeclared checks that a successful answer has the type that its route declares, and an error that of RFC 9457.
func (f *fixture) asDeclared(r *http.Request, w *httptest.ResponseRecorder) {
	f.t.Helper()
	if w.Code >= 400 {
		if p := problemIn(f.t, w); w.Header().Get("Content-Type") != "application/problem+json" || p.Type == "" || p.Title == "" || p.Status != w.Code || p.Detail == "" || p.Code == "" {
			f.t.Errorf("%s %s: no problem details: %d %v %s", r.Method, r.URL, w.Code, w.Header(), w.Body)
		}
	}
	if w.Code >= 300 || r.URL.Query().Has("what_if") || r.URL.Query().Has("csv") {
		return
	}
	for _, rt := range admin.Routes(f.api) {
		if rt.Method != r.Method || r.Pattern != rt.Method+" "+adminapi.Prefix+rt.Path || rt.Out == nil || rt.Lines {
			continue
		}
		if w.Code != rt.Status {
			f.t.Errorf("%s %s: answered with %d, declared is %d", r.Method, r.URL, w.Code, rt.Status)
		}
		d := json.NewDecoder(bytes.NewReader(w.Body.Bytes()))
		d.DisallowUnknownFields()
		if err := d.Decode(reflect.New(reflect.TypeOf(rt.Out)).Interface()); err != nil && !strings.Contains(w.Body.String(), `"removed":true`) {
			f.t.Errorf("%s %s: %v in %s", r.Method, r.URL, err, w.Body)
		}
	}
}

// want sends a request and checks the status. It returns the decoded answer.
func want[T any](f *fixture, status int, method, path, body string, header ...string) (v T) {
	f.t.Helper()
	w := f.do(method, path, body, header...)
	if w.Code != status {
		f.t.Fatalf("%s %s %s: %d %s, want %d", method, path, body, w.Code, w.Body, status)
	}
	if err := json.Unmarshal(w.Body.Bytes(), &v); err != nil {
		f.t.Fatalf("%s %s: %v in %s", method, path, err, w.Body)
	}
	return v
}

// refused sends a request that must be refused with a code.
func (f *fixture) refused(status int, code chat.Code, method, path, body string, header ...string) adminapi.Problem {
	f.t.Helper()
	before := f.head()
	p := want[adminapi.Problem](f, status, method, path, body, header...)
	if p.Code != string(code) || p.Status != status || p.Detail == "" || p.Title == "" {
		f.t.Errorf("%s %s: problem %+v, want code %s", method, path, p, code)
	}
	for o := before + 1; o <= f.head(); o++ {
		if r, ok := f.at(o).Event.(*event.AdminRefused); !ok || r.Rule != p.Rule || anyRoom(r.Reason) != anyRoom(p.Detail) {
			f.t.Errorf("%s %s: refused, but the log got %+v", method, path, f.at(o).Event)
		}
	}
	return p
}

func (f *fixture) head() event.Offset { return f.pool.Log.Head().Offset }

func (f *fixture) last() event.Envelope { return f.at(f.head()) }

func (f *fixture) at(o event.Offset) event.Envelope {
	f.t.Helper()
	run, err := f.pool.Log.Read(o, 1)
	if err != nil || len(run) != 1 {
		f.t.Fatal(run, err)
	}
	return run[0]
}

// town creates users alice, bob and carol, and the category General for everyone.
func (f *fixture) town() {
	f.t.Helper()
	for _, u := range []string{"alice", "bob", "carol"} {
		want[objects.User](f, 201, "POST", "/users", `{"user":"`+u+`","password":"correct horse"}`)
	}
	want[objects.Category](f, 201, "POST", "/categories", `{"name":"General","allowed_members":{"set":["*"]}}`)
}

func TestAuthentication(t *testing.T) {
	f := newFixture(t)
	for _, h := range []string{"", "Bearer", "Bearer ", "Bearer wrong", "Basic " + token, token, "Bearer " + hashOf(token)} {
		w := f.do("GET", "/pool", "", "Authorization", h)
		if w.Code != 401 || !strings.Contains(w.Header().Get("WWW-Authenticate"), "Bearer") ||
			w.Header().Get("Content-Type") != "application/problem+json" {
			t.Errorf("Authorization %q: %d %s", h, w.Code, w.Body)
		}
	}
	p := want[adminapi.PoolInfo](f, 200, "GET", "/pool", "", "Authorization", "bearer "+token)
	if p.Domain != admintest.Domain || p.Leader != "n1" || !p.Formed || p.PoolURI != "sip:parley@contoso.test" {
		t.Errorf("pool: %+v", p)
	}
}

// All routes need a token; few accept a node's certificate.
func TestRoutesArePrivate(t *testing.T) {
	f := newFixture(t)
	node := &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{{}}}}
	for _, rt := range admin.Routes(f.api) {
		method, path := rt.Method, adminapi.Prefix+pathParam.ReplaceAllString(rt.Path, "n1")
		for name, state := range map[string]*tls.ConnectionState{"nobody": nil, "unverified": {PeerCertificates: []*x509.Certificate{{}}}, "node": node} {
			r := httptest.NewRequest(method, path, nil)
			r.TLS = state
			w := httptest.NewRecorder()
			f.api.ServeHTTP(w, r)
			allowed := name == "node" && slices.Contains([]string{"/node", "/node/digest", "/node/guesses",
				"/node/attempts", "/node/directories", "/node/machine", "/node/keys", "/node/feeds",
				"/node/sip-trace", "/node/feeds/{feed}/files", "/node/feeds/{feed}/stock",
				"/downloads/{download}"}, rt.Path)
			if (w.Code != 401) != allowed {
				t.Errorf("%s %s as %s: %d", rt.Method, rt.Path, name, w.Code)
			}
		}
	}
}

func TestRooms(t *testing.T) {
	f := newFixture(t)
	f.town()
	r := want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Ops","category":"general","description":"d",
		"members":{"add":["alice","sip:BOB@contoso.test"]},"managers":{"set":["alice@contoso.test"]}}`)
	if r.Privacy != "closed" || r.Type != "normal" || r.Invitations != "inherit" || r.Category != "General" ||
		fmt.Sprint(r.Members, r.Managers, r.Presenters) != "[sip:alice@contoso.test sip:bob@contoso.test] [sip:alice@contoso.test] []" {
		t.Fatalf("new room: %+v", r)
	}
	if e := f.last(); e.By != "admin:boss" || e.Node != "n1" || e.Command.IsZero() || e.Kind() != event.KindRoomCreated {
		t.Errorf("in the log: %+v", e)
	}
	for _, id := range []string{"Ops", "ops", string(r.ID), strings.ToUpper(string(r.ID)), "ma-chan:%2F%2Fcontoso.test%2F" + string(r.ID)} {
		if got := want[objects.Room](f, 200, "GET", "/rooms/"+id, ""); got.ID != r.ID {
			t.Errorf("GET %s: %+v", id, got)
		}
	}
	f.refused(404, chat.CodeNotFound, "GET", "/rooms/ma-chan:%2F%2Felsewhere.test%2F"+string(r.ID), "")
	f.refused(404, chat.CodeNotFound, "GET", "/rooms/nowhere", "")

	r = want[objects.Room](f, 200, "PATCH", "/rooms/Ops", `{"members":{"add":["carol"],"remove":["bob"]},"privacy":"Secret"}`)
	if fmt.Sprint(r.Members, r.Managers) != "[sip:alice@contoso.test sip:carol@contoso.test] [sip:alice@contoso.test]" ||
		r.Privacy != "secret" || r.Description != "d" {
		t.Errorf("changed: %+v", r)
	}
	r = want[objects.Room](f, 200, "PATCH", "/rooms/Ops", `{"managers":{"set":[]}}`)
	if len(r.Managers) != 0 || len(r.Members) != 2 {
		t.Errorf("managers emptied: %+v", r)
	}
	f.refused(400, chat.CodeInvalid, "PATCH", "/rooms/Ops", `{"type":"theatre"}`)
	f.refused(400, chat.CodeInvalid, "PATCH", "/rooms/Ops", `{"membres":{"add":["carol"]}}`)
	f.refused(400, chat.CodeInvalid, "PATCH", "/rooms/Ops", `{"name":"a"} {"name":"b"}`)
	f.refused(400, chat.CodeInvalid, "PATCH", "/rooms/Ops", `{"name":"a"}`, "Content-Type", "text/plain")
	f.refused(400, chat.CodeInvalid, "PATCH", "/rooms/Ops", `{"members":{"add":["a b@c"]}}`)
	f.refused(404, chat.CodeNotFound, "PATCH", "/rooms/Ops", `{"members":{"add":["nobody"]}}`)
	f.refused(404, chat.CodeNotFound, "POST", "/rooms", `{"name":"X","category":"Nowhere"}`)
	f.refused(400, chat.CodeInvalid, "POST", "/rooms", `{"name":"X"}`)
	f.refused(409, chat.CodeConflict, "POST", "/rooms", `{"name":"OPS","category":"General"}`)
	f.refused(413, chat.CodeTooLarge, "POST", "/rooms", `{"name":"X","category":"General","description":"`+strings.Repeat("x", 2<<20)+`"}`)
	f.refused(409, chat.CodeConflict, "DELETE", "/categories/General", "")

	rm := want[adminapi.Removed](f, 200, "DELETE", "/rooms/Ops", "")
	if rm.Removed != "Ops" || f.at(rm.Offset).Kind() != event.KindRoomRemoved {
		t.Errorf("removed: %+v", rm)
	}
	f.refused(404, chat.CodeNotFound, "DELETE", "/rooms/Ops", "")
	want[adminapi.Removed](f, 200, "DELETE", "/categories/General", "")
}

func TestRoomFilters(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[objects.Category](f, 201, "POST", "/categories", `{"name":"Other","allowed_members":{"add":["domain:contoso.test"]}}`)
	want[objects.AddIn](f, 201, "POST", "/add-ins", `{"name":"Clock","url":"https://clock.test/"}`)
	for _, b := range []string{
		`{"name":"Lobby","category":"General","privacy":"open","description":"green chairs"}`,
		`{"name":"Green Room","category":"Other","type":"auditorium","members":{"add":["bob"]}}`,
		`{"name":"Attic","category":"General","disabled":true,"managers":{"add":["alice"]},"invitations":"false","add_in":"Clock"}`,
	} {
		want[objects.Room](f, 201, "POST", "/rooms", b)
	}
	for q, names := range map[string]string{
		"":                                      "Attic,Green Room,Lobby",
		"?filter=green":                         "Green Room",
		"?filter=green&search_description=true": "Green Room,Lobby",
		"?filter=chairs+green&search_description=true": "Lobby",
		"?category=general":                            "Attic,Lobby",
		"?privacy=Open":                                "Lobby",
		"?type=auditorium":                             "Green Room",
		"?disabled=true":                               "Attic",
		"?disabled=false":                              "Green Room,Lobby",
		"?member=bob":                                  "Green Room",
		"?manager=alice@contoso.test":                  "Attic",
		"?invitations=false":                           "Attic",
		"?add_in=clock":                                "Attic",
		"?result_size=2":                               "Attic,Green Room",
		"?result_size=0":                               "",
	} {
		var got []string
		for _, r := range want[[]objects.Room](f, 200, "GET", "/rooms"+q, "") {
			got = append(got, r.Name)
		}
		if strings.Join(got, ",") != names {
			t.Errorf("%s: %v, want %s", q, got, names)
		}
	}
	f.refused(400, chat.CodeInvalid, "GET", "/rooms?disabled=perhaps", "")
	f.refused(400, chat.CodeInvalid, "GET", "/rooms?result_size=-1", "")
	f.refused(404, chat.CodeNotFound, "GET", "/rooms?category=none", "")
}

func TestCategories(t *testing.T) {
	f := newFixture(t)
	for _, u := range []string{"alice", "bob"} {
		want[objects.User](f, 201, "POST", "/users", `{"user":"`+u+`"}`)
	}
	c := want[objects.Category](f, 201, "POST", "/categories", `{"name":"A"}`)
	if c.Invitations || c.FileUpload || !c.ChatHistory || len(c.AllowedMembers) != 0 || c.AllowedMembers == nil {
		t.Errorf("defaults: %+v", c)
	}
	c = want[objects.Category](f, 200, "PATCH", "/categories/a", `{"name":"B","file_upload":true,"chat_history":false,
		"allowed_members":{"add":["*","domain:contoso.test"]},"denied_members":{"set":["bob"]},"creators":{"add":["alice"]}}`)
	if c.Category != "B" || !c.FileUpload || c.ChatHistory ||
		fmt.Sprint(c.AllowedMembers, c.DeniedMembers, c.Creators) != "[* domain:contoso.test] [sip:bob@contoso.test] [sip:alice@contoso.test]" {
		t.Errorf("changed: %+v", c)
	}
	if got := want[objects.Category](f, 200, "GET", `/categories/pool.contoso.test%5CB`, ""); got.ID != c.ID {
		t.Errorf("by Microsoft's identity: %+v", got)
	}
	if all := want[[]objects.Category](f, 200, "GET", "/categories", ""); len(all) != 1 || all[0].ID != c.ID {
		t.Errorf("all: %+v", all)
	}
}

func TestUsers(t *testing.T) {
	f := newFixture(t)
	u := want[objects.User](f, 201, "POST", "/users",
		`{"user":"sip:Alice@contoso.test","password":"correct horse","email":"a@x"}`)
	if u.User != "sip:alice@contoso.test" || !u.EnablePersistentChat || !u.PasswordSet || u.DisplayName != "alice" || u.Email != "a@x" {
		t.Errorf("new: %+v", u)
	}
	// RFC 7616 section 3.4.2: H(user:realm:password).
	got, _ := f.pool.State().User("sip:alice@contoso.test")
	if hex.EncodeToString(got.Secret.HA1MD5) != "50c59721d1566795a9ae57cc3d097dfa" {
		t.Errorf("HA1 %x", got.Secret.HA1MD5)
	}
	before := got.Secret
	u = want[objects.User](f, 200, "PATCH", "/users/alice", `{"enable_persistent_chat":false,"display_name":"A."}`)
	got, _ = f.pool.State().User("sip:alice@contoso.test")
	if u.EnablePersistentChat || u.DisplayName != "A." || !bytes.Equal(got.Secret.HA1SHA256, before.HA1SHA256) {
		t.Errorf("changed: %+v", u)
	}
	want[objects.User](f, 200, "PATCH", "/users/alice", `{"password":"another horse"}`)
	if got, _ = f.pool.State().User("sip:alice@contoso.test"); bytes.Equal(got.Secret.HA1SHA256, before.HA1SHA256) {
		t.Error("the password did not change")
	}
	for _, bad := range []string{`{"user":"*"}`, `{"user":"domain:x"}`, `{"user":""}`, `{"user":"a@b@c"}`, `{}`, `{"user":"x","password":""}`} {
		f.refused(400, chat.CodeInvalid, "POST", "/users", bad)
	}
	f.refused(409, chat.CodeConflict, "POST", "/users", `{"user":"alice"}`)
	f.refused(400, chat.CodeInvalid, "PATCH", "/users/alice", `{"user":"bob"}`)
	f.refused(404, chat.CodeNotFound, "PATCH", "/users/bob", `{"email":"b"}`)
	want[objects.User](f, 201, "POST", "/users", `{"user":"bob"}`)
	if us := want[[]objects.User](f, 200, "GET", "/users?filter=bob", ""); len(us) != 1 || us[0].PasswordSet {
		t.Errorf("filtered: %+v", us)
	}
	want[adminapi.Removed](f, 200, "DELETE", "/users/bob", "")
	if us := want[[]objects.User](f, 200, "GET", "/users", ""); len(us) != 1 {
		t.Errorf("after removal: %+v", us)
	}
	// The API returns no secrets.
	for _, path := range []string{"/users", "/users/alice", "/log/events"} {
		w := f.do("GET", path, "")
		for _, s := range [][]byte{got.Secret.HA1MD5, got.Secret.HA1SHA256, before.HA1SHA256} {
			if strings.Contains(w.Body.String(), hex.EncodeToString(s)) {
				t.Errorf("%s tells a secret", path)
			}
		}
	}
}

func TestWhatIf(t *testing.T) {
	f := newFixture(t)
	f.town()
	before := f.head()
	w := want[adminapi.WhatIf](f, 200, "POST", "/rooms?what_if=true", `{"name":"X","category":"General"}`)
	if !w.WhatIf || len(w.Events) != 1 || !bytes.Contains(w.Events[0], []byte(`"kind":"room_created","by":"admin:boss"`)) {
		t.Errorf("what if: %+v", w)
	}
	want[adminapi.WhatIf](f, 200, "DELETE", "/users/alice?what_if=true", "")
	want[map[string]any](f, 200, "DELETE", "/members/n1?what_if=true", "")
	if f.head() != before {
		t.Error("asking what if wrote to the log")
	}
	f.refused(400, chat.CodeInvalid, "POST", "/rooms?what_if=true", `{"name":"","category":"General"}`)
}

// A repeated request takes effect once, even if its object no longer exists.
func TestIdempotency(t *testing.T) {
	f := newFixture(t)
	f.town()
	twice := func(status, again int, method, path, body string) (a, b map[string]any) {
		t.Helper()
		a = want[map[string]any](f, status, method, path, body, adminapi.KeyHeader, "k-"+method+path)
		head := f.head()
		b = want[map[string]any](f, again, method, path, body, adminapi.KeyHeader, "k-"+method+path)
		if f.head() != head {
			t.Errorf("%s %s took effect twice", method, path)
		}
		return a, b
	}
	if a, b := twice(201, 201, "POST", "/rooms", `{"name":"X","category":"General"}`); a["id"] != b["id"] {
		t.Errorf("two answers: %v, %v", a, b)
	}
	if a, b := twice(200, 200, "PATCH", "/rooms/X", `{"name":"Y"}`); a["id"] != b["id"] || b["name"] != "Y" {
		t.Errorf("renamed: %v, then %v", a, b)
	}
	if a, b := twice(200, 200, "DELETE", "/rooms/Y", ""); a["removed"] != b["removed"] || a["offset"] != b["offset"] {
		t.Errorf("removed: %v, then %v", a, b)
	}
	twice(200, 200, "PATCH", "/categories/General", `{"name":"Special"}`)
	twice(200, 200, "DELETE", "/categories/Special", "")
	twice(200, 200, "DELETE", "/users/carol", "")

	// The key of another request is a conflict, and without a key a request is new.
	f.refused(409, chat.CodeConflict, "DELETE", "/rooms/Z", "", adminapi.KeyHeader, "k-DELETE/rooms/Y")
	f.refused(404, chat.CodeNotFound, "DELETE", "/rooms/Y", "")
	want[objects.Category](f, 201, "POST", "/categories", `{"name":"P"}`, adminapi.KeyHeader, "same")
	f.refused(409, chat.CodeConflict, "POST", "/categories", `{"name":"Q"}`, adminapi.KeyHeader, "same")
	f.refused(409, chat.CodeConflict, "DELETE", "/categories/P", "", adminapi.KeyHeader, "same")
	f.refused(400, chat.CodeInvalid, "POST", "/categories", `{"name":"R"}`,
		adminapi.KeyHeader, strings.Repeat("k", 256))
}

// If somebody else changes the room between reading and writing, both changes take effect.
func TestConcurrentChange(t *testing.T) {
	f := newFixture(t)
	f.town()
	r := want[objects.Room](f, 201, "POST", "/rooms", `{"name":"X","category":"General"}`)
	submitted := 0
	f.pool.BeforeSubmit = func(req chat.Request) error {
		if submitted++; submitted == 1 {
			now, _ := f.pool.State().Room(r.ID)
			now.Info.Description = "changed meanwhile"
			f.pool.Must(t, chat.Origin{By: "admin:other", Node: "n1", Trusted: true},
				&chat.ChangeRoom{ID: r.ID, Info: now.Info, Access: []event.Access{{Principal: "sip:bob@contoso.test", Role: event.RoleMember}}})
		}
		return nil
	}
	r = want[objects.Room](f, 200, "PATCH", "/rooms/X", `{"members":{"add":["alice"]}}`)
	if r.Description != "changed meanwhile" || len(r.Members) != 2 || submitted != 2 {
		t.Errorf("after %d tries: %+v", submitted, r)
	}
}

func TestUnavailable(t *testing.T) {
	f := newFixture(t)
	f.pool.BeforeSubmit = func(chat.Request) error { return fmt.Errorf("no leader for 3 s") }
	w := f.do("POST", "/categories", `{"name":"A"}`)
	if w.Code != 503 || w.Header().Get("Retry-After") == "" {
		t.Errorf("%d %v %s", w.Code, w.Header(), w.Body)
	}
	f.refused(503, chat.CodeUnavailable, "DELETE", "/users/alice@elsewhere.test", "", adminapi.KeyHeader, "k")
}

func TestUnknownPath(t *testing.T) {
	f := newFixture(t)
	f.refused(404, chat.CodeNotFound, "GET", "/nothing", "")
	if w := f.do("PUT", "/rooms", "{}"); w.Code != 404 && w.Code != 405 {
		t.Errorf("PUT /rooms: %d", w.Code)
	}
	w := f.do("GET", "/openapi.yaml", "")
	if b, _ := io.ReadAll(w.Body); w.Code != http.StatusOK || !bytes.HasPrefix(b, []byte("components:")) || !bytes.Contains(b, []byte("openapi: 3.1.0")) {
		t.Errorf("openapi: %d %.40s", w.Code, b)
	}
}

// problemIn reads the problem in an answer.
func problemIn(t *testing.T, w *httptest.ResponseRecorder) (p adminapi.Problem) {
	t.Helper()
	if err := json.Unmarshal(w.Body.Bytes(), &p); err != nil {
		t.Fatalf("%v in %s", err, w.Body)
	}
	return p
}

// A source that guesses tokens waits longer each time. A source with a valid token does not wait.
func TestGuesses(t *testing.T) {
	guard := new(passwords.Guard)
	f := newFixture(t, func(o *core.Options) { o.Guard = guard })
	ask := func(from, token string) *httptest.ResponseRecorder {
		r := httptest.NewRequest("GET", adminapi.Prefix+"/rooms", nil)
		r.RemoteAddr = from + ":1"
		r.Header.Set("Authorization", "Bearer "+token)
		w := httptest.NewRecorder()
		f.api.ServeHTTP(w, r)
		return w
	}
	const office, home = "192.0.2.7", "192.0.2.8"
	if w := ask(office, token); w.Code != 200 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	for i := range 5 {
		if w := ask(office, fmt.Sprint("guess", i)); w.Code != 401 {
			t.Errorf("guess %d: %d", i, w.Code)
		}
	}
	if w := ask(office, "guess"); w.Code != 429 || w.Header().Get("Retry-After") != "1" || !strings.Contains(w.Body.String(), "try again in 1 s") {
		t.Errorf("one too many: %d %s", w.Code, w.Body)
	}
	for i := range 40 { // in other ways, from both places
		for _, from := range []string{office, home} {
			guard.Wrong(event.UserPrincipal(fmt.Sprint("u", i, "@a.test")), from, time.Now())
		}
	}
	if w := ask(office, token); w.Code != 200 {
		t.Errorf("the administrator: %d %s", w.Code, w.Body)
	}
	if w := ask(home, token); w.Code != 429 {
		t.Errorf("a token from where somebody guesses, and nobody signed in: %d", w.Code)
	}
	if w := ask("127.0.0.1", token); w.Code != 200 {
		t.Errorf("elsewhere: %d", w.Code)
	}
}

// anyRoom removes which room a text is about: the log has its id, and an answer its name.
func anyRoom(text string) string {
	return regexp.MustCompile(`room ("[^"]*"|[-0-9a-f]{36})`).ReplaceAllString(text, "room")
}
