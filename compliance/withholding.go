package compliance

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/export/omission"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/named"
)

// withholding has the rooms that a case leaves out although it selects them.
type withholding struct {
	messages map[event.RoomID]int  // has a key for each withheld room
	counted  event.Offset          // the last message in the counts; a run can be read several times
	note     func(*event.Envelope) // unless nil, gets each counted message
}

// hasRoom reports whether a room is withheld. w may be nil.
func (w *withholding) hasRoom(room event.RoomID) bool {
	if w == nil {
		return false
	}
	_, withheld := w.messages[room]
	return withheld
}

// withholdsRoom reports whether a case leaves a room out. f may be nil.
func (f *Filter) withholdsRoom(room event.RoomID) bool { return f != nil && f.withheld.hasRoom(room) }

// withholdsEvent reports whether a case leaves out an event that it selects, and counts the messages among these.
func (f *Filter) withholdsEvent(before *chat.State, e *event.Envelope) bool {
	if f == nil || f.withheld == nil {
		return false
	}
	if search, ok := e.Event.(*event.MessageSearched); ok {
		isShown := func(room event.RoomID) bool { return f.covers(before, room) && !f.withholdsRoom(room) }
		return slices.ContainsFunc(search.Rooms, f.withholdsRoom) && !slices.ContainsFunc(search.Rooms, isShown)
	}
	if !f.withholdsRoom(e.Room) {
		return omission.WithAllRoomsOnly(e.Kind())
	}
	if _, isMessage := event.MessageOf(e); isMessage && e.Offset > f.withheld.counted {
		f.withheld.messages[e.Room]++
		f.withheld.counted = e.Offset
		if f.withheld.note != nil {
			f.withheld.note(e)
		}
	}
	return true
}

// searchesWithheld reports whether a search was also in a withheld room.
func (f *Filter) searchesWithheld(search *event.MessageSearched) bool {
	return f != nil && f.withheld != nil && (search.Everywhere || slices.ContainsFunc(search.Rooms, f.withholdsRoom))
}

// findWithheld finds the rooms that the auditor wants left out. Each name must mean one room, because a production
// must neither reveal nor lack a room by accident.
func (c *Case) findWithheld(names *named.Names) error {
	for _, name := range c.asked.Withhold {
		found, err := names.Rooms(name)
		if err != nil {
			return fmt.Errorf("cannot withhold: %w", err)
		}
		if len(found) > 1 {
			const text = "cannot withhold: %d rooms have or had the name %q: %q: %w"
			return fmt.Errorf(text, len(found), name, found, named.ErrMany)
		}
		c.Withheld = append(c.Withheld, found[0])
	}
	if len(c.Withheld) == 0 {
		return nil
	}
	slices.Sort(c.Withheld)
	c.Withheld = slices.Compact(c.Withheld)
	c.withheld = &withholding{messages: map[event.RoomID]int{}}
	for _, room := range c.Withheld {
		c.withheld.messages[room] = 0
	}
	if len(c.Rooms) > 0 && len(c.notWithheld(c.Rooms)) == 0 {
		return chat.Refuse(chat.CodeInvalid, "every chosen room is also withheld; choose another room, or none for all")
	}
	return nil
}

func (c *Case) notWithheld(rooms []event.RoomID) []event.RoomID {
	return slices.DeleteFunc(slices.Clone(rooms), c.withheld.hasRoom)
}

// WithheldMessages returns, after Write, how many messages of a withheld room the case selects and leaves out.
func (c *Case) WithheldMessages(room event.RoomID) int { return c.withheld.messages[room] }

// CheckWithheld returns an error if the stored bytes of the events up to last reveal a withheld room.
func (c *Case) CheckWithheld(ctx context.Context, src Source, last event.Offset) error {
	if len(c.Withheld) == 0 || c.asked.SelectedOnly {
		return nil
	}
	found := c.asked.Index.Find(c.asked.First, last, auditindex.All{auditindex.Rooms(c.Withheld...)})
	return found.Skim(ctx, src, c.CheckStored)
}

// CheckStored returns an error if the stored bytes of an event reveal a withheld room.
func (c *Case) CheckStored(e *event.Envelope) error {
	if e.Salted || !c.withheld.hasRoom(e.Room) {
		return nil
	}
	return chat.Refuse(chat.CodeInvalid, "cannot withhold room %s: the proof of a complete export needs its event %d, "+
		"which is from before format 0.3 and can reveal names and texts; leave out --selected-only=false",
		e.Room, e.Offset)
}
