// Package im makes SIP instant messages the same thing as direct conversations. A MESSAGE (RFC 3428) or the first text
// of an INVITE to a person is a post in the conversation with that person, and what is posted there goes to each
// registered device of its people, except the one that wrote it.
//
// A delivery has three steps. The gate records the read in the audit log, the device gets the message, and its 2xx
// moves the device's position in the conversation (event.Received). What lies beyond that position is offered at the
// next sign-in. So a failure at any step cannot lose a message, and a repeated one is marked.
package im

import (
	"context"
	"strings"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/catchup"
	"parley/sipfront/internal/receipts"
)

// Config is what the devices of a node have in common.
type Config struct {
	Pool     gate.Pool
	Receipts *receipts.Recorder
	Panics   *panics.Recorder
	// Submit is like that of Pool, and lets users override the warning of a content policy.
	Submit  func(chat.Request, func(chat.Outcome, error))
	Site    string        // address of the web client; empty: there is none
	Timeout time.Duration // for the answer to a request

	ServiceURI func(*chat.State) string              // of the chat service
	IsService  func(st *chat.State, uri []byte) bool // reports whether an address is one of the service's
	Turn       func(context.Context) error           // waits until the node has time for a read
	Go         func(func())                          // starts a goroutine for which the node waits when it stops
}

// Link is the connection to one signed-in device.
type Link interface {
	// Origin returns the origin of the device's commands.
	Origin() chat.Origin
	// Returning returns the device for the rule of catching up.
	Returning() catchup.Device
	// Displayed returns what the sign-in has shown, also in chat rooms.
	Displayed() *receipts.Displayed
	// Send sends a complete request, and does not block.
	Send(request []byte)
	// Head returns what follows the method in a request: the target, Route, and Via up to the end of its branch.
	Head(target, routes, branch string) string
	// Join gives the device a session in a room, until the device signs out.
	Join(ctx context.Context, room event.RoomID) error
	// ChatIn returns nil unless the device has the room open as a chat room. Its result waits until the device has
	// answered all that the room has sent, and reports whether it has accepted that. Only Router.Route calls ChatIn.
	ChatIn(room event.RoomID) func(context.Context) bool
	// Stalled reports whether an answer of the device may be unread, because the node has paused its connection.
	Stalled() bool
	// End ends the sign-in, and closes the connection unless it is shared. cause is one of those of package flow.
	End(cause string)
}

// Binding says how a device is reached.
type Binding struct {
	Contact   string // URI to which requests go
	Path      string // proxies on the way to it, as the value of Route
	Own       string // our Contact line for a dialog through those proxies; empty without them
	EPID      string // Microsoft's id of the device
	UserAgent string
	Softphone bool // it knows no chat rooms, and reaches them by their addresses
	UDP       bool

	OtherXCCOS bool      // it knows chat rooms, and is not pidgin-sipe
	Until      time.Time // afterwards its address may belong to somebody else; zero: never
}

func (b *Binding) expired() bool { return !b.Until.IsZero() && time.Now().After(b.Until) }

// needsSession reports whether the device shows only messages of a session that an INVITE has opened. pidgin-sipe also
// shows a MESSAGE outside a session, and would make its user wait ten seconds for the answer to an INVITE.
func (b *Binding) needsSession() bool { return strings.HasPrefix(b.UserAgent, "UCCAPI/") && !b.UDP }

// Device sends and receives the instant messages of one device, for one sign-in. Its methods are safe for concurrent
// use.
type Device struct {
	cfg    *Config
	link   Link
	user   event.Principal
	ctx    context.Context // ends with the sign-in
	cancel context.CancelFunc
	wake   chan struct{}

	// only used by the goroutine that sends
	received   []messageKey // the newest of this sign-in
	monologues map[event.RoomID]monologue
	windows    map[event.RoomID]event.Principal // see noteWindow
	serving    *queue                           // whose first item is being sent

	requesting panics.Mutex // is held while a request is sent, so that none follows the last line

	posting panics.PlainMutex // is held until the id of a post is known
	written []messageKey      // its posts that the goroutine that sends has not passed yet

	mu              panics.Mutex
	binding         Binding
	registered      bool                  // only set by the goroutine of the Router
	ignoresMessages bool                  // see stopSending
	writtenIn       map[event.RoomID]bool // before it has registered; true: it gets that conversation
	queues          []*queue              // in the order in which they are served
	waiting         int                   // items in all queues
	signedIn        *chat.State           // the state at the sign-in, until the missed messages are queued
	working         bool                  // the goroutine that sends is running
	transaction     *transaction
	sessions        map[event.Principal]*session // by the address of the other side
	hinted          map[event.RoomID]lastHint    // the last hint of a mention
	explained       Allowance
	streak          explanationStreak
	unexplained     pendingExplanations
}

// NewDevice returns a device that can post. It gets messages after Bind and Router.Add, until ctx ends or Close.
func NewDevice(ctx context.Context, cfg *Config, link Link) *Device {
	d := &Device{cfg: cfg, link: link, user: link.Origin().By, wake: make(chan struct{}, 1)}
	d.ctx, d.cancel = context.WithCancel(ctx)
	return d
}

// Close ends all deliveries.
func (d *Device) Close() { d.cancel() }

// Bind sets or renews the registration. Nothing is sent before that. Messages that the device has refused are tried
// again.
func (d *Device) Bind(b Binding) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.binding.expired() {
		d.ignoresMessages = false // it has had no chance to answer
	}
	d.binding = b
	for _, q := range d.queues {
		q.parked = false
	}
	if len(d.queues) > 0 || d.signedIn != nil {
		d.startLocked()
	}
}

// Bound reports whether the way to the device is known.
func (d *Device) Bound() bool { return d.bound().Contact != "" }

func (d *Device) bound() Binding {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.binding
}

func (d *Device) gate() gate.Gate { return gate.For(d.cfg.Pool, d.link.Origin()) }

// submit gives the pool a command, and waits for its outcome.
func (d *Device) submit(id event.CommandID, c chat.Command) (chat.Outcome, error) {
	type result struct {
		outcome chat.Outcome
		err     error
	}
	origin, done := d.link.Origin(), make(chan result, 1)
	origin.ID = id
	d.cfg.Submit(chat.Request{Origin: origin, Command: c}, func(o chat.Outcome, err error) {
		done <- result{o, err}
	})
	select {
	case r := <-done:
		return r.outcome, r.err
	case <-d.ctx.Done():
		return chat.Outcome{}, chat.Refuse(chat.CodeUnavailable, "the sign-in has ended; sign in again")
	}
}
