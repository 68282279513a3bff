package pki

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"slices"
	"strings"
	"time"
)

// Lifetimes. A certificate is valid from an hour ago, so that a node whose clock is a little slow accepts it.
const (
	year   = 365 * 24 * time.Hour
	caLife = 20 * year
	// NodeLife is how long one certificate of a node is valid.
	NodeLife = 2 * year
	// MaxLife is the longest life of a server's certificate that iOS and macOS accept, whoever has issued it.
	MaxLife = 825 * 24 * time.Hour
	// early is how long before its making a certificate is valid. The clock that made it may have been on local time,
	// which is up to 14 hours ahead.
	early = 15 * time.Hour
)

// caName begins the name of a pool's authority.
const caName = "parley pool "

func isPools(c *x509.Certificate) bool { return strings.HasPrefix(c.Subject.CommonName, caName) }

// inside are the networks in which no public site is. A constrained authority permits them, so that most nodes can move without a new ca.pem.
var inside = []string{"127.0.0.0/8", "::1/128", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"}

// CA is the pool's certificate authority, with its key.
type CA struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

// NewCA creates an authority with an ECDSA key on P-256. If hosts are given, clients accept its certificates only for these names and
// addresses, for the domain and localhost, for names below all these, and for private addresses (RFC 5280 section 4.2.1.10).
func NewCA(domain string, now time.Time, hosts ...string) (*CA, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make the pool's certificate authority: %w", err)
	}
	tmpl := &x509.Certificate{
		Subject:               pkix.Name{CommonName: caName + domain},
		NotBefore:             now.Add(-early),
		NotAfter:              now.Add(caLife),
		KeyUsage:              x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
		BasicConstraintsValid: true,
		IsCA:                  true,
		MaxPathLenZero:        true,
	}
	if len(hosts) > 0 {
		tmpl.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} // no programs, no mail
		// RFC 5280 wants the constraints marked as critical, but Linphone's Mbed TLS cannot load such a certificate.
		// Clients that know the extension enforce it without the mark.
		tmpl.PermittedDNSDomains = []string{domain}
		for _, network := range inside {
			_, n, _ := net.ParseCIDR(network)
			tmpl.PermittedIPRanges = append(tmpl.PermittedIPRanges, n)
		}
		permit(tmpl, append([]string{"localhost"}, hosts...))
	}
	return selfSigned(tmpl, key)
}

// permit adds hosts to the name constraints of an authority that has some. It returns those that were not permitted before.
func permit(c *x509.Certificate, hosts []string) (added []string) {
	if len(c.PermittedDNSDomains) == 0 {
		return nil
	}
	for _, h := range hosts {
		ip := net.ParseIP(h)
		if short := ip.To4(); short != nil {
			ip = short
		}
		switch {
		case ip == nil && !slices.ContainsFunc(c.PermittedDNSDomains, func(d string) bool { return h == d || strings.HasSuffix(h, "."+d) }):
			c.PermittedDNSDomains = append(c.PermittedDNSDomains, h)
		case ip != nil && !slices.ContainsFunc(c.PermittedIPRanges, func(n *net.IPNet) bool { return n.Contains(ip) }):
			c.PermittedIPRanges = append(c.PermittedIPRanges, &net.IPNet{IP: ip, Mask: net.CIDRMask(8*len(ip), 8*len(ip))})
		default:
			continue
		}
		added = append(added, h)
	}
	return added
}

func selfSigned(tmpl *x509.Certificate, key *ecdsa.PrivateKey) (*CA, error) {
	cert, err := sign(tmpl, tmpl, &key.PublicKey, key)
	if err != nil {
		return nil, fmt.Errorf("make the pool's certificate authority: %w", err)
	}
	return &CA{cert: cert, key: key}, nil
}

// LoadCA reads an authority from its two files. The first may have other authorities too.
func LoadCA(certFile, keyFile string) (*CA, error) {
	certs, err := ReadCertificates(certFile)
	if err != nil {
		return nil, err
	}
	keys, err := readSaved(keyFile)
	if err != nil {
		return nil, err
	}
	signer, err := keys.key(keyFile)
	if err != nil {
		return nil, err
	}
	key, ok := signer.(*ecdsa.PrivateKey)
	i := slices.IndexFunc(certs, func(c *x509.Certificate) bool { return hasKey(c, signer) })
	if !ok || i < 0 {
		return nil, fmt.Errorf("%s does not have the key of the certificate in %s; put the right file back", keyFile, certFile)
	}
	return &CA{cert: certs[i], key: key}, nil
}

