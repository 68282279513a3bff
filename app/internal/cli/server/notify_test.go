package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/node"
	"parley/compliance"
	"parley/internal/base/jobs"
)

// watchedNode is a node that is ready when the test says so, and alive for as many looks as the test wants.
type watchedNode struct {
	runningNode
	ready, done chan struct{}
	alive       chan bool
	problems    chan []string
	restart     func()
}

func (n *watchedNode) Ready() <-chan struct{}      { return n.ready }
func (n *watchedNode) Done() <-chan struct{}       { return n.done }
func (n *watchedNode) Waits() string               { return "the others sleep" }
func (n *watchedNode) Alive() bool                 { return <-n.alive }
func (n *watchedNode) Problems() []string          { return <-n.problems }
func (n *watchedNode) Addresses() node.Addresses   { return node.Addresses{} }
func (n *watchedNode) Leader() string              { return "n1" }
func (n *watchedNode) Drain(context.Context) error { return nil }
func (n *watchedNode) StartJobs(...jobs.Job)       {}
func (n *watchedNode) OnRestart(r node.Restarter)  { n.restart = r.Begin }
func (n *watchedNode) Stop(context.Context) error  { return nil }

// manager is a service manager that the test reads.
func manager(t *testing.T) (env []string, next func() string) {
	t.Helper()
	name := filepath.Join(t.TempDir(), "notify")
	l, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: name, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() }) //nolint:errcheck // it was only read
	return []string{"NOTIFY_SOCKET=" + name, "WATCHDOG_USEC=4000"}, func() string {
		t.Helper()
		b := make([]byte, 4096)
		if err := l.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		n, err := l.Read(b)
		if err != nil {
			t.Fatal(err)
		}
		return string(b[:n])
	}
}

// TestNotify: the service manager hears what a start waits for, when it is over, that the node is alive for as long as it is, its problems,
// and the stop.
func TestNotify(t *testing.T) {
	env, next := manager(t)
	n := &watchedNode{ready: make(chan struct{}), done: make(chan struct{}), alive: make(chan bool), problems: make(chan []string)}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	a := &runner{Shell: &shell.Shell{Stdout: io.Discard, Stderr: io.Discard, Environ: env}, open: opens(n, nil)}
	ended := make(chan error)
	go func() {
		ended <- a.serve(ctx, []config.Config{{Node: "n1", Data: "/data", PoolURI: "sip:parley@x.test"}}, slog.New(slog.DiscardHandler), nil)
	}()
	want := func(text string) {
		t.Helper()
		if got := next(); !strings.HasPrefix(got, text) {
			t.Errorf("told %q, want %q", got, text)
		}
	}
	want("STATUS=node n1 opens /data")
	want("STATUS=node n1 waits: the others sleep")
	close(n.ready)
	want("READY=1\nSTATUS=ready: pool sip:parley@x.test")
	n.alive <- true
	n.problems <- nil
	want("WATCHDOG=1\nSTATUS=ready: pool sip:parley@x.test")
	n.alive <- true
	n.problems <- []string{"disk: nearly full", "nodes: n2 is down"}
	want("WATCHDOG=1\nSTATUS=disk: nearly full; nodes: n2 is down")
	for range 3 { // it hangs: nothing is told before the stop
		n.alive <- false
		n.problems <- nil
	}
	stop()
	want("STOPPING=1")
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// A node that cannot start because its disk is full says what to do.
func TestFullDisk(t *testing.T) {
	a := &runner{Shell: &shell.Shell{Stdout: io.Discard, Stderr: io.Discard}, open: opens(nil, syscall.ENOSPC)}
	if err := a.serve(t.Context(), []config.Config{{Node: "n1"}}, slog.New(slog.DiscardHandler), nil); !errors.Is(err, syscall.ENOSPC) || !strings.Contains(err.Error(), "free space") {
		t.Error(err)
	}
}

// A node that an administrator restarts ends with the exit code upon which the service manager starts it again.
func TestRestartCode(t *testing.T) {
	n := &watchedNode{ready: make(chan struct{}), done: make(chan struct{})}
	a := &runner{Shell: &shell.Shell{Stdout: io.Discard, Stderr: io.Discard}, open: opens(n, nil)}
	ended := make(chan error)
	go func() {
		ended <- a.serve(t.Context(), []config.Config{{Node: "n1"}}, slog.New(slog.DiscardHandler), func(context.Context) { n.restart() })
	}()
	close(n.ready)
	if code := shell.ExitCode(<-ended); code != shell.ExitRestart {
		t.Errorf("exit code %d, want %d", code, shell.ExitRestart)
	}
	unit, err := os.ReadFile("../../../../cmd/packaging/parley.service")
	if want := fmt.Sprintf("\nRestartForceExitStatus=%d\n", shell.ExitRestart); err != nil || !strings.Contains(string(unit), want) {
		t.Errorf("%v, the unit lacks %s", err, want)
	}
}

// opens returns an openFunc with a fixed result.
func opens(n runningNode, err error) openFunc {
	return func(config.Config, *slog.Logger, ...compliance.Kind) (runningNode, error) { return n, err }
}
