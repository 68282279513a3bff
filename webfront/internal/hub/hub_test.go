package hub

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/webfront/admin/admintest"
)

var root = chat.Origin{By: "admin:root", Node: "n1", Trusted: true}

// house is a pool with a hub. Alice listens, and is in the first room. Idle listeners are in the second.
type house struct {
	*admintest.Pool
	tb       testing.TB
	hub      *Hub
	category event.CategoryID
	rooms    []event.RoomID
	alice    *Listener
	by       chat.Origin // alice
}

func newHouse(tb testing.TB, idle int) *house {
	h := &house{Pool: admintest.New(tb, ""), tb: tb}
	h.category = h.admin(&chat.CreateCategory{Info: event.CategoryInfo{Name: "All", ChatHistory: true, Allowed: []event.Principal{chat.Everyone}}}).Category
	for i := range 6 {
		h.rooms = append(h.rooms, h.admin(&chat.CreateRoom{Info: h.room(fmt.Sprint("room ", i))}).Room)
	}
	h.hub = New("n1", h.State, func() bool { return false })
	h.OnApplied = h.hub.Applied
	var others []*chat.SignedIn
	for i := range idle {
		in, _ := h.signIn(fmt.Sprint("idle", i), h.rooms[1])
		others = append(others, in)
	}
	in, by := h.signIn("alice", h.rooms[0])
	h.settle()
	h.hub.Tick()
	h.settle()
	for _, in := range others {
		l, st := h.hub.Listen(in, "")
		l.Watch(st, h.rooms[1:3])
	}
	h.alice, _ = h.hub.Listen(in, "")
	h.by = by
	return h
}

func (h *house) admin(c chat.Command) chat.Result { return h.Must(h.tb, root, c).Result }

func (h *house) room(name string) event.RoomInfo {
	return event.RoomInfo{Name: name, Category: h.category, Privacy: event.PrivacyOpen, Type: event.RoomNormal}
}

func (h *house) signIn(name string, room event.RoomID) (*chat.SignedIn, chat.Origin) {
	user, id, sum := event.UserPrincipal(name+"@"+admintest.Domain), chat.SignInIDOf(1), sha256.Sum256([]byte(name))
	h.admin(&chat.CreateUser{User: user, Info: event.UserInfo{Enabled: true}})
	node, _ := h.State().Node("n1")
	by := chat.Origin{By: user, Endpoint: chat.EndpointOf(event.DoorPage, id), Node: "n1", Incarnation: node.Incarnation, Proven: h.State().Offset()}
	h.Must(h.tb, by, &chat.SignIn{Door: event.DoorPage, ID: id, SHA256: sum[:], Expires: 1 << 62})
	h.Must(h.tb, by, &chat.Join{Rooms: []event.RoomID{room}})
	in, _ := h.State().SignIn(user, id)
	return &in, by
}

func (h *house) post(text string) { h.Must(h.tb, h.by, &chat.Post{Room: h.rooms[0], Text: text}) }

// settle returns when the hub has done what is queued.
func (h *house) settle() {
	done := make(chan struct{})
	h.hub.enqueue(0, func() { close(done) })
	<-done
}

// stall stops the hub's goroutine until resume is called.
func (h *house) stall() (resume func()) {
	stalled, resumed := make(chan struct{}), make(chan struct{})
	h.hub.enqueue(0, func() { close(stalled); <-resumed })
	<-stalled
	return func() { close(resumed); h.settle() }
}

// messages returns the ids of the messages that wait for a listener.
func messages(l *Listener) (ids []uint64, ended Reason) {
	waiting, ended := l.Take()
	for _, n := range waiting {
		if p, ok := n.News.(*notices.Posted); ok {
			ids = append(ids, p.Message.MessageID)
		}
	}
	return ids, ended
}

