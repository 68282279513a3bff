package backup

import (
	"context"
	"errors"

	"parley/log"
	"parley/projections"
	"parley/projections/files"
	"parley/projections/history"
	"parley/projections/receipts"
	"parley/projections/state"
)

// firstViews are the projections that a node needs before it serves chat. A restore builds them once, while it writes
// the log, and every node gets a copy. The nodes build the others while people chat.
type firstViews struct {
	store   *projections.Store
	runners []*projections.Runner
}

// openFirstViews lets the projections follow a log. The room state is not among them: see addState.
func openFirstViews(ctx context.Context, dir string, l *log.Log) (*firstViews, error) {
	store, err := projections.OpenStore(dir, projections.Options{})
	if err != nil {
		return nil, err
	}
	v := &firstViews{store: store}
	// Downloads need the files, and a start may compare the archives with the receipts.
	for _, p := range []projections.Projection{history.New(), files.New(), receipts.New()} {
		r, err := store.Run(ctx, l, p)
		if err != nil {
			return nil, errors.Join(err, store.Close())
		}
		v.runners = append(v.runners, r)
	}
	return v, nil
}

// addState adds the room state, which the restore has computed anyway.
func (v *firstViews) addState(a *Applied) error {
	return v.store.Seed(state.New(), a.Event, a.chain, a.State.Rows())
}
