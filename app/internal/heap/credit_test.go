package heap

import (
	"runtime"
	"runtime/debug"
	"sync"
	"testing"
	"time"
)

func TestAssistCreditLeavesTheSettings(t *testing.T) {
	const percent, limit = 123, 20 << 30
	defer debug.SetGCPercent(debug.SetGCPercent(percent))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
	grantAssistCredit(1000, 100)
	if gotPercent, gotLimit := debug.SetGCPercent(percent), debug.SetMemoryLimit(-1); gotPercent != percent ||
		gotLimit != limit {
		t.Errorf("GOGC is %d and GOMEMLIMIT %d, want %d and %d", gotPercent, gotLimit, percent, int64(limit))
	}
}

const restingGoroutines = 4000

type link struct {
	next *link
	_    [5]*link
}

// BenchmarkWakeUpDuringCollection shows whether grantAssistCredit still works with a new release of Go. It reports how
// long resting goroutines need for one allocation each, early in a collection.
func BenchmarkWakeUpDuringCollection(b *testing.B) {
	chains := make([]*link, 1000)
	for i := range 10_000_000 {
		chains[i%len(chains)] = &link{next: chains[i%len(chains)]}
	}
	grantForAll := func() {
		now := readUsage()
		for range restingGoroutines/goroutinesPerGrant + 1 {
			grantAssistCredit(now.live, now.goal-now.live)
		}
	}
	for name, prepare := range map[string]func(){"without credit": func() {}, "with credit": grantForAll} {
		b.Run(name, func(b *testing.B) {
			var waited time.Duration
			for b.Loop() {
				waited += wakeUpDuringCollection(prepare)
			}
			b.ReportMetric(waited.Seconds()*1000/float64(b.N), "ms-awake/op")
		})
	}
	runtime.KeepAlive(chains)
}

func wakeUpDuringCollection(prepare func()) time.Duration {
	const markingBegunAfter = 30 * time.Millisecond
	wake, end := make(chan struct{}), make(chan struct{})
	defer close(end)
	var awake, collection sync.WaitGroup
	defer collection.Wait()
	results := make([]*link, restingGoroutines)
	awake.Add(restingGoroutines)
	for i := range restingGoroutines {
		go func() {
			<-wake
			results[i] = new(link)
			awake.Done()
			<-end
		}()
	}
	runtime.GC() // so that the next one need not sweep first
	collection.Go(runtime.GC)
	time.Sleep(markingBegunAfter)
	prepare()
	began := time.Now()
	close(wake)
	awake.Wait()
	return time.Since(began)
}
