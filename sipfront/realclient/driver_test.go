package realclient

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
)

//suite:slow it starts a pool and the real client
//suite:core it drives the real SIP client
//suite:cost long=120

// Time limits. The machine may be busy; a wait ends as soon as its condition is true.
const (
	readyTime = 180 * time.Second
	waitTime  = 60 * time.Second
	stopTime  = 60 * time.Second
)

const packages = "pidgin-sipe libpurple0 libpurple-dev libglib2.0-dev libxml2-dev gcc make pkg-config"

// missing returns what the machine lacks to build and run the client, or nil.
func missing() error {
	for _, tool := range []string{"gcc", "make", "pkg-config"} {
		if _, err := exec.LookPath(tool); err != nil {
			return err
		}
	}
	if out, err := exec.Command("pkg-config", "--print-errors", "--exists", "purple", "glib-2.0", "libxml-2.0").CombinedOutput(); err != nil {
		return fmt.Errorf("pkg-config: %w: %s", err, bytes.TrimSpace(out))
	}
	dir, err := exec.Command("pkg-config", "--variable=plugindir", "purple").Output()
	if err != nil {
		return fmt.Errorf("pkg-config: %w", err)
	}
	var lacking error
	for _, d := range []string{"/usr/lib/purple-2", strings.TrimSpace(string(dir))} { // libpurple looks in both; the plugin is in the first
		_, err := os.Stat(filepath.Join(d, "libsipe.so"))
		if err == nil {
			return nil
		}
		lacking = errors.Join(lacking, err)
	}
	return fmt.Errorf("the pidgin-sipe plugin: %w", lacking)
}

// node is one line of the sandbox's ready message.
type node struct {
	Node, SIP, SIPS, HTTPS, Data string

	kill func() // of a node that a test has started
}

// pool is a running sandbox.
type pool struct {
	client string // the purplechat binary
	parley string
	dir    string
	nodes  []node
	cmd    *exec.Cmd
	log    *tail
	exited chan error
	words  int

	namespace string // its network namespace; empty: the current one
}

// word returns a word that is in no earlier message, because rooms keep the messages of earlier tests.
func (p *pool) word() string {
	p.words++
	return fmt.Sprintf("w%d", p.words)
}

// newUser creates an account whose name begins with prefix, and which no earlier run of a test has used.
func (p *pool) newUser(t *testing.T, prefix, displayName string) string {
	t.Helper()
	name := prefix + p.word()
	p.admin(t, "user", "new", name, "--display-name", displayName)
	return name
}

// newRoom creates an open room and returns its name. What a client gets when it enters a shared room depends on what
// its user has left unread in earlier tests.
func (p *pool) newRoom(t *testing.T) string {
	t.Helper()
	name := "Room-" + p.word()
	p.admin(t, "room", "new", name, "--category", "General", "--privacy", "open")
	return name
}

// tail keeps the end of a process's output.
type tail struct {
	mu    sync.Mutex
	buf   []byte
	whole bool // nothing is dropped
}

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.buf = append(t.buf, p...)
	if over := len(t.buf) - 32<<10; over > 0 && !t.whole {
		t.buf = append(t.buf[:0], t.buf[over:]...)
	}
	return len(p), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.buf)
}

// The programs and the sandbox are shared by all tests of a run. The first test that needs them builds or starts them.
var shared struct {
	build, start       sync.Once
	pool               *pool
	skip               string
	buildErr, startErr error
}

func TestMain(m *testing.M) {
	// Every pool inherits this, so that clients on this machine meet the same limits as those on others.
	if err := os.Setenv("PARLEY_LIMITS_EXEMPT_LOOPBACK", "false"); err != nil {
		panic(err)
	}
	code := binaries.Run(m)
	if p := shared.pool; p != nil {
		if p.cmd != nil && shared.startErr == nil {
			if err := p.stop(); err != nil {
				fmt.Fprintf(os.Stderr, "sandbox: %v\n%s\n", err, p.log)
				code = max(code, 1)
			}
		}
		if err := os.RemoveAll(filepath.Dir(p.dir)); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = max(code, 1)
		}
	}
	os.Exit(code)
}

