package state

import (
	"cmp"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/memory"
)

const (
	// correctableFor is how long after a skip the clock can be set back by it.
	correctableFor = 30 * holds.Day
	// formedAhead is how far ahead the clock may have been when the pool was formed. A hardware clock on local time is
	// up to 14 hours ahead until the first synchronisation.
	formedAhead = event.Time(15 * time.Hour)
	// maxSkips bounds the list of skips. The oldest two are then counted as one.
	maxSkips = 32
	// totpStep is how long a one-time code of an app lasts: RFC 6238 section 5.2.
	totpStep = event.Time(30 * time.Second)
)

// ClockTolerance is the largest step of the clock that is neither recorded nor reported.
const ClockTolerance = event.Time(time.Minute)

// LargeSkip is the longest skip that is no leap. A running pool renews its command key every 24 hours, so its events
// are never further apart. That leaves six hours for a stop.
const LargeSkip = event.Time(30 * time.Hour)

// LargeCorrection is the largest step back that does not pause automatic deletion.
const LargeCorrection = event.Time(time.Hour)

// skip is a time that has passed between two events, if the clock is right, and that no leader has measured.
//
//wiregen:method code
type skip struct {
	length event.Time `wire:"1"`
	ended  event.Time `wire:"2"` // moves with later skips and corrections, so that its age is measured time
	// assumed says that it stands for the unknown error of the clock that formed the pool.
	assumed bool `wire:"3"`
}

// LogTime returns the log time of the last event.
func (s *State) LogTime() event.Time { return s.Head.at + s.Head.ahead }

// ClockCorrected reports whether the pool has followed a clock back, and no administrator has resumed it since.
func (s *State) ClockCorrected() bool { return s.Head.corrected }

// StandsStill reports whether a reading of the clock is so far before the last event that new events do not get it.
func (s *State) StandsStill(now event.Time) bool { return now != 0 && s.Head.at-now > ClockTolerance }

// ConfirmsClock reports whether the last entry has an administrator's confirmation of a clock that now shows a time.
// A confirmation lapses with the next entry, so it cannot cover a later fault of the clock.
func (s *State) ConfirmsClock(now event.Time) bool {
	return s.Head.confirmed != 0 && now >= s.Head.confirmed-ClockTolerance
}

// Believes reports whether a time before that of the last event can be the true one. Only a skip can have put the log
// ahead, so a clock that goes back further is behind. Nor does the time ever leave the period of a legal hold.
func (s *State) Believes(now event.Time) bool {
	earliest := s.Head.at
	for _, x := range s.recentSkips() {
		if !x.assumed || s.Head.at-now > LargeCorrection { // with the pause, an administrator checks the assumption
			earliest -= x.length
		}
	}
	if now < earliest {
		return false
	}
	for h := range s.HoldTable.All() {
		if !h.Released && now < h.Info.From && h.Info.From <= s.Head.at {
			return false
		}
	}
	return true
}

// PausedByClock reports whether the clock has leapt, and no administrator has resumed the pool since.
func (s *State) PausedByClock() bool {
	return slices.ContainsFunc(s.Head.pauses, func(p DeletionPause) bool { return p.Cause == event.PausedByClock })
}

// SureTime returns the time by which a minimum retention ends. After a leap, the skips do not count until an
// administrator has confirmed the clock.
func (s *State) SureTime(now event.Time) event.Time {
	if s.PausedByClock() {
		for _, x := range s.recentSkips() {
			now -= x.length
		}
	}
	return now
}

// recentSkips returns a copy of the skips that can still be taken back.
func (s *State) recentSkips() []skip {
	tooOld := func(x skip) bool { return s.Head.at-x.ended > correctableFor }
	return slices.DeleteFunc(slices.Clone(s.Head.skips), tooOld)
}

// skippedLately returns the length of the skips that have ended in the last 24 hours. The clock may have leapt, and
// then clients still retry the commands from before the skip.
func (s *State) skippedLately(now event.Time) (length event.Time) {
	for _, x := range s.Head.skips {
		if !x.assumed && now-x.ended <= memory.For {
			length += x.length
		}
	}
	return length
}

// foldClock runs before the head has the time of the event.
func (s *State) foldClock(e *event.Envelope, save Saver) {
	confirmed := s.ConfirmsClock(e.At)
	if e.At != s.Head.at {
		s.Head.confirmed = 0
	}
	switch v := e.Event.(type) {
	case *event.PoolFormed:
		if s.Uses(event.Format05) {
			s.Head.skips = []skip{{length: formedAhead, ended: e.At, assumed: true}}
		}
	case *event.TimeSkipped:
		s.addSkip(e.At-v.From, e.At)
	case *event.PoolRecovered: // a restore writes it without a leader
		if v.Timeline != 0 && !v.ExtendsLoss() {
			s.addSkip(e.At-s.Head.at, e.At)
		}
	case *event.FormatRaised: // earlier formats record no skips, but a large one shows between two keys
		previous, present := s.CommandKeys.Previous.At, s.CommandKeys.Present.At
		if s.Uses(event.Format05) && len(s.Head.skips) == 0 && previous != 0 && present-previous > LargeSkip {
			s.addSkip(present-previous, present)
		}
	case *event.ClockCorrected:
		by := s.Head.at - e.At
		s.HoldTable.ClockCorrected(save, e, s.aheadSince(e.At), s.Head.at)
		s.takeBack(by)
		s.redate(e, by, save)
		// A small or confirmed correction has no pause, so nobody could end a warning about a large step.
		s.Head.corrected = s.Head.corrected || !confirmed && (by > LargeCorrection || s.Head.ahead == 0)
	case *event.PoolResumed:
		s.Head.corrected = s.Head.corrected && len(v.Ended) == 0
		s.Head.confirmed = cmp.Or(v.Clock, s.Head.confirmed)
	}
	s.Head.ahead = e.Ahead
}

