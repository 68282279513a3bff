package core

import (
	"fmt"
	"net/http"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// warnOfPurge warns if a command gives rooms a shorter maximum retention. s is the state before it.
func warnOfPurge(w http.ResponseWriter, s *chat.State, c chat.Command) {
	daysOf := func(id event.CategoryID) uint64 {
		category, _ := s.Category(id)
		return category.Info.RetentionDays
	}
	var category event.CategoryID // that has the messages now
	var days uint64
	switch c := c.(type) {
	case *chat.ChangeCategory:
		category, days = c.ID, c.Info.RetentionDays
	case *chat.ChangeRoom:
		room, _ := s.Room(c.ID)
		category, days = room.Info.Category, daysOf(c.Info.Category)
	}
	if was := daysOf(category); days == 0 || was != 0 && days >= was {
		return
	}
	AddWarnings(w, []string{fmt.Sprintf("messages older than %s will be erased for good within minutes; "+
		"`parley category purge %s --retention %d --what-if` counts them", plain.Count(days, "day"), category, days)})
}
