package browser

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/pagestream"
	"parley/webfront/browser/view"
)

// stuck is the connection of a client that reads nothing while the lock is held.
type stuck struct {
	http.ResponseWriter
	reads *sync.RWMutex
}

func (s stuck) Write(b []byte) (int, error) {
	s.reads.RLock()
	defer s.reads.RUnlock()
	return s.ResponseWriter.Write(b)
}

func (s stuck) Unwrap() http.ResponseWriter { return s.ResponseWriter }

// inside returns the origin of a device of bob that is in a room.
func (h *house) inside(t *testing.T, room event.RoomID) chat.Origin {
	node, _ := h.State().Node("n1")
	o := chat.Origin{By: "sip:bob@contoso.test", Endpoint: "desk", Node: "n1", Incarnation: node.Incarnation}
	h.Must(t, o, &chat.Join{Rooms: []event.RoomID{room}})
	return o
}

// Whatever keeps a listener from hearing a room, it is told. A page that has other rooms is expelled; all other streams end.
func TestListenersAreToldTheEnd(t *testing.T) {
	type scene struct {
		*house
		t     *testing.T
		board event.RoomID
		reads sync.RWMutex
	}
	changeBoard := func(s *scene, disabled bool, access ...event.Access) {
		info := room(s.house, "Board")
		info.Disabled = disabled
		s.Must(s.t, root, &chat.ChangeRoom{ID: s.board, Info: info, Access: access})
	}
	self := chat.Origin{By: "node:n1", Node: "n1", Trusted: true}
	type cause struct {
		page, reason string
		do           func(*scene)
	}
	causes := map[string]cause{
		"room disabled":    {"expelled", "disabled", func(s *scene) { changeBoard(s, true); changeBoard(s, false) }},
		"room removed":     {"expelled", "disabled", func(s *scene) { s.Must(s.t, root, &chat.RemoveRoom{ID: s.board}) }},
		"membership taken": {"expelled", "kicked", func(s *scene) { changeBoard(s, false, event.Access{Principal: aliceURI}) }},
		"category denies":  {"expelled", "kicked", func(s *scene) { s.deny(s.t, aliceURI) }},
		"revoked": {"end", "signed_out", func(s *scene) {
			for in := range s.State().SignIns(aliceURI) {
				s.Must(s.t, root, &chat.SignOut{User: aliceURI, ID: string(in.SignIn)})
			}
		}},
		"session closed": {"end", "closed", func(s *scene) {
			for x := range s.State().SessionsOf(aliceURI) {
				s.Must(s.t, s.front.origin(&device{key: key{x.User, x.Endpoint}}), &chat.Part{Rooms: []event.RoomID{x.Room}, Reason: event.PartClosed})
			}
		}},
		"too slow": {"end", "slow", func(s *scene) {
			s.tab(s.t).signIn("bob")
			s.reads.Lock()
			defer s.reads.Unlock()
			bob, text := s.inside(s.t, s.board), strings.Repeat("x", 8000)
			for range 1200 { // twice the limit: the stream may have taken some
				s.Must(s.t, bob, &chat.Post{Room: s.board, Text: text})
			}
			// A listener that begins now ends with the next event, and then the hub has routed all messages.
			in := slices.Collect(s.State().SignIns(bob.By))[0]
			l, _ := s.front.hub.Listen(&in, "")
			defer l.Close()
			s.Must(s.t, root, &chat.SignOut{User: bob.By})
			ended, end := context.WithCancel(s.t.Context())
			l.OnWake(func() {
				go func() {
					if _, why := l.Take(); why != "" {
						end()
					}
				}()
			})
			<-ended.Done()
		}},
		"node lost": {"end", "node_lost", func(s *scene) {
			node, _ := s.State().Node("n1")
			s.Must(s.t, self, &chat.LoseNode{Node: "n1", Incarnation: node.Incarnation})
		}},
		"node started again": {"end", "node_lost", func(s *scene) { s.Must(s.t, self, &chat.StartNode{Version: "test"}) }},
		"drained or stopping": {"end", "node_stopped", func(s *scene) {
			if err := s.front.Drain(s.t.Context()); err != nil {
				s.t.Error(err)
			}
		}},
		"hub behind": {"end", "behind", func(s *scene) {
			s.OnApplied = nil
			bob := s.inside(s.t, s.board)
			s.OnApplied = s.front.Applied
			s.Must(s.t, bob, &chat.Post{Room: s.board, Text: "after a gap"})
		}},
	}
	for name, way := range endings {
		causes["account: "+name] = cause{"end", "signed_out", func(s *scene) { way.end(s.t, s.house) }}
	}
	for name, c := range causes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &scene{house: newHouse(t), t: t}
			s.board = s.rooms["Board"]
			s.server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.front.ServeHTTP(stuck{w, &s.reads}, r) })
			changeBoard(s, false, event.Access{Principal: aliceURI, Role: event.RoleMember}, event.Access{Principal: "sip:bob@contoso.test", Role: event.RoleMember})
			page := s.tab(t).signIn("alice")
			page.listen()
			page.ask("POST", "/rooms/"+string(s.board)+"/enter", nil, nil, 200)
			program := s.bot(t, "alice", "secret alice", "Board").do("GET", "/messages", "")

			c.do(s)
			if got := page.want(c.page); got.Reason != c.reason {
				t.Errorf("the page is told %+v", got)
			}
			if c.page == "end" {
				for got := range page.events {
					t.Errorf("after the end: %+v", got)
				}
			}
			lines, err := io.ReadAll(program.Body)
			if got := program.Trailer.Get("Parley-End"); err != nil || got != c.reason {
				t.Errorf("the program is told %q, %v", got, err)
			}
			for line := range strings.Lines(string(lines)) {
				if line != "\n" && !strings.HasPrefix(line, `{"id":`) {
					t.Errorf("a line that is no message: %s", line)
				}
			}
		})
	}
}

