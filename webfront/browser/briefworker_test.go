package browser

import "testing"

func TestBriefWorkerAllocatesNothing(t *testing.T) {
	calls := 0
	worker := newBriefWorker(func() { calls++ })
	const runs = 1000
	if allocations := testing.AllocsPerRun(runs, worker.run); allocations != 0 || calls != runs+1 {
		t.Errorf("%v allocations for a run, and %d calls; want 0 and %d", allocations, calls, runs+1)
	}
}

func TestBriefWorkerPassesAPanicOn(t *testing.T) {
	defer func() {
		if reason := recover(); reason != "broken" {
			t.Errorf("the caller recovered %v", reason)
		}
	}()
	newBriefWorker(func() { panic("broken") }).run()
}
