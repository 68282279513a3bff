package flow

import "bytes"

// frame is the kind of data at the start of the unread bytes.
type frame uint8

const (
	needMore frame = iota // the message is not complete yet
	gotPing               // CRLF CRLF: the keep-alive of RFC 5626 section 4.4.1
	gotNoise              // a line end between messages (RFC 3261 section 7.5), or a part of a refused message
	gotMsg
)

// framer divides a byte stream into messages and keep-alives. The result does not depend on how the network has
// divided the stream, because each decision uses only the bytes up to a fixed point. framer stores what it knows
// about an incomplete message. So a peer that sends single bytes causes only linear work.
type framer struct {
	seen int // bytes of the head that were already searched for its end
	need int // length of the whole message; 0: not known yet
	skip int // bytes of a refused message that have not been passed over yet

	shared   bool // the end of a head that is too long is looked for, so that the stream can go on
	datagram bool // the bytes are one message: without Content-Length the body extends to their end (RFC 3261 section 18.3)
}

// cut examines the unread bytes b and returns what is there and its length. For gotMsg, m is a view of the message,
// and m.Err says what is wrong with it. After a fatal error the stream cannot be divided further.
func (f *framer) cut(b []byte, m *Message) (frame, int) {
	switch {
	case f.need > len(b) || len(b) == 0:
		return needMore, 0
	case f.skip > 0:
		n := min(f.skip, len(b))
		f.skip -= n
		return gotNoise, n
	case len(b) > 1 && b[0] == 22 && b[1] == 3: // a handshake record (RFC 8446 section 5.1)
		return broken(nil, len(b), m, fatal(400, ReasonTLS))
	case f.need == 0 && f.seen == 0 && b[0] == '\r':
		if n := min(len(b), 4); string(b[:n]) == "\r\n\r\n"[:n] {
			if n == 4 {
				return gotPing, 4
			}
			return needMore, 0 // a single line end, or the first half of a ping
		}
		if b[1] == '\n' {
			return gotNoise, 2
		}
	}
	head, end := b, -1
	if f.need > 0 {
		end = f.seen
	} else if i := bytes.Index(b[f.seen:], []byte("\r\n\r\n")); i >= 0 {
		end = f.seen + i + 4
	}
	if end >= 0 {
		head = b[:end]
	}
	most := MaxHead + m.ticket
	if f.shared || m.signedIn && bytes.HasPrefix(b, []byte("INVITE ")) {
		most = MaxMessage
	}
	head = head[:min(len(head), most)]
	// A bare LF is not a line end in SIP (RFC 3261 section 7). Without this check the sender of a message with only
	// LFs would wait for ever and never learn the reason.
	if i := bareLF(head, f.seen); i >= 0 {
		return broken(head[:i+1], len(b), m, fatal(400, "Bare LF in Message Head"))
	}
	switch {
	case len(head) == most && end != most:
		return broken(head, len(b), m, overLimit(fatal(400, "Message Head Too Long")))
	case end < 0:
		f.seen = max(len(b)-3, 0)
		return needMore, 0
	}
	m.scanHead(head)
	switch {
	case m.ContentLen >= 0:
	case f.datagram:
		m.ContentLen = len(b) - end
	default:
		// It is mandatory on streams (RFC 3261 section 20.14). Without a content type there is no body either.
		if m.Has(ContentType) {
			m.fail(fatal(400, "Missing Content-Length"))
		}
		m.ContentLen = 0
	}
	total := end + m.ContentLen
	switch {
	case m.Err != nil && m.Err.Fatal:
		return gotMsg, len(b)
	case end-m.beyond-m.firstText > MaxHead:
		m.Err, m.length = overLimit(fatal(400, "Message Head Too Long")), total
		return gotMsg, len(b)
	case total > MaxMessage:
		m.Err, m.length = overLimit(fatal(413, "Message Too Large")), total
		return gotMsg, len(b)
	case total > len(b):
		f.seen, f.need = end, total
		return needMore, 0
	}
	m.Raw, m.Body = b[:total:total], b[end:total:total]
	*f = framer{datagram: f.datagram, shared: f.shared}
	return gotMsg, total
}

// partial reports whether there is an incomplete message.
func (f *framer) partial() bool { return f.need > 0 || f.seen > 0 || f.skip > 0 }

// broken returns a message for a head with an invalid structure, with the parts that the answer needs as far as they
// can be scanned.
func broken(head []byte, n int, m *Message, e *Error) (frame, int) {
	m.scanHead(head)
	m.Err = e
	return gotMsg, n
}

// bareLF returns the index of the first LF without CR, or -1. The bytes before from were already checked.
func bareLF(b []byte, from int) int {
	for {
		i := bytes.IndexByte(b[from:], '\n')
		if i < 0 {
			return -1
		}
		if i += from; i == 0 || b[i-1] != '\r' {
			return i
		}
		from = i + 1
	}
}
