package pool

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

func (d Decider) ChangeFeedHold(c *chatcmd.ChangeFeedHold) (rules.Decision, error) {
	change := c.Change
	what := "change the legal holds in the bucket of feed " + change.Feed
	f, exists := d.State.Feed(change.Feed)
	switch {
	case !exists:
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot %s: there is no such feed", what)
	case c.After != f.HoldStep:
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot %s: they were changed by event %d meanwhile", what, f.HoldStep)
	case change.Step != event.FeedHoldReleasing:
	case c.HoldEpoch != d.State.Holds().Epoch():
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot %s: a legal hold was changed meanwhile", what)
	default:
		if err := d.CheckNotPaused(what); err != nil {
			return rules.Decision{}, err
		}
	}
	return d.One("", &change, rules.Result{})
}
