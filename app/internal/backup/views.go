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

// derived are the projections of a directory that is advanced.
type derived struct {
	runners []*projections.Runner // follow the log while it is written
	rooms   *state.Rooms          // among them, unless the log was empty
	// addState stores the room state at the end. It does nothing if rooms has followed the log.
	addState func(*Applied) error
	purge    func(context.Context, event.Offset) error
	close    func() error
}

func stateIsStored(*Applied) error { return nil }

// openAllViews opens all that a node derives from its log.
func openAllViews(ctx context.Context, dir string, l *log.Log) (*derived, error) {
	all, err := views.OpenOffline(ctx, dir, l)
	if err != nil {
		return nil, err
	}
	v := &derived{runners: all.Runners(), rooms: all.Rooms.Rows, addState: stateIsStored}
	v.purge = all.Purge
	v.close = func() error {
		if ctx.Err() != nil {
			return all.Close()
		}
		return errors.Join(all.FinishCompactions(ctx), all.Close())
	}
	return v, nil
}

// openFirstViews opens the projections that a node needs before it serves chat. The nodes build the others, or bring
// them up to date, while people chat.
func openFirstViews(ctx context.Context, dir string, l *log.Log) (*derived, error) {
	store, err := projections.OpenStore(filepath.Join(dir, datadir.Views), projections.Options{})
	if err != nil {
		return nil, err
	}
	v := &derived{addState: stateIsStored, close: store.Close}
	v.purge = func(ctx context.Context, _ event.Offset) error { return store.Purge(ctx) }
	// Downloads need the files, and a start may compare the archives with the receipts.
	first := []projections.Projection{history.New(), files.New(), receipts.New()}
	if l.Head().Offset > 0 {
		v.rooms = state.New()
		first = append(first, v.rooms)
	} else { // the restore computes it anyway
		v.addState = func(a *Applied) error { return store.Seed(state.New(), a.Event, a.chain, a.State.Rows()) }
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
