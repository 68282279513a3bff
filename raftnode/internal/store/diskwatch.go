package store

import (
	"fmt"
	"sync/atomic"
	"time"
)

// Watch runs one synced write. It calls fatal if the write fails or takes longer than the deadline. A write that
// hangs cannot be cancelled, so the process has to end. If the process itself was paused, the deadline may have
// passed when it continues, so the write gets another tenth of the deadline. While the process runs late, the write may
// only be waiting for a processor, and gets up to LateFactor times the deadline.
func (u *DiskWatch) Watch(what string, deadline time.Duration, fatal func(error), write func() error) error {
	done := make(chan struct{})
	defer close(done)
	t := time.AfterFunc(deadline, func() {
		for waited := deadline; ; waited += deadline / 10 {
			select {
			case <-done:
				return
			case <-time.After(deadline / 10):
			}
			if !u.runsLate() || waited >= LateFactor*deadline {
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

// DiskWatch counts the running disk calls of the node, and watches its writes. A nil DiskWatch counts nothing.
type DiskWatch struct {
	Calls      atomic.Int64
	Overloaded func() bool // whether the process lacks processor time; nil: it never does
}

func (u *DiskWatch) runsLate() bool { return u != nil && u.Overloaded != nil && u.Overloaded() }

// Begin counts a disk call until end is called.
func (u *DiskWatch) Begin() (end func()) {
	if u == nil {
		return func() {}
	}
	u.Calls.Add(1)
	return func() { u.Calls.Add(-1) }
}

// LateFactor is how many times as long a severely late node waits before it takes itself or its disk for hung.
const LateFactor = 10
