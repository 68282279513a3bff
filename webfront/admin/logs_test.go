package admin_test

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

type eventLine struct {
	Offset  uint64            `json:"offset"`
	Kind    string            `json:"kind"`
	By      string            `json:"by"`
	Room    string            `json:"room"`
	Body    string            `json:"body"`
	ID      uint64            `json:"message_id"`
	Problem *adminapi.Problem `json:"problem"`
}

func lines(t *testing.T, body string) (out []eventLine) {
	t.Helper()
	for _, l := range strings.Split(strings.TrimSpace(body), "\n") {
		if l == "" {
			continue
		}
		var e eventLine
		if err := json.Unmarshal([]byte(l), &e); err != nil {
			t.Fatalf("%v in %s", err, l)
		}
		out = append(out, e)
	}
	return out
}

// talk creates a room with two messages of alice and one of bob.
func (f *fixture) talk() event.RoomID {
	f.t.Helper()
	f.town()
	r := want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Lobby","category":"General","privacy":"open"}`)
	for i, m := range []struct{ by, text string }{{"alice", "one"}, {"bob", "zwei\n<drei> & \"vier\""}, {"alice", "drei"}} {
		o := chat.Origin{By: event.Principal("sip:" + m.by + "@contoso.test"), Endpoint: "e1", Node: "n1", Incarnation: 1}
		if i < 2 {
			f.pool.Must(f.t, o, &chat.Join{Rooms: []event.RoomID{r.ID}})
		}
		f.pool.Must(f.t, o, &chat.Post{Room: r.ID, Text: m.text})
	}
	return r.ID
}

func TestLogEvents(t *testing.T) {
	f := newFixture(t)
	room := f.talk()
	all := lines(t, f.do("GET", "/log/events", "").Body.String())
	if len(all) != int(f.head()) {
		t.Fatalf("%d lines, want %d", len(all), f.head())
	}
	for i, e := range all {
		if e.Offset != uint64(i+1) {
			t.Errorf("line %d is event %d", i, e.Offset)
		}
	}
	count := func(q string, want int) []eventLine {
		t.Helper()
		w := f.do("GET", "/log/events"+q, "")
		got := lines(t, w.Body.String())
		if w.Code != 200 || len(got) != want || w.Header().Get("Content-Type") != "application/x-ndjson" {
			t.Errorf("%s: %d, %d lines, want %d: %s", q, w.Code, len(got), want, w.Body)
		}
		return got
	}
	posts := count("?kind=posted", 3)
	if posts[1].Body != "zwei\n<drei> & \"vier\"" || posts[1].ID != 2 || posts[1].By != "sip:bob@contoso.test" ||
		posts[1].Room != chat.RoomURI("contoso.test", room) {
		t.Errorf("post: %+v", posts[1])
	}
	count("?kind=posted&kind=joined", 5)
	count("?kind=posted&user=alice@contoso.test", 2)
	count("?kind=posted&user=sip:Alice@contoso.test", 2)
	count("?room=lobby&kind=room_created", 1)
	count("?room=lobby", 6)
	count("?room="+string(room), 6)
	count("?room=ma-chan://contoso.test/"+string(room), 6)
	count("?from=2&to=3", 2)
	count("?from=9999", 0)
	count("?to=9999", int(f.head())+1) // includes the record of this request
	for _, q := range []string{"?kind=nonsense", "?from=x", "?from=5&to=4", "?room=ma-chan://x"} {
		f.refused(400, chat.CodeInvalid, "GET", "/log/events"+q, "")
	}
	f.refused(404, chat.CodeNotFound, "GET", "/log/events?room=never", "")

	// A room is found by all names that it has had, with all of its events.
	want[objects.Room](f, 200, "PATCH", "/rooms/Lobby", `{"name":"Hall"}`)
	count("?room=lobby", 7)
	count("?room=hall", 7)
}

