package apiclient

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
)

// site is the directory of a pool, with servers that use its certificates.
type site struct {
	t   *testing.T
	dir *pooldir.Pool
	api http.Handler
}

func newSite(t *testing.T) *site {
	t.Helper()
	p, err := pooldir.Init(filepath.Join(t.TempDir(), "pool"), pooldir.Options{Nodes: 2, Domain: admintest.Domain, BasePort: 20000}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	pool := admintest.New(t, "")
	api, err := admin.New(core.Options{Pool: pool, Log: pool.Log, Node: "n1", Logger: slog.New(slog.DiscardHandler),
		Now: pool.Now, NewID: pool.NewID,
		Credentials: []core.Credential{{Name: "admin", SHA256: c.Admin.Credentials[0].SHA256}}})
	if err != nil {
		t.Fatal(err)
	}
	return &site{t, p, api}
}

// serve starts a server with the certificate of n1 and returns its address.
func (s *site) serve(h http.Handler) string {
	s.t.Helper()
	return s.serveWith(filepath.Join(s.dir.Dir, "n1"), h)
}

func (s *site) serveWith(dir string, h http.Handler) string {
	s.t.Helper()
	cert, err := tls.LoadX509KeyPair(filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem"))
	if err != nil {
		s.t.Fatal(err)
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	withReadiness := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/readyz" {
			h.ServeHTTP(w, r)
		}
	})
	srv := &http.Server{Handler: withReadiness, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)}
	ln = tls.NewListener(ln, &tls.Config{Certificates: []tls.Certificate{cert}})
	go srv.Serve(ln)                    //nolint:errcheck // closed below
	s.t.Cleanup(func() { srv.Close() }) //nolint:errcheck // the test has ended
	return ln.Addr().String()
}

func (s *site) client(addrs ...string) *Client {
	s.t.Helper()
	c, err := New(Options{Server: addrs[0], Dir: s.dir.Dir})
	if err != nil {
		s.t.Fatal(err)
	}
	for _, a := range addrs[1:] {
		c.urls = append(c.urls, "https://"+a)
	}
	return c
}

// closed returns an address without a listener.
func closed(t *testing.T) string {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close() //nolint:errcheck // only its address is needed
	return ln.Addr().String()
}

var getPool = Request{Method: "GET", Path: []string{"pool"}}

// The first node that can answer is used. A change has the same key on each node.
func TestNodesAreTried(t *testing.T) {
	s := newSite(t)
	var keys []string
	busy := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		keys = append(keys, r.Header.Get(adminapi.KeyHeader))
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(503)
		fmt.Fprint(w, `{"status":503,"code":"unavailable","detail":"nobody leads"}`)
	})
	live := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		keys = append(keys, r.Header.Get(adminapi.KeyHeader))
		s.api.ServeHTTP(w, r)
	})
	dead, busyAddr := closed(t), s.serve(busy)
	c := s.client(dead, busyAddr, s.serve(live))
	name := "General"
	var cat objects.Category
	err := c.Do(t.Context(), Request{Method: "POST", Path: []string{"categories"}, Key: "k1", Body: objects.CategoryChange{Name: &name}}, &cat)
	if err != nil || cat.Category != "General" || strings.Join(keys, ",") != "k1,k1" {
		t.Errorf("%+v, keys %v, %v", cat, keys, err)
	}
	err = s.client(dead, closed(t), busyAddr).Do(t.Context(), getPool, nil)
	if !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), "nobody leads") || strings.Count(err.Error(), "connection refused") != 1 {
		t.Errorf("nobody can: %v", err)
	}
	// A refusal is a final answer, so other nodes are not asked.
	keys = nil
	err = s.client(s.serve(live), busyAddr).Do(t.Context(), Request{Method: "GET", Path: []string{"rooms", "a/b c"}}, nil)
	if p := new(adminapi.Problem); !errors.As(err, &p) || !errors.Is(err, chat.ErrNotFound) || !strings.Contains(p.Detail, `"a/b c"`) || len(keys) != 1 {
		t.Errorf("refused: %v, %d requests", err, len(keys))
	}
}

