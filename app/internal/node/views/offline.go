package views

import (
	"context"
	"errors"
	"log/slog"

	"parley/internal/base/panics"
	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
)

// Offline are the views of a directory on which no node runs. They follow the log at full speed.
type Offline struct {
	*Views

	stopSnapshots context.CancelFunc
	snapshotting  panics.WaitGroup
}

// OpenOffline opens all views of a directory whose log is current.
func OpenOffline(ctx context.Context, data string, l *log.Log) (*Offline, error) {
	unobserved := func([]event.Envelope, *chat.State, *chat.State) {}
	options := projections.Options{Logger: slog.New(slog.DiscardHandler), Filling: l.Head().Offset == 0}
	v, err := openWith(ctx, data, l, options, nil, unobserved)
	if err != nil {
		return nil, err
	}
	v.Search.Release()
	for _, r := range v.Runners() {
		r.Hurry() // until it ends
	}
	o := &Offline{Views: v}
	ctx, o.stopSnapshots = context.WithCancel(ctx)
	o.snapshotting.Go(func() { v.Snapshots.Run(ctx) })
	return o, nil
}

// Purge removes all copies of the texts that were erased in the log up to an offset. Unlike Purges it fails if a
// search index has stopped, because no node is there to rebuild it.
func (o *Offline) Purge(ctx context.Context, to event.Offset) error {
	if err := o.purgeRows(ctx, to); err != nil {
		return err
	}
	return errors.Join(o.Search.Purge(ctx, to), o.purgeSnapshots(ctx, to))
}

// FinishCompactions does the work on the store that would otherwise fall to the restore, for which people wait.
func (o *Offline) FinishCompactions(ctx context.Context) error { return o.store.FinishCompactions(ctx) }

// Close finishes the snapshot that is being written, and closes the views.
func (o *Offline) Close() error {
	o.stopSnapshots()
	o.snapshotting.Wait()
	return o.Views.Close()
}
