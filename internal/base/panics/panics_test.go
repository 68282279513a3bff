package panics

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const usersText = "the merger is on Friday"

func faultyWork() { panic(fmt.Errorf("cannot handle %q", usersText)) }

// contain runs work as a request, and returns the server log and the error.
func contain(work func()) (serverLog string, err error) {
	var out bytes.Buffer
	ctx := NewContext(context.Background(), NewRecorder(slog.New(slog.NewTextHandler(&out, nil))))
	err = From(ctx).Run(Place{Kind: Request}, work)
	return out.String(), err
}

func TestReportsHaveTheStackAndNoText(t *testing.T) {
	for name, work := range map[string]func(){
		"directly": faultyWork,
		"in a WaitGroup": func() {
			var g WaitGroup
			g.Go(faultyWork)
			g.Wait()
		},
		"in a Group, whose other goroutines stop": func() {
			g, ctx := NewGroup(t.Context(), 2)
			g.Go(func() error { <-ctx.Done(); return nil })
			g.Go(func() error { faultyWork(); return nil })
			_ = g.Wait()
		},
		"while reading shared data": func() {
			var mu RWMutex
			mu.RLock()
			defer mu.RUnlock()
			faultyWork()
		},
		"with a cleanup that locks": func() {
			var mu Mutex
			defer func() {
				mu.Lock()
				defer mu.Unlock()
			}()
			faultyWork()
		},
	} {
		serverLog, err := contain(work)
		if !errors.As(err, new(*Panic)) || !strings.Contains(err.Error(), "panics.faultyWork") {
			t.Fatalf("%s: the error is %v", name, err)
		}
		if strings.Contains(serverLog+err.Error(), usersText) || strings.Count(serverLog, "level=ERROR") != 1 ||
			!strings.Contains(serverLog, "panics_test.go:") || !strings.Contains(serverLog, "*errors.errorString") {
			t.Errorf("%s: the error is %v, and the server log %s", name, err, serverLog)
		}
	}
}

func TestRuntimeErrorKeepsItsMessage(t *testing.T) {
	var empty []int
	if serverLog, _ := contain(func() { empty[3]++ }); !strings.Contains(serverLog, "index out of range [3]") {
		t.Errorf("the server log is %s", serverLog)
	}
}

func TestEachRecorderCountsItsOwn(t *testing.T) {
	mine, other := NewRecorder(slog.New(slog.DiscardHandler)), NewRecorder(slog.New(slog.DiscardHandler))
	place := Place{Kind: Feed, Name: "vault"}
	for range 2 {
		_ = mine.Run(place, faultyWork)
	}
	if err := other.Contain(place, func() error { return os.ErrClosed }); !errors.Is(err, os.ErrClosed) {
		t.Errorf("an error became %v", err)
	}
	if mine.Records()[place].Count != 2 || len(other.Records()) != 0 {
		t.Errorf("the records are %v and %v", mine.Records(), other.Records())
	}
}

func TestStackIsLoggedOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		r, place := NewRecorder(slog.New(slog.NewTextHandler(&out, nil))), Place{Kind: Request}
		for range 2 {
			for range 3 {
				_ = r.Run(place, faultyWork)
				_ = r.Run(place, func() { panic("another bug") })
				_ = r.Run(Place{Kind: SIP}, faultyWork)
			}
			time.Sleep(logEvery)
		}
		lines, count := strings.Count(out.String(), LogMessage), r.Records()[place].Count
		if lines != 6 || count != 12 {
			t.Errorf("%d stacks and %d panics of requests, want 6 and 12", lines, count)
		}
	})
}

func TestAbortedHandlerIsNoFault(t *testing.T) {
	var mu Mutex
	before := InProcess()
	defer func() {
		if value := recover(); !isAbort(value) || InProcess() != before || !mu.TryLock() {
			t.Errorf("the panic is %v; it was counted, or has left its lock", value)
		}
	}()
	_, _ = contain(func() {
		mu.Lock()
		defer mu.Unlock()
		panic(http.ErrAbortHandler)
	})
}

