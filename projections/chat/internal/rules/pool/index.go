package pool

import (
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

func (d Decider) MarkIndex(c *chatcmd.MarkIndex) (rules.Decision, error) {
	if c.Version == 0 {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot mark the index: it has no version")
	}
	marker := d.Draft("", &event.IndexMarked{Version: c.Version})
	if d.State.Uses(event.Format08) {
		marker.By = event.ConcealedAuthor
	}
	return rules.Decision{Events: []event.Draft{marker}}, nil
}

func (d Decider) CommitIndex(c *chatcmd.CommitIndex) (rules.Decision, error) {
	const what = "cannot record a root of the index: "
	switch {
	case c.Version == 0:
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, what+"it has no version")
	case c.Marker == 0 || c.Marker > d.State.Offset():
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, what+"the audit log has no event %d", c.Marker)
	}
	committed := &event.IndexCommitted{Marker: c.Marker, Root: slices.Clone(c.Root[:]), Version: c.Version}
	return d.One("", committed, rules.Result{})
}
