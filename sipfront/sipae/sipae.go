// Package sipae signs and verifies SIP messages as Microsoft's clients and pidgin-sipe do after a sign-in with NTLM or
// Kerberos: [MS-SIPAE], versions 3 and 4. The packages ntlm and kerberos do the authentication itself.
package sipae

import (
	"bytes"
	"encoding/hex"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"parley/internal/base/panics"
	"parley/sipfront/authheader"
	"parley/sipfront/flow"
)

// Realm is the realm that Microsoft's clients expect ([MS-SIPAE] section 4).
const Realm = "SIP Communications Service"

// Credentials are the parameters of an Authorization header. The slices alias the message.
type Credentials struct {
	Scheme                     []byte
	Target, Opaque             []byte
	GSSAPI                     []byte // gssapi-data, in base64
	Handshake                  bool   // there is a gssapi-data parameter, possibly empty
	Version                    int    // 0: not given
	realm, rand, num, response []byte
}

// Parse parses the Authorization header with one of the schemes and our realm. ok is false if there is none.
func Parse(m *flow.Message, schemes ...string) (c Credentials, ok bool) {
	for i := range m.Headers {
		if id := m.Headers[i].ID; id != flow.Authorization && id != flow.ProxyAuthorization {
			continue
		}
		scheme, params := authheader.Cut(m.Headers[i].Value)
		for _, s := range schemes {
			if strings.EqualFold(s, string(scheme)) {
				if c.read(scheme, params); string(c.realm) == Realm {
					return c, true
				}
			}
		}
	}
	return Credentials{}, false
}

func (c *Credentials) read(scheme, params []byte) {
	*c = Credentials{Scheme: scheme}
	for {
		var name, value []byte
		if name, value, params = authheader.Next(params); len(name) == 0 {
			return
		}
		switch string(name) { // all known clients write them in lower case
		case "realm":
			c.realm = value
		case "targetname":
			c.Target = value
		case "opaque":
			c.Opaque = value
		case "gssapi-data":
			c.GSSAPI, c.Handshake = value, true
		case "version":
			c.Version, _ = strconv.Atoi(string(value))
		case "crand":
			c.rand = value
		case "cnum":
			c.num = value
		case "response":
			c.response = value
		}
	}
}

// Challenge returns the header line that offers a scheme, or continues a sign-in with it. more has further
// parameters, such as opaque and gssapi-data.
func Challenge(scheme, target, more string) string {
	return "WWW-Authenticate: " + scheme + ` realm="` + Realm + `", targetname="` + target + `", ` + more + "version=4\r\n"
}

// MIC creates and checks the integrity code of a text. Several goroutines may use it at the same time.
type MIC interface {
	Append(dst, text []byte) []byte
	Check(text, mic []byte) bool
}

// Association is the result of a sign-in: the keys with which client and server sign their messages.
type Association struct {
	scheme, target, opaque string
	mic                    MIC
	sent                   atomic.Uint32

	mu  panics.Mutex
	top uint32 // highest number that was received
	got uint64 // bit i: number top-i was received
}

// New returns an association. Its texts must be valid in a quoted string.
func New(scheme, target, opaque string, mic MIC) *Association {
	return &Association{scheme: scheme, target: target, opaque: opaque, mic: mic}
}

var buffers = sync.Pool{New: func() any { b := make([]byte, 0, 1024); return &b }}

const hexDigits = "0123456789abcdef"

// Sign implements flow.Signer.
func (a *Association) Sign(dst []byte, p *flow.Parts) []byte {
	var random, number [10]byte
	r := rand.Uint32() // makes signatures different; it need not be secret
	for i := range 8 {
		random[i] = hexDigits[r>>(4*i)&15]
	}
	num := strconv.AppendUint(number[:0], uint64(a.sent.Add(1)), 10)
	buf := buffers.Get().(*[]byte)
	defer buffers.Put(buf)
	text := a.appendText((*buf)[:0], random[:8], num, []byte(a.target), p)
	end := len(text)
	all := a.mic.Append(text, text)
	*buf = all
	dst = append(append(append(dst, "Authentication-Info: "...), a.scheme...), ` rspauth="`...)
	dst = hex.AppendEncode(dst, all[end:])
	dst = append(append(dst, `", srand="`...), random[:8]...)
	dst = append(append(dst, `", snum="`...), num...)
	dst = append(append(dst, `", opaque="`...), a.opaque...)
	dst = append(append(dst, `", qop="auth", targetname="`...), a.target...)
	return append(dst, `", realm="`+Realm+"\"\r\n"...)
}

// appendText appends the signed text: each item in angle brackets, empty if the message does not have it.
func (a *Association) appendText(b, random, num, target []byte, p *flow.Parts) []byte {
	var seq, status [10]byte
	item := func(v []byte) { b = append(append(append(b, '<'), v...), '>') }
	b = append(append(append(b, '<'), a.scheme...), '>')
	item(random)
	item(num)
	b = append(b, "<"+Realm+">"...)
	item(target)
	item(p.CallID)
	item(strconv.AppendUint(seq[:0], uint64(p.Seq), 10))
	for _, v := range [...][]byte{p.Method, p.FromURI, p.FromTag, p.ToURI, p.ToTag, p.Identity, p.Tel, p.Expires} {
		item(v)
	}
	if p.Status != 0 {
		item(strconv.AppendInt(status[:0], int64(p.Status), 10))
	}
	return b
}

// Verify reports whether the client has signed the message and it is not a repetition.
func (a *Association) Verify(m *flow.Message) bool {
	c, ok := Parse(m, a.scheme)
	return ok && a.VerifyWith(m, &c)
}

// VerifyWith is Verify with credentials that were already parsed.
func (a *Association) VerifyWith(m *flow.Message, c *Credentials) bool {
	num, ok := flow.Number(c.num, 1<<32-1)
	if !ok || string(c.Opaque) != a.opaque && len(c.Opaque) > 0 || len(c.response) > 256 {
		return false
	}
	buf := buffers.Get().(*[]byte)
	defer buffers.Put(buf)
	p := m.Parts()
	text := a.appendText((*buf)[:0], c.rand, c.num, c.Target, &p)
	end := len(text)
	all, err := hex.AppendDecode(text, c.response)
	*buf = all
	return err == nil && a.mic.Check(text, all[end:]) && a.first(uint32(num))
}

// window is how far the numbers of messages may be out of order. One connection keeps the order, but a client may
// sign messages on several threads and send them in another order.
const window = 64

// first records a number and reports whether it is new.
func (a *Association) first(n uint32) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case n > a.top:
		a.got = a.got<<min(n-a.top, window) | 1
		a.top = n
		return true
	case a.top-n >= window || a.got&(1<<(a.top-n)) != 0:
		return false
	}
	a.got |= 1 << (a.top - n)
	return true
}

// Is reports whether credentials belong to this association.
func (a *Association) Is(c *Credentials) bool {
	return bytes.EqualFold(c.Scheme, []byte(a.scheme)) && string(c.Opaque) == a.opaque
}