// scenarios run in processes of their own, because most of them end it with the given reason.
var scenarios = map[string]struct {
	run    func()
	reason string
}{
	"deferred Unlock": {reason: "a panic while shared data was locked", run: func() {
		var mu Mutex
		_, _ = contain(func() {
			mu.Lock()
			defer mu.Unlock()
			faultyWork()
		})
	}},
	"deferred Unlock of a writer": {reason: "a panic while shared data was locked", run: func() {
		var mu RWMutex
		_, _ = contain(func() {
			mu.Lock()
			defer mu.Unlock()
			faultyWork()
		})
	}},
	"left locked": {reason: leftLocked, run: func() {
		var mu Mutex
		_, _ = contain(func() {
			mu.Lock()
			faultyWork()
		})
		mu.Lock()
	}},
	"left locked by a reader": {reason: leftLocked, run: func() {
		var mu RWMutex
		_, _ = contain(func() {
			mu.RLock()
			faultyWork()
		})
		mu.Lock()
	}},
	"left locked, and needed by its own cleanup": {reason: leftLocked, run: func() {
		var mu Mutex
		_, _ = contain(func() {
			defer mu.Lock()
			mu.Lock()
			faultyWork()
		})
	}},
	"left locked by a reader long ago": {reason: leftLocked, run: func() {
		var mu RWMutex
		_, _ = contain(func() {
			mu.RLock()
			faultyWork()
		})
		time.Sleep(recentPanic * abandonedAfter)
		mu.Lock()
	}},
	"slow reader long after a panic": {run: func() {
		var mu RWMutex
		_, _ = contain(faultyWork)
		time.Sleep(recentPanic * abandonedAfter)
		mu.RLock()
		time.AfterFunc(3*abandonedAfter, mu.RUnlock)
		mu.Lock()
	}},
	"slow writer after a panic": {run: func() {
		var mu RWMutex
		_, _ = contain(faultyWork)
		mu.Lock()
		time.AfterFunc(5*abandonedAfter, mu.Unlock)
		mu.RLock()
	}},
	"slow holder beside the slow cleanup of an aborted handler": {run: func() {
		isUnwinding := make(chan struct{})
		go func() {
			defer time.Sleep(time.Hour)
			defer close(isUnwinding)
			panic(http.ErrAbortHandler)
		}()
		<-isUnwinding
		var mu Mutex
		mu.Lock()
		time.AfterFunc(5*abandonedAfter, mu.Unlock)
		mu.Lock()
	}},
	"slow holder beside a panic": {run: func() {
		var mu Mutex
		mu.LockLong()
		_, _ = contain(faultyWork)
		time.AfterFunc(5*abandonedAfter, mu.Unlock)
		mu.Lock()
	}},
	"slow holder after a panic": {run: func() {
		var mu Mutex
		_, _ = contain(faultyWork)
		mu.Lock()
		time.AfterFunc(5*abandonedAfter, mu.Unlock)
		mu.Lock()
	}},
}

func TestWhatEndsTheProcess(t *testing.T) {
	const variable = "PANICS_TEST_SCENARIO"
	if name := os.Getenv(variable); name != "" {
		abandonedAfter = 10 * time.Millisecond
		scenarios[name].run()
		return
	}
	for name, s := range scenarios {
		child := exec.Command(os.Args[0], "-test.run=^TestWhatEndsTheProcess$", "-test.timeout=1m")
		child.Env = append(os.Environ(), variable+"="+name)
		out, err := child.CombinedOutput()
		hasReport := bytes.Contains(out, []byte("ends after "+s.reason)) && bytes.Contains(out, []byte("faultyWork"))
		if ends := s.reason != ""; (err != nil) != ends || hasReport != ends || bytes.Contains(out, []byte(usersText)) {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
	}
}

func TestVitalParts(t *testing.T) {
	for function, want := range map[string]string{
		"parley/log.(*Log).Read":                               "the log",
		"parley/raftnode/router.(*Router[...]).Submit":         "Raft",
		"parley/projections.(*Runner).Rebuild":                 "a projection",
		"parley/projections/chat/internal/state.FoldSparse":    "a fold",
		"parley/projections/chat/internal/state.(*State).Room": "",
		"parley/projections.(*rows).Scan":                      "",
		"parley/log/event.Decode":                              "",
	} {
		p := Panic{frames: []runtime.Frame{{Function: "parley/webfront/admin.callback"}, {Function: function}}}
		if got := p.vitalPart(); got != want {
			t.Errorf("%s is in %q, want %q", function, got, want)
		}
	}
}

func TestRunAndAFreeMutexAllocateNothing(t *testing.T) {
	r := NewRecorder(slog.New(slog.DiscardHandler))
	var mu Mutex
	allocations := testing.AllocsPerRun(100, func() {
		_ = r.Run(Place{Kind: SIP}, func() {
			mu.Lock()
			defer mu.Unlock()
		})
	})
	if allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
}

func BenchmarkMutex(b *testing.B) {
	for _, c := range []struct {
		name string
		mu   sync.Locker
	}{{"sync", new(sync.Mutex)}, {"panics", new(Mutex)}} {
		shared := map[int]int{}
		change := func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			shared[0]++
		}
		b.Run("uncontended/"+c.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				change()
			}
		})
		b.Run("contended/"+c.name, func(b *testing.B) {
			b.ReportAllocs()
			b.SetParallelism(4)
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					change()
				}
			})
		})
	}
}