// For returns the authority as it must be to issue certificates for hosts now: ca itself, or one with a new certificate if the old one
// ends within five years, is not valid yet, has critical name constraints, or does not permit all hosts. added are
// those. The key stays, so everything that it has signed stays valid.
func (ca *CA) For(hosts []string, now time.Time) (next *CA, added []string, err error) {
	tmpl := *ca.cert // also the beginning stays, by which nodes know the age of their pool
	tmpl.PermittedDNSDomains, tmpl.PermittedIPRanges = slices.Clone(tmpl.PermittedDNSDomains), slices.Clone(tmpl.PermittedIPRanges)
	tmpl.PermittedDNSDomainsCritical = false // see NewCA
	added = permit(&tmpl, hosts)
	switch {
	case now.Before(tmpl.NotBefore): // the pool was made with a clock that was ahead
		tmpl.NotBefore, tmpl.NotAfter = now.Add(-early), now.Add(caLife)
	case tmpl.NotAfter.Before(now.Add(5 * year)):
		tmpl.NotAfter = now.Add(caLife)
	case len(added) == 0 && !ca.cert.PermittedDNSDomainsCritical:
		return ca, nil, nil
	}
	next, err = selfSigned(&tmpl, ca.key)
	return next, added, err
}

// NotAfter returns when the authority's certificate expires.
func (ca *CA) NotAfter() time.Time { return ca.cert.NotAfter }

// Replace returns a file of certificates with the authority's current one in the place of older ones for the same key.
func (ca *CA) Replace(file string) ([]byte, error) {
	certs, err := ReadCertificates(file)
	out := ca.CertPEM()
	for _, c := range certs {
		if !hasKey(c, ca.key) {
			out = append(out, encodePEM("CERTIFICATE", c.Raw)...)
		}
	}
	return out, err
}

// CertPEM returns the authority's certificate.
func (ca *CA) CertPEM() []byte { return encodePEM("CERTIFICATE", ca.cert.Raw) }

// KeyPEM returns the authority's private key.
func (ca *CA) KeyPEM() ([]byte, error) { return keyPEM(ca.key) }

// Issue creates one certificate of a node, for servers and clients. It is valid for the node's name, 127.0.0.1, ::1,
// localhost and hosts, which are names or IP addresses.
func (ca *CA) Issue(node string, hosts []string, now time.Time) (certPEM, keyBytes []byte, err error) {
	return ca.IssueSeries(node, hosts, now, now.Add(NodeLife))
}

// IssueSeries is Issue for a longer time: a certificate begins each year, all for one key, and the last one ends at until. With them
// a node renews its certificate by itself, and the key of the authority, with which one node could be any other, is on no node.
func (ca *CA) IssueSeries(node string, hosts []string, now, until time.Time) (certPEM, keyBytes []byte, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("make the certificate of %s: %w", node, err)
	}
	tmpl := &x509.Certificate{
		Subject:     pkix.Name{CommonName: node},
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		DNSNames:    []string{node, "localhost"},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
	}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip == nil {
			if !slices.Contains(tmpl.DNSNames, h) {
				tmpl.DNSNames = append(tmpl.DNSNames, h)
			}
		} else if !slices.ContainsFunc(tmpl.IPAddresses, ip.Equal) {
			tmpl.IPAddresses = append(tmpl.IPAddresses, ip)
		}
	}
	for from := now; tmpl.NotAfter.Before(until); from = from.Add(year) {
		tmpl.NotBefore, tmpl.NotAfter = from.Add(-early), from.Add(min(NodeLife, until.Sub(from)))
		cert, err := sign(tmpl, ca.cert, &key.PublicKey, ca.key)
		if err != nil {
			return nil, nil, fmt.Errorf("make the certificate of %s: %w", node, err)
		}
		certPEM = append(certPEM, encodePEM("CERTIFICATE", cert.Raw)...)
	}
	keyBytes, err = keyPEM(key)
	return certPEM, keyBytes, err
}

func sign(tmpl, parent *x509.Certificate, pub *ecdsa.PublicKey, key *ecdsa.PrivateKey) (*x509.Certificate, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, err
	}
	tmpl.SerialNumber = serial.Add(serial, big.NewInt(1)) // RFC 5280 section 4.1.2.2: positive
	der, err := x509.CreateCertificate(rand.Reader, tmpl, parent, pub, key)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

func encodePEM(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

func keyPEM(key *ecdsa.PrivateKey) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encode private key: %w", err)
	}
	return encodePEM("PRIVATE KEY", der), nil
}
