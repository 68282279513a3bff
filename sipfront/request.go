package sipfront

import (
	"bytes"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"github.com/emiago/sipgo/sip"

	"parley/internal/text/plain"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/bodies"
	"parley/sipfront/internal/refusals"
)

// allow lists the supported methods.
const allow = "Allow: INVITE, ACK, BYE, CANCEL, INFO, UPDATE, OPTIONS, REGISTER, SUBSCRIBE, SERVICE, " +
	"MESSAGE, PUBLISH\r\n"

// Message handles one message of a flow, on its reader goroutine.
func (h *handler) Message(c *flow.Conn, m *flow.Message) {
	first := c.App.(*client)
	f := first.front
	cl := first.whose(m)
	f.report.Tracer.Received(c, m)
	f.farewells.deliver(first, m)
	if cl == nil {
		if m.Request() && !m.Is("ACK") {
			f.metrics.rejected.WithLabelValues("too_many_users").Inc()
			b := m.AppendEcho(flow.AppendStatus(nil, 486, "Too Many Devices"), newTag())
			b = append(b, retryAfter()+f.diagnostics(20000, fmt.Sprintf("A connection carries at most %d devices, %d of one user", first.crowd.Load().most, maxDevices))...)
			b = flow.AppendBody(b, "", nil)
			first.reportErrors(b, refusals.RequestRefused, "too_many_users")
			c.Answer(b)
		}
		return
	}
	if !m.Request() {
		if m.Err != nil { // a malformed response is dropped, as in RFC 3261 section 16.7
			f.metrics.rejected.WithLabelValues("malformed_answer").Inc()
			f.report.Dropped(c, m, "malformed")
			return
		}
		if m.Status >= 300 || cl.signed(m) { // a proxy that cannot reach the client has no keys, and a failure proves nobody
			cl.answered(m)
		}
		return
	}
	method := f.methodClass(m.Method)
	f.metrics.requests[method].Inc()
	if m.Err != nil {
		switch {
		case method == "ACK": // never answered (RFC 3261 section 17)
			f.report.Dropped(c, m, "malformed")
		case m.Err.Reason == flow.ReasonTLS:
			cl.refuse(m, m.Err.Status, m.Err.Reason, "unexpected_tls")
		default:
			cl.refuse(m, m.Err.Status, m.Err.Reason, "malformed", f.limitsFor(m.Err))
		}
		return
	}
	if cl.pace(m, method) {
		cl.dispatch(m, method)
	}
}

// dispatch handles a request whose turn has come.
func (c *client) dispatch(m *flow.Message, method string) {
	if !c.shared() && c.in != nil {
		c.share.Charge()
	}
	switch method {
	case "INFO":
		c.info(m)
	case "ACK":
		c.ack(m)
	default:
		c.cold(m, method)
	}
}

// limitsFor returns the header lines that name the limits of a message, if it was refused for one of them.
func (f *Front) limitsFor(e *flow.Error) string {
	if !e.OverLimit {
		return ""
	}
	return f.diagnostics(20001, fmt.Sprintf("A message has at most %d bytes, its head %d, a line %d; at most %d headers, %d of them Via",
		flow.MaxMessage, flow.MaxHead, flow.MaxLine, flow.MaxHeaders, flow.MaxVias))
}

// methodClass returns the method if it is known, otherwise "other", because a metric label must not come from the network.
func (f *Front) methodClass(m []byte) string {
	if _, ok := f.metrics.requests[string(m)]; ok {
		return string(m)
	}
	return "other"
}

// cold handles the rare requests. They are parsed with sipgo, which has typed headers and checks whether the message
// is well-formed; that is too slow for frequent requests.
func (c *client) cold(m *flow.Message, method string) {
	c.linphone.Store(isLinphone(m))
	if !schemeOK(m.URI) {
		c.refuse(m, 416, "Unsupported URI Scheme", "scheme") // RFC 3261 section 8.2.2.1
		return
	}
	if !c.maySignIn(m, method) {
		return
	}
	parsed, err := c.front.parser.ParseSIP(m.Raw)
	req, ok := parsed.(*sip.Request)
	if err != nil || !ok {
		c.refuse(m, 400, "Malformed Message", "malformed")
		return
	}
	if method != "CANCEL" { // RFC 3261 section 8.2.2.3
		if unknown := unsupported(m); unknown != "" {
			c.refuse(m, 420, "Bad Extension", "extension", "Unsupported: "+unknown+"\r\n")
			return
		}
	}
	switch method {
	case "REGISTER":
		c.register(m, req)
	case "SUBSCRIBE":
		c.subscribe(m)
	case "SERVICE":
		c.service(m)
	case "PUBLISH":
		c.publish(m)
	case "MESSAGE":
		c.message(m)
	case "REFER":
		c.refer(m)
	case "INVITE":
		c.invite(m, req)
	case "UPDATE":
		c.update(m)
	case "BYE":
		c.bye(m)
	case "CANCEL":
		c.cancel(m)
	case "OPTIONS":
		c.options(m)
	case "other":
		c.refuse(m, 501, "Not Implemented", "method", allow)
	default:
		c.refuse(m, 405, "Method Not Allowed", "method", allow)
	}
}

