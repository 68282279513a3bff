package age

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
)

const (
	megabyte = 1e6
	mebibyte = 1 << 20
)

// trial is a release at work on a copy of a stored pool.
type trial struct {
	options *Options
	release
	record
	processes

	work string // has the copy, and what the commands write
	pool string // the copy
	node *node  // the first node, while it runs

	selection *selection // once it is measured

	report    func(Figure) error
	reportErr error
}

func newTrial(o *Options, r release, report func(Figure) error) *trial {
	return &trial{options: o, release: r, report: report}
}

// open gives the trial a copy of a pool that a release has made.
func (t *trial) open(ctx context.Context, maker release, wanted recipe) (err error) {
	var stored string
	if stored, t.record, err = storedPool(ctx, t.options, maker, wanted); err != nil {
		return err
	}
	if t.work, err = os.MkdirTemp(t.options.Work, "trial-"); err != nil {
		return err
	}
	t.pool = t.path("pool")
	return copyPool(stored, t.pool)
}

func (t *trial) close() error {
	t.killAll()
	return os.RemoveAll(t.work)
}

func (t *trial) path(name string) string { return filepath.Join(t.work, name) }

// parley runs a command against the pool.
func (t *trial) parley(ctx context.Context, args ...string) error {
	return t.run(ctx, t.program, append(args, "--dir", t.pool)...)
}

// startFirstNode starts the pool's node, and returns when it is ready.
func (t *trial) startFirstNode(ctx context.Context) (err error) {
	t.node, err = startNode(ctx, &t.processes, t.program, t.pool, firstNode)
	return err
}

func (t *trial) stopFirstNode() error {
	running := t.node
	if t.node = nil; running == nil {
		return nil
	}
	return running.stop()
}

// settle returns when the pool's node runs, and has nothing left to do.
func (t *trial) settle(ctx context.Context) error {
	if t.node == nil {
		if err := t.startFirstNode(ctx); err != nil {
			return err
		}
	}
	if err := errors.Join(t.node.awaitProjections(ctx), t.checkDeletion(ctx)); err != nil {
		return err
	}
	return t.node.awaitIdle(ctx)
}

// checkDeletion makes sure that retention runs, as in a pool that has never stopped.
func (t *trial) checkDeletion(ctx context.Context) error {
	var status adminapi.DeletionStatus
	if err := t.node.api.Do(ctx, apiclient.Get(nil, "deletion"), &status); err != nil || len(status.Pauses) == 0 {
		return err
	}
	// A stored pool has been stopped since it was made, which its node rightly reports.
	isFault := func(p adminapi.DeletionPause) bool { return p.Cause != "clock" || time.Since(t.Made) < day/4 }
	if i := slices.IndexFunc(status.Pauses, isFault); i >= 0 {
		return fmt.Errorf("the generated pool has paused its deletion: %s", status.Pauses[i].Text)
	}
	return t.parley(ctx, "pool", "resume", "--force")
}

// measureSettled measures work that begins in an idle pool.
func (t *trial) measureSettled(ctx context.Context, work func() error) (cost, error) {
	if err := t.settle(ctx); err != nil {
		return cost{}, err
	}
	return t.measure(ctx, work)
}

func (t *trial) add(figures ...Figure) {
	for _, f := range figures {
		t.reportErr = errors.Join(t.reportErr, t.report(f))
	}
}

// figures returns the wall time, the processor time and the memory of a task.
func (c cost) figures(task string) (wall, cpu, peak Figure) {
	return Figure{Name: task + ": time", Value: c.wall.Seconds(), Unit: "s"},
		Figure{Name: task + ": processor time", Value: c.cpu.Seconds(), Unit: "s"},
		Figure{Name: task + ": peak memory", Value: float64(c.peak) / mebibyte, Unit: "MiB"}
}

// lastDays returns the options that select the last working days of the pool.
func (r recipe) lastDays(n int) []string {
	dates := workingDates(min(n, r.Days), r.Made)
	return []string{"--since", dates[0].Format(time.DateOnly), "--until", dates[len(dates)-1].Format(time.DateOnly)}
}
