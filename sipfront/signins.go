package sipfront

import (
	"errors"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/signins"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/im"
	"parley/sipfront/internal/receipts"
)

// signIn is the stay of a device on a flow, from its first proof until it ends. An end is final: a device that proves
// itself again gets a new signIn. Any goroutine may end it.
type signIn struct {
	client *client
	user   event.Principal
	proven event.Offset // of the state against which the first proof was checked
	id     event.SignInID

	until atomic.Int64 // Unix nanoseconds
	firm  atomic.Bool  // until is the end of a registration or of keys; otherwise dialogs keep the sign-in beyond it
	sipe  atomic.Bool  // the client is pidgin-sipe
	ended atomic.Bool

	// devicePassword is that of the last proof. Empty: another credential. nil: the device has needed none.
	devicePassword atomic.Pointer[event.SignInID]
	byTicket       atomic.Bool // the last proof was a Kerberos ticket

	messenger atomic.Pointer[messenger] // nil: it has neither registered nor sent an instant message

	explanations im.Allowance // for the windows of rooms

	displayed  receipts.Displayed
	warnedOf   atomic.Int64  // the end of the single sign-on of which it was sent a warning
	noticeSent atomic.Uint64 // the version of the notice of monitoring

	due       atomic.Bool  // the log lacks it, and no command is on its way
	mu        panics.Mutex // orders the commands that record its start and its end
	endpoint  event.Endpoint
	facts     *chat.SignIn // nil: it is recorded
	submitted bool
	commandID event.CommandID // of facts; zero unless the proof was a Kerberos token
}

// signIns has the sign-ins of a node that have not ended.
type signIns struct {
	mu    panics.Mutex
	users map[event.Principal][]*signIn
	count int
}

func (s *signIns) add(in *signIn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.users == nil {
		s.users = map[event.Principal][]*signIn{}
	}
	s.users[in.user] = append(s.users[in.user], in)
	s.count++
}

// remove returns false if the sign-in had ended before.
func (s *signIns) remove(in *signIn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if in.ended.Swap(true) {
		return false
	}
	removeOfUser(s.users, in.user, in)
	s.count--
	return true
}

// removeOfUser removes an item from the list of a user, and the list if it is then empty.
func removeOfUser[T comparable](lists map[event.Principal][]T, user event.Principal, item T) {
	lists[user] = slices.DeleteFunc(lists[user], func(other T) bool { return other == item })
	if len(lists[user]) == 0 {
		delete(lists, user)
	}
}

func (s *signIns) len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.count
}

// of returns the sign-ins of a user.
func (s *signIns) of(user event.Principal) []*signIn {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.users[user])
}

// where returns the sign-ins for which a function returns true.
func (s *signIns) where(is func(*signIn) bool) (all []*signIn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, ins := range s.users {
		for _, in := range ins {
			if is(in) {
				all = append(all, in)
			}
		}
	}
	return all
}

// dialogs returns the dialogs that were opened with a sign-in.
func (in *signIn) dialogs() (all []*dialog) {
	for _, d := range in.client.allDialogs() {
		if d.in == in {
			all = append(all, d)
		}
	}
	return all
}

// sipeGrace is how long pidgin-sipe may be late with a REGISTER. It renews a short registration only when that has ended
// (seen of pidgin-sipe).
const sipeGrace = 30 * time.Second

// slowedGrace is how long a sign-in outlasts its time while the request that renews it may be waiting.
const slowedGrace = 5 * time.Minute

// over reports whether the time of a sign-in has passed.
func (in *signIn) over(now time.Time) bool {
	if in.client.slowed(now) {
		now = now.Add(-slowedGrace)
	}
	if in.sipe.Load() {
		now = now.Add(-sipeGrace)
	}
	return now.UnixNano() > in.until.Load() && (in.firm.Load() || len(in.dialogs()) == 0)
}

// signedIn reports whether the client has a sign-in, and forgets what belonged to one that has ended.
func (c *client) signedIn() bool {
	if c.in != nil && c.in.ended.Load() {
		c.in, c.endpoint, c.contacts, c.plain = nil, "", nil, nil
		c.signin.End(c.front.nextFlow.Add(1))
	}
	return c.in != nil
}

// signOn begins the sign-in of a client that has proven itself with m against st.
func (c *client) signOn(m *flow.Message, st *chat.State, user event.Principal, until time.Time) {
	f := c.front
	in := &signIn{client: c, user: user, proven: st.Offset(), id: chat.SignInIDOf(rand.Uint64()), endpoint: c.endpointOf(m)}
	remote, _ := c.remote(m)
	in.facts = &chat.SignIn{ID: in.id, Door: event.DoorSIP, Scheme: c.scheme(m),
		Address: signins.Address(remote), Client: signins.Client(string(m.Get(flow.UserAgent)))}
	// The pool accepts each Kerberos token for one sign-in, but a registration does not wait for that check. Somebody
	// who has copied a token can therefore register, but cannot sign requests.
	in.commandID = signins.KerberosCommandID(c.signin.KerberosToken())
	in.until.Store(until.UnixNano())
	in.sipe.Store(isSipe(m))
	in.due.Store(true)
	c.in = in
	f.signIns.add(in)
	c.conn.Known()
	c.noteCredential()
	if now := f.backend.State(); now.Ended(user, in.proven) || in.lostCredential(now, time.Now()) {
		// Applied may have looked for it too early.
		f.revoke(in, closedSignedOut)
	}
	f.record(in)
}

