package browser

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/internal/signin"
)

const aliceURI event.Principal = "sip:alice@contoso.test"

// restart replaces the front by one with another configuration.
func (h *house) restart(change func(*Config)) {
	c := h.front.cfg
	change(&c)
	h.front = New(c)
	h.OnApplied, h.server.Config.Handler = h.front.Applied, h.front
}

// settle returns when the pool has answered the commands that it has got.
func (h *house) settle() {
	done := make(chan struct{})
	h.queue <- func() { close(done) }
	<-done
}

// deaf returns since when the only device with sessions does not listen.
func (h *house) deaf() (since time.Time) {
	h.front.mu.Lock()
	defer h.front.mu.Unlock()
	for _, d := range h.front.devices {
		since = d.deaf
	}
	return since
}

// refused returns what the log has of refused sign-ins.
func (h *house) refused(t *testing.T) (all []event.Attempts) {
	h.front.cfg.SignIns.Flush(t.Context())
	for _, e := range auditlog.Of[*event.SignInsRefused](t, h.Log).Now() {
		all = append(all, e.Attempts...)
	}
	return all
}

func (h *house) enable(t *testing.T, on bool) {
	h.Must(t, root, &chat.ChangeUser{User: aliceURI, Info: event.UserInfo{Enabled: on}})
}

// endings are the ways in which alice's access ends, each with the way back.
var endings = map[string]struct{ end, undo func(*testing.T, *house) }{
	"another password": {func(t *testing.T, h *house) { h.setPassword(t, "alice", "another", false) },
		func(t *testing.T, h *house) { h.setPassword(t, "alice", "secret alice", false) }},
	"the same password": {func(t *testing.T, h *house) { h.setPassword(t, "alice", "secret alice", false) }, func(*testing.T, *house) {}},
	"disabled":          {func(t *testing.T, h *house) { h.enable(t, false) }, func(t *testing.T, h *house) { h.enable(t, true) }},
	"a policy": {func(t *testing.T, h *house) {
		h.Must(t, root, &chat.SetPolicy{Scope: "user:off", Create: true})
		h.Must(t, root, &chat.GrantPolicy{Scope: "user:off", Users: []event.Principal{aliceURI}})
	}, func(t *testing.T, h *house) { h.Must(t, root, &chat.RemovePolicy{Scope: "user:off", Force: true}) }},
	"removed": {func(t *testing.T, h *house) { h.Must(t, root, &chat.RemoveUser{User: aliceURI}) },
		func(t *testing.T, h *house) { h.setPassword(t, "alice", "secret alice", true) }},
	"signed out": {func(t *testing.T, h *house) { h.Must(t, root, &chat.SignOut{User: aliceURI}) }, func(*testing.T, *house) {}},
}

// signInAsVersion02 stores a cookie of alice, or with a room a token, in a setting.
func (h *house) signInAsVersion02(t *testing.T, secret string, room event.RoomID) signin.Ticket {
	ticket := signin.Ticket{User: aliceURI, Token: secret}
	account, _ := h.State().User(aliceURI)
	var expires int64
	if room == "" {
		expires = time.Now().Add(time.Hour).UnixNano()
	}
	h.Must(t, chat.Origin{By: aliceURI, Node: "n1"}, &chat.PublishSetting{Setting: event.Setting{
		Category: "webSession", Instance: binary.BigEndian.Uint64(ticket.Shared().Sum()),
		Content: fmt.Sprintf(`{"sha256":"%x","proof":%q,"expires":%d,"client":"test","room":%q}`,
			sha256.Sum256([]byte(secret)), ticket.Proof(&account.Secret), expires, room),
	}})
	return ticket
}

// houseOfVersion02 returns a pool that has risen from the format of 0.2, with a cookie and a token of alice from then.
func houseOfVersion02(t *testing.T) (*house, *tab, *bot) {
	h := houseOf(t, admintest.NewIn(t, "", oldlog.Format02))
	cookie, token := h.signInAsVersion02(t, "COOKIE", ""), h.signInAsVersion02(t, "TOKEN", h.rooms["Lobby"])
	h.Must(t, chat.Origin{By: "node:n1", Trusted: true}, &chat.RaiseFormat{Members: []event.NodeID{"n1"}})
	page, request := h.tab(t), httptest.NewRequest("GET", h.server.URL+Prefix+"/me", nil)
	page.client.Jar.SetCookies(request.URL, []*http.Cookie{signin.Cookie(request, cookie.String(), time.Hour)})
	return h, page, &bot{t: t, h: h, token: token.String()}
}

