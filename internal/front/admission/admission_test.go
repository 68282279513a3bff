package admission

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/projections/chat"
)

// machine needs some time for each unit of work, one after the other.
type machine struct {
	*Queue
	mu      sync.Mutex
	each    time.Duration
	free    time.Time     // when all is done
	longest time.Duration // that a post would have waited
}

func newMachine(t *testing.T, each time.Duration) *machine {
	m := &machine{each: each}
	m.Queue = New(func(ctx context.Context) {
		m.mu.Lock()
		free := m.free
		m.mu.Unlock()
		select {
		case <-time.After(time.Until(free)):
		case <-ctx.Done():
		}
	})
	t.Cleanup(func() { time.Sleep(time.Hour) }) // the rounds end by themselves
	return m
}

func (m *machine) do(k Kind, patience time.Duration) error {
	if err := m.Wait(context.Background(), k, 1, patience); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	ahead := max(time.Until(m.free), 0) + m.each*time.Duration(about[k].cost)
	m.free, m.longest = time.Now().Add(ahead), max(m.longest, ahead)
	return nil
}

// valueOf returns the value of a counter or a gauge.
func valueOf(t *testing.T, c prometheus.Collector) float64 {
	r := prometheus.NewRegistry()
	r.MustRegister(c)
	all, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	m := all[0].GetMetric()[0]
	return m.GetCounter().GetValue() + m.GetGauge().GetValue()
}

// A fast machine and a slow one are both kept busy, and on neither does a post wait long.
func TestAdapts(t *testing.T) {
	for _, each := range []time.Duration{100 * time.Microsecond, 2 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			const n = 5000
			m, began := newMachine(t, each), time.Now()
			var work sync.WaitGroup
			for range n {
				work.Go(func() { _ = m.do(Join, Forever) })
			}
			work.Wait()
			if took := m.free.Sub(began); took > n*each*11/10 || m.longest > max(2*target, (2*first+1)*each) {
				t.Errorf("at %v each: all took %v, and a post waited %v", each, took, m.longest)
			}
			if size := time.Duration(m.size) * each; each > time.Millisecond && (size < target/2 || size > target*5/4) {
				t.Errorf("at %v each: a round takes %v", each, size)
			}
		})
	}
}

func TestRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t, 20*time.Millisecond)
		var work sync.WaitGroup
		var pauses [7]atomic.Int64
		var refused atomic.Int64
		for range 1000 {
			work.Go(func() {
				began := time.Now()
				if err := m.do(Read, Briefly); err != nil {
					refused.Add(1)
					pauses[min(chat.AsRefusal(err).RetryAfter, 6)].Add(1)
				}
				if took := time.Since(began); took > Briefly+longest+shortest {
					t.Errorf("a request was held for %v", took)
				}
			})
		}
		time.Sleep(Briefly * 3 / 4)
		if waiting := valueOf(t, m.metrics.waiting[Read]); waiting < 100 {
			t.Errorf("%v wait", waiting)
		}
		if began := time.Now(); m.do(Read, Briefly) == nil || time.Since(began) > 0 {
			t.Error("a request without a chance was not refused at once")
		}
		if err := m.do(Read, Forever); err != nil {
			t.Error(err)
		}
		work.Wait()
		for seconds := range pauses {
			if n := pauses[seconds].Load(); (n > 0) != (seconds >= 1 && seconds <= 5) {
				t.Errorf("%d were asked to wait for %d s", n, seconds)
			}
		}
		if n := valueOf(t, m.metrics.refused[Read]); n != float64(refused.Load()+1) {
			t.Errorf("%v refusals were counted, not %d", n, refused.Load()+1)
		}
	})
}

