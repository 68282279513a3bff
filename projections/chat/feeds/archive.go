package feeds

import (
	"fmt"
	"slices"
	"time"

	"parley/log/event"
)

// Archives reports whether a feed delivers the messages of a room in a category. Feeds of the nodes' configuration files
// deliver everything.
func (f *Feed) Archives(room event.RoomID, category event.CategoryID) bool {
	i := &f.Info
	if f.Removed || !f.IsArchive() || len(i.Kinds) > 0 && !slices.Contains(i.Kinds, event.KindPosted.String()) {
		return false
	}
	return len(i.Rooms)+len(i.Categories) == 0 || slices.Contains(i.Categories, category) || slices.Contains(i.Rooms, room)
}

// Behind returns why posts are blocked in a room whose category has an archive limit, empty if they are not: a feed has not
// delivered an event within the limit, or no feed archives the room. newest is the last event noted.
func (t *Feeds) Behind(room event.RoomID, category event.CategoryID, info *event.CategoryInfo, newest event.Offset, now event.Time) (why string) {
	for _, name := range info.ArchiveFeeds {
		if f := t.rows.Get(name); f == nil || f.Removed {
			return fmt.Sprintf("feed %s, which the category requires, was removed; create it again or change the category", name)
		}
	}
	found := false
	t.counted(info.ArchiveFeeds, func(f *Feed) bool {
		if !f.Archives(room, category) {
			return true
		}
		found = true
		if since := t.Waits(f, newest); since != 0 && now-since > event.Time(info.ArchiveLag) {
			why = fmt.Sprintf("feed %s is %v behind, but the category allows only %v", f.Name, time.Duration(now-since).Round(time.Second), time.Duration(info.ArchiveLag))
			if f.Paused {
				why += "; the feed is paused: resume it"
			}
		}
		return why == ""
	})
	if !found {
		return "no feed archives the messages; create one or change the category"
	}
	return why
}

// ByRoom reports whether one of these feeds (all, if names is empty) delivers single rooms only, so that Behind differs from
// room to room.
func (t *Feeds) ByRoom(names []string) (by bool) {
	t.counted(names, func(f *Feed) bool {
		by = len(f.Info.Rooms) > 0
		return !by
	})
	return by
}
