package wait

import "time"

// LongestYield is how long a Yielder may keep an event waiting.
const LongestYield = 15 * time.Second

const (
	// RestWhileBusy is the length of a pause while people wait for the node, as a multiple of the work before it.
	RestWhileBusy = 8
	// leastGain is how many events overdue work must get through for each new one before it may pause.
	leastGain = 2

	shortestTurn  = 200 * time.Microsecond // of work between two pauses
	sightingEvery = 100 * time.Millisecond
)

// Yielder is the rule by which work that follows the audit log lets people go first. The work pauses until an event has
// waited for LongestYield. It is then overdue, and pauses only while it gets through the log twice as fast as the log
// grows. So pauses never let a longer backlog grow, and a rebuild of years still yields.
//
// It is for one goroutine. Call Resume before the work begins.
type Yielder struct {
	resumed   time.Time
	sightings []sighting // of events that are not done, the oldest first; only that one can be overdue

	overdue            bool
	doneThen, headThen uint64 // when the work became overdue
}

// sighting says since when the events up to head have been waiting.
type sighting struct {
	since time.Time
	head  uint64
}

// Resume is called after each pause or wait, which must not count as work.
func (y *Yielder) Resume() { y.resumed = time.Now() }

// CaughtUp forgets the waiting events, for work that leaves them for later on purpose.
func (y *Yielder) CaughtUp() { y.sightings, y.overdue = y.sightings[:0], false }

// Overdue reports whether an event had waited for LongestYield at the last call of Pause.
func (y *Yielder) Overdue() bool { return y.overdue }

// Pause returns how long to pause now. The work has finished the events up to done, and the log ends at head. rest is
// the length of the pause as a multiple of the work before it: 0 if nobody needs the processors.
func (y *Yielder) Pause(done, head uint64, rest int) time.Duration {
	now := time.Now()
	allowed := y.allowance(now, done, head)
	worked := now.Sub(y.resumed)
	if worked < shortestTurn {
		return 0
	}
	y.resumed = now
	pause := time.Duration(rest) * worked
	if BackgroundWorkIsHeld() {
		pause = max(pause, heldPause)
	}
	return min(pause, longestPause, allowed)
}

// allowance returns the longest pause that the backlog allows.
func (y *Yielder) allowance(now time.Time, done, head uint64) time.Duration {
	y.noteBacklog(now, done, head)
	left := LongestYield
	if len(y.sightings) > 0 {
		left -= now.Sub(y.sightings[0].since)
	}
	if !y.overdue {
		y.doneThen, y.headThen = done, head
	}
	y.overdue = left <= 0
	if y.overdue && done+leastGain*y.headThen > y.doneThen+leastGain*head {
		return longestPause
	}
	return max(left, 0)
}

func (y *Yielder) noteBacklog(now time.Time, done, head uint64) {
	// Events that are new since the last call may have come right after it. So they go to the sighting of that call.
	last := len(y.sightings) - 1
	if last >= 0 {
		y.sightings[last].head = head
	}
	if last < 0 || now.Sub(y.sightings[last].since) >= sightingEvery {
		y.sightings = append(y.sightings, sighting{since: now, head: head})
	}
	for len(y.sightings) > 1 && now.Sub(y.sightings[1].since) >= LongestYield {
		y.sightings = y.sightings[1:]
	}
	for len(y.sightings) > 0 && y.sightings[0].head <= done {
		y.sightings = y.sightings[1:]
	}
}
