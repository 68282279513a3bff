package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/setup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/datadir/disk"
	"parley/app/internal/node"
	"parley/app/internal/node/notify"
	"parley/internal/base/jobs"
	"parley/internal/base/wait"
)

// stopWithin is how long a clean stop may take: SIGTERM to exit. A little is left for the exit itself.
const stopWithin = 8 * time.Second

// drainWithin is how much of it users may take to be parted. The others are parted when the node starts
// again, or as lost.
const drainWithin = 5 * time.Second

func (a *runner) serveCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "serve --config FILE",
		Short: "Run one node until SIGINT or SIGTERM",
		Args:  cobra.NoArgs,
	}
	config.AddFlags(cmd.Flags())
	shell.AllowEmpty(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		var level slog.LevelVar
		logger := a.Logger(&level)
		c, err := a.LoadConfig(cmd.Flags())
		if err != nil {
			return fmt.Errorf("serve: %w", err)
		}
		if err := c.Check(time.Now()); err != nil {
			return fmt.Errorf("serve: configuration %s refused: %w", a.ConfigFile, oneLineProblems(err))
		}
		a.Warn(c.Warnings(time.Now())...)
		if err := setLevel(&level, c); err != nil {
			return err
		}
		if err := setup.MarkUsed(c.Data); err != nil {
			return fmt.Errorf("serve: %w", err)
		}
		a.next = func(ctx context.Context) (node.Next, error) { return a.installed(ctx, cmd.Flags()) }
		a.changed = a.changesSince(&c, cmd.Flags())
		defer onHangup(func() {
			running := &c
			c, err := a.LoadConfig(cmd.Flags())
			if err == nil {
				err = setLevel(&level, c)
			}
			if err != nil {
				logger.Warn("the log level could not be read again", "error", err)
				return
			}
			logger.Info("log level read again; certificates and keys are read whenever they change", "level", level.Level())
			if keys := running.ChangedKeys(&c); len(keys) > 0 {
				logger.Warn("other changes of the configuration take effect only at a restart", "keys", keys)
			}
		})()
		err = a.serve(cmd.Context(), []config.Config{c}, logger, nil, datadir.ReserveJob(c.Data))
		if err != shell.ErrRestart { //nolint:errorlint // also if anything else went wrong
			return err
		}
		if logger.Info(err.Error()); notify.New(a.Env).Present() {
			return shell.SaidError(shell.ExitRestart)
		}
		return again()
	}
	return cmd
}

func setLevel(to *slog.LevelVar, c config.Config) error {
	level, err := c.Level()
	if err == nil {
		to.Set(level)
	}
	return err
}

// onHangup calls do at each SIGHUP, which otherwise ends a process, until the function that it returns is called.
func onHangup(do func()) (stop func()) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGHUP)
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-c:
				do()
			case <-done:
				return
			}
		}
	}()
	return func() { signal.Stop(c); close(done) }
}

// serve runs nodes until ctx ends or one of them fails, and stops them. beside runs, if not nil, after the ready
// lines were printed; its context ends when the stop begins, and the nodes stop after it. Each node that is ready
// also runs the jobs in more.
func (a *runner) serve(
	ctx context.Context, configs []config.Config, logger *slog.Logger, beside func(context.Context), more ...jobs.Job,
) (err error) {
	defer func() {
		if disk.Full(err) {
			err = fmt.Errorf("the data disk is full: free space on it, and start again. In the data directory, "+
				"delete only the file %s "+
				"('parley manual operate/troubleshooting#free-a-full-disk'): %w", datadir.Reserve, err)
		}
	}()
	manager := notify.New(a.Env)
	var nodes []runningNode
	defer func() {
		status := notify.Status("ending the sessions of users, closing the data")
		if err != nil {
			status = notify.Status("%v", err)
		}
		a.tell(manager, notify.Stopping, status)
		if stopped := stopAll(nodes, configs); stopped != nil {
			err = errors.Join(err, stopped)
		}
	}()
	for _, c := range configs {
		a.tell(manager, notify.Status("node %s opens %s", c.Node, c.Data))
		n, err := a.open(c, logger.With("node", c.Node), a.adapters...)
		if err != nil {
			return fmt.Errorf("start node %s: %w", c.Node, err)
		}
		nodes = append(nodes, n)
	}
	restart := make(chan struct{}, 1)
	if len(nodes) == 1 {
		nodes[0].OnRestart(node.Restarter{Next: a.next, Changed: a.changed, Begin: func() {
			select {
			case restart <- struct{}{}:
			default: // it was asked before
			}
		}})
	}
	failed := make(chan error, len(nodes))
	for i, n := range nodes {
		go func() {
			<-n.Done()
			err := n.Err()
			if err == nil {
				err = errors.New("the node ended without an error")
			}
			failed <- fmt.Errorf("node %s: %w", configs[i].Node, err)
		}()
	}
	for i, n := range nodes {
		if done, err := a.await(ctx, manager, configs[i].Node, n, failed, restart); done {
			return err
		}
		n.StartJobs(more...)
		a.printNode(configs[i], n)
	}
	last := PoolLine{Ready: true, PoolURI: configs[0].PoolURI}
	for _, n := range nodes {
		if last.Leader = n.Leader(); last.Leader != "" {
			break
		}
	}
	a.printPool(last)
	ready := notify.Status("ready: pool %s", last.PoolURI)
	a.tell(manager, notify.Ready, ready)
	if within := manager.Watchdog(); within > 0 {
		watched, end := context.WithCancel(ctx)
		defer end()
		go a.heartbeat(watched, manager, within/4, nodes, ready) // nobody waits for it: it hangs with a node that hangs
	}
	if beside != nil {
		runCtx, cancel := context.WithCancel(ctx)
		var wg sync.WaitGroup
		defer wg.Wait()
		defer cancel()
		wg.Go(func() { beside(runCtx) })
	}
	select {
	case <-ctx.Done():
		return nil
	case <-restart:
		return shell.ErrRestart
	case err := <-failed:
		return err
	}
}

