package disclosure

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/export/verdict"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// Losses returns the times of which a log of some size may lack events.
func Losses(ctx context.Context, log Log, index *auditindex.Index, size event.Offset) ([]verdict.Loss, error) {
	events, err := EventsOfKinds(ctx, log, index, 1, size, event.KindPoolRecovered)
	if slices.ContainsFunc(events, func(e event.Envelope) bool { return verdict.IsNoticedRollback(e.Event) }) {
		last := events[len(events)-1].Offset
		events, err = EventsOfKinds(ctx, log, index, 1, last, event.KindPoolRecovered, event.KindNodeStarted)
	}
	if err != nil {
		return nil, err
	}
	var finder verdict.LossFinder
	var previousStart event.Offset
	for i := range events {
		e := &events[i]
		if e.Kind() == event.KindNodeStarted {
			if err := followLastAct(log, &finder, previousStart, e.Offset); err != nil {
				return nil, err
			}
			previousStart = e.Offset
		}
		finder.Follow(e)
	}
	return finder.Losses, nil
}

// followLastAct gives the finder the last event of a person between two others, if there is one.
func followLastAct(log Log, finder *verdict.LossFinder, after, before event.Offset) error {
	for o := before - 1; o > after; o-- {
		run, err := log.Read(o, 1)
		if err != nil {
			return fmt.Errorf("read event %d: %w", o, err)
		}
		if len(run) > 0 && verdict.IsByPerson(&run[0]) {
			finder.Follow(&run[0])
			break
		}
	}
	return nil
}

// EventsOfKinds returns the events of some kinds in a range.
func EventsOfKinds(ctx context.Context, log Log, index *auditindex.Index, first, last event.Offset,
	kinds ...event.Kind,
) (found []event.Envelope, err error) {
	candidates := index.Find(first, last, auditindex.All{auditindex.Kinds(kinds...)})
	err = candidates.Each(ctx, log, func(e *event.Envelope) error {
		if slices.Contains(kinds, e.Kind()) {
			found = append(found, *e)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("look for restores and rollbacks: %w", err)
	}
	return found, nil
}

// findLosses notes the losses that concern a span of a log of some size.
func (t *teller) findLosses(ctx context.Context, span verdict.Span, size int64) error {
	all, err := Losses(ctx, t.Log, t.index, event.Offset(size))
	t.losses = []verdict.Loss{} // a selection also states that there are none
	for _, loss := range all {
		if loss.Touches(span) {
			t.losses = append(t.losses, loss)
		}
	}
	return err
}

// findFeedLosses is findLosses for the proof of a feed, which covers the time before its next event.
func (t *teller) findFeedLosses(ctx context.Context, r Range) error {
	if r.End >= event.Offset(r.Size) { // the entries have them all
		return nil
	}
	next, err := t.stored(r.Last + 1)
	if err != nil {
		return err
	}
	return t.findLosses(ctx, verdict.Span{First: r.First, Last: r.Last, Until: next.at - 1}, r.Size)
}

// laterLossEvents returns the events after the entries from which a verifier learns of the losses.
func (t *teller) laterLossEvents(ctx context.Context, end event.Offset) (offsets []event.Offset, err error) {
	if len(t.losses) == 0 || t.losses[len(t.losses)-1].Event <= end {
		return nil, nil
	}
	last := t.losses[len(t.losses)-1].Event
	events, err := EventsOfKinds(ctx, t.Log, t.index, end+1, last, event.KindPoolRecovered, event.KindNodeStarted)
	for i := range events {
		offsets = append(offsets, events[i].Offset)
	}
	return offsets, err
}