// Joins pass the handshakes that wait, and neither keeps an import from going on.
func TestOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t, time.Millisecond)
		var work sync.WaitGroup
		var ended [kinds]time.Time
		var mu sync.Mutex
		for _, k := range slices.Concat(slices.Repeat([]Kind{ConnectSIP}, 500), slices.Repeat([]Kind{Join}, 1000), []Kind{Import}) {
			work.Go(func() {
				_ = m.do(k, Forever)
				mu.Lock()
				defer mu.Unlock()
				ended[k] = time.Now()
			})
			synctest.Wait()
		}
		work.Wait()
		if !ended[Import].Before(ended[Join]) || !ended[Join].Before(ended[ConnectSIP]) {
			t.Errorf("they ended at %v", ended)
		}
	})
}

func TestSearching(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(nil)
		var done func()
		for range cap(q.searches) {
			done, _ = q.Searching(t.Context())
		}
		if _, err := q.Searching(t.Context()); err == nil {
			t.Error("one search too many runs")
		}
		time.AfterFunc(time.Second, done)
		if _, err := q.Searching(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

func TestNilQueueAdmitsSearches(t *testing.T) {
	done, err := (*Queue)(nil).Searching(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	done()
}

// A client whose handshake is refused pauses longer each time, so none is refused before its own time is over.
func TestHandshakesAreHeld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t, 10*time.Millisecond)
		var clients sync.WaitGroup
		for range 1500 {
			time.Sleep(15 * time.Millisecond)
			clients.Go(func() {
				if began := time.Now(); m.do(ConnectSIP, Connecting) != nil && time.Since(began) < Connecting {
					t.Errorf("refused after %v", time.Since(began))
				}
			})
		}
		clients.Wait()
		if valueOf(t, m.metrics.refused[ConnectSIP]) == 0 {
			t.Error("none was refused, so the machine was not overloaded")
		}
	})
}

func TestOnlyARushMakesANodeBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t, 0)
		for rooms, want := range map[int]bool{1: false, 50: true} {
			for range 50 {
				time.Sleep(100 * time.Millisecond)
				m.Try(Join, rooms)
			}
			if m.Busy() != want {
				t.Errorf("with %d joins a second, busy is %v", 10*rooms, !want)
			}
		}
	})
}

// A client whose handshake is given up pauses longer each time, so it must get in although joins fill all rounds.
func TestOverdueHandshakesGoFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t, 4*time.Millisecond)
		var work sync.WaitGroup
		for range 20_000 {
			work.Go(func() { _ = m.do(Join, Forever) })
		}
		time.Sleep(time.Second)
		var refused, early atomic.Int64
		for range 300 {
			work.Go(func() {
				began := time.Now()
				if m.do(ConnectSIP, Connecting) != nil {
					refused.Add(1)
				} else if time.Since(began) < Connecting/2 {
					early.Add(1)
				}
			})
		}
		work.Wait()
		if refused.Load() > 0 || early.Load() > 100 {
			t.Errorf("of 300 handshakes, %d were refused, and %d passed the joins early", refused.Load(), early.Load())
		}
	})
}

// Expired handshakes are the oldest, so they would use up the share of those that are only overdue.
func TestExpiredHandshakesAreNotAdmitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(nil)
		q.size, q.left = first, -first // a full round; the test begins the next one itself
		connect := func(ctx context.Context) <-chan error {
			result := make(chan error, 1)
			go func() { result <- q.Wait(ctx, ConnectSIP, 1, Connecting) }()
			return result
		}
		expired := connect(t.Context())
		time.Sleep(Connecting / 2)
		ctx, cancel := context.WithCancel(t.Context())
		cancelled, overdue := connect(ctx), connect(t.Context())
		time.Sleep(Connecting/2 + time.Second)
		cancel()

		q.mu.Lock()
		q.left = 0
		q.mu.Unlock()
		q.next(target, new(sync.WaitGroup))
		if <-expired == nil {
			t.Error("a handshake was admitted after its patience had ended")
		}
		if <-cancelled == nil {
			t.Error("a handshake was admitted after its context had ended")
		}
		if err := <-overdue; err != nil {
			t.Errorf("a handshake that is only overdue: %v", err)
		}
	})
}
