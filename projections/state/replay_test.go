package state_test

import (
	"context"
	"errors"
	"maps"
	"path/filepath"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
	"parley/projections/state"
)

// watchedRooms shows how its rows are written.
type watchedRooms struct {
	*state.Rooms
	reader    projections.Reader
	collected int                          // events whose changes were written one by one
	before    func(e event.Envelope) error // may be nil
}

func (w *watchedRooms) Load(r projections.Reader, at event.Offset) error {
	w.reader = r
	return w.Rooms.Load(r, at)
}

func (w *watchedRooms) Apply(to projections.Writer, e event.Envelope) error {
	if to != nil {
		w.collected++
	}
	if w.before != nil {
		if err := w.before(e); err != nil {
			return err
		}
	}
	return w.Rooms.Apply(to, e)
}

// stored returns the rows in the store.
func (w *watchedRooms) stored(t *testing.T, s *projections.Store) map[string]string {
	if err := s.Purge(t.Context()); err != nil { // it writes what was held back
		t.Fatal(err)
	}
	rows := map[string]string{}
	if err := w.reader.Scan(nil, nil, func(key, value []byte) bool {
		rows[string(key)] = string(value)
		return true
	}); err != nil {
		t.Fatal(err)
	}
	return rows
}

// With runs of one event, a log of 100 events is replayed, and the rows are written after each 10,000.
var replaying = projections.Options{MaxRun: 1, SyncEvery: time.Millisecond}

func TestReplayWritesTheSameRows(t *testing.T) {
	l := projectionstest.NewLog(t)
	life := projectionstest.NewLife(l, 1)
	life.Until(500)
	l.Pass(25 * time.Hour)
	life.Until(1000)
	replayedUpTo := l.Appended()
	whole, single := &watchedRooms{Rooms: state.New()}, &watchedRooms{Rooms: state.New()}
	wholeStore, singleStore := open(t, vfs.NewMem(), replaying), open(t, vfs.NewMem(), projections.Options{})
	wholeRunner, singleRunner := run(t, wholeStore, l, whole), run(t, singleStore, l, single)
	projectionstest.Wait(t, wholeRunner, replayedUpTo)
	life.Until(1100)
	compare := func(when string) {
		projectionstest.Wait(t, wholeRunner, l.Appended())
		projectionstest.Wait(t, singleRunner, l.Appended())
		if got, want := whole.stored(t, wholeStore), single.stored(t, singleStore); !maps.Equal(got, want) {
			t.Errorf("%s: %d rows differ from the %d that were written one by one", when, len(got), len(want))
		}
	}
	compare("after the replay")
	if want := int(l.Appended() - replayedUpTo); whole.collected != want {
		t.Errorf("the changes of %d events were collected, want only the %d after the replay", whole.collected, want)
	}
	if err := wholeRunner.Rebuild(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	compare("after a rebuild")
}

func TestReplayStopsExactlyBeforeARefusedEvent(t *testing.T) {
	const last = 333
	l := projectionstest.NewLog(t)
	projectionstest.NewLife(l, 2).Until(600)
	refused := errors.New("refused by the test")
	rooms := &watchedRooms{Rooms: state.New(), before: func(e event.Envelope) error {
		if e.Offset > last {
			return refused
		}
		return nil
	}}
	runner := run(t, open(t, vfs.NewMem(), projections.Options{MaxRun: 5}), l, rooms)
	<-runner.Done()
	if !errors.Is(runner.Err(), refused) {
		t.Fatal(runner.Err())
	}
	same(t, "after the refusal", rooms.Current(), replayed(t, l, last))
}

// stallingLog lets its readers wait for ever after an event.
type stallingLog struct {
	*projectionstest.Log
	last event.Offset
}

func (l stallingLog) WaitFor(ctx context.Context, o event.Offset) error {
	if o > l.last {
		<-ctx.Done()
		return ctx.Err()
	}
	return nil
}

func TestStopInTheMiddleOfAReplayKeepsItsWork(t *testing.T) {
	const last = 200
	l := projectionstest.NewLog(t)
	projectionstest.NewLife(l, 3).Until(300)
	for _, rebuild := range []bool{false, true} {
		fs := vfs.NewMem()
		store := open(t, fs, replaying)
		runner := run(t, store, stallingLog{l, last}, state.New())
		projectionstest.Wait(t, runner, last)
		if rebuild {
			if err := runner.Rebuild(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
		}
		if err := store.Close(); err != nil {
			t.Fatal(err)
		}
		rooms := state.New()
		run(t, open(t, fs, replaying), stallingLog{l, 0}, rooms)
		same(t, "after a restart", rooms.Current(), replayed(t, l, last))
	}
}

func TestLongReplayReplacesEarlierRows(t *testing.T) {
	suite.SlowWithRace(t)
	l := projectionstest.NewLog(t)
	life := projectionstest.NewLife(l, 4)
	life.Until(90)
	fs := vfs.NewMem()
	store := open(t, fs, replaying)
	projectionstest.Wait(t, run(t, store, l, state.New()), l.Appended())
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	stored := l.Appended()
	l.Pass(25 * time.Hour) // so that the rows of earlier commands have to go
	life.Until(stored + 10_050)

	rooms := &watchedRooms{Rooms: state.New()}
	store = open(t, fs, replaying)
	projectionstest.Wait(t, run(t, store, l, rooms), l.Appended())
	if want := int(l.Appended() - stored - 10_000); rooms.collected != want {
		t.Errorf("the changes of %d events were collected, want %d", rooms.collected, want)
	}
	want := map[string]string{}
	for key, value := range life.State.Rows() {
		want[string(key)] = string(value)
	}
	if got := rooms.stored(t, store); !maps.Equal(got, want) {
		t.Errorf("the store has %d rows, which differ from the %d of the state", len(got), len(want))
	}
}

func TestFillingCollectsNoChanges(t *testing.T) {
	l, fs := projectionstest.NewLog(t), vfs.NewMem()
	store, rooms := open(t, fs, projections.Options{Filling: true}), &watchedRooms{Rooms: state.New()}
	runner, life := run(t, store, l, rooms), projectionstest.NewLife(l, 5)
	for _, end := range []event.Offset{100, 200, 300} {
		life.Until(end)
		projectionstest.Wait(t, runner, l.Appended())
	}
	if err := store.Close(); err != nil || rooms.collected != 0 {
		t.Fatalf("the changes of %d events were collected: %v", rooms.collected, err)
	}
	stored := state.New()
	run(t, open(t, fs, projections.Options{}), stallingLog{l, 0}, stored)
	same(t, "after a restart", stored.Current(), replayed(t, l, l.Appended()))
}

func TestFinishCompactionsLeavesTheRowsInTables(t *testing.T) {
	l, dir := projectionstest.NewLog(t), t.TempDir()
	projectionstest.NewLife(l, 6).Until(100)
	store, err := projections.OpenStore(dir, projections.Options{})
	if err != nil {
		t.Fatal(err)
	}
	projectionstest.Wait(t, run(t, store, l, state.New()), l.Appended())
	if err := errors.Join(store.FinishCompactions(t.Context()), store.Close()); err != nil {
		t.Fatal(err)
	}
	if tables, err := filepath.Glob(filepath.Join(dir, "*.sst")); err != nil || len(tables) == 0 {
		t.Errorf("the rows are only in the write-ahead log: %v", err)
	}
}
