package dirsync

import (
	"fmt"

	"parley/projections/chat/directory/bulk"
)

// RefusedError says that the pool would refuse a step of a sync, for example because the step exceeds a limit.
type RefusedError struct {
	cause      error
	comparison *comparison
}

func (e *RefusedError) Error() string { return e.cause.Error() }
func (e *RefusedError) Unwrap() error { return e.cause }

// DisableLeavers plans a sync that only disables accounts, so that leavers do not keep their access until somebody
// has repaired the directory. Accounts whose disabling needs a confirmation stay enabled. The plan's Failure is the
// text of the error. Call it at most once.
//
// Nobody leaves a group: without a trial of the whole sync, nothing shows which of those changes need a confirmation.
func (e *RefusedError) DisableLeavers() (*Plan, error) {
	c := e.comparison
	e.comparison = nil // it is large, and the error outlives it
	c.after, c.oversized = c.before.Clone(), nil
	h := c.finishPlan().holdChangesInQuestion()
	for _, it := range c.all() {
		if it.kind == bulk.KindUser {
			c.distrust(it, true)
		} else {
			c.holdEntirely(it)
		}
	}
	h.floor = disableOnly
	part, err := h.plan()
	if err != nil {
		return nil, fmt.Errorf("%w; leavers cannot be disabled either: %w", e.cause, err)
	}
	part.Failure = e.Error()
	part.Report.Confirm = "" // no confirmation makes the pool take the step
	return part, nil
}
