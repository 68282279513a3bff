package httpd

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"parley/internal/front/httpd/proxies"
)

// inProcess passes a request to a handler, as if it came from a node or from somebody else.
type inProcess struct {
	to   http.Handler
	node bool
}

func (p inProcess) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.RemoteAddr, r.TLS = "127.0.0.2:4000", &tls.ConnectionState{}
	if p.node {
		r.TLS.VerifiedChains = [][]*x509.Certificate{{{}}}
	}
	w := httptest.NewRecorder()
	p.to.ServeHTTP(w, r)
	return w.Result(), nil
}

// The guard of passwords and the log of sign-ins go by RemoteAddr.
func TestRelayedClientsKeepTheirAddress(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.RemoteAddr) })
	trust := proxies.New(proxies.Settings{ForwardedHeader: "Forwarded"}, logger, nil)
	other := New(t.Context(), trust.Handler(echo), logger).Handler
	for _, c := range []struct {
		client, claims string
		node           bool
		want           string
	}{
		{"192.0.2.1:5000", "", true, "192.0.2.1:0"},
		{"[2001:db8::1]:5000", "", true, "[2001:db8::1]:0"},
		{"192.0.2.1:5000", "192.0.2.99", true, "192.0.2.1:0"},
		{"192.0.2.1:5000", "", false, "127.0.0.2:4000"},
	} {
		r, w := httptest.NewRequest("GET", "/chat/v1/session", nil), httptest.NewRecorder()
		if r.RemoteAddr = c.client; c.claims != "" {
			r.Header.Set("X-Forwarded-For", c.claims)
		}
		Relay(t.Context(), w, r, "n2", inProcess{other, c.node}, logger)
		if got := w.Body.String(); got != c.want {
			t.Errorf("%+v: the other node sees %s", c, got)
		}
	}
}