// options answers with the status that an INVITE would get (RFC 3261 section 11.2), so that a dispatcher avoids a node that
// takes no clients. Inside a dialog it only shows that the node is there.
func (c *client) options(m *flow.Message) {
	c.conn.Probed()
	if cause := c.front.closedTo(c.front.backend.State()); cause != "" && flow.Param(m.Get(flow.To), "tag") == nil {
		c.busy(m, cause)
		return
	}
	c.respond(m, 200, "OK", allow+"Accept: application/sdp, "+bodies.Types+"\r\nSupported: timer, path\r\n")
}

func schemeOK(uri []byte) bool {
	i := bytes.IndexByte(uri, ':')
	return i > 0 && (strings.EqualFold(string(uri[:i]), "sip") || strings.EqualFold(string(uri[:i]), "sips"))
}

// unsupported returns the unknown option tags in Require. Proxy-Require is ignored because it is for proxies: pidgin-sipe
// sends ms-benotify there (seen of pidgin-sipe).
func unsupported(m *flow.Message) string {
	var all []string
	for i := range m.Headers {
		if m.Headers[i].ID != flow.Require {
			continue
		}
		for tag := range strings.SplitSeq(string(m.Headers[i].Value), ",") {
			switch tag = strings.TrimSpace(tag); strings.ToLower(tag) {
			case "", "timer", "path", "eventlist", "gruu-10", "ms-sender", "adhoclist", "categorylist":
			default:
				all = append(all, tag)
			}
		}
	}
	return strings.Join(all, ", ")
}

// respond answers a request. Each element of headers has complete lines.
func (c *client) respond(m *flow.Message, status int, reason string, headers ...string) {
	c.respondBody(m, status, reason, "", nil, headers...)
}

func (c *client) respondBody(m *flow.Message, status int, reason, contentType string, body []byte, headers ...string) {
	c.answer(response(m, status, reason, contentType, body, headers...))
}

func response(m *flow.Message, status int, reason, contentType string, body []byte, headers ...string) []byte {
	b := make([]byte, 0, 512+len(body))
	b = flow.AppendStatus(b, status, reason)
	b = m.AppendEcho(b, newTag())
	for _, h := range headers {
		b = append(b, h...)
	}
	return flow.AppendBody(b, contentType, body)
}

// refuse answers a request with an error, counts and logs it. cause is a metric label, so it must be one of a few
// constant words.
func (c *client) refuse(m *flow.Message, status int, reason, cause string, headers ...string) {
	c.front.metrics.rejected.WithLabelValues(cause).Inc()
	c.answerBecause(refusals.RequestRefused, cause, response(m, status, reason, "", nil, headers...))
}

// busy refuses new work temporarily. The delay is random, so that refused clients do not all return at the same time.
func (c *client) busy(m *flow.Message, cause string) {
	text := "Chat service busy"
	if cause == "no_leader" && c.front.cutOff() {
		text = cutOffText
	}
	c.refuse(m, 503, "Service Unavailable", cause, retryAfter(), c.front.diagnostics(20000, text))
}

// tooMuch refuses a request temporarily for what one user has done. After 503 a proxy would avoid the node for all its users
// (RFC 3261 section 21.5.4), so on a shared flow the status is 486.
func (c *client) tooMuch(m *flow.Message, cause, text string) {
	status, reason := 503, "Service Unavailable"
	if c.shared() {
		status, reason = sipStatus(chat.CodeTooFast)
	}
	c.refuse(m, status, reason, cause, retryAfter(), c.front.diagnostics(20000, text))
}

// retryAfter returns a Retry-After line of 1 to 5 seconds.
func retryAfter() string {
	var b [1]byte
	_, _ = rand.Read(b[:]) // never fails since Go 1.24
	return "Retry-After: " + strconv.Itoa(1+int(b[0])%5) + "\r\n"
}

// diagnostics returns the header lines in which Microsoft's clients and pidgin-sipe look for a reason.
func (f *Front) diagnostics(code int, reason string) string {
	reason = plain.WithoutRules(reason) // clients show it
	d := strconv.Itoa(code) + `;reason="` + quoteText(reason) + `";source="` + quoteText(string(f.cfg.Node)) + `";component="GroupChat"` + "\r\n"
	return "ms-diagnostics: " + d + "ms-diagnostics-public: " + d
}

// quoteText makes text safe for a quoted string in a header: one line, no quotation marks, limited length.
func quoteText(s string) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case r == '"' || r == '\\':
			return '\''
		case plain.Steers(r):
			return ' '
		}
		return r
	}, s)
	return plain.Truncate(s, 256)
}

// newTag returns a tag: 64 random bits.
func newTag() string {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails since Go 1.24
	return hex.EncodeToString(b[:])
}
