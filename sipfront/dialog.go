package sipfront

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/im"
	"parley/sipfront/internal/smallmap"
)

// maxDialogs is the maximum number of dialogs of a device. pidgin-sipe briefly has two.
const maxDialogs = 256

// dialog belongs to one INVITE. All its requests use the flow on which the INVITE arrived, whatever Contact, Via and
// Record-Route say: the client may be behind a NAT or a proxy, so requests go back over its own connection (RFC 5626,
// section 1).
type dialog struct {
	client   *client
	in       *signIn
	user     event.Principal
	endpoint event.Endpoint
	callID   string
	tag      string // ours
	from     []byte // the client's From value, with its tag
	sipe     bool
	plain    bool // a dialog of an ordinary client, without an INVITE: there is one for each room, and its messages are plain text
	deaf     bool // a plain dialog that only holds the sessions of instant messages
	dest     *flow.Dest
	inviteID uint32 // CSeq of the INVITE

	window window // of a plain dialog; only used by the shard's goroutine

	// only used by the reader goroutine
	way    uint64 // of the last proven request, see flow.Message.Way
	target string // where the messages of a plain dialog go
	routes string // through which proxies its messages go, see routesOf
	hungUp bool   // the client has sent BYE; the dialog ends after its earlier requests

	lastAnswered uint32 // highest CSeq of our requests that the client has answered; only used by the reader goroutine

	until   atomic.Int64 // Unix nanoseconds at which target is not known to be the client's any more; 0: never
	ended   atomic.Bool
	failed  atomic.Bool   // the client has refused a message
	touched atomic.Int64  // Unix nanoseconds of the last message from the client
	last    atomic.Uint64 // last request of the client: CSeq << 32 | status of the answer, which is 0 before the answer

	// The session timer (RFC 4028).
	interval  atomic.Int64                 // it ends after so many nanoseconds without a message from the client
	refresh   atomic.Pointer[flow.Payload] // request with which the server refreshes the session; nil: the client does it
	refreshed atomic.Int64                 // Unix nanoseconds of the server's last refresh

	sent    sent // posts whose answers are pending
	pending pendingReceipts

	awaitsHistory joinPoints

	// guarded by the ledger's lock
	seats  smallmap.Map[event.RoomID, *seat]
	putOut map[event.RoomID]struct{} // rooms from which the pool has removed it, and that it has not left since

	// only used by the shard's goroutine
	rooms     smallmap.Map[event.RoomID, int] // rooms whose messages it gets, with its index in the audience
	replies   []*reply
	collected []*rosterChange // who has come and gone since its last update

	rejoins map[event.RoomID]*rejoin // the rooms in which it is catching up
	lost    lostRooms
}

func (d *dialog) touch() { d.touched.Store(time.Now().UnixNano()) }

// invite opens a dialog or refreshes one (RFC 3261 sections 12 to 14; seen of pidgin-sipe).
func (c *client) invite(m *flow.Message, req *sip.Request) {
	f := c.front
	if flow.Param(m.Get(flow.To), "tag") != nil {
		if d := c.inDialog(m); d != nil && c.checkTimer(m) && c.checkOffer(m) {
			c.retarget(d, m)
			c.accept(m, d)
		}
		return
	}
	st := f.backend.State()
	user := c.admit(m, st)
	if user == "" {
		return
	}
	if !f.serves(st, flow.Addr(m.Get(flow.To))) {
		c.inviteDirect(m, st, user)
		return
	}
	if cause := f.closedTo(st); cause != "" {
		c.busy(m, cause)
		return
	}
	if !c.callsService(st, m) {
		c.refuse(m, 404, "Not Found", "no_such_uri", f.diagnostics(1003, "No such chat service"))
		return
	}
	if t := m.Get(flow.ContentType); len(m.Body) > 0 && !isType(t, "application/sdp") {
		c.refuse(m, 415, "Unsupported Media Type", "media_type", "Accept: application/sdp\r\n")
		return
	}
	if !c.checkTimer(m) || !c.checkOffer(m) {
		return
	}
	d := c.newDialog(m, req, user)
	if d == nil {
		c.refuse(m, 400, "Malformed INVITE", "malformed")
		return
	}
	if !c.add(d) {
		c.tooManyDialogs(m)
		return
	}
	c.accept(m, d)
}

