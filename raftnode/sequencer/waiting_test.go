package sequencer

import (
	"testing"
	"testing/synctest"
	"time"
)

// The times are those of synctest's clock.
func TestPatientCommandsShareAnEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 0)
		r.pool.manual = true
		r.cfg.Patient = func(c cmd) bool { return c.text == "join" }
		r.start()
		defer r.stop(t)
		id := 0
		submit := func(text string, wantEntries int) {
			t.Helper()
			id++
			r.submit(cmd{id: id, n: 1, text: text})
			synctest.Wait()
			if got := r.pool.inFlight(); got != wantEntries {
				t.Fatalf("after command %d there are %d entries, want %d", id, got, wantEntries)
			}
		}
		submit("join", 1) // in an idle pool nothing waits
		submit("join", 1)
		submit("join", 1)
		submit("post", 2) // it takes the two joins along
		submit("join", 2)
		time.Sleep(gatherFor + time.Millisecond)
		submit("join", 3) // the one before has gone by itself
		time.Sleep(gatherFor)
		synctest.Wait()
		r.pool.commitN(MaxInFlight)
		r.want(t, nil, nil, nil, nil, nil, nil)
	})
}
