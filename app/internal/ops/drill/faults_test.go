package drill

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/internal/testutil/binaries"
	"parley/log/event"
)

//suite:slow it starts a pool

var (
	everyFault  = flag.Bool("faults.all", false, "all faults, not only the quick ones")
	faultsRun   = flag.String("faults.run", "", "only faults whose name matches this `regexp`")
	previous    = flag.String("faults.previous", "", "`program` of the previous release, for the faults of upgrades")
	faultWithin = flag.Duration("faults.within", DefaultWithin, "how long a fault may take to show, and to be gone")
)

// fault is something that goes wrong, and what says so.
type fault struct {
	name     string
	quick    bool // also in the usual tests
	machines bool // needs machines for the nodes, or disks
	clock    bool // needs the program whose clock can be wrong
	previous bool // needs the program of the previous release

	tools []string // programs that it needs
	// partial says that a machine or a link only half works. People then post throughout, and judgePartial judges.
	partial bool
	lasts   time.Duration // of a partial fault, at least: some consequences show late

	pool func(*scene) // opens a pool for this fault alone; nil: it takes the common one
	set  func(*scene)
	then func(*scene) // checks how the pool copes, once the fault has shown; may be nil
	mend func(*scene)
	// at returns the node whose /readyz and status say it; nil: a node that is not concerned.
	at    func(*scene) event.NodeID
	asked func(*scene) event.NodeID // to which commands and the console go, if that is another node

	check string // of /readyz; empty: the nodes are ready and do not warn, and only doctor and the console tell
	says  string // part of the text everywhere; LEADER, ONE and OTHER are names of nodes
	alert string // fires besides the alert about the check
	logs  string // part of a line in the server log of the node
}

// scene is the pool in which things go wrong.
type scene struct {
	t                  *testing.T
	box                *Sandbox
	pool               *Pool
	program            string        // parley, as it is built from this tree
	leader, one, other event.NodeID  // who leads before the fault, and the others
	prepared           func()        // sets the fault, if its pool has prepared that
	undo               func() error  // how to mend it
	began              time.Time     // of the fault, if set went on after that
	shown, gone        time.Duration // how long it took until the fault showed everywhere, and until all was well again

	feedOwner event.NodeID            // who delivers the archive before a partial fault
	crowd     *crowd                  // posts throughout a partial fault
	shares    map[event.NodeID]*share // of the nodes that have mounted the archive
}

func leads(s *scene) event.NodeID { return s.leader }
func first(s *scene) event.NodeID { return s.one }

