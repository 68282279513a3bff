package sipfront

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
)

// FrontEnd is a SIP server of the organisation through which clients reach the pool. It is known by its certificate. So its
// dialogs outlive its connections, and it is believed when it says where a request is from.
type FrontEnd struct {
	Name    string                         // in its certificate
	Roots   func() (*x509.CertPool, error) // the authorities of its certificate; called for each connection
	Address string                         // host:port at which it accepts TLS; empty: it is never called
	Asserts []string                       // domains for whose users it may vouch

	TrustFrom bool           // without P-Asserted-Identity it vouches for the user in From
	Servers   []netip.Prefix // its machines, which may pass a request to each other before one passes it to this node
}

// named reports whether a certificate has the front end's name: as a SIP URI or, if it has none, as a DNS name. A wildcard
// names nobody (RFC 5922 sections 7.1 and 7.2).
func (e *FrontEnd) named(leaf *x509.Certificate) bool {
	var names []string
	for _, u := range leaf.URIs {
		if host, _, _ := strings.Cut(u.Opaque, ";"); u.Scheme == "sip" && !strings.Contains(host, "@") {
			names = append(names, host)
		}
	}
	if names == nil {
		names = leaf.DNSNames
	}
	return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, e.Name) })
}

// verify checks that a chain is the front end's. One certificate serves a SIP server in both directions.
func (e *FrontEnd) verify(chain []*x509.Certificate) (err error) {
	if len(chain) == 0 || !e.named(chain[0]) {
		return fmt.Errorf("the certificate is not for %s", e.Name)
	}
	o := x509.VerifyOptions{Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth}}
	if o.Roots, err = e.Roots(); err != nil {
		return err
	}
	for _, c := range chain[1:] {
		o.Intermediates.AddCert(c)
	}
	_, err = chain[0].Verify(o)
	return err
}

// link is one machine of a front end. All its connections are one flow.
type link struct {
	*FrontEnd
	name     string // of the trunk
	listener *listener
	calling  atomic.Bool
}

// linkOf returns the front end that has opened a connection, or nil.
func (f *Front) linkOf(c *flow.Conn, l *listener) *link {
	chain := c.Certificates()
	if len(f.cfg.FrontEnds) == 0 || len(chain) == 0 {
		return nil
	}
	err := errors.New("the certificate has no name of sip.front_ends")
	for i := range f.cfg.FrontEnds {
		if e := &f.cfg.FrontEnds[i]; e.named(chain[0]) {
			if err = e.verify(chain); err == nil {
				return &link{FrontEnd: e, name: e.Name + " " + hostOf(c.Remote().String()), listener: l}
			}
		}
	}
	f.warnAboutPeer(&f.warnings.certificate, "a SIP peer with a certificate is not taken for a front end",
		c.Remote().String(), err.Error())
	return nil
}

// join makes a connection of a front end a part of its flow.
func (f *Front) join(c *flow.Conn, k *link) {
	_, most := f.flows.Usage()
	f.flows.Join(c, k.name, func(trunk *flow.Conn) {
		first := f.newClient(trunk, k.listener)
		first.crowd.Store(&crowd{clients: map[event.Principal][]*client{}, room: crowdSweep, most: max(most, maxCrowd), link: k})
		trunk.App = first
		trunk.Watch(f.report.Tracer)
	})
}

// link returns the front end through which the client has come, or nil.
func (c *client) link() *link {
	if w := c.crowd.Load(); w != nil {
		return w.link
	}
	return nil
}

// sweepLinks calls the front ends that have dialogs and no connection. The flow of one that stays away is closed.
func (f *Front) sweepLinks(now time.Time) {
	for _, trunk := range f.flows.Trunks() {
		since, down := trunk.Down()
		if !down {
			continue
		}
		first := trunk.App.(*client)
		switch k := first.link(); {
		case now.Sub(since) > f.cfg.AnswerTimeout:
			trunk.Close(flow.ClosedByPeer)
		case k.Address != "" && slices.ContainsFunc(first.all(), func(c *client) bool { return len(c.allDialogs()) > 0 }) && !k.calling.Swap(true):
			f.wg.Go(func() { f.call(k) })
		}
	}
}

const callTimeout = 5 * time.Second

