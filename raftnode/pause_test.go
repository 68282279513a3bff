package raftnode

import (
	"testing"
	"time"
)

func TestPausesAreNoticed(t *testing.T) {
	var p pauses
	now := time.Now()
	for i, step := range []struct {
		after time.Duration
		want  bool
	}{
		{0, false}, {time.Second, false},
		{6 * time.Second, true}, {time.Second, true}, {time.Second, true}, {time.Second, true},
		{time.Second, false},
	} {
		now = now.Add(step.after)
		if got := p.recent(now); got != step.want {
			t.Errorf("step %d: %v", i, got)
		}
	}
}
