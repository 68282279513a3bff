package refusals

import (
	"cmp"
	"net"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/sipfront/flow"
	"parley/sipfront/internal/trace"
)

// The messages of the server log.
const (
	RequestRefused    = "a SIP request was refused"
	SignInFailed      = "a SIP sign-in failed"
	commandRefused    = "an XCCOS command was refused"
	messageDropped    = "a SIP message was dropped"
	connectionRefused = "a SIP connection was refused"
	connectionFailed  = "a SIP connection was closed for a fault"
	handshakeFailed   = "a TLS handshake of a SIP client failed"
)

// faults are the reasons for closing a connection that are logged. Others are ordinary, or have a line already.
var faults = map[string]bool{flow.ClosedHalf: true, flow.ClosedOverflow: true, flow.ClosedSlow: true,
	flow.ClosedUnanswered: true, "auth_failures": true, "too_large_for_udp": true}

// Reporter tells each refusal to the server log and to the running traces.
type Reporter struct {
	*Log
	Tracer *trace.Tracer
	// IsAccount reports whether a user exists. No other name is logged, because people type passwords as names too.
	IsAccount func(event.Principal) bool
}

func (r *Reporter) report(c *flow.Conn, user event.Principal, line Refusal) {
	line.Peer, line.Transport = cmp.Or(line.Peer, c.Remote().String()), c.Transport()
	if r.IsAccount(user) {
		line.User = string(user)
	}
	r.Add(line)
	if r.Tracer.On() {
		r.Tracer.Refused(c, user, strings.TrimSpace(line.Request+" "+line.Detail)+" ("+line.Cause+")")
	}
}

func methodOf(m *flow.Message) string { return cmp.Or(trace.Phrase(string(m.SeqMethod)), "other") }

// Answer reports one of the Errors. peer is the address of the client, which may be behind a front end.
func (r *Reporter) Answer(c *flow.Conn, answer *flow.Message, peer, message, cause string) {
	r.report(c, r.Tracer.UserOf(answer.Get(flow.From)), Refusal{Message: message, Peer: peer,
		Cause: cmp.Or(cause, "status_"+strconv.Itoa(answer.Status)), Request: methodOf(answer), Detail: Status(answer)})
}

// Dropped reports a message that is not handled.
func (r *Reporter) Dropped(c *flow.Conn, m *flow.Message, cause string) {
	client, detail := flow.From, "request"
	if !m.Request() {
		client, detail = flow.To, "response"
	}
	if m.Err != nil {
		detail += ": " + m.Err.Reason
	}
	line := Refusal{Message: messageDropped, Cause: cause, Request: methodOf(m), Detail: detail}
	r.report(c, r.Tracer.UserOf(m.Get(client)), line)
}

// Command reports the error reply to an XCCOS command. result is the reply's text, which is a constant.
func (r *Reporter) Command(c *flow.Conn, user event.Principal, id string, code int, result string) {
	line := Refusal{Message: commandRefused, Cause: result, Request: trace.Command(id), Detail: strconv.Itoa(code)}
	r.report(c, user, line)
}

// Peer reports a connection that was not accepted, or a datagram that was dropped. err is that of a TLS handshake.
func (r *Reporter) Peer(peer net.Addr, transport, cause string, err error) {
	line := Refusal{Message: connectionRefused, Cause: cause, Peer: peer.String(), Transport: transport}
	if err != nil {
		line.Message = handshakeFailed
		line.Cause, line.Detail = Handshake(err)
	}
	r.Add(line)
	if r.Tracer.On() {
		r.Tracer.Failed(peer, transport, cmp.Or(line.Detail, "connection")+" ("+line.Cause+")")
	}
}

// Closed reports the end of a connection. user is the first one that it has named.
func (r *Reporter) Closed(c *flow.Conn, user event.Principal, cause string) {
	if c.Shared() {
		user = ""
	}
	if cause == flow.ClosedByPeer && c.Unfinished() {
		cause = flow.ClosedHalf
	}
	r.Tracer.Closed(c, user, cause)
	if !faults[cause] {
		return
	}
	line := Refusal{Message: connectionFailed, Cause: cause, Peer: c.Remote().String(), Transport: c.Transport()}
	if r.IsAccount(user) {
		line.User = string(user)
	}
	r.Add(line)
}