// programs returns the paths of the client and of parley.
func programs(t *testing.T) (client, parley string) {
	t.Helper()
	shared.build.Do(func() {
		if err := missing(); err != nil {
			shared.skip = fmt.Sprintf("%v; as root: apt-get install %s", err, packages)
			return
		}
		tmp, err := os.MkdirTemp("", "parley-realclient-")
		if err == nil {
			shared.pool = &pool{dir: filepath.Join(tmp, "pool"), log: new(tail), exited: make(chan error, 1)}
			err = shared.pool.build(tmp)
		}
		shared.buildErr = err
	})
	switch {
	case shared.skip != "" && os.Getenv("CI") == "true":
		t.Fatal(shared.skip)
	case shared.skip != "":
		t.Skip(shared.skip)
	case shared.buildErr != nil:
		t.Fatal(shared.buildErr)
	}
	shared.pool.parley = binaries.Parley(t)
	return shared.pool.client, shared.pool.parley
}

// sandbox returns the running pool of four nodes.
func sandbox(t *testing.T) *pool {
	t.Helper()
	programs(t)
	shared.start.Do(func() { shared.startErr = shared.pool.run() })
	if shared.startErr != nil {
		t.Fatal(shared.startErr)
	}
	return shared.pool
}

func (p *pool) build(tmp string) error {
	// The client is built here, so that an old binary in the source directory is not used.
	src := filepath.Join(tmp, "client")
	if err := os.CopyFS(src, os.DirFS("client")); err != nil {
		return err
	}
	p.client = filepath.Join(src, "purplechat")
	if err := os.Remove(p.client); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	build := exec.Command("make", "-s", "-C", src)
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", build, err, out)
	}
	return nil
}

func (p *pool) run() error {
	base, err := freeBase(4)
	if err != nil {
		return err
	}
	p.cmd = exec.Command(p.parley, "sandbox", "--dir", p.dir, "--base-port", fmt.Sprint(base), "--no-chatter", "--json")
	p.cmd.Stderr = p.log
	out, err := p.cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := p.cmd.Start(); err != nil {
		return err
	}
	ready := make(chan error, 1)
	go func() {
		ready <- p.readReady(out)
		_, _ = io.Copy(p.log, out) // until the sandbox ends
		p.exited <- p.cmd.Wait()
	}()
	select {
	case err = <-ready:
	case <-time.After(readyTime):
		err = errors.New("not ready in time")
	}
	if err != nil {
		return errors.Join(fmt.Errorf("sandbox: %w\n%s", err, p.log), p.stop())
	}
	return nil
}

// readReady reads the line of each node, and the last line, which says that all are ready.
func (p *pool) readReady(out io.Reader) error {
	// Do not use a bufio.Scanner, because it could consume lines of the log.
	dec := json.NewDecoder(out)
	for {
		var line struct {
			node
			Ready bool
		}
		if err := dec.Decode(&line); err != nil {
			return fmt.Errorf("ready lines: %w", err)
		}
		if line.Ready {
			if len(p.nodes) != 4 {
				return fmt.Errorf("%d nodes are ready, not 4", len(p.nodes))
			}
			return nil
		}
		p.nodes = append(p.nodes, line.node)
	}
}

// stop ends the sandbox like an operator, and checks its exit code.
func (p *pool) stop() error {
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	select {
	case err := <-p.exited:
		return errors.Join(err, binaries.ContainedPanic(p.log.String()))
	case <-time.After(stopTime):
		return errors.Join(fmt.Errorf("still running %v after SIGTERM", stopTime), p.cmd.Process.Kill(), <-p.exited)
	}
}

