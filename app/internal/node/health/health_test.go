package health

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/datadir/disk"
	"parley/log/event"
	"parley/webfront/ops"
)

// readyz returns /readyz as it is with one check.
func readyz(err error) string {
	w := httptest.NewRecorder()
	ops.Handler(prometheus.NewRegistry(), []ops.Check{{Name: "x", Run: func(context.Context) error { return err }}}).
		ServeHTTP(w, httptest.NewRequest("GET", "/readyz?verbose", nil))
	return fmt.Sprint(w.Code, " ", w.Body.String())
}

func TestCertificateProblem(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	const day = 24 * time.Hour
	for _, c := range []struct {
		left  time.Duration
		files error
		want  string
	}{
		{61 * day, nil, "200 [+]x ok"},
		{60 * day, nil, "200 [!]x warning: the certificate of this node expires within 60 days, on 2030-03-02"},
		{14 * day, nil, "200 [!]x warning: the certificate of this node expires within 14 days"},
		{3 * day, nil, "200 [!]x warning: the certificate of this node expires within 3 days"},
		{0, nil, "503 [-]x failed: the certificate of this node expired on 2030-01-01"},
		{61 * day, errors.New("no key"), "200 [!]x warning: the new certificate files cannot be used"},
		{-day, errors.New("no key"), "503 [-]x failed: the certificate of this node expired"},
	} {
		if got := readyz(certProblem(now.Add(c.left), now, c.files)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%v left, files %v: %s, want %s", c.left, c.files, got, c.want)
		}
	}
}

func TestDiskProblem(t *testing.T) {
	for _, c := range []struct {
		room disk.Room
		err  error
		want string
	}{
		{disk.Room{Free: 50 << 30, Total: 100 << 30}, nil, "200 [+]x ok"},
		{disk.Room{Free: 9 << 30, Total: 100 << 30}, nil, "200 [!]x warning: the data disk is nearly full"},
		{disk.Room{Free: 100 << 30, Total: 10 << 40}, nil, "200 [+]x ok"}, // little of a large disk is much
		{disk.Room{Free: 1 << 20, Total: 100 << 30}, nil, "503 [-]x failed: the data disk is full"},
		{disk.Room{}, syscall.EIO, "200 [!]x warning: the free space of the data disk is not known"},
		{disk.Room{}, errors.ErrUnsupported, "200 [?]x not checked"},
	} {
		if got := readyz(diskProblem(c.room, c.err)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v, %v: %s, want %s", c.room, c.err, got, c.want)
		}
	}
}

func TestPulse(t *testing.T) {
	var p Pulse
	for i, c := range []struct {
		applied, committed event.Offset
		want               bool
	}{
		{0, 0, true},
		{0, 10, true}, // it may have been committed just now
		{0, 10, false},
		{5, 20, true}, // behind, and it moves
		{5, 30, false},
		{30, 30, true},
		{30, 30, true}, // nothing to do
	} {
		if got := p.Beats(c.applied, c.committed); got != c.want {
			t.Errorf("look %d: %+v gives %v", i+1, c, got)
		}
	}
}

func TestPublicProblem(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		life, left time.Duration
		newer      error
		want       string
	}{
		{90 * day, 29 * day, nil, "<nil>"},
		{6 * day, 2 * day, nil, "<nil>"},
		{365 * day, 31 * day, nil, "<nil>"},
		{365 * day, 30 * day, nil, "the certificate for a.test expires on 2030-01-31T00:00:00Z: renew it"},
		{90 * day, 80 * day, errors.New("no key"), "no key"},
		{90 * day, -day, errors.New("no key"), "the certificate for a.test expired on 2029-12-31T00:00:00Z: no key"},
	} {
		cert := &x509.Certificate{DNSNames: []string{"a.test"}, NotBefore: now.Add(c.left - c.life), NotAfter: now.Add(c.left)}
		if got := fmt.Sprint(publicProblem(cert, now, c.newer)); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// The check is not ok for a certificate with which clients may not get in.
func TestPublicNameAndChain(t *testing.T) {
	now := time.Now()
	public, key, _ := ed25519.GenerateKey(rand.Reader)
	issuer := func(days int) []byte {
		der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{Subject: pkix.Name{CommonName: "Issuing"}, NotBefore: now.AddDate(-5, 0, 0), NotAfter: now.AddDate(0, 0, days)},
			&x509.Certificate{Subject: pkix.Name{CommonName: "Root"}}, public, key)
		if err != nil {
			t.Fatal(err)
		}
		return der
	}
	leaf := &x509.Certificate{DNSNames: []string{"a.test"}, RawIssuer: []byte("Issuing"), NotBefore: now, NotAfter: now.AddDate(0, 0, 90)}
	for _, c := range []struct {
		chain      [][]byte
		host, want string
	}{
		{[][]byte{nil, issuer(60)}, "a.test", ""},
		{[][]byte{nil, issuer(60)}, "b.test", "those that ask for b.test"},
		{[][]byte{nil, issuer(10)}, "", `has "CN=Issuing", which is valid only until`},
		{[][]byte{nil, issuer(-1)}, "", `has "CN=Issuing", which is valid only until`},
		{[][]byte{nil}, "", "not checked: the file lacks the certificate of the issuer"},
	} {
		err := PublicCertificate(func() (*tls.Certificate, error) { return &tls.Certificate{Leaf: leaf, Certificate: c.chain}, nil }, c.host)
		if got := readyz(err); (err == nil) != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s, want %s", got, c.want)
		}
	}
}
