package node

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"syscall"

	"parley/app/internal/demo"
	"parley/app/internal/node/acme"
	"parley/app/internal/node/health"
	"parley/app/internal/node/mailforward"
	"parley/app/internal/node/members"
	"parley/app/internal/node/trialbanner"
	"parley/internal/admin/adminapi"
	"parley/internal/base/shortage"
	"parley/internal/front/answer"
	"parley/internal/front/httpd"
	"parley/projections/chat"
	"parley/webfront/admin"
	"parley/webfront/browser"
	"parley/webfront/files"
	"parley/webfront/ops"
	"parley/webfront/page"
)

// ports are where a node listens. A listener is nil if it is not configured.
type ports struct {
	peer                net.Addr
	sip, sips           string // bound addresses, set before ready is closed
	https, ops, metrics net.Listener
	adminAPI            net.Listener
	web                 []*http.Server
	httpsLimit          *httpd.ConnectionLimit
}

// listen opens the port of a setting of the configuration.
func listen(addr, whom, setting string) (net.Listener, error) {
	ln, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, portInUse(fmt.Errorf("listen for %s (%s): %w", whom, setting, err))
	}
	return ln, nil
}

// portInUse adds what to do to an error about a port in use.
func portInUse(err error) error {
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("%w; stop the program that uses this port, or set another port", err)
	}
	return err
}

// maxOpsBody limits a request to the port of operators. Only pprof reads a body: a list of addresses.
const maxOpsBody = 1 << 20

// openWeb opens the ports for HTTP.
func (n *Node) openWeb() (err error) {
	n.httpsLimit = httpd.NewConnectionLimit(n.cfg.HTTPS.MaxConnections, n.logger)
	n.registry.MustRegister(n.httpsLimit.Collectors()...)
	n.registry.MustRegister(health.Descriptors{})
	checks := n.checks()
	n.health = ops.NewMonitor(checks, n.logger)
	n.registry.MustRegister(n.health)
	n.background(n.health.Run)
	n.lastHour.Begin(n.views.State)
	api, err := admin.New(n.adminOptions())
	if err != nil {
		return err
	}
	n.registerMetrics(api.OpenApprovals)
	if a := n.cfg.Listen.Ops; a != "" {
		if n.ops, err = listen(a, "operators", "listen.ops"); err != nil {
			return err
		}
		h := http.MaxBytesHandler(ops.Handler(n.registry, checks), maxOpsBody)
		if n.cfg.SIP.LoopbackWithoutChallenge {
			// In the sandbox the pages also work without TLS: no browser knows the sandbox's certificate.
			h = n.pages(administration(h, api, page.Console()))
		}
		n.serveHTTP(n.ops, h)
	}
	if a := n.cfg.Listen.Metrics; a != "" {
		if n.metrics, err = listen(a, "monitoring systems", "listen.metrics"); err != nil {
			return err
		}
		hash, err := hex.DecodeString(n.cfg.Metrics.TokenSHA256)
		if err != nil || len(hash) != sha256.Size {
			return errors.New("metrics.token_sha256 is not a SHA-256 in hex")
		}
		n.serveHTTP(tls.NewListener(n.metrics, n.identity.OwnServer()), ops.Guarded(n.registry, n.health, [sha256.Size]byte(hash)))
	}
	if n.cfg.Listen.HTTPS == "" {
		return nil
	}
	return n.openHTTPS(api)
}

// openHTTPS opens the port of browsers, bots and other nodes, and that of administrators if they have their own.
func (n *Node) openHTTPS(api http.Handler) (err error) {
	console := page.Console()
	if n.https, err = listen(n.cfg.Listen.HTTPS, "HTTPS clients", "listen.https"); err != nil {
		return err
	}
	if a := n.cfg.Listen.Admin; a != "" {
		if n.adminAPI, err = listen(a, "administrators", "listen.admin"); err != nil {
			return errors.Join(err, n.https.Close())
		}
		signIn := browser.ForConsole(http.HandlerFunc(n.chats), api)
		n.serveHTTPS("admin", n.adminAPI, administration(signIn, api, console))
		api, console = forNodes(api), http.HandlerFunc(noConsole)
	}
	mux := http.NewServeMux()
	mux.Handle(files.Prefix, n.unlessFenced(n.files))
	mux.HandleFunc("POST "+browser.SignOnPath, n.serveSignOn)
	n.views.ServeCopies(mux, n.copyObjection)
	if n.mailSender() != nil {
		mux.Handle("POST "+mailforward.Path, n.unlessFenced(n.mailForwarder))
	}
	if n.acme != nil {
		mux.Handle("POST "+acme.Path, n.acme)
	}
	n.serveHTTPS("https", n.httpsLimit.Listener(n.https), n.pages(administration(mux, api, console)))
	return nil
}

// forNodes keeps everybody but the other nodes away from the admin API.
func forNodes(api http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(r.TLS.VerifiedChains) == 0 {
			refusal := chat.Refuse(chat.CodeNotFound, adminapi.Elsewhere)
			answer.WriteProblem(w, refusal.Because(chat.CauseOtherAddress, ""))
			return
		}
		api.ServeHTTP(w, r)
	})
}

// serveHTTPS serves a port that may be behind a load balancer. name is its key in the section listen.
func (n *Node) serveHTTPS(name string, ln net.Listener, h http.Handler) {
	ready := n.readiness()
	ln = shortage.Listener(ln, n.logger)
	secure := httpd.TLS(n.proxies.Port(name).Listener(ln), n.identity.WebServer(n.cfg.Node), n.admission, n.panics)
	withReadiness := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" { // with any method: HAProxy asks with OPTIONS
			w.Header().Set(adminapi.TimelineHeader, strconv.FormatUint(n.views.State().Timeline(), 10))
			ready.ServeHTTP(w, r)
			return
		}
		h.ServeHTTP(w, r)
	})
	n.serveHTTP(secure, httpd.RefuseSurplus(withReadiness, n.servesSurplus))
}

