package pki

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// issued reports whether c has signed another certificate. If Go cannot check the signature, the names decide.
func issued(c, other *x509.Certificate) bool {
	if !bytes.Equal(c.RawSubject, other.RawIssuer) {
		return false
	}
	err := c.CheckSignature(other.SignatureAlgorithm, other.RawTBSCertificate, other.Signature)
	return err == nil || errors.Is(err, x509.ErrUnsupportedAlgorithm)
}

// intermediates returns the chain of a certificate without roots.
func intermediates(cert *tls.Certificate) (out []*x509.Certificate) {
	for _, der := range cert.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil && !bytes.Equal(c.RawSubject, c.RawIssuer) {
			out = append(out, c)
		}
	}
	return out
}

// FirstToEnd returns the certificate itself, or the intermediate one that expires before it.
func FirstToEnd(cert *tls.Certificate) *x509.Certificate {
	return slices.MinFunc(append([]*x509.Certificate{cert.Leaf}, intermediates(cert)...), func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
}

// Unchained returns an error if a certificate comes without that of its issuer. That is right only if the issuer is a root, which
// the certificate does not tell.
func Unchained(cert *tls.Certificate) error {
	if len(cert.Certificate) > 1 || bytes.Equal(cert.Leaf.RawSubject, cert.Leaf.RawIssuer) {
		return nil
	}
	return fmt.Errorf("the file lacks the certificate of the issuer %q, which clients need unless it is a root; add it in either case", cert.Leaf.Issuer)
}

// replaces returns why a certificate would lock out clients that the old one serves. host is the name that matters most, or empty.
func replaces(next, old *tls.Certificate, host string) error {
	isFor := func(c *tls.Certificate) func(string) bool {
		return func(name string) bool { return c.Leaf.VerifyHostname(name) == nil }
	}
	was := old.Leaf.DNSNames
	kept := slices.ContainsFunc(was, isFor(next)) || slices.ContainsFunc(next.Leaf.DNSNames, isFor(old))
	if host != "" && isFor(old)(host) {
		was, kept = []string{host}, isFor(next)(host)
	}
	if !kept && (host == "" || !isFor(next)(host)) {
		return fmt.Errorf("the certificate is for %s instead of %s; if that is meant, restart the node", strings.Join(next.Leaf.DNSNames, ", "), strings.Join(was, ", "))
	}
	if len(intermediates(old)) > 0 {
		return Unchained(next)
	}
	return nil
}
