package projections_test

import (
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
)

// The log of these tests is several times as long as its cache. The times are those of synctest's clock.
const (
	convoyEntries = 1000
	convoyEvents  = 60 * convoyEntries
	convoyRuns    = convoyEvents / projections.DefaultRun
)

// convoyDisk has that log. Its entries are not committed, so that a test can first start its runners.
var convoyDisk struct {
	once sync.Once
	fs   *vfs.MemFS
}

func openConvoyLog(t *testing.T) *log.Log {
	convoyDisk.once.Do(func() {
		convoyDisk.fs = vfs.NewCrashableMem()
		l := projectionstest.OpenLog(t, convoyDisk.fs)
		for range convoyEntries {
			l.Append(posts(convoyEvents / convoyEntries)...)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	})
	disk := convoyDisk.fs.CrashClone(vfs.CrashCloneCfg{})
	l, err := log.Open("log", log.Options{FS: disk, CacheBytes: 1 << 20, EntryBytes: 8 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func commitConvoyLog(t *testing.T, l *log.Log) {
	if _, err := l.Commit(convoyEntries); err != nil {
		t.Fatal(err)
	}
}

// passes returns how often each entry of the log was decoded after its commit, on average.
func passes(t *testing.T, l *log.Log) float64 {
	registry := prometheus.NewRegistry()
	registry.MustRegister(l.Metrics())
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == "parley_log_decoded_entries_total" {
			return f.Metric[0].Counter.GetValue()/convoyEntries - 1
		}
	}
	t.Fatal("the log does not count decoded entries")
	return 0
}

// timedSink takes a fixed time for each run.
type timedSink struct {
	slowSink
	perRun time.Duration
	before func(run []event.Envelope) error // may be nil
}

func (s *timedSink) Apply(run []event.Envelope) error {
	if run[0].Offset != s.at.Offset+1 {
		return fmt.Errorf("event %d follows event %d", run[0].Offset, s.at.Offset)
	}
	if s.before != nil {
		if err := s.before(run); err != nil {
			return err
		}
	}
	time.Sleep(s.perRun)
	last := run[len(run)-1]
	s.at = projections.Checkpoint{Offset: last.Offset, Chain: last.Chain}
	return nil
}

func (s *timedSink) Beside() (projections.Sink, error) { return &timedSink{perRun: s.perRun}, nil }
func (s *timedSink) Swap(projections.Sink) error       { return nil }
func (s *timedSink) Discard() error                    { return nil }

func follow(t *testing.T, src projections.Source, sink projections.Sink, o projections.RunnerOptions,
) *projections.Runner {
	r := projections.Follow(t.Context(), src, sink, o)
	t.Cleanup(func() { _ = r.Close() })
	return r
}

// followAtSpeeds starts a runner for each number of milliseconds that a run takes.
func followAtSpeeds(t *testing.T, src projections.Source, milliseconds ...time.Duration) (out []*projections.Runner) {
	for _, n := range milliseconds {
		out = append(out, follow(t, src, &timedSink{perRun: n * time.Millisecond}, projections.RunnerOptions{}))
	}
	return out
}

// timeToCatchUp watches the runners without waiting for them, which would hurry them.
func timeToCatchUp(t *testing.T, runners ...*projections.Runner) time.Duration {
	began := time.Now()
	for _, r := range runners {
		for synctest.Wait(); r.Offset() < convoyEvents; synctest.Wait() {
			if err := r.Err(); err != nil || time.Since(began) > time.Minute {
				t.Fatalf("a runner stays at event %d: %v", r.Offset(), err)
			}
			time.Sleep(time.Millisecond)
		}
	}
	return time.Since(began)
}

func TestRunnersDecodeTheLogOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := openConvoyLog(t)
		search := follow(t, l, &timedSink{perRun: 200 * time.Millisecond}, projections.RunnerOptions{MaxRun: 5000})
		all := append(followAtSpeeds(t, l, 1, 1, 2, 5, 10, 20), search)
		projections.ShareReading(nil, all)
		commitConvoyLog(t, l)
		timeToCatchUp(t, all...)
		catchingUp := passes(t, l)
		if catchingUp < 0.7 || catchingUp > 1.2 {
			t.Errorf("to catch up, seven runners decoded the log %.2f times", catchingUp)
		}

		var rebuilds sync.WaitGroup
		for _, r := range all {
			rebuilds.Go(func() {
				if err := r.Rebuild(t.Context(), nil); err != nil {
					t.Error(err)
				}
			})
			time.Sleep(5 * time.Millisecond) // requests do not arrive together
		}
		rebuilds.Wait()
		if rebuilding := passes(t, l) - catchingUp; rebuilding < 0.7 || rebuilding > 1.3 {
			t.Errorf("seven rebuilds decoded the log %.2f times", rebuilding)
		}
	})
}

