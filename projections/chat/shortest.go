package chat

import (
	"cmp"
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/chat/holds"
)

// RuleShortest is the rule that nothing is erased before the shortest retention has ended.
const RuleShortest = "H2"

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
	if r := s.rooms.Get(room); r != nil {
		if g := s.categories.Get(r.Info.Category); g != nil && g.Info.KeepDays > 0 {
			return append(slices.Clip(was.periods), Period{Days: g.Info.KeepDays, Category: g.Info.Name})
		}
	}
	return was.periods
}

// Until returns from when on a message can be erased, by the offset of its event and the time of its posting; 0 if no period applies.
func (all Periods) Until(o event.Offset, at event.Time) event.Time {
	until, _ := all.longest(o, at)
	return until
}

func (all Periods) longest(o event.Offset, at event.Time) (until event.Time, by Period) {
	for _, p := range all {
		if (p.Last == 0 || o <= p.Last) && p.until(at) > until {
			until, by = p.until(at), p
		}
	}
	return until, by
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
func (s *State) KeepEpoch() event.Offset { return max(s.holds.Epoch(), s.head.lengthened) }

// Early collects messages that are younger than the shortest retention, for a refusal.
type Early struct {
	count int
	last  uint64 // id of the one that is kept longest
	until event.Time
	by    Period
}

// Look adds a message if it is kept at the time now.
func (f *Early) Look(all Periods, m event.MessageRef, at, now event.Time) {
	until, by := all.longest(m.Offset, at)
	if until <= now {
		return
	}
	if f.count++; until > f.until {
		f.last, f.until, f.by = m.MessageID, until, by
	}
}

// Refusal names the date from which on all the messages can be erased. It returns nil if there are none.
func (f *Early) Refusal(what string, room event.RoomID) error {
	if f.count == 0 {
		return nil
	}
	which, them := fmt.Sprintf("message %d is kept", f.last), "it"
	if f.last == 0 {
		which, them = "its messages are kept", "them"
	} else if f.count > 1 {
		which, them = fmt.Sprintf("%d messages are kept, message %d", f.count, f.last), "them"
	}
	const second = 1_000_000_000
	return inRoom(room, CodeConflict, "cannot %s %s: %s until %s, %s. You can hide %s from users instead (message rm --hide)",
		what, room, which, toSecond((f.until+second-1)/second*second), f.by.text(), them).Breaks(RuleShortest, "")
}

func (p *Period) text() string {
	if p.Last == 0 {
		return fmt.Sprintf("because category %q keeps messages for at least %s", p.Category, many(p.Days, "day"))
	}
	return fmt.Sprintf("because category %q kept the room's messages for at least %s until %s", p.Category, many(p.Days, "day"), toSecond(p.Ended))
}

// CheckRetention refuses a shortest retention that is above the longest.
func CheckRetention(what string, info *event.CategoryInfo) error {
	switch {
	case info.KeepDays > holds.MaxDays:
		return Refuse(CodeInvalid, "cannot %s category %q: the shortest retention is %d days; use 1 to %d, or 0 for none", what, info.Name, info.KeepDays, holds.MaxDays)
	case info.RetentionDays != 0 && info.KeepDays > info.RetentionDays:
		return Refuse(CodeInvalid, "cannot %s category %q: its shortest retention (--keep-at-least), %s, is above its longest (--retention), %s",
			what, info.Name, many(info.KeepDays, "day"), many(info.RetentionDays, "day"))
	}
	return nil
}

// mayErase refuses to remove listed messages too early. Without facts they count as posted now.
func (d *decider) mayErase(c *RemoveMessages) error {
	var early Early
	periods := d.s.Shortest(c.Room)
	for i, m := range c.Messages {
		at := d.env.At
		if len(c.Facts) == len(c.Messages) {
			at = c.Facts[i].At
		}
		early.Look(periods, m, at, d.env.At)
	}
	return early.Refusal("remove messages of room", c.Room)
}

// mayEraseUpTo refuses to remove all messages up to a time too early. What the look does not cover counts as posted at that time.
func (d *decider) mayEraseUpTo(what string, room event.RoomID, until event.Time, look *Look) error {
	var early Early
	periods, last := d.s.Shortest(room), d.s.lastMessage(room)
	switch {
	case last == 0:
	case look.To != last || look.Periods < d.s.head.lengthened || look.Until > d.env.At:
		early.Look(periods, event.MessageRef{}, until, d.env.At)
	default: // the caller could not read the messages that are in no history
		if t := d.s.holds.Trail(room); t.First.MessageID != 0 && t.FirstAt <= until {
			early.Look(periods, event.MessageRef{Offset: t.First.Offset}, min(t.LastAt, until), d.env.At)
		}
	}
	return early.Refusal(what, room)
}

// mayEraseFiles refuses to remove files too early that no message has had. The others go with their messages.
func (d *decider) mayEraseFiles(c *RemoveFiles) error {
	periods := d.s.Shortest(c.Room)
	for i, f := range c.Files {
		at := d.env.At
		if len(c.Unposted) == len(c.Files) {
			at = c.Unposted[i]
		}
		if until, by := periods.longest(f.Offset, at); at != 0 && until > d.env.At {
			return inRoom(c.Room, CodeConflict, "cannot remove file %s: it is kept until %s, %s", f.File, toSecond(until), by.text()).Breaks(RuleShortest, "")
		}
	}
	return nil
}

// foldPeriod follows an event that gives a room a shortest retention of some days, in place of that of a category.
func (s *State) foldPeriod(e *event.Envelope, room event.RoomID, was *event.CategoryInfo, days uint64, save Saver) {
	if days > was.KeepDays {
		s.head.lengthened = e.Offset
	}
	if days >= was.KeepDays {
		return
	}
	old, _ := s.promises.Value(room)
	left := slices.DeleteFunc(slices.Clone(old.periods), func(p Period) bool { return p.Days <= was.KeepDays || p.until(e.At) <= e.At })
	s.promises.Put(save, &promises{room, append(left, Period{Days: was.KeepDays, Category: was.Name, Last: e.Offset, Ended: e.At})})
}

// foldPeriods does that for the rooms of a category, before its change is stored.
func (s *State) foldPeriods(e *event.Envelope, v *event.CategoryChanged, save Saver) {
	was := &s.categories.Get(v.Category).Info
	if was.KeepDays == v.Info.KeepDays {
		return
	}
	s.rooms.Scan(func(r *Room) bool {
		if r.Info.Category == v.Category {
			s.foldPeriod(e, r.ID, was, v.Info.KeepDays, save)
		}
		return true
	})
}
