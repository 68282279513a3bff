package node

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/node/views"
	"parley/app/internal/pki"
	"parley/internal/base/jobs"
	"parley/internal/front/access/logins"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront"
	"parley/sipfront/flow"
	"parley/sipfront/kerberos"
	"parley/webfront/browser"
	"parley/webfront/browser/view"
	"parley/webfront/page"
)

// applied tells the fronts what has changed.
func (n *Node) applied(run []event.Envelope, before, after *chat.State) {
	defer n.tracer.Apply(run)()
	n.lastHour.Applied(run)
	if f := n.front.Load(); f != nil {
		f.Applied(run, before, after)
	}
	if f := n.newestBrowser.Load(); f != nil {
		f.Applied(run, before, after)
	}
}

func (n *Node) openFront() error {
	sipProxies, err := n.cfg.SIP.ProxyNetworks()
	if err != nil {
		return fmt.Errorf("sip.proxies: %w", err)
	}
	c := sipfront.Config{
		SIPProxies: sipProxies, Panics: n.panics, CheckLeaver: n.checkLeaver,
		Node: n.id, Logger: n.logger, MD5: n.cfg.SIP.DigestMD5, Vault: n.vault, Guard: &n.guard, SignIns: n.signIns, Admission: n.admission,
		Authentication: n.cfg.SIP.Authentication, Host: n.fqdn(), SessionExpires: n.cfg.SIP.SessionExpires, RegisterExpires: n.cfg.SIP.RegisterExpires, RoomPages: n.roomPages(),
	}
	if k := n.cfg.SIP.KerberosKeytab; k != "" {
		var err error
		if c.Tickets, err = kerberos.Load(k, c.Host); err != nil {
			return fmt.Errorf("sip.kerberos_keytab: %w", err)
		}
		n.sipKeytab.Store(c.Tickets)
	}
	if n.provider != nil {
		c.CheckSignOn, c.SignOnEnd = n.checkSignOn, n.signOnEnd
	}
	setSIPLimits(&c, &n.cfg)
	c.Certificate = n.identity.PeerClient("").GetClientCertificate
	for _, e := range n.cfg.SIP.FrontEnds {
		c.FrontEnds = append(c.FrontEnds, sipfront.FrontEnd{Name: e.Name, Address: e.Address, Asserts: e.Asserts,
			TrustFrom: e.TrustFrom, Servers: e.Networks(),
			Roots: func() (*x509.CertPool, error) { return pki.LoadPool(e.CAFile) }})
	}
	for _, p := range n.cfg.OtherPools {
		if p.PoolURI != "" {
			c.OtherPools = append(c.OtherPools, p.PoolURI)
		}
	}
	open := n.cfg.SIP.LoopbackWithoutChallenge
	if a := n.cfg.Listen.SIP; a != "" {
		c.Listeners = append(c.Listeners, sipfront.Listener{Network: "tcp", Addr: a, Setting: "listen.sip",
			Proxies: n.proxies.Port("sip"), AllowUnchallenged: open},
			sipfront.Listener{Network: "udp", Addr: a, Setting: "listen.sip", AllowUnchallenged: open})
	}
	if a := n.cfg.Listen.SIPS; a != "" {
		c.Listeners = append(c.Listeners, sipfront.Listener{Network: "tls", Addr: a, Setting: "listen.sips",
			Proxies: n.proxies.Port("sips"), TLS: n.identity.Server(), AllowUnchallenged: open})
	}
	for i, l := range c.Listeners {
		if !config.IsLoopback(l.Addr) {
			c.Listeners[i].Host = n.cfg.Host
		}
	}
	f, err := sipfront.New(c, n.backend())
	if err != nil {
		return portInUse(err)
	}
	for i, a := range f.Addrs() {
		switch c.Listeners[i].Network {
		case "tcp":
			n.sip = a.String()
		case "tls":
			n.sips = a.String()
		}
	}
	n.front.Store(f)
	n.registry.MustRegister(f.Collectors()...)
	n.vital(func(ctx context.Context) error {
		if err := f.Serve(ctx); err != nil {
			return fmt.Errorf("serve SIP clients: %w", err)
		}
		return nil
	})
	return nil
}

// setSIPLimits copies the limits for SIP clients from a node's configuration.
func setSIPLimits(c *sipfront.Config, from *config.Config) {
	sip := &from.SIP
	c.Limits = flow.Limits{Conns: sip.MaxConnections, UnknownPerHost: sip.MaxConnectionsPerSource,
		LimitLoopback: !from.Limits.ExemptLoopback, Surplus: 256}
	c.UserRate, c.UserBurst = float64(sip.RequestsPerSecond), float64(sip.RequestBurst)
	c.FlowRate, c.FlowBurst = float64(sip.AnonymousRequestsPerSecond), float64(sip.AnonymousRequestBurst)
	c.DeliveriesPerSec = float64(sip.DeliveriesPerSecond)
}

// fqdn returns the full name of this node's machine, for which clients get Kerberos tickets.
func (n *Node) fqdn() string {
	if _, err := netip.ParseAddr(n.cfg.Host); err != nil && strings.Contains(n.cfg.Host, ".") {
		return n.cfg.Host
	}
	return string(n.id) + "." + n.cfg.Domain
}

