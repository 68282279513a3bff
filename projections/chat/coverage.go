package chat

import (
	"parley/log/event"
	"parley/projections/chat/internal/coverage"
)

// CompareCoverage returns the losses between two states. It looks at every room and account, so it is for imports and
// directory syncs; Decide judges single commands. Holds and feeds have their names only if named is true.
func CompareCoverage(before, after *State, now event.Time, named bool) []CoverageLoss {
	return coverage.CompareCoverage(&before.state, &after.state, now, named)
}
