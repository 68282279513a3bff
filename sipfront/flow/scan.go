package flow

import (
	"bytes"
	"net/netip"
	"strconv"
)

// Limits of one message. They bound the memory and the work that a peer can cause.
const (
	MaxMessage = 256 << 10 // maximum size of a message on TCP and TLS; a larger one gets 413
	MaxHead    = 16 << 10  // bytes of start line and headers
	MaxLine    = 8 << 10   // bytes of one header line, unfolded
	MaxHeaders = 128       // header lines
	MaxVias    = 70        // the usual maximum of hops (RFC 3261 section 8.1.1.6)
)

// Message is a view of one SIP message. All slices alias the scanned buffer and are invalid after the handler has
// returned. It is reused for the next message, and allocates only when it grows.
type Message struct {
	Raw    []byte // the whole message, with folded header lines joined
	Body   []byte
	Source netip.AddrPort // address of the sender

	Method []byte // empty in a response
	URI    []byte // Request-URI
	Status int    // status of a response; 0 in a request

	Headers    []Header
	Seq        uint32 // CSeq number
	SeqMethod  []byte
	ContentLen int // -1: no Content-Length header
	Err        *Error
	last       [headerIDs]int16 // index of the last header line of an id, plus 1

	ticket int // Limits.Ticket; it stays for all messages of a connection
	beyond int // bytes of it that this message uses
	length int // of a message that is refused for its size, if its end is known; otherwise 0

	signedIn  bool // the connection has a known user, so the first text of an INVITE may exceed MaxLine and MaxHead
	firstText int  // bytes of the lines that do so

	ownHops int // number of Via values that a front end has written about itself, see PassedBy
}

// Error says why a message is refused. The scanned fields of the message are still valid, so that the answer can copy them.
type Error struct {
	Status    int    // SIP status of the answer
	Reason    string // reason phrase; it never has text of the message
	Fatal     bool   // the rest of the message is not read: the connection is closed after the answer, unless it is shared and the end is known
	OverLimit bool   // the message is too large, or has too many headers
}

func (e *Error) Error() string { return strconv.Itoa(e.Status) + " " + e.Reason }

// ReasonTLS is the Reason for a peer that begins a TLS handshake where a message should begin.
const ReasonTLS = "TLS on Plain Port"

func malformed(reason string) *Error { return &Error{Status: 400, Reason: reason} }

// overLimit marks an error as being about one of the limits of a message.
func overLimit(e *Error) *Error {
	e.OverLimit = true
	return e
}

func fatal(status int, reason string) *Error {
	return &Error{Status: status, Reason: reason, Fatal: true}
}

// Request reports whether the message is a request. A message with an invalid start line counts as a request, so that
// it gets an answer.
func (m *Message) Request() bool { return m.Status == 0 }

// Is reports whether the message is a request of this method.
func (m *Message) Is(method string) bool { return string(m.Method) == method }

// Get returns the value of a header, or nil. If there are several lines, it returns the first.
func (m *Message) Get(id HeaderID) []byte {
	for i := range m.Headers {
		if m.Headers[i].ID == id {
			return m.Headers[i].Value
		}
	}
	return nil
}

// Values returns the items of all lines of a header that is a list of addresses (RFC 3261 section 7.3.1).
func (m *Message) Values(id HeaderID) (all []string) {
	for i := range m.Headers {
		if m.Headers[i].ID != id {
			continue
		}
		for v := m.Headers[i].Value; len(v) > 0; {
			end := itemEnd(v)
			if item := bytes.TrimSpace(v[:end]); len(item) > 0 {
				all = append(all, string(item))
			}
			v = v[min(end+1, len(v)):]
		}
	}
	return all
}

// itemEnd returns the index of the first comma outside quotes and angle brackets, or the length of v.
func itemEnd(v []byte) int {
	var closer byte
	for i := 0; i < len(v); i++ {
		switch c := v[i]; {
		case c == '\\' && closer == '"':
			i++
		case closer != 0:
			if c == closer {
				closer = 0
			}
		case c == '"':
			closer = '"'
		case c == '<':
			closer = '>'
		case c == ',':
			return i
		}
	}
	return len(v)
}

// Has reports whether the message has the header.
func (m *Message) Has(id HeaderID) bool { return m.last[id] != 0 }

