package cli

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"parley/app/internal/backup"
	"parley/app/internal/datadir"
	"parley/app/internal/node/health"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/released"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/admin"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
)

//suite:slow it starts the program hundreds of times
//suite:norace its nodes are those of app/internal/node, which is tested with the detector
//suite:cost long=160

func TestMain(m *testing.M) {
	health.HostDiskIgnored = "yes"
	backup.ScryptWorkFactor = 10
	parley := func() { os.Exit(binaries.FailAfterPanics(Main())) }
	testscript.Main(withoutPanics{m}, map[string]func(){"parley": parley})
}

type withoutPanics struct{ tests *testing.M }

func (w withoutPanics) Run() int { return binaries.FailAfterPanics(w.tests.Run()) }

func TestScripts(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata/script")
}

// These scripts read the data of a release.
func TestStoredScripts(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata/storedscript")
}

// These scripts kill nodes of real pools, and wait for elections and recoveries.
func TestLongScripts(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	runScripts(t, "testdata/longscript")
}

func runScripts(t *testing.T, dir string) {
	testscript.Run(t, testscript.Params{
		Dir: dir,
		Setup: func(e *testscript.Env) error {
			e.Values[testKey{}] = t
			e.Setenv("HOME", e.WorkDir)
			// With the race detector each process sleeps for a second at its end, and there are about a hundred.
			e.Setenv("GORACE", os.Getenv("GORACE")+" atexit_sleep_ms=0")
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"api":      apiCmd,
			"datadir":  datadirCmd,
			"released": releasedCmd,
			"status":   statusCmd,
			"verb":     verbCmd,
			"audited":  auditedCmd,
			"flip":     flipCmd,
			"same":     sameCmd,
			"ports":    portsCmd,
			"capture":  captureCmd,
			"until":    untilCmd,
			"settled":  settledCmd,
		},
		RequireExplicitExec: true,
	})
}

// scriptT makes helpers for tests fail a script.
type scriptT struct {
	testing.TB
	ts *testscript.TestScript
}

func (t scriptT) Helper()                           {}
func (t scriptT) Fatal(args ...any)                 { t.ts.Fatalf("%s", fmt.Sprint(args...)) }
func (t scriptT) Fatalf(format string, args ...any) { t.ts.Fatalf(format, args...) }
func (t scriptT) Error(args ...any)                 { t.ts.Logf("%s", fmt.Sprint(args...)) }
func (t scriptT) Cleanup(f func())                  { t.ts.Defer(f) }

// fill creates a category, two users and a room in which they post.
func fill(t testing.TB, p *admintest.Pool) {
	boss := chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}
	for _, u := range []event.Principal{"sip:alice@contoso.test", "sip:bob@contoso.test"} {
		p.Must(t, boss, &chat.CreateUser{User: u, Info: event.UserInfo{Enabled: true}, Secret: (*passwords.Vault)(nil).Secret(u, admintest.Domain, "parley", true)})
	}
	cat := p.Must(t, boss, &chat.CreateCategory{Info: event.CategoryInfo{Name: "General", Allowed: []event.Principal{"*"}, ChatHistory: true}}).Result.Category
	room := p.Must(t, boss, &chat.CreateRoom{Info: event.RoomInfo{Name: "Lobby", Category: cat, Privacy: event.PrivacyOpen}}).Result.Room
	for _, u := range []event.Principal{"sip:alice@contoso.test", "sip:bob@contoso.test"} {
		o := chat.Origin{By: u, Endpoint: "e1", Node: "n1", Incarnation: 1}
		p.Must(t, o, &chat.Join{Rooms: []event.RoomID{room}})
		p.Must(t, o, &chat.Post{Room: room, Text: "hello from\n" + u.Address()})
	}
}

// apiCmd serves the admin API of a pool in memory, with the certificates of a directory of pool init, and sets SERVER:
//
//	api [-empty] DIR
func apiCmd(ts *testscript.TestScript, neg bool, args []string) {
	empty := len(args) == 2 && args[0] == "-empty"
	if empty {
		args = args[1:]
	}
	if neg || len(args) != 1 {
		ts.Fatalf("usage: api [-empty] DIR")
	}
	t := scriptT{ts: ts}
	pool := admintest.New(t, "")
	if empty {
		pool.Advance(24 * time.Hour) // imported messages are older
	} else {
		fill(t, pool)
	}
	pool.FeedList = []adminapi.FeedStatus{{Feed: "lyncxml", Adapter: "lyncxml", State: "running", Owner: "n1", Epoch: 1, Offset: 9}}
	pool.ProjectionList = []adminapi.ProjectionStatus{{Projection: "rooms", Node: "n1", Version: 1, State: "running", Offset: 9}}
	ts.Setenv("SERVER", serveAPI(t, ts.MkAbs(args[0]), pool))
}