// tell tells the service manager, if there is one. A server goes on without it.
func (a *runner) tell(m notify.Manager, lines ...string) {
	if err := m.Tell(lines...); err != nil {
		a.Complain("", err.Error())
	}
}

// heartbeat tells the service manager that the nodes are alive, for as long as all of them are, and which problems they have. well is the
// status while they have none.
func (a *runner) heartbeat(
	ctx context.Context, m notify.Manager, every time.Duration, nodes []runningNode, well string,
) {
	for range wait.NowAndTicks(ctx, every) {
		alive := true
		var problems []string
		for _, n := range nodes {
			alive = n.Alive() && alive
			problems = append(problems, n.Problems()...)
		}
		status := well
		if len(problems) > 0 {
			status = notify.Status("%s", strings.Join(problems, "; "))
		}
		if alive && ctx.Err() == nil {
			a.tell(m, notify.Alive, status)
		}
	}
}

// await waits for a node. done says that the run is over: asked to stop or to restart, or a node failed.
func (a *runner) await(
	ctx context.Context, m notify.Manager, name string, n runningNode, failed <-chan error, restart <-chan struct{},
) (done bool, err error) {
	t := time.NewTicker(5 * time.Second)
	defer t.Stop()
	a.tell(m, notify.Status("node %s waits: %s", name, n.Waits()))
	for began := time.Now(); ; {
		select {
		case <-n.Ready():
			return false, nil
		case err := <-failed:
			return true, err
		case <-ctx.Done():
			return true, nil
		case <-restart:
			return true, shell.ErrRestart
		case <-t.C:
			why := n.Waits()
			a.tell(m, notify.Status("node %s waits: %s", name, why))
			a.Hint("node %s has waited for %v: %s", name, time.Since(began).Round(time.Second), why)
		}
	}
}

// stopAll stops all nodes at once: one after the other, each would wait for votes of nodes that are gone. First all
// of them part their users, while there is still a majority to write that down.
func stopAll(nodes []runningNode, configs []config.Config) error {
	begun := time.Now()
	errs := make([]error, len(nodes))
	each := func(what string, until time.Duration, do func(runningNode, context.Context) error) {
		ctx, cancel := context.WithDeadline(context.Background(), begun.Add(until))
		defer cancel()
		var wg sync.WaitGroup
		for i, n := range nodes {
			wg.Go(func() {
				if err := do(n, ctx); err != nil {
					errs[i] = errors.Join(errs[i], fmt.Errorf("node %s %s: %w", configs[i].Node, what, err))
				}
			})
		}
		wg.Wait()
	}
	each("could not end the sessions of its users", drainWithin, runningNode.Drain)
	each("did not stop in order", stopWithin, runningNode.Stop)
	return errors.Join(errs...)
}

func (a *runner) printNode(c config.Config, n runningNode) {
	at := n.Addresses()
	if a.JSON {
		a.Must(a.Emit(NodeLine{Node: c.Node, SIP: at.SIP, SIPS: at.SIPS, HTTPS: at.HTTPS, Peer: at.Peer, Ops: at.Ops, Data: c.Data}))
		return
	}
	a.Say("%s  sip %s  sips %s  https %s  ops http://%s  data %s",
		c.Node, cmp.Or(at.SIP, "off"), cmp.Or(at.SIPS, "off"), cmp.Or(at.HTTPS, "off"), at.Ops, c.Data)
}

func (a *runner) printPool(p PoolLine) {
	if a.JSON {
		a.Must(a.Emit(p))
		return
	}
	a.Say("ready: pool %s, leader %s", p.PoolURI, p.Leader)
}

// oneLineProblems turns the problems of a configuration into one line.
func oneLineProblems(err error) error {
	ps := config.Problems(err)
	if len(ps) == 1 {
		return ps[0]
	}
	return fmt.Errorf("%w (and %d more: parley config check)", ps[0], len(ps)-1)
}
