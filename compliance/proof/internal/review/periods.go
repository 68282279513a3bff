package review

// This file follows the periods, and draws their samples.

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"sort"
	"time"

	"parley/compliance/proof/internal/index"
	"parley/log/event"
)

// ErrNotInForce says that no period of a supervision overlaps the requested time.
var ErrNotInForce = errors.New("the supervision was not in force in this time")

type period struct {
	*event.ReviewPeriodOpened
	closed     *event.ReviewPeriodClosed // nil: it is open
	began, end moment
	first      event.Offset // its population is among the events first to last
	last       event.Offset
	population []*Text
}

// moment is the place and the time of an event.
type moment struct {
	offset event.Offset
	at     event.Time
}

func after(t event.Time, seconds uint64) event.Time {
	return t + event.Time(seconds)*event.Time(time.Second)
}

// timeOf returns the time of an event, but none after a later correction of the clock. These times never decrease.
func (c *Check) timeOf(m moment) event.Time {
	return event.NotAfterCorrections(m.offset, m.at, c.corrections)
}

// latestPeriod returns nil before the first period.
func (c *Check) latestPeriod() *period {
	if len(c.periods) == 0 {
		return nil
	}
	return c.periods[len(c.periods)-1]
}

func (c *Check) openPeriod(e *event.Head, opened *event.ReviewPeriodOpened) error {
	previous := c.latestPeriod()
	if opened.Period != uint64(len(c.periods)+1) || previous != nil && previous.closed == nil {
		return fmt.Errorf("event %d opens period %d, which is not the next one", e.Offset, opened.Period)
	}
	p := &period{ReviewPeriodOpened: opened, began: moment{e.Offset, e.At}, first: e.Offset}
	if previous != nil && !previous.closed.Final {
		p.first = previous.last + 1
		if c.events.has(p.first) && e.At != previous.end.at {
			c.fault("Period %d was not opened when the previous one was closed.", p.Period)
		}
	}
	c.periods = append(c.periods, p)
	set := &c.definition
	c.cover(set.Users, e.Offset)
	if !c.events.has(p.first) {
		return nil
	}
	if p.Rate != set.Rate || p.AtLeast != set.AtLeast || p.DueSeconds != set.DueSeconds || p.Files != set.Files {
		c.fault("Period %d does not have the settings of the supervision.", p.Period)
	}
	if !isScheduledEnd(p.Ends, e.At, set.EverySeconds) {
		c.fault("Period %d ends at %s, which is not its end in the schedule of the supervision.",
			p.Period, when(p.Ends))
	}
	return nil
}

// scheduleOrigin is the Monday before 1970 began. Periods end at multiples of their length after it.
const scheduleOrigin = event.Time(-3 * 24 * time.Hour)

// isScheduledEnd reports whether ends is the first time of the schedule after a period was opened.
func isScheduledEnd(ends, opened event.Time, everySeconds uint64) bool {
	if everySeconds == 0 || everySeconds > math.MaxInt64/uint64(time.Second) {
		return false
	}
	every := after(0, everySeconds)
	return ends > opened && ends-opened <= every && (ends-scheduleOrigin)%every == 0
}

// spansOutsideSchedule returns the time from the first to the last of the messages that a period has from before it was
// opened, and the same for those after its end. Both are short if the leader is punctual, even if the pool was stopped.
func (p *period) spansOutsideSchedule() (early, late event.Time) {
	var firstLate *Text
	for _, message := range p.population {
		if message.Offset < p.began.offset {
			early = max(early, message.At-p.population[0].At)
		} else if message.At >= p.Ends {
			firstLate = cmp.Or(firstLate, message)
			late = max(late, message.At-firstLate.At)
		}
	}
	return early, late
}

