package browser

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/admin/objects"
	"parley/internal/front/access/gate"
	"parley/internal/front/access/signins"
	"parley/internal/front/answer"
	"parley/internal/front/httpd"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/search"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/pagestream"
	"parley/webfront/browser/view"
)

//suite:cost race=180

// pool adapts the pool of the tests.
type pool struct {
	*admintest.Pool
	queue chan func()
}

// Submit gives each command to the pool twice, as if the first leader had been lost before it could answer.
func (p *pool) Submit(r chat.Request, done func(chat.Outcome, error)) {
	p.queue <- func() {
		if out, err := p.Pool.Submit(context.Background(), r); err != nil {
			done(out, err)
			return
		}
		done(p.Pool.Submit(context.Background(), r))
	}
}

// FindMessages reads everything: what matches is the index's business.
func (p *pool) FindMessages(ctx context.Context, q search.MessageQuery, visible func(event.RoomID) bool) (found []search.Hit, err error) {
	for r := range p.State().Rooms() {
		if !visible(r.ID) || r.LastMessage == 0 || len(q.Rooms) > 0 && !slices.Contains(q.Rooms, r.ID) {
			continue
		}
		list, err := p.History(ctx, r.ID, 1, r.LastMessage)
		if err != nil {
			return nil, err
		}
		for _, m := range slices.Backward(list) {
			text := " " + q.Text
			if q.Parts == search.AnyPart {
				text = q.Text
			}
			if strings.Contains(" "+m.Text, text) && len(found) < q.Limit && (q.Before == 0 || m.Offset < q.Before) {
				found = append(found, search.Hit{Offset: m.Offset, Room: r.ID, MessageID: m.ID})
			}
		}
	}
	if q.Text == "slow" {
		return found, &gate.Incomplete{Next: 7}
	}
	return found, nil
}

// house is a pool with users and rooms, and a server for browsers.
type house struct {
	*pool
	front  *Front
	server *httptest.Server
	rooms  map[string]event.RoomID
}

var root = chat.Origin{By: "admin:root", Node: "n1", Trusted: true}

func newHouse(t *testing.T, change ...func(*Config)) *house {
	return houseOf(t, admintest.New(t, ""), change...)
}

func houseOf(t *testing.T, p *admintest.Pool, change ...func(*Config)) *house {
	h := &house{pool: &pool{p, make(chan func(), 100)}, rooms: map[string]event.RoomID{}}
	go func() {
		for f := range h.queue {
			f()
		}
	}()
	t.Cleanup(func() { close(h.queue) })
	for _, u := range []string{"alice", "bob"} {
		h.setPassword(t, u, "secret "+u, true)
	}
	g := h.Must(t, root, &chat.CreateCategory{Info: event.CategoryInfo{Name: "General", ChatHistory: true, Allowed: []event.Principal{chat.Everyone}}})
	for name, privacy := range map[string]event.Privacy{"Lobby": event.PrivacyOpen, "Board": event.PrivacySecret} {
		out := h.Must(t, root, &chat.CreateRoom{Info: event.RoomInfo{Name: name, Category: g.Result.Category, Privacy: privacy, Type: event.RoomNormal}})
		h.rooms[name] = out.Result.Room
	}
	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Lobby"], Info: room(h, "Lobby"), Access: []event.Access{{Principal: chat.Everyone, Role: event.RoleMember}}})
	c := Config{Node: "n1", Pool: h.pool, Guard: new(passwords.Guard), Logger: slog.New(slog.DiscardHandler), Mentions: h.mentioned}
	c.SignIns = signins.New(c.Node, h.pool, c.Logger)
	for _, f := range change {
		f(&c)
	}
	h.front = New(c)
	h.OnApplied = h.front.Applied
	h.server = httptest.NewTLSServer(httpd.ShallowStreams(Prefix+"/events", h.front))
	t.Cleanup(h.server.Close)
	t.Cleanup(func() { h.server.CloseClientConnections() })
	return h
}

