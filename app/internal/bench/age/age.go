// Package age measures the tasks that get slower as a pool grows old: exports, rebuilds, restores and new nodes. It
// generates the audit log of a firm on simulated dates, and runs real parley processes on copies of that pool.
package age

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/semver"

	"parley/internal/version"
	"parley/log/event"
)

// LeastPeople is the size of the smallest firm that has everybody whom the tasks name.
const LeastPeople = 10

// Options say what to measure.
type Options struct {
	Size
	Tasks    []string      // of TaskNames; none: all
	Imported int           // messages that the task import brings in
	Rounds   int           // of each restore
	Rest     time.Duration // between the end of the work and the task memory

	Program string // parley, with parley-verify beside it; empty: the one beside this program, or in the PATH
	Earlier string // parley of the previous release, for the baselines; empty: none

	Work     string // an empty directory, which the caller removes
	Store    string // the directory that keeps the pools for later runs, on the same file system; empty: Work
	BasePort int    // of new pools; the ports of three nodes must be free

	Progress func(format string, args ...any)
	Report   func(Figure) error

	oldest release // of those that are measured
}

// Figure is one result.
type Figure struct {
	Name, Unit string
	Value      float64
	Against    string // what Baseline is; empty: there is none
	Baseline   float64
	// The results of each round, in place of Value and Baseline, for a figure that is measured repeatedly.
	Values, Baselines []float64
	// The targets, if they are not 0. A figure has at most one.
	AtMost, AtLeast, RatioAtMost float64

	// The name of the earlier release's figure that is the baseline, if it is not Name.
	earlierName string
}

// TaskNames returns the names of the tasks, in the order in which they run.
func TaskNames() (names []string) {
	for _, t := range tasks {
		names = append(names, t.name)
	}
	return names
}

// Check returns why the options that a user gives cannot be used.
func (o *Options) Check() error {
	if o.People < LeastPeople || o.Days < 1 || o.Imported < 1 || o.Rest < 0 {
		return fmt.Errorf("--people must be at least %d, --days and --imported above 0, and --for not negative",
			LeastPeople)
	}
	for _, name := range o.Tasks {
		if !slices.Contains(TaskNames(), name) {
			return fmt.Errorf("there is no task %q; --tasks takes %s", name, strings.Join(TaskNames(), ", "))
		}
	}
	return nil
}

// release is a program, and the format of the pools that it gets.
type release struct {
	program, verifier string
	format            string
	isEarlier         bool
}

// Run measures the earlier release, if there is one, and then reports each figure of the present one.
func Run(ctx context.Context, o Options) error {
	present, earlier, err := findReleases(ctx, &o)
	if err := errors.Join(err, checkSystem()); err != nil {
		return err
	}
	if o.Store == "" {
		o.Store = o.Work
	}
	baselines := map[string]float64{}
	o.oldest = present
	if o.Earlier != "" {
		o.oldest = earlier
		keep := func(f Figure) error {
			baselines[f.Name] = f.Value
			return nil
		}
		if err := runTasks(ctx, &o, earlier, keep); err != nil {
			return fmt.Errorf("the earlier release: %w", err)
		}
	}
	return runTasks(ctx, &o, present, func(f Figure) error { return o.Report(withBaseline(f, baselines)) })
}

// withBaseline compares a figure with that of the earlier release, unless it has a baseline of its own.
func withBaseline(f Figure, earlier map[string]float64) Figure {
	if f.Against != "" {
		return f
	}
	name, against := f.Name, f.Unit+", the earlier release"
	if f.earlierName != "" {
		name, against = f.earlierName, against+"'s "+f.earlierName
	}
	if earlier[name] == 0 {
		f.RatioAtMost = 0
		return f
	}
	f.Baseline, f.Against = earlier[name], against
	return f
}

func findReleases(ctx context.Context, o *Options) (present, earlier release, err error) {
	program := o.Program
	if program == "" {
		program = "parley"
		if self, err := os.Executable(); err == nil {
			if beside, err := exec.LookPath(filepath.Join(filepath.Dir(self), program)); err == nil {
				program = beside
			}
		}
	}
	const advice = "%w; run `make build`, and name bin/parley with --parley"
	if present.program, err = exec.LookPath(program); err != nil {
		return present, earlier, fmt.Errorf(advice, err)
	}
	verifier, err := filepath.Abs(filepath.Join(filepath.Dir(present.program), "parley-verify"))
	if err == nil {
		present.verifier, err = exec.LookPath(verifier)
	}
	if err != nil {
		return present, earlier, fmt.Errorf(advice, err)
	}
	present.format = event.NewestFormat
	earlier = release{program: o.Earlier, verifier: present.verifier, isEarlier: true}
	if o.Earlier != "" {
		if earlier.format, err = formatOf(ctx, o.Earlier); err != nil {
			return present, earlier, fmt.Errorf("%w; give --earlier the program parley of the previous release", err)
		}
	}
	return present, earlier, nil
}

// formatOf returns the newest format that a program knows.
func formatOf(ctx context.Context, program string) (string, error) {
	printed, err := exec.CommandContext(ctx, program, "version", "--json").Output()
	if err != nil {
		return "", err
	}
	var build version.Build
	if err := json.Unmarshal(printed, &build); err != nil {
		return "", fmt.Errorf("read the version of %s: %w", program, err)
	}
	format := semver.MajorMinor("v" + build.Version)
	if format != event.PreviousFormat && format != event.NewestFormat {
		return "", fmt.Errorf("%s has the version %q", program, build.Version)
	}
	return format, nil
}

func runTasks(ctx context.Context, o *Options, r release, report func(Figure) error) (err error) {
	t := newTrial(o, r, report)
	defer func() { err = errors.Join(err, t.close()) }()
	for _, task := range tasks {
		if len(o.Tasks) > 0 && !slices.Contains(o.Tasks, task.name) || r.isEarlier && task.presentOnly {
			continue
		}
		if t.pool == "" && !slices.Contains(tasksWithOwnPool, task.name) {
			if err := t.open(ctx, r, recipe{Size: o.Size}); err != nil {
				return err
			}
		}
		o.Progress("age: %s, with %s", task.name, r.program)
		if err := errors.Join(task.run(t, ctx), t.reportErr); err != nil {
			return fmt.Errorf("%s: %w", task.name, err)
		}
	}
	return nil
}