const minSession = 90 // seconds, RFC 4028 section 5

// checkTimer refuses a session interval that is invalid or too short.
func (c *client) checkTimer(m *flow.Message) bool {
	v := m.Get(flow.SessionExpires)
	n, ok := flow.Number(v, 1<<31)
	switch {
	case v == nil:
		return true
	case !ok:
		c.refuse(m, 400, "Malformed Session-Expires", "malformed")
	case n < minSession: // RFC 4028 section 6
		c.refuse(m, 422, "Session Interval Too Small", "session_interval", "Min-SE: 90\r\n")
	}
	return ok && n >= minSession
}

// serves reports whether a URI is the chat service: the address of the pool, another address that administrators have
// added, the URI that cmd:requri returns, or the default name that first-generation clients use
// (docs/spec/protocol.md, Around it: SIP).
func (f *Front) serves(st *chat.State, uri []byte) bool {
	p := withoutPort(userOf(uri))
	if _, ok := st.Endpoint(p); ok {
		return true
	}
	return p != "" && (p == event.UserPrincipal(st.PoolURI()) || p == event.UserPrincipal(f.chatURI(st)) ||
		p == event.UserPrincipal("ocschat@"+st.Domain()))
}

func isType(value []byte, want string) bool {
	t, _, _ := bytes.Cut(value, []byte{';'})
	return strings.EqualFold(string(bytes.TrimSpace(t)), want)
}

func (c *client) newDialog(m *flow.Message, req *sip.Request, user event.Principal) *dialog {
	from := m.Get(flow.From)
	own := flow.Addr(m.Get(flow.To))
	target := flow.Addr(m.Get(flow.Contact))
	if !plainURI(target) {
		target = flow.Addr(from)
	}
	if !plainURI(own) || !plainURI(target) || len(flow.Param(from, "tag")) == 0 || req.From() == nil {
		return nil
	}
	d := &dialog{client: c, in: c.in, way: m.Way(), user: user, endpoint: event.Endpoint(strings.Clone(string(c.endpointOf(m)))),
		callID: string(m.Get(flow.CallID)), tag: newTag(), from: bytes.Clone(from), sipe: isSipe(m), inviteID: m.Seq}
	d.last.Store(uint64(m.Seq)<<32 | 200)
	d.touch() // before the sweep sees the dialog: without a time it would count as expired
	d.interval.Store(int64(c.front.cfg.SessionExpires))
	d.routes = routesOf(m, flow.RecordRoute) // in the order of the request (RFC 3261 section 12.1.1)
	// pidgin-sipe drops an INFO whose From is not the URI it invited (seen of pidgin-sipe).
	d.dest = flow.NewDest(c.dialogHead(m, string(target), d.routes, d.tag),
		"\r\nMax-Forwards: 70\r\nFrom: <"+string(own)+">;tag="+d.tag+"\r\nTo: "+string(from)+"\r\nCall-ID: "+d.callID+"\r\nCSeq: ")
	return d
}

// plainURI reports whether a URI can be used in a request line, and in angle brackets, without a change.
func plainURI(b []byte) bool {
	return schemeOK(b) && !bytes.ContainsFunc(b, func(r rune) bool { return r <= ' ' || r == 0x7f || r == '<' || r == '>' })
}

// add makes a dialog known. It returns false if the client has too many, or its sign-in has just ended.
func (c *client) add(d *dialog) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.dialogs) >= maxDialogs || d.in.ended.Load() {
		return false
	}
	d.dest.SignWith(c.signer)
	c.dialogs.Set(d.tag, d)
	c.front.ledger.enter(d)
	c.shard.after(0, func(s *shard) { s.know(d) })
	return true
}

