package heap

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func TestFull(t *testing.T) {
	for name, c := range map[string]struct {
		live, stacks, goal, resident, memory float64 // MiB
		full                                 bool
	}{
		"a node at its share":        {1500, 340, 1800, 2700, 2750, false},
		"gaps have used up the rest": {1700, 340, 1710, 2700, 2750, true},
		"a limit unknown to Go":      {2000, 340, 2500, 2700, 2750, true},
		"a low GOMEMLIMIT":           {1700, 340, 1700, 2700, 4000, false},
		"an unknown memory":          {1700, 340, 1700, 2700, 0, false},
	} {
		if got := isFull(c.live, c.stacks, c.goal, c.resident, c.memory); got != c.full {
			t.Errorf("%s: full is %t", name, got)
		}
	}
}

func TestALowSoftLimitRefusesNobody(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(1))
	runtime.GC()
	if Full() {
		t.Error("the memory counts as full")
	}
}