// scanHead fills m from the head of a message, which ends with an empty line. After an error it continues as far as
// possible, because the answer to a malformed request copies its headers.
func (m *Message) scanHead(head []byte) {
	m.Raw, m.Body, m.Method, m.URI, m.SeqMethod = head, nil, nil, nil, nil
	m.Status, m.Seq, m.ContentLen, m.Err = 0, 0, -1, nil
	m.beyond, m.firstText, m.length = 0, 0, 0
	m.Headers = m.Headers[:0]
	m.last = [headerIDs]int16{}
	unfold(head)
	line, rest := cutLine(head)
	m.startLine(line)
	vias := 0
	for len(rest) > 0 {
		if line, rest = cutLine(rest); len(line) == 0 {
			break
		}
		if len(m.Headers) == MaxHeaders {
			m.fail(overLimit(malformed("Too Many Headers")))
			m.lengthOnly(line)
			continue
		}
		if id := m.headerLine(line); id == Via {
			if vias++; vias > MaxVias {
				m.fail(overLimit(malformed("Too Many Via Headers")))
			}
		}
	}
	m.mandatory()
}

// lengthOnly reads only Content-Length, after the scan of other headers has stopped. So the end of the message is
// still correct.
func (m *Message) lengthOnly(line []byte) {
	if c := bytes.IndexByte(line, ':'); c > 0 && headerID(bytes.TrimRight(line[:c], " \t")) == ContentLength {
		m.contentLength(bytes.TrimSpace(line[c+1:]))
	}
}

// fail stores the first error, or a fatal one.
func (m *Message) fail(e *Error) {
	if m.Err == nil || e.Fatal && !m.Err.Fatal {
		m.Err = e
	}
}

// unfold joins folded header lines in place. A line end before a space becomes spaces (RFC 3261 section 7.3.1), so
// lengths and offsets do not change.
func unfold(head []byte) {
	for i := 0; ; {
		j := bytes.IndexByte(head[i:], '\n')
		if j < 0 {
			return
		}
		i += j + 1
		if i < len(head) && (head[i] == ' ' || head[i] == '\t') && i >= 2 && head[i-2] == '\r' {
			head[i-2], head[i-1] = ' ', ' '
		}
	}
}

func cutLine(b []byte) (line, rest []byte) {
	i := bytes.IndexByte(b, '\n')
	if i < 0 {
		return b, nil
	}
	line, rest = b[:i], b[i+1:]
	if i > 0 && line[i-1] == '\r' {
		line = line[:i-1]
	}
	return line, rest
}

var sip2 = []byte("SIP/2.0")

func (m *Message) startLine(line []byte) {
	if len(line) > MaxLine {
		m.fail(overLimit(malformed("Start Line Too Long")))
		return
	}
	a, rest, ok := bytes.Cut(line, []byte{' '})
	if ok && len(a) == len(sip2) && bytes.EqualFold(a[:4], sip2[:4]) { // a status line
		code, _, _ := bytes.Cut(rest, []byte{' '})
		n, ok := number(code, 699)
		if len(code) != 3 || !ok || n < 100 || !bytes.EqualFold(a, sip2) {
			m.Status = 1 // treat it as a response: a malformed response is dropped and never answered
			m.fail(malformed("Malformed Status Line"))
			return
		}
		m.Status = int(n)
		return
	}
	uri, version, ok2 := bytes.Cut(rest, []byte{' '})
	if !ok || !ok2 || !isToken(a) || len(uri) == 0 || len(version) < 5 || !bytes.EqualFold(version[:4], sip2[:4]) ||
		bytes.IndexByte(version, ' ') >= 0 || uri[0] == '<' || hasControl(line) {
		m.Method = token(a)
		m.fail(malformed("Malformed Request Line"))
		return
	}
	m.Method, m.URI = a, uri
	if !bytes.EqualFold(version, sip2) {
		m.fail(&Error{Status: 505, Reason: "Version Not Supported"})
	}
}

// token returns b if it is a token, for error answers with a method name.
func token(b []byte) []byte {
	if isToken(b) {
		return b
	}
	return nil
}

func (m *Message) headerLine(line []byte) HeaderID {
	switch {
	case len(line) <= MaxLine:
	case len(line) <= m.ticket && m.beyond == 0 && hasCredentials(line):
		m.beyond = len(line)
	case m.signedIn && m.Is("INVITE") && hasFirstText(line):
		m.firstText += len(line)
	default:
		m.fail(overLimit(malformed("Header Line Too Long")))
		line = line[:MaxLine]
	}
	if hasControl(line) {
		m.fail(malformed("Control Character in Header"))
	}
	c := bytes.IndexByte(line, ':')
	if c <= 0 {
		m.fail(malformed("Malformed Header Line"))
		return Other
	}
	name := bytes.TrimRight(line[:c], " \t")
	if !isToken(name) {
		m.fail(malformed("Malformed Header Name"))
		return Other
	}
	h := Header{ID: headerID(name), Line: line, Value: bytes.TrimSpace(line[c+1:])}
	if single[h.ID] && m.last[h.ID] != 0 {
		m.fail(malformed("Repeated Header"))
		return h.ID // keep the first one for the answer
	}
	m.Headers = append(m.Headers, h)
	m.last[h.ID] = int16(len(m.Headers))
	switch h.ID {
	case ContentLength:
		m.contentLength(h.Value)
	case CSeq:
		m.cseq(h.Value)
	case MaxForwards:
		if _, ok := number(h.Value, 255); !ok {
			m.fail(malformed("Malformed Max-Forwards"))
		}
	}
	return h.ID
}

