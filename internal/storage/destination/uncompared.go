package destination

import (
	"context"
	"errors"
)

// Uncompared reports whether this node has used a place before, and has not compared its mark with the log since the
// start. Until then, the node cannot know that it does not run on an old copy of its disk. It does not block.
func (g *Guard) Uncompared(place Place) bool {
	if _, done := g.compared.Load(place.String()); done {
		return false
	}
	return g.hasSeenMark(place)
}

// CompareKnown is CompareAtStart for a place that must have a mark. A rollback is reported, and is no error.
func (g *Guard) CompareKnown(ctx context.Context, place Place) error {
	brief, cancel := context.WithTimeout(ctx, AnswerAtStart)
	defer cancel()
	if err := place.Confirm(brief); err != nil {
		return err
	}
	if err := g.CompareAtStart(ctx, place); err != nil && !errors.As(err, new(*RollbackError)) {
		return err
	}
	g.compared.Store(place.String(), true)
	return nil
}
