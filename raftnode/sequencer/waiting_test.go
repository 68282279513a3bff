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

// Clients that read one room after the other would otherwise cause an entry for nearly each read.
func TestPatientCommandsWaitOnlyAfterACrowd(t *testing.T) {
	for _, c := range []struct {
		senders, next string
		waits         bool
	}{{"aab", "read", false}, {"abc", "read", true}, {"abc", "post", false}} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t, 0)
			r.pool.manual = true
			r.cfg.Patient = func(c cmd) bool { return c.text == "read" }
			r.start()
			defer r.stop(t)
			for i, sender := range "a" + c.senders { // the first one has an entry of its own
				r.submit(cmd{id: i + 1, n: 1, text: "read", sender: string(sender)})
				synctest.Wait()
			}
			time.Sleep(gatherFor)
			synctest.Wait()
			r.pool.commitN(2)
			synctest.Wait()
			r.submit(cmd{id: 5, n: 1, text: c.next, sender: "a"})
			synctest.Wait()
			if waits := r.pool.inFlight() == 0; waits != c.waits {
				t.Errorf("a %s after the senders %s waits: %t", c.next, c.senders, waits)
			}
			time.Sleep(gatherFor)
			synctest.Wait()
			r.pool.commitN(1)
			r.want(t, nil, nil, nil, nil, nil)
		})
	}
}
