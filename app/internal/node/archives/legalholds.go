package archives

import (
	"context"
	"errors"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/symptom"
	"parley/internal/storage/locked"
)

const (
	holdsEvery = time.Second // how often a node looks for new holds and deliveries, which costs no request
	holdsRest  = time.Minute // see locked.Holder.Rest

	restsPerCheck = 10 // see locked.Holder.CheckEvery
)

// keepHolds returns the job that makes legal holds reach the bucket of a feed.
func (a *Archives) keepHolds(feed string, mayRelease func() error) jobs.Func {
	rest := holdsRest
	if a.Config.Demo {
		rest = 3 * holdsEvery
	}
	h := &locked.Holder{Archive: a.Locked, Feed: feed, Pool: a.Pool, MayRelease: mayRelease, Rest: rest,
		CheckEvery: restsPerCheck * rest}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.holders[feed] = h
	return func(ctx context.Context) error {
		h.SetIndexUnchecked(a.Views.HasCopies())
		err := h.Sync(ctx)
		if problem := h.Status().Problem; problem != "" {
			return errors.New(problem)
		}
		return err
	}
}

func (a *Archives) holder(feed string) *locked.Holder {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.holders[feed]
}

// holdsChecked returns adminapi.FeedStatus.HoldsChecked.
func (a *Archives) holdsChecked(feed string) string {
	h := a.holder(feed)
	if h == nil || h.Status().State == "" || h.SweptAt().IsZero() {
		return ""
	}
	return h.SweptAt().UTC().Format(time.RFC3339)
}

func (a *Archives) holdStatus(feed string) locked.HoldStatus {
	if h := a.holder(feed); h != nil {
		return h.Status()
	}
	return locked.HoldStatus{}
}

// holdProblems names the feeds, also removed ones, whose files a legal hold has not reached.
func (a *Archives) holdProblems() (errs []error) {
	for fd := range a.Pool.State().Feeds() {
		if problem := a.holdStatus(fd.Name).Problem; problem != "" {
			errs = append(errs, feedProblem(fd.Name, symptom.Holds, problem, nil))
		}
	}
	return errs
}
