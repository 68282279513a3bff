package coverage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"parley/internal/text/plain"
	"parley/log/event"
)

// valueOf returns an option of a feed, "" if it has none.
func valueOf(feed *event.FeedInfo, option string) string {
	for _, o := range feed.Options {
		if o.Name == option {
			return o.Value
		}
	}
	return ""
}

// fewerPlaces reports whether a choice of rooms and categories lacks something of an earlier one. An empty choice has all.
func fewerPlaces(wasRooms []event.RoomID, wasCategories []event.CategoryID, rooms []event.RoomID, categories []event.CategoryID) bool {
	return len(rooms)+len(categories) > 0 && (len(wasRooms)+len(wasCategories) == 0 || Lacks(rooms, wasRooms) || Lacks(categories, wasCategories))
}

// Lacks reports whether a sorted list lacks one of some values.
func Lacks[T cmp.Ordered](list, wanted []T) bool {
	return slices.ContainsFunc(wanted, func(v T) bool { _, has := slices.BinarySearch(list, v); return !has })
}

// Sooner reports whether an end is before another one. 0 is never.
func Sooner[T ~uint64 | ~int64](a, b T) bool { return a != 0 && (b == 0 || a < b) }

func KeptFor(days uint64) string {
	if days == 0 {
		return "for ever"
	}
	return "for " + plain.Count(days, "day")
}

func Because(what string, ways []string) string {
	if len(ways) == 0 {
		return ""
	}
	const most = 20
	if len(ways) > most {
		ways = append(ways[:most:most], fmt.Sprintf("and %d more", len(ways)-most))
	}
	return what + ": " + strings.Join(ways, ", ")
}
