package pki

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"slices"
	"sync/atomic"
	"time"
)

// Identity has a node's certificate and the authorities that it trusts. It follows their files, so that a certificate can be renewed
// without a restart.
type Identity struct {
	// Public and Challenge are set before a listener opens, or stay nil.
	Public Public
	// Challenge returns the answer to an ACME authority that asks for a name (RFC 8737), or nil.
	Challenge func(name string) *tls.Certificate

	caFile string
	files  *watched[Own]
}

// LoadIdentity reads the three files. Later files must be those of the same node, and keep one of the authorities, as a start
// on the same data directory requires.
func LoadIdentity(caFile, certFile, keyFile string) (*Identity, error) {
	var node string
	var trusted []string
	files, err := watch(func(now time.Time) (Own, error) {
		own, err := ReadOwn(node, caFile, certFile, keyFile, now)
		if err != nil {
			return own, err
		}
		next, err := Authorities(caFile)
		if err == nil && trusted != nil && !Overlap(trusted, next) {
			err = fmt.Errorf("%s has none of the authorities that it had, so the files are those of another pool; to replace the authority, first have both in that file on all nodes", caFile)
		}
		if err == nil {
			node, trusted = own.Cert.Leaf.Subject.CommonName, next
		}
		return own, err
	}, caFile, certFile, keyFile)
	if err != nil {
		return nil, err
	}
	return &Identity{caFile: caFile, files: files}, nil
}

// LoadPool reads the authorities of a file. The name constraints of a pool's own authority are left out. They are for computers
// that trust it for all sites; here they would only make nodes refuse a node that was added on a new host.
func LoadPool(file string) (*x509.CertPool, error) {
	certs, err := ReadCertificates(file)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	for _, c := range certs {
		if isPools(c) {
			c.PermittedDNSDomains, c.PermittedIPRanges = nil, nil
		}
		pool.AddCert(c)
	}
	return pool, nil
}

// The protocols (ALPN) by which a client asks for another certificate than the one for its name.
const (
	protoOwn       = "parley-own-certificate"
	protoChallenge = "acme-tls/1"
)

// Client returns the configuration of a client that trusts the authorities in a file, or the system's if caFile is empty. One that
// trusts a pool's authority asks nodes for their own certificate, because the public one may have the name of their host too.
func Client(caFile string) (c *tls.Config, err error) {
	c = &tls.Config{MinVersion: tls.VersionTLS12}
	if caFile == "" {
		return c, nil
	}
	if certs, _ := ReadCertificates(caFile); slices.ContainsFunc(certs, isPools) {
		c.NextProtos = []string{protoOwn, "http/1.1"} // a server may refuse a client with which it has no protocol in common
	}
	c.RootCAs, err = LoadPool(caFile)
	return c, err
}

// UserClient returns the configuration of a client that gets the certificate which users get. It trusts the system's authorities, and
// those in the files.
func UserClient(caFiles ...string) (*tls.Config, error) {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	for _, file := range caFiles {
		certs, err := ReadCertificates(file)
		if err != nil {
			return nil, err
		}
		for _, c := range certs {
			roots.AddCert(c)
		}
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots}, nil
}

// justMade is the age up to which an authority cannot have a pool with nodes that were added.
const justMade = 15 * time.Second

// Fresh reports whether the pool's authority, which this program has made, is so new that no pool can exist yet.
func (id *Identity) Fresh() bool {
	certs, err := ReadCertificates(id.caFile)
	return err == nil && !slices.ContainsFunc(certs, func(c *x509.Certificate) bool {
		age := id.files.now().Sub(c.NotAfter.Add(-caLife))
		return age < -time.Second || age > justMade // certificates have whole seconds
	})
}

func (id *Identity) get() Own {
	own, _ := id.files.get()
	return own
}

// Err returns why the changed files cannot be used, or nil. It is for a readiness check.
func (id *Identity) Err() error {
	_, err := id.files.get()
	return err
}

// NotAfter returns when the certificate expires.
func (id *Identity) NotAfter() time.Time { return id.get().Cert.Leaf.NotAfter }

// IsFor reports whether the node's own certificate has a name.
func (id *Identity) IsFor(name string) bool { return id.get().Cert.Leaf.VerifyHostname(name) == nil }

