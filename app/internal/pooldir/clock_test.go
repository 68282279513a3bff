package pooldir

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestRenewWhatWasMadeWithAClockAhead(t *testing.T) {
	now := time.Now()
	p, err := Init(t.TempDir(), Options{Nodes: 1, Domain: "contoso.test", BasePort: 15000}, now.AddDate(1, 0, 0))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Renew(now); err != nil {
		t.Fatal(err)
	}
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{p.CA(), c.TLS.CA} {
		roots := x509.NewCertPool()
		roots.AddCert(certificate(t, file))
		if _, err := certificate(t, c.TLS.Cert).Verify(x509.VerifyOptions{Roots: roots, CurrentTime: now}); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
}

// The node of a single server has no copy of ca.pem, but its clients need the new file too.
func TestRenewNamesTheChangedAuthorityOfASingleServer(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	_, err := InitServer(dir, Options{Nodes: 1, Domain: "contoso.test", BasePort: 15000}, now.AddDate(1, 0, 0))
	if err == nil {
		err = os.Rename(filepath.Join(dir, UnfinishedFile), filepath.Join(dir, ConfigFile))
	}
	if err != nil {
		t.Fatal(err)
	}
	p, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, changed := range []bool{true, false} {
		all, err := p.Renew(now)
		if err != nil || slices.Contains(all[0].Files, p.CA()) != changed {
			t.Errorf("ca.pem has changed: %t; got %+v, %v", changed, all, err)
		}
	}
}
