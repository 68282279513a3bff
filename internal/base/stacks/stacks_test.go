package stacks

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func TestSeparateWaitsAndAllocatesNothing(t *testing.T) {
	const runs = 1000
	calls := 0
	if n := testing.AllocsPerRun(runs, Separate(func() { calls++ })); n != 0 || calls != runs+1 {
		t.Errorf("%d calls with %v allocations each", calls, n)
	}
}

func failingWork() { panic("a bug") }

func TestPanicReachesTheCaller(t *testing.T) {
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, "failingWork") {
			t.Errorf("the panic is %q", got)
		}
	}()
	Separate(failingWork)()
}

func TestAbortedHandlerStaysRecognisable(t *testing.T) {
	defer func() {
		if err, _ := recover().(error); !errors.Is(err, http.ErrAbortHandler) {
			t.Errorf("the panic is %v", err)
		}
	}()
	Separate(func() { panic(http.ErrAbortHandler) })()
}
