package projections

import (
	"testing"
	"time"
)

type onlySink struct{ Sink }

func (onlySink) Alone() bool { return true }

func TestWaitingForARunEndsItsPauses(t *testing.T) {
	r := &Runner{sink: onlySink{}}
	hurried := false
	r.applying.Lock()
	go func() { // a run that yields
		defer r.applying.Unlock()
		r.urgency.Pause(nil, time.Minute)
		hurried = r.urgency.Raised()
	}()
	r.Alone()
	if !hurried || r.urgency.Raised() {
		t.Errorf("the run was hurried: %t; later runs are: %t", hurried, r.urgency.Raised())
	}
}
