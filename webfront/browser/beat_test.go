package browser

import (
	"testing"
	"time"
)

func TestHeartbeatsAreSentTogetherAndNeverLate(t *testing.T) {
	moments := map[time.Time]bool{}
	for millisecond := range int64(1000) {
		now := time.UnixMilli(millisecond)
		silence := untilBeat(heartbeat, now)
		if silence > heartbeat || silence < heartbeat*99/100 {
			t.Fatalf("a silence of %v", silence)
		}
		moments[now.Add(silence)] = true
	}
	if len(moments) > 10 {
		t.Errorf("heartbeats are sent at %d moments of a second", len(moments))
	}
}
