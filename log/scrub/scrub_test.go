package scrub_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log"
	"parley/log/event"
	"parley/log/scrub"
)

// fake is a log that records what is verified, with one event in each entry.
type fake struct {
	mu    sync.Mutex
	head  event.Index
	read  []event.Index // ends of parts
	rot   event.Index   // entry that is damaged
	ended error
}

func (f *fake) Head() log.Head {
	f.mu.Lock()
	defer f.mu.Unlock()
	return log.Head{Index: f.head, Offset: event.Offset(f.head)}
}

// parts returns the ends of the verified parts.
func (f *fake) parts() []event.Index {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.read)
}

func (f *fake) grow(to event.Index) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.head = to
}

func (f *fake) Scrub(ctx context.Context, pause func(context.Context) error, progress func(done, total event.Offset)) (log.Verified, error) {
	for done := event.Index(0); ; {
		if err := pause(ctx); err != nil {
			return log.Verified{}, err
		}
		f.mu.Lock()
		from := done
		done = min(done+log.VerifyRun, f.head)
		f.read = append(f.read, done)
		head, rot, ended := f.head, f.rot, f.ended
		f.mu.Unlock()
		progress(event.Offset(done), event.Offset(head))
		switch {
		case ended != nil:
			return log.Verified{}, ended
		case from < rot && rot <= done:
			return log.Verified{}, event.ErrCorrupt
		case done == head:
			return log.Verified{}, nil
		}
	}
}

// run repeats passes, as a node does, until one ends with an error. The end of ctx or of the log is none.
func run(ctx context.Context, c scrub.Config) error {
	for {
		err := scrub.Pass(ctx, c)
		if ctx.Err() != nil || errors.Is(err, log.ErrClosed) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// Each interval the whole log is read, including new entries, evenly spread.
func TestPasses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fake{head: 10000}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- run(ctx, scrub.Config{Log: f, Every: time.Hour}) }()
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		if got := f.parts(); len(got) != 0 {
			t.Errorf("read %v at once", got)
		}
		time.Sleep(51 * time.Minute)
		synctest.Wait()
		if got := f.parts(); !slices.Equal(got, []event.Index{4096, 8192, 10000}) {
			t.Errorf("read %v in an hour", got)
		}
		f.grow(30000) // during the second pass, which still takes an hour
		time.Sleep(time.Hour)
		synctest.Wait()
		if got := f.parts(); len(got) != 3+8 || got[10] != 30000 {
			t.Errorf("read %v in two hours", got)
		}
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// The scrubber reaches the end of a log that grows faster than planned.
func TestGrows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fake{head: 10}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- run(ctx, scrub.Config{Log: f, Every: time.Hour}) }()
		time.Sleep(29 * time.Minute)
		f.grow(1 << 20)
		time.Sleep(90 * time.Minute)
		synctest.Wait()
		if got := f.parts(); len(got) < 256 || !slices.Contains(got, 1<<20) {
			t.Errorf("%d parts", len(got))
		}
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// Damage ends the scrubber with an error, closing the log without one. An empty log causes no busy loop.
func TestDamage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		damaged := scrub.Config{Log: &fake{head: 5000, rot: 4500}, Every: time.Hour}
		if err := run(t.Context(), damaged); !errors.Is(err, event.ErrCorrupt) {
			t.Error(err)
		}
		closed := scrub.Config{Log: &fake{head: 1, ended: log.ErrClosed}, Every: time.Hour}
		if err := run(t.Context(), closed); err != nil {
			t.Error(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Hour)
		defer cancel()
		f := &fake{}
		if err := run(ctx, scrub.Config{Log: f, Every: time.Hour}); err != nil || len(f.parts()) > 11 {
			t.Errorf("%v, %d parts of nothing", err, len(f.parts()))
		}
	})
}

// An open log is scrubbed, and closing it ends the scrubber.
func TestLog(t *testing.T) {
	l, err := log.Open("log", log.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	passes := make(chan struct{}, 100)
	done := make(chan error, 1)
	go func() {
		done <- run(t.Context(), scrub.Config{Log: counted{l, passes}, Every: time.Millisecond})
	}()
	<-passes
	<-passes
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Error(err)
	}
}

type counted struct {
	*log.Log
	passes chan struct{}
}

func (c counted) Scrub(ctx context.Context, pause func(context.Context) error, progress func(done, total event.Offset)) (log.Verified, error) {
	v, err := c.Log.Scrub(ctx, pause, progress)
	select {
	case c.passes <- struct{}{}:
	default:
	}
	return v, err
}