// The questions of an auditor: who read this room, everything by this person, acts of this administrator.
func TestQuestions(t *testing.T) {
	f := newFixture(t)
	f.talk()
	want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Other","category":"General","privacy":"open"}`)
	lobby := f.pool.State()
	room, _ := lobby.RoomByName("Lobby")
	other, _ := lobby.RoomByName("Other")
	bob := chat.Origin{By: "sip:bob@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	f.pool.Must(t, bob, &chat.SearchMessages{Rooms: []event.RoomID{other.ID, room.ID}, Query: event.Query{Text: "one", Match: event.MatchAll}, Limit: 5})
	token := f.issue("ann", "auditor")
	before := f.pool.Now()
	f.do("GET", "/rooms/Lobby/messages", "", as(token)...)
	f.do("GET", "/rooms/Other/messages", "", as(token)...)
	f.do("GET", "/log/events?kind=joined", "", as(token)...)
	f.do("GET", "/data/export", "", as(token)...)
	f.pool.Advance(time.Hour)
	ask := func(q string) (out []string) {
		t.Helper()
		w := f.do("GET", "/log/events?"+q, "")
		if w.Code != 200 {
			t.Fatalf("%s: %d %s", q, w.Code, w.Body)
		}
		for _, e := range lines(t, w.Body.String()) {
			if e.By != "admin:boss" { // who asks here
				out = append(out, e.Kind+" "+strings.TrimSuffix(e.By, "@contoso.test"))
			}
		}
		return out
	}
	since := "since=" + before.String()
	until := "until=" + before.String()
	for q, want := range map[string]string{
		"reads=true&room=Lobby":          "[joined sip:alice joined sip:bob message_searched sip:bob admin_read admin:ann admin_read admin:ann]",
		"reads=true&room=Lobby&" + since: "[joined sip:alice joined sip:bob admin_read admin:ann admin_read admin:ann]",
		"reads=true&room=Lobby&" + until: "[joined sip:alice joined sip:bob message_searched sip:bob]",
		"reads=true&room=Lobby&user=bob": "[joined sip:bob message_searched sip:bob]",
		"reads=true&room=Other":          "[message_searched sip:bob admin_read admin:ann admin_read admin:ann]",
		"user=ann&" + since:              "[admin_read admin:ann admin_read admin:ann admin_read admin:ann admin_read admin:ann]",
		"user=admin:ann&" + until:        "[]",
		"user=bob&kind=posted":           "[posted sip:bob]",
		"since=2200-01-01T00:00:00Z":     "[]",
		"until=1980-01-01T00:00:00Z":     "[]",
	} {
		if got := fmt.Sprint(ask(q)); got != want {
			t.Errorf("%s:\n got %s\nwant %s", q, got, want)
		}
	}
	for _, name := range []string{"nobody", "nobody@contoso.test", "admin:nobody"} {
		f.refused(404, chat.CodeNotFound, "GET", "/log/events?user="+name, "")
	}
	f.refused(400, chat.CodeInvalid, "GET", "/log/events?since=yesterday", "")
	f.refused(400, chat.CodeInvalid, "GET", "/log/events?since=2026-01-02T00:00:00Z&until=2026-01-01T00:00:00Z", "")
}

func TestLogFollow(t *testing.T) {
	f := newFixture(t)
	room := f.talk()
	srv := httptest.NewServer(f.api)
	defer srv.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	address := srv.URL + adminapi.Prefix + "/log/events?follow=true&kind=posted"
	req, err := http.NewRequestWithContext(ctx, "GET", address, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+token)
	resp, err := http.DefaultClient.Do(req) // the header is sent at once, before there is an event
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	s := bufio.NewScanner(resp.Body)
	for i := range 2 {
		text := fmt.Sprintf("new %d", i)
		f.pool.Must(t, chat.Origin{By: "sip:bob@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}, &chat.Post{Room: room, Text: text})
		if !s.Scan() {
			t.Fatal(s.Err())
		}
		if got := lines(t, s.Text()); got[0].Body != text {
			t.Errorf("line %d: %s", i, s.Text())
		}
		if r, ok := f.last().Event.(*event.AdminRead); !ok || !strings.Contains(r.Filter, "follow=true") {
			t.Errorf("message %d was sent, and the log ends with %s", i, f.last().Kind())
		}
	}
	cancel()
	if s.Scan() {
		t.Errorf("after the end: %s", s.Text())
	}
}

func TestLogFollowIsRecordedBeforeANewTopic(t *testing.T) {
	f := newFixture(t)
	room := f.talk()
	srv := httptest.NewServer(f.api)
	defer srv.Close()
	url := srv.URL + adminapi.Prefix + "/log/events?follow=true&kind=room_changed"
	req, err := http.NewRequestWithContext(t.Context(), "GET", url, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+token)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if w := f.do("PATCH", "/rooms/"+string(room), `{"topic":"merger"}`); w.Code != http.StatusOK {
		t.Fatal(w.Body)
	}
	if s := bufio.NewScanner(resp.Body); !s.Scan() || !strings.Contains(s.Text(), "merger") {
		t.Fatalf("the first line is %q: %v", s.Text(), s.Err())
	}
	if r, ok := f.last().Event.(*event.AdminRead); !ok || !strings.Contains(r.Filter, "follow=true") {
		t.Errorf("the topic was sent, and the log ends with %s", f.last().Kind())
	}
}

// A client that follows the log gets no more events after its token was revoked or has expired, or its role was
// removed.
func TestLogFollowEnds(t *testing.T) {
	for name, end := range map[string]struct {
		status int
		happen func(f *fixture, token string)
	}{
		"revoked": {401, func(f *fixture, token string) { want[struct{}](f, 200, "DELETE", "/admin-tokens/"+token, "") }},
		"role": {403, func(f *fixture, _ string) {
			want[adminapi.Admin](f, 200, "PATCH", "/admins/ann", `{"roles":{"set":["operator"]}}`)
		}},
		"expired": {401, func(f *fixture, _ string) { f.pool.Advance(time.Hour) }}, // without new events in the log
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			room := f.talk()
			expires := f.pool.Now().UTC().Add(30 * time.Minute).Format(time.RFC3339)
			tok := want[adminapi.Token](f, 201, "POST", "/admin-tokens",
				fmt.Sprintf(`{"admin":"ann","sha256":%q,"roles":["auditor"],"expires":%q}`, hashOf("ann's"), expires))
			srv := httptest.NewServer(f.api)
			defer srv.Close()
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second) // a stream that does not end must not hang the test
			defer cancel()
			address := srv.URL + adminapi.Prefix + "/log/events?follow=true&kind=posted"
			req, err := http.NewRequestWithContext(ctx, "GET", address, nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("Authorization", "Bearer ann's")
			resp, err := http.DefaultClient.Do(req)
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			bob := chat.Origin{By: "sip:bob@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
			f.pool.Must(t, bob, &chat.Post{Room: room, Text: "for her"})
			s := bufio.NewScanner(resp.Body)
			if !s.Scan() || lines(t, s.Text())[0].Body != "for her" {
				t.Fatal(s.Text(), s.Err())
			}
			end.happen(f, string(tok.Token))
			if name != "expired" {
				f.pool.Must(t, bob, &chat.Post{Room: room, Text: "not for her"})
			}
			if !s.Scan() {
				t.Fatal(s.Err())
			}
			if got := lines(t, s.Text()); got[0].Problem == nil || got[0].Problem.Status != end.status {
				t.Errorf("she got %s", s.Text())
			}
			if s.Scan() {
				t.Errorf("after the end: %s", s.Text())
			}
		})
	}
}

// brokenLog returns damage from an offset on.
type brokenLog struct {
	core.Log
	from event.Offset
}

func (l *brokenLog) Read(from event.Offset, n int) ([]event.Envelope, error) {
	if from >= l.from {
		return nil, fmt.Errorf("read event %d: %w", from, event.ErrCorrupt)
	}
	return l.Log.Read(from, min(n, int(l.from-from)))
}

func (l *brokenLog) Verify(ctx context.Context, first, last event.Offset, progress func(done, total event.Offset)) error {
	return errors.Join(l.Log.Verify(ctx, first, last, progress), fmt.Errorf("event %d: %w", l.from, event.ErrCorrupt))
}

func TestLogVerify(t *testing.T) {
	f := newFixture(t)
	f.talk()
	res := want[adminapi.VerifyResult](f, 200, "GET", "/log/verify", "")
	if !res.OK || res.First != 1 || res.Last != f.head() || res.Chain != f.pool.Log.Head().Chain.String() {
		t.Errorf("whole: %+v", res)
	}
	res = want[adminapi.VerifyResult](f, 200, "GET", "/log/verify?from=2&to=4", "")
	if !res.OK || res.First != 2 || res.Last != 4 {
		t.Errorf("part: %+v", res)
	}
	res = want[adminapi.VerifyResult](f, 200, "GET", "/log/verify?size=3&size=1&size=3", "")
	first := f.at(1)
	one := first.RecordHash()
	firstTree := adminapi.Tree{Size: 1, Root: base64.StdEncoding.EncodeToString(one[:])}
	if len(res.Trees) != 2 || res.Trees[0] != firstTree || res.Trees[1].Size != 3 || res.Trees[1].Root == "" {
		t.Errorf("trees: %+v", res.Trees)
	}
	f.refused(400, chat.CodeInvalid, "GET", "/log/verify?size=0", "")
	end := fmt.Sprintf(" does not exist yet: the log ends at event %d", f.head())
	for query, why := range map[string]string{"to=9999": "event 9999" + end, "from=9998": "event 9998" + end, "from=9998&to=9999": "event 9998" + end,
		"from=5&to=4": "the range begins with event 5, which is after its end, event 4"} {
		if p := f.refused(400, chat.CodeInvalid, "GET", "/log/verify?"+query, ""); p.Detail != why {
			t.Errorf("%s: %s", query, p.Detail)
		}
	}
}

// A node that is behind is not taken for one whose log was put back.
func TestVerifyBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, func(o *core.Options) {
			o.Remote = func(context.Context, adminapi.Member, event.Offset) (adminapi.NodeStatus, error) {
				return adminapi.NodeStatus{Committed: 50}, nil
			}
		})
		f.pool.Nodes = append(f.pool.Nodes, adminapi.Member{ID: "n2", HTTPS: "127.0.0.1:1", State: adminapi.StateVoter})
		f.refused(503, chat.CodeUnavailable, "GET", "/log/verify?size=50", "")
		beyond := want[adminapi.VerifyResult](f, 200, "GET", "/log/verify?size=51", "")
		if len(beyond.Trees) != 1 || beyond.Trees[0] != (adminapi.Tree{Size: 51}) {
			t.Errorf("%+v", beyond)
		}
	})
}

