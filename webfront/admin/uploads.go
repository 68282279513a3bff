package admin

import (
	"context"

	"parley/log/event"
	"parley/projections/chat"
)

// look is objects.Env.Look, which also refuses to remove a room whose unposted uploads a legal hold keeps.
func (a *API) look(ctx context.Context, s *chat.State, c chat.Command) error {
	if removal, ok := c.(*chat.RemoveRoom); ok {
		if err := a.checkUploadsNotHeld(ctx, s, removal.ID); err != nil {
			return err
		}
	}
	return a.core.Env.Look(ctx, s, c, a.Now())
}

func (a *API) checkUploadsNotHeld(ctx context.Context, s *chat.State, room event.RoomID) error {
	keeps := s.LastingKeeps(room) // enough here, because no forward can keep an unposted upload
	if len(keeps) == 0 {
		return nil
	}
	uploads, err := a.core.Unposted(ctx, s)
	if err != nil {
		return err
	}
	for _, file := range uploads {
		for _, keep := range keeps {
			if file.Room == room && keep.Covers(file.Offset, file.By, file.At) {
				return chat.Refuse(chat.CodeConflict, "cannot remove room %s: file %s, which was uploaded and never "+
					"posted, is kept by legal hold %q", room, file.ID, keep.Hold).Breaks(chat.RuleHold, "")
			}
		}
	}
	return nil
}