// Cookies, tokens, streams and sessions end together and for good, whether they are stored as version 0.2 did or not.
// Only a policy merely suspends a token.
func TestEndedStaysEnded(t *testing.T) {
	newest := func(t *testing.T) (*house, *tab, *bot) {
		h := newHouse(t)
		return h, h.tab(t).signIn("alice"), h.bot(t, "alice", "secret alice", "Lobby")
	}
	beginnings := map[string]func(*testing.T) (*house, *tab, *bot){"0.2": houseOfVersion02, "newest": newest}
	for format, begin := range beginnings {
		for name, way := range endings {
			t.Run(format+"/"+name, func(t *testing.T) {
				t.Parallel()
				h, page, program := begin(t)
				bob := h.tab(t).signIn("bob")
				settings := len(auditlog.Of[*event.SettingPublished](t, h.Log).Now())
				if (settings == 0) != (format == "newest") {
					t.Errorf("%d settings", settings)
				}
				page.listen()
				page.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/enter", nil, nil, 200)
				lines, _ := program.listen("")

				way.end(t, h)
				if n := len(slices.Collect(h.State().SessionsOf(aliceURI))) + len(slices.Collect(h.State().Settings(aliceURI))); n != 0 {
					t.Errorf("%d sessions and settings are left", n)
				}
				for range page.events { // both streams end
				}
				for lines.Scan() {
				}
				way.undo(t, h)
				page.ask("GET", "/me", nil, nil, 401)
				if isSuspension := name == "a policy" && format == "newest"; isSuspension {
					program.expect(program.do("GET", "/pins", ""), 200)
				} else {
					program.expect(program.do("POST", "/messages", "x"), 401)
				}
				bob.ask("GET", "/me", nil, nil, 200)
				page.signIn("alice").ask("GET", "/me", nil, nil, 200)
			})
		}
	}
}

// A password that was checked before the user's access ended gives no sign-in after that.
func TestSignInThatIsOvertaken(t *testing.T) {
	h := newHouse(t)
	h.BeforeSubmit = func(chat.Request) error {
		h.setPassword(t, "alice", "secret alice", false)
		return nil
	}
	h.tab(t).ask("POST", "/session", Credentials{"alice", "secret alice"}, nil, 401)
	if all := slices.Collect(h.State().SignIns(aliceURI)); len(all) != 0 {
		t.Errorf("%+v", all)
	}
}

// lateBody does something when the request has been admitted and its body is read.
type lateBody struct {
	io.Reader
	first func()
}

func (b *lateBody) Read(p []byte) (int, error) {
	if first := b.first; first != nil {
		b.first = nil
		first()
	}
	return b.Reader.Read(p)
}

// A request whose token is revoked while it sends its body does nothing. Other sign-ins of the user go on.
func TestRequestThatIsOvertaken(t *testing.T) {
	h := newHouse(t)
	page, program := h.tab(t).signIn("alice"), h.bot(t, "alice", "secret alice", "Lobby")
	token, _ := signin.ParseTicket(program.token)
	r := httptest.NewRequest("POST", BotPrefix+"/messages?token="+program.token, &lateBody{strings.NewReader("late"), func() {
		h.Must(t, root, &chat.SignOut{User: aliceURI, ID: string(token.ID())})
	}})
	w := httptest.NewRecorder()
	if h.front.ServeHTTP(w, r); w.Code != 401 || len(auditlog.Of[*event.Posted](t, h.Log).Now()) != 0 {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	page.ask("GET", "/me", nil, nil, 200)
}

// An answer stops in the middle when its sign-in ends.
func TestAnswerThatIsOvertaken(t *testing.T) {
	h := newHouse(t)
	page := h.tab(t).signIn("alice")
	h.server.Config.Handler = h.front.signedIn(func(c *call) error {
		_, _ = io.WriteString(c.w, "before ")
		_ = http.NewResponseController(c.w).Flush()
		h.Must(t, root, &chat.SignOut{User: aliceURI})
		_, _ = io.WriteString(c.w, "after")
		return nil
	})
	resp, err := page.client.Get(h.server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if got, err := io.ReadAll(resp.Body); string(got) != "before " || err == nil {
		t.Errorf("%q, %v", got, err)
	}
}

// A token is valid that version 0.2 has stored, also for a user with as many other settings as there can be.
func TestSignInOfVersion02(t *testing.T) {
	h, _, b := houseOfVersion02(t)
	for i := range uint64(chat.MaxSettings) {
		other := &chat.PublishSetting{Setting: event.Setting{Category: "other", Instance: i}}
		h.Must(t, chat.Origin{By: aliceURI, Node: "n1"}, other)
	}
	b.expect(b.do("POST", "/messages", "x"), 200)
	b.expect(b.do("DELETE", "/token", ""), 204)
	b.expect(b.do("POST", "/messages", "x"), 401)
}

// The log has sign-ins and refusals with their doors and addresses, and no name that is not an account.
func TestSignInsAreRecorded(t *testing.T) {
	h := newHouse(t)
	page := h.tab(t)
	page.ask("POST", "/session", Credentials{"alice", "wrong"}, nil, 401)
	page.ask("POST", "/session", Credentials{"alice", "wrong"}, nil, 401)
	page.ask("POST", "/session", Credentials{"secret alice", "alice"}, nil, 401)
	h.bot(t, "bob", "wrong", "Lobby")
	guess := &bot{t: t, h: h, token: (&signin.Ticket{User: "sip:bob@contoso.test", Token: "GUESS"}).String()}
	guess.expect(guess.do("POST", "/messages", "x"), 401)
	if got, want := fmt.Sprint(h.refused(t)), "[{ page wrong 127.0.0.1 1} {sip:alice@contoso.test page wrong 127.0.0.1 2} {sip:bob@contoso.test bot wrong 127.0.0.1 2}]"; got != want {
		t.Errorf("refused: %s, want %s", got, want)
	}

	page.signIn("alice").ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: "k", Text: "x"}, nil, 200)
	b := h.bot(t, "alice", "secret alice", "Lobby")
	b.expect(b.do("POST", "/messages", "x"), 200)
	in, posts := auditlog.Of[*event.SignedIn](t, h.Log).Await(2), auditlog.Of[*event.Posted](t, h.Log).Await(2)
	for i, want := range []string{"page web-", "bot bot-"} {
		if e := in[i]; fmt.Sprint(e.Door, " ", e.Endpoint) != want+string(e.SignIn) || e.Address != "127.0.0.1" || e.Client == "" || posts[i].Endpoint != e.Endpoint {
			t.Errorf("%+v posts %+v", e, posts[i])
		}
	}
}

