// Package views keeps all that a node derives from its log: the projections, the search indexes and the snapshots of the room
// state. A new projection is entered in table.go, and nowhere else.
package views

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/datadir"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/internal/front/people"
	"parley/internal/views/erasure/traces"
	"parley/internal/views/reviews"
	"parley/internal/views/threads"
	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/files"
	"parley/projections/snapshots"
	"parley/search"
)

// Views is the derived data of a node.
type Views struct {
	Table
	Search    *search.Search
	Snapshots *snapshots.Store // past room states, from which a case and a new owner of a feed start
	Finder    *traces.Finder

	UserThreads *threads.Index // Replies without the expired messages

	// Now is the pool's clock, by which messages expire for users. Set it before users read. nil: the time of the log.
	Now func() event.Time

	// RetryCopiesAfter is the pause of FinishCopies after a failure. Only tests change it.
	RetryCopiesAfter time.Duration

	log    *log.Log
	store  *projections.Store
	logger *slog.Logger

	threadWaits waitBreaker // all deliveries of the node stand still while one waits for the threads

	steps longSteps

	nameWords people.NameWords

	// What is left to do after a copy.
	unpurged, unchecked, wrong reminder
	borrowed                   map[string]*reminder // by projection
	replacing                  wait.Urgency         // raised while somebody waits for copies to be rebuilt
	copiesProblem              atomic.Pointer[error]

	stateRebuilds    atomic.Uint64
	rightFromRebuild atomic.Uint64 // with fewer stateRebuilds, the room state is known to be wrong

	snapshotsPurged event.Offset // they lack the texts that were erased up to here; only the eraser uses it
}

// Open opens the views in a data directory. They follow the log until ctx ends. applied is told of each run of events that the
// room state has applied, and must not block. An empty index of messages waits for Search.Release.
func Open(ctx context.Context, data string, l *log.Log, logger *slog.Logger, load projections.BusyReporter,
	applied func(run []event.Envelope, before, after *chat.State),
) (*Views, error) {
	return openWith(ctx, data, l, projections.Options{Logger: logger}, load, applied)
}

func openWith(ctx context.Context, data string, l *log.Log, o projections.Options, load projections.BusyReporter,
	applied func(run []event.Envelope, before, after *chat.State),
) (*Views, error) {
	store, err := projections.OpenStore(filepath.Join(data, datadir.Views), o)
	if err != nil {
		return nil, fmt.Errorf("open the views: %w", err)
	}
	v := &Views{Table: newTable(l), log: l, store: store, logger: o.Logger, RetryCopiesAfter: time.Minute}
	var first sync.Once
	v.Rooms.Rows.OnApplied(func(run []event.Envelope, before, after *chat.State) {
		first.Do(func() { go v.name(before.Unreadable()) })
		v.name(slices.Values(chat.NewlyUnreadable(run, before, after)))
		v.Snapshots.Offer(after)
		applied(run, before, after)
	})
	if err := v.open(ctx, data, load); err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return v, nil
}

// name tells the operator of settings that cannot be read. Their contents are the users' own.
func (v *Views) name(unreadable iter.Seq[chat.PublishedSetting]) {
	for p := range unreadable {
		v.logger.Warn("a stored setting is broken, or names a room or message that the pool does not have; it is kept, and has no effect",
			"user", string(p.User), "setting", fmt.Sprintf("%s/%d", p.Category, p.Instance))
	}
}

