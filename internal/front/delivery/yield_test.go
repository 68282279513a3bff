//go:build unix

package delivery

import (
	"os"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// requestsTo returns a function that makes a request arrive through the network poller.
func requestsTo(tb testing.TB, handle func()) (request func()) {
	reader, writer, err := os.Pipe()
	if err != nil {
		tb.Fatal(err)
	}
	var server sync.WaitGroup
	server.Go(func() {
		for {
			if _, err := reader.Read(make([]byte, 1)); err != nil {
				return
			}
			handle()
		}
	})
	tb.Cleanup(func() {
		_ = writer.Close()
		server.Wait()
		_ = reader.Close()
	})
	return func() {
		if _, err := writer.Write([]byte{0}); err != nil {
			tb.Error(err)
		}
	}
}

func TestRequestsOvertakeACrowd(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const people, requestAt, rounds = 1000, 100, 21
	var sent atomic.Int32
	var unfinished sync.WaitGroup
	waited := make(chan int32, 1)
	request := requestsTo(t, func() { waited <- sent.Load() - requestAt })
	line := Crowds(func(int) {
		if sent.Add(1) == requestAt {
			request()
		}
		unfinished.Done()
	})
	var waits []int32
	for range rounds {
		sent.Store(0)
		unfinished.Add(people)
		for person := range people {
			line.Add(person)
		}
		unfinished.Wait()
		waits = append(waits, <-waited)
	}
	for CrowdsWait() {
		time.Sleep(time.Millisecond)
	}
	slices.Sort(waits)
	if waits[rounds/2] > 3*longestCrowdStep {
		t.Errorf("requests waited for %v deliveries", waits)
	}
}

// BenchmarkCrowd delivers to 4,000 goroutines in two lines, and reports how many deliveries pass a request.
func BenchmarkCrowd(b *testing.B) {
	type object struct{ left, right *object }
	var tree func(depth int) *object
	tree = func(depth int) *object {
		if depth == 0 {
			return nil
		}
		return &object{tree(depth - 1), tree(depth - 1)}
	}
	heap := tree(24)
	b.Run("alone", func(b *testing.B) { benchmarkCrowd(b, func() { time.Sleep(time.Millisecond) }) })
	b.Run("collecting", func(b *testing.B) { benchmarkCrowd(b, runtime.GC) })
	runtime.KeepAlive(heap)
}

func benchmarkCrowd(b *testing.B, background func()) {
	var unfinished, others sync.WaitGroup
	var stop atomic.Bool
	var delivered atomic.Int32
	var waits []int32
	const deliveriesPerRequest = 125
	request := requestsTo(b, func() {
		waits = append(waits, delivered.Load()-deliveriesPerRequest*int32(len(waits)+1))
		unfinished.Done()
	})
	others.Go(func() {
		for !stop.Load() {
			background()
		}
	})
	send := func(int) {
		go func() {
			defer unfinished.Done()
			var work atomic.Int32
			for range 20_000 { // about as long as a delivery
				work.Add(1)
			}
			if delivered.Add(1)%deliveriesPerRequest == 0 {
				unfinished.Add(1)
				request()
			}
		}()
	}
	lines := []*Line[int]{Crowds(send), Crowds(send)}
	for b.Loop() {
		for person := range 4000 {
			unfinished.Add(1)
			lines[person%2].Add(person)
		}
		unfinished.Wait()
	}
	stop.Store(true)
	others.Wait()
	slices.Sort(waits)
	b.ReportMetric(float64(waits[len(waits)/2]), "deliveries/request-p50")
	b.ReportMetric(float64(waits[len(waits)*99/100]), "deliveries/request-p99")
}
