package traces

import (
	"cmp"
	"context"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// pending says when an order is worth executing again. An order that waits for nothing is finished.
type pending struct {
	since event.Time   // of the state in which it was executed
	holds event.Offset // the KeepEpoch of that state

	nextRun  bool
	daily    bool                          // and after each change of legal holds
	retained event.Time                    // the earliest end of a minimum retention; 0: none
	reviews  map[event.RoomID]event.Offset // until one of these rooms is reviewed up to its offset
}

// awaitEndOf notes what protects a text that was written at a time.
func (p *pending) awaitEndOf(keep *event.Keep, written event.Time) {
	if keep.Days == 0 {
		p.daily = true
		return
	}
	end := written + event.Time(keep.Days)*holds.Day
	p.retained = min(cmp.Or(p.retained, end), end)
}

func (p *pending) isDue(ctx context.Context, f *Finder, s *chat.State) (bool, error) {
	for room, last := range p.reviews {
		if reviewed, err := f.ReviewedUpTo(ctx, room); err != nil || reviewed >= last {
			return true, err
		}
	}
	isNewDay := s.At()/holds.Day != p.since/holds.Day
	mayBeReleased := p.daily && (isNewDay || s.KeepEpoch() != p.holds)
	mayHaveExpired := p.retained != 0 && p.retained <= s.At() && isNewDay
	return p.nextRun || mayBeReleased || mayHaveExpired, nil
}
