package objects

import (
	"parley/log/event"
	"parley/projections/chat"
)

// SetPlaces replaces lists of rooms and categories by those of a request. A missing list stays as it is.
func SetPlaces(s *chat.State, rooms *[]event.RoomID, roomNames *[]string, categories *[]event.CategoryID, categoryNames *[]string) error {
	if roomNames != nil {
		*rooms = nil
		for _, n := range namesIn(*roomNames, func(n string) (chat.Room, error) { return FindRoom(s, n) }) {
			r, err := FindRoom(s, n)
			if err != nil {
				return InField("rooms", err)
			}
			*rooms = append(*rooms, r.ID)
		}
	}
	if categoryNames != nil {
		*categories = nil
		for _, n := range namesIn(*categoryNames, func(n string) (chat.Category, error) { return FindCategory(s, n) }) {
			g, err := FindCategory(s, n)
			if err != nil {
				return InField("categories", err)
			}
			*categories = append(*categories, g.ID)
		}
	}
	return nil
}
