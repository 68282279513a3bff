package drill

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"parley/app/internal/pki"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
)

// providerClient is the name of the sandbox at the provider.
const providerClient = "parley"

// provider is an OpenID Connect service for a sandbox. It signs in every visitor who knows the password of the drills, as one user.
type provider struct {
	server *http.Server
	issuer string
	ca     []byte // certificate of its authority, as PEM
	down   atomic.Bool
}

func startProvider(host, user, password string) (*provider, error) {
	ca, err := pki.NewCA("provider.test", time.Now())
	if err != nil {
		return nil, err
	}
	certPEM, keyPEM, err := ca.Issue("provider", []string{host}, time.Now())
	if err != nil {
		return nil, err
	}
	cert, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil {
		return nil, err
	}
	p := &provider{ca: ca.CertPEM()}
	pages, err := p.pages(user, password)
	if err != nil {
		return nil, err
	}
	l, err := tls.Listen("tcp", net.JoinHostPort(host, "0"), &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{cert}})
	if err != nil {
		return nil, err
	}
	p.issuer = "https://" + l.Addr().String()
	p.server = &http.Server{ReadHeaderTimeout: time.Minute, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError),
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if p.down.Load() {
				http.Error(w, "down for a drill", http.StatusServiceUnavailable)
				return
			}
			pages.ServeHTTP(w, r)
		})}
	go p.server.Serve(l) //nolint:errcheck // it ends with the sandbox
	return p, nil
}

// pages serves the authorization code flow. The code is the ID token itself, so the provider needs no state.
func (p *provider) pages(user, password string) (http.Handler, error) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.EdDSA, Key: private}, nil)
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	answer := func(pattern string, body func(*http.Request) any) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(body(r)) // the node reports a broken answer
		})
	}
	answer("GET /.well-known/openid-configuration", func(*http.Request) any {
		return map[string]any{"issuer": p.issuer, "authorization_endpoint": p.issuer + "/ask", "token_endpoint": p.issuer + "/token",
			"jwks_uri": p.issuer + "/keys", "id_token_signing_alg_values_supported": []jose.SignatureAlgorithm{jose.EdDSA}}
	})
	answer("GET /keys", func(*http.Request) any { return jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{Key: public}}} })
	answer("POST /token", func(r *http.Request) any {
		return map[string]any{"access_token": "unused", "token_type": "Bearer", "id_token": r.PostFormValue("code")}
	})
	mux.HandleFunc("GET /ask", func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get(passwordHeader)), []byte(password)) != 1 {
			http.Error(w, "only for drills", http.StatusForbidden)
			return
		}
		q := r.URL.Query()
		token, err := jwt.Signed(signer).Claims(map[string]any{"iss": p.issuer, "aud": providerClient, "sub": user, "email": user, "email_verified": true,
			"exp": time.Now().Add(time.Minute).Unix(), "nonce": q.Get("nonce")}).Serialize()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		http.Redirect(w, r, q.Get("redirect_uri")+"?"+url.Values{"state": {q.Get("state")}, "code": {token}}.Encode(), http.StatusSeeOther)
	})
	return mux, nil
}

// passwordHeader has the password of a visitor. Without one, other users of this machine could sign in to a copy of a real pool.
const passwordHeader = "Drill-Password"
