package pki

import (
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"parley/internal/base/class"
)

// The rules for certificates. `config check`, the start of a node and the reading of changed files all apply these.

// The classes of errors that are not about the file with the certificate.
var (
	ErrKey       = errors.New("the file with the key cannot be used")
	ErrAuthority = errors.New("the file with the authorities cannot be used")
)

var errExpired = errors.New("the certificate has expired")

// Own is the certificate of a node, with the authorities that it trusts.
type Own struct {
	Cert  *tls.Certificate
	Roots *x509.CertPool
}

// ReadOwn reads the files of a node, and refuses what the other nodes would refuse. An empty node is any node.
func ReadOwn(node, caFile, certFile, keyFile string, now time.Time) (Own, error) {
	roots, err := LoadPool(caFile)
	if err != nil {
		return Own{}, class.Errorf(ErrAuthority, "%w", err)
	}
	cert, err := readPair(certFile, keyFile, now)
	if errors.Is(err, errExpired) {
		err = fmt.Errorf("%w; `parley pool renew` makes new ones", err)
	}
	if err != nil {
		return Own{}, err
	}
	if st, err := os.Stat(keyFile); err == nil && Exposed(st.Mode()) {
		return Own{}, class.Errorf(ErrKey, "%s can be read by others (mode %04o); chmod 600", keyFile, st.Mode().Perm())
	}
	between := x509.NewCertPool()
	for _, der := range cert.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil {
			between.AddCert(c)
		}
	}
	const public = "a certificate for browsers and SIP clients belongs into tls.public_cert"
	leaf := cert.Leaf
	if !isFor(leaf, x509.ExtKeyUsageClientAuth) {
		return Own{}, fmt.Errorf("%s is for servers only, and a node also calls the others with it (clientAuth); %s", certFile, public)
	}
	for _, use := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		if _, err := leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: between, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{use}}); err != nil {
			return Own{}, fmt.Errorf("%s is not a certificate that the other nodes trust: %w; %s", certFile, err, public)
		}
	}
	name := leaf.Subject.CommonName
	if node != "" && name != node {
		return Own{}, fmt.Errorf("%s is not the certificate of this node: its common name is %q, and the other nodes expect %s", certFile, name, node)
	}
	if err := leaf.VerifyHostname(name); err != nil {
		return Own{}, fmt.Errorf("%s is not the certificate of a node: %w", certFile, err)
	}
	return Own{cert, roots}, nil
}

// ReadPublic reads the certificate for browsers and SIP clients, and refuses what all of them would refuse. Which authorities they
// trust, a node cannot know.
func ReadPublic(certFile, keyFile string, now time.Time) (*tls.Certificate, error) {
	cert, err := readPair(certFile, keyFile, now)
	if err != nil {
		return nil, err
	}
	return cert, forClients(certFile, cert.Leaf)
}

// ParsePublic is ReadPublic for a text with certificates and key. name is for errors.
func ParsePublic(name string, text []byte, now time.Time) (*tls.Certificate, error) {
	s, err := parseSaved(name, text)
	if err != nil {
		return nil, err
	}
	cert, err := pair(name, name, s, s, now)
	if err != nil {
		return nil, err
	}
	return cert, forClients(name, cert.Leaf)
}

func forClients(name string, leaf *x509.Certificate) error {
	if len(leaf.DNSNames) == 0 {
		return fmt.Errorf("%s has no DNS name among its subject alternative names, so no client can ask for it; have one issued that has", name)
	}
	if !isFor(leaf, x509.ExtKeyUsageServerAuth) {
		return fmt.Errorf("%s is not for servers (serverAuth); have one issued that is", name)
	}
	if k, ok := leaf.PublicKey.(*rsa.PublicKey); ok && k.N.BitLen() < 2048 {
		return fmt.Errorf("%s is for an RSA key of %d bits, and clients require 2048", name, k.N.BitLen())
	}
	return nil
}

