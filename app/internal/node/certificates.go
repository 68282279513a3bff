package node

import (
	"cmp"
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/node/acme"
	"parley/app/internal/node/health"
	"parley/app/internal/pki"
	"parley/raftnode"
)

// openPublic opens the source of the certificate for browsers and SIP clients, if there is one.
func (n *Node) openPublic() (err error) {
	switch t := &n.cfg.TLS; {
	case t.PublicCert != "":
		cert, key := t.PublicFiles()
		n.identity.Public, err = pki.LoadPublic(cert, key, n.cfg.PublicHost())
	case len(t.ACME.Names) > 0:
		err = n.openACME()
	default:
		return nil
	}
	n.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "parley_public_certificate_not_after_seconds",
		Help: "When the certificate for browsers and SIP clients expires, as a Unix time; 0 while there is none."},
		func() float64 { return float64(n.publicEnd()) }))
	return err
}

func (n *Node) openACME() error {
	c := acme.Config{ACME: n.cfg.TLS.ACME, File: filepath.Join(n.cfg.Data, datadir.ACME), Logger: n.logger,
		Leads: func() bool { return n.raft.IsLeader() },
		Others: func() (out []acme.Other) {
			for _, m := range n.members.Members() {
				if m.ID != n.id {
					out = append(out, acme.Other{HTTPS: m.HTTPS, Client: n.nodes.Client(m.ID)})
				}
			}
			return out
		}}
	t, err := config.Trusting(c.CAFile)
	if err != nil {
		return fmt.Errorf("tls.acme.ca_file: %w", err)
	}
	c.Transport = t
	n.acme = acme.New(c)
	n.identity.Public, n.identity.Challenge = n.acme.Public, n.acme.Challenge
	if c.HTTP != "" {
		ln, err := listen(c.HTTP, "the ACME authority", "tls.acme.http")
		if err != nil {
			return err
		}
		n.serveHTTP(ln, n.acme.Plain(cmp.Or(n.cfg.PublicURL, "https://"+c.Names[0]+"/")))
	}
	return nil
}

// publicProblem is the health of the certificate for clients.
func (n *Node) publicProblem() error {
	host := n.cfg.PublicHost()
	if len(n.cfg.TrustedProxies) > 0 && !n.identity.IsFor(host) { // the name may be the proxy's alone
		host = ""
	}
	return health.PublicCertificate(n.identity.Public, host)
}

// publicEnd returns when the certificate for clients or its chain ends, as a Unix time. 0: there is none.
func (n *Node) publicEnd() int64 {
	if n.identity.Public != nil {
		if c, _ := n.identity.Public(); c != nil {
			return pki.FirstToEnd(c).NotAfter.Unix()
		}
	}
	return 0
}

// membersOnly makes a verified certificate mean a node of the pool to all handlers. The authority may have signed others: those
// of removed nodes, and all machines of a company.
func (n *Node) membersOnly(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS != nil && len(r.TLS.VerifiedChains) > 0 {
			r = n.vetted(r)
		}
		next.ServeHTTP(w, r)
	})
}

// vetted returns a request whose certificate counts as verified only if it is a member's.
func (n *Node) vetted(r *http.Request) *http.Request {
	if id, err := raftnode.PeerName(*r.TLS); err != nil || !n.raft.Admits(id) {
		unverified := *r.TLS
		unverified.VerifiedChains = nil
		r = r.WithContext(r.Context()) // a copy
		r.TLS = &unverified
	}
	return r
}