// changes concern alice and no idle listener. They are made in this order.
var changes = []struct {
	name string
	make func(*house)
}{
	{"account", func(h *house) {
		h.admin(&chat.ChangeUser{User: h.by.By, Info: event.UserInfo{Enabled: true, DisplayName: "Alice"}})
	}},
	{"post", func(h *house) { h.post("hello @alice") }},
	{"mark", func(h *house) { h.Must(h.tb, h.by, &chat.ChangeMark{Room: h.rooms[0], Change: chat.MarkRead, Read: 1}) }},
	{"removal", func(h *house) {
		h.admin(&chat.RemoveMessages{Room: h.rooms[0], Messages: []event.MessageRef{{MessageID: 1, Offset: h.State().Offset() - 1}}})
	}},
	{"group", func(h *house) {
		g := h.admin(&chat.CreateGroup{Info: event.GroupInfo{Name: "Team"}}).Group
		h.admin(&chat.ChangeGroup{ID: g, Info: event.GroupInfo{Name: "Team"}, Add: []event.Principal{h.by.By}})
		h.admin(&chat.RemoveGroup{ID: g})
	}},
	{"room", func(h *house) {
		h.admin(&chat.ChangeRoom{ID: h.rooms[0], Info: h.room("renamed"), Access: []event.Access{{Principal: h.by.By, Role: event.RoleMember}}})
		h.admin(&chat.CreateRoom{Info: h.room("new")})
	}},
	{"category", func(h *house) {
		h.admin(&chat.ChangeCategory{ID: h.category, Info: event.CategoryInfo{Name: "All", ChatHistory: true, Allowed: []event.Principal{chat.Everyone, h.by.By}}})
	}},
	{"policy", func(h *house) {
		h.OnApplied = func(batch []event.Envelope, before, after *chat.State) { h.hub.state = after } // a policy can concern everybody
		h.admin(&chat.SetPolicy{Scope: "user:on", Create: true, Info: event.PolicyInfo{Enabled: true}})
		h.OnApplied = h.hub.Applied
		h.admin(&chat.GrantPolicy{Scope: "user:on", Users: []event.Principal{h.by.By}})
	}},
}

// The hub looks at the listeners that a change concerns, however many others there are.
func TestWorkFollowsTheChange(t *testing.T) {
	work := func(h *house, change func(*house)) int {
		visited := func() int { return h.hub.users.visited + h.hub.hearing.visited + h.hub.watching.visited }
		before := visited()
		change(h)
		h.hub.Tick()
		h.settle()
		return visited() - before
	}
	alone, crowd := newHouse(t, 0), newHouse(t, 100)
	for _, c := range changes {
		if few, many := work(alone, c.make), work(crowd, c.make); few == 0 || many != few {
			t.Errorf("%s: %d listeners are visited, and %d beside idle ones", c.name, few, many)
		}
	}
}

// BenchmarkRoute measures a run with its tick. The baseline is a hub without idle listeners.
func BenchmarkRoute(b *testing.B) {
	for _, idle := range []int{0, 500, 5000} {
		h := newHouse(b, idle)
		for _, c := range changes[:3] {
			var again func()
			h.OnApplied = func(batch []event.Envelope, before, after *chat.State) {
				again = func() {
					h.hub.state = before
					h.hub.route(batch, before, after)
					h.hub.sendDigests()
					h.alice.Take()
				}
			}
			c.make(h)
			b.Run(fmt.Sprintf("%s/idle=%d", c.name, idle), func(b *testing.B) {
				for b.Loop() {
					again()
				}
			})
		}
	}
}

// A listener gets what follows the state that it begins with, also if the hub has not come so far.
func TestStartWhileTheHubIsBehind(t *testing.T) {
	h := newHouse(t, 0)
	resume := h.stall()
	h.post("one")
	h.Must(t, h.by, &chat.Part{Rooms: h.rooms[:1], Reason: event.PartAsked})
	h.Must(t, h.by, &chat.Join{Rooms: h.rooms[:1]})
	h.post("two")
	late, st := h.hub.Listen(h.alice.in, "")
	h.post("three")
	resume()
	if r, _ := st.Room(h.rooms[0]); r.LastMessage != 2 {
		t.Errorf("it begins with message %d", r.LastMessage)
	}
	for l, want := range map[*Listener][]uint64{h.alice: {1, 2, 3}, late: {3}} {
		if got, ended := messages(l); !slices.Equal(got, want) || ended != "" {
			t.Errorf("heard %v %s, want %v", got, ended, want)
		}
	}
}

