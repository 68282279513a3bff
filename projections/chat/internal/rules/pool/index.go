package pool

import (
	"crypto/sha256"
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// MarkIndex makes every node compute the root of the verifiable index. The marker is the last event of the decision.
type MarkIndex struct {
	Version uint64 `wire:"1"`
}

func (d Decider) MarkIndex(c *MarkIndex) (rules.Decision, error) {
	if c.Version == 0 {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot mark the index: it has no version")
	}
	return d.One("", &event.IndexMarked{Version: c.Version}, rules.Result{})
}

// CommitIndex records the root that Origin.Node has computed at a marker. The rules cannot check the root, because the
// index is not in the room state. Every node checks it when it reads the event.
type CommitIndex struct {
	Marker  event.Offset      `wire:"1"`
	Root    [sha256.Size]byte `wire:"2"`
	Version uint64            `wire:"3"`
}

func (d Decider) CommitIndex(c *CommitIndex) (rules.Decision, error) {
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
