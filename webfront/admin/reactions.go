package admin

import (
	"context"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// annotate gives a message of a room its pin and its reactions.
func (a *API) annotate(ctx context.Context, s *chat.State, room event.RoomID, m *adminapi.Message) error {
	if m.Pinned = s.IsPinned(room, m.ID); a.Timeline == nil {
		return nil
	}
	t, err := a.Timeline(ctx)
	if err != nil {
		return err
	}
	all, err := t.AllReactions(room, m.ID)
	if len(all) > 0 {
		m.Reactions = &all
	}
	return err
}