// Unread counts are cached by Removals, so a listener that is ahead of the hub must count again.
func TestRemovalReachesAListenerThatBeganAfterIt(t *testing.T) {
	h := newHouse(t, 0)
	h.post("one")
	posted := event.MessageRef{MessageID: 1, Offset: h.State().Offset()}
	resume := h.stall()
	h.admin(&chat.RemoveMessages{Room: h.rooms[0], Messages: []event.MessageRef{posted}})
	late, st := h.hub.Listen(h.alice.in, "")
	late.Watch(st, h.rooms[:1])
	h.hub.Tick()
	resume()
	waiting, _ := late.Take()
	makesStale := func(n *Notice) bool {
		digest, ok := n.News.(*Digest)
		return ok && digest.Stale[h.rooms[0]]
	}
	if !slices.ContainsFunc(waiting, makesStale) {
		t.Errorf("none of %d notices makes the room stale", len(waiting))
	}
}

// A message is heard that comes in one run with the join.
func TestJoinAndPostInOneRun(t *testing.T) {
	h := newHouse(t, 0)
	var run []event.Envelope
	before := h.State()
	h.OnApplied = func(batch []event.Envelope, _, _ *chat.State) { run = append(run, batch...) }
	h.Must(t, h.by, &chat.Join{Rooms: h.rooms[1:2]})
	h.Must(t, h.by, &chat.Post{Room: h.rooms[1], Text: "first"})
	h.hub.Applied(run, before, h.State())
	h.settle()
	if got, _ := messages(h.alice); !slices.Equal(got, []uint64{1}) {
		t.Errorf("heard %v", got)
	}
}

// What happens to a room while a listener reads its list is not lost.
func TestWatchAfterATick(t *testing.T) {
	h := newHouse(t, 0)
	st := h.State()
	h.admin(&chat.ChangeRoom{ID: h.rooms[5], Info: h.room("renamed")})
	h.hub.Tick()
	h.settle()
	h.alice.Watch(st, h.rooms)
	h.hub.Tick()
	h.settle()
	waiting, _ := h.alice.Take()
	if len(waiting) != 1 || fmt.Sprint(waiting[0].News.(*Digest).Stale) != fmt.Sprint(map[event.RoomID]bool{h.rooms[5]: true}) {
		t.Errorf("%+v", waiting)
	}
}

// The room state waits neither for the hub's goroutine nor for its lock, and the queue has a bound.
func TestAppliedNeverWaits(t *testing.T) {
	h := newHouse(t, 0)
	resume := h.stall()
	h.hub.mu.Lock()
	h.post("dropped")
	for st, n := h.State(), 0; n < 2*maxQueued/runWeight; n++ {
		h.hub.Applied(nil, st, st)
	}
	if n := len(h.hub.queue); n > maxQueued/runWeight+1 {
		t.Errorf("%d runs wait", n)
	}
	h.hub.mu.Unlock()
	late, _ := h.hub.Listen(h.alice.in, "")
	h.post("kept")
	resume()
	if got, ended := messages(h.alice); len(got) != 0 || ended != Behind {
		t.Errorf("who missed a message heard %v, and ended with %q", got, ended)
	}
	if got, ended := messages(late); !slices.Equal(got, []uint64{2}) || ended != "" {
		t.Errorf("who missed nothing heard %v, and ended with %q", got, ended)
	}
}

func TestEncodedOnceForEachForm(t *testing.T) {
	h := newHouse(t, 0)
	var all []*Listener
	for range 16_000 {
		l, _ := h.hub.Listen(h.alice.in, "")
		all = append(all, l)
	}
	h.post("to all")
	h.settle()
	encoded := 0
	for i, l := range all {
		waiting, _ := l.Take()
		form := Form(i % 2)
		if b := waiting[0].Encoded(form, func() []byte { encoded++; return []byte{byte(form)} }); b[0] != byte(form) {
			t.Fatalf("form %d instead of %d", b[0], form)
		}
		l.Close()
	}
	if encoded != 2 {
		t.Errorf("encoded %d times", encoded)
	}
	if h.alice.Close(); len(h.hub.users.sets)+len(h.hub.hearing.sets)+len(h.hub.watching.sets)+len(h.hub.due) != 0 {
		t.Error("closed listeners are remembered")
	}
}