// serveAPI serves the admin API of a pool in memory, with the certificates and the token of a directory of pool init.
// It returns the URL.
func serveAPI(t testing.TB, poolDir string, pool *admintest.Pool) string {
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, err := pooldir.Open(poolDir)
	check(err)
	c, err := dir.Nodes[0].Load(nil)
	check(err)
	id, err := pki.LoadIdentity(c.TLS.CA, c.TLS.Cert, c.TLS.Key)
	check(err)
	api, err := admin.New(core.Options{Pool: pool, Log: pool.Log, Node: "n1", Logger: slog.New(slog.DiscardHandler),
		Now: pool.Now, NewID: pool.NewID, Timeline: pool.Timeline, History: pool.History, Traces: pool.Traces,
		PageURL:     func() string { return "https://chat.test" },
		Credentials: []core.Credential{{Name: c.Admin.Credentials[0].Name, SHA256: c.Admin.Credentials[0].SHA256}}})
	check(err)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	srv := &http.Server{Handler: api, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)}
	go srv.Serve(tls.NewListener(ln, id.Server())) //nolint:errcheck // closed below
	t.Cleanup(func() { srv.Close() })              //nolint:errcheck // the test has ended
	return "https://" + ln.Addr().String()
}

// datadirCmd creates the data directory of a stopped node, with the events of fill:
//
//	datadir DIR
func datadirCmd(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: datadir DIR")
	}
	t := scriptT{ts: ts}
	p := admintest.New(t, filepath.Join(ts.MkAbs(args[0]), datadir.Log))
	fill(t, p)
	ts.Check(p.Log.Close())
}

// releasedCmd unpacks the data of a released version:
//
//	released DIR
func releasedCmd(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: released DIR")
	}
	released.Unpack(scriptT{ts: ts}, ts.MkAbs(args[0]))
}

// statusCmd runs parley and checks the exit code. stdout and stderr can be used as after exec:
//
//	status CODE parley ARG...
func statusCmd(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: status CODE parley ARG...")
	}
	err := ts.Exec(args[1], args[2:]...)
	got := 0
	if err != nil {
		got = -1
		if e, ok := err.(interface{ ExitCode() int }); ok {
			got = e.ExitCode()
		}
	}
	if fmt.Sprint(got) != args[0] {
		ts.Fatalf("exit code %d, want %s (%v)", got, args[0], err)
	}
}

// verbCmd runs a verb of parley in this process and checks the exit code. This is much faster
// than a separate process. Files need absolute paths, and standard input is empty:
//
//	verb CODE ARG...
func verbCmd(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: verb CODE ARG...")
	}
	if got := runVerb(ts, ts.Stdout(), args[1:]); fmt.Sprint(got) != args[0] {
		ts.Fatalf("exit code %d, want %s", got, args[0])
	}
}

func runVerb(ts *testscript.TestScript, stdout io.Writer, args []string) int {
	a := newApp(stdout, ts.Stderr())
	for _, name := range []string{"HOME", "PARLEY_SERVER", "PARLEY_CREDENTIALS"} {
		a.Environ = append(a.Environ, name+"="+ts.Getenv(name))
	}
	return a.run(context.Background(), args)
}

// auditedCmd waits until `parley log dump` with the options has at least N events, and prints them. Files need absolute
// paths:
//
//	audited N OPTION...
func auditedCmd(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: audited N OPTION...")
	}
	n, err := strconv.Atoi(args[0])
	ts.Check(err)
	events := auditlog.Lines(scriptT{ts: ts}, func() string {
		var out strings.Builder
		if code := runVerb(ts, &out, append([]string{"log", "dump"}, args[1:]...)); code != 0 {
			ts.Fatalf("log dump: exit code %d", code)
		}
		return out.String()
	})
	_, err = io.WriteString(ts.Stdout(), strings.Join(events.Await(n), ""))
	ts.Check(err)
}

// flipCmd flips a bit in the middle of each file that matches:
//
//	flip GLOB
func flipCmd(ts *testscript.TestScript, neg bool, args []string) {
	names, err := filepath.Glob(ts.MkAbs(args[0]))
	ts.Check(err)
	if neg || len(names) == 0 {
		ts.Fatalf("no file matches %s", args[0])
	}
	for _, n := range names {
		b, err := os.ReadFile(n)
		ts.Check(err)
		b[len(b)/2] ^= 1
		ts.Check(os.WriteFile(n, b, 0o600))
	}
}

