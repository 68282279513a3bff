package dump

import (
	"maps"
	"slices"

	"parley/log/event"
)

// Disclosure says what the lines of a query can contain. See also Query.Widened.
func (p *Prepared) Disclosure() event.Disclosure {
	selects := func(kinds ...event.Kind) bool {
		return p.m.kinds == nil || slices.ContainsFunc(kinds, func(k event.Kind) bool { return p.m.kinds[k] })
	}
	return event.Disclosure{
		// A removal can have a text that takes the place of the messages.
		Messages: !p.q.Reads && selects(event.KindPosted, event.KindMessageImported, event.KindMessagesRemoved),
		Details:  !p.q.Reads && selects(event.KindRoomCreated, event.KindRoomChanged, event.KindRoomRemoved),
		SearchWords: selects(event.KindMessageSearched, event.KindMessagesRemoved, event.KindAdminRead,
			event.KindAdminRefused),
		Rooms:  slices.Sorted(maps.Keys(p.m.rooms)),
		People: slices.Clone(p.m.users),
		First:  p.q.From,
		Last:   p.q.To,
		Since:  p.q.Since,
		Until:  p.q.Until,
	}
}

// ShowsMessages reports whether the answer to a request of an administrator may have messages or files. The text of a
// request cannot rule that out, so it is always true.
//
// Deprecated: use the Scope of the event.AdminRead.
func ShowsMessages(string) bool { return true }

// Monitors reports whether the answer to a request of an administrator surely has neither messages nor the words of
// searches. The text of a request cannot show that, so it is always false.
//
// Deprecated: use the Scope of the event.AdminRead.
func Monitors(string) bool { return false }
