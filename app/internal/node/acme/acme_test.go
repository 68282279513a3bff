package acme

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
)

// A pool that always fails stays within five orders an hour, and one that has its certificate orders none until it is due.
func TestPauses(t *testing.T) {
	var s state
	var orders []time.Time
	now := time.Now()
	for range 24 * 60 {
		if now = now.Add(time.Minute); s.mayOrder("a", now) {
			s.begin("a", now)
			if s.mayOrder("a", now.Add(orderWithin-time.Second)) {
				t.Fatal("a new leader would order while the old one does")
			}
			s.end(issued{}, errors.New("no"), now)
			orders = append(orders, now)
		}
	}
	if len(orders) < 10 || len(orders) > 15 || orders[5].Sub(orders[0]) < time.Hour {
		t.Errorf("%v", orders)
	}
	if !s.mayOrder("b", now) {
		t.Error("corrected settings have to wait")
	}
	s.begin("b", now)
	s.end(issued{Settings: "b", Due: now.Add(time.Hour)}, nil, now)
	if s.mayOrder("b", now) || !s.mayOrder("b", now.Add(time.Hour)) {
		t.Errorf("%+v", s)
	}
}

func keeper(t *testing.T, directory string, others ...*Keeper) *Keeper {
	c := Config{ACME: config.ACME{Directory: directory, Names: []string{"chat.example.test"}}, File: filepath.Join(t.TempDir(), "acme.json"), Logger: slog.New(slog.DiscardHandler)}
	var all []Other
	for _, o := range others {
		s := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.TLS = &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{nil}}
			o.ServeHTTP(w, r)
		}))
		t.Cleanup(s.Close)
		all = append(all, Other{HTTPS: s.Listener.Addr().String(), Client: s.Client()})
	}
	c.Others = func() []Other { return all }
	return New(c)
}

// shareWithAll repeats an exchange that was too slow.
func shareWithAll(t *testing.T, k *Keeper) {
	t.Helper()
	for range 20 {
		if k.share(t.Context()) {
			return
		}
	}
	t.Fatal("a node does not answer")
}

// The certificate and the answers reach the nodes with the same settings, outlive a restart, and are for nobody else.
func TestShare(t *testing.T) {
	ca, err := pki.NewCA("example.test", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	cert, key, err := ca.Issue("chat.example.test", nil, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	const path = "/.well-known/acme-challenge/token"
	follower, changed := keeper(t, "https://a.test"), keeper(t, "https://b.test")
	leader := keeper(t, "https://a.test", follower, changed)
	leader.change(func(s *state) {
		s.Issued = issued{leader.settings, string(cert) + string(key), time.Now().Add(time.Hour)}
		s.Attempt = attempt{Serial: 1, Answers: map[string]string{path: "answer", "chat.example.test": string(cert) + string(key)}}
	})
	shareWithAll(t, leader)
	empty := keeper(t, "https://a.test", follower)
	shareWithAll(t, empty)
	for name, k := range map[string]*Keeper{"follower": follower, "restarted": New(follower.cfg), "with a new disk": empty} {
		w := httptest.NewRecorder()
		k.Plain("https://chat.example.test/").ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		if c, err := k.Public(); c == nil || err != nil || w.Body.String() != "answer" || k.Challenge("Chat.example.test") == nil || k.Challenge("x") != nil {
			t.Errorf("%s: %v, %q", name, err, w.Body)
		}
	}
	if c, err := changed.Public(); c != nil || err == nil {
		t.Error("the certificate of another authority was taken")
	}
	w := httptest.NewRecorder()
	follower.ServeHTTP(w, httptest.NewRequest("POST", "https://n2"+Path, strings.NewReader("{}")))
	if w.Code != http.StatusForbidden {
		t.Errorf("a client gets %d", w.Code)
	}
	if st, err := os.Stat(follower.cfg.File); err != nil || st.Mode().Perm() != 0o600 {
		t.Errorf("%v %v", st, err)
	}
}

// An order that the authority refuses is not repeated before the time that it names, and health has its words.
func TestRateLimit(t *testing.T) {
	posts := 0
	authority := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Replay-Nonce", "nonce")
		if r.Method != http.MethodPost {
			at := `"http://` + r.Host + `/x"`
			_, _ = io.WriteString(w, `{"newAccount":`+at+`,"newNonce":`+at+`,"newOrder":`+at+`}`)
			return
		}
		posts++
		w.Header().Set("Retry-After", "86400")
		w.WriteHeader(http.StatusTooManyRequests)
		_, _ = io.WriteString(w, `{"type":"urn:ietf:params:acme:error:rateLimited","detail":"too\nmany"}`)
	}))
	k := keeper(t, authority.URL)
	k.renew(t.Context())
	authority.Close()
	k = New(k.cfg)
	if _, err := k.Public(); posts != 1 || err == nil || !strings.Contains(err.Error(), "too many") {
		t.Errorf("%d requests: %v", posts, err)
	}
	if k.state.mayOrder(k.settings, time.Now().Add(23*time.Hour)) || !k.state.mayOrder(k.settings, time.Now().Add(25*time.Hour)) {
		t.Errorf("%+v", k.state.Attempt)
	}
}

// With another generation a node orders anew, and takes the old account neither from its disk nor from other nodes.
func TestGeneration(t *testing.T) {
	old := keeper(t, "https://a.test")
	k := keeper(t, "https://a.test", old)
	old.change(func(s *state) {
		s.Account, s.Issued = []byte("stolen"), issued{Settings: old.settings, Due: time.Now().Add(time.Hour)}
	})
	shareWithAll(t, k)
	raised := k.cfg
	raised.Generation++
	k = New(raised)
	shareWithAll(t, k)
	if k.state.Account != nil || !k.state.mayOrder(k.settings, time.Now()) {
		t.Errorf("the node goes on with the old keys: %+v", k.state)
	}
	k.change(func(s *state) { s.Account = []byte("new") })
	if account := New(raised).state.Account; string(account) != "new" {
		t.Errorf("after a restart the account is %q", account)
	}
}
