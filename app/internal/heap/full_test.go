package heap

import "testing"

func TestFull(t *testing.T) {
	const limit = 2750 // MiB
	for name, c := range map[string]struct {
		live, stacks, goal float64
		full               bool
	}{
		"a node at its share":        {1500, 340, 1800, false},
		"gaps have used up the rest": {1700, 340, 1710, true},
		"a limit unknown to Go":      {2000, 340, 2500, true},
		"a low GOGC":                 {100, 10, 101, false},
	} {
		if got := isFull(c.live, c.stacks, c.goal, limit); got != c.full {
			t.Errorf("%s: full is %t", name, got)
		}
	}
}