func TestDamage(t *testing.T) {
	f := newFixture(t)
	f.talk()
	broken := &brokenLog{f.pool.Log, 5}
	f.api.Log = broken
	f.refused(500, adminapi.CodeCorrupt, "GET", "/log/verify", "")
	got := lines(t, f.do("GET", "/log/events", "").Body.String())
	if len(got) != 5 || got[3].Offset != 4 || got[4].Problem == nil || !errors.Is(got[4].Problem, event.ErrCorrupt) {
		t.Errorf("dump of a damaged log: %+v", got)
	}
	broken.from = 1
	f.refused(500, adminapi.CodeCorrupt, "GET", "/log/events", "")
}

// heldLog blocks readers until the test releases them.
type heldLog struct {
	core.Log
	held    atomic.Bool
	entered chan struct{}
	let     chan struct{}
}

func (l *heldLog) Read(from event.Offset, n int) ([]event.Envelope, error) {
	if l.held.Load() {
		l.entered <- struct{}{}
		<-l.let
	}
	return l.Log.Read(from, n)
}

// At most two past states are built at the same time, because each needs much memory. Further requests are refused and
// not recorded.
func TestPastStatesAreBounded(t *testing.T) {
	log := &heldLog{entered: make(chan struct{}), let: make(chan struct{})}
	f := newFixture(t, func(o *core.Options) { log.Log, o.Log = o.Log, log })
	f.talk()
	head := f.head()
	path := func(back int) string { return fmt.Sprintf("/log/state?at=%d", int(head)-back) }
	log.held.Store(true)
	done := make(chan int)
	for i := range 2 {
		go func() { done <- f.do("GET", path(i), "").Code }()
		<-log.entered
	}
	log.held.Store(false) // for new requests
	w := f.do("GET", path(2), "")
	if p := problemIn(t, w); w.Code != 503 || w.Header().Get("Retry-After") == "" || p.Code != string(chat.CodeUnavailable) {
		t.Errorf("a third replay: %d %v %+v", w.Code, w.Header(), p)
	}
	if f.kinds("admin_read") != 2 {
		t.Errorf("%d reads are recorded", f.kinds("admin_read"))
	}
	close(log.let)
	for range 2 {
		if code := <-done; code != 200 {
			t.Errorf("a replay that ran: %d", code)
		}
	}
	if w := f.do("GET", path(2), ""); w.Code != 200 {
		t.Errorf("after them: %d %s", w.Code, w.Body)
	}
}

// kinds counts the events of a kind in the log.
func (f *fixture) kinds(kind string) (n int) {
	f.t.Helper()
	run, err := f.pool.Log.Read(1, 10_000)
	if err != nil {
		f.t.Fatal(err)
	}
	for i := range run {
		if run[i].Kind().String() == kind {
			n++
		}
	}
	return n
}
