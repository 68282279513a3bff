package backup

import (
	"context"
	"errors"

	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/history"
	"parley/projections/state"
)

// viewsStep is the number of events between two reports of progress.
const viewsStep = 10_000

// makeViews builds the projections that a node waits for at its start. Every node gets a copy. Otherwise each of them
// would build them when it starts, at the same time as its search index.
func makeViews(ctx context.Context, dir string, l *log.Log, progress func(done, total event.Offset)) (err error) {
	s, err := projections.OpenStore(dir, projections.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	total := l.Head().Offset
	var runs []*projections.Runner
	for _, p := range []projections.Projection{state.New(), history.New()} {
		r, err := s.Run(ctx, l, p)
		if err != nil {
			return err
		}
		runs = append(runs, r)
	}
	for o := event.Offset(0); o < total; {
		o = min(o+viewsStep, total)
		for _, r := range runs {
			if err := r.WaitFor(ctx, o); err != nil {
				return err
			}
		}
		if progress != nil {
			progress(o, total)
		}
	}
	return nil
}
