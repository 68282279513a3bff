package pool

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
)

func (d Decider) RecordRollback(c *chatcmd.RecordRollback) (rules.Decision, error) {
	if c.Timeline != d.State.Timeline() {
		return rules.Decision{}, nil
	}
	evidence := oneLine(c.Evidence, rules.MaxDescriptionBytes)
	recovered := &event.PoolRecovered{After: d.State.At(), Reason: evidence, RolledBack: true,
		IDFloor: d.State.NextIDFloor(cmp.Or(c.Now, d.Env.At)), Timeline: d.nextTimeline(c.Above)}
	advice := fmt.Sprintf("; the backup of timeline %d may have later events than this disk, so compare "+
		"`parley backup verify --timeline %[1]d BACKUP`, and consider a restore with that option", c.Timeline)
	paused := &event.DeletionPaused{Cause: event.PausedByRollback, Detail: evidence + advice}
	return rules.Decision{Events: []event.Draft{d.Draft("", recovered), d.Draft("", paused)}}, nil
}

// recoveryIDFloor returns the floor of a recovery. ordered is the floor by the clock of `pool recover`, or 0.
func (d Decider) recoveryIDFloor(ordered uint64) uint64 {
	now := d.Env.At
	if ordered != 0 && ordered < event.IDFloorAt(now-event.Time(time.Hour)) { // the log may be ahead of the clocks
		now = event.Time(float64(ordered) / float64(event.IDFloorAt(event.Time(time.Second))) * float64(time.Second))
	}
	return max(ordered, d.State.NextIDFloor(now))
}

// nextTimeline returns the number of a new timeline, above the present one and above another.
func (d Decider) nextTimeline(above uint64) uint64 {
	random := fnv.New64a()
	_, _ = random.Write([]byte(d.Env.NewID())) // a hash returns no errors
	return event.NextTimeline(max(above, d.State.Timeline()), d.Env.At, random.Sum64())
}

// precautionaryIDFloor returns the floor for a node that cannot rule out a rollback, or 0 if the floor stays.
func (d Decider) precautionaryIDFloor(now event.Time) uint64 {
	// After a wrong clock each floor is a long step. A node that keeps restarting must leave ids for restores.
	const highest = 900_000_000_000_000
	last, next := d.State.IDFloor(), d.State.NextIDFloor(now)
	justRaised := event.IDFloorAt(now) <= last && last <= event.IDFloorAt(now+event.Time(time.Minute))
	if justRaised || next > highest {
		return 0
	}
	return next
}
