package jobs

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"parley/internal/base/panics"
)

// Runner runs jobs. Set the exported fields before its first use; all are optional.
type Runner struct {
	Leads     func() bool  // nil: the node always leads
	MayDelete func() error // returns why automatic deletion is paused
	Trial     bool         // the pool is a copy that must not write outside
	Logger    *slog.Logger

	running sync.WaitGroup

	mu         panics.Mutex
	names      []string        // of all jobs that were started
	workers    []*worker       // in the order of their start
	leadership context.Context // nil while the node does not lead
	resign     func()          // ends leadership
	elected    chan struct{}   // closed when the next leadership begins
}

// pollEvery is how often the runner asks whether a job may delete, and for the subjects of a job.
const pollEvery = time.Second

// Start runs jobs in the background until ctx ends. It skips a job whose name it has started before.
// If ctx has a panics.Recorder, a panic is a failure of its job.
// Call LeaderChanged whenever the result of Leads may have changed.
func (r *Runner) Start(ctx context.Context, table ...Job) {
	ctx = context.WithValue(ctx, lifetimeKey{}, ctx)
	r.LeaderChanged()
	for _, job := range table {
		switch {
		case !r.register(job.Name):
		case job.Subjects == nil:
			r.startWorker(ctx, &job, "", job.Run)
		default:
			r.running.Go(func() { r.followSubjects(ctx, &job) })
		}
	}
}

// Wait returns when all jobs have ended.
func (r *Runner) Wait() { r.running.Wait() }

// Unfinished returns the jobs for which Wait still waits, and whether there are some and all of them are Outside jobs.
func (r *Runner) Unfinished() (names []string, allOutside bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	allOutside = true
	for _, w := range r.workers {
		if !w.ended.Load() {
			names = append(names, label(w.job.Name, w.subject))
			allOutside = allOutside && w.job.Outside
		}
	}
	return names, allOutside && len(names) > 0
}

// Run is Start and Wait for a caller that is not told of elections.
func (r *Runner) Run(ctx context.Context, table ...Job) {
	r.Start(ctx, table...)
	every := pollEvery
	for _, job := range table {
		if job.LeaderOnly && job.Every > 0 {
			every = min(every, job.Every)
		}
	}
	for sleep(ctx, every, nil) {
		r.LeaderChanged()
	}
	r.Wait()
}

// LeaderChanged starts or ends the leader's jobs. It does not wait for them.
func (r *Runner) LeaderChanged() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.elected == nil {
		r.elected = make(chan struct{})
	}
	switch leads := r.Leads == nil || r.Leads(); {
	case leads && r.leadership == nil:
		r.leadership, r.resign = context.WithCancel(context.Background())
		close(r.elected)
	case !leads && r.leadership != nil:
		r.resign()
		r.leadership, r.elected = nil, make(chan struct{})
	}
}

// awaitLeadership returns a context that ends with the present or next leadership, or nil if ctx ends first.
func (r *Runner) awaitLeadership(ctx context.Context) context.Context {
	for ctx.Err() == nil {
		r.mu.Lock()
		leadership, elected := r.leadership, r.elected
		r.mu.Unlock()
		if leadership != nil {
			return leadership
		}
		select {
		case <-elected:
		case <-ctx.Done():
		}
	}
	return nil
}

// register reports whether a name is new.
func (r *Runner) register(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.Contains(r.names, name) {
		return false
	}
	r.names = append(r.names, name)
	return true
}

func (r *Runner) startWorker(ctx context.Context, job *Job, subject string, run Func) *worker {
	w := &worker{runner: r, job: job, subject: subject, run: run, panics: panics.From(ctx), state: Waiting}
	if job.Outside && r.Trial {
		w.state = OffInTrial
	}
	ctx, w.stop = context.WithCancel(ctx)
	r.mu.Lock()
	r.workers = append(r.workers, w)
	r.mu.Unlock()
	r.running.Go(func() {
		w.work(ctx)
		w.ended.Store(true)
	})
	return w
}

// followSubjects keeps one worker for each subject of a job.
func (r *Runner) followSubjects(ctx context.Context, job *Job) {
	workers := map[string]*worker{}
	for goOn := true; goOn; goOn = sleep(ctx, pollEvery, nil) {
		place := panics.Place{Kind: panics.Job, Name: job.Name}
		err := panics.From(ctx).Run(place, func() { r.updateWorkers(ctx, job, workers) })
		if err != nil {
			sleep(ctx, time.Minute, nil)
		}
	}
}

// updateWorkers starts the workers of new subjects, and stops those of former ones.
func (r *Runner) updateWorkers(ctx context.Context, job *Job, workers map[string]*worker) {
	subjects := job.Subjects()
	for subject, w := range workers {
		switch {
		case w.ended.Load(): // only now may a subject that has returned get a new worker
			delete(workers, subject)
		case !slices.Contains(subjects, subject):
			w.stop()
			r.hide(w)
		}
	}
	for _, subject := range subjects {
		if workers[subject] == nil {
			workers[subject] = r.startWorker(ctx, job, subject, job.RunFor(subject))
		}
	}
}

// hide removes a worker from the statuses.
func (r *Runner) hide(w *worker) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.workers = slices.DeleteFunc(r.workers, func(other *worker) bool { return other == w })
}

// sleep waits for about d or for wake, and reports whether ctx goes on. Longer pauses end at a quarter of a second, so
// that an idle node wakes once for all its jobs.
func sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	const grid = 250 * time.Millisecond
	if now := time.Now(); d > grid/2 {
		d = now.Add(d).Round(grid).Sub(now)
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-wake:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
