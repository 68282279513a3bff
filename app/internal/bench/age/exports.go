package age

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/bench/company"
	"parley/app/internal/pooldir"
	"parley/internal/base/wait"
)

const (
	exportedDays = 20 // the longest period of an export
	provenDays   = 2  // the period of a barrier's proof

	completeExport = "complete export of a room"
	selectedExport = "export of a room with --selected-only"
)

// archivesCheckedAfter is the time after a start by which a node has begun to look for the files of its feeds. Most of
// them are missing here, so it replays their events. That must not count for an export or a new node.
const archivesCheckedAfter = 6 * time.Second

// export is what writing a proof has cost.
type export struct {
	cost
	bytes float64
}

func (e export) size(task string) Figure {
	return Figure{Name: task + ": size", Value: e.bytes / megabyte, Unit: "MB"}
}

// writeProof runs a command that writes to out.
func (t *trial) writeProof(ctx context.Context, out string, args ...string) (e export, err error) {
	e.cost, err = t.measureSettled(ctx, func() error { return t.parley(ctx, append(args, "--out", out)...) })
	if err == nil {
		e.bytes, err = diskBytes(out)
	}
	return e, err
}

// exportRoom exports the same room and period in every pool of a run.
func (t *trial) exportRoom(ctx context.Context, out string, options ...string) (export, error) {
	command := []string{"case", "export", "--room", string(company.RoomID(exportedRoom))}
	return t.writeProof(ctx, out, slices.Concat(command, t.lastDays(min(t.options.Days, exportedDays)), options)...)
}

// verify checks a proof as its recipient does, and returns the cost.
func (t *trial) verify(ctx context.Context, proof string, options ...string) (cost, error) {
	args := append(options, "--key", filepath.Join(t.pool, pooldir.VerifyFile), proof)
	return t.measure(ctx, func() error { return t.run(ctx, t.verifier, args...) })
}

// reportVerified checks a proof, reports it, and removes it.
func (t *trial) reportVerified(ctx context.Context, task, proof string, e export) error {
	checked, err := t.verify(ctx, proof, "--complete")
	if err != nil {
		return err
	}
	t.add(e.size(task))
	t.add(e.figures(task))
	t.add(verification(task, checked))
	return os.RemoveAll(proof)
}

func verification(task string, c cost) Figure {
	return Figure{Name: task + ": processor time of parley-verify", Value: c.cpu.Seconds(), Unit: "s"}
}

func (t *trial) exportAll(ctx context.Context) error {
	out := t.path("complete.zip")
	e, err := t.exportRoom(ctx, out, "--selected-only=false")
	if err != nil {
		return err
	}
	return t.reportVerified(ctx, completeExport, out, e)
}

func (t *trial) proveBarrier(ctx context.Context) error {
	out := t.path("barrier.zip")
	e, err := t.writeProof(ctx, out, append([]string{"wall", "prove", barrierName}, t.lastDays(provenDays)...)...)
	if err != nil {
		return err
	}
	return t.reportVerified(ctx, "proof of a barrier for the last days", out, e)
}

// selection is an export with --selected-only that parley-verify has accepted.
type selection struct {
	export
	verified   cost
	isComplete bool // it has passed with --complete
}

// selected measures the export with --selected-only once, on a node that has just started, so that no cache helps.
func (t *trial) selected(ctx context.Context) (s selection, err error) {
	if t.selection != nil {
		return *t.selection, nil
	}
	if err := t.stopFirstNode(); err != nil {
		return s, err
	}
	if err := errors.Join(t.settle(ctx), wait.Sleep(ctx, min(t.options.Rest, archivesCheckedAfter))); err != nil {
		return s, err
	}
	out := t.path("selected.zip")
	if s.export, err = t.exportRoom(ctx, out, "--selected-only"); err != nil {
		return s, err
	}
	s.verified, err = t.verify(ctx, out, "--complete")
	s.isComplete = err == nil
	if errors.As(err, new(*exec.ExitError)) {
		s.verified, err = t.verify(ctx, out)
	}
	t.selection = &s
	return s, err
}

func (s selection) completeness(task string) Figure {
	f := Figure{Name: task + ": passes parley-verify --complete", Unit: "of 1", AtLeast: 1}
	if s.isComplete {
		f.Value = 1
	}
	return f
}

func (t *trial) exportSelected(ctx context.Context) error {
	s, err := t.selected(ctx)
	if err != nil {
		return err
	}
	size := s.size(selectedExport)
	wall, cpu, peak := s.figures(selectedExport)
	size.AtMost = 2
	size.earlierName, cpu.earlierName = completeExport+": size", completeExport+": processor time"
	t.add(size, wall, cpu, peak, verification(selectedExport, s.verified), s.completeness(selectedExport))
	return nil
}

// exportFromLargerPools repeats the export with --selected-only in pools with ten times the events.
func (t *trial) exportFromLargerPools(ctx context.Context) error {
	small, err := t.selected(ctx)
	if err := errors.Join(err, t.stopFirstNode()); err != nil {
		return err
	}
	for _, larger := range []struct {
		name string
		size Size
	}{
		{"ten times the people", Size{10 * t.People, t.Days}},
		{"ten times the age", Size{t.People, 10 * t.Days}},
	} {
		large, err := t.exportFromPool(ctx, larger.size)
		if err != nil {
			return fmt.Errorf("%s: %w", larger.name, err)
		}
		task, against := "the same at "+larger.name, ", "+t.Size.String()
		size := large.size(task)
		wall, cpu, peak := large.figures(task)
		size.Baseline, size.Against, size.RatioAtMost = small.bytes/megabyte, size.Unit+against, 2
		cpu.Baseline, cpu.Against, cpu.RatioAtMost = small.cpu.Seconds(), cpu.Unit+against, 2
		t.add(size, wall, cpu, peak, large.completeness(task))
	}
	return nil
}

func (t *trial) exportFromPool(ctx context.Context, size Size) (selection, error) {
	other := newTrial(t.options, t.release, t.report)
	if err := other.open(ctx, t.release, recipe{Size: size}); err != nil {
		return selection{}, err
	}
	s, err := other.selected(ctx)
	return s, errors.Join(err, other.close())
}
