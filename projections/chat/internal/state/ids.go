package state

import (
	"iter"
	"slices"
	"time"

	"parley/log/event"
)

// Message ids normally rise by one. A restore or a recovery may lose messages whose ids clients and archives still
// know, so it sets an id floor (event.PoolRecovered), and the next message of each room gets the id after the floor.
// The ids that a room skips in this way are a gap. A gap is far too wide to walk through: use Room.IDPages.

// IDFloor returns the id above which all new messages are numbered. It starts at 0, and grows with each restore or
// recovery, and with each start at which a rollback could not be ruled out.
func (s *State) IDFloor() uint64 { return max(s.Head.idFloor, s.Head.startFloor) }

// RecoveryIDFloor returns the floor of the last restore, recovery or rollback, or 0. It names the pool's history.
func (s *State) RecoveryIDFloor() uint64 { return s.Head.idFloor }

// NextIDFloor returns the id floor for a restore, a recovery or a rollback at the real time now.
func (s *State) NextIDFloor(now event.Time) uint64 {
	return nextIDFloor(s.IDFloor(), max(s.LogTime(), now+s.Head.ahead), now)
}

// nextIDFloor follows the clock, unless a wrong clock has put the log or the last floor ahead of it. Those two are the
// same whenever one backup is restored, so it then adds a part of the real time: a later restore starts 1,000 ids
// higher for each second. 15 digits have room for about 400 such floors in a row.
func nextIDFloor(last uint64, logTime, now event.Time) uint64 {
	const (
		skew    = event.Time(time.Minute)
		day     = event.Time(24 * time.Hour)
		slowing = 100
	)
	clock := event.IDFloorAt(now)
	switch {
	case logTime > now+skew:
		// Each start on an old disk moves the log time a little, which must not outweigh the real time.
		last = max(last, event.IDFloorAt((logTime/day+1)*day))
	case clock > last:
		return clock
	}
	return last + 1 + clock/slowing
}

// LastTakenID returns the highest id that a new message of the room must not get.
func (s *State) LastTakenID(t *tally) uint64 { return max(t.LastMessage, s.IDFloor()) }

// skipToFloor records the gap before the next message of a room, if the room has not passed the floor yet.
func (t *tally) skipToFloor(floor uint64) {
	if t.LastMessage < floor {
		t.gaps = slices.Concat(t.gaps, []uint64{t.LastMessage + 1, floor})
	}
}

// HasGaps reports whether the room's ids skip a range, or will do so with the next message. Then a difference of ids
// is not a number of messages, and the history must be paged through its timeline.
func (r *Room) HasGaps() bool { return r.idFloor != 0 }

// Gaps returns the ranges of ids that the room has skipped or is about to skip, both ends included, as far as they end
// after an id.
func (r *Room) Gaps(after uint64) (gaps [][2]uint64) {
	for gap := range slices.Chunk(r.gaps, 2) {
		if gap[1] > after {
			gaps = append(gaps, [2]uint64(gap))
		}
	}
	if r.idFloor > max(r.LastMessage, after) {
		gaps = append(gaps, [2]uint64{r.LastMessage + 1, r.idFloor})
	}
	return gaps
}

// InGap reports whether the room has skipped an id. A client that has such an id got it before a restore or a recovery.
func (r *Room) InGap(id uint64) bool {
	return slices.ContainsFunc(r.Gaps(0), func(gap [2]uint64) bool { return gap[0] <= id && id <= gap[1] })
}

// MessageCount returns how many ids the room has used, for messages that were removed since and for corrections too.
func (r *Room) MessageCount() uint64 {
	count := r.LastMessage
	for gap := range slices.Chunk(r.gaps, 2) {
		count -= gap[1] - gap[0] + 1
	}
	return count
}

// IDPages divides the ids from first to last into ascending ranges of at most size ids, both ends included. It leaves
// out the gaps.
func (r *Room) IDPages(first, last, size uint64) iter.Seq2[uint64, uint64] {
	return func(yield func(from, to uint64) bool) {
		gaps := r.Gaps(0)
		for from := first; from <= last; {
			if len(gaps) > 0 && gaps[0][0] <= from {
				from = max(from, gaps[0][1]+1)
				gaps = gaps[1:]
				continue
			}
			to := from + min(size-1, last-from)
			if len(gaps) > 0 {
				to = min(to, gaps[0][0]-1)
			}
			if !yield(from, to) || to == last {
				return
			}
			from = to + 1
		}
	}
}

// Unposted returns the ranges of ids after one in which nobody has posted: those of Imports and Gaps. The ranges ascend
// and do not overlap.
func (r *Room) Unposted(after uint64) [][2]uint64 {
	return mergeRanges(append(r.Imports(after), r.Gaps(after)...))
}

// FirstOfNewest returns the lowest id of the room's newest count ids, not counting the gaps.
func FirstOfNewest(r *Room, count uint64) uint64 {
	last := r.LastMessage
	for i := len(r.gaps) - 2; i >= 0 && last-r.gaps[i+1] < count; i -= 2 {
		count -= last - r.gaps[i+1]
		last = r.gaps[i] - 1
	}
	return last - min(count, last) + 1
}

// mergeRanges sorts ranges of ids in place, and joins those that overlap or touch.
func mergeRanges(ranges [][2]uint64) (merged [][2]uint64) {
	slices.SortFunc(ranges, func(a, b [2]uint64) int { return slices.Compare(a[:], b[:]) })
	for _, next := range ranges {
		if n := len(merged); n > 0 && next[0] <= merged[n-1][1]+1 {
			merged[n-1][1] = max(merged[n-1][1], next[1])
		} else {
			merged = append(merged, next)
		}
	}
	return merged
}