func (h *house) setPassword(t *testing.T, name, password string, create bool) {
	user := event.UserPrincipal(name + "@" + admintest.Domain)
	secret := (*passwords.Vault)(nil).Secret(user, admintest.Domain, password, false)
	info := event.UserInfo{DisplayName: strings.ToUpper(name[:1]) + name[1:], Enabled: true}
	if create {
		h.Must(t, root, &chat.CreateUser{User: user, Info: info, Secret: secret})
		return
	}
	h.Must(t, root, &chat.ChangeUser{User: user, Info: info, Secret: secret})
}

// tab is a browser with one tab.
type tab struct {
	t      *testing.T
	h      *house
	client *http.Client
	events chan pagestream.Told
	hangUp func()   // ends the newest stream
	meIDs  sync.Map // the id of each event "me", by its field Me
}

func (h *house) tab(t *testing.T) *tab {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	c := *h.server.Client()
	c.Jar = jar
	return &tab{t: t, h: h, client: &c}
}

// ask sends a request, checks the status and reads the answer into out.
func (b *tab) ask(method, path string, body, out any, want int) {
	b.t.Helper()
	data, err := json.Marshal(body)
	if err != nil {
		b.t.Fatal(err)
	}
	r, err := http.NewRequest(method, b.h.server.URL+Prefix+path, bytes.NewReader(data))
	if err != nil {
		b.t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	resp, err := b.client.Do(r)
	if err != nil {
		b.t.Fatal(err)
	}
	defer resp.Body.Close()
	got, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != want {
		b.t.Fatalf("%s %s: %s %s %v, want %d", method, path, resp.Status, got, err, want)
	}
	if out != nil {
		if err := json.Unmarshal(got, out); err != nil {
			b.t.Fatalf("%s %s: %v in %s", method, path, err, got)
		}
	}
}

func (b *tab) signIn(user string) *tab {
	b.t.Helper()
	b.ask("POST", "/session", Credentials{Address: user, Password: "secret " + user}, nil, 200)
	return b
}

// listen opens the stream and returns its first event.
func (b *tab) listen() pagestream.Told {
	b.t.Helper()
	return b.listenAt("/events")
}

// listenAt is listen for a path with a query.
func (b *tab) listenAt(path string) pagestream.Told {
	b.t.Helper()
	ctx, cancel := context.WithCancel(b.t.Context())
	b.t.Cleanup(cancel)
	b.hangUp = cancel
	r, err := http.NewRequestWithContext(ctx, "GET", b.h.server.URL+Prefix+path, nil)
	if err != nil {
		b.t.Fatal(err)
	}
	resp, err := b.client.Do(r)
	if err != nil || resp.StatusCode != 200 {
		b.t.Fatalf("events: %v %v", resp, err)
	}
	b.events = make(chan pagestream.Told, 100)
	go func(events chan pagestream.Told) {
		defer resp.Body.Close()
		defer close(events)
		var id event.Offset
		for s := bufio.NewScanner(resp.Body); s.Scan(); {
			if number, ok := strings.CutPrefix(s.Text(), "id: "); ok {
				id = event.Offset(sure(strconv.ParseUint(number, 10, 64)))
			}
			if s.Text() == "event: beat" {
				events <- pagestream.Told{Type: "beat"}
			}
			if data, ok := strings.CutPrefix(s.Text(), "data: {"); ok {
				var t pagestream.Told
				if err := json.Unmarshal([]byte("{"+data), &t); err != nil {
					return
				}
				if t.Type == "me" {
					b.meIDs.Store(t.Me, id)
				}
				events <- t
			}
		}
	}(b.events)
	return b.want("state")
}

// flushStream causes an event, and returns a function that recognises it. The function compares ids, because an earlier
// event "me" may already show the new preferences.
func (b *tab) flushStream() (isLast func(pagestream.Told) bool) {
	b.t.Helper()
	before := b.h.State().Offset()
	b.ask("PATCH", "/me/preferences", body{"language": fmt.Sprintf("de-x%07d", before)}, nil, 200)
	return func(t pagestream.Told) bool {
		stored, _ := b.meIDs.Load(t.Me)
		id, isMe := stored.(event.Offset)
		return isMe && id > before
	}
}

// want waits for an event of a type and skips others.
func (b *tab) want(kind string) pagestream.Told {
	b.t.Helper()
	for {
		select {
		case t, ok := <-b.events:
			if !ok {
				b.t.Fatalf("the stream ended before %q", kind)
			}
			if t.Type == kind {
				return t
			}
		case <-time.After(10 * time.Second):
			b.t.Fatalf("no event %q", kind)
		}
	}
}

func names(rooms []view.Room) (all []string) {
	for _, r := range rooms {
		all = append(all, r.Name)
	}
	return all
}

func TestChat(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	state := alice.listen()
	if got := names(state.Rooms); len(got) != 1 || got[0] != "Lobby" || state.Me.Name != "Alice" {
		t.Fatalf("the stream begins with %v for %v", got, state.Me)
	}
	lobby := "/rooms/" + string(h.rooms["Lobby"])
	alice.ask("POST", lobby+"/enter", nil, nil, 200)
	bob.listen()
	var inside Inside
	bob.ask("POST", lobby+"/enter", nil, &inside, 200)
	if len(inside.People) != 2 {
		t.Errorf("bob sees %v", inside.People)
	}
	if got := alice.want("joined"); got.People[0].Name != "Bob" {
		t.Errorf("alice hears that %v came", got.People)
	}

	// A request that is repeated posts once.
	var first, again Committed
	bob.ask("POST", lobby+"/posts", Post{Key: "k1", Text: "<b>hello</b>\r\nthere"}, &first, 200)
	bob.ask("POST", lobby+"/posts", Post{Key: "k1", Text: "<b>hello</b>\r\nthere"}, &again, 200)
	if first.ID != 1 || again.ID != 1 {
		t.Errorf("posted as %d and %d", first.ID, again.ID)
	}
	for _, b := range []*tab{alice, bob} {
		if m := b.want("message").Message; m.Text != "<b>hello</b>\nthere" || m.By.Name != "Bob" || m.ID != 1 {
			t.Errorf("heard %+v", m)
		}
	}
	var page History
	alice.ask("GET", lobby+"/history", nil, &page, 200)
	if len(page.Messages) != 1 || page.Messages[0].Text != "<b>hello</b>\nthere" {
		t.Errorf("history %+v", page)
	}

	// Read marks belong to the user, not to the browser.
	bob.ask("POST", lobby+"/posts", Post{Key: "k2", Text: "again"}, nil, 200)
	alice.ask("PUT", lobby+"/read", Read{ID: 1}, nil, 204)
	alice.ask("PUT", lobby+"/follow", Follow{Follow: true}, nil, 200)
	phone := h.tab(t).signIn("alice").listen()
	if r := phone.Rooms[0]; r.Read != 1 || r.Last != 2 || !r.Followed {
		t.Errorf("on the phone: %+v", r)
	}

	// Messages in a room of the list that the user has not entered are counted and not shown.
	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Lobby"], Info: room(h, "Lobby")})
	bob.ask("POST", lobby+"/leave", nil, nil, 200)
	alice.want("left")
	h.front.tick(time.Now())
	bob.want("room") // as it was when he left
	alice.ask("POST", lobby+"/posts", Post{Key: "k1", Text: "third"}, nil, 200)
	h.front.tick(time.Now())
	if got := bob.want("last"); got.Last[h.rooms["Lobby"]] != 3 {
		t.Errorf("bob is told %v", got.Last)
	}
}

// A stream without events shows that it lives.
func TestBeat(t *testing.T) {
	h := newHouse(t)
	h.front.beat = time.Millisecond
	alice := h.tab(t).signIn("alice")
	alice.listen()
	alice.want("beat")
	if lines, _ := h.bot(t, "bob", "secret bob", "Lobby").listen(""); !lines.Scan() || lines.Text() != "" {
		t.Errorf("instead of an empty line: %q, %v", lines.Text(), lines.Err())
	}
}

// What a user reads on one device is read on the others.
func TestOtherDevices(t *testing.T) {
	h := newHouse(t)
	phone, laptop := h.tab(t).signIn("alice"), h.tab(t).signIn("alice")
	lobby := "/rooms/" + string(h.rooms["Lobby"])
	phone.ask("POST", lobby+"/posts", Post{Key: "k", Text: "x"}, nil, 200)
	laptop.listen()
	phone.ask("PUT", lobby+"/read", Read{ID: 1}, nil, 204)
	if got := laptop.want("room").Rooms; len(got) != 1 || got[0].Read != 1 {
		t.Errorf("read on the phone: %+v", got)
	}
	for _, want := range []bool{true, false} {
		phone.ask("PUT", lobby+"/follow", Follow{Follow: want}, nil, 200)
		if got := laptop.want("room").Rooms; len(got) != 1 || got[0].Followed != want {
			t.Errorf("followed on the phone, %v: %+v", want, got)
		}
	}
}

// The list of rooms of an open page is the one that it would have after a reload.
func TestListIsLive(t *testing.T) {
	h := newHouse(t)
	alice := h.tab(t).signIn("alice")
	alice.listen()
	next := func(kind string) pagestream.Told {
		t.Helper()
		h.front.tick(time.Now())
		return alice.want(kind)
	}
	member := func(role event.Role) []event.Access {
		return []event.Access{{Principal: "sip:alice@contoso.test", Role: role}}
	}

	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Board"], Info: room(h, "Board"), Access: member(event.RoleMember)})
	if got := next("room").Rooms; len(got) != 1 || got[0].Name != "Board" {
		t.Errorf("alice is a member of the board: %+v", got)
	}
	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Board"], Info: room(h, "Board"), Access: member(0)})
	if got := next("gone").Gone; !slices.Equal(got, []event.RoomID{h.rooms["Board"]}) {
		t.Errorf("alice is no longer a member of the board: %v", got)
	}
	info := room(h, "Lobby")
	info.Name = "Garden"
	made := h.Must(t, root, &chat.CreateRoom{Info: info, Access: member(event.RoleMember)}).Result.Room
	if got := next("room").Rooms; len(got) != 1 || got[0].Name != "Garden" {
		t.Errorf("a room is new: %+v", got)
	}
	info.Name = "Park"
	h.Must(t, root, &chat.ChangeRoom{ID: made, Info: info})
	if got := next("room").Rooms; len(got) != 1 || got[0].Name != "Park" {
		t.Errorf("a room has another name: %+v", got)
	}
	alice.ask("POST", "/rooms/"+string(made)+"/enter", nil, nil, 200)
	h.Must(t, root, &chat.RemoveRoom{ID: made})
	if got := next("gone").Gone; !slices.Equal(got, []event.RoomID{made}) {
		t.Errorf("a room is removed: %v", got)
	}
}

func room(h *house, name string) event.RoomInfo {
	r, _ := h.State().Room(h.rooms[name])
	return r.Info
}

// What was written before a user became a member is not unread, and neither is what was imported.
func TestUnreadForNewMembers(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	grant := func(user event.Principal) {
		h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Board"], Info: room(h, "Board"), Access: []event.Access{{Principal: user, Role: event.RoleMember}}})
	}
	board := func(b *tab) view.Room {
		t.Helper()
		for _, r := range b.listen().Rooms {
			if r.Name == "Board" {
				return r
			}
		}
		t.Fatal("the board is not in the list")
		return view.Room{}
	}
	post := func(key string) {
		alice.ask("POST", "/rooms/"+string(h.rooms["Board"])+"/posts", Post{Key: key, Text: "x"}, nil, 200)
	}
	grant("sip:alice@contoso.test")
	post("1")
	post("2")
	grant("sip:bob@contoso.test")
	post("3")
	if r := board(bob); r.Read != 2 || r.Last != 3 {
		t.Errorf("bob has read %d of %d", r.Read, r.Last)
	}
	h.Must(t, root, &chat.ImportMessages{Room: h.rooms["Board"], Messages: []chat.ImportedMessage{{ID: 4, Author: "sip:alice@contoso.test", PostedAt: 1, Text: "old"}}})
	if r := board(bob); r.Read != 2 || !slices.Equal(r.Imports, [][2]uint64{{4, 4}}) {
		t.Errorf("after the import bob has read %d of %d, and %v are imported", r.Read, r.Last, r.Imports)
	}

	// Imported messages say who imported them, in the room and in the search.
	var h4 History
	bob.ask("GET", "/rooms/"+string(h.rooms["Board"])+"/history?before=2", nil, &h4, 200)
	var found Found
	bob.ask("GET", "/messages?text=old", nil, &found, 200)
	if len(h4.Messages) != 2 || h4.Messages[1].Importer != nil || len(found.Hits) != 1 {
		t.Fatalf("%+v, found %+v", h4, found)
	}
	for _, m := range []view.Message{h4.Messages[0], found.Hits[0].Message} {
		if m.By.Name != "Alice" || m.Importer == nil || m.Importer.Name != "root" {
			t.Errorf("imported: %+v, importer %v", m, m.Importer)
		}
	}
}

// What a user may not know of is not there, for any request.
func TestSecretRoom(t *testing.T) {
	h := newHouse(t)
	alice := h.tab(t).signIn("alice")
	board := "/rooms/" + string(h.rooms["Board"])
	for _, r := range []struct {
		method, path string
		body         any
	}{{"POST", "/enter", nil}, {"POST", "/leave", nil}, {"GET", "/history", nil}, {"POST", "/posts", Post{Key: "k", Text: "x"}},
		{"PUT", "/follow", Follow{true}}, {"PUT", "/read", Read{ID: 1}}} {
		alice.ask(r.method, board+r.path, r.body, nil, 404)
	}
	var found Rooms
	alice.ask("GET", "/rooms?find=oar", nil, &found, 200)
	if len(found.Rooms) != 0 {
		t.Errorf("found %v", names(found.Rooms))
	}

	// A user who is removed hears nothing more.
	grant := func(role event.Role) {
		h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Board"], Info: room(h, "Board"), Access: []event.Access{{Principal: "sip:alice@contoso.test", Role: role}}})
	}
	grant(event.RoleMember)
	alice.listen()
	alice.ask("POST", board+"/enter", nil, nil, 200)
	grant(0)
	alice.want("expelled")
	alice.ask("GET", board+"/history", nil, nil, 404)
}

func TestSignIn(t *testing.T) {
	h := newHouse(t)
	for _, typed := range []string{"alice", "ALICE@Contoso.Test", "sip:alice@contoso.test", `CONTOSO\alice`, " alice "} {
		h.tab(t).ask("POST", "/session", Credentials{typed, "secret alice"}, nil, 200)
	}
	b := h.tab(t)
	b.ask("GET", "/me", nil, nil, 401)
	b.ask("POST", "/session", Credentials{"alice", "wrong"}, nil, 401)
	b.ask("POST", "/session", Credentials{"alice", ""}, nil, 401)
	b.ask("POST", "/session", Credentials{"nobody", "secret"}, nil, 401)

	// A page of another site cannot act for the user.
	b.signIn("alice")
	r, err := http.NewRequest("POST", h.server.URL+Prefix+"/rooms/"+string(h.rooms["Lobby"])+"/enter", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Origin", "https://example.org")
	r.Header.Set("Sec-Fetch-Site", "cross-site")
	if resp, err := b.client.Do(r); err != nil || resp.StatusCode != 403 {
		t.Errorf("from another site: %v %v", resp, err)
	}

	// Nor can a page of somebody who has signed in before in the same browser.
	for user, want := range map[string]int{"alice%40contoso.test": 200, "carol%40contoso.test": 401, "%": 401} {
		r, err := http.NewRequest("GET", h.server.URL+Prefix+"/me", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Parley-User", user)
		if resp, err := b.client.Do(r); err != nil || resp.StatusCode != want {
			t.Errorf("the page of %s: %v %v", user, resp, err)
		}
	}
	b.ask("GET", "/events?user=carol@contoso.test", nil, nil, 401)

	// Signing out ends the sign-in everywhere: a copy of the cookie is worth nothing.
	copied := h.tab(t)
	copied.client.Jar = b.client.Jar
	b.listen()
	b.ask("DELETE", "/session", nil, nil, 204)
	for range b.events { // it ends
	}
	copied.ask("GET", "/me", nil, nil, 401)

	// So does a new password.
	b.signIn("alice").listen()
	h.setPassword(t, "alice", "another", false)
	for range b.events {
	}
	b.ask("GET", "/me", nil, nil, 401)

	// The reason is for users: it has no code of a rule.
	h.Must(t, root, &chat.ChangeUser{User: "sip:alice@contoso.test", Info: event.UserInfo{DisplayName: "Alice"}})
	var why answer.Problem
	b.ask("POST", "/session", Credentials{"alice", "another"}, &why, 403)
	if strings.Contains(why.Detail, "R15") || why.Rule != "R15" {
		t.Errorf("alice may not chat: %+v", why)
	}

	for range 5 {
		b.ask("POST", "/session", Credentials{"bob", "wrong"}, nil, 401)
	}
	b.ask("POST", "/session", Credentials{"bob", "secret bob"}, nil, 429)
}

// Another pool can be at the same address, or an older state of the pool from a backup. Users sign in again there.
func TestSignInOfAnotherPool(t *testing.T) {
	old, h := newHouse(t), newHouse(t)
	for range 20 {
		old.setPassword(t, "bob", "secret bob", false)
	}
	there, here := old.tab(t).signIn("alice"), h.tab(t)
	here.client.Jar = there.client.Jar
	here.ask("GET", "/me", nil, nil, 401)
	here.signIn("alice").ask("GET", "/me", nil, nil, 200)
}

// A browser without a stream leaves its rooms, whatever else it asks. The time that a page needs to load again is not noticed.
func TestAbsence(t *testing.T) {
	h := newHouse(t)
	alice := h.tab(t).signIn("alice")
	alice.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/enter", nil, nil, 200)
	inside := func() bool { return h.State().Participates(h.rooms["Lobby"], "sip:alice@contoso.test") }
	since := h.deaf()
	h.front.tick(since.Add(afterwards / 2))
	alice.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: "k", Text: "x"}, nil, 200)
	if n := len(auditlog.Of[*event.Parted](t, h.Log).Now()); n != 0 {
		t.Errorf("she left %d times", n)
	}
	h.front.tick(since.Add(afterwards))
	if h.settle(); inside() {
		t.Error("she is still there")
	}
	if h.front.tick(time.Now().Add(2 * afterwards)); h.front.Devices() != 0 {
		t.Errorf("%d devices are remembered", h.front.Devices())
	}
}

// A search shows only what the user may read, and is an event.
func TestSearch(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Board"], Info: room(h, "Board"), Access: []event.Access{{Principal: "sip:alice@contoso.test", Role: event.RoleMember}}})
	for _, name := range []string{"Lobby", "Board"} {
		alice.ask("POST", "/rooms/"+string(h.rooms[name])+"/posts", Post{Key: name, Text: "the budget of " + name}, nil, 200)
	}
	for _, c := range []struct {
		who  *tab
		path string
		want int
	}{{alice, "?text=budget", 2}, {bob, "?text=budget", 1}, {alice, "?text=budget&room=" + string(h.rooms["Board"]), 1}, {alice, "?text=nothing", 0}} {
		var got Found
		c.who.ask("GET", "/messages"+c.path, nil, &got, 200)
		if len(got.Hits) != c.want {
			t.Errorf("%s finds %+v, want %d", c.path, got.Hits, c.want)
		}
	}
	bob.ask("GET", "/messages?text=budget&room="+string(h.rooms["Board"]), nil, nil, 404)
	bob.ask("GET", "/messages?text=budget+in:Board", nil, nil, 404)
	bob.ask("GET", "/messages?text=budget&utc_offset=1440", nil, nil, 400)
	var part Found
	if bob.ask("GET", "/messages?text=slow", nil, &part, 200); part.Incomplete != "time_over" || part.Before != 7 {
		t.Errorf("a search whose time is over: %+v", part)
	}
	auditlog.Of[*event.MessageSearched](t, h.Log).Already(5)
}

// A search finds either all beginnings of words, or all parts of words.
func TestSearchPagesAreOfOneKind(t *testing.T) {
	h := newHouse(t)
	bob := h.tab(t).signIn("bob")
	for i := range 25 {
		bob.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: fmt.Sprint(i, "a"), Text: "mount firefox"}, nil, 200)
		bob.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: fmt.Sprint(i, "b"), Text: "umount firefox"}, nil, 200)
	}
	for text, want := range map[string]int{"mount": 25, "fox": 50} {
		hits := 0
		for before, more := event.Offset(0), true; more; more = before != 0 {
			var got Found
			bob.ask("GET", fmt.Sprintf("/messages?text=%s&before=%d", text, before), nil, &got, 200)
			hits, before = hits+len(got.Hits), got.Before
		}
		if hits != want {
			t.Errorf("%s: %d hits, want %d", text, hits, want)
		}
	}
}

