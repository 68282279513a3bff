package raftnode

import (
	"fmt"
	"sync/atomic"
	"time"
)

// watch runs one synced write. It calls fatal if the write fails or takes longer than the deadline. A write that
// hangs cannot be cancelled, so the process has to end. If the process itself was paused, the deadline may have
// passed when it continues, so the write gets another tenth of the deadline. While the process runs late, the write may
// only be waiting for a processor, and gets up to lateFactor times the deadline.
func (u *inUse) watch(what string, deadline time.Duration, fatal func(error), write func() error) error {
	done := make(chan struct{})
	defer close(done)
	t := time.AfterFunc(deadline, func() {
		for waited := deadline; ; waited += deadline / 10 {
			select {
			case <-done:
				return
			case <-time.After(deadline / 10):
			}
			if !u.runsLate() || waited >= lateFactor*deadline {
				fatal(fmt.Errorf("the disk hangs: it did not %s within %v", what, waited))
				return
			}
		}
	})
	defer t.Stop()
	err := write()
	if err != nil {
		fatal(fmt.Errorf("%s: %w", what, err))
	}
	return err
}

// inUse counts the running disk calls of the node, and watches its writes. A nil inUse counts nothing.
type inUse struct {
	calls    atomic.Int64
	lateness *lateness
}

func (u *inUse) runsLate() bool { return u != nil && u.lateness != nil && u.lateness.severe() }

func (u *inUse) begin() (end func()) {
	if u == nil {
		return func() {}
	}
	u.calls.Add(1)
	return func() { u.calls.Add(-1) }
}
