package state

import (
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
)

// FoldDrafts is the dry run of a change: it applies events that are not in the log to a scratch state, which the caller
// owns. The events get the next offsets and the time at, or the time of s if that is later. Their commands are not
// remembered, because they have not taken effect.
//
// If an event does not fit, the error is a *Refusal with CodeInternal, and s has the events before it.
func (s *State) FoldDrafts(events []event.Draft, at event.Time) error {
	at = max(at, s.At())
	for _, draft := range events {
		e := event.Envelope{Offset: s.Offset() + 1, At: at, Meta: draft.Meta, Event: draft.Event}
		e.Command, e.Ahead = event.CommandID{}, max(s.LogTime()-at, 0)
		if err := s.Fold(e, nil); err != nil {
			return refusal.Refuse(refusal.CodeInternal, "%v", err)
		}
	}
	return nil
}
