// Package pooltest runs a pool of real processes for tests, and has a client for each of its interfaces: the admin API,
// the web client's API, bots, SIP and the command line. It sees of a node only what a user or an operator can see, so
// it can also run the program of a release.
package pooltest

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/freeport"
)

const (
	// Domain is the SIP domain of every pool.
	Domain = "contoso.test"
	// Password is what tests give to accounts, unless they need another password.
	Password = "the first one"
	// Patience is how long a test waits for what must come. It is long, because the machine may be busy.
	Patience = 2 * time.Minute
	// Day is the longest step of the clock that a pool does not take for a leap.
	Day = 24 * time.Hour
)

const (
	portsPerNode = 10
	portsPerPool = 5 * portsPerNode // of up to four nodes; the ports of node 1 begin at 10
)

// Options describe a new pool.
type Options struct {
	Nodes   int    // 0: one
	Demo    bool   // the pool begins with the rooms and users of a sandbox
	Config  Config // for all nodes
	Program string // empty: parley, built from this source. parley-verify must be beside it

	// Previous, unless empty, is the program of the previous release, for an upgrade to Program. It creates the pool,
	// and the nodes and commands begin with it.
	Previous string

	Env           []string // further environment variables of the nodes and commands, as NAME=value
	ExpectsPanics bool     // the test checks itself which nodes panic or end
}

// Config has values by the full names of their configuration keys, such as "retention.every". nil removes a key.
type Config map[string]any

// A Pool is the directory of `parley pool init` or `parley backup restore`, with a process for each running node.
type Pool struct {
	*shared
	t testing.TB
}

// shared is what the copies of a Pool for subtests have in common.
type shared struct {
	Dir     string
	Nodes   []*Node
	Token   string // of the administrator in the nodes' configuration
	Program string // of the commands
	Created string // what the command that made the pool has printed

	// ConfirmsLoss, unless nil, decides whether a change that is refused for its loss is repeated with force.
	ConfirmsLoss func() bool

	options   Options
	transport *http.Transport
	clock     *clock
}

func (p *Pool) confirmsLoss() bool { return p.ConfirmsLoss == nil || p.ConfirmsLoss() }

// New starts a pool, and waits until all its nodes are ready. The nodes end with the test, which fails if one of them
// has panicked or has ended by itself.
func New(t testing.TB, options Options) *Pool {
	t.Helper()
	create := []string{"pool", "init", "--domain", Domain}
	if options.Demo {
		create = append(create, "--demo")
	}
	p := prepare(t, options, newClock(t), create)
	p.Start()
	return p
}

// Restore prepares a new pool from a backup, with the size, the options, the programs and the clock of p. arguments are
// further options of `parley backup restore`.
func (p *Pool) Restore(backup string, arguments ...string) *Pool {
	p.t.Helper()
	restored := prepare(p.t, p.options, p.clock, append([]string{"backup", "restore", backup}, arguments...))
	restored.Program = p.Program
	for i, node := range restored.Nodes {
		node.Program = p.Nodes[i].Program
	}
	return restored
}

// NewestProgram returns Options.Program.
func (p *Pool) NewestProgram() string { return p.options.Program }

// OldestProgram returns the oldest program that opens the pool's data. A restore by it keeps the pool's format.
func (p *Pool) OldestProgram() string { return cmp.Or(p.options.Previous, p.options.Program) }

// ForgetPrevious is for a test that has finished the upgrade. Commands and restores then use the newest program.
func (p *Pool) ForgetPrevious() {
	p.options.Previous = ""
	p.Program = p.options.Program
}

// Another starts an empty pool of one node, with the newest program, the environment and the clock of p. It ends
// with t.
func (p *Pool) Another(t testing.TB) *Pool {
	t.Helper()
	options := Options{Program: p.NewestProgram(), Env: p.options.Env}
	other := prepare(t, options, p.clock, []string{"pool", "init", "--domain", Domain})
	other.Start()
	return other
}

