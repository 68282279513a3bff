package pool

import (
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// ChangeFeedHold records a step by which legal holds reach the bucket of a feed, also of a paused or removed one.
type ChangeFeedHold struct {
	Change event.FeedHoldChanged `wire:"1"`
	// After is the feed's last step that the caller knows. So two nodes never work from the same one.
	After event.Offset `wire:"2"`
	// HoldEpoch is that of the legal holds by which the caller has decided to release objects.
	HoldEpoch event.Offset `wire:"3"`
}

func (d Decider) ChangeFeedHold(c *ChangeFeedHold) (rules.Decision, error) {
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