// freeBase returns a base port for which all ports of the nodes are free. It is below the ports that the kernel gives
// to outgoing connections, and apart from those of other tests, so that the ports stay free until the start.
func freeBase(nodes int) (int, error) {
	for i := range 100 {
		base := 12000 + (os.Getpid()*7+i)%80*100
		if baseFree(base, nodes) {
			return base, nil
		}
	}
	return 0, errors.New("no block of free ports")
}

func baseFree(base, nodes int) bool {
	for n := 1; n <= nodes; n++ {
		for port := base + 10*n; port < base+10*n+5; port++ {
			l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
			if err != nil {
				return false
			}
			if l.Close() != nil {
				return false
			}
		}
		u, err := net.ListenPacket("udp", fmt.Sprintf("127.0.0.1:%d", base+10*n))
		if err != nil || u.Close() != nil {
			return false
		}
	}
	return true
}

// Client is one user: a purplechat process that reads commands from a pipe and writes a line for each event.
type Client struct {
	t     *testing.T
	name  string
	cmd   *exec.Cmd
	in    io.WriteCloser
	errs  *tail
	mu    sync.Mutex
	all   []string
	next  int           // the first line after those that Expect has found
	grown chan struct{} // closed and replaced when a line arrives
	ended bool          // there are no further lines
	code  int
}

// signIn starts a user on a node and waits until the user is signed in.
func (p *pool) signIn(t *testing.T, user string, at node, transport string, more ...string) *Client {
	t.Helper()
	c := p.launch(t, user, at, transport, more...)
	c.Do("wait-signed-on")
	return c
}

// launch starts a user on a node. more has further options of the client; if an option is repeated, the last one counts.
func (p *pool) launch(t *testing.T, user string, at node, transport string, more ...string) *Client {
	t.Helper()
	args := []string{"-D", t.TempDir(), "-u", user + "@contoso.test", "-p", "parley", "-t", transport, "-w", fmt.Sprint(waitTime.Seconds())}
	if transport == "tls" {
		args = append(args, "-s", at.SIPS, "-C", filepath.Join(p.dir, "ca.pem"))
	} else {
		args = append(args, "-s", at.SIP)
	}
	args = append(args, more...)
	c := &Client{t: t, name: user, cmd: p.command(p.client, args...), errs: new(tail), grown: make(chan struct{})}
	c.cmd.Stderr = c.errs
	in, err := c.cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := c.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	c.in = in
	done := make(chan struct{})
	go func() {
		defer close(done)
		c.read(out)
	}()
	t.Cleanup(func() {
		c.mu.Lock()
		ended := c.ended
		c.mu.Unlock()
		if !ended { // the test failed before Quit
			_ = c.cmd.Process.Kill()
		}
		<-done
		if t.Failed() {
			t.Logf("%s saw:\n%s\nand wrote to stderr:\n%s", c.name, strings.Join(c.all, "\n"), c.errs)
		}
	})
	return c
}

// command is exec.Command in the network namespace of the pool.
func (p *pool) command(name string, args ...string) *exec.Cmd {
	if p.namespace == "" {
		return exec.Command(name, args...)
	}
	cmd := exec.Command("ip", append([]string{"netns", "exec", p.namespace, name}, args...)...)
	cmd.Env = append(os.Environ(), "KRB5_CONFIG="+filepath.Join(p.dir, "krb5.conf"))
	return cmd
}

func (c *Client) read(out io.Reader) {
	s := bufio.NewScanner(out)
	s.Buffer(nil, 1<<20)
	for s.Scan() {
		c.mu.Lock()
		c.all = append(c.all, s.Text())
		close(c.grown)
		c.grown = make(chan struct{})
		c.mu.Unlock()
	}
	_ = c.cmd.Wait() // how it ended is in code
	c.mu.Lock()
	c.ended, c.code = true, c.cmd.ProcessState.ExitCode()
	close(c.grown)
	c.mu.Unlock()
}

