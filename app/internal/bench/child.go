package bench

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/bench/company"
	"parley/app/internal/config"
	"parley/app/internal/heap"
	"parley/app/internal/node"
	"parley/app/internal/pooldir"
	"parley/internal/storage/destination"
	"parley/projections/chat"
	"parley/webfront/ops"
)

// The child is this program, started again as a separate process, so that CPU and memory can be measured for it
// alone. It runs a node, clients, or a bare TCP server as a baseline. It reads commands from standard input, one JSON object a
// line, and answers each with one line. It ends at the end of its input, so it also ends if the parent crashes.
const childEnv = "PARLEY_BENCH_CHILD"

// childConfig has the settings of a child.
type childConfig struct {
	Dir   string // directory of a pool; empty: no node
	Node  int    // index of the node in it
	Users int    // users to create, with the rooms; 0: they exist
	Rooms int
	// Passwords: clients must sign in with a password. Otherwise they need none.
	Passwords bool
	Feed      bool          // the pool writes a compliance feed
	StandIns  bool          // the other nodes of the pool are stand-ins
	Crowd     *company.Plan // clients to run
	Memory    int           // GOMEMLIMIT in MiB; 0: none
	Tuned     bool          // it collects garbage as a node does, although it runs neither a node nor clients
}

// order is a command for the child.
type order struct {
	Do     string    // usage, collect, fill, directory, see, chat, https, raw, write, save, convert, ldap, stored WORK, company WORK, stop
	N      int       // events to commit (fill, chat), users (directory), messages (write), per cent (company make)
	Echo   bool      // raw: answer every 512 bytes with the same number of bytes
	Data   []byte    // write: one message; ldap: the CA
	Answer int       // write: size of the answer to a message, in bytes
	Dir    string    // stored: directory of the log; save: that of the backup; convert: of the dump; ldap: the URL
	Pool   string    // save: directory of the pool
	At     time.Time // company play: when the day begins
	Day    day       // company prepare

	Contacts int // company make: of each SIP user
}

// answer is what the child sends after its start and after each command.
type answer struct {
	Error            string `json:",omitempty"`
	SIP              string // address of the node
	SIPS, HTTPS, Ops string // the same
	Addr             string // raw, https: address of the bare server
	CPU              time.Duration
	Mallocs          uint64
	RSS              int64 // bytes
	Peak             int64 // peak of RSS, if requested
	Heap             uint64
	Stack            uint64
	Took             time.Duration
	Leads            bool           // company status
	Term             uint64         // company status
	Live             uint64         // company status: bytes of the heap that the last garbage collection has kept
	Tally            *company.Tally `json:",omitempty"`
}

// childMain is the main function of the child.
func childMain() int {
	var cfg childConfig
	if err := json.Unmarshal([]byte(os.Getenv(childEnv)), &cfg); err != nil {
		fmt.Fprintln(os.Stderr, "child:", err)
		return exitUsage
	}
	if cfg.Dir != "" || cfg.Crowd != nil || cfg.Tuned {
		heap.Tune() // as `parley serve` does
		go heap.KeepCollectionsSmooth(context.Background())
	}
	out := json.NewEncoder(os.Stdout)
	if err := serveChild(cfg, json.NewDecoder(bufio.NewReader(os.Stdin)), out); err != nil {
		_ = out.Encode(answer{Error: err.Error()}) // the parent may have ended
		return exitFailed
	}
	return exitDone
}

type child struct {
	cfg      childConfig
	settings config.Config // of the node
	node     *node.Node
	crowd    *company.Crowd
	raw      *rawServer
}

func serveChild(cfg childConfig, in *json.Decoder, out *json.Encoder) (err error) {
	c := &child{cfg: cfg}
	defer func() { err = errors.Join(err, c.close()) }()
	hello := answer{}
	if cfg.Dir != "" {
		if err := c.start(); err != nil {
			return err
		}
		at := c.node.Addresses()
		hello.SIP, hello.SIPS, hello.HTTPS, hello.Ops = at.SIP, at.SIPS, at.HTTPS, at.Ops
	}
	if cfg.Crowd != nil {
		if c.crowd, err = company.NewCrowd(context.Background(), *cfg.Crowd); err != nil {
			return err
		}
		hello.Ops = httptest.NewServer(ops.Handler(prometheus.NewRegistry(), nil)).Listener.Addr().String()
	}
	if err := out.Encode(hello); err != nil {
		return err
	}
	for {
		var o order
		if err := in.Decode(&o); errors.Is(err, io.EOF) || err == nil && o.Do == "stop" {
			return nil
		} else if err != nil {
			return err
		}
		var a answer
		if err := c.obey(o, &a); err != nil {
			a.Error = err.Error()
		}
		if err := c.usage(&a); err != nil {
			return err
		}
		if err := out.Encode(a); err != nil {
			return err
		}
	}
}

