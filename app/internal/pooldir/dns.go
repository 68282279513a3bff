package pooldir

import (
	"crypto/x509"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
)

// service is a DNS name at which clients look for the servers of a domain.
type service struct {
	name string
	tls  bool
}

// services are the names that Microsoft's clients and pidgin-sipe ask for, in this order, and those of RFC 3263 section 4.1.
var services = []service{{"_sipinternaltls._tcp", true}, {"_sip._tls", true}, {"_sips._tcp", true}, {"_sip._tcp", false}}

// DNS returns the DNS records for the pool as lines of a zone file. Clients use them to find it. There are none if
// the pool is only reachable from one machine. A machine with an IP address gets a name in the domain.
func (p *Pool) DNS() ([]string, error) {
	var srv, hosts []string
	for _, s := range services {
		for _, n := range p.Nodes {
			c, err := n.Load(nil)
			if err != nil {
				return nil, err
			}
			listener := c.Listen.SIP
			if s.tls {
				listener = c.Listen.SIPS
			}
			target, port, ok := srvTarget(&c, listener)
			if !ok {
				continue
			}
			if ip, err := netip.ParseAddr(c.Host); err == nil {
				kind := "A"
				if ip.Is6() {
					kind = "AAAA"
				}
				if r := fmt.Sprintf("%s. 3600 IN %s %s", target, kind, ip); !slices.Contains(hosts, r) {
					hosts = append(hosts, r)
				}
			}
			srv = append(srv, fmt.Sprintf("%s.%s. 3600 IN SRV 0 0 %s %s.", s.name, c.Domain, port, target))
		}
	}
	return append(srv, hosts...), nil
}

// LacksSIP reports whether the configurations of all nodes can be read, and none has a SIP listener.
func (p *Pool) LacksSIP() bool {
	return !slices.ContainsFunc(p.Nodes, func(n Node) bool {
		c, err := n.Load(nil)
		return err != nil || c.HasSIP()
	})
}

// LacksPlainSIP reports whether the configurations of all nodes can be read, and none has listen.sip.
func (p *Pool) LacksPlainSIP() bool {
	return !slices.ContainsFunc(p.Nodes, func(n Node) bool {
		c, err := n.Load(nil)
		return err != nil || c.Listen.SIP != ""
	})
}

// srvTarget returns the name and port of a listener in an SRV record. ok is false if other machines cannot reach it.
func srvTarget(c *config.Config, listener string) (target, port string, ok bool) {
	_, port, err := net.SplitHostPort(listener)
	if err != nil || c.Host == "" || config.IsLoopback(c.Reached(listener)) {
		return "", "", false
	}
	if _, err := netip.ParseAddr(c.Host); err == nil {
		return c.Node + "." + c.Domain, port, true
	}
	return c.Host, port, true
}

// DNSAdvice says what may keep Microsoft's clients from using the records for TLS. A warning is about a rule of
// [MS-CONMGMT] that the pool breaks; a note is about what cannot be checked here, or may not matter.
func (p *Pool) DNSAdvice(now time.Time) (warnings, notes []string, err error) {
	for _, n := range p.Nodes {
		c, err := n.Load(nil)
		if err != nil {
			return nil, nil, err
		}
		target, _, ok := srvTarget(&c, c.Listen.SIPS)
		if !ok {
			continue
		}
		if !strings.HasSuffix("."+strings.ToLower(target), "."+c.Domain) {
			warnings = append(warnings, fmt.Sprintf("%s is not in the domain %s, so Microsoft's clients are "+
				"specified to skip its records for TLS, and may use _sip._tcp without encryption; "+
				"give the node a name in the domain, or set the server in the clients", target, c.Domain))
		}
		discovery := fmt.Sprintf("Microsoft's clients are documented to prefer lyncdiscoverinternal.%s and "+
			"lyncdiscover.%[1]s to these records. parley serves neither name.", c.Domain)
		for _, note := range []string{discovery, certificateNote(&c.TLS, target, now)} {
			if note != "" && !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return warnings, notes, nil
}

// certificateNote says why Microsoft's clients may refuse the certificate that they get at target, or returns "".
func certificateNote(t *config.TLS, target string, now time.Time) string {
	const mayRefuse = "Microsoft's clients may refuse "
	if t.PublicCert == "" {
		if slices.Contains(t.ACME.Names, target) {
			return "The certificate from ACME was not checked for Microsoft's clients."
		}
		return mayRefuse + "node certificates, which have no host name as subject and no CRL distribution point; " +
			"set tls.public_cert."
	}
	certFile, keyFile := t.PublicFiles()
	public, err := pki.ReadPublic(certFile, keyFile, now)
	if err != nil {
		return fmt.Sprintf("The public certificate for %s was not checked: %v", target, err)
	}
	if lacks := lackedByCertificate(public.Leaf, target); lacks != "" {
		return fmt.Sprintf("%s%s: tls.public_cert lacks %s.", mayRefuse, target, lacks)
	}
	return ""
}

// lackedByCertificate returns what Microsoft asks of the certificate of a server and does not find in leaf.
func lackedByCertificate(leaf *x509.Certificate, host string) string {
	var lacks []string
	switch {
	case leaf.VerifyHostname(host) != nil:
		lacks = append(lacks, "that name")
	case !strings.EqualFold(leaf.Subject.CommonName, host):
		lacks = append(lacks, "that name as its subject")
	}
	if len(leaf.CRLDistributionPoints) == 0 {
		lacks = append(lacks, "a CRL distribution point")
	}
	return strings.Join(lacks, " and ")
}
