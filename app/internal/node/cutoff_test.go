package node

import (
	"testing"
	"time"

	"parley/app/internal/config"
)

// A slow election refuses new requests, but sends no browser away.
func TestCutOff(t *testing.T) {
	n := &Node{cfg: config.Default()}
	if !n.backend().Available() || n.cutOff() {
		t.Error("a node with a leader does not serve")
	}
	for since, want := range map[time.Duration]bool{4 * time.Second: false, time.Minute: true} {
		n.noLeaderFrom.Store(time.Now().Add(-since).UnixNano())
		if n.backend().Available() || n.cutOff() != want {
			t.Errorf("without a leader for %v: available %v, cut off %v", since, n.backend().Available(), n.cutOff())
		}
	}
}