func (s *State) addSkip(length, ended event.Time) {
	if length < event.Time(time.Second) {
		return
	}
	all := s.recentSkips()
	for i := range all {
		all[i].ended += length
	}
	if len(all) == maxSkips {
		all[1].length += all[0].length
		all = all[1:]
	}
	s.Head.skips = append(all, skip{length: length, ended: ended})
}

// aheadSince returns since when a clock that is now set back may have been ahead. Any recent skip can be the leap.
func (s *State) aheadSince(now event.Time) event.Time {
	skips, skipped := s.recentSkips(), event.Time(0)
	for _, x := range skips {
		skipped += x.length
	}
	if len(skips) == 0 || skipped < s.Head.at-now { // only an administrator's confirmation explains the step
		return now - correctableFor
	}
	return skips[0].ended - skipped
}

// takeBack shortens the skips by a correction, the newest first.
func (s *State) takeBack(by event.Time) {
	all, left := s.recentSkips(), by
	for i := len(all) - 1; i >= 0; i-- {
		taken := min(left, all[i].length)
		all[i].length -= taken
		all[i].ended -= by
		left -= taken
	}
	s.Head.skips = slices.DeleteFunc(all, func(x skip) bool { return x.length == 0 })
}

// redate moves what lapses with time back with the clock, if it was dated beyond the correction. Otherwise it would
// last for the length of the leap. The times of records, such as when a room was created, stay.
func (s *State) redate(e *event.Envelope, by event.Time, save Saver) {
	now := e.At
	for _, x := range copies(s.signIns.Scan, func(x *SignedIn) bool { return x.Since > now }) {
		x.Since -= by
		if x.Expires != 0 {
			x.Expires -= by
		}
		if x.Renewal.Ends != 0 {
			x.Renewal.Ends -= by
		}
		s.signIns.Put(save, &x)
	}
	for _, x := range copies(s.signIns.Scan, func(x *SignedIn) bool { return x.Renewal.Confirmed > now }) {
		x.Renewal.Confirmed -= by
		x.Renewal.Lease -= by
		s.signIns.Put(save, &x)
	}
	for _, a := range copies(s.ApprovalTable.Scan, func(a *Approval) bool { return a.At > now }) {
		a.At, a.Expires = now, a.Expires-by
		s.ApprovalTable.Put(save, &a)
	}
	for _, x := range copies(s.Enrolments.Scan, func(x *Enrolment) bool { return x.datedAfter(now) }) {
		x.lastWrong = min(x.lastWrong, now)
		x.Factors = slices.Clone(x.Factors)
		for i := range x.Factors {
			if f := &x.Factors[i]; f.usedAfter(now) {
				f.counter = uint64(now/totpStep) - 1
			}
		}
		s.Enrolments.Put(save, &x)
	}
	s.redateWalls(now, by, save)
	s.redateExpiries(now, save)
	s.Reg.RedateTokens(now, by, save)
	s.FeedTable.Redate(now, save)
	s.PeopleTable.Fold(e, "", save)
	s.HoldTable.Link(&s.PeopleTable)
}

// redateWalls moves information barriers and crossings back. A review reads the log from the time of its barrier on,
// and a crossing opens only barriers that are not younger than itself.
func (s *State) redateWalls(now, by event.Time, save Saver) {
	for _, w := range copies(s.WallTable.Scan, func(w *Wall) bool { return w.SetAt > now }) {
		w.SetAt = now
		s.WallTable.Put(save, &w)
		s.indexWalls()
	}
	for _, x := range slices.Collect(s.Crossings()) {
		if x.AskedAt > now {
			x.AskedAt, x.Until = now, x.Until-by
			s.swapCrossing(save, x.Room, x.User, &x)
		}
	}
}

func (e *Enrolment) datedAfter(now event.Time) bool {
	return e.lastWrong > now || slices.ContainsFunc(e.Factors, func(f Factor) bool { return f.usedAfter(now) })
}

// usedAfter reports whether the last one-time code is of a later time than any that is accepted now.
func (f *Factor) usedAfter(now event.Time) bool {
	return f.Type == event.FactorTOTP && f.counter > uint64(now/totpStep)+1
}

// copies returns copies of some rows of a table, which can then be changed and put back.
func copies[T any](scan func(func(*T) bool), which func(*T) bool) (out []T) {
	scan(func(row *T) bool {
		if which(row) {
			out = append(out, *row)
		}
		return true
	})
	return out
}
