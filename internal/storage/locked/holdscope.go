package locked

import (
	"context"
	"fmt"
	"time"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// A delivery mixes rooms and people, and so does its proof. So only the period of a legal hold decides what the hold
// covers in a bucket: one unbroken run of deliveries. A message can link to a file that was shared long before, so the
// run of shared files starts with the first one. The originals of held forwards add runs of their own.

// maxRunsOfOriginals bounds the cost of comparing sets of positions. Beyond it, the closest runs are joined.
const maxRunsOfOriginals = 128

// holdPeriod is the part of a legal hold that counts for a bucket, or a range of events with held originals.
type holdPeriod struct {
	from, to   event.Time // 0: open
	fromOffset event.Offset
	toOffset   event.Offset // only of originals
	misdated   event.Offset // the events up to here are not after the period, whatever their dates
}

// reach is the run of deliveries that a period covers. It grows with the feed.
type reach struct {
	seen      event.Offset // the delivered events up to here were looked at
	lastEvent event.Offset // the last of them that belongs to the period
	positions span         // an end that is 0 is not known yet
	proven    bool         // the run ends with a delivery that has a proof
}

// scope finds the objects of a feed that the active legal holds cover. It looks at each delivery once for each period.
type scope struct {
	reaches     map[holdPeriod]*reach
	corrections int // of the clock; another one can move events into a period

	originals      []event.OffsetRange // of the held forwards
	originalsEpoch event.Offset        // of the holds, when they were found
	originalsUntil time.Time           // when to look for new forwards, which leave the epoch as it is
}

// findOriginals reads all forwards. So it does that only once in a rest, unless the holds change.
func (sc *scope) findOriginals(s *chat.State, now time.Time, rest time.Duration) {
	if epoch := s.Holds().Epoch(); epoch != sc.originalsEpoch || !now.Before(sc.originalsUntil) {
		sc.originals, sc.originalsEpoch, sc.originalsUntil = s.KeptOriginals(maxRunsOfOriginals), epoch, now.Add(rest)
	}
}

// periods returns what the active holds cover. A period may be listed twice.
func (sc *scope) periods(s *chat.State) (all []holdPeriod) {
	if s.Holds().AnyActive() && !s.KnowsEarlierForwards() { // any delivery may have an original
		return []holdPeriod{{}}
	}
	for hold := range s.Holds().All() {
		if info := &hold.Info; !hold.Released {
			misdated := s.Holds().LastMisdated(info.From, info.To)
			all = append(all, holdPeriod{from: info.From, to: info.To, fromOffset: info.FromOffset, misdated: misdated})
		}
	}
	for _, originals := range sc.originals {
		all = append(all, holdPeriod{fromOffset: originals.First, toOffset: originals.Last})
	}
	return all
}

func (sc *scope) covered(ctx context.Context, a *Archive, s *chat.State, fd *chat.Feed) ([tracks]spans, error) {
	var out [tracks]spans
	if n := len(event.CorrectionsOf(a.Log)); n != sc.corrections {
		sc.reaches, sc.corrections = nil, n
	}
	active := map[holdPeriod]*reach{}
	for _, p := range sc.periods(s) {
		if active[p] = sc.reaches[p]; active[p] == nil {
			active[p] = &reach{}
		}
	}
	sc.reaches = active
	for p, r := range active {
		if err := r.extend(ctx, a, p, fd); err != nil {
			return out, err
		}
		if run := r.positions; run.first != 0 && run.first <= run.last {
			out[deliveredTrack] = out[deliveredTrack].plus(run)
			out[sharedTrack] = out[sharedTrack].plus(span{1, run.last})
		}
	}
	return out, nil
}

// extend takes the feed's new deliveries into account.
func (r *reach) extend(ctx context.Context, a *Archive, p holdPeriod, fd *chat.Feed) error {
	if fd.Receipt <= r.seen {
		return nil
	}
	if r.positions.first == 0 {
		first, err := a.firstEventOf(p, fd.Receipt)
		if err != nil || first > fd.Receipt {
			return err
		}
		err = a.Deliveries(ctx, fd.Name, first, fd.Receipt, func(d Delivery) error {
			r.positions.first = filesPosition(d)
			return errEnough
		})
		if err != nil {
			return err
		}
	}
	last, err := a.lastEventOf(ctx, p, span{r.seen + 1, fd.Receipt})
	if err != nil {
		return err
	}
	if last != 0 {
		r.lastEvent, r.proven = last, false
	}
	if r.lastEvent != 0 && !r.proven {
		if err := r.findEnd(ctx, a, fd); err != nil {
			return err
		}
	}
	r.seen = fd.Receipt
	return nil
}

// findEnd lets the run go on to the proof of its last event. In a backlog, that proof follows a later delivery. A proof
// that is due for some deliveries is also due together with earlier ones, so the run never ends too early.
func (r *reach) findEnd(ctx context.Context, a *Archive, fd *chat.Feed) error {
	var unproven event.Offset
	return a.Deliveries(ctx, fd.Name, r.lastEvent, fd.Receipt, func(d Delivery) error {
		if unproven == 0 {
			unproven = d.First
		}
		if unproven > r.lastEvent { // the feed began after the period
			r.proven = true
			return errEnough
		}
		r.positions.last, r.proven = proofPosition(d), due(unproven, d)
		if r.proven {
			return errEnough
		}
		return nil
	})
}

// firstEventOf returns the first event that is dated in a period or after it. That is head+1 if there is none.
func (a *Archive) firstEventOf(p holdPeriod, head event.Offset) (event.Offset, error) {
	if p.from == 0 {
		return max(p.fromOffset, 1), nil
	}
	from := p.from
	for _, c := range event.CorrectionsOf(a.Log) {
		ahead, err := a.timeOf(c.Offset - 1)
		if err != nil {
			return 0, err
		}
		if ahead >= p.from { // a clock that was ahead has dated events in the period
			from = min(from, c.At)
		}
	}
	before, err := a.lastEventUpTo(from-1, span{1, head})
	return max(before+1, p.fromOffset), err
}

// lastEventOf returns the last of some events that is not dated after a period, or that imports, corrects or withdraws
// a message of the period. It returns 0 if there is none.
func (a *Archive) lastEventOf(ctx context.Context, p holdPeriod, among span) (event.Offset, error) {
	switch {
	case p.toOffset != 0 && p.toOffset < among.first:
		return 0, nil
	case p.toOffset != 0:
		return min(p.toOffset, among.last), nil
	case p.to == 0:
		return among.last, nil
	}
	last, err := a.lastEventUpTo(p.to, among)
	if err != nil {
		return 0, err
	}
	if p.misdated >= among.first {
		last = max(last, min(p.misdated, among.last))
	}
	const page = 512
	later := a.Index.Find(max(last+1, among.first), among.last, auditindex.All{auditindex.Dated(p.from, p.to)})
	for found := false; !found && later.Len() > 0; {
		err := later.Pop(page).Each(ctx, a.Log, func(e *event.Envelope) error {
			if p.hasMessageOf(e.Event) {
				last, found = e.Offset, true
			}
			return nil
		})
		if err != nil {
			return 0, err
		}
	}
	return last, nil
}

// hasMessageOf reports whether an event imports, corrects or withdraws a message of a period that has an end.
func (p holdPeriod) hasMessageOf(e event.Event) bool {
	has := func(at event.Time) bool { return p.from <= at && at <= p.to }
	switch v := e.(type) {
	case *event.Posted:
		return v.Replaces.Any() && has(v.Replaces.At)
	case *event.MessageImported:
		return has(v.PostedAt) || v.Replaces.Any() && has(v.Replaces.At)
	}
	return false
}

// lastEventUpTo returns the last of some events that is not later than a time, or 0.
func (a *Archive) lastEventUpTo(limit event.Time, among span) (found event.Offset, err error) {
	corrections := event.CorrectionsOf(a.Log)
	for among.first <= among.last {
		middle := among.first + (among.last-among.first)/2
		at, err := a.timeOf(middle)
		if err != nil {
			return 0, err
		}
		if event.NotAfterCorrections(middle, at, corrections) <= limit {
			found, among.first = middle, middle+1
		} else {
			among.last = middle - 1
		}
	}
	return found, nil
}

func (a *Archive) timeOf(o event.Offset) (event.Time, error) {
	events, err := a.Log.Read(o, 1)
	if err != nil {
		return 0, err
	}
	if len(events) == 0 {
		return 0, fmt.Errorf("this node does not have event %d yet", o)
	}
	return events[0].At, nil
}
