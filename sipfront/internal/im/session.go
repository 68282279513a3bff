package im

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
)

// Microsoft's clients and pidgin-sipe exchange instant messages in a session: a dialog whose INVITE offers the media
// "message". Our tag shows that a request is for such a session, and its To says with whom. So each node accepts the
// messages of a session, also after the node that opened it was lost. Sessions are only stored to send in them.

const (
	sessionTag  = "im-" // begins our tag
	maxSessions = 100   // that are stored for one device
	// maxFirstText is the longest text that an INVITE carries, in bytes. A longer one follows as a MESSAGE.
	maxFirstText = 600
)

type session struct{ leg }

// NewSessionTag returns our tag for a new session.
func NewSessionTag() string { return sessionTag + token() }

// InSession reports whether a request belongs to an instant messaging session.
func InSession(m *flow.Message) bool {
	return bytes.HasPrefix(flow.Param(m.Get(flow.To), "tag"), []byte(sessionTag))
}

// contactOf returns the URI in Contact, or "" if it cannot be the target of a request.
func contactOf(m *flow.Message) string {
	if uri := string(flow.Addr(m.Get(flow.Contact))); plainURI(uri) {
		return uri
	}
	return ""
}

// plainURI reports whether a URI can be used in a request line, and in angle brackets.
func plainURI(uri string) bool {
	special := func(r rune) bool { return r <= ' ' || r == 0x7f || r == '<' || r == '>' }
	return uri != "" && len(uri) <= chat.MaxPrincipalBytes && !strings.ContainsFunc(uri, special)
}

// Invited prepares the session with an address that a device's INVITE opens. Call the result after the 200.
func (d *Device) Invited(m *flow.Message, with event.Principal, tag string) (established func()) {
	s := &session{leg{callID: string(m.Get(flow.CallID)), local: string(m.Get(flow.To)) + ";tag=" + tag,
		remote: string(m.Get(flow.From)), target: contactOf(m), routes: strings.Join(m.Values(flow.RecordRoute), ", ")}}
	return func() { d.keepSession(with, s) }
}

func (d *Device) keepSession(with event.Principal, s *session) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if s.target == "" || strings.HasSuffix(s.target, ";gruu") { // no proxy can find a GRUU that this node has made
		s.target, s.routes = d.binding.Contact, cmp.Or(s.routes, d.binding.Path)
	}
	if d.sessions == nil {
		d.sessions = map[event.Principal]*session{}
	}
	for other := range d.sessions {
		if len(d.sessions) < maxSessions {
			break
		}
		delete(d.sessions, other) // the next message opens a new one
	}
	d.sessions[with] = s
}

// EndSession forgets the session with a Call-ID. d may be nil.
func (d *Device) EndSession(callID string) {
	if d == nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.sessions, func(_ event.Principal, s *session) bool { return s.callID == callID })
}

// sayInSession sends a text in the session with its sender, and opens one if there is none.
func (d *Device) sayInSession(ctx context.Context, from sender, text string, b *Binding) error {
	d.mu.Lock()
	s := d.sessions[from.address]
	d.mu.Unlock()
	if s != nil {
		if err := d.sendInSession(ctx, s, text); !errors.Is(err, refused(481)) {
			return err
		}
	}
	s, tookText, err := d.invite(ctx, from, text, b)
	if err != nil || tookText {
		return err
	}
	return d.sendInSession(ctx, s, text)
}

func (d *Device) sendInSession(ctx context.Context, s *session, text string) error {
	s.seq++
	_, err := d.exchange(ctx, &s.leg, message(text))
	if errors.Is(err, refused(481)) { // RFC 3261 section 12.2.1.2
		d.EndSession(s.callID)
	}
	return err
}

// textOffer is the offer of an instant messaging session. The messages take the way of the signalling, so its address
// is not used.
const textOffer = "v=0\r\no=- 0 0 IN IP4 0.0.0.0\r\ns=session\r\nc=IN IP4 0.0.0.0\r\nt=0 0\r\n" +
	"m=message 5060 sip null\r\na=accept-types:text/plain\r\n"

// invitation returns the INVITE that opens a session. withText says that it carries the text.
func invitation(from sender, text string, b *Binding) (r *request, withText bool) {
	r = &request{method: "INVITE", contentType: "application/sdp", body: textOffer,
		headers: cmp.Or(b.Own, "Contact: <"+string(from.address)+">\r\n")}
	withText = len(text) <= maxFirstText
	if withText {
		r.headers += textFormat(text)
	}
	return r, withText
}

// invite opens a session. tookText says that the device has shown the text, so that no MESSAGE must repeat it.
func (d *Device) invite(ctx context.Context, from sender, text string, b *Binding) (*session, bool, error) {
	s := &session{d.newLeg(from, NewSessionTag(), b)}
	r, withText := invitation(from, text, b)
	answer, err := d.exchange(ctx, &s.leg, r)
	if answer.status == 0 {
		d.write(&s.leg, &request{method: "CANCEL", branch: r.branch})
		return nil, false, err
	}
	s.remote = answer.to
	if err != nil { // this ACK belongs to the transaction (RFC 3261 section 17.1.1.3)
		d.write(&s.leg, &request{method: "ACK", branch: r.branch})
		return nil, false, err
	}
	slices.Reverse(answer.recordRoute)
	s.target, s.routes = answer.contact, strings.Join(answer.recordRoute, ", ")
	d.keepSession(from.address, s)
	d.write(&s.leg, &request{method: "ACK", branch: token()})
	return s, withText && answer.tookText, nil
}
