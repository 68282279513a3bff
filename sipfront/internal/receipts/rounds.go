package receipts

import (
	"slices"
	"time"

	"parley/log/event"
)

// Every post of the pool waits while a command is decided and applied, and the receipts of a full node take about a
// second. So a periodic flush is a round of steps, each of which begins after the one before is committed.
const (
	receiptsPerStep  = 200 // a step takes further rooms until it has this many receipts
	mostSteps        = 50  // the steps are longer if a round would otherwise have more
	longestStepPause = 50 * time.Millisecond
	// After this time the rest is submitted at once, because a receipt that is a minute late does not count.
	longestRound = 10 * time.Second
)

// round says whose receipts are still to be submitted. The receipts stay in the Recorder, where FlushUser finds them.
// A room is never divided, because an event for all who are present needs no names.
type round struct {
	users    map[event.RoomID][]event.Principal
	stepSize int
}

// FlushIfDue begins to submit all receipts, for a periodic caller. A node with many devices always has receipts, and
// each flush costs every node a commit. So the pause between two flushes grows with the devices.
func (r *Recorder) FlushIfDue(devices int) {
	const pausePerDevice, longestPause = 10 * time.Millisecond, 10 * time.Second
	if r.roundIsOverdue() {
		r.Flush()
	} else if r.beginRound(min(time.Duration(devices)*pausePerDevice, longestPause)) {
		r.submitStep()
	}
}

func (r *Recorder) roundIsOverdue() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.round.users) > 0 && time.Since(r.flushed) >= longestRound
}

func (r *Recorder) beginRound(pause time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.round.users) > 0 || time.Since(r.flushed) < pause {
		return false
	}
	users, count := map[event.RoomID][]event.Principal{}, 0
	for user, entries := range r.waiting {
		for i := range entries {
			users[entries[i].room] = append(users[entries[i].room], user)
		}
		count += len(entries)
	}
	r.round, r.flushed = round{users, max(receiptsPerStep, count/mostSteps+1)}, time.Now()
	return true
}

func (r *Recorder) submitStep() {
	r.submitting.Lock()
	defer r.submitting.Unlock()
	began := time.Now()
	entries, more := r.takeStep()
	r.submit(entries, func() {
		if more { // the nodes apply the step during the pause
			time.AfterFunc(min(time.Since(began), longestStepPause), r.submitStep)
		}
	})
}

// takeStep removes the receipts of the next step. If more steps follow, there is at least one receipt.
func (r *Recorder) takeStep() (taken []entry, more bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for room, users := range r.round.users {
		if len(taken) >= r.round.stepSize {
			return taken, true
		}
		delete(r.round.users, room)
		for _, user := range users {
			entries := r.waiting[user]
			i := slices.IndexFunc(entries, func(e entry) bool { return e.room == room })
			if i < 0 {
				continue
			}
			taken = append(taken, entries[i])
			if len(entries) == 1 {
				delete(r.waiting, user)
			} else {
				r.waiting[user] = slices.Delete(entries, i, i+1)
			}
		}
	}
	return taken, false
}
