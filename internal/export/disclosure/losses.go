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
	events, err := eventsOfKinds(ctx, log, index, 1, size, event.KindPoolRecovered)
	if slices.ContainsFunc(events, func(e event.Envelope) bool { return verdict.IsNoticedRollback(e.Event) }) {
		last := events[len(events)-1].Offset
		events, err = eventsOfKinds(ctx, log, index, 1, last, event.KindPoolRecovered, event.KindNodeStarted)
	}
	if err != nil {
		return nil, err
	}
	var finder verdict.LossFinder
	var previous event.Offset
	for i := range events {
		e := &events[i]
		if err := followLastAct(log, &finder, previous, e.Offset); err != nil {
			return nil, err
		}
		finder.Follow(e)
		previous = e.Offset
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

func eventsOfKinds(ctx context.Context, log Log, index *auditindex.Index, first, last event.Offset,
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

// findLosses notes the losses that concern some events, whose period ends at until.
func (t *teller) findLosses(ctx context.Context, r Range, until event.Time) error {
	all, err := Losses(ctx, t.Log, t.index, event.Offset(r.Size))
	t.losses = []verdict.Loss{} // a selection also states that there are none
	for _, loss := range all {
		if loss.Touches(r.First, r.Last, until) {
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
	return t.findLosses(ctx, r, next.at-1)
}

// laterLossEvents returns the events after the entries from which a verifier learns of the losses.
func (t *teller) laterLossEvents(ctx context.Context, end event.Offset) (offsets []event.Offset, err error) {
	if len(t.losses) == 0 || t.losses[len(t.losses)-1].Event <= end {
		return nil, nil
	}
	last := t.losses[len(t.losses)-1].Event
	events, err := eventsOfKinds(ctx, t.Log, t.index, end+1, last, event.KindPoolRecovered, event.KindNodeStarted)
	for i := range events {
		offsets = append(offsets, events[i].Offset)
	}
	return offsets, err
}
