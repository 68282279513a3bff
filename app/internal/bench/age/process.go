package age

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"parley/internal/base/wait"
)

const (
	clockTick   = 10 * time.Millisecond // the unit of times in /proc
	sampleEvery = 20 * time.Millisecond
	stopWithin  = 5 * time.Minute
)

// process is a running or ended program.
type process struct {
	cmd    *exec.Cmd
	output lastBytes
	done   chan struct{}
	err    error // set before done is closed
}

// lastBytes keeps the end of what a program prints.
type lastBytes struct{ kept []byte }

func (b *lastBytes) Write(p []byte) (int, error) {
	const limit = 2000
	b.kept = append(b.kept, p...)
	b.kept = b.kept[max(len(b.kept)-limit, 0):]
	return len(p), nil
}

func (p *process) hasEnded() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// wait returns when the program has ended. An error has the end of its output.
func (p *process) wait() error {
	<-p.done
	if p.err != nil {
		return fmt.Errorf("%s: %w: %s", p.cmd, p.err, bytes.TrimSpace(p.output.kept))
	}
	return nil
}

// stop ends the program as systemd does.
func (p *process) stop() error {
	_ = p.cmd.Process.Signal(syscall.SIGTERM) // it may have ended
	killer := time.AfterFunc(stopWithin, func() { _ = p.cmd.Process.Kill() })
	defer killer.Stop()
	return p.wait()
}

// usage returns the processor time so far, and the resident memory in bytes.
func (p *process) usage() (cpu time.Duration, resident int64) {
	if !p.hasEnded() {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.cmd.Process.Pid))
		if err == nil {
			cpu, resident, err = parseStat(string(stat))
		}
		if err == nil {
			return cpu, resident
		}
		<-p.done // it has just ended; checkSystem rules out other causes
	}
	return p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime(), 0
}

// parseStat reads the line that proc_pid_stat(5) describes.
func parseStat(line string) (cpu time.Duration, resident int64, err error) {
	const first, userTime, systemTime, rss = 3, 14, 15, 24 // numbers of fields; the second may contain spaces
	fields := strings.Fields(line[strings.LastIndexByte(line, ')')+1:])
	if len(fields) <= rss-first {
		return 0, 0, fmt.Errorf("the status of a process is too short: %q", line)
	}
	number := func(field int) int64 {
		n, failed := strconv.ParseInt(fields[field-first], 10, 64)
		err = errors.Join(err, failed)
		return n
	}
	cpu = time.Duration(number(userTime)+number(systemTime)) * clockTick
	resident = number(rss) * int64(os.Getpagesize())
	return cpu, resident, err
}

// checkSystem refuses a system that does not tell the usage of processes as Linux does.
func checkSystem() error {
	stat, err := os.ReadFile("/proc/self/stat")
	if err == nil {
		_, _, err = parseStat(string(stat))
	}
	if err != nil {
		return fmt.Errorf("this benchmark needs the /proc of Linux: %w", err)
	}
	return nil
}

// cost is what some work has used.
type cost struct {
	wall time.Duration
	cpu  time.Duration // of all nodes and commands
	peak int64         // resident bytes of the largest process
}

func (c cost) plus(next cost) cost {
	return cost{c.wall + next.wall, c.cpu + next.cpu, max(c.peak, next.peak)}
}

// processes starts programs, and measures them together.
type processes struct {
	mu  sync.Mutex
	all []*process
}

func (ps *processes) start(ctx context.Context, program string, args ...string) (*process, error) {
	return ps.startCommand(exec.CommandContext(ctx, program, args...))
}

func (ps *processes) startCommand(cmd *exec.Cmd) (*process, error) {
	p := &process{cmd: cmd, done: make(chan struct{})}
	p.cmd.Env = slices.DeleteFunc(os.Environ(), isOwnSetting)
	p.cmd.Stderr = &p.output
	if p.cmd.Stdout == nil {
		p.cmd.Stdout = &p.output
	}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		p.err = p.cmd.Wait()
		close(p.done)
	}()
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.all = append(ps.all, p)
	return p, nil
}

// isOwnSetting reports whether a variable of the user's environment would send a command to another pool, or change the
// memory that a node takes.
func isOwnSetting(variable string) bool {
	name, _, _ := strings.Cut(variable, "=")
	return strings.HasPrefix(name, "PARLEY_") || name == "GOGC" || name == "GOMEMLIMIT"
}

// run runs a command to its end.
func (ps *processes) run(ctx context.Context, program string, args ...string) error {
	p, err := ps.start(ctx, program, args...)
	if err != nil {
		return err
	}
	return p.wait()
}

// output runs a command to its end, and returns its standard output.
func (ps *processes) output(ctx context.Context, program string, args ...string) ([]byte, error) {
	var printed bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdout = &printed
	p, err := ps.startCommand(cmd)
	if err != nil {
		return nil, err
	}
	err = p.wait()
	return printed.Bytes(), err
}

// killAll ends the programs that still run.
func (ps *processes) killAll() {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, p := range ps.all {
		_ = p.cmd.Process.Kill() // most have ended
		<-p.done
	}
}

// usage returns the processor time of all programs so far, and the resident memory of the largest.
func (ps *processes) usage() (cpu time.Duration, largest int64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, p := range ps.all {
		used, resident := p.usage()
		cpu, largest = cpu+used, max(largest, resident)
	}
	return cpu, largest
}

// measure returns what all programs use during some work.
func (ps *processes) measure(ctx context.Context, work func() error) (c cost, err error) {
	before, _ := ps.usage()
	sampling, stop := context.WithCancel(ctx)
	var sampler sync.WaitGroup
	sampler.Go(func() {
		for range wait.Ticks(sampling, sampleEvery) {
			_, resident := ps.usage()
			c.peak = max(c.peak, resident)
		}
	})
	began := time.Now()
	err = work()
	c.wall = time.Since(began)
	stop()
	sampler.Wait()
	after, resident := ps.usage()
	c.cpu, c.peak = max(after-before, clockTick), max(c.peak, resident)
	return c, err
}
