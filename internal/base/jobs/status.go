package jobs

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"
)

// State says what a job does now. The admin API shows these values.
type State string

// The states of a job.
const (
	Running    State = "running"
	Waiting    State = "waiting" // for its next run
	Failing    State = "failing"
	NotLeader  State = "not-leader"
	Paused     State = "paused" // with automatic deletion
	OffInTrial State = "off-in-trial"
)

// failingFrom is the number of failed runs in a row that make a job Failing. An election can cause fewer.
const failingFrom = 3

// Status is what a node knows of a job since the node's start.
type Status struct {
	Job         *Job
	Subject     string // empty unless the job has Subjects
	State       State
	LastSuccess time.Time
	LastFailure time.Time
	LastError   error
	Failures    uint64 // failed runs, and problems that have begun
}

// Statuses returns the status of each job, sorted by name and subject.
func (r *Runner) Statuses() []Status {
	return r.statuses(func(*Job) bool { return true })
}

func (r *Runner) statuses(wanted func(*Job) bool) (all []Status) {
	r.mu.Lock()
	workers := slices.Clone(r.workers)
	r.mu.Unlock()
	now := time.Now()
	for _, w := range workers {
		if wanted(w.job) {
			all = append(all, w.status(now))
		}
	}
	slices.SortFunc(all, func(a, b Status) int {
		return cmp.Or(cmp.Compare(a.Job.Name, b.Job.Name), cmp.Compare(a.Subject, b.Subject))
	})
	return all
}

// Problem names the failing jobs that belong to a health check.
func (r *Runner) Problem(check string) error {
	var problems []error
	for _, s := range r.statuses(func(job *Job) bool { return cmp.Or(job.Check, DefaultCheck) == check }) {
		if s.State == Failing {
			name := label(s.Job.Name, s.Subject)
			problems = append(problems, fmt.Errorf("the job %s, which %s, fails: %w", name, s.Job.Does, s.LastError))
		}
	}
	return errors.Join(problems...)
}

func label(name, subject string) string {
	if subject == "" {
		return name
	}
	return name + " (" + subject + ")"
}

func (w *worker) status(now time.Time) Status {
	problem, paused := w.problem(), w.isPaused()
	remarked, remark := w.remark()
	objection := w.objection()
	w.mu.Lock()
	defer w.mu.Unlock()
	state, limit := w.state, cmp.Or(w.job.HangsAfter, DefaultHangsAfter)
	if state == Running && w.job.Every > 0 && limit != Never && now.Sub(w.began) > limit {
		problem = fmt.Errorf("it hangs in a run that began at %s", w.began.UTC().Format(time.RFC3339))
	}
	if state == Waiting && paused {
		state = Paused
	}
	if state == Running || state == Waiting {
		w.noteProblem(problem, now)
		if problem != nil || w.streak >= failingFrom && !w.seemsRepaired(now) {
			state = Failing
		}
	}
	status := Status{Job: w.job, Subject: w.subject, State: state,
		LastSuccess: w.lastSuccess, LastFailure: w.lastFailure, LastError: w.lastError, Failures: w.failures}
	switch {
	case objection != nil && (state == Running || state == Waiting || state == Failing):
		status.State, status.LastFailure, status.LastError = Failing, now, objection
	case remark != nil && state != Failing && remarked.After(w.lastFailure):
		status.LastFailure, status.LastError = remarked, remark
	}
	return status
}

func (w *worker) objection() error {
	if w.job.Objection == nil {
		return nil
	}
	return w.contain(w.job.Objection)
}

func (w *worker) remark() (time.Time, error) {
	if w.job.Remark == nil {
		return time.Time{}, nil
	}
	return w.job.Remark()
}
