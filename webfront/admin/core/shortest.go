package core

import (
	"fmt"
	"net/http"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// warnOfPeriod says what follows if a command gives rooms another shortest retention. s is the state before it.
func (a *Server) warnOfPeriod(w http.ResponseWriter, s *chat.State, c chat.Command) {
	daysOf := func(id event.CategoryID) uint64 {
		g, _ := s.Category(id)
		return g.Info.KeepDays
	}
	var was, days uint64
	switch c := c.(type) {
	case *chat.CreateCategory:
		days = c.Info.KeepDays
	case *chat.ChangeCategory:
		was, days = daysOf(c.ID), c.Info.KeepDays
	case *chat.ChangeRoom:
		room, _ := s.Room(c.ID)
		was, days = daysOf(room.Info.Category), daysOf(c.Info.Category)
	}
	if was == days {
		return
	}
	longer := max(was, days)
	age := fmt.Sprintf("%d days", longer)
	if longer == 1 {
		age = "1 day"
	}
	text := "nobody can erase a message or file before it is %s old: one of today stays until %s. This cannot be taken back: a lower number applies only to later messages"
	if days < was {
		text = "the messages and files that are there still cannot be erased before they are %s old: one of today " +
			"stays until %s. Only later ones have the new minimum retention"
	}
	w.Header().Add(adminapi.WarningHeader, fmt.Sprintf(text, age, time.Unix(0, int64(a.Now()+event.Time(longer)*holds.Day)).UTC().Format(time.DateOnly)))
}