var _ view.MentionFinder = webBackend{}

// openBrowser lets browsers in.
func (n *Node) openBrowser(tickets func([]byte) (*logins.Ticket, error)) {
	f := browser.New(browser.Config{Node: n.id, Tickets: tickets, Pool: webBackend{n.backend()}, Guard: &n.guard, SignIns: n.signIns, Admission: n.admission, Vault: n.vault, Logger: n.logger,
		Unchallenged: n.cfg.SIP.LoopbackWithoutChallenge, Files: n.files, Spans: n.views.Mentions.Rows.Spans,
		Provider: n.provider, CreateAccounts: n.cfg.OIDC.CreateAccounts, Metrics: n.browserMetrics, DigestMD5: n.cfg.SIP.DigestMD5,
		Attempts: &n.attempts, OtherAttempts: n.members.Attempts(n.nodes), Now: n.raft.Now, Trial: n.jobs.Trial,
		Mail: n.webMail(), Picture: n.profilePicture, Console: n.consolePath(), ClientVersion: page.Version(),
		Reviews: n.views.ReviewQueue, AboutUnlogged: n.views.AboutUnlogged, CheckLeaver: n.checkLeaver,
		Policies: &n.agent.Policies, ReadFile: n.fileReader.Read, Log: n.log,
		SignInLifetime: n.cfg.SignInLifetime, Leads: n.agent.IsLeader, Previous: n.newestBrowser.Load(),
		Leader: n.webLeader, Unreachable: n.cfg.Listen.HTTPS == "", NoSIP: n.members.AllLackSIP,
		Peers: n.webPeers, CutOff: n.cutOff, PublicURL: n.cfg.PageURL(), Organisation: n.cfg.Organisation, OtherPools: n.otherPages(), Push: n.webPush()})
	n.newestBrowser.Store(f)
	n.browser.Store(f)
}

// webJobs returns the jobs of the web front. They also serve the fronts that are opened after a drain.
func (n *Node) webJobs() []jobs.Job {
	f := n.newestBrowser.Load()
	if f == nil { // the node was stopped while it started
		return nil
	}
	return f.Jobs()
}

// webTickets returns browser.Config.Tickets.
func (n *Node) webTickets() (func([]byte) (*logins.Ticket, error), error) {
	if n.cfg.NegotiateKeytab == "" {
		return nil, nil
	}
	acceptor, err := kerberos.LoadHTTP(n.cfg.NegotiateKeytab)
	if err != nil {
		return nil, fmt.Errorf("negotiate_keytab: %w", err)
	}
	n.webKeytab.Store(acceptor)
	return func(token []byte) (*logins.Ticket, error) {
		switch u, err := acceptor.Negotiate(token, time.Now()); {
		case err == nil:
			return &logins.Ticket{Names: u.Names, SID: u.SID, Authenticated: u.Authenticated, TokenID: u.TokenID}, nil
		case errors.Is(err, kerberos.ErrKeytab):
			n.logger.Error("a browser's Kerberos ticket cannot be decrypted; check that negotiate_keytab is for the page's name and its account's current password",
				slog.String("error", err.Error()))
			return nil, kerberos.ErrKeytab
		case errors.Is(err, kerberos.ErrMalformed):
			return nil, nil
		default:
			return nil, err
		}
	}, nil
}

func (n *Node) webPeers() (out []browser.Peer) {
	for _, m := range n.members.Others() {
		out = append(out, browser.Peer{ID: m.ID, HTTPS: m.HTTPS, Via: n.nodes.Client(m.ID).Transport})
	}
	return out
}

// otherPages returns the other pools that have a chat page.
func (n *Node) otherPages() (out []browser.OtherPool) {
	for _, p := range n.cfg.OtherPools {
		if p.PublicURL != "" {
			out = append(out, browser.OtherPool{Name: p.Name, URL: p.PublicURL})
		}
	}
	return out
}

// backend gives the SIP front access to the node.
type backend struct {
	*Node
	*views.Views
}

func (n *Node) backend() backend { return backend{n, n.views} }

// Available reports whether requests can succeed. It is false if there has been no leader for longer than sip.leader_wait.
func (b backend) Available() bool { return !b.leaderless(b.cfg.SIP.LeaderWait) }

// cutOffAfter outlasts the elections of a pool that is too busy. If all its nodes sent their browsers away then, it would get busier.
const cutOffAfter = 15 * time.Second

// cutOff reports whether other nodes would probably serve browsers better.
func (n *Node) cutOff() bool { return n.leaderless(max(cutOffAfter, n.cfg.SIP.LeaderWait)) }

var _ sipfront.Isolation = backend{}

// CutOff reports whether SIP clients should go to other nodes. They stay if no node can serve them, because a new
// sign-in is costly.
func (b backend) CutOff() bool { return b.cutOff() && b.raft.MayServeElsewhere() }

// leaderless reports whether the node has reached no leader for some time.
func (n *Node) leaderless(d time.Duration) bool {
	from := n.noLeaderFrom.Load()
	return from != 0 && time.Since(time.Unix(0, from)) >= d
}

// webBackend is the node as browsers see it.
type webBackend struct{ backend }
