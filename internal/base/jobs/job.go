// Package jobs runs the background work of a node.
//
// A Job describes when a function runs. A Runner calls it at those times, never twice at once, ends it with the
// leadership, backs off after failures, and keeps the results for health checks, metrics and `parley pool jobs`.
// So a job's function has no loop, does not test for leadership, and returns its errors instead of logging them.
package jobs

import (
	"cmp"
	"context"
	"errors"
	"time"
)

// Func does the work of one run. It should return soon after ctx has ended.
type Func func(ctx context.Context) error

// ErrNotDue is the result of a run that has attempted nothing. The last success and the last error stay as they are.
var ErrNotDue = errors.New("nothing is due")

// Job is one row in the table of jobs.
type Job struct {
	Name string // in lower case with hyphens; operators see it, so it must not change
	Does string // for operators, as in "removes expired messages"

	// Every is the time from the start of a run to the start of the next one.
	// If it is 0, the job follows the audit log or a queue, and Run returns only after a failure.
	Every time.Duration
	// StartsLate puts the first run off by Every.
	StartsLate bool
	// Rest makes the pause after a run at least this many times as long as the run. It limits expensive jobs.
	Rest int
	// Retry is the pause after a failure; 0: a second. It doubles with each further failure, up to ten times its
	// length, or up to Every if that is longer, but not beyond an hour.
	Retry time.Duration
	// Wake ends a pause early. It may be nil.
	Wake <-chan struct{}
	// HangsAfter is the duration from which a run is reported as hanging. 0 means DefaultHangsAfter.
	HangsAfter time.Duration

	// LeaderOnly jobs run while the node leads. The context of their runs ends with the leadership.
	LeaderOnly bool
	// Assigned takes the place of the leadership for a LeaderOnly job that the leader can delegate. It reports whether
	// this node is to run the job, must not block, and may be nil.
	Assigned func() bool
	// Deletes jobs remove data. They wait while automatic deletion is paused, unless they have RunsWhilePaused.
	Deletes bool
	// RunsWhilePaused is for a job that has other work during a pause, and itself skips what it must not delete.
	RunsWhilePaused bool
	// Outside jobs write or send to something outside the pool. They never run in a trial copy.
	Outside bool

	Run Func
	// Subjects and RunFor replace Run in a job that runs separately for each feed, for example, so that a failing
	// feed delays no other. Subjects is called every second, and RunFor once for each new subject.
	Subjects func() []string
	RunFor   func(subject string) Func
	// Reset forgets what a LeaderOnly job has kept from run to run. It is called after each leadership, and may be nil.
	Reset func()

	// Problem returns a failure of work that goes on between the runs, such as sending from a queue. The job then
	// counts as failing, but does not back off. It must not block, and may be nil.
	Problem func() error
	// ProblemOf replaces Problem in a job with Subjects.
	ProblemOf func(subject string) error
	// Objection returns why the job refuses its work at present. The job is shown as failing meanwhile, but no failure
	// is counted or kept. Run is still called, and must refuse by itself. Objection must not block, and may be nil.
	Objection func() error
	// Remark returns the last failure that needs no operator, such as a dead mailbox. It is shown as the job's last
	// error, but the job does not count as failing. It must not block, and may be nil.
	Remark func() (time.Time, error)
	// Confidential jobs give their errors only to the server log, because those can name legal holds, for example,
	// which not every reader of the health checks may know of.
	Confidential bool
	// Check is the health check that reports the job's failures; empty: DefaultCheck.
	Check string
}

const (
	// DefaultCheck is the health check for jobs that name no other.
	DefaultCheck = "jobs"
	// DefaultHangsAfter is the default of Job.HangsAfter.
	DefaultHangsAfter = 10 * time.Minute
	// Never is the HangsAfter of a job whose runs can take any time.
	Never time.Duration = -1
)

// Infallible returns the Func for work that cannot fail.
func Infallible(work func()) Func {
	return func(context.Context) error {
		work()
		return nil
	}
}

// pause returns the time between the end of a run and the next run. failures counts the failed runs in a row.
func (j *Job) pause(took time.Duration, failures int) time.Duration {
	rest := time.Duration(j.Rest) * took
	if failures == 0 {
		return max(j.Every-took, rest)
	}
	const mostDoublings = 20 // avoids an overflow
	first := cmp.Or(j.Retry, time.Second)
	return max(rest, min(first<<min(failures-1, mostDoublings), max(10*first, j.Every), time.Hour))
}

type lifetimeKey struct{}

// BeyondLeadership returns a context that ends only when the node stops. It is for a step that must be finished even if
// the leadership ends, such as storing a token that can be fetched only once.
func BeyondLeadership(ctx context.Context) context.Context {
	if lifetime, ok := ctx.Value(lifetimeKey{}).(context.Context); ok {
		return lifetime
	}
	return ctx
}