// call opens a connection to a front end. It goes only to the configured address, never to one that a message has named.
func (f *Front) call(k *link) {
	defer k.calling.Store(false)
	ctx, cancel := context.WithTimeout(f.ctx, callTimeout)
	defer cancel()
	dialer := tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS12, ServerName: k.Name, GetClientCertificate: f.cfg.Certificate,
		InsecureSkipVerify: true, // the same rule as for its own connections applies instead
		VerifyConnection:   func(s tls.ConnectionState) error { return k.verify(s.PeerCertificates) }}}
	nc, err := dialer.DialContext(ctx, "tcp", k.Address)
	if err != nil {
		f.warnAboutPeer(&f.warnings.call, "a SIP front end has no connection and cannot be called",
			k.Address, err.Error())
		return
	}
	f.flows.Adopt(nc.(*tls.Conn), k)
}

// asserted returns the user for whom a front end vouches in P-Asserted-Identity (RFC 3325, RFC 5876) or, with
// TrustFrom, in From. Otherwise it returns why that header is ignored, unless nobody would expect it to count.
func (c *client) asserted(m *flow.Message) (user event.Principal, ignored string) {
	k := c.link()
	switch {
	case !m.Has(flow.PAssertedIdentity):
		return k.trustedFrom(m)
	case k == nil:
		return "", "its sender has shown no certificate of sip.front_ends"
	}
	var users []event.Principal
	for _, v := range m.Values(flow.PAssertedIdentity) {
		if u := principalOf([]byte(v)); u != "" { // it may have a telephone number too
			users = append(users, u)
		}
	}
	if len(users) != 1 { // of two, one may be the client's own
		return "", "it must have exactly one SIP address"
	}
	return k.vouchedFor(users[0])
}

// trustedFrom is asserted for a request without P-Asserted-Identity. k may be nil.
func (k *link) trustedFrom(m *flow.Message) (user event.Principal, ignored string) {
	if k == nil {
		return "", ""
	}
	from := flow.Addr(m.Get(flow.From))
	user, ignored = k.vouchedFor(userOf(from))
	switch {
	case k.TrustFrom && bytes.Count(from, []byte("@")) > 1: // the front end may have read another domain in it
		return "", "its address has more than one @"
	case k.TrustFrom:
		return user, ignored
	case user != "":
		return "", "the request has no P-Asserted-Identity, and trust_from is not set for " + k.Name
	}
	return "", ""
}

// vouchedFor returns a user if the front end may vouch for that user, or else the reason.
func (k *link) vouchedFor(user event.Principal) (_ event.Principal, ignored string) {
	address := user.Address()
	if at := strings.LastIndexByte(address, '@'); at < 0 || !slices.Contains(k.Asserts, address[at+1:]) {
		return "", "the user's domain is not among the asserts of " + k.Name
	}
	return user, ""
}

// callsService reports whether a request is for the chat service. A proxy may have put the name of a server into the
// Request-URI, so then only To tells.
func (c *client) callsService(st *chat.State, m *flow.Message) bool {
	return c.front.serves(st, flow.Addr(m.Get(flow.To))) &&
		(m.Proxied() || c.link() != nil || c.front.serves(st, m.URI))
}

// withoutPort returns an address without the port of its URI.
func withoutPort(p event.Principal) event.Principal {
	if host := strings.TrimRight(string(p), "0123456789"); strings.Contains(host, "@") && strings.HasSuffix(host, ":") {
		return event.Principal(strings.TrimSuffix(host, ":"))
	}
	return p
}

// claimed returns the user in whose name a request is made: that of From. A front end may register a user for whom it vouches
// under its own address (RFC 3261 section 10.2).
func (c *client) claimed(m *flow.Message) event.Principal {
	if m.Is("REGISTER") {
		if user, _ := c.asserted(m); user != "" && user == principalOf(m.Get(flow.To)) {
			return user
		}
	}
	return principalOf(m.Get(flow.From))
}

// remote returns host:port of a request's sender, and whether it is that of a device behind a front end.
func (c *client) remote(m *flow.Message) (address string, behind bool) {
	if c.link() != nil {
		if a := m.Behind(); a.IsValid() {
			return netip.AddrPortFrom(a, 0).String(), true
		}
	}
	return c.conn.Remote().String(), false
}

// warnAboutPeer logs a warning that peers can cause, as often as limit allows.
func (f *Front) warnAboutPeer(limit *rate.Sometimes, text, peer, reason string) {
	limit.Do(func() { f.log.Warn(text, slog.String(keyPeer, peer), slog.String(keyReason, reason)) })
}