// Server returns the configuration of a listener for SIP clients, with TLS 1.2 or later. It asks for no client
// certificate, because linphonec would stop at a password prompt. sipfront adds that request if it has front ends.
func (id *Identity) Server() *tls.Config {
	return id.listener(tls.NoClientCert, id.forClient)
}

// OwnServer is Server for clients that know the pool's authority: it never shows the public certificate.
// Clients need no certificate, but one that a client sends is verified against the pool's authority.
func (id *Identity) OwnServer() *tls.Config { return id.listener(tls.VerifyClientCertIfGiven, id.own) }

// WebServer returns the configuration of the listener for browsers and for other nodes, which call this node by its name. Only they
// are asked for a certificate: some browsers would ask their users for one, or wait for ever.
func (id *Identity) WebServer(node string) *tls.Config {
	web, nodes := id.listener(tls.NoClientCert, id.forClient), id.OwnServer()
	web.NextProtos = []string{"h2", "http/1.1"} // a browser has few connections over HTTP/1.1, and each tab listens on one
	nodes.NextProtos = web.NextProtos
	forWeb := web.GetConfigForClient
	c := web.Clone()
	c.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if hello.ServerName == node {
			return nodes.GetConfigForClient(hello)
		}
		if id.Challenge != nil && slices.Equal(hello.SupportedProtos, []string{protoChallenge}) {
			if answer := id.Challenge(hello.ServerName); answer != nil {
				return &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: hello.SupportedProtos, Certificates: []tls.Certificate{*answer}}, nil
			}
		}
		return forWeb(hello)
	}
	return c
}

// PeerServer returns the configuration of the listener for other nodes: TLS 1.3, and a certificate of the pool is required.
func (id *Identity) PeerServer() *tls.Config {
	c := id.listener(tls.RequireAndVerifyClientCert, id.own)
	c.MinVersion = tls.VersionTLS13
	return c
}

func (id *Identity) own(*tls.ClientHelloInfo) (*tls.Certificate, error) { return id.get().Cert, nil }

// forClient returns the public certificate to a client that asks for one of its names, and the node's own to all others.
func (id *Identity) forClient(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	own := id.get().Cert
	if id.Public == nil {
		return own, nil
	}
	fits := func(c *tls.Certificate) bool { return c != nil && c.Leaf.VerifyHostname(hello.ServerName) == nil }
	if public, _ := id.Public(); fits(public) && !(slices.Contains(hello.SupportedProtos, protoOwn) && fits(own)) {
		return public, nil
	}
	return own, nil
}

func (id *Identity) listener(auth tls.ClientAuthType, cert func(*tls.ClientHelloInfo) (*tls.Certificate, error)) *tls.Config {
	base := &tls.Config{MinVersion: tls.VersionTLS12, ClientAuth: auth, GetCertificate: cert}
	base.DynamicRecordSizingDisabled = true // else the first 128 KiB go in small records, with a write for each
	var last atomic.Pointer[tls.Config]     // connections share it while the files stay the same
	base.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		roots := id.get().Roots
		if c := last.Load(); c != nil && c.ClientCAs == roots {
			return c, nil
		}
		c := base.Clone()
		c.GetConfigForClient, c.ClientCAs = nil, roots
		last.Store(c)
		return c, nil
	}
	return base
}

// PeerClient returns the configuration for calling the named node. The other side must have a certificate of the pool
// for exactly this node, so that the key of one node cannot be used for another.
func (id *Identity) PeerClient(node string) *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: id.get().Roots, ServerName: node,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return id.get().Cert, nil }}
}

// Authorities returns the hashes of the keys of the pool's authorities in the current file.
func (id *Identity) Authorities() ([]string, error) { return Authorities(id.caFile) }

// Authorities returns the hashes of the keys of the authorities in a file. A renewed certificate has the same key.
func Authorities(file string) (out []string, err error) {
	certs, err := ReadCertificates(file)
	for _, c := range certs {
		hash := sha256.Sum256(c.RawSubjectPublicKeyInfo)
		out = append(out, hex.EncodeToString(hash[:]))
	}
	slices.Sort(out)
	return slices.Compact(out), err
}

// Overlap reports whether two results of Authorities have one in common.
func Overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(one string) bool { return slices.Contains(b, one) })
}