// sameCmd checks that two directories have the same files with the same bytes:
//
//	same DIR DIR
func sameCmd(ts *testscript.TestScript, neg bool, args []string) {
	list := func(dir string) string {
		var out strings.Builder
		ts.Check(filepath.Walk(ts.MkAbs(dir), func(path string, info os.FileInfo, err error) error {
			if err != nil || info.IsDir() {
				return err
			}
			b, err := os.ReadFile(path)
			rel, _ := filepath.Rel(ts.MkAbs(dir), path)
			fmt.Fprintf(&out, "%s %s\n", rel, pki.HashToken(string(b)))
			return err
		}))
		return out.String()
	}
	if a, b := list(args[0]), list(args[1]); a == "" || (a == b) == neg {
		ts.Fatalf("%s:\n%s%s:\n%s", args[0], a, args[1], b)
	}
}

// testKey is the key of the script's test in its environment.
type testKey struct{}

// portsCmd sets BASE to a base port for node n1, or for N nodes. The port BASE itself can belong to another script, so
// use SPARE_PORT for a port that no node has:
//
//	ports [N]
func portsCmd(ts *testscript.TestScript, _ bool, args []string) {
	nodes := 1
	if len(args) == 1 {
		var err error
		nodes, err = strconv.Atoi(args[0])
		ts.Check(err)
	}
	first := freeport.Program.Ports(ts.Value(testKey{}).(*testing.T), 10*nodes)
	ts.Setenv("BASE", fmt.Sprint(first-10))
	ts.Setenv("SPARE_PORT", fmt.Sprint(first+9))
	ts.Setenv("PEER1", fmt.Sprint("127.0.0.1:", first+3)) // where the other nodes reach n1
}

// untilCmd runs parley until it succeeds, or until its standard error has a text:
//
//	until parley ARG...
//	until says TEXT parley ARG...
func untilCmd(ts *testscript.TestScript, _ bool, args []string) {
	done := func(err error) bool { return err == nil }
	if args[0] == "says" {
		text := args[1]
		args, done = args[2:], func(error) bool { return strings.Contains(ts.ReadFile("stderr"), text) }
	}
	until(ts.Value(testKey{}).(*testing.T), strings.Join(args, " "), func() bool { return done(ts.Exec(args[0], args[1:]...)) })
}

// captureCmd runs parley until its output matches a pattern, and sets a variable to the pattern's first group:
//
//	capture NAME PATTERN parley ARG...
func captureCmd(ts *testscript.TestScript, _ bool, args []string) {
	pattern := regexp.MustCompile(args[1])
	var groups []string
	until(ts.Value(testKey{}).(*testing.T), strings.Join(args, " "), func() bool {
		ts.Check(ts.Exec(args[2], args[3:]...))
		groups = pattern.FindStringSubmatch(ts.ReadFile("stdout"))
		return groups != nil
	})
	ts.Setenv(args[0], groups[1])
}

// settledCmd runs both verbs, which make and undo a change, until the second one reports that every node except NODE
// shows it: on a busy machine that may take longer than a verb waits. NODE may be -, for no exception.
//
//	settled NODE parley ARG... -- parley ARG...
func settledCmd(ts *testscript.TestScript, _ bool, args []string) {
	i := slices.Index(args, "--")
	if i < 2 || i+2 > len(args) {
		ts.Fatalf("usage: settled NODE parley ARG... -- parley ARG...")
	}
	node, give, take := args[0], args[1:i], args[i+1:]
	until(ts.Value(testKey{}).(*testing.T), strings.Join(take, " "), func() bool {
		if ts.Exec(give[0], give[1:]...) != nil || ts.Exec(take[0], take[1:]...) != nil {
			return false
		}
		_, missing, late := strings.Cut(ts.ReadFile("stderr"), notSeen+": ")
		return late == (node != "-") && (!late || strings.HasPrefix(missing, node+" (") && strings.Count(missing, " (") == 1)
	})
}

// Interrupting tail is its normal end, not an error.
func TestTailEndsWithInterrupt(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var out, errs strings.Builder
	dir := filepath.Join(t.TempDir(), "pool")
	a := newApp(&out, &errs, "HOME="+t.TempDir())
	if code := a.run(ctx, []string{"pool", "init", "--dir", dir, "--quiet"}); code != 0 || out.String() != "" {
		t.Fatalf("%d %s%s", code, out.String(), errs.String())
	}
	if code := a.run(ctx, []string{"log", "tail", "--dir", dir}); code != 0 {
		t.Errorf("%d %s", code, errs.String())
	}
}
