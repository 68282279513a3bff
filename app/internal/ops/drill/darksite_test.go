package drill

import (
	"context"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

// commandsWithin is how long a command may take while the first machines are dark. Only -faults.all demands it,
// because the other tests share their processors.
const commandsWithin = 15 * time.Second

// With the first three of six machines dark, `doctor` and `pool status` still report soon.
func TestCommandsWithADarkSite(t *testing.T) {
	skipWithout(t, "nft")
	s := enclosedScene(t)
	if s == nil {
		return
	}
	s.openTwoSites()
	s.green()
	commands := []struct {
		args    string
		exit    int // while the site is dark
		healthy time.Duration
	}{{args: "doctor", exit: 1}, {args: "pool status", exit: 3}}
	for i, c := range commands {
		out, exit, took := s.timed(c.args)
		if commands[i].healthy = took; exit != 0 {
			t.Fatalf("%s ends with %d in a healthy pool:\n%s", c.args, exit, out)
		}
	}
	s.darken(east)
	for _, c := range commands {
		out, exit, took := s.timed(c.args)
		t.Logf("%s takes %.1f s, and %.1f s in the healthy pool:\n%s", c.args, took.Seconds(), c.healthy.Seconds(), out)
		if exit != c.exit || !strings.Contains(out, "n4") {
			t.Errorf("%s ends with %d, and should report on n4 and end with %d", c.args, exit, c.exit)
		}
		if *everyFault && took > commandsWithin {
			t.Errorf("%s takes longer than %v", c.args, commandsWithin)
		}
	}
}

// darken cuts the power of some machines: packets to them vanish, and nothing refuses a connection.
func (s *scene) darken(machines []int) {
	var rules []string
	for _, i := range machines {
		rules = append(rules, "ip saddr "+address(i)+" drop")
	}
	s.setRules("prerouting", rules...)
	for _, i := range machines {
		s.signal(syscall.SIGKILL, s.pool.nodes[i-1])
	}
}

// timed runs a command as an operator does, without naming a node.
func (s *scene) timed(args string) (output string, exit int, took time.Duration) {
	ctx, cancel := context.WithTimeout(s.t.Context(), *faultWithin)
	defer cancel()
	cmd := exec.CommandContext(ctx, s.program, append(strings.Fields(args), "--dir", s.box.Pool.Dir)...)
	cmd.Env = s.box.env
	began := time.Now()
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil || ctx.Err() != nil {
		s.t.Fatalf("%s has not ended by itself: %v\n%s", args, err, out)
	}
	return string(out), cmd.ProcessState.ExitCode(), time.Since(began)
}