// Managers change their rooms, others do not, and a change to an old revision is refused.
func TestManage(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	var places []Place
	alice.ask("GET", "/categories", nil, &places, 200)
	if len(places) != 0 {
		t.Fatalf("alice may create rooms in %v", places)
	}
	g, _ := h.State().CategoryByName("General")
	info := g.Info
	info.Creators = []event.Principal{"sip:alice@contoso.test"}
	h.Must(t, root, &chat.ChangeCategory{ID: g.ID, Info: info})
	alice.ask("GET", "/categories", nil, &places, 200)
	if len(places) != 1 || places[0].Name != "General" {
		t.Fatalf("alice may create rooms in %v", places)
	}
	create := map[string]any{"name": "Garden", "category": g.ID, "privacy": "closed", "members": map[string]any{"set": []string{"bob"}}, "managers": map[string]any{"set": []string{"alice"}}}
	bob.ask("POST", "/rooms", create, nil, 403)
	var made view.Room
	alice.ask("POST", "/rooms", create, &made, 200)
	path := "/rooms/" + string(made.ID)
	bob.ask("GET", path, nil, nil, 403)
	var details objects.Room
	alice.ask("GET", path, nil, &details, 200)
	if len(details.Members) != 1 || details.Members[0].Principal != "sip:bob@contoso.test" {
		t.Errorf("members %v", details.Members)
	}
	change := map[string]any{"description": "flowers", "topic": "tulips", "revision": details.Revision}
	bob.ask("PATCH", path, change, nil, 403)
	alice.ask("PATCH", path, change, &made, 200)
	if made.Description != "flowers" || made.Topic != "tulips" {
		t.Errorf("%+v after the change", made)
	}
	alice.ask("PATCH", path, change, nil, 409)
}