// While the leadership changes, each node says that another one leads. A request with patience is sent again.
func TestPatience(t *testing.T) {
	s := newSite(t)
	asked := 0
	c := s.client(s.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if asked++; asked < 3 {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(503)
			fmt.Fprint(w, `{"status":503,"code":"unavailable","detail":"this node does not lead"}`)
			return
		}
		s.api.ServeHTTP(w, r)
	})))
	if err := c.Do(t.Context(), getPool, nil); !errors.Is(err, ErrUnavailable) || asked != 1 {
		t.Errorf("without patience: %v after %d requests", err, asked)
	}
	patient := getPool
	patient.Patience = time.Minute
	if err := c.Do(t.Context(), patient, nil); err != nil || asked != 3 {
		t.Errorf("with patience: %v after %d requests", err, asked)
	}
}

// A request needs no patience to wait for a busy node, and it waits as long as the node asks.
func TestBusy(t *testing.T) {
	s := newSite(t)
	var asked []time.Time
	c := s.client(closed(t), s.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if asked = append(asked, time.Now()); len(asked) == 1 {
			w.WriteHeader(503)
			fmt.Fprint(w, `{"status":503,"code":"unavailable","detail":"the server is busy","retry_after":1}`)
			return
		}
		s.api.ServeHTTP(w, r)
	})))
	if err := c.Do(t.Context(), getPool, nil); err != nil || len(asked) != 2 || asked[1].Sub(asked[0]) < time.Second {
		t.Errorf("%v after requests at %v", err, asked)
	}
}

// The status is that of a node that knows the leader, and not of one that does not belong to the pool.
func TestStatusOfThePool(t *testing.T) {
	s := newSite(t)
	says := func(text string) string {
		return s.serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, text) }))
	}
	alone := says(`[{"node":"n1","state":"outside"}]`)
	member := says(`[{"node":"n2","state":"leader"},{"node":"n3","state":"voter"}]`)
	for _, c := range []struct {
		ask  []string
		want int
	}{{[]string{alone, closed(t), member}, 2}, {[]string{member, alone}, 2}, {[]string{closed(t), alone}, 1}} {
		if all, err := s.client(c.ask...).Status(t.Context()); err != nil || len(all) != c.want {
			t.Errorf("%v, %v", all, err)
		}
	}
}

// Each node that is tried gets the complete upload, except a node that refuses it at once. The caller learns which
// nodes do not show the change yet.
func TestUpload(t *testing.T) {
	s := newSite(t)
	body := strings.Repeat("a line\n", 1<<17)
	var got, refused int64
	busy := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n, err := io.Copy(io.Discard, r.Body)
		if err != nil {
			t.Error(err)
		}
		got += n
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(503)
		fmt.Fprint(w, `{"status":503,"code":"unavailable","detail":"nobody leads"}`)
	})
	live := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n, err := io.Copy(io.Discard, r.Body)
		if err != nil {
			t.Error(err)
		}
		got += n
		w.Header().Set(adminapi.UnconfirmedHeader, "n2 (down)")
		fmt.Fprintln(w, `{"done":true}`)
	})
	opened := 0
	var unconfirmed string
	req := Request{Method: "POST", Path: []string{"data", "import"}, Unconfirmed: func(nodes string) { unconfirmed = nodes },
		Upload: func() (io.ReadCloser, error) {
			opened++
			return io.NopCloser(strings.NewReader(body)), nil
		}}
	lines := 0
	err := s.client(closed(t), s.serve(busy), s.serve(live)).Stream(t.Context(), req, func([]byte) error { lines++; return nil })
	if err != nil || got != 2*int64(len(body)) || lines != 1 || opened != 2 || unconfirmed != "n2 (down)" {
		t.Errorf("%v: %d bytes, %d lines, opened %d times, unconfirmed %q", err, got, lines, opened, unconfirmed)
	}
	denies := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(403)
		fmt.Fprint(w, `{"status":403,"code":"forbidden","detail":"you may not"}`)
	})
	req.Upload = func() (io.ReadCloser, error) {
		return io.NopCloser(readFunc(func(b []byte) (int, error) {
			refused += int64(len(b))
			return len(b), nil // it never ends
		})), nil
	}
	if err := s.client(s.serve(denies)).Stream(t.Context(), req, func([]byte) error { return nil }); !errors.Is(err, chat.ErrForbidden) || refused > 1<<20 {
		t.Errorf("%v, after %d bytes", err, refused)
	}
}

