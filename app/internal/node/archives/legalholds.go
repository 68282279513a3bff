package archives

import (
	"context"
	"fmt"
	"sync"
	"time"

	"parley/internal/base/wait"
	"parley/internal/storage/locked"
)

const (
	holdsEvery = time.Second // how often a node looks for new holds and deliveries, which costs no request
	holdsRest  = time.Minute // see locked.Holder.Rest

	restsPerCheck = 10 // see locked.Holder.CheckEvery
)

// KeepHolds makes legal holds reach the buckets of all feeds, until ctx ends. mayRelease is as in locked.Holder.
func (a *Archives) KeepHolds(ctx context.Context, mayRelease func() error) {
	var running sync.WaitGroup
	defer running.Wait()
	rest := holdsRest
	if a.Config.Demo {
		rest = 3 * holdsEvery
	}
	for wait.Sleep(ctx, holdsEvery) == nil {
		for fd := range a.Pool.State().Feeds() {
			if a.holder(fd.Name) != nil || fd.Info.Adapter == "" || !fd.IsArchive() {
				continue
			}
			h := &locked.Holder{Archive: a.Locked, Feed: fd.Name, Pool: a.Pool, MayRelease: mayRelease, Rest: rest,
				CheckEvery: restsPerCheck * rest}
			a.mu.Lock()
			a.holders[fd.Name] = h
			a.mu.Unlock()
			running.Go(func() { a.runHolder(ctx, h) })
		}
	}
}

func (a *Archives) runHolder(ctx context.Context, h *locked.Holder) {
	var logged string
	for ctx.Err() == nil {
		h.SetIndexUnchecked(a.Views.HasCopies())
		if err := h.Sync(ctx); err != nil && ctx.Err() == nil {
			a.Logger.Debug("the legal holds in a bucket are not up to date yet", "feed", h.Feed, "error", err)
		}
		if problem := h.Status().Problem; problem != logged && ctx.Err() == nil {
			if logged = problem; problem != "" {
				a.Logger.Warn("legal holds do not reach all files of a feed", "feed", h.Feed, "error", problem)
			}
		}
		_ = wait.Sleep(ctx, holdsEvery) // the loop checks ctx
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
			errs = append(errs, fmt.Errorf("feed %s: %s", fd.Name, problem))
		}
	}
	return errs
}