func (v *Views) open(ctx context.Context, data string, load projections.BusyReporter) (err error) {
	v.unpurged.open(filepath.Join(data, datadir.Views, unpurgedFile))
	v.unchecked.open(filepath.Join(data, datadir.Views, uncheckedFile))
	v.wrong.open(filepath.Join(data, datadir.Views, wrongFile))
	if v.HasWrongCopies() {
		v.rightFromRebuild.Store(1)
	}
	v.borrowed = map[string]*reminder{}
	for _, r := range v.rows {
		name := r.projection.Name()
		v.borrowed[name] = new(reminder)
		v.borrowed[name].open(filepath.Join(data, datadir.Views, borrowedFile+name))
	}
	// They are in the directory of the views, so that an operator who deletes wrong views deletes them too.
	v.Snapshots, err = snapshots.Open(snapshots.Options{Dir: filepath.Join(data, datadir.Views, "snapshots"), Version: v.Rooms.Rows.Version(),
		Logger: v.logger, Keep: v.feedReceipts, Chain: v.ChainAt})
	if err != nil {
		return fmt.Errorf("open the snapshots of the room state: %w", err)
	}
	for _, r := range v.rows {
		if *r.runner, err = v.store.Run(ctx, v.log, r.projection); err != nil {
			return err
		}
	}
	v.Tree.YieldTo(load)
	v.ProofIndex.Rows.PauseWith(v.ProofIndex.YieldTo(load))
	v.UserThreads = v.Replies.Rows.ForUsers(v)
	v.Finder = &traces.Finder{Index: v.Traces.Rows, Run: v.Traces.Runner, Log: v.log, History: v.History, Timeline: v.Timeline}
	v.Finder.ReviewedUpTo = v.ReviewedUpTo
	v.Finder.Postings = v.Postings.Rows
	v.Finder.Reviews = func(ctx context.Context, upTo event.Offset) (*reviews.Queue, error) {
		return v.Reviews.Rows, v.Reviews.WaitFor(ctx, upTo)
	}
	v.Finder.Files = func(ctx context.Context, upTo event.Offset) (*files.Files, error) {
		return v.Files.Rows, v.Files.WaitFor(ctx, upTo)
	}
	options := search.Options{Logger: v.logger, Hold: true, YieldTo: load}
	if v.Search, err = search.New(ctx, filepath.Join(data, datadir.Search), v.log, options); err != nil {
		return fmt.Errorf("open the search indexes: %w", err)
	}
	others := append(v.with(later), v.Search.Runners()...)
	first := slices.DeleteFunc(v.Runners(), func(r *projections.Runner) bool { return slices.Contains(others, r) })
	projections.ShareReading(first, others)
	return nil
}

// feedReceipts returns the offsets from which the feeds continue.
func (v *Views) feedReceipts() (out []event.Offset) {
	for fd := range v.State().Feeds() {
		if !fd.Removed {
			out = append(out, fd.Receipt)
		}
	}
	return out
}

// ChainAt returns the chain value after an event of the log.
func (v *Views) ChainAt(o event.Offset) (event.Chain, error) {
	run, err := v.log.Read(o, 1)
	if err == nil && len(run) == 0 {
		err = fmt.Errorf("this node does not have event %d yet", o)
	}
	if err != nil {
		return event.Chain{}, err
	}
	return run[0].Chain, nil
}

// TimeOf returns the time of an event of the log.
func (v *Views) TimeOf(o event.Offset) (event.Time, error) { return v.log.TimeOf(o) }

// CatchUp waits until the projections that people need to chat have the event at o. The log must have everything that was
// committed before the node started.
func (v *Views) CatchUp(ctx context.Context, o event.Offset) error {
	for _, r := range v.with(0) {
		r.LogIsCurrent() // an error ends the runner, and Watch reports it
	}
	for _, r := range v.with(awaited) {
		if err := r.WaitFor(ctx, o); err != nil {
			return fmt.Errorf("wait for projection %s: %w", r.Name(), err)
		}
	}
	v.Search.LogIsCurrent()
	return nil
}

// Watch calls fail for each projection that stops before ctx ends. A node can do without a search index, so these are left out.
func (v *Views) Watch(ctx context.Context, fail func(error)) {
	var all sync.WaitGroup
	for _, r := range v.with(0) {
		all.Go(func() {
			select {
			case <-ctx.Done():
			case <-r.Done():
				if err := r.Err(); err != nil && ctx.Err() == nil {
					fail(fmt.Errorf("projection %s stopped at event %d: %w", r.Name(), r.Offset(), err))
				}
			}
		})
	}
	all.Wait()
}

