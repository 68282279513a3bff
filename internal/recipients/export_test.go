package recipients

import (
	"context"

	"parley/projections/chat"
)

// FindFrom is Find by a replay of all events after a state, which Find chooses only in a long log.
func (f Finder) FindFrom(ctx context.Context, base *chat.State, q Query) (Received, error) {
	run := newReplay([]Query{q})
	if err := run.runFrom(ctx, f.Log, base); err != nil {
		return nil, err
	}
	return f.addReads(ctx, run.trackers[0])
}

var CloseSmallestGaps = closeSmallestGaps
