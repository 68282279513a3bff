package rules

import "parley/projections/chat/internal/refusal"

// CheckNotPaused refuses a step of automatic deletion while the log has a pause. what follows "cannot".
func (d *Decider) CheckNotPaused(what string) error {
	pauses := d.State.DeletionPauses()
	if len(pauses) == 0 {
		return nil
	}
	return refusal.Refuse(refusal.CodeConflict,
		"cannot %s: automatic deletion is paused (%s); `parley pool resume --what-if` says why, and what is due",
		what, pauses[0].Cause)
}
