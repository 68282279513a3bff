package hub

import (
	"sync/atomic"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
)

// Reason says why a listener can hear no more. Clients are told these words (docs/administer/bots.md).
type Reason string

// The reasons. A session that ends under a listener gives its own, as event.PartKicked and event.PartDisabled do for a bot.
const (
	SignedOut Reason = Reason(event.PartSignedOut)
	Stopped   Reason = Reason(event.PartNodeStopped)
	Slow      Reason = Reason(event.PartSlow)
	Closed    Reason = Reason(event.PartClosed) // its session was closed as it began
	NodeLost  Reason = "node_lost"              // the pool has ended the sessions of this node
	Behind    Reason = "behind"                 // the hub has missed events
	NewNotice Reason = "new_notice"             // its user must accept the notice of monitoring; never that of a bot
)

// maxWaiting is how many bytes may wait for a listener before it is too slow.
const maxWaiting = 4 << 20

// Listener is an open stream: that of a tab, or of a bot. Its notices wait here until Take is called.
type Listener struct {
	hub   *Hub
	in    *chat.SignedIn
	since event.Offset   // of the state that it began with
	rooms []event.RoomID // that it hears or watches, or did; under the hub's lock
	wake  atomic.Pointer[func()]

	tab    string
	shown  event.RoomID // under the hub's lock
	roster *Roster      // the last one that it got; under the hub's lock

	observed []event.Principal // the people whose presence it gets; under the hub's lock

	mu      panics.Mutex
	waiting []*Notice
	size    int
	ended   Reason
}

// OnWake has wake called at once, and whenever there may be something to take. Calls may overlap and hold locks, so
// wake must neither block nor use the listener.
func (l *Listener) OnWake(wake func()) {
	l.wake.Store(&wake)
	wake()
}

// Take returns the notices that wait, in the order of the log. If there is a reason, no others follow.
func (l *Listener) Take() (waiting []*Notice, ended Reason) {
	l.mu.Lock()
	defer l.mu.Unlock()
	waiting, l.waiting, l.size = l.waiting, nil, 0
	return waiting, l.ended
}

func (l *Listener) put(n *Notice) { l.putIn(n, (*Listener).poke) }

// putIn adds a notice, and leaves it to wake when the listener learns of it.
func (l *Listener) putIn(n *Notice, wake func(*Listener)) {
	if n.Offset > l.since {
		l.add(n, wake)
	}
}

// add is putIn for a notice that may be as old as the listener.
func (l *Listener) add(n *Notice, wake func(*Listener)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.ended != "":
		return
	case l.size > maxWaiting:
		l.waiting, l.ended = nil, Slow
	default:
		l.waiting, l.size = append(l.waiting, n), l.size+n.size()
	}
	wake(l)
}

// end ends a listener, unless it has ended before.
func (l *Listener) end(why Reason) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended == "" {
		l.ended = why
		l.poke()
	}
}

// wantsMoves reports whether the listener is told of each user who comes or goes.
func (l *Listener) wantsMoves() bool { return l.tab == "" && l.in.ForRoom == "" }

func (l *Listener) poke() {
	if wake := l.wake.Load(); wake != nil {
		(*wake)()
	}
}

func (l *Listener) signedIn(st *chat.State) bool {
	in, ok := st.SignIn(l.in.User, l.in.SignIn)
	return ok && st.CredentialWorks(&in, st.At())
}

// join adds the listener to one of the hub's indexes of rooms.
func (l *Listener) join(x *index[event.RoomID], room event.RoomID) {
	if !l.hub.hearing.has(room, l) && !l.hub.watching.has(room, l) && !l.hub.finding.has(room, l) {
		l.rooms = append(l.rooms, room)
	}
	x.add(room, l)
}