func hasCredentials(line []byte) bool {
	name, _, _ := bytes.Cut(line, []byte{':'})
	id := headerID(bytes.TrimRight(name, " \t"))
	return id == Authorization || id == ProxyAuthorization
}

// hasFirstText reports whether a header line is one in which an INVITE carries an instant message.
func hasFirstText(line []byte) bool {
	name, _, _ := bytes.Cut(line, []byte{':'})
	name = bytes.TrimRight(name, " \t")
	return bytes.EqualFold(name, []byte("ms-text-format")) || bytes.EqualFold(name, []byte("ms-im-format"))
}

// maxSkipped is the size of the largest body that a shared connection passes over.
const maxSkipped = 1 << 30

// contentLength reads a Content-Length value. If a second one differs, the end of the message is ambiguous, which
// could be used for request smuggling. So the connection must be closed.
func (m *Message) contentLength(v []byte) {
	n, ok := number(v, 1<<40)
	switch {
	case !ok:
		m.fail(fatal(400, "Malformed Content-Length"))
	case m.ContentLen >= 0 && m.ContentLen != int(n):
		m.fail(fatal(400, "Conflicting Content-Length"))
	case n > maxSkipped:
		m.fail(overLimit(fatal(413, "Message Too Large")))
	default:
		m.ContentLen = int(n)
	}
}

func (m *Message) cseq(v []byte) {
	i := 0
	for i < len(v) && v[i] >= '0' && v[i] <= '9' {
		i++
	}
	n, ok := number(v[:i], 1<<31-1) // RFC 3261 section 8.1.1.5
	method := bytes.TrimLeft(v[i:], " \t")
	if !ok || len(method) == len(v[i:]) || !isToken(method) {
		m.fail(malformed("Malformed CSeq"))
		return
	}
	m.Seq, m.SeqMethod = uint32(n), method
}

// mandatory checks the headers that every message must have (RFC 3261 section 8.1.1).
func (m *Message) mandatory() {
	for _, id := range [...]HeaderID{Via, From, To, CallID, CSeq} {
		if m.last[id] == 0 {
			m.fail(malformed("Missing " + names[id]))
		} else if len(m.Get(id)) == 0 {
			m.fail(malformed("Empty " + names[id]))
		}
	}
	for _, id := range [...]HeaderID{From, To} {
		if v := m.Get(id); len(v) > 0 && v[0] != '<' && !goodName(v) {
			m.fail(malformed("Malformed " + names[id]))
		}
	}
	if m.Status == 0 && len(m.Method) > 0 && len(m.SeqMethod) > 0 && !bytes.Equal(m.Method, m.SeqMethod) {
		m.fail(malformed("CSeq Method Differs")) // RFC 4475 section 3.1.2.17
	}
}

var names = [headerIDs]string{Via: "Via", From: "From", To: "To", CallID: "Call-ID", CSeq: "CSeq"}

// number parses decimal digits up to max.
func number(b []byte, max uint64) (uint64, bool) {
	if len(b) == 0 || len(b) > 19 {
		return 0, false
	}
	var n uint64
	for _, c := range b {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = n*10 + uint64(c-'0')
	}
	return n, n <= max
}

// Number parses the value of a numeric header without its parameters.
func Number(v []byte, max uint64) (uint64, bool) {
	if i := bytes.IndexByte(v, ';'); i >= 0 {
		v = v[:i]
	}
	return number(bytes.TrimSpace(v), max)
}

func hasControl(b []byte) bool {
	for _, c := range b {
		if c < ' ' && c != '\t' || c == 0x7f {
			return true
		}
	}
	return false
}

// tokenChar marks the characters of a token (RFC 3261 section 25.1).
var tokenChar = func() (t [256]bool) {
	for c := '0'; c <= '9'; c++ {
		t[c] = true
	}
	for c := 'a'; c <= 'z'; c++ {
		t[c], t[c-'a'+'A'] = true, true
	}
	for _, c := range "-.!%*_+`'~" {
		t[c] = true
	}
	return t
}()

func isToken(b []byte) bool {
	for _, c := range b {
		if !tokenChar[c] {
			return false
		}
	}
	return len(b) > 0
}
