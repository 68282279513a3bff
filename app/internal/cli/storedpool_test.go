package cli

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/freeport"
)

// singleServer is a pool of one node for the tests of stored data. The node is a process, because only then can a test
// set its clock.
type singleServer struct {
	t        *testing.T
	dir      string // of the pool
	basePort int
}

// newSingleServer chooses the directory and the ports. A command with the options of where has yet to make the pool.
func newSingleServer(t *testing.T) singleServer {
	return singleServer{t: t, dir: filepath.Join(t.TempDir(), "pool"), basePort: freeport.Program.Ports(t, 10) - 10}
}

func (s singleServer) where() []string {
	return []string{"--dir", s.dir, "--nodes", "1", "--base-port", fmt.Sprint(s.basePort)}
}

func (s singleServer) file(name string) string { return filepath.Join(s.dir, filepath.FromSlash(name)) }

func (s singleServer) url() string { return fmt.Sprintf("https://127.0.0.1:%d", s.basePort+12) }

func (s singleServer) write(name, content string) {
	s.t.Helper()
	if err := os.WriteFile(s.file(name), []byte(content), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

// run runs a command on the pool, and returns the JSON that it prints.
func (s singleServer) run(args ...string) string {
	s.t.Helper()
	return parley(s.t, 0, append([]string{"--dir", s.dir, "--json"}, args...)...)
}

// adopt makes a new pool with the data and the signing key of a fixture, whose certificates may have expired.
func (s singleServer) adopt(fixture string) {
	t := s.t
	t.Helper()
	parley(t, 0, append([]string{"pool", "init", "--demo"}, s.where()...)...)
	s.write("n1/ca.pem", text(t, s.file("ca.pem"))+text(t, filepath.Join(fixture, "ca.pem")))
	for _, name := range []string{"pool.key", "pool.vkey", "n1/pool.key"} {
		s.write(name, text(t, filepath.Join(fixture, filepath.Base(name))))
	}
	if err := os.Rename(filepath.Join(fixture, "data"), s.file("n1/data")); err != nil {
		t.Fatal(err)
	}
	servers := fmt.Sprintf("mail_servers: [{name: mail, address: %q, no_tls: true}]\n", startMailArchive(t))
	s.write("n1/parley.yaml", text(t, s.file("n1/parley.yaml"))+servers)
}

// startMailArchive returns the address of a mail server that accepts everything.
func startMailArchive(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			c, err := listener.Accept()
			if err != nil {
				return
			}
			go mailbox(c)
		}
	}()
	return listener.Addr().String()
}

// start returns when the node is ready. Its clock begins at now. The node must stop in order at the end of the test.
func (s singleServer) start(program string, now time.Time) {
	t := s.t
	t.Helper()
	s.write("clock", time.Until(now).String())
	serverLog, err := os.Create(s.file("server.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer serverLog.Close()
	node := exec.Command(program, "serve", "--config", s.file("n1/parley.yaml"))
	node.Env = append(os.Environ(), binaries.ClockVariable+"="+s.file("clock"))
	node.Stderr = serverLog
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- node.Wait() }()
	t.Cleanup(func() { s.stop(node.Process, ended) })
	until(t, "the start of the node", func() bool { return len(ended) > 0 || s.isReady() })
	if len(ended) > 0 {
		t.Fatal("the node has ended before it was ready")
	}
}

func (s singleServer) isReady() bool {
	answer, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/readyz", s.basePort+14))
	if err != nil {
		return false
	}
	defer answer.Body.Close()
	return answer.StatusCode == http.StatusOK
}

func (s singleServer) stop(node *os.Process, ended <-chan error) {
	t := s.t
	if err := node.Signal(os.Interrupt); err != nil {
		t.Errorf("cannot stop the node: %v", err)
	}
	lastResort := time.AfterFunc(time.Minute, func() { _ = node.Kill() }) // the error of Wait shows it
	defer lastResort.Stop()
	if err := <-ended; err != nil {
		t.Errorf("the node has ended with %v", err)
	}
	serverLog := text(t, s.file("server.log"))
	if err := binaries.ContainedPanic(serverLog); err != nil {
		t.Error(err)
	}
	if t.Failed() {
		t.Logf("the server log:\n%s", serverLog)
	}
}