// faults are what the pool must tell of. Each mends itself before the next one.
var faults = []fault{
	{name: "a node is killed", quick: true, alert: "ParleyNoReserve",
		set: func(s *scene) { s.signal(syscall.SIGKILL, s.one) }, mend: func(s *scene) { s.start(s.one) },
		check: "nodes", says: "ONE does not answer"},
	{name: "the leader is killed", set: func(s *scene) { s.signal(syscall.SIGKILL, s.leader) }, mend: func(s *scene) { s.start(s.leader) },
		check: "nodes", says: "LEADER does not answer"},
	{name: "a node hangs", set: (*scene).pause, mend: (*scene).back,
		check: "nodes", says: "ONE does not answer"},
	{name: "the leader hangs", set: func(s *scene) { s.signal(syscall.SIGSTOP, s.leader) }, mend: func(s *scene) { s.signal(syscall.SIGCONT, s.leader) },
		check: "nodes", says: "LEADER does not answer"},
	{name: "two of three nodes are down", set: func(s *scene) { s.signal(syscall.SIGKILL, s.leader, s.one) }, mend: func(s *scene) { s.start(s.leader, s.one) },
		check: "leader", says: "the pool has no leader, so posts wait", alert: "ParleyNoLeader"},
	{name: "two of three nodes have new disks, and the third is down", set: func(s *scene) {
		s.signal(syscall.SIGKILL, s.one, s.other, s.leader)
		for _, id := range []event.NodeID{s.one, s.other} {
			s.must(os.Rename(s.box.data(id), s.box.data(id)+".old"))
		}
		s.start(s.one, s.other)
	}, mend: func(s *scene) { // the right disks are put back
		s.signal(syscall.SIGKILL, s.one, s.other)
		for _, id := range []event.NodeID{s.one, s.other} {
			s.must(errors.Join(os.RemoveAll(s.box.data(id)), os.Rename(s.box.data(id)+".old", s.box.data(id))))
		}
		s.start(s.one, s.other, s.leader)
	}, at: first, check: "started", says: "not ready yet"},
	{name: "a node has a new disk, and the only one with the last messages is down", set: func(s *scene) {
		s.signal(syscall.SIGKILL, s.one)
		s.talk()
		s.signal(syscall.SIGKILL, s.leader, s.other)
		s.clear(s.other)
		s.start(s.one, s.other)
	}, mend: func(s *scene) { s.start(s.leader) }, at: first, check: "started", says: "not ready yet"},
	{name: "a new certificate has expired", set: func(s *scene) { s.renew(-time.Hour, s.leader) }, mend: func(s *scene) { s.renew(pki.NodeLife, s.leader) },
		at: leads, asked: first, check: "certificate", says: "expired"},
	{name: "a certificate expires soon", set: func(s *scene) { s.renew(48*time.Hour, s.one) }, mend: func(s *scene) { s.renew(pki.NodeLife, s.one) },
		at: first, check: "certificate", says: "expires within 3 days"},
	{name: "new certificate files are damaged", quick: true, set: func(s *scene) { s.write(s.file(s.one, "cert.pem"), "damaged") }, mend: (*scene).back,
		at: first, check: "certificate", says: "cannot be used"},
	{name: "a disk is nearly full", machines: true, set: func(s *scene) { s.fill(diskLeft) }, mend: (*scene).back,
		at: func(s *scene) event.NodeID { return s.box.small }, check: "disk", says: "nearly full"},
	{name: "a disk is full", machines: true, set: func(s *scene) { s.fill(0) }, mend: (*scene).back,
		at: func(s *scene) event.NodeID { return s.box.small }, check: "disk", says: "the data disk is full"},
	{name: "the leader is cut off", machines: true, set: func(s *scene) { s.cut(s.leader) }, mend: (*scene).back, at: leads, check: "leader", says: "posts wait"},
	{name: "a node is cut off", machines: true, set: func(s *scene) { s.cut(s.one) }, mend: (*scene).back, check: "nodes", says: "ONE does not answer"},
	{name: "a data directory was exchanged while the node runs", quick: true, set: func(s *scene) {
		if s.one == s.box.small { // a mounted disk cannot be renamed
			s.one, s.other = s.other, s.one
		}
		data := s.box.data(s.one)
		s.signal(syscall.SIGSTOP, s.one) // otherwise it changes files while they are copied
		s.must(errors.Join(os.Rename(data, data+".old"), os.CopyFS(data, os.DirFS(data+".old"))))
		s.signal(syscall.SIGCONT, s.one)
		s.undo = func() error { return errors.Join(os.RemoveAll(data), os.Rename(data+".old", data)) }
	}, mend: func(s *scene) { s.signal(syscall.SIGTERM, s.one); s.back(); s.start(s.one) },
		at: first, check: "data", says: "was removed or exchanged"},
	{name: "the clock of the leader is 10 minutes ahead", clock: true,
		set: func(s *scene) { s.misdate("10m") }, mend: (*scene).back,
		at: first, check: "clock", says: "10m0s ahead of most others"},
	{name: "the clock of the leader is 10 minutes behind", clock: true,
		set: func(s *scene) { s.misdate("-10m") }, mend: (*scene).back,
		at: first, check: "clock", says: "10m0s behind most others"},
	{name: "all clocks were 30 days ahead", clock: true, pool: (*scene).openApart,
		set: func(s *scene) { s.setAllClocks("720h"); s.setAllClocks("0s") }, mend: (*scene).confirmClocks,
		check: "log-time", says: "ahead of the clock, because the clock was set back"},
	{name: "all clocks are 30 minutes behind", clock: true, pool: (*scene).openApart,
		set: func(s *scene) { s.setAllClocks("-30m") }, mend: func(s *scene) { s.setAllClocks("0s") },
		check: "log-time", says: "The clock is behind now, or it was ahead before"},
	{name: "a node moves to another address", set: func(s *scene) {
		s.signal(syscall.SIGTERM, s.one)
		file := s.file(s.one, "parley.yaml")
		s.write(file, movedPeer.ReplaceAllString(s.read(file), "${1}9$2"))
	}, mend: func(s *scene) { s.start(s.one) }, check: "nodes", says: "ONE does not answer"},
	{name: "a node was added and never started", set: (*scene).add, mend: func(s *scene) { s.start("n4") },
		check: "nodes", says: "n4 does not answer"},
	{name: "a node was removed and still runs", set: func(s *scene) {
		if len(s.box.Pool.Nodes) == len(s.pool.nodes) {
			s.add()
			s.start("n4")
			s.green()
		}
		s.parley("pool", "remove", "n4")
	}, mend: func(s *scene) {
		s.signal(syscall.SIGTERM, "n4")
		s.reopen()
	},
		at: func(*scene) event.NodeID { return "n4" }, check: "member", says: "removed from the pool"},
	{name: "a node is drained", quick: true, set: func(s *scene) { s.parley("pool", "drain", string(s.one)) }, mend: func(s *scene) { s.parley("pool", "drain", string(s.one), "--undo") },
		at: first, check: "drained", says: "drained"},
	{name: "the only active server is down", set: func(s *scene) {
		s.parley("pool", "servers", "set", "--active-servers-set", string(s.one))
		s.signal(syscall.SIGKILL, s.one)
	}, mend: func(s *scene) { s.start(s.one); s.must(s.pool.activate(s.t.Context(), s.pool.nodes)) },
		check: "active-servers", says: "no SIP client can sign in"},
	{name: "the leadership was given to a node that hangs", set: func(s *scene) {
		s.signal(syscall.SIGSTOP, s.one)
		given := make(chan error)
		go func() { // meanwhile the pool tells of the node
			for range 2 {
				_ = s.box.run(s.t.Context(), "pool", "transfer", string(s.one), "--force", "--dir", s.box.Pool.Dir) // it is refused, or fails
			}
			err := s.box.signal(s.other, syscall.SIGSTOP)
			time.Sleep(1200 * time.Millisecond)
			given <- errors.Join(err, s.box.signal(s.other, syscall.SIGCONT))
		}()
		s.undo = func() error { return errors.Join(<-given, s.box.signal(s.one, syscall.SIGCONT)) }
	}, mend: (*scene).back, at: leads, check: "nodes", says: "ONE does not answer"},
	{name: "a living node is removed instead of a dead one", set: func(s *scene) {
		s.signal(syscall.SIGKILL, s.one)
		s.began = time.Now()
		if err := s.box.run(s.t.Context(), "pool", "remove", string(s.other), "--dir", s.box.Pool.Dir); err == nil {
			s.t.Error("the pool gave up the majority that it had left")
		}
	}, mend: func(s *scene) { s.start(s.one) }, check: "nodes", says: "ONE does not answer"},
	{name: "the key that signs is missing", quick: true, set: func(s *scene) { s.write(s.file(s.one, "pool.key"), "") }, mend: (*scene).back,
		at: first, check: "signing-key", says: "cannot sign"},
	{name: "an archive has no directory", set: func(s *scene) {
		s.archive()
		dir := s.archives()
		s.must(os.Rename(dir, dir+".away"))
		s.write(dir, "")
		s.talk()
		s.undo = func() error { return errors.Join(os.Remove(dir), os.Rename(dir+".away", dir)) }
	}, mend: (*scene).back, at: owner, check: "feeds", says: "feed archive"},
	{name: "a file of an archive was altered", set: func(s *scene) {
		s.archive()
		files, err := filepath.Glob(filepath.Join(s.archives(), "archive-*"))
		if err != nil || len(files) == 0 {
			s.t.Fatal(files, err)
		}
		s.write(files[0], s.read(files[0])+" ")
	}, mend: (*scene).back, at: owner, check: "archive-files", says: "is altered"},
}

