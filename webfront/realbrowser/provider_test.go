package realbrowser

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

const (
	clientSecret   = "hidden"
	renewEvery     = 3 * time.Second
	providerButton = `//a[.="Sign in with Contoso"]`
)

// providerProgram is what differs between real OpenID Connect providers.
type providerProgram struct {
	command       func(*providerSite) *exec.Cmd
	signIn        func(b *browser, login string) // on the provider's page
	logoutPath    string
	confirmLogout func(*browser)
}

// providerSite is a provider behind a reverse proxy, and a pool of three nodes that uses it.
type providerSite struct {
	providerProgram
	t    *testing.T
	pool *nodes
	dir  string

	page, issuer string // URLs of the pool and of the reverse proxy
	listen       string // address of the provider's program
	accountsFile string // JSON: the user name for each login
	groupsFile   string // JSON: the logins in each group

	down            atomic.Bool
	granted, failed atomic.Int64 // requests for tokens
}

func (s *providerSite) write(name string, content []byte) (path string) {
	s.t.Helper()
	path = filepath.Join(s.dir, name)
	if err := os.WriteFile(path+".new", content, 0o600); err != nil {
		s.t.Fatal(err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		s.t.Fatal(err)
	}
	return path
}

func startProviderSite(t *testing.T, program providerProgram, accounts string, settings ...string) *providerSite {
	t.Helper()
	p := start(t)
	s := &providerSite{providerProgram: program, t: t, dir: t.TempDir(), listen: p.local(1)}
	s.page = (&nodes{place: p, t: t}).front()
	s.accountsFile = s.write("accounts.json", []byte(accounts))
	s.setGroups()
	s.startReverseProxy()
	s.pool = p.startPool(t, "oidc:", "  name: Contoso", "  issuer: "+s.issuer, "  client_id: parley",
		"  client_secret_file: "+s.write("secret", []byte(clientSecret)), "  claim: preferred_username",
		"  scopes: [openid, profile, offline_access]", "  ask_consent: true", "  create_accounts: true",
		"  renew_every: "+renewEvery.String(), strings.Join(settings, "\n"))
	run(t, program.command(s))
	s.pool.until("the provider", func() bool {
		return s.pool.status(s.issuer+"/.well-known/openid-configuration") == http.StatusOK
	})
	return s
}

func (s *providerSite) startReverseProxy() {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: s.listen})
	proxy.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelInfo) // the provider takes a while to start
	proxy.ModifyResponse = func(answer *http.Response) error {
		switch {
		case !strings.HasSuffix(answer.Request.URL.Path, "/token"):
		case answer.StatusCode == http.StatusOK:
			s.granted.Add(1)
		default:
			s.failed.Add(1)
		}
		return nil
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.down.Load() {
			http.Error(w, "down for maintenance", http.StatusServiceUnavailable)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	s.t.Cleanup(server.Close)
	s.issuer = server.URL
}

// signedIn returns a new browser that shows the lobby.
func (s *providerSite) signedIn(login string) *browser {
	b := openLate(s.t, s.pool.place, s.page)
	b.quiet = true // what the provider's page says in the console is not our business
	s.pool.until("the pool to know that the provider answers", func() bool { return s.warning() == "" })
	b.click(providerButton)
	s.signIn(b, login)
	b.click(lobby)
	return b
}

// warning returns what the nodes' health checks say about the provider.
func (s *providerSite) warning() (lines string) {
	out, _ := exec.Command(s.pool.parley, "doctor", "--dir", s.pool.dir).CombinedOutput() // it fails if it has findings
	for line := range strings.Lines(string(out)) {
		if strings.Contains(line, "Contoso") {
			lines += line
		}
	}
	return lines
}

func (s *providerSite) waitForMore(what string, counter *atomic.Int64, more int64) {
	s.t.Helper()
	want := counter.Load() + more
	s.pool.until(what, func() bool { return counter.Load() >= want })
}

func (s *providerSite) killLeader() {
	s.t.Helper()
	number := 0
	for line := range strings.Lines(s.pool.verb(s.t, "pool", "status", "--json")) {
		var node struct{ Node, State string }
		if json.Unmarshal([]byte(line), &node) == nil && node.State == "leader" {
			number, _ = strconv.Atoi(strings.TrimPrefix(node.Node, "n"))
		}
	}
	if number == 0 {
		s.t.Fatal("the pool has no leader")
	}
	s.waitForMore("a renewal", &s.granted, 1)
	time.Sleep(renewEvery / 3) // a token that only the killed node knows is lost, as the manual says
	s.pool.kill(number - 1)
}

// inNewTab does something in a further tab, which stays open.
func (b *browser) inNewTab(address string, do func(*browser)) {
	b.t.Helper()
	var first string
	var second struct{ Handle string }
	b.call("GET", "/window", nil, &first)
	b.call("POST", "/window/new", map[string]string{"type": "tab"}, &second)
	b.call("POST", "/window", map[string]string{"handle": second.Handle}, nil)
	b.call("POST", "/url", map[string]string{"url": address}, nil)
	do(b)
	b.call("POST", "/window", map[string]string{"handle": first}, nil)
}

func (b *browser) postInOpenRoom(text string) {
	b.t.Helper()
	b.enter(box, text+enterKey)
	b.find(article(text))
}

func followProvider(t *testing.T, program providerProgram) {
	t.Run("sign-ins", func(t *testing.T) { followSignIns(t, program) })
	t.Run("groups", func(t *testing.T) { followGroups(t, program) })
}

// followSignIns shows that sign-ins and accounts follow what happens at a provider.
func followSignIns(t *testing.T, program providerProgram) {
	t.Helper()
	s := startProviderSite(t, program, `{"marries": "ann.lee", "leaves": "lou", "fired": "fred"}`)

	leaves := s.signedIn("leaves")
	s.waitForMore("renewals", &s.granted, 2)
	leaves.postInOpenRoom("before the logout")
	leaves.inNewTab(s.issuer+s.logoutPath, s.confirmLogout)
	leaves.find(providerButton)

	fired := s.signedIn("fired")
	s.waitForMore("renewals", &s.granted, 2)
	fired.postInOpenRoom("before the account is disabled")
	s.write("accounts.json", []byte(`{"marries": "ann.lee"}`))
	fired.find(providerButton)

	ann := s.signedIn("marries")
	ann.inNewTab(s.page, func(b *browser) { b.find(lobby) })
	s.down.Store(true)
	s.pool.until("a warning about the outage", func() bool { return s.warning() != "" })
	time.Sleep(2 * renewEvery)
	ann.postInOpenRoom("during the outage")
	s.down.Store(false)
	s.waitForMore("renewals after the outage", &s.granted, 2)

	s.write("secret", []byte("one that has expired"))
	s.pool.until("a warning about the secret", func() bool { return strings.Contains(s.warning(), "client secret") })
	ann.postInOpenRoom("with the expired secret")
	s.write("secret", []byte(clientSecret))
	s.waitForMore("renewals with the new secret", &s.granted, 2)

	s.write("accounts.json", []byte(`{"marries": "ann.kim"}`))
	renamed := s.signedIn("marries")
	users := s.pool.verb(t, "user", "list")
	if !strings.Contains(users, "ann.kim@") || strings.Contains(users, "ann.lee@") {
		t.Errorf("the account is not renamed:\n%s", users)
	}
	renamed.inNewTab(s.page, func(b *browser) { b.find(lobby) })
	refused := s.failed.Load()
	s.killLeader()
	s.waitForMore("renewals by the next leader", &s.granted, 4)
	renamed.postInOpenRoom("after the leader was killed")
	if more := s.failed.Load() - refused; more > 0 {
		t.Errorf("the provider has refused %d tokens", more)
	}
}
