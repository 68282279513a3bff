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
	"testing"
	"time"
)

const usersText = "the merger is on Friday"

func faultyWork() { panic(fmt.Errorf("cannot handle %q", usersText)) }

// contain runs work as a request, and returns the server log and the error.
func contain(work func()) (serverLog string, err error) {
	var out bytes.Buffer
	ctx := NewContext(context.Background(), NewRecorder(slog.New(slog.NewTextHandler(&out, nil))))
	err = InRequest(ctx, func() error {
		work()
		return nil
	})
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
		_ = mine.Contain(place, func() error { faultyWork(); return nil })
	}
	if err := other.Contain(place, func() error { return os.ErrClosed }); !errors.Is(err, os.ErrClosed) {
		t.Errorf("an error became %v", err)
	}
	if mine.Records()[place].Count != 2 || len(other.Records()) != 0 {
		t.Errorf("the records are %v and %v", mine.Records(), other.Records())
	}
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

func TestNothingIsAllocatedWithoutAPanic(t *testing.T) {
	r := NewRecorder(slog.New(slog.DiscardHandler))
	var mu Mutex
	allocations := testing.AllocsPerRun(100, func() {
		_ = r.Contain(Place{Kind: SIP}, func() error {
			mu.Lock()
			defer mu.Unlock()
			return nil
		})
	})
	if allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
}