// movedPeer finds the port for other nodes in a configuration.
var movedPeer = regexp.MustCompile(`(\n  peer: .*:\d+)\d(\d)`)

func (s *scene) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) others(than event.NodeID) []event.NodeID {
	return slices.DeleteFunc(slices.Clone(s.pool.nodes), func(id event.NodeID) bool { return id == than })
}

func (s *scene) back() { s.must(s.undo()) }

func (s *scene) signal(sig syscall.Signal, nodes ...event.NodeID) {
	for _, id := range nodes {
		s.must(s.box.signal(id, sig))
	}
}

func (s *scene) start(nodes ...event.NodeID) {
	for _, id := range nodes {
		s.must(s.box.start(id))
	}
}

func (s *scene) clear(nodes ...event.NodeID) {
	for _, id := range nodes {
		s.must(empty(s.box.data(id)))
	}
}

func (s *scene) parley(args ...string) {
	s.t.Helper()
	s.must(s.box.run(s.t.Context(), append(args, "--dir", s.box.Pool.Dir)...))
}

func (s *scene) file(id event.NodeID, name string) string {
	return filepath.Join(s.box.Pool.Dir, string(id), name)
}

func (s *scene) read(file string) string {
	b, err := os.ReadFile(file)
	s.must(err)
	return string(b)
}

