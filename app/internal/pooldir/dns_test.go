package pooldir

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"testing"
)

func TestLackedByCertificate(t *testing.T) {
	leaf := &x509.Certificate{Subject: pkix.Name{CommonName: "N1.a.test"}, DNSNames: []string{"n1.a.test", "n2.a.test"},
		CRLDistributionPoints: []string{"http://ca.a.test/list.crl"}}
	for host, want := range map[string]string{
		"n1.a.test": "",
		"n2.a.test": "that name as its subject",
		"n3.a.test": "that name",
	} {
		if got := lackedByCertificate(leaf, host); got != want {
			t.Errorf("%s: got %q, want %q", host, got, want)
		}
	}
	leaf.CRLDistributionPoints = nil
	if got := lackedByCertificate(leaf, "n3.a.test"); got != "that name and a CRL distribution point" {
		t.Errorf("without a distribution point: %q", got)
	}
}