func (c *client) tooManyDialogs(m *flow.Message) {
	c.tooMuch(m, "too_many_dialogs", "A device has at most "+strconv.Itoa(maxDialogs)+" dialogs or, with MESSAGE, rooms")
}

// accept answers INVITE and re-INVITE. Every answer has Session-Expires: pidgin-sipe takes it from the first
// dialog and uses it for the second, and without it floods the server with UPDATEs (seen of pidgin-sipe).
func (c *client) accept(m *flow.Message, d *dialog) {
	own := string(flow.Addr(m.Get(flow.To)))
	b := make([]byte, 0, 1024)
	b = flow.AppendStatus(b, 200, "OK")
	b = m.AppendEcho(b, d.tag)
	b = m.AppendRecordRoute(b)
	b = append(b, c.ownContact(m)...)
	b = append(b, c.sessionTimer(m, d)...)
	b = append(b, allow...)
	c.answer(flow.AppendBody(b, "application/sdp", c.sdp(own, m.Body)))
	d.answeredWith(m.Seq, 200)
	d.touch()
}

// sessionTimer starts the session timer and returns its header lines. The interval is that of the client, or ours if
// it is shorter (RFC 4028 section 9). The client refreshes the session, unless it leaves that to the server or does
// not support the extension. pidgin-sipe gets only the number, because it cannot read parameters, and refreshes
// by itself.
func (c *client) sessionTimer(m *flow.Message, d *dialog) string {
	n := uint64(c.front.cfg.SessionExpires / time.Second)
	v := m.Get(flow.SessionExpires)
	if asked, ok := flow.Number(v, 1<<31); ok {
		n = min(n, asked)
	}
	interval := strconv.FormatUint(n, 10)
	d.interval.Store(int64(n) * int64(time.Second))
	d.refresh.Store(nil)
	if d.sipe {
		return "Session-Expires: " + interval + "\r\n"
	}
	knows := supports(m, "timer")
	own := flow.Addr(m.Get(flow.To))
	if knows && !strings.EqualFold(string(flow.Param(v, "refresher")), "uas") || !plainURI(own) {
		return "Session-Expires: " + interval + ";refresher=uac\r\nRequire: timer\r\nSupported: timer\r\n"
	}
	// The refresher is the one that sends the refresh requests. A client that does not know the method shows by
	// its refusal that it is still there.
	d.refreshed.Store(time.Now().UnixNano())
	d.refresh.Store(flow.NewRequest("UPDATE", "Session-Expires: "+interval+";refresher=uac\r\nSupported: timer\r\n"+c.ownContact(m)))
	if !knows { // do not require an extension that the client does not support (RFC 4028 section 9)
		return "Session-Expires: " + interval + ";refresher=uas\r\nSupported: timer\r\n"
	}
	return "Session-Expires: " + interval + ";refresher=uas\r\nRequire: timer\r\nSupported: timer\r\n"
}

