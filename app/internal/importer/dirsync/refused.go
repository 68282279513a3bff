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

// DisableLeavers plans a sync that only disables leavers and records changes of passwords, which must not wait until
// somebody has repaired the directory. Accounts whose disabling needs a confirmation stay enabled. Call it at most
// once.
//
// Group memberships stay unchanged, because only a successful trial shows which removals need a confirmation.
func (e *RefusedError) DisableLeavers() (*Plan, error) {
	c := e.comparison
	e.comparison = nil // it is large, and the error outlives it

	// c.Steps must keep the refused step: a plan without steps asks no questions.
	c.after, c.oversized = c.before.Clone(), nil
	h := c.finishPlan().holdChangesInQuestion()
	c.holdAllButLeavers()
	h.floor = disableOnly
	part, err := h.plan()
	if err != nil {
		return nil, fmt.Errorf("%w; leavers cannot be disabled either: %w", e.cause, err)
	}
	if part.Failure == "" {
		part.Failure = e.Error()
	} else {
		part.Failure = fmt.Sprintf("%v. Besides, %s", e, part.Failure)
	}
	part.Report.Confirm = "" // confirming would not help: the pool would still refuse the step
	part.WaitingLeavers = part.Report.Disabled
	if done := part.Report.Meanwhile; done != nil {
		part.WaitingLeavers = max(0, part.Report.Disabled-done.Disabled)
	}
	return part, nil
}

func (c *comparison) holdAllButLeavers() {
	for _, it := range c.all() {
		if it.turnsOff() {
			continue
		}
		planned := it.now.Origin
		c.holdEntirely(it)
		if it.kind == bulk.KindGroup && it.entry != nil { // for touchGroupsOfFiltered
			it.now.Origin.Changed = planned.Changed
		}
	}
}
