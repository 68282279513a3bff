package pool

import (
	"hash/fnv"

	"parley/log/event"
	"parley/projections/chat/internal/rules"
)

// RecordRollback begins a new timeline, because a destination knows events that the log lacks. It changes nothing if
// the pool has left that timeline already, so every node that notices the rollback may give it.
type RecordRollback struct {
	Timeline uint64 `wire:"1"` // that must end
	Above    uint64 `wire:"2"` // the highest timeline that the destination knows
	Evidence string `wire:"3"` // for people
}

func (d Decider) RecordRollback(c *RecordRollback) (rules.Decision, error) {
	if c.Timeline != d.State.Timeline() {
		return rules.Decision{}, nil
	}
	evidence := oneLine(c.Evidence, rules.MaxDescriptionBytes)
	recovered := &event.PoolRecovered{After: d.State.At(), Reason: evidence, RolledBack: true,
		IDFloor: d.nextIDFloor(), Timeline: d.nextTimeline(c.Above)}
	paused := &event.DeletionPaused{Cause: event.PausedByRollback, Detail: evidence}
	return rules.Decision{Events: []event.Draft{d.Draft("", recovered), d.Draft("", paused)}}, nil
}

func (d Decider) nextIDFloor() uint64 { return max(event.IDFloorAt(d.LogTime()), d.State.IDFloor()+1) }

// nextTimeline returns the number of a new timeline, above the present one and above another.
func (d Decider) nextTimeline(above uint64) uint64 {
	random := fnv.New64a()
	_, _ = random.Write([]byte(d.Env.NewID())) // a hash returns no errors
	return event.NextTimeline(max(above, d.State.Timeline()), d.Env.At, random.Sum64())
}
