package drill

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"parley/app/internal/pooldir"
	"parley/log/event"
)

// Ports of sandboxes. They are below those that the kernel gives to connections, and above those of the other defaults.
const (
	firstPort = 18000
	lastPort  = 25000
)

// Sandbox is a throw-away pool on this machine. Each node is a process of its own, which can be killed.
type Sandbox struct {
	Pool     *pooldir.Pool
	program  string
	env      []string
	ports    io.Closer    // their reservation
	machines *machines    // nil: the nodes have the network of this process
	small    event.NodeID // has a small disk
	restored bool         // from a backup
	provider *provider    // nil: the nodes know none
	mounts   []string     // directories of disks

	mu        sync.Mutex
	processes map[event.NodeID]*process
}

type process struct {
	*exec.Cmd
	ended chan struct{}
}

// SandboxOptions describe a sandbox.
type SandboxOptions struct {
	Program  string // parley itself
	Environ  []string
	Nodes    int
	Enclosed bool // this process runs in Enclose, so each node gets a machine of its own
	// Restore writes the directory of the pool from a backup; nil: the pool is empty.
	Restore func(dir string, o pooldir.Options) (*pooldir.Pool, error)
}

// OpenSandbox makes a pool in a new directory and starts its nodes.
func OpenSandbox(with SandboxOptions) (s *Sandbox, err error) {
	nodes := with.Nodes
	dir, err := os.MkdirTemp("", "parley-drill-")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	base, ports, err := reservePorts()
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, ports.Close())
		}
	}()
	s = &Sandbox{ports: ports, program: with.Program, restored: with.Restore != nil, processes: map[event.NodeID]*process{}}
	for _, v := range with.Environ {
		// A service manager and settings of this process do not concern the nodes.
		if name, _, _ := strings.Cut(v, "="); !strings.HasPrefix(name, "PARLEY_") && name != "NOTIFY_SOCKET" && name != "WATCHDOG_USEC" {
			s.env = append(s.env, v)
		}
	}
	// All clients of a drill have one address, unlike real ones.
	s.env = append(s.env, "PARLEY_SIP_MAX_CONNECTIONS_PER_SOURCE=2000")
	o := pooldir.Options{Nodes: nodes, Domain: "drill.test", BasePort: base}
	if with.Enclosed {
		if s.machines, err = newMachines(nodes); err != nil {
			return nil, err
		}
		for i := range nodes {
			o.Hosts = append(o.Hosts, address(i+1))
		}
	}
	if s.restored {
		s.Pool, err = with.Restore(filepath.Join(dir, "pool"), o)
	} else {
		s.Pool, err = pooldir.Init(filepath.Join(dir, "pool"), o, time.Now())
	}
	if err != nil {
		return nil, err
	}
	for _, n := range s.Pool.Nodes {
		if err := s.start(event.NodeID(n.ID)); err != nil {
			return nil, errors.Join(err, s.kill())
		}
	}
	return s, nil
}

// portBlock is how many ports the largest pool needs, counted from its base port.
const portBlock = 100

// reservePorts returns the base port of a free block. No node uses the base port itself, so a listener there keeps other drills away
// from the block, also while its nodes are down.
func reservePorts() (base int, reserved io.Closer, err error) {
	for base := firstPort; base < lastPort; base += portBlock {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", base))
		if err != nil {
			continue
		}
		if portsFree(base+1, portBlock-1) {
			return base, l, nil
		}
		l.Close() //nolint:errcheck // it was only tried
	}
	return 0, nil, fmt.Errorf("there are no %d consecutive free ports between %d and %d", portBlock, firstPort, lastPort)
}

func portsFree(base, n int) bool {
	for port := base; port < base+n; port++ {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			return false
		}
		l.Close() //nolint:errcheck // it was only tried
	}
	return true
}

// Dir is the directory of the sandbox, with the nodes' data and logs.
func (s *Sandbox) Dir() string { return filepath.Dir(s.Pool.Dir) }

func (s *Sandbox) data(id event.NodeID) string { return filepath.Join(s.Pool.Dir, string(id), "data") }

func (s *Sandbox) configFile(id event.NodeID) string {
	return filepath.Join(s.Pool.Dir, string(id), pooldir.ConfigFile)
}

