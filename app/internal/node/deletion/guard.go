// Package deletion has the one guard for all that a pool deletes by itself: expired messages, unused files and old
// backups.
//
// Two things hold deletion back. A pause is in the audit log, and lasts until `parley pool resume`. An objection is a
// condition of this node, such as a setting on which the nodes disagree, and ends with that condition.
package deletion

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/ops"
)

// Guard says whether the pool may delete something by itself.
type Guard struct {
	// Current reports whether State has all that was committed when the node started.
	Current func() bool
	State   func() *chat.State
	// Objections return why nothing may be deleted now, in one line with the next step. One that cannot tell yet
	// returns an ops.Unchecked, which holds deletion back without a warning. They are called often, and must not block.
	Objections []func() error
}

// Check returns nil if the pool may delete by itself now. Otherwise it says why not, and what to do. The error is an
// ops.Unchecked if the only reason is that something is not known yet.
func (g *Guard) Check() error {
	if !g.Current() {
		return ops.Unchecked("the node has not caught up with the pool yet")
	}
	reasons, unknown := g.objections()
	if pauses := g.State().DeletionPauses(); len(pauses) > 0 {
		reasons = append([]string{describeAll(pauses)}, reasons...)
	}
	if len(reasons) == 0 {
		return unknown
	}
	return fmt.Errorf("automatic deletion is paused: %s", strings.Join(reasons, ". Also: "))
}

// objections returns the texts of the objections, and the first one that cannot tell yet.
func (g *Guard) objections() (reasons []string, unknown error) {
	for _, object := range g.Objections {
		switch err := object(); {
		case err == nil:
		case !errors.As(err, new(ops.Unchecked)):
			reasons = append(reasons, err.Error())
		case unknown == nil:
			unknown = err
		}
	}
	return reasons, unknown
}

func describeAll(pauses []chat.DeletionPause) string {
	var causes []string
	for _, p := range pauses {
		causes = append(causes, Describe(p))
	}
	return strings.Join(causes, "; ") + ". Then run `parley pool resume`, which first shows what is due"
}

// Describe says what has caused a pause, and what to check before it is ended.
func Describe(p chat.DeletionPause) string {
	const repeat = "repeat the legal holds and other changes that were lost"
	what, check := string(p.Cause), "find the cause"
	switch p.Cause {
	case event.PausedByRestore:
		what, check = "the pool was restored from a backup", repeat
	case event.PausedByRecovery:
		what, check = "the pool was recovered after the loss of disks", repeat
	case event.PausedByRollback:
		what, check = "the pool was found on an old copy of its data", repeat
	case event.PausedByClock:
		what, check = "the clock has leapt", "check the clocks of all nodes"
	}
	when := time.Unix(0, int64(p.Since)).UTC().Format(time.RFC3339)
	if p.Detail != "" {
		when += ": " + p.Detail
	}
	return fmt.Sprintf("%s (%s), so %s", what, when, check)
}