// Runners returns the runners of the projections and of the search indexes.
func (v *Views) Runners() []*projections.Runner { return append(v.with(0), v.Search.Runners()...) }

// Collectors returns the metrics of the views.
func (v *Views) Collectors() []prometheus.Collector {
	return append(append(v.store.Collectors(), v.Search.Collectors()...), v.Rooms.Rows.Collectors()...)
}

// DropCaches empties the caches of the views and of their log.
func (v *Views) DropCaches() {
	v.store.DropCache()
	v.log.DropCache()
}

// Status returns the state of each projection and index, for the node with the given name.
func (v *Views) Status(node event.NodeID) (out []adminapi.ProjectionStatus) {
	versions := v.Search.Versions()
	for _, r := range v.rows {
		versions[r.projection.Name()] = r.projection.Version()
	}
	for _, r := range v.Runners() {
		s := adminapi.ProjectionStatus{Projection: r.Name(), Node: node, Version: versions[r.Name()], State: "running",
			Offset: r.Offset(), Lag: event.Offset(r.Lag()), Progress: v.Progress(r.Name())}
		if err := r.Err(); err != nil {
			s.State, s.LastError = "stopped", err.Error()
		}
		out = append(out, s)
	}
	return out
}

// Rebuild makes a projection or an index again.
func (v *Views) Rebuild(ctx context.Context, name string) error {
	for _, r := range v.Runners() {
		if r.Name() == name {
			err := v.rebuild(ctx, r, func() {})
			if errors.Is(err, projections.ErrRebuilding) || errors.Is(err, projections.ErrStopped) {
				return chat.Refuse(chat.CodeConflict, "%v", err)
			}
			return err
		}
	}
	return chat.Refuse(chat.CodeNotFound, "there is no projection %q; `parley projection list` shows them", name)
}

// rebuild rebuilds a projection or an index as a long step. It calls afterRun between two runs of events.
func (v *Views) rebuild(ctx context.Context, r *projections.Runner, afterRun func()) error {
	err := r.Rebuild(ctx, func(done, total event.Offset) {
		v.steps.setEvents(r.Name(), rebuilding, done, total)
		afterRun()
	})
	if !errors.Is(err, projections.ErrRebuilding) {
		v.steps.end(r.Name())
	}
	if err == nil && r == v.Rooms.Runner {
		v.stateRebuilds.Add(1)
	}
	return err
}

// StateRebuilds returns how often the room state was rebuilt since the start. Clones from before may be wrong.
func (v *Views) StateRebuilds() uint64 { return v.stateRebuilds.Load() }

// Close ends the runners, and closes the stores.
func (v *Views) Close() error { return errors.Join(v.Search.Close(), v.store.Close()) }

// ReviewedUpTo asks the review queue about a room, once the queue has the events of the present state.
func (v *Views) ReviewedUpTo(ctx context.Context, room event.RoomID) (event.Offset, error) {
	s := v.State()
	if err := v.Reviews.WaitFor(ctx, s.Offset()); err != nil {
		return 0, err
	}
	return v.Reviews.Rows.ReviewedUpTo(room)
}

// IsUploadInReview reports whether a review needs a file that was uploaded to a room that still exists.
func (v *Views) IsUploadInReview(ctx context.Context, file *files.File) (bool, error) {
	if _, exists := v.State().Room(file.Room); !exists || file.Matched == 0 {
		return false, nil
	}
	if err := v.Reviews.WaitFor(ctx, file.Matched); err != nil {
		return false, err
	}
	return v.Reviews.Rows.Needs(file.Room, file.Offset)
}

// NameWords returns the index that searches, topic feeds and notifications share: see people.NameWordsOf.
func (v *Views) NameWords() *people.NameWords { return &v.nameWords }
