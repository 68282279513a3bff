package admin

import (
	"net/http"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// unusedFirstRoom returns the room that parley init has made, if it is the only room of a category and has never had
// a message. In release 0.4 that category began empty, so scripts remove it without removing the room.
func unusedFirstRoom(s *chat.State, id event.CategoryID) (chat.Room, bool) {
	category, _ := s.Category(id)
	first, exists := s.RoomByName("general")
	if !exists || category.Info.Name != "General" || first.Info.Category != id || first.LastMessage != 0 {
		return chat.Room{}, false
	}
	for room := range s.Rooms() {
		if room.Info.Category == id && room.ID != first.ID {
			return chat.Room{}, false
		}
	}
	return first, true
}

// removeCategory removes a category, and with it the unused room of parley init.
func (a *API) removeCategory(w http.ResponseWriter, r *http.Request, o chat.Origin, c *chat.RemoveCategory,
	done func(chat.Outcome) error,
) error {
	room, hasRoom := unusedFirstRoom(a.Pool.State(), c.ID)
	if !hasRoom {
		return a.core.Submit(w, r, o, c, done)
	}
	removal := &chat.RemoveRoom{ID: room.ID, OnlyUnused: true}
	first := chat.Request{Origin: core.PartOrigin(o, "first room"), Command: removal}
	second := chat.Request{Origin: o, Command: c}
	if !a.areAllowed(first, second) {
		return a.core.Submit(w, r, o, c, done) // it names the room
	}
	core.AddWarning(w, `the empty room "general" is removed with its category`)
	if core.AsksWhatIf(r) {
		core.AddWarning(w, "this preview shows the removal of the room; that of the category would follow")
		return a.core.Foresee(r.Context(), w, first)
	}
	if _, err := a.Pool.Submit(r.Context(), first); err != nil {
		return err
	}
	return a.core.Submit(w, r, o, c, done)
}

// areAllowed reports whether the pool would accept some requests, one after the other and without an approval.
func (a *API) areAllowed(requests ...chat.Request) bool {
	s := a.Pool.Scratch()
	for _, request := range requests {
		env := a.core.TrialEnv()
		decision, err := chat.Decide(s, request, env)
		if err != nil || len(decision.Needs) > 0 || s.FoldDrafts(decision.Events, max(env.At, s.At())) != nil {
			return false
		}
	}
	return true
}
