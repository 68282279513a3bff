package dump

import (
	"maps"
	"slices"

	"parley/log/event"
)

// Disclosure says what the lines of a query can contain. See also Query.Widened.
func (p *Prepared) Disclosure() event.Disclosure {
	var content event.Content
	for _, k := range event.Kinds() {
		if p.m.kinds == nil || p.m.kinds[k] {
			content |= k.Traits().Content
		}
	}
	return event.Disclosure{
		Messages:    !p.q.Reads && content.Has(event.ContentMessage),
		Details:     !p.q.Reads && content.Has(event.ContentRoom|event.ContentRoomText),
		SearchWords: content.Has(event.ContentSearch),
		Rooms:       slices.Sorted(maps.Keys(p.m.rooms)),
		People:      slices.Clone(p.m.users),
		First:       p.q.From,
		Last:        p.q.To,
		Since:       p.q.Since,
		Until:       p.q.Until,
	}
}