// record writes a sign-in into the log, if that is due and possible. Nobody waits for it, so a client can register without a
// leader. Each request of the client calls it first, so that the log has the sign-in before what is done with it.
func (f *Front) record(in *signIn) {
	if !in.due.Load() || f.unavailable() != "" {
		return
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.ended.Load() || !in.due.Swap(false) {
		return
	}
	in.submitted = true
	request := chat.Request{Origin: f.originOf(in, in.endpoint), Command: in.facts}
	request.ID = in.commandID
	f.backend.Submit(request, func(out chat.Outcome, err error) {
		switch {
		case err == nil && out.Result.Duplicate:
			in.client.shard.after(out.Offset, func(*shard) { f.revokeIfReplayed(in) })
		case err == nil, errors.Is(err, chat.ErrConflict): // the conflict is with an earlier try
			in.facts = nil
		case chat.AsRefusal(err).Code == chat.CodeUnavailable:
			in.due.Store(true)
		default:
			in.client.shard.after(0, func(*shard) { f.revoke(in, closedSignedOut) })
		}
	})
}

// revokeIfReplayed ends a sign-in whose command the pool has had before, unless that was an earlier try of its own.
func (f *Front) revokeIfReplayed(in *signIn) {
	if _, recorded := f.backend.State().SignIn(in.user, in.id); !recorded && !in.ended.Load() {
		f.cfg.SignIns.Refused(event.DoorSIP, event.CauseWrong, in.user, in.facts.Address)
		f.revoke(in, closedSignedOut)
	}
}

// retire ends a sign-in, so that no request is taken for it. It returns false if it had ended before.
func (f *Front) retire(in *signIn) bool {
	if !f.signIns.remove(in) {
		return false
	}
	in.closeMessenger()
	f.notifier.Drop(in)
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.submitted {
		f.cfg.SignIns.Closed(in.user, in.id)
	}
	return true
}

// keep sets the end of the client's sign-in. It is never later than the end of the client's keys.
func (c *client) keep(until time.Time, firm bool) {
	if keys, ok := c.signin.Until(); ok && (keys.Before(until) || !firm) {
		until, firm = keys, true
	}
	c.in.until.Store(until.UnixNano())
	c.in.firm.Store(firm)
}

// signOff ends the sign-in of a client that leaves, and its dialogs.
func (c *client) signOff(reason event.PartReason) {
	if c.in != nil {
		c.front.retire(c.in)
	}
	c.front.endAll(c.allDialogs(), reason)
}

// turnAway ends the dialogs of a sign-in that was retired, and tells the client. With hangUp it closes the connection,
// and the client reconnects by itself. A shared flow stays open.
func (f *Front) turnAway(in *signIn, cause string, hangUp bool) {
	c := in.client
	if hangUp && !c.blind() {
		c.conn.Finish(cause)
		f.endAll(in.dialogs(), partReason(cause))
		return
	}
	for _, d := range in.dialogs() {
		f.dismiss(d, partReason(cause), cause)
	}
}

// expire ends a sign-in whose time has passed.
func (f *Front) expire(in *signIn) {
	if f.retire(in) {
		f.turnAway(in, closedExpired, in.sipe.Load())
	}
}

// revoke ends a sign-in that the pool does not accept.
func (f *Front) revoke(in *signIn, cause string) {
	if f.retire(in) {
		f.turnAway(in, cause, true)
	}
}

const (
	closedNotEnabled = "not_enabled"
	closedSignedOut  = "signed_out"
)

// turnOut ends the sign-ins that a run of events has ended: at once for requests, and after all earlier messages for the
// client. pidgin-sipe reconnects by itself when its connection closes, and shows the reason if it is refused. After a BYE or
// a refusal in the dialog it would not (seen of pidgin-sipe).
func (f *Front) turnOut(batch []event.Envelope, after *chat.State) {
	ended := func(in *signIn) bool {
		lost := after.Offset() >= in.proven && in.lostCredential(after, time.Now())
		return lost || after.Ended(in.user, in.proven) || after.CheckOpen(in.user) != nil
	}
	var all []*signIn
	anybody := after.Closed() // only those with a role are signed in, and any event may have taken one
	for i := range batch {
		e := &batch[i]
		user, everybody := chat.MayEnd(e)
		if anybody = anybody || everybody; user == "" {
			continue
		}
		out, _ := e.Event.(*event.SignedOut)
		if out != nil && out.Reason == event.SignOutClosed { // the front has ended it itself
			continue
		}
		for _, in := range f.signIns.of(user) {
			if ended(in) || out != nil && out.SignIn == in.id {
				all = append(all, in)
			}
		}
	}
	if anybody {
		all = append(all, f.signIns.where(ended)...)
	}
	for _, in := range all {
		cause := closedSignedOut
		if !after.Enabled(in.user) {
			cause = closedNotEnabled
		}
		if f.retire(in) {
			in.client.shard.after(after.Offset(), func(*shard) {
				f.explainSuspension(in, after, time.Now())
				f.turnAway(in, cause, true)
			})
		}
	}
}

// sweepSignIns ends the sign-ins whose time has passed, and records those that the pool could not take before.
func (f *Front) sweepSignIns(now time.Time) {
	needsWork := func(in *signIn) bool { return now.UnixNano() > in.until.Load() || in.due.Load() }
	for _, in := range f.signIns.where(needsWork) {
		if in.over(now) {
			f.expire(in)
		}
		f.record(in)
	}
	f.deviceChecks.Do(func() { f.checkCredentials(now) })
}