// inDialog finds the dialog of a request and checks its sender and order. If the request is not accepted, it answers
// it and returns nil.
func (c *client) inDialog(m *flow.Message) *dialog {
	d := c.dialogOf(m, flow.To)
	if d == nil && im.InSession(m) {
		c.inSession(m)
		return nil
	}
	if d == nil || d.plain || d.hungUp || d.in.ended.Load() || !bytes.Equal(flow.Param(m.Get(flow.From), "tag"), flow.Param(d.from, "tag")) {
		c.refuse(m, 481, "Call/Transaction Does Not Exist", "no_dialog")
		return nil
	}
	if from := m.Get(flow.From); !bytes.Equal(from, d.from) && principalOf(from) != d.user {
		c.refuse(m, 403, "From Is Not the User of This Dialog", "wrong_from")
		return nil
	}
	if !c.admitTo(d, m) {
		return nil
	}
	c.chargeProven()
	c.front.record(d.in)
	switch last := d.last.Load(); {
	case m.Seq < uint32(last>>32): // RFC 3261 section 12.2.2
		c.refuse(m, 500, "CSeq Out of Order", "cseq")
		return nil
	case m.Seq == uint32(last>>32):
		// This is a repetition. Transactions are matched by Call-ID and CSeq, because clients send no branch (seen of
		// pidgin-sipe). It gets the same answer as the first time, or none if that is not decided yet.
		if status := int(uint32(last)); status == 200 {
			c.respond(m, 200, "OK")
		} else if status != 0 {
			c.respond(m, status, "Repeated")
		}
		return nil
	}
	d.last.Store(uint64(m.Seq) << 32)
	d.touch()
	return d
}

// answeredWith stores the answer to the client's newest request.
func (d *dialog) answeredWith(seq uint32, status int) {
	d.last.CompareAndSwap(uint64(seq)<<32, uint64(seq)<<32|uint64(status))
}

func (c *client) ack(m *flow.Message) {
	if d := c.dialogOf(m, flow.To); d != nil {
		d.touch()
	}
}

// update refreshes the session timer (RFC 3311, RFC 4028).
func (c *client) update(m *flow.Message) {
	if d := c.inDialog(m); d != nil && c.checkTimer(m) {
		d.answeredWith(m.Seq, 200)
		c.retarget(d, m)
		c.respond(m, 200, "OK", c.sessionTimer(m, d), c.ownContact(m))
	}
}

func (c *client) bye(m *flow.Message) {
	d := c.inDialog(m)
	if d == nil {
		return
	}
	d.hungUp = true
	c.respond(m, 200, "OK")
	c.after(func() { c.front.end(d, event.PartBye, "bye") })
}

// cancel always fails, because INVITEs are answered at once (RFC 3261 section 9.2).
func (c *client) cancel(m *flow.Message) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, d := range c.dialogs.All() {
		if d.callID == string(m.Get(flow.CallID)) && d.inviteID == m.Seq {
			c.respond(m, 200, "OK")
			return
		}
	}
	c.refuse(m, 481, "Call/Transaction Does Not Exist", "no_dialog")
}

// answered handles the answer to one of our requests. After a failure the client has missed something, so the dialog
// ends and the log says that the client has left (docs/spec/protocol.md, Around it: SIP).
func (c *client) answered(m *flow.Message) {
	if m.Status < 200 || c.device().Answered(m) {
		return
	}
	if string(m.SeqMethod) == "NOTIFY" {
		c.notifyAnswered(m)
		return
	}
	d := c.dialogOf(m, flow.From)
	probe := string(m.SeqMethod) == "OPTIONS" || string(m.SeqMethod) == "UPDATE"
	if d != nil && m.Status >= 300 && !probe { // before the request stops waiting, see acceptedAll
		d.failed.Store(true)
	}
	if d == nil || !c.conn.Answered(d.dest, m.Seq) {
		c.front.metrics.rejected.WithLabelValues("stray_answer").Inc()
		return
	}
	d.lastAnswered = max(d.lastAnswered, m.Seq)
	switch status := m.Status; {
	case status < 300, probe && isOwnRefusal(status):
		d.touch()
		d.recordReceipts()
	case status == 408 && c.shared(): // a proxy has had no answer
		c.front.revoke(d.in, flow.ClosedUnanswered)
	case status == 408, status == 481, status == 487: // nobody knows the dialog, so nobody is told
		c.front.end(d, event.PartClosed, "client_"+strconv.Itoa(status))
	case d.sipe && !c.shared():
		c.conn.Close(closedUndelivered)
	default:
		c.front.dismiss(d, event.PartClosed, closedUndelivered)
	}
}