// servesSurplus reports whether a request is served on a connection for which the node has no room.
func (n *Node) servesSurplus(r *http.Request) bool {
	for _, prefix := range []string{browser.Prefix, browser.BotPrefix, browser.WebhookPrefix} {
		if strings.HasPrefix(r.URL.Path, prefix+"/") {
			front := n.browser.Load()
			return front != nil && front.ServesSurplus(r)
		}
	}
	return true
}

// readiness tells a load balancer whether to send browsers and bots here, or with ?sip new SIP clients.
func (n *Node) readiness() http.Handler {
	web, sip := n.health.Ready("active-servers", "connections"), n.health.Ready()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !r.URL.Query().Has("sip"):
			web.ServeHTTP(w, r)
		case !n.cfg.HasSIP():
			w.Header().Set("Cache-Control", "no-store")
			http.Error(w, "no SIP listener", http.StatusServiceUnavailable)
		case n.starting("the node") == nil && n.members.Idle():
			w.Header().Set("Cache-Control", "no-store")
			http.Error(w, "idle", http.StatusServiceUnavailable)
		default:
			sip.ServeHTTP(w, r)
		}
	})
}

func (n *Node) serveHTTP(ln net.Listener, h http.Handler) {
	if n.jobs.Trial {
		h = trialbanner.Handler(h)
	}
	s := httpd.New(n.run, n.proxies.Handler(h), n.logger)
	s.Handler = httpd.ContainPanics(httpd.ShallowStreams(browser.Prefix+"/events", n.membersOnly(s.Handler)))
	s.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		return browser.ConnContext(httpd.ConnContext(ctx, conn), conn)
	}
	n.web = append(n.web, s)
	n.vital(func(context.Context) error { return fmt.Errorf("serve HTTP on %s: %w", ln.Addr(), s.Serve(ln)) })
}

// pages serves the chat client beside other paths.
func (n *Node) pages(others http.Handler) http.Handler {
	files := page.Handler()
	mux := http.NewServeMux()
	mux.Handle("/", others)
	if n.cfg.DemoAdmins {
		mux.HandleFunc(demo.AddInHost+"/", demo.ServeAddIn)
	}
	mux.Handle("GET /{$}", files)
	mux.Handle("GET /rooms", files)
	mux.Handle("GET /worker.js", files)
	mux.Handle("GET /assets/", files)
	chats := n.unlessFenced(http.HandlerFunc(n.chats))
	mux.Handle(browser.Prefix+"/", chats)
	mux.Handle(browser.BotPrefix+"/", chats)
	mux.Handle(browser.WebhookPrefix+"/", chats)
	return mux
}

// chats serves the requests of the chat page and of bots.
func (n *Node) chats(w http.ResponseWriter, r *http.Request) {
	f := n.browser.Load()
	if f == nil {
		n.chatsElsewhere(w, r)
		return
	}
	// Without a load balancer, the page of a node that is cut off knows no other address. What another node has sent is
	// not passed on again, so that no request goes round in a circle.
	if n.cutOff() && (r.TLS == nil || len(r.TLS.VerifiedChains) == 0) {
		if to, ok := n.members.ConnectedSubstitute(); ok {
			httpd.Relay(n.run, w, r, to.HTTPS, n.nodes.Client(to.ID).Transport, n.logger)
			return
		}
	}
	f.ServeHTTP(w, r)
}

// chatsElsewhere lets another node answer while this one is drained: the page keeps the address at which it was opened. When the
// node is taken back, the page connects again.
func (n *Node) chatsElsewhere(w http.ResponseWriter, r *http.Request) {
	if away := n.away.Load(); away != nil {
		if to, ok := n.members.Substitute(); ok {
			httpd.Relay(*away, w, r, to.HTTPS, n.nodes.Client(to.ID).Transport, n.logger)
			return
		}
	}
	answer.WriteProblem(w, chat.Refuse(chat.CodeUnavailable, "the node is starting: try again"))
}

// roomPages returns the URL of the pages where users manage rooms, "" if this node serves none.
func (n *Node) roomPages() string {
	switch {
	case n.cfg.PublicURL != "":
		return n.cfg.PageURL() + "/rooms"
	case n.cfg.SIP.LoopbackWithoutChallenge && n.ops != nil:
		return "http://" + n.ops.Addr().String() + "/rooms"
	case n.https != nil:
		at := n.cfg.Reached(n.https.Addr().String())
		if host, port, err := net.SplitHostPort(at); err == nil && net.ParseIP(host).IsUnspecified() {
			at = net.JoinHostPort(n.fqdn(), port)
		}
		return "https://" + at + "/rooms"
	}
	return ""
}

// Addresses are the addresses at which others reach a node.
type Addresses = members.Addresses

// Addresses returns the addresses of the node. The SIP addresses are only known after Ready is closed.
func (n *Node) Addresses() Addresses {
	a := Addresses{SIP: n.cfg.Reached(n.sip), SIPS: n.cfg.Reached(n.sips), Peer: n.cfg.Reached(n.peer.String())}
	if n.https != nil {
		a.HTTPS = n.cfg.Reached(n.https.Addr().String())
	}
	if n.adminAPI != nil {
		a.Admin = n.cfg.Reached(n.adminAPI.Addr().String())
	}
	if n.ops != nil {
		a.Ops = n.ops.Addr().String()
	}
	if n.metrics != nil {
		a.Metrics = n.cfg.Reached(n.metrics.Addr().String())
	}
	return a
}
