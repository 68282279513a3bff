package locked

import (
	"fmt"
	"slices"

	"parley/compliance"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// ShortLock says for people that a feed locks its files for less time than a category that it archives keeps its
// messages. It returns "" if there is no such category, and names the one with the longest retention.
func ShortLock(s *chat.State, fd *chat.Feed) string {
	if !Has(fd) {
		return ""
	}
	settings := Read(compliance.OptionsOf(&fd.Info))
	var longest event.CategoryInfo
	count := 0
	for g := range s.Categories() {
		days, _ := retentionOf(&g.Info)
		if days <= settings.lockDays() || !archivesIn(s, fd, g.ID) {
			continue
		}
		count++
		if most, _ := retentionOf(&longest); days > most {
			longest = g.Info
		}
	}
	if count == 0 {
		return ""
	}
	days, kind := retentionOf(&longest)
	others := ""
	if count > 1 {
		others = fmt.Sprintf(" (the longest of %d categories)", count)
	}
	return fmt.Sprintf("its lock of %s is shorter than the %s of category %+q, %s%s, so its files can be deleted "+
		"before the messages; lengthen the lock of later deliveries with `parley feed set %s --option lock=%dd`",
		plain.Count(settings.lockDays(), "day"), kind, longest.Name, plain.Count(days, "day"), others, fd.Name, days)
}

// retentionOf returns for how long a category needs its files locked. A minimum retention is the time for which
// messages must be kept, whatever the maximum. A category with neither states no period, and needs 0 days.
func retentionOf(g *event.CategoryInfo) (days uint64, kind string) {
	if g.KeepDays > 0 {
		return g.KeepDays, "minimum retention"
	}
	return g.RetentionDays, "retention"
}

// lockDays counts a year as 365.25 days and rounds up, as people do when they give a retention in days.
func (s *Settings) lockDays() uint64 { return uint64(s.days + (s.years*1461+3)/4) }

// archivesIn reports whether a feed delivers the messages of a category, or of one of its rooms.
func archivesIn(s *chat.State, fd *chat.Feed, category event.CategoryID) bool {
	return fd.Archives("", category) || slices.ContainsFunc(fd.Info.Rooms, func(id event.RoomID) bool {
		room, exists := s.Room(id)
		return exists && room.Info.Category == category && fd.Archives(id, category)
	})
}
