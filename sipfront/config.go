package sipfront

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/signins"
	"parley/internal/front/admission"
	"parley/internal/front/delivery"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/sipfront/commands"
	"parley/sipfront/flow"
	"parley/sipfront/kerberos"
	"parley/sipfront/signin"
)

// Backend is the interface of the pool that the front needs.
type Backend interface{ commands.Pool }

// Availability may be implemented by a Backend that knows whether the pool has a leader. Without it INVITEs are
// always accepted, and commands fail if there is no leader.
type Availability interface {
	// Available is false if there has been no leader for longer than 3 s.
	Available() bool
}

// Isolation may be implemented by a Backend that knows whether its node is cut off from a pool that works. The front
// then closes its connections and refuses sign-ins, so that clients go to other nodes.
type Isolation interface {
	CutOff() bool
}

// Listener is an address on which the front listens.
type Listener struct {
	Network string       // "tcp", "tls" or "udp"
	Addr    string       // host:port; port 0 takes a free one
	Host    string       // name or address by which proxies reach it; default: the address that they have connected to
	Setting string       // the setting that has Addr, for errors
	TLS     *tls.Config  // for "tls"; the minimum is TLS 1.2, clients normally use 1.3
	Bound   net.Listener // an open listener to use instead of Addr, for tcp and tls
	// Proxies gives the connections of a listener for tcp or tls the addresses of the clients behind a load balancer; may be nil.
	Proxies interface {
		Listener(net.Listener) net.Listener
	}
	// AllowUnchallenged accepts clients without a password. It is only for the sandbox, and refused for an address
	// that is not loopback.
	AllowUnchallenged bool
}

// Config configures the front. Zero values get the defaults named here.
type Config struct {
	Node      event.NodeID
	Listeners []Listener
	Logger    *slog.Logger
	Panics    *panics.Recorder // contains a panic to its connection; nil: it ends the process

	ChatURI        string             // SIP URI that cmd:requri returns; default: the pool's URI
	OtherPools     []string           // SIP URIs of the organisation's other pools, for clients behind a front end
	Realm          string             // of SIP Digest; default: the pool's domain
	Authentication []string           // schemes that are offered to clients, the best first; default: Digest
	Host           string             // full name of this node, the target of sign-ins with signatures; default: the node's name
	Tickets        *kerberos.Acceptor // checks Kerberos tickets; nil: Kerberos is not offered
	Guard          *passwords.Guard   // slows down the guessing of passwords; nil: the front creates its own
	Vault          *passwords.Vault   // decrypts the stored secrets of passwords
	SignIns        *signins.Recorder  // records refused sign-ins and closed connections; nil: nothing does
	Admission      *admission.Queue   // lets posts go first; nil: nothing waits
	MD5            bool               // also accept Digest with MD5, for clients without SHA-256 (RFC 8760 section 2)
	DisplayName    string             // of the service, for cmd:getserverinfo
	RoomPages      string             // URL of the pages where users manage rooms, unless the pool's configuration names others
	Files          commands.Files     // issues tokens for files; nil: there is no file service

	// CheckSignOn has the provider asked about a dormant single sign-on behind a new device's credential; may be nil.
	CheckSignOn func(context.Context, *chat.SignedIn) error
	// SignOnEnd returns when a device's credential loses its last single sign-on, and from when its user should be
	// warned. Both times are 0 if no end is foreseen. nil: nobody is warned.
	SignOnEnd func(*chat.SignedIn) (ends, warnFrom event.Time)

	// SIPProxies are the addresses behind which login throttling counts for each account.
	SIPProxies []netip.Prefix

	FrontEnds   []FrontEnd                                                  // SIP servers that are known by their certificates
	Certificate func(*tls.CertificateRequestInfo) (*tls.Certificate, error) // returns what the node shows when it calls one of them

	RegisterExpires time.Duration // longest registration; default 2 h
	SessionExpires  time.Duration // session timer of dialogs (RFC 4028); default 1800 s, at least 90 s unless for tests
	KeepAlive       time.Duration // keep-alive period asked of clients; default 120 s
	AnswerTimeout   time.Duration // a flow is closed if a request has no answer for this long; default 30 s, so that the sessions of a silent client end within 32 s

	PresenceWindow time.Duration // for which changes of who is in a room are collected; default 3 s

	Limits             flow.Limits
	FlowRate           float64 // requests a second of a client that has not signed in; default 20
	FlowBurst          float64 // default 40
	UserRate           float64 // requests a second of a signed-in user on one flow; default 100
	UserBurst          float64 // default 3000
	LoopbackFlowRate   float64 // instead of both rates for a peer that Limits exempts; default 20000
	LoopbackFlowBurst  float64 // default 40000
	DeliveriesPerSec   float64 // limit for messages sent to clients a second; above it posts are refused; default 30000 for each core
	InFlight           int     // running commands of one flow; above it the flow is not read, unless it is shared; default 32
	HistoryConcurrency int     // history reads and searches at the same time; default 32

	// CheckLeaver refuses a person with a role whom a closed pool must not admit either. It may be nil.
	CheckLeaver func(*chat.State, event.Principal) error
}

func def[T comparable](p *T, v T) {
	var zero T
	if *p == zero {
		*p = v
	}
}

func (c *Config) defaults(cores int) {
	def(&c.Host, string(c.Node))
	if len(c.Authentication) == 0 {
		c.Authentication = []string{signin.Digest}
	}
	if c.Tickets != nil {
		def(&c.Limits.Ticket, 66<<10) // the largest token in base64, and the other parameters
	}
	def(&c.RegisterExpires, 2*time.Hour)
	def(&c.SessionExpires, 1800*time.Second)
	def(&c.KeepAlive, 120*time.Second)
	def(&c.AnswerTimeout, 30*time.Second)
	def(&c.PresenceWindow, delivery.Window)
	def(&c.FlowRate, 20)
	def(&c.FlowBurst, 40)
	def(&c.UserRate, 100)
	def(&c.UserBurst, 3000)
	def(&c.LoopbackFlowRate, 20000)
	def(&c.LoopbackFlowBurst, 40000)
	def(&c.DeliveriesPerSec, 30000*float64(cores))
	def(&c.InFlight, 32)
	def(&c.HistoryConcurrency, 32)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
}

// ErrOpenDoor says that a listener would accept clients from other machines without a challenge.
var ErrOpenDoor = errors.New("only a loopback listener may accept clients without a challenge")

// check refuses an unsafe configuration. It checks the address that is really bound.
func (l *Listener) check(addr net.Addr) error {
	if l.Network == "tls" && l.TLS == nil {
		return fmt.Errorf("cannot listen on %s: there is no TLS configuration", addr)
	}
	if !l.AllowUnchallenged {
		return nil
	}
	host, _, err := net.SplitHostPort(addr.String())
	if err != nil {
		return fmt.Errorf("cannot listen on %s: %w", addr, err)
	}
	if ip := net.ParseIP(host); ip == nil || !ip.IsLoopback() {
		return fmt.Errorf("cannot listen on %s: %w", addr, ErrOpenDoor)
	}
	return nil
}
