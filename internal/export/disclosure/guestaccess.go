package disclosure

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
)

// guestAccess is what the log says about guests up to the checkpoint, which can be long after the period of a case.
type guestAccess struct {
	names map[event.Principal]string // of all who have been guests
	// lastSeen has an event after which a guest could read a room's history. The guest never gains that access later.
	lastSeen map[event.RoomID]map[event.Principal]event.Offset
}

// findGuestAccess replays the changes of rights.
func (w *writing) findGuestAccess(ctx context.Context) error {
	if !w.Now.HasGuests() {
		return nil
	}
	w.guestAccess.names = map[event.Principal]string{}
	w.guestAccess.lastSeen = map[event.RoomID]map[event.Principal]event.Offset{}
	replay, state := logreplay.ForRights(nil), chat.NewStateToRead()
	err := replay.EachStructural(ctx, w.index, w.Log, event.Offset(w.Size), func(e *event.Envelope) error {
		change := logreplay.AccessChange(state, e, "")
		if err := replay.Apply(ctx, state, e); err != nil {
			return err
		}
		switch {
		case e.Room != "":
			w.guestAccess.note(state, state.GuestsIn(e.Room), e.Offset)
		case change.Everyone:
			w.guestAccess.note(state, state.Guests(), e.Offset)
		default:
			w.guestAccess.note(state, change.People, e.Offset)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("find the rooms of guests: %w", err)
	}
	return nil
}

// note records the guests among some people, and the histories that they can read after an event.
func (a *guestAccess) note(state *chat.State, people []event.Principal, after event.Offset) {
	for _, guest := range people {
		if !state.IsGuest(guest) {
			continue
		}
		account, _ := state.User(guest)
		a.names[guest] = account.Info.DisplayName
		for room := range state.RoomsOfGuest(guest) {
			if !state.ShowsHistory(room.ID) || !state.Rights(room.ID, guest).ReadHistory {
				continue
			}
			if a.lastSeen[room.ID] == nil {
				a.lastSeen[room.ID] = map[event.Principal]event.Offset{}
			}
			a.lastSeen[room.ID][guest] = after
		}
	}
}

// readersAfter returns guests who could read a room's history after an event, sorted. It has all who gained that then.
func (a *guestAccess) readersAfter(room event.RoomID, offset event.Offset) (guests []event.Principal) {
	for guest, seen := range a.lastSeen[room] {
		if seen > offset {
			guests = append(guests, guest)
		}
	}
	slices.Sort(guests)
	return guests
}
