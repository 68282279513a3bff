package objects

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// SetPlaces replaces lists of rooms and categories by those of a request. A missing list stays as it is.
func SetPlaces(s *chat.State, rooms *[]event.RoomID, roomNames *[]string, categories *[]event.CategoryID, categoryNames *[]string) error {
	if roomNames != nil {
		listed := *rooms
		*rooms = nil
		for _, n := range namesIn(*roomNames, func(n string) (chat.Room, error) { return FindRoom(s, n) }) {
			if slices.Contains(listed, event.RoomID(n)) { // it may have been removed
				*rooms = append(*rooms, event.RoomID(n))
				continue
			}
			r, err := FindRoom(s, n)
			if err != nil {
				return InField("rooms", err)
			}
			*rooms = append(*rooms, r.ID)
		}
	}
	if categoryNames != nil {
		listed := *categories
		*categories = nil
		for _, n := range namesIn(*categoryNames, func(n string) (chat.Category, error) { return FindCategory(s, n) }) {
			if slices.Contains(listed, event.CategoryID(n)) { // a hold on a removed one still keeps messages
				*categories = append(*categories, event.CategoryID(n))
				continue
			}
			g, err := FindCategory(s, n)
			if err != nil {
				return InField("categories", err)
			}
			*categories = append(*categories, g.ID)
		}
	}
	return nil
}
