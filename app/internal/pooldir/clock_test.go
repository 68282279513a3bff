package pooldir

import (
	"crypto/x509"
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