func TestFirstRunnersGoAhead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := openConvoyLog(t)
		first, others := followAtSpeeds(t, l, 1, 2), followAtSpeeds(t, l, 1, 10, 100)
		projections.ShareReading(first, others)
		commitConvoyLog(t, l)
		time.Sleep(convoyRuns * time.Millisecond)
		if at := others[0].Offset(); at > projections.DefaultRun {
			t.Errorf("another runner is at event %d while the first ones are far behind", at)
		}
		if rest, want := timeToCatchUp(t, first...), convoyRuns*time.Millisecond; rest != want {
			t.Errorf("the second half took the first runners %v, want %v", rest, want)
		}
		timeToCatchUp(t, others...)
		if n := passes(t, l); n > 2.2 {
			t.Errorf("the log was decoded %.2f times", n)
		}
	})
}

func TestAwaitedRunnerGoesAhead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := openConvoyLog(t)
		first, others := followAtSpeeds(t, l, 100), followAtSpeeds(t, l, 1, 100)
		projections.ShareReading(first, others)
		commitConvoyLog(t, l)
		time.Sleep(time.Second)
		began := time.Now()
		projectionstest.Wait(t, others[0], convoyEvents)
		if took := time.Since(began); took > convoyRuns*time.Millisecond {
			t.Errorf("the caller waited %v for a runner that needs 1 ms for a run", took)
		}
	})
}

func TestNobodyKeepsWaitingForARunnerThatDoesNotGetOn(t *testing.T) {
	const alone = convoyRuns * time.Millisecond
	fail := func(err error) func([]event.Envelope) error { return func([]event.Envelope) error { return err } }
	retry := &projections.RetryError{After: time.Minute, Err: errors.New("the disk is full")}
	for name, c := range map[string]struct {
		sink timedSink
		busy fixedLoad
		most time.Duration
	}{
		"it has stopped":  {sink: timedSink{before: fail(errors.New("refused"))}, most: alone},
		"it tries again":  {sink: timedSink{before: fail(retry)}, most: alone},
		"it yields":       {sink: timedSink{perRun: 100 * time.Millisecond}, busy: true, most: 200 * time.Millisecond},
		"its disk stalls": {sink: timedSink{perRun: time.Hour}, most: 11 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := openConvoyLog(t)
			all := append(followAtSpeeds(t, l, 1), follow(t, l, &c.sink, projections.RunnerOptions{YieldTo: c.busy}))
			projections.ShareReading(nil, all)
			commitConvoyLog(t, l)
			if took := timeToCatchUp(t, all[0]); took > c.most {
				t.Errorf("%s: the other runner took %v, want at most %v", name, took, c.most)
			}
		})
	}
}

// damagedLog cannot read one of its events.
type damagedLog struct {
	*log.Log
	at event.Offset
}

func (l damagedLog) Read(from event.Offset, n int) ([]event.Envelope, error) {
	if from <= l.at && l.at < from+event.Offset(n) {
		return nil, event.ErrCorrupt
	}
	return l.Log.Read(from, n)
}

func TestDamageStopsEachRunnerThatSharesTheReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := openConvoyLog(t)
		all := followAtSpeeds(t, damagedLog{l, 10_500}, 1, 2, 3)
		projections.ShareReading(all[:1], all[1:])
		commitConvoyLog(t, l)
		for _, r := range all {
			<-r.Done()
			if !errors.Is(r.Err(), event.ErrCorrupt) || r.Offset() != 10_000 {
				t.Errorf("a runner ended at event %d with %v", r.Offset(), r.Err())
			}
		}
	})
}

func TestRunnerBehindGetsNoTextThatWasErasedMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const removed = 1500
		l := openConvoyLog(t)
		erased, seen := make(chan struct{}), make(chan event.Envelope, 1)
		slow := &timedSink{before: func(run []event.Envelope) error {
			<-erased
			if i := removed - int(run[0].Offset); i >= 0 && i < len(run) {
				seen <- run[i]
			}
			return nil
		}}
		all := append(followAtSpeeds(t, l, 0), follow(t, l, slow, projections.RunnerOptions{}))
		projections.ShareReading(nil, all)
		commitConvoyLog(t, l)
		time.Sleep(time.Millisecond)
		if at := all[0].Offset(); at < removed {
			t.Errorf("the faster runner is at event %d, so the text is not in the shared memory", at)
		}
		removal := &event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: removed}}}
		at := projectionstest.Continue(t, l).Add(event.Draft{Meta: event.Meta{Room: "r"}, Event: removal})
		if n, err := l.Erase(t.Context(), at); n != 1 || err != nil {
			t.Errorf("%d texts were erased: %v", n, err)
		}
		close(erased)
		if e := <-seen; !e.Erased || e.Event.(*event.Posted).Text != "" {
			t.Errorf("after the erasure, a runner got %+v", e.Event)
		}
	})
}