type readFunc func([]byte) (int, error)

func (f readFunc) Read(b []byte) (int, error) { return f(b) }

func TestTrust(t *testing.T) {
	s := newSite(t)
	addr := s.serve(s.api)
	token, err := os.ReadFile(s.dir.Token())
	if err != nil {
		t.Fatal(err)
	}
	elsewhere := filepath.Join(t.TempDir(), "my.token")
	write := func(name string, b []byte) {
		t.Helper()
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(elsewhere, token)
	try := func(o Options) error {
		c, err := New(o)
		if err != nil {
			return err
		}
		return c.Do(t.Context(), getPool, nil)
	}
	if err := try(Options{Server: "https://" + addr, Credentials: s.dir.Token()}); err != nil {
		t.Errorf("credential in the pool's directory: %v", err)
	}
	if err := try(Options{Server: addr, Credentials: elsewhere}); !errors.Is(err, ErrUntrusted) || errors.Is(err, ErrUnavailable) {
		t.Errorf("no CA: %v", err)
	}
	ca, err := os.ReadFile(s.dir.CA())
	if err != nil {
		t.Fatal(err)
	}
	write(filepath.Join(filepath.Dir(elsewhere), "ca.pem"), ca)
	if err := try(Options{Server: addr, Credentials: elsewhere}); err != nil {
		t.Errorf("CA next to the credential: %v", err)
	}
	write(elsewhere, []byte("parley_guess\n"))
	if err := try(Options{Server: addr, Credentials: elsewhere}); err == nil || !strings.Contains(err.Error(), "does not accept the credential") {
		t.Errorf("wrong token: %v", err)
	}
	for name, o := range map[string]Options{
		"plain HTTP":    {Server: "http://" + addr, Credentials: elsewhere},
		"a path":        {Server: "https://" + addr + "/api", Credentials: elsewhere},
		"no credential": {Server: addr},
		"no such file":  {Server: addr, Credentials: "/nowhere"},
		"no such dir":   {Dir: "/nowhere"},
	} {
		if _, err := New(o); err == nil {
			t.Errorf("%s was taken", name)
		}
	}
}

func TestNodeByName(t *testing.T) {
	s := newSite(t)
	for server, want := range map[string]string{
		"":                    "https://127.0.0.1:20012 https://127.0.0.1:20022",
		"n2":                  "https://127.0.0.1:20022",
		"https://127.0.0.1:9": "https://127.0.0.1:9",
		"127.0.0.1:9":         "https://127.0.0.1:9",
	} {
		c, err := New(Options{Server: server, Dir: s.dir.Dir})
		if err != nil || strings.Join(c.urls, " ") != want {
			t.Errorf("%q: %v, %v", server, c, err)
		}
	}
	if c, err := New(Options{Server: "chat", Dir: s.dir.Dir}); err != nil || len(c.urls) != 1 {
		t.Errorf("a host without a domain: %v", err)
	}
	if _, err := New(Options{Server: "n9", Dir: s.dir.Dir}); err == nil || !strings.Contains(err.Error(), `no node "n9" with an HTTPS address; use one of n1, n2,`) {
		t.Errorf("a node that does not exist: %v", err)
	}
	for addr, want := range map[string]string{"0.0.0.0:1": "127.0.0.1:1", "[::]:1": "127.0.0.1:1", ":1": "127.0.0.1:1", "192.0.2.1:1": "192.0.2.1:1"} {
		if got := Reachable(addr); got != want {
			t.Errorf("%s: %s", addr, got)
		}
	}
}

func TestCredentialFollowsNoRedirect(t *testing.T) {
	s := newSite(t)
	target := s.serve(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("the redirect was followed")
	}))
	redirecting := s.serve(http.RedirectHandler("https://"+target+"/", http.StatusTemporaryRedirect))
	err := s.client(redirecting).Do(t.Context(), getPool, nil)
	if err == nil || !strings.Contains(err.Error(), "307") {
		t.Errorf("got %v, want the status of the redirect", err)
	}
}