// write changes a file; back restores it.
func (s *scene) write(file, text string) {
	old, err := os.ReadFile(file)
	if err == nil {
		s.undo = func() error { return os.WriteFile(file, old, 0o600) }
	}
	s.must(os.WriteFile(file, []byte(text), 0o600))
}

// renew gives a node a certificate that ends after a time.
func (s *scene) renew(ends time.Duration, id event.NodeID) {
	_, err := s.box.Pool.RenewUntil(time.Now().Add(ends-pki.NodeLife), time.Now().Add(ends), string(id))
	s.must(err)
}

// misdate gives a node a wrong clock and the leadership. Messages must keep their dates and their order.
func (s *scene) misdate(off string) {
	restart := func(env ...string) error {
		defer func(env []string) { s.box.env = env }(s.box.env)
		s.box.env = append(slices.Clone(s.box.env), env...)
		return errors.Join(s.box.signal(s.one, syscall.SIGTERM), s.box.start(s.one))
	}
	s.must(restart(clockOff + "=" + off))
	s.undo = func() error { return restart() }
	s.must(s.pool.whole(s.t.Context()))
	s.began = time.Now()
	s.parley("pool", "transfer", string(s.one))
	s.talk()
	last := s.began
	s.must(s.pool.api.Stream(s.t.Context(), apiclient.Request{Method: http.MethodGet, Path: []string{"log", "events"}, Query: url.Values{"room": {s.pool.room}, "kind": {"posted"}}}, func(line []byte) error {
		var e struct{ At time.Time }
		if err := json.Unmarshal(line, &e); err != nil {
			return err
		}
		if e.At.Before(last) && last != s.began || e.At.After(time.Now().Add(time.Minute)) {
			s.t.Errorf("a message of %v after one of %v", e.At, last)
		}
		last = e.At
		return nil
	}))
	if last.Before(s.began.Add(-time.Minute)) {
		s.t.Errorf("the last message is of %v", last)
	}
}

// clockOff names the variable that says how far the clock of a process is off, in a program that misdated has built.
const clockOff = "DRILL_TEST_CLOCK"

