package logreplay

import (
	"cmp"
	"context"

	"parley/internal/base/panics"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// RightsKinds are the kinds of events from which the rights in rooms follow. A state can fold them without the others.
var RightsKinds = event.KindsWith(func(t event.KindTraits) bool { return t.ChangesAccess == event.Yes })

// ChangesRights reports whether an event is of one of RightsKinds.
func ChangesRights(e *event.Envelope) bool { return e.Kind().Traits().ChangesAccess == event.Yes }

// SameCommand reports whether two events come from one command. Nobody has seen the state between such events.
func SameCommand(a, b *event.Envelope) bool { return a.Command == b.Command && a.Index == b.Index }

// ReadAhead is Candidates.Each that reads the next events meanwhile. In a replay that takes about as long as the visits.
func ReadAhead(ctx context.Context, events auditindex.Candidates, log auditindex.Source, visit func(*event.Envelope) error) (err error) {
	const runEvents = 512
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	runs := make(chan []event.Envelope, 8)
	var failed error
	var reading panics.WaitGroup
	reading.Go(func() {
		defer close(runs)
		run := make([]event.Envelope, 0, runEvents)
		failed = events.Each(ctx, log, func(e *event.Envelope) error {
			if run = append(run, *e); len(run) == runEvents {
				select {
				case runs <- run:
				case <-ctx.Done():
					return ctx.Err()
				}
				run = make([]event.Envelope, 0, runEvents)
			}
			return nil
		})
		select {
		case runs <- run:
		case <-ctx.Done():
			failed = cmp.Or(failed, ctx.Err())
		}
	})
	for run := range runs {
		for i := 0; i < len(run) && err == nil; i++ {
			if err = visit(&run[i]); err != nil {
				stop()
			}
		}
	}
	reading.Wait()
	return cmp.Or(err, failed)
}
