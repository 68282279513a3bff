package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/internal/text/sampletext"
)

const (
	failoverBots = 20
	leaderPause  = 800 * time.Millisecond
)

// leaderFault is something that happens to the process of the leader.
type leaderFault struct {
	name      string
	cause     func(context.Context, *process) error
	fatal     bool    // the node does not come back by itself
	wait      *target // for the longest wait of a post, in ms
	elections *target
}

var leaderFaults = []leaderFault{
	{name: "paused for 0.8 s", elections: atMost("value", 0), cause: func(ctx context.Context, p *process) error {
		return errors.Join(p.pause(), wait.Sleep(ctx, leaderPause), p.resume())
	}},
	{name: "killed", fatal: true, wait: atMost("value", 600), cause: func(_ context.Context, p *process) error {
		return p.cmd.Process.Kill()
	}},
	{name: "silent for good", fatal: true, wait: atMost("value", 4000),
		cause: func(_ context.Context, p *process) error { return p.pause() }},
}

// failover is a pool of three nodes with bots that post at its followers.
type failover struct {
	*options
	config childConfig
	nodes  []*process
	bots   []*bot
}

// failoverBench measures how long posts wait when the leader pauses, dies or stays silent, and counts the elections.
// The baseline is the longest wait of the same posts without a fault.
func failoverBench(ctx context.Context, o *options, r *report) (err error) {
	f := &failover{options: o, config: childConfig{Dir: filepath.Join(o.dir, "failover")}}
	f.nodes, err = spawnPool(ctx, o, f.config, failoverBots, 1)
	defer killAll(f.nodes)
	if err != nil {
		return err
	}
	for i := range failoverBots {
		f.bots = append(f.bots, &bot{text: sampletext.NewText(uint64(i))})
	}
	for _, fault := range leaderFaults {
		if err := f.measure(ctx, r, fault); err != nil {
			return fmt.Errorf("the leader is %s: %w", fault.name, err)
		}
	}
	return nil
}

func (f *failover) measure(ctx context.Context, r *report, fault leaderFault) error {
	var waits series
	elections := uint64(0)
	for round := range f.rounds {
		leader, term, err := f.leader(ctx)
		if err != nil {
			return err
		}
		with, without, err := f.round(ctx, leader, fault)
		if err != nil {
			return err
		}
		_, termAfter, err := f.leader(ctx)
		if err != nil {
			return err
		}
		f.progress("failover: %s, round %d of %d: posts wait %s ms", fault.name, round+1, f.rounds, number(ms(with)))
		waits.add(ms(with), ms(without))
		elections += termAfter - term
	}
	name, worst := "the leader is "+fault.name, fmt.Sprintf("worst round %s ms", number(slices.Max(waits.value)))
	return errors.Join(
		r.add(name+": longest wait of a post", "ms", "ms without a fault", waits, fault.wait, worst),
		r.state(name+": elections", float64(elections)/float64(f.rounds), "each time", fault.elections),
	)
}

// leader waits until a node leads, and returns its place among the nodes, and its term.
func (f *failover) leader(ctx context.Context) (int, uint64, error) {
	for {
		all, err := orderAll(f.nodes, order{Do: "company status"})
		if err != nil {
			return 0, 0, err
		}
		if i := slices.IndexFunc(all, func(a answer) bool { return a.Leads }); i >= 0 {
			return i, all[i].Term, nil
		}
		if err := wait.Moment(ctx); err != nil {
			return 0, 0, err
		}
	}
}

// round returns the longest wait of a post with the fault and without. Afterwards all nodes run again.
func (f *failover) round(ctx context.Context, leader int, fault leaderFault) (with, without time.Duration, err error) {
	if err := parallel(ctx, len(f.bots), func(i int) error {
		f.bots[i].addr = f.nodes[(leader+1+i%2)%len(f.nodes)].hello.HTTPS
		return f.bots[i].signIn(ctx, userAddress(i), roomID(0))
	}); err != nil {
		return 0, 0, err
	}
	calm, troubled := new(answers), new(answers)
	if _, err := postFor(ctx, f.period, f.bots, nil, calm); err != nil {
		return 0, 0, err
	}
	if err := together(2, func(i int) error {
		if i == 0 {
			_, err := postFor(ctx, f.period, f.bots, nil, troubled)
			return err
		}
		return errors.Join(wait.Sleep(ctx, f.period/2), fault.cause(ctx, f.nodes[leader]))
	}); err != nil {
		return 0, 0, err
	}
	if fault.fatal {
		f.nodes[leader].kill()
		again := f.config
		again.Node = leader
		f.nodes[leader], err = spawn(ctx, again, f.log)
	}
	return slices.Max(troubled.took), slices.Max(calm.took), err
}
