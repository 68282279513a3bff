package renewal

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/log/event"
)

// retriesPerInterval is how often a failed renewal is tried in the time between two regular ones.
const retriesPerInterval = 10

// round has the renewals of one run of a job.
type round struct {
	due         []dueRenewal
	awaitsRetry bool
}

type dueRenewal struct {
	query
	failed event.Time
}

// add takes a renewal whose turn has come, unless it has just failed.
func (d *round) add(q query, known record, interval time.Duration, now event.Time) {
	if known.failedWithin(interval/retriesPerInterval, now) {
		d.awaitsRetry = true
		return
	}
	d.due = append(d.due, dueRenewal{q, known.failed})
}

// run makes the renewals, those that have failed last at the end. It gives up if many fail in a row.
func (d *round) run(ctx context.Context, renew func(query) error) error {
	slices.SortStableFunc(d.due, func(a, b dueRenewal) int { return cmp.Compare(a.failed, b.failed) })
	var failures atomic.Int32
	running, _ := panics.NewGroup(ctx, requestsAtOnce/2) // the other places are for people who are waiting
	for _, next := range d.due {
		if ctx.Err() != nil || failures.Load() >= requestsAtOnce/2 {
			break
		}
		running.Go(func() error {
			if err := renew(next.query); err != nil {
				failures.Add(1)
				return err
			}
			failures.Store(0)
			return nil
		})
	}
	if err := running.Wait(); err != nil {
		return fmt.Errorf("%w; the sign-ins last for oidc.outage_grace", err)
	}
	if d.awaitsRetry { // the failure is not over
		return jobs.ErrNotDue
	}
	return nil
}