func isFor(c *x509.Certificate, use x509.ExtKeyUsage) bool {
	return len(c.ExtKeyUsage)+len(c.UnknownExtKeyUsage) == 0 || slices.Contains(c.ExtKeyUsage, use) || slices.Contains(c.ExtKeyUsage, x509.ExtKeyUsageAny)
}

func readPair(certFile, keyFile string, now time.Time) (*tls.Certificate, error) {
	certs, err := readSaved(certFile)
	if err != nil {
		return nil, err
	}
	keys, err := readSaved(keyFile)
	if err != nil {
		return nil, class.Errorf(ErrKey, "%w", err)
	}
	return pair(certFile, keyFile, certs, keys, now)
}

// pair returns the certificate for a key, followed by its chain. The file may have them in any order. Of several certificates for the
// key it takes the one that is furthest from its beginning and its end: that one is valid also for clients with a wrong clock.
func pair(certFile, keyFile string, certs, keys saved, now time.Time) (*tls.Certificate, error) {
	switch {
	case certs.damaged != nil:
		return nil, certs.damaged
	case len(certs.certs) == 0 && certs.request:
		return nil, fmt.Errorf("%s is the request for a certificate (CSR); use the file that the authority has sent back", certFile)
	case len(certs.certs) == 0:
		return nil, fmt.Errorf("%s has %w", certFile, ErrNoCertificate)
	}
	key, err := keys.key(keyFile)
	if err != nil {
		return nil, class.Errorf(ErrKey, "%w", err)
	}
	if k, ok := key.(*ecdsa.PrivateKey); ok && k.Params().BitSize < 256 {
		return nil, class.Errorf(ErrKey, "%s is a key on the curve %s, which TLS cannot use", keyFile, k.Params().Name)
	}
	margin := func(c *x509.Certificate) time.Duration { return min(now.Sub(c.NotBefore), c.NotAfter.Sub(now)) }
	var leaf *x509.Certificate
	for _, c := range certs.certs {
		if hasKey(c, key) && (leaf == nil || margin(c) > margin(leaf)) {
			leaf = c
		}
	}
	switch {
	case leaf == nil:
		return nil, fmt.Errorf("%s and %s do not belong together: the key is that of another certificate", certFile, keyFile)
	case now.After(leaf.NotAfter):
		return nil, class.Errorf(errExpired, "%s expired on %s", certFile, leaf.NotAfter.UTC().Format(time.RFC3339))
	case now.Before(leaf.NotBefore):
		return nil, fmt.Errorf("%s is not valid before %s; look at the clock of this machine. If it is right, "+
			"replace the certificate: `parley pool renew` does that for those of the pool's own CA",
			certFile, leaf.NotBefore.UTC().Format(time.RFC3339))
	}
	out := &tls.Certificate{PrivateKey: key, Leaf: leaf}
	for chain := []*x509.Certificate{leaf}; len(out.Certificate) < len(chain); {
		last := chain[len(out.Certificate)]
		out.Certificate = append(out.Certificate, last.Raw)
		issuers := slices.DeleteFunc(slices.Clone(certs.certs), func(c *x509.Certificate) bool { return hasKey(c, key) || !issued(c, last) })
		invalid := func(c *x509.Certificate) bool { return margin(c) < 0 }
		if valid := slices.DeleteFunc(slices.Clone(issuers), invalid); len(valid) > 0 {
			issuers = valid
		} else if len(issuers) > 0 && last == leaf { // further up, clients may have a root that makes it needless
			return nil, fmt.Errorf("%s has the certificate of its issuer %q, which is valid only from %s to %s; replace it with the present one", certFile,
				issuers[0].Subject, issuers[0].NotBefore.UTC().Format(time.RFC3339), issuers[0].NotAfter.UTC().Format(time.RFC3339))
		}
		for _, c := range issuers {
			if !slices.ContainsFunc(chain, c.Equal) {
				chain = append(chain, c)
			}
		}
	}
	return out, nil
}

// Exposed reports whether the mode of a file with a secret lets others read it. 0440 passes: Kubernetes gives secrets to root and the
// group of the pod.
func Exposed(m os.FileMode) bool { return m.Perm()&0o077 != 0 && m.Perm() != 0o440 }
