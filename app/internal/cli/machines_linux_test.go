package cli

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"parley/app/internal/pki"
	"parley/internal/admin/adminapi"
	"parley/sipfront/siptest"
)

// machines are network namespaces on one switch, each with its own addresses and its own loopback.
type machines struct {
	t      *testing.T
	prefix string
	procs  map[string]*exec.Cmd
}

// newMachines connects machines with these addresses to a switch.
func newMachines(t *testing.T, addrs map[string][]string) *machines {
	t.Helper()
	if testing.Short() {
		t.Skip("starts a pool")
	}
	if _, err := exec.LookPath("ip"); err != nil || os.Getuid() != 0 {
		if os.Getenv("CI") == "true" {
			t.Fatal(err, os.Getuid())
		}
		t.Skip("machines are network namespaces, which need root and the program ip (Debian: iproute2)")
	}
	m := &machines{t: t, prefix: fmt.Sprintf("parley%d", os.Getpid()), procs: map[string]*exec.Cmd{}}
	if out, err := exec.Command("ip", "netns", "add", m.prefix+"hub").CombinedOutput(); err != nil {
		if os.Getenv("CI") == "true" {
			t.Fatalf("%s", out)
		}
		t.Skipf("this system does not allow network namespaces: %s", out)
	}
	t.Cleanup(func() { m.ip("netns", "del", m.prefix+"hub") })
	m.ip("-n", m.prefix+"hub", "link", "add", "hub", "type", "bridge")
	m.ip("-n", m.prefix+"hub", "link", "set", "hub", "up")
	for name, list := range addrs {
		ns := m.prefix + name
		m.ip("netns", "add", ns)
		t.Cleanup(func() { m.ip("netns", "del", ns) })
		m.ip("-n", m.prefix+"hub", "link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", ns)
		m.ip("-n", m.prefix+"hub", "link", "set", name, "master", "hub", "up")
		m.ip("-n", ns, "link", "set", "lo", "up")
		m.ip("-n", ns, "link", "set", "eth0", "up")
		for _, a := range list {
			m.address("add", name, a)
		}
	}
	return m
}

func (m *machines) ip(args ...string) {
	m.t.Helper()
	if out, err := exec.Command("ip", args...).CombinedOutput(); err != nil {
		m.t.Fatalf("ip %s: %v: %s", strings.Join(args, " "), err, out)
	}
}

// address adds an address to a machine, or deletes it.
func (m *machines) address(what, machine, addr string) {
	m.t.Helper()
	args := []string{"-n", m.prefix + machine, "addr", what, addr, "dev", "eth0"}
	if strings.Contains(addr, ":") && what == "add" {
		args = append(args, "nodad")
	}
	m.ip(args...)
}

// run runs a verb on a machine and returns what it prints.
func (m *machines) run(machine string, args ...string) (string, error) {
	cmd := exec.Command("ip", append([]string{"netns", "exec", m.prefix + machine, "parley"}, args...)...)
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("parley %s: %w: %s", strings.Join(args, " "), err, errs.String())
	}
	return string(out), err
}

func (m *machines) must(machine string, args ...string) string {
	m.t.Helper()
	out, err := m.run(machine, args...)
	if err != nil {
		m.t.Fatal(err)
	}
	return out
}

// serve starts the node of a machine.
func (m *machines) serve(machine, dir string) {
	m.t.Helper()
	cmd := exec.Command("ip", "netns", "exec", m.prefix+machine, "parley", "serve", "--config", filepath.Join(dir, "parley.yaml"))
	log, err := os.OpenFile(filepath.Join(dir, "stderr"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		m.t.Fatal(err)
	}
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		m.t.Fatal(err)
	}
	m.procs[machine] = cmd
	m.t.Cleanup(func() { // before its directory is removed
		m.kill(machine)
		if b, err := os.ReadFile(log.Name()); err == nil && m.t.Failed() {
			m.t.Logf("%s:\n%s", machine, b[max(0, len(b)-3000):])
		}
	})
}

// kill ends a node like a power failure.
func (m *machines) kill(machine string) {
	if cmd := m.procs[machine]; cmd != nil {
		_ = cmd.Process.Signal(syscall.SIGKILL) // the process of ip has become the node
		_ = cmd.Wait()
		delete(m.procs, machine)
	}
}