// start opens the node like `parley serve`, and creates users and rooms.
func (c *child) start() error {
	p, err := pooldir.Open(c.cfg.Dir)
	if err != nil {
		return err
	}
	cfg, err := p.Nodes[c.cfg.Node].Load(nil)
	if err != nil {
		return err
	}
	cfg.SIP.LoopbackWithoutChallenge = !c.cfg.Passwords // otherwise the hash for each sign-in would be measured too
	// A few users post as fast as they can. They are counted as in any pool, but never refused.
	cfg.Limits = config.Limits{PostsPerMinute: 1e9, ReadsPerMinute: 1e9, ChangesPerMinute: 1e9}
	cfg.Limits.ExemptLoopback = false // clients on this machine meet the same limits as those on others
	if c.cfg.Feed {
		cfg.Feeds = []config.Feed{{Name: "archive", Adapter: "lyncxml", Dir: filepath.Join(c.cfg.Dir, "compliance"), Every: 5 * time.Second}}
		if err := (destination.Place{Dir: cfg.Feeds[0].Dir}).Mark(context.Background(), 0o750); err != nil {
			return err
		}
	}
	if c.cfg.StandIns {
		cfg.Peers = company.OnlyFirstVotes(cfg.Peers)
	}
	c.settings = cfg
	if err := cfg.Check(time.Now()); err != nil {
		return err
	}
	if c.node, err = node.Open(cfg, slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))); err != nil {
		return err
	}
	select {
	case <-c.node.Ready():
	case <-c.node.Done():
		return fmt.Errorf("the node ended: %w", c.node.Err())
	}
	if c.cfg.Users == 0 {
		return nil
	}
	return c.makeDirectory()
}

func (c *child) makeDirectory() error {
	reqs := directory(c.cfg.Users, c.cfg.Rooms)
	for i := range reqs {
		reqs[i].ID = chat.HashID("directory", strconv.Itoa(i))
	}
	if c.cfg.Passwords {
		if err := giveSecrets(&c.settings, reqs, benchPassword); err != nil {
			return err
		}
	}
	return insist(context.Background(), func() error { return c.submit(reqs) })
}

// submit commits requests in order, some thousands at a time.
func (c *child) submit(reqs []chat.Request) error {
	slots := make(chan struct{}, 4096)
	var wg sync.WaitGroup
	var failed atomic.Pointer[error]
	for _, r := range reqs {
		slots <- struct{}{}
		wg.Add(1)
		c.node.Submit(r, func(_ chat.Outcome, err error) {
			if err != nil {
				err = fmt.Errorf("%T: %w", r.Command, err)
				failed.CompareAndSwap(nil, &err)
			}
			<-slots
			wg.Done()
		})
	}
	wg.Wait()
	if err := failed.Load(); err != nil {
		return *err
	}
	return c.node.Settle(context.Background()) // the node must know the clients that sign in next
}