// misdated returns the option with which go build makes such a program: it changes the package time of Go, not the product.
func misdated(t *testing.T) string {
	out, err := exec.Command("go", "list", "-f", "{{.Dir}}", "time").Output()
	if err != nil {
		t.Fatal(err)
	}
	from, dir, list := strings.TrimSpace(string(out)), t.TempDir(), map[string]string{}
	put := func(name, text string) {
		list[filepath.Join(from, name)] = filepath.Join(dir, name)
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	source, err := os.ReadFile(filepath.Join(from, "time.go"))
	const reads = "\tsec, nsec, mono := runtimeNow()\n"
	if err != nil || strings.Count(string(source), reads) != 1 {
		t.Fatalf("this version of Go reads the clock in another way: %v", err)
	}
	put("time.go", strings.Replace(string(source), reads, reads+"\tsec += off\n", 1))
	put("off.go", fmt.Sprintf(`package time

import "syscall"

var off = func() int64 {
	text, _ := syscall.Getenv(%q)
	d, _ := ParseDuration(text)
	return int64(d / Second)
}()
`, clockOff))
	b, err := json.Marshal(map[string]any{"Replace": list})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return "-overlay=" + file
}

// add adds a fourth node to the pool, and does not start it.
func (s *scene) add() {
	verb := []string{"pool", "add", "n4"}
	if s.box.machines != nil {
		s.must(s.box.machines.add(4))
		verb = append(verb, "--host", address(4))
	}
	s.parley(verb...)
	s.reopen()
}

// reopen reads which nodes the pool has.
func (s *scene) reopen() {
	p, err := pooldir.Open(s.box.Pool.Dir)
	s.must(err)
	s.box.Pool = p
}

func (s *scene) cut(id event.NodeID) {
	s.must(s.box.machines.cut(id))
	s.undo = func() error { return s.box.machines.mend(id) }
}

// talk makes people post for a moment.
func (s *scene) talk() {
	c, err := s.pool.crowd(fmt.Sprint(time.Now().UnixNano()))
	s.must(err)
	c.start()
	s.must(s.pool.until(s.t.Context(), "people can post", func() bool { n, _ := c.accepted(); return n > 10 }))
	c.end(s.t.Context())
}

// fill leaves some bytes free on the disk of a node.
func (s *scene) fill(leave uint64) {
	if s.box.small == "" {
		s.must(s.box.move(s.one, diskSize))
		s.box.small = s.one
		s.green()
	}
	free, err := fill(s.box.data(s.box.small), leave)
	s.must(err)
	stop := func() error { return nil }
	if leave == 0 {
		stop = s.box.manage(s.box.small)
	}
	s.undo = func() error { return errors.Join(free(), stop()) }
}

func (s *scene) archives() string { return filepath.Join(s.box.Dir(), "archive") }

// archive makes a feed, and waits until it has delivered something.
func (s *scene) archive() {
	s.must(os.MkdirAll(s.archives(), 0o700))
	s.parley("feed", "set", "archive", "--adapter", "jsonl", "--every", "0s", "--option", "dir="+s.archives())
	s.talk()
	s.must(s.pool.until(s.t.Context(), "the feed delivers", func() bool {
		files, _ := filepath.Glob(filepath.Join(s.archives(), "archive-*"))
		return len(files) > 0
	}))
}

// owner returns the node that delivers the feed.
func owner(s *scene) event.NodeID { return s.feed().Owner }

func (s *scene) feed() (f adminapi.FeedStatus) {
	s.must(s.pool.api.Do(s.t.Context(), apiclient.Request{Method: http.MethodGet, Path: []string{"feeds", "archive"}}, &f))
	return f
}

// config returns the configuration of a node, also if it was removed.
func (s *scene) config(id event.NodeID) config.Config {
	i := slices.IndexFunc(s.box.Pool.Nodes, func(n pooldir.Node) bool { return n.ID == string(id) })
	c, err := s.box.Pool.Nodes[i].Load(nil)
	s.must(err)
	return c
}

// status asks a node for the status of all.
func (s *scene) status(id event.NodeID) ([]adminapi.NodeStatus, error) {
	cfg := s.config(id)
	c, err := apiclient.New(apiclient.Options{Dir: s.box.Pool.Dir, Server: apiclient.Reachable(cfg.Reached(cfg.Listen.HTTPS))})
	s.must(err)
	return c.Status(s.t.Context())
}

// green waits until all is well, and returns how long that took.
func (s *scene) green() time.Duration {
	s.t.Helper()
	began, last := time.Now(), ""
	for last = s.wrong(); last != ""; last = s.wrong() {
		if time.Since(began) > *faultWithin {
			s.t.Fatalf("after %v not all is well: %s", *faultWithin, last)
		}
		time.Sleep(100 * time.Millisecond)
	}
	return time.Since(began)
}

// Whatever goes wrong shows in /readyz, `pool status`, `doctor`, the console and the alerts. They agree, name the
// cause, and are clear again after the repair.
func TestFaults(t *testing.T) {
	match := regexp.MustCompile(*faultsRun)
	// The faults with machines of their own come first: their addresses are taken once the common pool runs.
	chosen := slices.DeleteFunc(slices.Concat(linkFaults, shareFaults, faults, accidents), func(f fault) bool {
		return !match.MatchString(f.name) || !f.quick && !*everyFault
	})
	refused := RefusesMachines()
	parley, done := enclose(t, refused, slices.ContainsFunc(chosen, func(f fault) bool { return f.clock }))
	if done {
		return
	}
	if refused != nil {
		t.Logf("without the faults that need machines: %v", refused)
	}
	common := &scene{t: t, program: parley}
	tried := 0
	var shown, gone time.Duration // of the slowest
	for _, f := range chosen {
		if f.pool == nil && common.box == nil {
			common.open(SandboxOptions{Enclosed: refused == nil}, backupSetting)
		}
		ok := t.Run(f.name, func(t *testing.T) {
			if f.machines && refused != nil {
				t.Skip(refused)
			}
			if f.previous && *previous == "" {
				t.Skip("it needs -faults.previous")
			}
			skipWithout(t, f.tools...)
			s := &scene{t: t, program: parley, box: common.box, pool: common.pool}
			if f.pool != nil {
				f.pool(s)
			} else {
				s.green()
			}
			s.try(f)
			tried, shown, gone = tried+1, max(shown, s.shown), max(gone, s.gone)
		})
		if !ok && f.pool == nil {
			return // the next one would find a pool that is not well
		}
	}
	t.Logf("%d of %d faults: each shows everywhere within %.1f s, and is gone %.1f s after it is mended",
		tried, len(chosen), shown.Seconds(), gone.Seconds())
}

// enclose runs a test again in namespaces of its own, unless those are refused, and reports that it is done then.
// Otherwise it returns the program for the test. No process, mount or network outlives the namespaces.
func enclose(t *testing.T, refused error, wrongClocks bool) (parley string, done bool) {
	if testing.Short() {
		t.Skip("starts a pool")
	}
	const inside = "DRILL_TEST_PROGRAM"
	if parley = os.Getenv(inside); parley != "" {
		// A new network begins with its loopback down, and a pool without machines needs that.
		if out, err := exec.Command("ip", "link", "set", "lo", "up").CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return parley, false
	}
	needTools(t)
	if wrongClocks {
		dir := t.TempDir()
		if err := binaries.Build(dir, misdated(t)); err != nil {
			t.Fatal(err)
		}
		parley = filepath.Join(dir, "parley")
	} else {
		parley = binaries.Parley(t)
	}
	if refused != nil {
		return parley, false
	}
	cmd := exec.Command(os.Args[0], append(os.Args[1:], "-test.run=^"+t.Name()+"$", "-test.count=1")...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), inside+"="+parley), os.Stdout, os.Stderr
	if err := Enclose(t.Context(), cmd); err != nil {
		t.Fatal(err)
	}
	return "", true
}

