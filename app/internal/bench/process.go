package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
)

// process is a child, used by its parent.
type process struct {
	cmd    *exec.Cmd
	in     io.WriteCloser
	enc    *json.Encoder
	dec    *json.Decoder
	hello  answer
	waited bool
}

// spawnNode creates a pool with one node in cfg.Dir, and starts the child that runs it.
func spawnNode(ctx context.Context, cfg childConfig, stderr io.Writer) (*process, error) {
	if err := newNode(cfg.Dir); err != nil {
		return nil, err
	}
	return spawn(ctx, cfg, stderr)
}

// spawn starts a child and waits until it is ready.
func spawn(ctx context.Context, cfg childConfig, stderr io.Writer) (*process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	b, err := json.Marshal(cfg)
	if err != nil {
		return nil, err
	}
	p := &process{cmd: exec.CommandContext(ctx, self)}
	p.cmd.Env = append(os.Environ(), childEnv+"="+string(b))
	if cfg.Memory > 0 {
		p.cmd.Env = append(p.cmd.Env, fmt.Sprintf("GOMEMLIMIT=%dMiB", cfg.Memory))
	}
	if cfg.Crowd != nil {
		// There are two or more, and threads that wake each other only take time from the nodes. Garbage is collected
		// only when the memory is full, because that holds up all clients of the process.
		p.cmd.Env = append(p.cmd.Env, "GOMAXPROCS=1", "GOGC=off")
	}
	p.cmd.Stderr = stderr
	if p.in, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	stdout, err := p.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	p.enc, p.dec = json.NewEncoder(p.in), json.NewDecoder(stdout)
	if p.hello, err = p.listen(); err != nil {
		p.kill()
		return nil, fmt.Errorf("start the server process: %w", err)
	}
	return p, nil
}

func (p *process) listen() (a answer, err error) {
	if err := p.dec.Decode(&a); err != nil {
		return a, fmt.Errorf("server process: %w", err)
	}
	if a.Error != "" {
		return a, errors.New(a.Error)
	}
	return a, nil
}

func (p *process) do(o order) (answer, error) {
	if err := p.enc.Encode(o); err != nil {
		return answer{}, fmt.Errorf("server process: %w", err)
	}
	a, err := p.listen()
	if err != nil {
		return a, fmt.Errorf("%s: %w", o.Do, err)
	}
	return a, nil
}

func (p *process) usage() (answer, error) { return p.do(order{Do: "usage"}) }

// kill ends the child at once, like kill -9.
func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may already have ended
	p.reap()
}

// stop ends the child in order.
func (p *process) stop() error {
	_ = p.in.Close()
	return p.reap()
}

func (p *process) reap() error {
	if p.waited {
		return nil
	}
	p.waited = true
	return p.cmd.Wait()
}
