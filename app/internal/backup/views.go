package backup

import (
	"context"
	"errors"
	"path/filepath"

	"parley/app/internal/datadir"
	"parley/app/internal/node/views"
	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/files"
	"parley/projections/history"
	"parley/projections/receipts"
	"parley/projections/state"
)

// derived are the projections that follow the log while a directory is advanced.
type derived struct {
	runners []*projections.Runner
	rooms   *state.Rooms       // nil: the room state is not among the runners, and addState stores it
	store   *projections.Store // for addState
	purge   func(context.Context, event.Offset) error
	close   func() error
}

// openAllViews opens all that a node derives from its log.
func openAllViews(ctx context.Context, dir string, l *log.Log) (*derived, error) {
	v, err := views.OpenOffline(ctx, dir, l)
	if err != nil {
		return nil, err
	}
	return &derived{runners: v.Runners(), rooms: v.Rooms.Rows, purge: v.Purge, close: v.Close}, nil
}

// openFirstViews opens the projections that a node needs before it serves chat. The nodes build the others, or bring
// them up to date, while people chat.
func openFirstViews(ctx context.Context, dir string, l *log.Log) (*derived, error) {
	store, err := projections.OpenStore(filepath.Join(dir, datadir.Views), projections.Options{})
	if err != nil {
		return nil, err
	}
	v := &derived{store: store, close: store.Close}
	v.purge = func(ctx context.Context, _ event.Offset) error { return store.Purge(ctx) }
	// Downloads need the files, and a start may compare the archives with the receipts.
	first := []projections.Projection{history.New(), files.New(), receipts.New()}
	if l.Head().Offset > 0 {
		v.rooms = state.New()
		first = append(first, v.rooms)
	}
	for _, p := range first {
		r, err := store.Run(ctx, l, p)
		if err != nil {
			return nil, errors.Join(err, store.Close())
		}
		v.runners = append(v.runners, r)
	}
	return v, nil
}

// addState stores the room state that a restore from the first event has computed anyway.
func (v *derived) addState(a *Applied) error {
	if v.rooms != nil {
		return nil
	}
	return v.store.Seed(state.New(), a.Event, a.chain, a.State.Rows())
}
