package proof

// This file finds out who erased the messages of a case, and when.

import (
	"cmp"
	"slices"

	"parley/compliance/proof/internal/page"
	"parley/internal/export/verdict"
	"parley/log/event"
)

// countErasure notes the cause of a selected message's erasure for the verdict.
func (c *comparison) countErasure(e *event.Head) {
	if _, ok := event.MessageOf(&e.Envelope); ok && c.proof.Case != nil && c.show == nil {
		c.addErasure(c.erasureOf(e), e)
	}
}

func (c *comparison) addErasure(erasure verdict.Erasure, message *event.Head) {
	m, _ := event.MessageOf(&message.Envelope)
	erasure = c.orders.Explain(erasure, message.Offset, m.By)
	c.report.Said.erasures.Add(erasure, message.Room, c.scene.Room(message.Room), m.At)
}

// countCulledErasure notes a listed or withheld message if it was erased. Otherwise a wipe would pass for "no hit".
func (c *comparison) countCulledErasure(e *event.Head) {
	erasure, isErased := verdict.Erasure{}, false
	if c.vouched != nil {
		erasure, isErased = verdict.ErasureIn(c.vouched.Erasures, e.Room, e.Offset)
	} else if erasure = c.erasureOf(e); erasure.At != 0 {
		isErased = c.removedBefore(e, event.Offset(c.proof.Size)+1)
		if !isErased { // only sealed purges cover it, so a legal hold may still keep it
			c.report.Said.culledMaybeErased++
			c.report.Said.erasures.AddPossible(erasure)
		}
	}
	if isErased {
		c.report.Said.culledErased++
		c.addErasure(erasure, e)
	}
}

// vouchedRemover returns what the conversations need of the removal that a selection names for a message, or nil.
func (c *comparison) vouchedRemover(e *event.Head) *event.Head {
	if c.vouched == nil || c.proof.Case.Page != page.Format5 {
		return nil
	}
	erasure, ok := verdict.ErasureIn(c.vouched.Erasures, e.Room, e.Offset)
	if _, isMessage := event.MessageOf(&e.Envelope); !ok || !isMessage {
		return nil
	}
	return &event.Head{Envelope: event.Envelope{At: erasure.At, Meta: event.Meta{By: erasure.By},
		Event: &event.MessagesPurged{Days: erasure.RetentionDays}}}
}

// erasureOf returns what the proof shows about the erasure of a message.
func (c *comparison) erasureOf(e *event.Head) verdict.Erasure {
	if c.vouched != nil {
		// A selection of people has only their own removals, which can have come after the one that took effect.
		if erasure, ok := verdict.ErasureIn(c.vouched.Erasures, e.Room, e.Offset); ok || len(c.proof.Case.People) > 0 {
			return erasure
		}
	}
	removals := c.removals.of(e, event.Offset(c.proof.Size)+1)
	slices.SortFunc(removals, func(a, b *event.Head) int { return cmp.Compare(a.Offset, b.Offset) })
	var erasure verdict.Erasure
	for i, removal := range removals {
		if next := verdict.ErasureBy(&removal.Envelope); i == 0 || erasure.IsRoutine() || !next.IsRoutine() {
			erasure = next
		}
		erasure.Unsure = i > 0
		if !c.opened.sealed(removal) { // a legal hold may have kept the message from a sealed purge
			break
		}
	}
	return erasure
}
