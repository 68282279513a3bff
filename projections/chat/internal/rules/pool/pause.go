package pool

import (
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

func (d Decider) PauseDeletion(c *chatcmd.PauseDeletion) (rules.Decision, error) {
	if c.Cause == "" {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "internal error: the pause has no cause")
	}
	if slices.ContainsFunc(d.State.DeletionPauses(), func(p state.DeletionPause) bool { return p.Cause == c.Cause }) {
		return rules.Decision{}, nil
	}
	paused := &event.DeletionPaused{Cause: c.Cause, Detail: oneLine(c.Detail, rules.MaxDescriptionBytes)}
	return d.One("", paused, rules.Result{})
}

func (d Decider) ResumePool(c *chatcmd.ResumePool) (rules.Decision, error) {
	resumed := &event.PoolResumed{Opened: d.State.Closed()}
	if !c.KeepPaused {
		for _, p := range d.State.DeletionPauses() {
			if p.Offset > c.Seen {
				return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
					"nothing was changed: automatic deletion was paused again meanwhile (%s); "+
						"look at `parley pool resume --what-if`, and repeat the command", p.Cause)
			}
			resumed.Ended = append(resumed.Ended, p.Cause)
		}
	}
	if d.State.StandsStill(c.Clock) {
		resumed.Clock = c.Clock
	}
	if !resumed.Opened && len(resumed.Ended) == 0 && resumed.Clock == 0 {
		return rules.Decision{}, nil
	}
	return d.One("", resumed, rules.Result{})
}