func TestStream(t *testing.T) {
	s := newSite(t)
	n := 0
	events := Request{Method: "GET", Path: []string{"log", "events"}}
	if err := s.client(s.serve(s.api)).Stream(t.Context(), events, func([]byte) error { n++; return nil }); err != nil || n != 3 { // the events of pool and node, and the record of this request
		t.Errorf("%d lines, %v", n, err)
	}
	broken := func(h http.HandlerFunc) error {
		return s.client(s.serve(h)).Stream(t.Context(), events, func([]byte) error { return nil })
	}
	err := broken(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "{\"offset\":1}\n{\"problem\":{\"status\":500,\"code\":\"corrupt\",\"detail\":\"event 2\"}}\n")
	})
	if !errors.Is(err, event.ErrCorrupt) {
		t.Errorf("a problem in the stream: %v", err)
	}
	err = broken(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "{\"offset\":1}\n")
		w.(http.Flusher).Flush()
		panic(http.ErrAbortHandler)
	})
	if !errors.Is(err, ErrUnavailable) {
		t.Errorf("broken off: %v", err)
	}
	stop := errors.New("enough")
	if err := s.client(s.serve(s.api)).Stream(t.Context(), events, func([]byte) error { return stop }); !errors.Is(err, stop) {
		t.Errorf("stopped: %v", err)
	}
}

// If a server answers HTTPS but is not an admin API, the client must not try for ever.
func TestNotTheAPI(t *testing.T) {
	s := newSite(t)
	err := s.client(s.serve(http.NotFoundHandler())).Do(t.Context(), getPool, nil)
	if err == nil || errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), "404") {
		t.Error(err)
	}
}

// All bad rows of a long import reach the caller.
func TestLongProblem(t *testing.T) {
	s := newSite(t)
	rows := make([]adminapi.ProblemRow, 20_000)
	for i := range rows {
		rows[i] = adminapi.ProblemRow{Line: uint32(i + 2), Error: `there is no unit "ou=Sales,dc=contoso,dc=test" (rule D3)`}
	}
	h := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(404)
		json.NewEncoder(w).Encode(adminapi.Problem{Status: 404, Code: "not_found", Detail: "20000 rows are bad", Rows: rows}) //nolint:errcheck // the client tells
	})
	err := s.client(s.serve(h)).Do(t.Context(), getPool, nil)
	if p := new(adminapi.Problem); !errors.As(err, &p) || len(p.Rows) != len(rows) {
		t.Errorf("got %d rows, %.100v", len(p.Rows), err)
	}
}

// While listen.admin is put in, nodes are found on the port with which they were started.
func TestAdminPortIsNew(t *testing.T) {
	s := newSite(t)
	api := s.serve(s.api)
	moved := s.serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(404)
		fmt.Fprintf(w, `{"status":404,"code":"not_found","cause":"other_address","detail":%q}`, adminapi.Elsewhere)
	}))
	file := s.dir.Nodes[0].Config
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		https, admin string
		want         error
	}{{api, closed(t), nil}, {moved, api, nil}, {moved, closed(t), ErrUnavailable}, {moved, "", ErrElsewhere}} {
		changed := regexp.MustCompile(`(?m)^  https: .*`).ReplaceAll(text, fmt.Appendf(nil, "  https: %q\n  admin: %q", x.https, x.admin))
		if err := os.WriteFile(file, changed, 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := New(Options{Dir: s.dir.Dir, Server: "n1"})
		if err == nil {
			err = c.Do(t.Context(), getPool, nil)
		}
		if !errors.Is(err, x.want) {
			t.Errorf("%+v: %v", x, err)
		}
	}
	if err := s.client(moved, api).Do(t.Context(), getPool, nil); err != nil {
		t.Errorf("the next node is not asked: %v", err)
	}
}
