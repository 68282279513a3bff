package pooltest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A Result is what a program has printed, and its exit code.
type Result struct {
	Code           int
	Stdout, Stderr string
}

// OK reports whether the program has succeeded.
func (r Result) OK() bool { return r.Code == 0 }

func (r Result) String() string {
	return fmt.Sprintf("exit code %d: %.1500s", r.Code, strings.TrimSpace(r.Stderr+r.Stdout))
}

// Run runs a command of parley for this pool, as the administrator in the nodes' configuration. It confirms a loss that
// the pool has refused.
func (p *Pool) Run(arguments ...string) Result {
	p.t.Helper()
	arguments = append([]string{"--dir", p.Dir}, arguments...)
	result := p.Exec(p.Program, arguments...)
	if strings.Contains(result.Stderr, "to accept this loss") && p.confirmsLoss() {
		return p.Exec(p.Program, append(arguments, "--force")...)
	}
	return result
}

// RunNewest is Run with this version, as for proofs, which the previous release's command is too old to check.
func (p *Pool) RunNewest(arguments ...string) Result {
	p.t.Helper()
	return p.Exec(p.NewestProgram(), append([]string{"--dir", p.Dir}, arguments...)...)
}

// MustRun is Run, and ends the test unless the command succeeds.
func (p *Pool) MustRun(arguments ...string) Result {
	p.t.Helper()
	result := p.Run(arguments...)
	if !result.OK() {
		p.t.Fatalf("parley %s: %v", strings.Join(arguments, " "), result)
	}
	return result
}

// Verify runs the newest parley-verify on a proof, with the pool's public key.
func (p *Pool) Verify(proof string, options ...string) Result {
	p.t.Helper()
	verifier := filepath.Join(filepath.Dir(p.NewestProgram()), "parley-verify")
	return p.Exec(verifier, append(append([]string{"--key", filepath.Join(p.Dir, "pool.vkey")}, options...), proof)...)
}

// Exec runs any program, for at most Patience.
func (p *Pool) Exec(program string, arguments ...string) Result {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	var stdout, stderr strings.Builder
	command := exec.CommandContext(ctx, program, arguments...)
	command.Env = append(os.Environ(), p.options.Env...)
	command.Stdout, command.Stderr = &stdout, &stderr
	err := command.Run()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
		p.t.Fatal(err)
	}
	return Result{Code: command.ProcessState.ExitCode(), Stdout: stdout.String(), Stderr: stderr.String()}
}
