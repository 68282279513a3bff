package apiclient

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/pki"
	"parley/internal/admin/adminapi"
)

// Other nodes are asked if the certificate of one has expired.
func TestOneExpired(t *testing.T) {
	s := newSite(t)
	ca, err := pki.LoadCA(filepath.Join(s.dir.Dir, "ca.pem"), filepath.Join(s.dir.Dir, "ca.key"))
	if err != nil {
		t.Fatal(err)
	}
	cert, key, err := ca.Issue("n1", []string{"127.0.0.1"}, time.Now().AddDate(-20, 0, 0))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, b := range map[string][]byte{"ca.pem": ca.CertPEM(), "cert.pem": cert, "key.pem": key} {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	expired := s.serveWith(dir, s.api)
	var p adminapi.PoolInfo
	if err := s.client(expired, s.serve(s.api)).Do(t.Context(), getPool, &p); err != nil || p.Domain == "" {
		t.Errorf("%+v %v", p, err)
	}
	if err := s.client(expired, closed(t)).Do(t.Context(), getPool, &p); !errors.Is(err, ErrUntrusted) {
		t.Errorf("no other node is there: %v", err)
	}
}

// The error about a certificate that is not trusted has the advice that helps.
func TestUntrusted(t *testing.T) {
	for _, c := range []struct {
		err       error
		dir, want string
	}{
		{x509.CertificateInvalidError{Reason: x509.Expired}, "pool", "parley pool renew"},
		{x509.HostnameError{Certificate: &x509.Certificate{}, Host: "n1"}, "pool", "has moved"},
		{x509.UnknownAuthorityError{}, "", "ca.pem"},
		{x509.UnknownAuthorityError{}, "pool", "does not belong to the pool in pool"}, // the directory is that of the pool before a restore
	} {
		err := (&Client{dir: c.dir}).classify("https://n1:1", &tls.CertificateVerificationError{Err: c.err})
		if !errors.Is(err, ErrUntrusted) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: got %v, want advice with %q", c.err, err, c.want)
		}
	}
}
