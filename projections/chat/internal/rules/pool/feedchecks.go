package pool

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// RecordFeedCheck writes an event only if a check changes what is known of an archive. Known damage stays until one
// check covers all of it.
func (d Decider) RecordFeedCheck(c *chatcmd.RecordFeedCheck) (rules.Decision, error) {
	f, exists := d.State.Feed(c.Feed)
	if !exists {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound,
			"cannot record the check: there is no feed %q", c.Feed)
	}
	if err := rules.CheckLine("the findings in feed "+c.Feed, c.Found.Findings, maxOptionValue); err != nil {
		return rules.Decision{}, err
	}
	known, damage := f.Damage, c.Found
	isCovered := known.Last <= f.Retired || c.First <= max(known.First, f.Retired+1) && c.Last >= known.Last
	switch {
	case known.Files == 0 || isCovered:
	case damage.Files == 0:
		damage = known
	default:
		damage.First, damage.Last = min(damage.First, known.First), max(damage.Last, known.Last)
		damage.Files, damage.InBucket = max(damage.Files, known.Files), damage.InBucket || known.InBucket
	}
	if damage == known {
		return rules.Decision{}, nil
	}
	return d.One("", &event.FeedChecked{Feed: c.Feed, Damage: damage}, rules.Result{})
}