// host returns the address at which the nodes reach this process.
func (s *Sandbox) host() string {
	if s.machines != nil {
		return "10.78.1.1" // the router of the first machine
	}
	return "127.0.0.1"
}

// number returns the number of a node, starting with 1.
func number(id event.NodeID) int {
	n, err := strconv.Atoi(strings.TrimPrefix(string(id), "n"))
	if err != nil {
		panic(err) // cannot happen: the directory of a pool has only such names
	}
	return n
}

func (s *Sandbox) start(id event.NodeID) error {
	out, err := os.OpenFile(filepath.Join(s.Dir(), string(id)+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer out.Close() //nolint:errcheck // the process has its own
	p := &process{Cmd: exec.Command(s.program, "serve", "--config", s.configFile(id)), ended: make(chan struct{})}
	p.Stdout, p.Stderr, p.Env = out, out, s.env
	begin := p.Start
	if s.machines != nil {
		begin = func() error { return s.machines.within(number(id), p.Start) }
	}
	if err := begin(); err != nil {
		return fmt.Errorf("start %s: %w", id, err)
	}
	go func() {
		_ = p.Wait() // the log has the reason
		close(p.ended)
	}()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.processes[id] = p
	return nil
}

// process returns the last process of a node, or nil.
func (s *Sandbox) process(id event.NodeID) *process {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.processes[id]
}

// signal sends a signal to a node. After one that ends the process, signal waits for that.
func (s *Sandbox) signal(id event.NodeID, sig syscall.Signal) error {
	p := s.process(id)
	if p == nil {
		return fmt.Errorf("node %s does not run", id)
	}
	select {
	case <-p.ended:
		return nil
	default:
	}
	if err := p.Process.Signal(sig); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("send a signal to node %s: %w", id, err)
	}
	if sig != syscall.SIGKILL && sig != syscall.SIGTERM {
		return nil
	}
	select {
	case <-p.ended:
		return nil
	case <-time.After(time.Minute):
		return fmt.Errorf("node %s has not ended within a minute", id)
	}
}

// restartAfter is how long a service manager waits before it starts a node again.
const restartAfter = time.Second

// manage starts a node again whenever it has ended, as a service manager does. stop ends that, and leaves the node running.
func (s *Sandbox) manage(id event.NodeID) (stop func() error) {
	stopped, result := make(chan struct{}), make(chan error, 1)
	go func() {
		for {
			p := s.process(id)
			select {
			case <-stopped:
				result <- nil
				return
			case <-p.ended:
			}
			select {
			case <-stopped:
			case <-time.After(restartAfter):
			}
			if err := s.start(id); err != nil {
				result <- err
				return
			}
		}
	}()
	return func() error { close(stopped); return <-result }
}

// kill ends all nodes.
func (s *Sandbox) kill() (err error) {
	s.mu.Lock()
	ids := slices.Collect(maps.Keys(s.processes))
	s.mu.Unlock()
	for _, id := range ids {
		err = errors.Join(err, s.signal(id, syscall.SIGKILL))
	}
	return err
}

// Close ends the nodes and removes the directory, unless keep is set.
func (s *Sandbox) Close(keep bool) error {
	err := errors.Join(s.kill(), s.ports.Close())
	if s.machines != nil {
		err = errors.Join(err, s.machines.close())
	}
	if s.provider != nil {
		err = errors.Join(err, s.provider.server.Close())
	}
	if err != nil || keep {
		return err
	}
	for _, dir := range s.mounts {
		if err := unmount(dir); err != nil {
			return err
		}
	}
	return os.RemoveAll(s.Dir())
}

// run runs a verb of parley.
func (s *Sandbox) run(ctx context.Context, args ...string) error {
	_, err := s.output(ctx, args...)
	return err
}

// output runs a command of parley, and returns what it has printed.
func (s *Sandbox) output(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, s.program, args...)
	cmd.Env = s.env
	out, err := cmd.CombinedOutput()
	if err != nil {
		return string(out), fmt.Errorf("parley %s: %w: %s", strings.Join(args[:2], " "), err, out)
	}
	return string(out), nil
}

// signalAll sends a signal to some nodes at once.
func (s *Sandbox) signalAll(nodes []event.NodeID, sig syscall.Signal) error {
	return together(nodes, func(id event.NodeID) error { return s.signal(id, sig) })
}