// Send sends commands to the client and does not wait.
func (c *Client) Send(lines ...string) {
	c.t.Helper()
	if _, err := io.WriteString(c.in, strings.Join(lines, "\n")+"\n"); err != nil {
		c.t.Fatalf("%s: %q: %v", c.name, lines, err)
	}
}

// Expect waits for a matching line after the last expected one. It ends early if the client writes that it gives up.
func (c *Client) Expect(pattern string) string {
	c.t.Helper()
	re := regexp.MustCompile(pattern)
	for deadline := time.After(waitTime + 5*time.Second); ; { // the client's own time limit is shorter, and its error says more
		c.mu.Lock()
		for c.next < len(c.all) {
			line := c.all[c.next]
			c.next++
			if re.MatchString(line) {
				c.mu.Unlock()
				return line
			}
			if gaveUp.MatchString(line) {
				c.mu.Unlock()
				c.t.Fatalf("%s: waiting for %s: %s", c.name, pattern, line)
			}
		}
		grown, ended, code := c.grown, c.ended, c.code
		c.mu.Unlock()
		if ended {
			c.t.Fatalf("%s: waiting for %s: the client ended with status %d", c.name, pattern, code)
		}
		select {
		case <-grown:
		case <-deadline:
			c.t.Fatalf("%s: waited in vain for %s", c.name, pattern)
		}
	}
}

// gaveUp matches errors that end a script. Errors of the server (connection, notify, message) do not.
var gaveUp = regexp.MustCompile(`^error\t(timeout|failed|unexpected|count|not-in-room|not-signed-on|unknown-room|unknown-command|` +
	`connection-lost|bad-regex|bad-argument|missing-argument)\t`)

// Do sends commands that report their success, and waits for that.
func (c *Client) Do(lines ...string) {
	c.t.Helper()
	for _, line := range lines {
		c.Send(line)
		c.Expect(`^ok\t` + regexp.QuoteMeta(strings.ReplaceAll(line, `\`, `\\`)) + `(\t|$)`)
	}
}

// Join enters a room and returns when the client shows it with its history.
func (c *Client) Join(room string) {
	c.t.Helper()
	c.Send("join " + room)
	c.Do("wait-joined " + room)
	c.Do("list-rooms") // the client does not report the end of the history, but this answer follows it
	c.Use(room)
}

// Use makes a room the current one.
func (c *Client) Use(room string) {
	c.t.Helper()
	c.Send("use " + room)
	c.mark()
}

// mark waits until the client has executed all commands, and returns the number of lines so far.
func (c *Client) mark() int {
	c.t.Helper()
	c.mu.Lock()
	token := fmt.Sprintf("mark-%d", len(c.all))
	c.mu.Unlock()
	c.Send("echo " + token)
	c.Expect("^echo\t" + token + "$")
	return c.next
}

// Quit signs off; the script must have run to its end without an error.
func (c *Client) Quit() {
	c.t.Helper()
	c.Send("quit")
	for deadline := time.After(stopTime); ; {
		c.mu.Lock()
		grown, ended, code := c.grown, c.ended, c.code
		c.mu.Unlock()
		if ended {
			if code != 0 {
				c.t.Errorf("%s ended with status %d", c.name, code)
			}
			return
		}
		select {
		case <-grown:
		case <-deadline:
			c.t.Fatalf("%s did not end after quit", c.name)
		}
	}
}

// fields returns the unescaped fields of all lines of some kinds, starting at position from.
func (c *Client) fields(from int, kinds ...string) (rows [][]string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	unescape := strings.NewReplacer(`\t`, "\t", `\r`, "\r", `\n`, "\n", `\\`, `\`)
	for _, line := range c.all[from:] {
		f := strings.Split(line, "\t")
		if !slices.Contains(kinds, f[0]) {
			continue
		}
		for i := range f {
			f[i] = unescape.Replace(f[i])
		}
		rows = append(rows, f[1:])
	}
	return rows
}