// The oldest browser makes room for a new one.
func TestTooManyBrowsers(t *testing.T) {
	h := newHouse(t)
	program := h.bot(t, "alice", "secret alice", "Lobby")
	first, second, others := h.tab(t).signIn("alice"), h.tab(t).signIn("alice"), h.tab(t)
	for range chat.MaxBrowsers - 1 {
		others.signIn("alice")
	}
	first.ask("GET", "/me", nil, nil, 401)
	second.ask("GET", "/me", nil, nil, 200)
	program.expect(program.do("POST", "/messages", "x"), 200)
}

// A bot is in its room while it listens, and only for a moment when it posts. Its stream ends when its user is put out.
func TestBotInRoom(t *testing.T) {
	h := newHouse(t)
	board := h.rooms["Board"]
	grant := func(role event.Role) {
		h.Must(t, root, &chat.ChangeRoom{ID: board, Info: room(h, "Board"), Access: []event.Access{{Principal: aliceURI, Role: role}}})
	}
	stays := func() bool {
		h.front.tick(time.Now())
		h.settle()
		return h.State().Participates(board, aliceURI)
	}
	grant(event.RoleMember)
	b := h.bot(t, "alice", "secret alice", "Board")
	if b.expect(b.do("POST", "/messages", "x"), 200); stays() {
		t.Error("a bot that only posts stays in the room")
	}

	// The session may end between the join and the post.
	var ended atomic.Bool
	h.BeforeSubmit = func(r chat.Request) error {
		if _, ok := r.Command.(*chat.Post); ok && !ended.Swap(true) {
			r.ID = event.CommandID{}
			h.Must(t, r.Origin, &chat.Part{Rooms: []event.RoomID{board}, Reason: event.PartClosed})
		}
		return nil
	}
	b.expect(b.do("POST", "/messages", "y"), 200)

	lines, _ := b.listen("")
	if !stays() {
		t.Error("a bot that listens has left")
	}
	grant(0)
	for lines.Scan() {
	}
	if err := lines.Err(); err != nil {
		t.Error(err)
	}
}

func TestClosedPoolEndsTheStreamOfAFormerAdministrator(t *testing.T) {
	h, node := houseOf(t, admintest.New(t, "")), chat.Origin{By: "node:n1"}.AsPool()
	auditor, err := roles.Of("auditor")
	if err != nil {
		t.Fatal(err)
	}
	h.Must(t, node, &chat.ChangeAdmin{Admin: aliceURI, Roles: auditor})
	h.Must(t, node, &chat.ChangeAdmin{Admin: "sip:bob@contoso.test", Roles: auditor})
	h.Must(t, node, &chat.RecordRecovery{Recovery: event.PoolRecovered{Closed: true}})
	lines, _ := h.bot(t, "alice", "secret alice", "Lobby").listen("")
	bob := h.tab(t).signIn("bob")
	bob.listen()

	h.Must(t, node, &chat.ChangeAdmin{Admin: aliceURI})
	bob.says(h.rooms["Lobby"], "only for administrators")
	for lines.Scan() {
		if lines.Text() != "" {
			t.Fatalf("the stream goes on: %s", lines.Text())
		}
	}
}