// dial connects a SIP client from a machine.
func (m *machines) dial(machine string, o siptest.Options) (c *siptest.Client) {
	m.t.Helper()
	ns, err := os.Open("/run/netns/" + m.prefix + machine)
	if err != nil {
		m.t.Fatal(err)
	}
	defer ns.Close()
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // not unlocked, so that the thread ends with the goroutine
		err := unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET)
		if err == nil {
			c = siptest.Dial(o)
		}
		done <- err
	}()
	if err := <-done; err != nil {
		m.t.Fatal(err)
	}
	return c
}

// status returns a node's view of the pool.
func (m *machines) status(dir, node string) map[string]adminapi.NodeStatus {
	out, err := m.run("desk", "pool", "status", "--dir", dir, "--server", node, "--json")
	if err != nil {
		return nil
	}
	all := map[string]adminapi.NodeStatus{}
	for line := range strings.Lines(out) {
		var s adminapi.NodeStatus
		if err := json.Unmarshal([]byte(line), &s); err != nil {
			m.t.Fatal(err)
		}
		all[string(s.Node)] = s
	}
	return all
}

// There are three machines and the administrator's machine, connected only by the network. The administrator creates
// a pool and copies each node's directory to its machine, and the nodes start one after the other. Users sign in with
// passwords and post. One machine fails, and they can still post. It returns at another address, and the pool finds
// it. Then a fourth machine is added.
func TestThreeMachines(t *testing.T) {
	m := newMachines(t, map[string][]string{"m1": {"10.77.0.1/24", "fd77::1/64"}, "m2": {"10.77.0.2/24", "fd77::2/64"}, "m3": {"10.77.0.3/24", "fd77::3/64"}, "m4": {"10.77.0.4/24", "fd77::4/64"}, "desk": {"10.77.0.9/24", "fd77::9/64"}})
	desk := filepath.Join(t.TempDir(), "pool")
	out := m.must("desk", "pool", "init", "--dir", desk, "--domain", "example.test", "--plain-sip",
		"--host", "n1=10.77.0.1", "--host", "n2=10.77.0.2", "--host", "n3=fd77::3")
	for _, record := range []string{"_sip._tcp.example.test. 3600 IN SRV 0 0 15010 n1.example.test.", "_sips._tcp.example.test. 3600 IN SRV 0 0 15021 n2.example.test.",
		"_sipinternaltls._tcp.example.test. 3600 IN SRV 0 0 15031 n3.example.test.", "n1.example.test. 3600 IN A 10.77.0.1", "n3.example.test. 3600 IN AAAA fd77::3"} {
		if !strings.Contains(out, record+"\n") {
			t.Errorf("no record %s in\n%s", record, out)
		}
	}
	copyTo := func(i int) string {
		t.Helper()
		to := filepath.Join(t.TempDir(), "machine")
		if out, err := exec.Command("cp", "-r", filepath.Join(desk, fmt.Sprintf("n%d", i)), to).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return to
	}
	dirs := map[int]string{}
	for _, i := range []int{3, 1, 2} {
		dirs[i] = copyTo(i)
		m.serve(fmt.Sprintf("m%d", i), dirs[i])
	}
	all := func(states func(map[string]adminapi.NodeStatus) bool, asked ...string) {
		t.Helper()
		for _, n := range asked {
			var last map[string]adminapi.NodeStatus
			until(t, fmt.Sprintf("%s shows every node as it is", n), func() bool { last = m.status(desk, n); return states(last) })
		}
	}
	nodes := 3
	up := func(s map[string]adminapi.NodeStatus) (led bool) {
		n := 0
		for _, st := range s {
			if st.State == adminapi.StateLeader {
				led = true
			}
			if st.State != adminapi.StateDown && st.Version != "" && st.Lag == 0 {
				n++
			}
		}
		return n == nodes && led
	}
	all(up, "n1", "n2", "n3")
	word := filepath.Join(t.TempDir(), "word")
	if err := os.WriteFile(word, []byte("a secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	until(t, "the pool takes commands", func() bool {
		_, err := m.run("desk", "--dir", desk, "category", "new", "General", "--allowed-members-add", "*")
		return err == nil
	})
	m.must("desk", "--dir", desk, "room", "new", "Lobby", "--category", "General", "--privacy", "open")
	m.must("desk", "--dir", desk, "user", "new", "ann", "--password-file", word)
	m.must("desk", "--dir", desk, "user", "new", "ben", "--password-file", word)

	roots, err := pki.LoadPool(filepath.Join(desk, "ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	signIn := func(user, addr string, c *tls.Config) *siptest.Client {
		t.Helper()
		s := m.dial("desk", siptest.Options{Addr: addr, User: user + "@example.test", Password: "a secret", NTLM: c != nil, TLS: c, Timeout: time.Minute}).SignIn()
		if s.Err() != nil {
			t.Fatal(s.Err())
		}
		t.Cleanup(s.Close)
		return s
	}
	if s := m.dial("desk", siptest.Options{Addr: "10.77.0.1:15010", User: "ann@example.test", Password: "a guess", Timeout: time.Minute}).SignIn(); s.Err() == nil {
		t.Error("a wrong password was accepted")
	}
	phone := m.dial("desk", siptest.Options{Addr: "10.77.0.2:15020", UDP: true, User: "ann@example.test", Password: "a secret", Timeout: time.Minute})
	if phone.Register(); phone.Err() != nil {
		t.Errorf("over UDP: %v", phone.Err())
	}
	phone.Close()
	ann := signIn("ann", "10.77.0.1:15010", nil)
	ben := signIn("ben", "[fd77::3]:15031", &tls.Config{RootCAs: roots})
	rooms := ann.List("")
	if len(rooms) != 1 {
		t.Fatalf("rooms: %+v", rooms)
	}
	lobby := rooms[0].URI
	say := func(who *siptest.Client, text string, hears *siptest.Client) {
		t.Helper()
		if st := who.Post(lobby, text); st != 200 {
			t.Fatalf("%s: %d, %v", text, st, who.Err())
		}
		if hears.Expect(lobby, text); hears.Err() != nil {
			t.Fatal(hears.Err())
		}
	}
	ann.Join(lobby)
	ben.Join(lobby)
	for _, cmd := range m.procs { // this does not end a node
		if err := cmd.Process.Signal(syscall.SIGHUP); err != nil {
			t.Error(err)
		}
	}
	say(ann, "hello from one machine", ben)
	say(ben, "hello from another", ann)

	m.kill("m1")
	ann = signIn("ann", "10.77.0.2:15021", &tls.Config{RootCAs: roots, ServerName: "n2.example.test"})
	ann.Join(lobby)
	say(ann, "one machine less", ben)
	say(ben, "and we talk on", ann)
	all(func(s map[string]adminapi.NodeStatus) bool { return s["n1"].State == adminapi.StateDown }, "n2", "n3")

	// The machine returns at another address. Only its own configuration has the new address.
	m.address("del", "m1", "10.77.0.1/24")
	m.address("add", "m1", "10.77.0.11/24")
	for _, dir := range []string{filepath.Join(desk, "n1"), dirs[1]} {
		file := filepath.Join(dir, "parley.yaml")
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(strings.Replace(string(b), `host: "10.77.0.1"`, `host: "10.77.0.11"`, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	m.must("desk", "pool", "renew", "--dir", desk)
	for _, f := range []string{"ca.pem", "cert.pem", "key.pem"} {
		if out, err := exec.Command("cp", filepath.Join(desk, "n1", f), dirs[1]).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	m.serve("m1", dirs[1])
	all(up, "n1", "n2", "n3")
	ann.Close()
	ann = signIn("ann", "10.77.0.11:15011", &tls.Config{RootCAs: roots})
	ann.Join(lobby)
	if h := ann.History(lobby, 10); len(h) != 4 {
		t.Errorf("%d messages in the history: %+v", len(h), h)
	}
	say(ben, "welcome back", ann)

	// Add another machine.
	m.must("desk", "--dir", desk, "pool", "add", "n4", "--host", "10.77.0.4")
	m.serve("m4", copyTo(4))
	nodes = 4
	all(up, "n1", "n2", "n3", "n4")
	m.must("desk", "--dir", desk, "pool", "promote", "n4")
	m.must("desk", "--dir", desk, "test", "message", "--tls", "--timeout", "60s", "--sender-sip-address", "ann@example.test", "--receiver-sip-address", "ben@example.test",
		"--sender-password-file", word, "--receiver-password-file", word)
}