// isOwnRefusal reports whether the client itself has declined a probe, as a busy phone does (RFC 3261 section 11.2).
// 480 can also come from a proxy that has lost the client.
func isOwnRefusal(status int) bool {
	return slices.Contains([]int{405, 486, 491, 501, 600, 603}, status)
}

const closedUndelivered = "undelivered"

// end ends a dialog and its sessions, and removes it from the audiences of its rooms.
func (f *Front) end(d *dialog, reason event.PartReason, cause string) {
	if f.remove(d, cause) {
		f.ledger.leave(reason, d)
	}
}

// allDialogs returns the dialogs of a client.
func (c *client) allDialogs() []*dialog {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := make([]*dialog, 0, len(c.dialogs))
	for _, d := range c.dialogs.All() {
		all = append(all, d)
	}
	return all
}

// dismiss ends a dialog and says goodbye. An ordinary client is told only what it cannot know: that the way to it has failed.
func (f *Front) dismiss(d *dialog, reason event.PartReason, cause string) {
	if !f.remove(d, cause) {
		return
	}
	if !d.plain || cause == closedNodeLost || d.client.shared() && (cause == flow.ClosedUnanswered || cause == closedUndelivered) {
		d.client.send(d.goodbye())
	}
	f.ledger.leave(reason, d)
}

// endAll ends dialogs of a client, with one command for all sessions.
func (f *Front) endAll(all []*dialog, reason event.PartReason) {
	ended := all[:0]
	for _, d := range all {
		if f.remove(d, "flow_closed") {
			ended = append(ended, d)
		}
	}
	f.ledger.leave(reason, ended...)
}

// remove removes a dialog. It returns false if the dialog was already removed.
func (f *Front) remove(d *dialog, cause string) bool {
	if !d.ended.CompareAndSwap(false, true) {
		return false
	}
	c := d.client
	c.mu.Lock()
	c.dialogs.Delete(d.tag)
	c.mu.Unlock()
	c.conn.CloseDest(d.dest)
	f.receipts.FlushUser(d.user) // the user may come back on another node
	f.metrics.dialogsEnded.WithLabelValues(cause).Inc()
	c.shard.after(0, func(s *shard) { s.drop(d) })
	return true
}

// sweepDialogs ends dialogs whose clients have been silent for too long. If a request has no answer, it closes the
// flow: either the client is gone, or it does not know the dialog. A session that was not refreshed is ended with
// BYE. The exception is pidgin-sipe: it reconnects when its connection closes, but never after a BYE (seen of
// pidgin-sipe). A shared flow always stays open, and an unanswered request ends only the sign-in of its device.
func (f *Front) sweepDialogs(now time.Time) {
	for _, d := range f.ledger.dialogs() {
		c := d.client
		if _, down := c.conn.Down(); down { // no goodbye could be sent; sweepLinks ends that
			continue
		}
		alone := !c.shared()
		if c.conn.Unanswered(d.dest) > f.cfg.AnswerTimeout && !c.conn.Stalled(now) {
			if alone {
				c.conn.Close(flow.ClosedUnanswered)
			} else {
				f.revoke(d.in, flow.ClosedUnanswered)
			}
			continue
		}
		if until := d.until.Load(); until != 0 && now.UnixNano() > until && !c.slowed(now) {
			f.dismiss(d, event.PartExpired, "expired")
			continue
		}
		if r := d.refresh.Load(); r != nil && now.UnixNano()-d.refreshed.Load() >= d.interval.Load()/2 { // RFC 4028 section 7.2
			d.refreshed.Store(now.UnixNano())
			c.conn.Ask(d.dest, r)
		}
		if now.UnixNano()-d.touched.Load() <= d.interval.Load() || c.slowed(now) {
			continue
		}
		if d.sipe && alone {
			c.conn.Close(closedExpired)
			continue
		}
		f.dismiss(d, event.PartExpired, "expired")
	}
}