func prepare(t testing.TB, options Options, clock *clock, create []string) *Pool {
	t.Helper()
	if options.Program == "" {
		options.Program = binaries.Parley(t)
	}
	p := &Pool{t: t, shared: &shared{Dir: filepath.Join(t.TempDir(), "pool"), options: options, clock: clock}}
	p.Program = p.OldestProgram()
	size, basePort := cmp.Or(options.Nodes, 1), reservePorts(t)
	create = append(create, "--nodes", strconv.Itoa(size), "--base-port", strconv.Itoa(basePort))
	p.Created = p.MustRun(create...).Stdout
	p.Token = strings.TrimSpace(string(p.ReadFile("admin.token")))

	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(p.ReadFile("ca.pem"))
	p.transport = &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: authorities}, ForceAttemptHTTP2: true, MaxIdleConnsPerHost: 100,
		ResponseHeaderTimeout: Patience,
	}
	t.Cleanup(p.transport.CloseIdleConnections)

	config := testConfig(size)
	maps.Copy(config, options.Config)
	for number := 1; number <= size; number++ {
		node := newNode(p, number, basePort+number*portsPerNode)
		node.Configure(config)
		p.Nodes = append(p.Nodes, node)
	}
	return p
}

// testConfig lets a pool start quickly, and keeps a busy machine from timing requests out.
func testConfig(nodes int) Config {
	config := Config{"sip.leader_wait": "30s", "raft.commit_timeout": "250ms", "raft.store_deadline": "2m"}
	if nodes == 1 {
		config["raft.heartbeat_timeout"] = "100ms"
		config["raft.election_timeout"] = "100ms"
		config["raft.leader_lease"] = "100ms"
	}
	return config
}

// reservePorts returns the base port of a pool. No node uses that port itself, so listening there keeps the tests of
// other processes away from the pool's ports, even while its nodes are down.
func reservePorts(t testing.TB) int {
	t.Helper()
	for {
		base := freeport.Whole.Ports(t, portsPerPool)
		if reservation, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", base)); err == nil {
			t.Cleanup(func() { reservation.Close() })
			return base
		}
	}
}

// For returns the same pool for a subtest, whose failures it reports there.
func (p *Pool) For(t testing.TB) *Pool { return &Pool{shared: p.shared, t: t} }

// Start starts the nodes that do not run, and waits until all are ready.
func (p *Pool) Start() {
	p.t.Helper()
	for _, node := range p.Nodes {
		if !node.Running() {
			node.Start()
		}
	}
	for _, node := range p.Nodes {
		node.AwaitReady()
	}
}

// Stop stops all nodes as an operator does.
func (p *Pool) Stop() {
	p.t.Helper()
	for _, node := range p.Nodes {
		node.Stop()
	}
}

// Kill ends all nodes as a power cut does.
func (p *Pool) Kill() {
	for _, node := range p.Nodes {
		node.Kill()
	}
}

// Running returns the nodes that run.
func (p *Pool) Running() []*Node {
	return slices.DeleteFunc(slices.Clone(p.Nodes), func(n *Node) bool { return !n.Running() })
}

// ReadFile returns the content of a file in the pool's directory.
func (p *Pool) ReadFile(name string) []byte {
	p.t.Helper()
	content, err := os.ReadFile(filepath.Join(p.Dir, name))
	if err != nil {
		p.t.Fatal(err)
	}
	return content
}

// Until waits for a condition, and ends the test if the condition does not come true within Patience.
func Until(t testing.TB, what string, condition func() bool) {
	t.Helper()
	if !Within(Patience, condition) {
		t.Fatalf("waited %v for %s", Patience, what)
	}
}

// Within reports whether a condition comes true within some time.
func Within(limit time.Duration, condition func() bool) bool {
	deadline := time.Now().Add(limit)
	for pause := 2 * time.Millisecond; !condition(); pause = min(2*pause, 100*time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
		time.Sleep(pause)
	}
	return true
}