func (c *child) obey(o order, a *answer) (err error) {
	start := time.Now()
	switch o.Do {
	case "usage":
	case "collect": // and return free memory to the system, so that only used memory is resident
		for range 5 { // each collection halves stacks that are mostly unused, and frees what finalizers have released
			debug.FreeOSMemory()
		}
	case "fill":
		err = c.fill(o.N)
	case "directory":
		c.cfg.Users = o.N
		err = c.makeDirectory()
	case "see": // what was committed through another node
		r := chat.Request{Origin: chat.Origin{By: userURI(0), Endpoint: "bench", Trusted: true}, Command: &chat.ReadHistory{Room: roomID(0), Last: 1}}
		err = insist(context.Background(), func() error { _, err := c.node.Do(context.Background(), r); return err })
	case "chat":
		err = c.chat(context.Background(), o.N)
	case "policy":
		err = c.switchPolicy(context.Background(), o.N > 0)
	case "file-reading":
		err = c.switchFileReading(context.Background(), o.N > 0)
	case "convert":
		err = convertDump(context.Background(), o.Dir)
	case "ldap":
		err = bareRead(context.Background(), o.Dir, o.Data)
	case "https":
		a.Addr = serveBare()
	case "raw":
		if c.raw == nil {
			c.raw, err = newRawServer(o.Echo)
		}
		if err == nil {
			a.Addr = c.raw.ln.Addr().String()
		}
	case "save":
		err = save(context.Background(), o.Pool, o.Dir)
	case "write":
		if c.raw == nil {
			return errors.New("write: no raw server")
		}
		err = c.raw.write(o.Data, o.N, o.Answer)
	default:
		if work, ok := strings.CutPrefix(o.Do, "company "); ok {
			return c.companyWork(context.Background(), work, o, a)
		}
		work, ok := strings.CutPrefix(o.Do, "stored ")
		if !ok {
			return fmt.Errorf("unknown order %q", o.Do)
		}
		err = storedWork(context.Background(), work, o.Dir, a)
	}
	a.Took = time.Since(start)
	return err
}

// fill commits n events. It uses reads of history: they cost the log as much as posts, but give no work to the search
// index, which would disturb the measurement of the restart.
func (c *child) fill(n int) error {
	const slice = 50_000
	reader := chat.Origin{By: userURI(0), Endpoint: "fill", Trusted: true}
	for done := 0; done < n; {
		k := min(slice, n-done)
		reqs := make([]chat.Request, k)
		for i := range reqs {
			reqs[i] = chat.Request{Origin: reader, Command: &chat.ReadHistory{Room: roomID(i % c.cfg.Rooms), Last: 30}}
		}
		if err := c.submit(reqs); err != nil {
			return err
		}
		done += k
	}
	return nil
}

// usage reads what the process has used so far.
func (c *child) usage(a *answer) error {
	a.CPU = cpuTime()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	a.Mallocs, a.Heap, a.Stack = m.Mallocs, m.HeapAlloc, m.StackInuse
	var err error
	a.RSS, err = resident()
	return err
}

// resident returns the resident set size of this process, or 0 if the system does not have it.
func resident() (int64, error) { return processStatus("VmRSS:") }

// processStatus returns a size from the status that the system keeps for this process.
func processStatus(name string) (int64, error) {
	b, err := os.ReadFile("/proc/self/status")
	if errors.Is(err, os.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(b)) {
		if rest, ok := strings.CutPrefix(line, name); ok {
			kb, err := strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
			return kb << 10, err
		}
	}
	return 0, fmt.Errorf("/proc/self/status has no %s", name)
}

func (c *child) close() error {
	var errs []error
	if c.raw != nil {
		errs = append(errs, c.raw.close())
	}
	if c.node != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		errs = append(errs, c.node.Stop(ctx))
	}
	return errors.Join(errs...)
}

// newNode creates the directory of a pool with one node.
func newNode(dir string) error { return newPool(dir, 1) }

// newPool creates the directory of a pool on free ports.
func newPool(dir string, nodes int) error {
	base, err := freeBasePort(nodes)
	if err == nil {
		_, err = pooldir.Init(dir, pooldir.Options{Nodes: nodes, Domain: domain, BasePort: base}, time.Now())
	}
	return err
}

// freeBasePort finds ports for a pool. It starts at a random port, because other processes may be searching too.
func freeBasePort(nodes int) (int, error) {
	const from, to = 20000, 25500 // below the ports that systems give to clients, and apart from those of other tests
	step := 10 * (nodes + 1)
	start := rand.IntN((to - from) / step)
	for i := range (to - from) / step {
		base := from + (start+i)%((to-from)/step)*step
		free := true
		for port := base + 10; port < base+step && free; port++ {
			ln, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
			if free = err == nil; free {
				if err := ln.Close(); err != nil {
					return 0, err
				}
			}
		}
		if free {
			return base, nil
		}
	}
	return 0, errors.New("no free ports on 127.0.0.1")
}

// roomURI returns the URI of a room.
func roomURI(i int) string { return chat.RoomURI(domain, roomID(i)) }

// roomURIs returns the URIs of the first n rooms.
func roomURIs(n int) (out []string) {
	for i := range n {
		out = append(out, roomURI(i))
	}
	return out
}

func userAddress(i int) string { return userURI(i).Address() }
