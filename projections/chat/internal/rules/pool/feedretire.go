package pool

import (
	"fmt"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

func (d Decider) RetireDeliveries(c *chatcmd.RetireDeliveries) (rules.Decision, error) {
	what := "retire deliveries of feed " + c.Feed
	f, exists := d.State.Feed(c.Feed)
	var err error
	switch {
	case !exists:
		err = refusal.Refuse(refusal.CodeNotFound, "cannot %s: there is no such feed", what)
	case !f.IsArchive():
		err = NoArchive(c.Feed)
	case c.Last == 0 || c.Last > f.Receipt || c.Until <= 0 || c.Until > d.Env.At:
		err = refusal.Refuse(refusal.CodeInvalid, "cannot %s: it had not delivered event %d by %s",
			what, c.Last, refusal.ToSecond(c.Until))
	case f.Refused > 0:
		err = refusal.Refuse(refusal.CodeConflict, "cannot %s: its server has refused %s; "+
			"archive them or give them up first, as `parley feed status %s` says",
			what, plain.Count(f.Refused, "mail"), c.Feed)
	default:
		err = d.checkNotKept(what, c)
	}
	if err != nil || c.Last <= f.Retired { // a repetition is checked too, because its answer allows the deletion
		return rules.Decision{}, err
	}
	return d.One("", &event.FeedRetired{Feed: c.Feed, Last: c.Last, Until: c.Until}, rules.Result{})
}

// checkNotKept refuses to retire deliveries that a legal hold or a minimum retention may cover. A file mixes rooms and
// people, the feed may have had other filters, and an import can put old messages into any file. So only times count,
// and the end of a hold's period does not.
func (d Decider) checkNotKept(what string, c *chatcmd.RetireDeliveries) error {
	if err := d.CheckNotPaused(what); err != nil { // the clock may be wrong, or a restore may have lost a hold
		return err
	}
	for hold := range d.State.Holds().All() {
		if hold.Released || hold.Info.From > c.Until || hold.Info.FromOffset > c.Last {
			continue
		}
		name := "a legal hold"
		if rules.SeesHolds(&d.Origin) {
			name = fmt.Sprintf("the legal hold %q", hold.Name)
		}
		return refusal.Refuse(refusal.CodeConflict, "cannot %s: %s may cover their messages; "+
			"retire only deliveries from before its period, or wait for its release", what, name)
	}
	if err := d.checkNoKeptOriginal(what, c.Last); err != nil {
		return err
	}
	if end, period := d.State.LongestPeriodOfPool(c.Until); end > d.Env.At {
		return refusal.Refuse(refusal.CodeConflict, "cannot %s: the minimum retention of category %q, %s, "+
			"keeps the last of them until %s; give an earlier date",
			what, period.Category, plain.Count(period.Days, "day"), refusal.ToSecond(end))
	}
	return nil
}

// checkNoKeptOriginal refuses to retire the deliveries up to an event if they may have the original of a held forward.
func (d Decider) checkNoKeptOriginal(what string, last event.Offset) error {
	if notice := d.State.HoldNotice(); notice != "" {
		return refusal.Refuse(refusal.CodeConflict, "cannot %s: %s", what, notice)
	}
	if d.State.Holds().AnyActive() && d.State.LacksForwards() {
		return refusal.Refuse(refusal.CodeConflict, "cannot %s: a legal hold may keep forwards of their messages; "+
			"try again when the job forwards has recorded them, see `parley pool jobs`", what)
	}
	kept := d.State.KeptOriginals(1)
	if len(kept) == 0 || kept[0].First > last {
		return nil
	}
	original := "one of their messages"
	if rules.SeesHolds(&d.Origin) {
		original = fmt.Sprintf("the message in event %d", kept[0].First)
	}
	return refusal.Refuse(refusal.CodeConflict, "cannot %s: a legal hold keeps a forward of %s; "+
		"retire only earlier deliveries, or wait for its release", what, original)
}
