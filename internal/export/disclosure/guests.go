package disclosure

import (
	"slices"

	"parley/compliance"
	"parley/internal/export/culling"
	"parley/internal/export/guestlist"
	"parley/log/event"
)

func (w *writing) poolHasGuests() bool { return w.Accounts != nil && w.Accounts.HasGuests() }

// learnGuests notes the guests who have written, or could read, the present event of a cut, if the files show it.
func (w *writing) learnGuests(cut compliance.Cut, e *event.Envelope) {
	if !w.poolHasGuests() || slices.Contains(w.Withheld, e.Room) {
		return
	}
	message, isMessage := event.MessageOf(e)
	if fate := w.Plan.Fate(e.Offset); !isMessage || fate == culling.IsListed || fate == culling.IsWithheld {
		return
	}
	then := cut.State()
	guests := then.GuestsIn(e.Room)
	if author, _ := then.Author(message.By, message.At); then.IsGuest(author) {
		guests = append(guests, author)
	}
	for _, guest := range guests {
		account, _ := then.User(guest)
		w.guests.Add(guest, account.Info.DisplayName, e.Room, e.Offset)
	}
}

// listedGuests returns the guests that the case names. Earlier verifiers would refuse the list.
func (w *writing) listedGuests() []guestlist.Guest {
	if !w.Knows07 {
		return nil
	}
	return w.guests.Guests
}

// writeGuests writes the list of guests, if the case has one.
func (w *writing) writeGuests() error {
	w.LacksGuestList = len(w.listedGuests()) < len(w.guests.Guests)
	if len(w.listedGuests()) == 0 {
		return nil
	}
	_, err := w.whole(guestlist.File, w.guests.CSV())
	return err
}
