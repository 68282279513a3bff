package store

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Raft's library panics if it cannot store a term or read an entry. Its goroutine ends instead, and the process in order.
func TestDamageEndsRaft(t *testing.T) {
	r := newRig(t, vfs.NewMem(), time.Minute)
	r.Stable.Running = func() bool { return true }
	must(t, r.Stable.Close())
	ended, returned := make(chan struct{}), false
	go func() {
		defer close(ended)
		_ = r.Stable.SetUint64([]byte(TermKey), 2)
		returned = true
	}()
	if <-ended; returned || r.fatals.first() == nil {
		t.Errorf("the error was returned: %v; fatal: %v", returned, r.fatals.first())
	}
}
