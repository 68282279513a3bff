package state

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
)

// Period is a shortest retention that applies to a room: that of its category, or a longer one that it had before.
//
//wiregen:method code
type Period struct {
	Days     uint64 `wire:"1"`
	Category string `wire:"2"` // its name at the time
	// of the event that lowered it, or moved or removed the room. It keeps nothing later; 0: it is in force
	Last  event.Offset `wire:"3"`
	Ended event.Time   `wire:"4"` // of that event
}

// until returns when the period is over for what was posted at a time. Nothing that an ended one keeps was posted after its end.
func (p *Period) until(at event.Time) event.Time {
	return min(at, cmp.Or(p.Ended, at)) + event.Time(p.Days)*holds.Day
}

// promises has the periods of a room that have ended, the oldest and longest first. Most rooms have none. They outlast the room,
// for its topics and the words of its searches.
type promises struct {
	room    event.RoomID `wire:"1"`
	periods []Period     `wire:"2"`
}

// Periods are all that apply to a room.
type Periods []Period

// Shortest returns the periods of a room, also of a removed one.
func (s *State) Shortest(room event.RoomID) Periods {
	was, _ := s.promises.Value(room)
	if r := s.RoomTable.Get(room); r != nil {
		if g := s.CategoryTable.Get(r.Info.Category); g != nil && g.Info.KeepDays > 0 {
			return append(slices.Clip(was.periods), Period{Days: g.Info.KeepDays, Category: g.Info.Name})
		}
	}
	return was.periods
}

// Until returns from when on a message can be erased, by the offset of its event and the time of its posting; 0 if no period applies.
func (all Periods) Until(o event.Offset, at event.Time) event.Time {
	until, _ := LongestPeriod(all, o, at)
	return until
}

func LongestPeriod(all Periods, o event.Offset, at event.Time) (until event.Time, by Period) {
	for _, p := range all {
		if (p.Last == 0 || o <= p.Last) && p.until(at) > until {
			until, by = p.until(at), p
		}
	}
	return until, by
}

// LongestPeriodOfPool is LongestPeriod for all that was posted up to a time, in any room.
func (s *State) LongestPeriodOfPool(at event.Time) (until event.Time, by Period) {
	var all Periods
	for g := range s.Categories() {
		if g.Info.KeepDays > 0 {
			all = append(all, Period{Days: g.Info.KeepDays, Category: g.Info.Name})
		}
	}
	for ended := range s.promises.All() {
		all = append(all, ended.periods...)
	}
	return LongestPeriod(all, 0, at)
}

// Keeps returns what the periods keep at a time, in the form that holds have.
func (all Periods) Keeps(now event.Time) (out []event.Keep) {
	for _, p := range all {
		if p.until(now) > now {
			out = append(out, event.Keep{From: max(now-event.Time(p.Days)*holds.Day+1, 0), Last: p.Last, Days: p.Days})
		}
	}
	return out
}

// KeepsAt returns all that is kept in a room at a time: by holds, and by the shortest retention.
func (s *State) KeepsAt(room event.RoomID, now event.Time) []event.Keep {
	return append(s.Keeps(room), s.Shortest(room).Keeps(now)...)
}

// KeepEpoch returns the offset of the newest event that has changed a hold, or made the shortest retention of a room longer.
func (s *State) KeepEpoch() event.Offset { return max(s.HoldTable.Epoch(), s.Head.Lengthened) }

func PeriodText(p *Period) string {
	if p.Last == 0 {
		return fmt.Sprintf("because category %q keeps messages for at least %s", p.Category, plain.Count(p.Days, "day"))
	}
	return fmt.Sprintf("because category %q kept the room's messages for at least %s until %s",
		p.Category, plain.Count(p.Days, "day"), refusal.ToSecond(p.Ended))
}

// foldPeriod follows an event that gives a room a shortest retention of some days, in place of that of a category.
func (s *State) foldPeriod(e *event.Envelope, room event.RoomID, was *event.CategoryInfo, days uint64, save Saver) {
	if days > was.KeepDays {
		s.Head.Lengthened = e.Offset
	}
	if days >= was.KeepDays {
		return
	}
	old, _ := s.promises.Value(room)
	now := s.SureTime(e.At)
	needless := func(p Period) bool { return p.Days <= was.KeepDays || p.until(now) <= now }
	left := slices.DeleteFunc(slices.Clone(old.periods), needless)
	s.promises.Put(save, &promises{room, append(left, Period{Days: was.KeepDays, Category: was.Name, Last: e.Offset, Ended: e.At})})
}

// foldRetentions follows an event that gives a room the minimum and maximum retention of a changed or other category.
func (s *State) foldRetentions(e *event.Envelope, room event.RoomID, was, is *event.CategoryInfo, save Saver) {
	s.foldPeriod(e, room, was, is.KeepDays, save)
	if was.RetentionDays != is.RetentionDays {
		s.foldMaximum(e.At, room, was.RetentionDays, save)
	}
}

// foldPeriods does that for the rooms of a category, before its change is stored.
func (s *State) foldPeriods(e *event.Envelope, v *event.CategoryChanged, save Saver) {
	was := &s.CategoryTable.Get(v.Category).Info
	if was.KeepDays == v.Info.KeepDays && was.RetentionDays == v.Info.RetentionDays {
		return
	}
	change := *e // if the closure used e, every envelope would move to the heap
	s.RoomTable.Scan(func(r *Room) bool {
		if r.Info.Category == v.Category {
			s.foldRetentions(&change, r.ID, was, &v.Info, save)
		}
		return true
	})
}
