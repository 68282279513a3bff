package rooms

import (
	"fmt"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/state"
)

// RuleShortest is the rule for the minimum retention.
const RuleShortest = "H2"

// Early collects messages that are younger than the shortest retention, for a refusal.
type Early struct {
	count int
	last  uint64 // id of the one that is kept longest
	until event.Time
	by    state.Period
}

// Look adds a message if it is kept at the time now.
func (f *Early) Look(all state.Periods, m event.MessageRef, at, now event.Time) {
	until, by := state.LongestPeriod(all, m.Offset, at)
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
	return refusal.InRoom(room, refusal.CodeConflict, "cannot %s %s: %s until %s, %s. You can hide %s from users instead (message rm --hide)",
		what, room, which, refusal.ToSecond((f.until+second-1)/second*second),
		state.PeriodText(&f.by), them).Breaks(RuleShortest, "")
}

// CheckRetention refuses a shortest retention that is above the longest.
func CheckRetention(what string, info *event.CategoryInfo) error {
	switch {
	case info.KeepDays > holds.MaxDays:
		return refusal.Refuse(refusal.CodeInvalid,
			"cannot %s category %q: the minimum retention is %d days; use 1 to %d, or 0 for none", what, info.Name,
			info.KeepDays, holds.MaxDays)
	case info.RetentionDays != 0 && info.KeepDays > info.RetentionDays:
		return refusal.Refuse(refusal.CodeInvalid,
			"cannot %s category %q: its minimum retention (--keep-at-least), %s, is above its longest "+
				"(--retention), %s",
			what, info.Name, plain.Count(info.KeepDays, "day"), plain.Count(info.RetentionDays, "day"))
	}
	return nil
}

// byBothTimes checks a removal by the clock, and by the time that is sure even if the clock has leapt.
func (d Decider) byBothTimes(room event.RoomID, check func(now event.Time) error) error {
	if err := check(d.Env.At); err != nil {
		return err
	}
	if sure := d.State.SureTime(d.Env.At); sure < d.Env.At && check(sure) != nil {
		return refusal.InRoom(room, refusal.CodeConflict, "cannot erase in room %s: its minimum retention is over "+
			"only if the clock is right, and the pool has recorded nothing for a long time. "+
			"Check that the nodes show today's date, and run `parley pool resume` first", room).Breaks(RuleShortest, "")
	}
	return nil
}

// mayErase refuses to remove listed messages too early. Without facts they count as posted now.
//
// Rule H2: Nothing is erased before its [minimum retention](../compliance/retention.md) has ended, even if the period
// was lowered or the room was moved. Messages can still be
// [hidden](../compliance/erasing.md#hide-a-message-that-you-must-keep).
func (d Decider) mayErase(c *RemoveMessages) error {
	return d.byBothTimes(c.Room, func(now event.Time) error { return d.mayEraseAt(c, now) })
}

func (d Decider) mayEraseAt(c *RemoveMessages, now event.Time) error {
	var early Early
	periods := d.State.Shortest(c.Room)
	for i, m := range c.Messages {
		at := d.Env.At
		if len(c.Facts) == len(c.Messages) {
			at = c.Facts[i].At
		}
		early.Look(periods, m, at, now)
	}
	return early.Refusal("remove messages of room", c.Room)
}

// mayEraseUpTo refuses to remove all messages up to a time too early. What the look does not cover counts as posted at that time.
func (d Decider) mayEraseUpTo(what string, room event.RoomID, until event.Time, look *Look) error {
	return d.byBothTimes(room, func(now event.Time) error { return d.mayEraseUpToAt(what, room, until, look, now) })
}

func (d Decider) mayEraseUpToAt(what string, room event.RoomID, until event.Time, look *Look, now event.Time) error {
	var early Early
	periods, last := d.State.Shortest(room), d.State.LastMessage(room)
	switch {
	case last == 0:
	case look.To != last || look.Periods < d.State.Head.Lengthened || look.Until > now:
		early.Look(periods, event.MessageRef{}, until, now)
	default: // the caller could not read the messages that are in no history
		if t := d.State.HoldTable.Trail(room); t.First.MessageID != 0 && t.FirstAt <= until {
			early.Look(periods, event.MessageRef{Offset: t.First.Offset}, min(t.LastAt, until), now)
		}
	}
	return early.Refusal(what, room)
}

// mayEraseFiles refuses to remove files too early that no message has had. The others go with their messages.
func (d Decider) mayEraseFiles(c *RemoveFiles) error {
	return d.byBothTimes(c.Room, func(now event.Time) error { return d.mayEraseFilesAt(c, now) })
}

func (d Decider) mayEraseFilesAt(c *RemoveFiles, now event.Time) error {
	periods := d.State.Shortest(c.Room)
	for i, f := range c.Files {
		at := d.Env.At
		if len(c.Unposted) == len(c.Files) {
			at = c.Unposted[i]
		}
		if until, by := state.LongestPeriod(periods, f.Offset, at); at != 0 && until > now {
			return refusal.InRoom(c.Room, refusal.CodeConflict, "cannot remove file %s: it is kept until %s, %s",
				f.File, refusal.ToSecond(until), state.PeriodText(&by)).Breaks(RuleShortest, "")
		}
	}
	return nil
}
