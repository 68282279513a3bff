package compliance

import (
	"parley/log/event"
	"parley/projections/chat"
)

// seals reports whether a case has a selected event only in its proof, because of its plan. It must get all selected
// events, in order. f may be nil.
func (f *Filter) seals(e *event.Envelope) bool {
	if f == nil || f.sieve == nil {
		return false
	}
	if f.sieve.Seals(e) {
		return true
	}
	f.sieve.NoteLinks(e.Offset, linkedFiles(e))
	return false
}

// linkedFiles returns the shared files that a message links to.
func linkedFiles(e *event.Envelope) (files []event.FileID) {
	message, _ := event.MessageOf(e)
	for _, link := range message.Links {
		if id, ok := chat.ParseFileURI(link.URI); ok && link.Kind == event.LinkFile {
			files = append(files, id)
		}
	}
	return files
}

// visitSealed takes a sealed event while it is the present event of a cut.
func (c *Case) visitSealed(cut Cut, e *event.Envelope) error {
	c.noteActive(e)
	c.received.note(e)
	if c.OnSealed == nil {
		return nil
	}
	return c.OnSealed(cut, e)
}

// ScopeTest returns a function that reports whether an event in the range of the case is in its scope, whatever Plan
// says. It is false for events outside of rooms. The case must have caught up with its checkpoint.
func (c *Case) ScopeTest() func(*event.Envelope) bool {
	filter := c.scopeFilter()
	return func(e *event.Envelope) bool {
		return e.Room != "" && !c.withheld.hasRoom(e.Room) && filter.wants(new(cursor), e)
	}
}

// scopeFilter returns the filter for the rooms, people and period of the case. It leaves nothing of these out.
func (c *Case) scopeFilter() *Filter {
	filter := &Filter{rooms: set(c.Rooms), people: set(c.People), during: c.During, byOthers: c.ByOthers(),
		byAuthor: c.asked.ByAuthor, roomRanges: c.asked.RoomRanges, isCase: true}
	if c.ByPosting {
		filter.period = &event.Period{Since: c.asked.Since, Until: c.asked.Until}
	}
	return filter
}
