package views

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
	"parley/sipfront/commands"
)

// scanRooms searches rooms without the index. It sorts them by name, not by how well they match.
func scanRooms(st *chat.State, q commands.RoomQuery) []event.RoomID {
	terms := strings.Fields(words.Fold(q.Text))
	if matchOf(q.Match) == search.Phrase {
		terms = []string{strings.Join(terms, " ")}
	}
	terms = slices.Compact(slices.Sorted(slices.Values(terms)))
	needed := len(terms)
	if matchOf(q.Match) == search.AnyWord {
		needed = min(needed, 1)
	}
	names := map[event.RoomID]string{}
	for room := range st.Rooms() {
		if q.Visible != nil && !q.Visible(room.ID) {
			continue
		}
		name := words.Fold(room.Info.Name)
		text := name
		if q.Descriptions {
			text += "\n" + words.Fold(room.Info.Description)
		}
		if countContained(text, terms) >= needed {
			names[room.ID] = name
		}
	}
	found := slices.SortedFunc(maps.Keys(names), func(a, b event.RoomID) int {
		return cmp.Or(cmp.Compare(names[a], names[b]), cmp.Compare(a, b))
	})
	return found[:min(len(found), cmp.Or(q.Limit, search.MaxRooms), search.MaxRooms)]
}

func countContained(text string, terms []string) (count int) {
	for _, term := range terms {
		if strings.Contains(text, term) {
			count++
		}
	}
	return count
}
