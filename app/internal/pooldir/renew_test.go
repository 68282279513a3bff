package pooldir

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"parley/app/internal/pki"
)

func certificate(t *testing.T, file string) *x509.Certificate {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	block, _ := pem.Decode(b)
	if block == nil {
		t.Fatalf("%s: no PEM", file)
	}
	c, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// All certificates have expired, also that of the authority. One call renews them, and the names that an operator has
// added remain.
func TestRenewWhatHasExpired(t *testing.T) {
	now := time.Now()
	dir := filepath.Join(t.TempDir(), "pool")
	p, err := Init(dir, Options{Nodes: 2, Domain: "a.test", BasePort: 20000, Hosts: []string{"192.0.2.1", "two.a.test"}}, now.Add(-21*365*24*time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	check := func() (problems int) {
		t.Helper()
		found, err := p.Check(now)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range found {
			if f.Problem != nil {
				problems++
			}
		}
		return problems
	}
	if check() != 2 {
		t.Error("expired certificates were accepted")
	}
	stranger, err := pki.NewCA("b.test", now)
	if err != nil {
		t.Fatal(err)
	}
	roots := filepath.Join(dir, "n1", CAFile)
	b, err := os.ReadFile(roots)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(roots, append(b, stranger.CertPEM()...), 0o600); err != nil {
		t.Fatal(err)
	}
	all, err := p.Renew(now)
	if err != nil || len(all) != 2 || all[1].Host != "two.a.test" || len(all[0].Files) != 3 {
		t.Fatalf("%+v %v", all, err)
	}
	if n := check(); n != 0 {
		t.Errorf("%d problems after the renewal", n)
	}
	c := certificate(t, filepath.Join(dir, "n1", "cert.pem"))
	for _, name := range []string{"n1", "a.test", "192.0.2.1", "n1.a.test", "127.0.0.1"} {
		if err := c.VerifyHostname(name); err != nil {
			t.Error(err)
		}
	}
	kept, err := os.ReadFile(roots)
	if err != nil {
		t.Fatal(err)
	}
	if block, rest := pem.Decode(kept); block == nil || string(rest) != string(stranger.CertPEM()) {
		t.Error("the operator's own authority is missing")
	}
	// The next call does not renew the authority, which still has the same key.
	before := certificate(t, p.CA())
	if all, err = p.Renew(now); err != nil || len(all[0].Files) != 2 {
		t.Errorf("%+v %v", all, err)
	}
	if after := certificate(t, p.CA()); !after.Equal(before) || after.NotAfter.Before(now.Add(pki.NodeLife)) {
		t.Error("the authority was renewed without need")
	}
}

// A renewed node and a node with the old files trust each other.
func TestRenewedAuthorityIsTheSame(t *testing.T) {
	then := time.Now().Add(-16 * 365 * 24 * time.Hour)
	p, err := Init(filepath.Join(t.TempDir(), "pool"), Options{Nodes: 1, Domain: "a.test", BasePort: 20000}, then)
	if err != nil {
		t.Fatal(err)
	}
	old := certificate(t, p.CA())
	if _, err := p.Renew(time.Now()); err != nil {
		t.Fatal(err)
	}
	if certificate(t, p.CA()).Equal(old) {
		t.Fatal("the authority ends before the certificates, and was not renewed")
	}
	roots := x509.NewCertPool()
	roots.AddCert(old)
	leaf := certificate(t, filepath.Join(p.Dir, "n1", "cert.pem"))
	if _, err := leaf.Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}); err != nil {
		t.Error(err)
	}
}

// Nodes that are added get the names and ports of the pool, and clients with its ca.pem accept them. No other site is accepted.
func TestFurtherNames(t *testing.T) {
	now := time.Now()
	p, err := Init(t.TempDir(), Options{Nodes: 1, Domain: "a.test", BasePort: 20000, Hosts: []string{"192.0.2.1"}, Names: []string{"chat.b.test"}, SamePorts: true}, now)
	if err != nil {
		t.Fatal(err)
	}
	if _, addr, err := p.AddNode("n2", "two.c.test", "", now); err != nil || addr != "two.c.test:20013" || !slices.Equal(p.Permitted, []string{"two.c.test"}) {
		t.Fatal(addr, p.Permitted, err)
	}
	if err := p.AddNames([]string{"192.0.2.99"}); err != nil {
		t.Fatal(err)
	}
	verify := func(node string, names ...string) {
		t.Helper()
		roots := x509.NewCertPool()
		roots.AddCert(certificate(t, p.CA()))
		for _, name := range names {
			if _, err := certificate(t, filepath.Join(p.Dir, node, "cert.pem")).Verify(x509.VerifyOptions{Roots: roots, DNSName: name}); err != nil {
				t.Errorf("%s: %v", node, err)
			}
		}
	}
	verify("n2", "chat.b.test", "two.c.test")
	if p, err = Open(p.Dir); err != nil {
		t.Fatal(err)
	}
	if _, err := p.Renew(now); err != nil {
		t.Fatal(err)
	}
	verify("n1", "chat.b.test", "192.0.2.99")
	verify("n2", "chat.b.test", "192.0.2.99")
	if got := certificate(t, p.CA()).PermittedDNSDomains; !slices.Contains(got, "a.test") || slices.Contains(got, "b.test") {
		t.Errorf("the authority permits %v", got)
	}
}