func (c *Check) closePeriod(e *event.Head, closed *event.ReviewPeriodClosed) error {
	p := c.latestPeriod()
	if p == nil || p.closed != nil || p.Period != closed.Period {
		return fmt.Errorf("event %d closes period %d, which is not open", e.Offset, closed.Period)
	}
	if closed.Last < p.began.offset || closed.Last >= e.Offset {
		return fmt.Errorf("period %d cannot end with event %d", p.Period, closed.Last)
	}
	p.closed, p.end, p.last = closed, moment{e.Offset, e.At}, closed.Last
	if closed.Final {
		p.last = e.Offset
		c.cover(nil, e.Offset)
	}
	if !c.events.has(p.first) {
		return nil
	}
	c.checkClosing(p)
	size := sort.Search(len(c.undrawn), func(i int) bool { return c.undrawn[i].Offset > p.last })
	p.population, c.undrawn = c.undrawn[:size:size], c.undrawn[size:]
	for _, message := range p.draw() {
		c.enqueue(message, e.At).drawn = true
	}
	return nil
}

func (c *Check) checkClosing(p *period) {
	if hash := sha256.Sum256(p.closed.Seed); len(p.closed.Seed) > 0 && !bytes.Equal(hash[:], p.SeedSHA256) {
		c.fault("The seed of period %d is not the one that the pool committed to.", p.Period)
	}
	wasCorrected := slices.ContainsFunc(c.corrections, func(x event.Correction) bool {
		return x.Offset > p.began.offset
	})
	clockBeforeOpening := wasCorrected && p.end.at < p.began.at
	if p.end.at < p.Ends && !clockBeforeOpening {
		c.fault("Period %d was closed before its end.", p.Period)
	}
	if p.closed.Final && !c.removed {
		c.fault("Period %d ended the supervision, which nobody had removed.", p.Period)
	}
}

// draw returns the sample of a closed period.
func (p *period) draw() (sample []*Text) {
	type lot struct {
		value   uint64
		message *Text
	}
	key := sha256.Sum256(slices.Concat(p.closed.Seed, p.closed.LastChain))
	mac := hmac.New(sha256.New, key[:])
	lots := make([]lot, len(p.population))
	for i, message := range p.population {
		mac.Reset()
		mac.Write(binary.BigEndian.AppendUint64(nil, uint64(message.Offset)))
		lots[i] = lot{binary.BigEndian.Uint64(mac.Sum(nil)), message}
	}
	slices.SortFunc(lots, func(a, b lot) int {
		return cmp.Or(cmp.Compare(a.value, b.value), cmp.Compare(a.message.Offset, b.message.Offset))
	})
	taken := map[event.Principal]uint64{}
	for _, l := range lots {
		perMillion, _ := bits.Mul64(l.value, event.WholeSample)
		if perMillion < p.Rate || taken[l.message.Author] < p.AtLeast {
			taken[l.message.Author]++
			sample = append(sample, l.message)
		}
	}
	return sample
}

// reportedPeriods returns the periods that overlap the requested time.
func (c *Check) reportedPeriods() (overlapping []*period) {
	for _, p := range c.periods {
		if p.closed == nil {
			p.end, p.last, p.population = moment{c.marker, c.asOf}, c.marker, c.undrawn
		}
		if c.timeOf(p.end) >= c.asked.Since && (c.asked.Until == 0 || c.timeOf(p.began) <= c.asked.Until) {
			overlapping = append(overlapping, p)
		}
	}
	return overlapping
}

// Scope returns, after the last event, the range of the report and what the index must show to be complete.
func (c *Check) Scope() (Range, *index.SupervisionScope, error) {
	if p := c.latestPeriod(); p != nil && p.closed != nil && !p.closed.Final {
		return Range{}, nil, fmt.Errorf("no period follows period %d", p.Period)
	}
	periods := c.reportedPeriods()
	if len(periods) == 0 {
		return Range{}, nil, ErrNotInForce
	}
	last := periods[len(periods)-1]
	r := Range{First: periods[0].first, Last: last.last, End: last.end.offset}
	authors := c.membersDuring(r.First, r.End) // the match of the last text follows it
	if c.hasConcealed {
		authors[event.ConcealedAuthor] = event.OffsetRanges{{First: r.First, Last: r.End}}
	}
	return r, &index.SupervisionScope{
		ID: c.id, Events: event.OffsetRange{First: r.First, Last: r.Last}, Directory: DirectoryKinds, Members: authors,
	}, nil
}