// open starts a pool for the scene, by default of three nodes, until its test ends. settings returns lines for the
// configuration of each node, given the directory of the sandbox.
func (s *scene) open(with SandboxOptions, settings func(dir string) string) {
	with.Program, with.Environ = cmp.Or(with.Program, s.program), os.Environ()
	with.Nodes = cmp.Or(with.Nodes, defaultNodes)
	create := with.Restore
	if create == nil {
		create = func(dir string, o pooldir.Options) (*pooldir.Pool, error) { return pooldir.Init(dir, o, time.Now()) }
	}
	with.Restore = func(dir string, o pooldir.Options) (*pooldir.Pool, error) {
		pool, err := create(dir, o)
		if err != nil {
			return nil, err
		}
		for _, n := range pool.Nodes {
			s.must(appendTo(filepath.Join(dir, n.ID, pooldir.ConfigFile), settings(filepath.Dir(dir))))
		}
		s.must(os.WriteFile(passphraseFile(filepath.Dir(dir)), []byte("only for this test\n"), 0o600))
		return pool, destination.Place{Dir: backupShare(filepath.Dir(dir))}.Mark(s.t.Context(), 0o700)
	}
	box, err := OpenSandbox(with)
	s.must(err)
	t := s.t
	t.Cleanup(func() {
		if t.Failed() {
			for _, n := range box.Pool.Nodes {
				b, err := os.ReadFile(filepath.Join(box.Dir(), n.ID+".log"))
				t.Logf("%s: %v\n%s", n.ID, err, b[max(0, len(b)-4000):])
			}
		}
		if err := box.Close(false); err != nil {
			t.Error(err)
		}
	})
	s.box = box
	s.furnish()
}

