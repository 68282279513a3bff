package flow

import (
	"bytes"
	"sync"
)

// Signer signs the messages of a connection, for clients that require it. Several goroutines may use it at the same time.
type Signer interface {
	// Sign appends the header line that signs a message with these parts.
	Sign(dst []byte, p *Parts) []byte
}

// Parts are the signed parts of a message ([MS-SIPAE] sections 3.2.5.2 and 3.3.5.3), as they are in the message.
// Missing parts are nil.
type Parts struct {
	Status          int // 0: a request
	Seq             uint32
	Method          []byte // method in CSeq
	CallID, Expires []byte
	FromURI, ToURI  []byte
	FromTag, ToTag  []byte
	Identity, Tel   []byte // the SIP and the tel URI of P-Asserted-Identity, or otherwise of P-Preferred-Identity
}

// Parts returns the signed parts of the message.
func (m *Message) Parts() Parts {
	from, to := m.Get(From), m.Get(To)
	p := Parts{Status: m.Status, Seq: m.Seq, Method: m.SeqMethod, CallID: m.Get(CallID), Expires: m.Get(Expires),
		FromURI: Addr(from), FromTag: Param(from, "tag"), ToURI: Addr(to), ToTag: Param(to, "tag")}
	id := PAssertedIdentity
	if !m.Has(id) {
		id = PPreferredIdentity
	}
	if m.Has(id) {
		for i := range m.Headers {
			if m.Headers[i].ID == id {
				p.identities(m.Headers[i].Value)
			}
		}
	}
	return p
}

// identities reads the URIs of a list of addresses. The first one of each scheme counts.
func (p *Parts) identities(v []byte) {
	for len(v) > 0 {
		uri := Addr(v)
		switch {
		case p.Tel == nil && len(uri) > 4 && equalFold(uri[:4], "tel:"):
			p.Tel = uri
		case p.Identity == nil && len(uri) > 4 && equalFold(uri[:3], "sip"):
			p.Identity = uri
		}
		end := addrEnd(v)
		if end < 0 {
			return
		}
		i := bytes.IndexByte(v[end:], ',')
		if i < 0 {
			return
		}
		v = v[end+i+1:]
	}
}

var scanned = sync.Pool{New: func() any { return new(Message) }}

// Signed returns complete messages with the signatures of s. Challenges get none. Other data is not changed, and
// neither is b. If s is nil, it returns b.
func Signed(b []byte, s Signer) []byte {
	if s == nil {
		return b
	}
	m := scanned.Get().(*Message)
	defer scanned.Put(m)
	out := make([]byte, 0, len(b)+384)
	for len(b) > 0 {
		n := m.ScanFirst(b)
		if n == 0 {
			break
		}
		if m.Status == 401 || m.Status == 407 {
			out = append(out, b[:n]...)
		} else {
			p := m.Parts()
			head := n - len(m.Body) - 2
			out = s.Sign(append(out, b[:head]...), &p)
			out = append(out, b[head:n]...)
		}
		b = b[n:]
	}
	m.forget()
	return append(out, b...)
}

// forget releases the buffer of the message.
func (m *Message) forget() {
	clear(m.Headers)
	*m = Message{Headers: m.Headers[:0]}
}

// SignWith makes the requests of d signed by what signer returns when they are sent, unless that is nil. It must be
// called before the first request.
func (d *Dest) SignWith(signer func() Signer) { d.signer = signer }

// sign appends the signature of a request of d.
func (d *Dest) sign(s Signer, b, method []byte, seq uint32) []byte {
	if d.parts == nil {
		var m Message
		m.scanHead(d.middle)
		p := m.Parts()
		d.parts = &p
	}
	p := d.parts
	if p.Seq, p.Method = seq, method; d.series != "" {
		p.CallID = []byte(d.ownCallID(seq))
	}
	return s.Sign(b, p)
}