// A sign-in that has expired gets nothing but the end.
func TestStreamOfAnExpiredSignIn(t *testing.T) {
	var earliest atomic.Int64
	h := newHouse(t, func(c *Config) {
		c.Now = func() event.Time { return event.Time(max(time.Now().UnixNano(), earliest.Load())) }
	})
	page := h.tab(t).signIn("alice")
	h.server.Config.Handler = h.front.signedIn(func(c *call) error {
		earliest.Store(int64(c.in.Expires))
		return c.events()
	})
	resp, err := page.client.Get(h.server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if got, err := io.ReadAll(resp.Body); err != nil || !strings.HasSuffix(string(got), `"signed_out"}`+"\n\n") || strings.Count(string(got), "data:") != 1 {
		t.Errorf("%q, %v", got, err)
	}
}

// Streams that begin while messages are posted get each message and each mention once: in their first event, or afterwards.
func TestStartLeavesNoGapAndNoDouble(t *testing.T) {
	const all = 150
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	first, program, bob := h.tab(t).signIn("alice"), h.bot(t, "alice", "secret alice", "Lobby"), h.inside(t, lobby)
	first.ask("PUT", "/rooms/"+string(lobby)+"/follow", Follow{Follow: true}, nil, 200)
	turn := make(chan struct{})
	go func() {
		defer close(turn)
		for i := range all {
			if i%15 == 0 {
				turn <- struct{}{}
			}
			h.Must(t, bob, &chat.Post{Room: lobby, Text: "@alice"})
		}
	}()
	pages, programs := map[*tab]pagestream.Told{}, []func() Heard{}
	for range turn {
		page := &tab{t: t, h: h, client: first.client}
		pages[page] = page.listen()
		_, next := program.listen("?after=0")
		programs = append(programs, next)
	}
	for page, state := range pages {
		last, mentions := state.Rooms[0].Last, state.Mentions[lobby]
		for last < all {
			if last++; page.want("message").Message.ID != last {
				t.Fatalf("another message than %d", last)
			}
			mentions = append(mentions, page.want("mention").Messages...)
		}
		if len(mentions) != all || len(slices.Compact(mentions)) != all {
			t.Errorf("mentions: %v", mentions)
		}
	}
	for _, next := range programs {
		for id := range uint64(all) {
			if m := next(); m.ID != id+1 {
				t.Fatalf("the program hears %d after %d", m.ID, id)
			}
		}
	}
}

// The list follows each way in which a room comes and goes.
func TestListFollowsRights(t *testing.T) {
	h := newHouse(t)
	alice, board, lobby := h.tab(t).signIn("alice"), h.rooms["Board"], h.rooms["Lobby"]
	alice.listen()
	admin := func(c chat.Command) chat.Result { return h.Must(t, root, c).Result }
	expect := func(what, kind string, id event.RoomID) {
		t.Helper()
		h.front.tick(time.Now())
		isRoom := func(r view.Room) bool { return r.ID == id }
		for got := alice.want(kind); !slices.Contains(got.Gone, id) && !slices.ContainsFunc(got.Rooms, isRoom); {
			t.Logf("%s: %+v", what, got)
			got = alice.want(kind)
		}
	}
	change := func(id event.RoomID, disabled bool, access ...event.Access) {
		r, _ := h.State().Room(id)
		r.Info.Disabled = disabled
		admin(&chat.ChangeRoom{ID: id, Info: r.Info, Access: access})
	}
	change(lobby, false, event.Access{Principal: chat.Everyone})
	expect("no role in an open room", "gone", lobby)

	team := event.GroupInfo{Name: "Team"}
	group := admin(&chat.CreateGroup{Info: team}).Group
	change(board, false, event.Access{Principal: event.GroupPrincipal(group), Role: event.RoleMember})
	for _, step := range []struct {
		what, kind string
		do         func()
	}{
		{"added to a group", "room", func() { admin(&chat.ChangeGroup{ID: group, Info: team, Add: []event.Principal{aliceURI}}) }},
		{"disabled", "gone", func() { change(board, true) }},
		{"enabled", "room", func() { change(board, false) }},
		{"denied", "gone", func() { h.deny(t, aliceURI) }},
		{"allowed", "room", func() { h.deny(t) }},
		{"group removed", "gone", func() { admin(&chat.RemoveGroup{ID: group}) }},
	} {
		step.do()
		expect(step.what, step.kind, board)
	}

	top, unit := admin(&chat.CreateUnit{Info: event.UnitInfo{Name: "Top"}}).Unit, admin(&chat.CreateUnit{Info: event.UnitInfo{Name: "Unit"}}).Unit
	change(board, false, event.Access{Principal: event.UnitPrincipal(top), Role: event.RoleMember})
	admin(&chat.ChangeUser{User: aliceURI, Info: event.UserInfo{Enabled: true, Unit: top}})
	expect("moved into a unit", "room", board)
	admin(&chat.ChangeUser{User: aliceURI, Info: event.UserInfo{Enabled: true, Unit: unit}})
	expect("moved out", "gone", board)
	admin(&chat.ChangeUnit{ID: unit, Info: event.UnitInfo{Name: "Unit", Parent: top}})
	expect("the unit has moved", "room", board)

	alice.ask("PUT", "/rooms/"+string(lobby)+"/follow", Follow{Follow: true}, nil, 200)
	expect("followed", "room", lobby)
	h.Must(t, h.inside(t, lobby), &chat.Post{Room: lobby, Text: "x"})
	h.front.tick(time.Now())
	if got := alice.want("last"); got.Last[lobby] != 1 {
		t.Errorf("in the followed room: %+v", got)
	}
	change(lobby, true)
	expect("followed and disabled", "gone", lobby)
	change(lobby, false)
	expect("followed and enabled", "room", lobby)
}

func (h *house) deny(t *testing.T, who ...event.Principal) {
	c, _ := h.State().CategoryByName("General")
	c.Info.Denied = who
	h.Must(t, root, &chat.ChangeCategory{ID: c.ID, Info: c.Info})
}
