package notify

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"parley/internal/base/jobs"
)

const pushJob = "web-push"

const (
	// reportFor is how long health shows a failure after which the service has accepted no push.
	reportFor = 15 * time.Minute
	// reportFrom is the number of failures in a row from which health shows a service. Fewer can be due to one device.
	reportFrom = 3
	// noService stands for the service in a failure that concerns none in particular.
	noService = ""
)

// pushFailure is the last failure of a push service.
type pushFailure struct {
	at     time.Time
	err    error
	inARow int
}

// Job returns the job that makes the rounds. It runs on every node, because a former leader still sends the pushes for
// the last messages that it has committed.
func (p *Pusher) Job() jobs.Job {
	round := func(ctx context.Context) error {
		p.Round(ctx, time.Now())
		return nil
	}
	return jobs.Job{Name: pushJob, Does: "sends Web Push notifications", Every: time.Second, Outside: true,
		Run: round, Problem: p.problem, Remark: p.lastFailure}
}

func (p *Pusher) noteFailure(service string, err error) {
	if service != noService {
		err = fmt.Errorf("push service %s: %w", service, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.failures == nil {
		p.failures = map[string]pushFailure{}
	}
	p.failures[service] = pushFailure{at: time.Now(), err: err, inARow: p.failures[service].inARow + 1}
	p.failed++
	if time.Since(p.warned) >= time.Minute {
		p.Logger.Warn("Web Push has failed; users are not told of some messages",
			slog.Int("times", p.failed), slog.String("error", err.Error()))
		p.failed, p.warned = 0, time.Now()
	}
}

func (p *Pusher) noteSuccess(service string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.failures, service)
	delete(p.failures, noService)
}

func (p *Pusher) problem() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	var recent []error
	for _, service := range slices.Sorted(maps.Keys(p.failures)) {
		last := p.failures[service]
		if time.Since(last.at) < reportFor && (last.inARow >= reportFrom || service == noService) {
			recent = append(recent, last.err)
		}
	}
	return errors.Join(recent...)
}

// lastFailure implements jobs.Job.Remark.
func (p *Pusher) lastFailure() (at time.Time, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, failure := range p.failures {
		if failure.at.After(at) {
			at, err = failure.at, failure.err
		}
	}
	return at, err
}
