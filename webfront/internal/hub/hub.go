// Package hub tells the browsers and bots that listen at a node what the events of the log mean for them.
//
// The work is divided between three kinds of goroutines. That of the room state only queues its runs of events. The hub's
// goroutine turns them into notices and hands those to listeners, which it finds by user and by room. Whatever takes longer
// or depends on the user, such as rights, lists and encoding, is left to the goroutine of each listener.
//
// To add a kind of notice, declare its type in notice.go and send it in route.go; the encoders are in package browser. If SIP
// clients are to be told too, add it to package notices instead: the hub passes on all of those.
package hub

import (
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/delivery"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/topicfeeds"
)

// maxQueued is how many events may wait for the hub. A run counts for runWeight more, because it keeps its states in memory.
const (
	maxQueued = 1 << 16
	runWeight = 16
)

// Hub routes notices. Its methods may be called from any goroutine.
type Hub struct {
	// Followers returns who follows the thread of a reply. Set it before the first run; nil: nobody does.
	Followers threads.FollowersFunc
	// ExpiredUpTo is that of history.Expiry. Set it before the first tick; nil: nothing expires.
	ExpiredUpTo func(event.RoomID) event.Time

	node   event.NodeID
	newest func() *chat.State

	crowds, presence *delivery.Line[*Listener]
	rosters          *delivery.Pacer[event.RoomID]
	observers        *delivery.Pacer[*Listener] // of presence

	presenceChecked time.Time                       // only RefreshPresence uses it
	lateReplies     threads.Backlog[event.Envelope] // only the hub's goroutine uses it

	wantingMoves atomic.Int64  // listeners
	removals     atomic.Uint64 // see Listener.Removals

	queueMu panics.Mutex // all that the room state waits for
	queue   []func()
	queued  int  // weight of the queue
	working bool // the hub's goroutine runs; it ends when the queue is empty

	mu       panics.Mutex
	state    *chat.State // after the run that is routed, or was last
	stopped  bool
	users    index[event.Principal]
	hearing  index[event.RoomID] // those with a session in the room
	watching index[event.RoomID] // those that get digests of the room
	finding  index[event.RoomID] // those that have found messages in the room; see WatchFound
	showing  index[event.RoomID] // those that get the roster of the room
	grown    map[event.RoomID]*Growth
	due      map[*Listener]*Digest
	expired  map[event.RoomID]event.Time // ExpiredUpTo at the last tick, for the rooms of listeners

	subscribers  topicfeeds.Subscribers[*Listener]
	renamed      bool // people have other names or addresses, and no digest has said so
	renamedPause int  // ticks until one may

	reactions map[event.RoomID]*Notice // of large rooms, since the last tick

	observing        index[event.Principal] // those that get the presence of the person
	allPresenceStale bool                   // an event may have changed the presence of anybody, or who may see it
}

// New returns the hub of a node. newest returns the state after the last run that Applied has got, or a later one.
// While busy returns true, rosters and presence are sent less often.
func New(node event.NodeID, newest func() *chat.State, busy func() bool) *Hub {
	h := &Hub{
		node: node, newest: newest, state: newest(),
		grown: map[event.RoomID]*Growth{}, due: map[*Listener]*Digest{}, reactions: map[event.RoomID]*Notice{},
		expired: map[event.RoomID]event.Time{},
		crowds:  delivery.Crowds((*Listener).poke), presence: delivery.Presence((*Listener).poke),
	}
	h.rosters = delivery.NewPacer(delivery.Window, busy, h.rosterDue)
	h.observers = delivery.NewPacer(delivery.Window, busy, h.sendPresence)
	return h
}

// Applied queues a run of events with the states before and after it. Call it for each run, in the order of the log. It never
// waits: if the hub is too far behind, it drops what is queued, and the listeners that miss it end.
func (h *Hub) Applied(batch []event.Envelope, before, after *chat.State) {
	h.enqueue(len(batch)+runWeight, func() { h.route(batch, before, after) })
}

// Tick sends the digests of the runs so far, and tells of the replies that the index of threads has reached meanwhile.
func (h *Hub) Tick() {
	h.enqueue(0, h.sendDigests)
	h.enqueue(0, h.tellOfLateReplies)
}

// Routed returns a channel that is closed when the runs so far are routed. If they are dropped, it stays open.
func (h *Hub) Routed() <-chan struct{} {
	done := make(chan struct{})
	h.enqueue(0, func() { close(done) })
	return done
}

func (h *Hub) enqueue(weight int, job func()) {
	h.queueMu.Lock()
	defer h.queueMu.Unlock()
	if weight > 0 && h.queued > maxQueued { // only a run shows the gap
		h.queue, h.queued = nil, 0
	}
	h.queue, h.queued = append(h.queue, job), h.queued+weight
	if !h.working {
		h.working = true
		go h.work()
	}
}

func (h *Hub) work() {
	for {
		h.queueMu.Lock()
		jobs := h.queue
		h.queue, h.queued, h.working = nil, 0, len(jobs) > 0
		h.queueMu.Unlock()
		if len(jobs) == 0 {
			return
		}
		for _, job := range jobs {
			job()
		}
	}
}

// Listen adds a listener for a sign-in. It gets the notices of all events after the state that is returned, and of no others. It
// hears the rooms in which the sign-in has a session on this node. The caller must close it.
//
// A listener with the name of a tab gets rosters (see Show). One without gets Joined and Left, unless it is a bot's.
func (h *Hub) Listen(in *chat.SignedIn, tab string) (*Listener, *chat.State) {
	h.mu.Lock()
	defer h.mu.Unlock()
	st := h.newest() // under the lock: no later run has been routed
	l := &Listener{hub: h, in: in, tab: tab, since: st.Offset()}
	h.users.add(in.User, l)
	if l.wantsMoves() {
		h.wantingMoves.Add(1)
	}
	for s := range st.SessionsOf(in.User) {
		if s.Endpoint == in.Endpoint && s.Node == h.node {
			l.join(&h.hearing, s.Room)
		}
	}
	switch {
	case h.stopped:
		l.end(Stopped)
	case !l.signedIn(st):
		l.end(SignedOut)
	case in.ForRoom != "" && !h.hearing.has(in.ForRoom, l):
		l.end(Closed)
	}
	return l, st
}

// Close removes a listener.
func (l *Listener) Close() {
	h := l.hub
	h.mu.Lock()
	defer h.mu.Unlock()
	if l.wantsMoves() && h.users.has(l.in.User, l) {
		h.wantingMoves.Add(-1)
	}
	h.users.remove(l.in.User, l)
	for _, room := range l.rooms {
		h.hearing.remove(room, l)
		h.watching.remove(room, l)
		h.finding.remove(room, l)
	}
	h.showing.remove(l.shown, l)
	h.setObserved(l, nil)
	h.subscribers.Set(l, nil)
	delete(h.due, l)
}

// Stop ends all listeners, also those that come later.
func (h *Hub) Stop() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.stopped = true
	for l := range h.users.all {
		l.end(Stopped)
	}
}