// furnish waits for the nodes that the pool has now, and makes a room and accounts.
func (s *scene) furnish() {
	o := Options{Dir: s.box.Pool, Sandbox: s.box, Clients: 4, Within: DefaultWithin, Say: func(Step) {}}
	pool, err := Open(s.t.Context(), o)
	s.must(err)
	s.pool = pool
}

func backupShare(sandbox string) string { return filepath.Join(sandbox, "backups") }

// backupSetting gives a pool a backup schedule. Without one, doctor has something to do.
func backupSetting(sandbox string) string {
	return fmt.Sprintf("backup: {dir: %q, passphrase_file: %q}", backupShare(sandbox), passphraseFile(sandbox))
}

func passphraseFile(sandbox string) string { return filepath.Join(sandbox, "passphrase") }

func appendTo(file, lines string) error {
	old, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return os.WriteFile(file, fmt.Appendf(old, "\n%s\n", lines), 0o600)
}

func (s *scene) try(f fault) {
	if f.partial {
		s.startPosting()
	}
	leader, err := s.pool.leader(s.t.Context())
	s.must(err)
	others := s.others(leader)
	s.leader, s.one, s.other = leader, others[0], others[1]
	f.set(s)
	began := s.began
	if began.IsZero() {
		began = time.Now()
	}
	for _, x := range s.surfaces(f) {
		text, err := x.shows()
		for ; err != nil; text, err = x.shows() {
			if time.Since(began) > *faultWithin {
				s.t.Errorf("%s does not tell of the fault after %v: %v", x.name, *faultWithin, err)
				break
			}
			time.Sleep(100 * time.Millisecond)
		}
		s.shown = time.Since(began)
		s.t.Logf("%s after %.1f s: %s", x.name, s.shown.Seconds(), text)
	}
	if f.then != nil {
		f.then(s)
	}
	if f.partial {
		s.judgePartial(f, began)
	}
	f.mend(s)
	s.gone = s.green()
	s.t.Logf("green %.1f s after it is mended", s.gone.Seconds())
	if f.partial {
		s.countPosts()
	}
	s.talk() // and people can post
}
