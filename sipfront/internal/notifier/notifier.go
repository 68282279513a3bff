// Package notifier keeps the subscriptions of a node's SIP devices and notifies them (RFC 6665): of the presence of
// other people (RFC 3856, [MS-PRES]), and of the user's contact list and own data. It also keeps what a device has
// published about itself (RFC 3903). All of that ends with the device's sign-in.
//
// Watchers are indexed by the person whom they watch, whose status is derived once for all of them. A change gives
// their devices a turn in a delivery.Pacer. At its turn a device gets what differs from what it was last told, by the
// newest state and its information barriers.
package notifier

import (
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/apart"
	"parley/internal/front/delivery"
	"parley/internal/front/presence"
	"parley/log/event"
	"parley/projections/chat"
)

// Peer is the sign-in of a device. Its methods are called with the notifier's lock, so they must not block.
type Peer interface {
	User() event.Principal
	// Send sends a complete message.
	Send(message []byte)
	// Ended reports whether the sign-in has ended. The caller of the notifier then calls Drop.
	Ended() bool
}

// Config is what a notifier needs.
type Config struct {
	State  func() *chat.State
	Window time.Duration // for which changes of presence are collected
	Busy   func() bool   // see delivery.NewPacer
}

// Notifier has the subscriptions and publications of a node. Any goroutine may call its methods.
type Notifier struct {
	state   func() *chat.State
	pacer   *delivery.Pacer[*device]
	used    atomic.Bool                // a device has subscribed or published
	applied atomic.Pointer[chat.State] // after the last run
	wake    chan struct{}

	changesMu panics.Mutex // so that Applied and Drop never wait for a notification
	changes   changes

	mu      panics.Mutex
	devices map[Peer]*device
	users   map[event.Principal][]*device
	people  map[event.Principal]*person // those who are watched
	checked time.Time                   // when Sweep last looked for quiet hours
}

// changes is what has happened since the last pass of Run.
type changes struct {
	users   map[event.Principal]concerns
	anybody bool // the presence of anybody may have changed
	walls   bool // so may who can see whom
	dropped []Peer
}

// concerns is a set of the documents of a user that may have changed.
type concerns uint8

const (
	concernsPresence concerns = 1 << iota
	concernsContacts
	concernsSettings
)

// New returns a notifier. Nobody is notified of changes until Run is called.
func New(cfg Config) *Notifier {
	n := &Notifier{state: cfg.State, wake: make(chan struct{}, 1), devices: map[Peer]*device{},
		users: map[event.Principal][]*device{}, people: map[event.Principal]*person{}}
	n.pacer = delivery.NewPacer(cfg.Window, cfg.Busy, func(d *device) {
		n.mu.Lock()
		defer n.mu.Unlock()
		for _, s := range d.subscriptions {
			if s.event == EventPresence || d.ownDataStale {
				n.notify(s)
			}
		}
		d.waits, d.ownDataStale = false, false
	})
	return n
}

// newest returns a state that is not older than any whose changes were noted.
func (n *Notifier) newest() *chat.State {
	st := n.state()
	if applied := n.applied.Load(); applied != nil && applied.Offset() > st.Offset() {
		return applied
	}
	return st
}

// Applied notes what a run of events may have changed. It does not block.
func (n *Notifier) Applied(batch []event.Envelope, before, after *chat.State) {
	n.applied.Store(after)
	if !n.used.Load() {
		return
	}
	n.changesMu.Lock()
	defer n.changesMu.Unlock()
	for i := range batch {
		e := &batch[i]
		user, anybody := presence.AffectedBy(after, e)
		what := concernsPresence
		switch v := e.Event.(type) {
		case *event.ContactsChanged:
			user, what = e.By, concernsContacts
		case *event.Marked, *event.ReadMarkersMoved, *event.SettingPublished, *event.SettingRemoved:
			user, what = e.By, concernsSettings
		case *event.UserRenamed:
			n.note(v.To, concernsPresence)
		}
		if user != "" {
			n.note(user, what)
		}
		if anybody {
			n.changes.anybody = true
			n.changes.walls = n.changes.walls || apart.HasWalls(before) || apart.HasWalls(after)
		}
	}
}

// note needs changesMu.
func (n *Notifier) note(user event.Principal, what concerns) {
	if n.changes.users == nil {
		n.changes.users = map[event.Principal]concerns{}
		n.wakeUp()
	}
	n.changes.users[user] |= what
}

func (n *Notifier) wakeUp() {
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

// Drop ends the subscriptions and publications of a device whose sign-in has ended. It does not block.
func (n *Notifier) Drop(peer Peer) {
	if !n.used.Load() {
		return
	}
	n.changesMu.Lock()
	defer n.changesMu.Unlock()
	n.changes.dropped = append(n.changes.dropped, peer)
	n.wakeUp()
}

// passEvery is the shortest time between two passes of Run, so that a busy pool does not wake it for each event.
const passEvery = 50 * time.Millisecond

// Run works off the changes until stop is closed.
func (n *Notifier) Run(stop <-chan struct{}) {
	for {
		select {
		case <-stop:
			return
		case <-n.wake:
		}
		n.changesMu.Lock()
		users, dropped := n.changes.users, n.changes.dropped
		n.changes.users, n.changes.dropped = nil, nil
		n.changesMu.Unlock()
		n.pass(users, dropped)
		time.Sleep(passEvery)
	}
}

func (n *Notifier) pass(users map[event.Principal]concerns, dropped []Peer) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, peer := range dropped {
		n.drop(peer)
	}
	st, now := n.newest(), time.Now()
	for user, what := range users {
		if p := n.people[user]; p != nil && what&concernsPresence != 0 {
			n.refresh(p, st, now)
		}
		for _, d := range n.users[user] {
			for _, s := range d.subscriptions {
				switch {
				case s.event == EventContacts && what&concernsContacts != 0:
					n.notify(s) // at once: the user is waiting for it
				case s.event == EventSelf && !d.sipe && what&(concernsPresence|concernsSettings) != 0:
					d.ownDataStale = true
					n.pace(d)
				}
			}
		}
	}
}

// pace gives a device a turn.
func (n *Notifier) pace(d *device) {
	if !d.waits {
		d.waits = true
		n.pacer.Add(d)
	}
}

// Sweep ends what has expired, and finds the changes of presence that no event of one person announces. Call it every
// few seconds. It returns the devices whose publication has expired, until the caller has called Withdrawn for them.
func (n *Notifier) Sweep(now time.Time) (expired []Peer) {
	n.changesMu.Lock()
	anybody, walls := n.changes.anybody, n.changes.walls
	n.changes.anybody, n.changes.walls = false, false
	n.changesMu.Unlock()

	n.mu.Lock()
	defer n.mu.Unlock()
	if !now.Truncate(time.Minute).Equal(n.checked.Truncate(time.Minute)) { // quiet hours begin and end by the minute
		anybody, n.checked = true, now
	}
	st := n.newest()
	if anybody {
		for _, p := range n.people {
			n.refresh(p, st, now)
		}
	}
	for peer, d := range n.devices {
		n.expire(d, now)
		if walls || anybody && d.ownViewChanged(st, now) {
			d.ownDataStale = true
			n.pace(d)
		}
		if d.publicationExpired(now) {
			expired = append(expired, peer)
		}
	}
	return expired
}
