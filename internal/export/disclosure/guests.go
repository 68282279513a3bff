package disclosure

import (
	"slices"

	"parley/compliance"
	"parley/internal/export/culling"
	"parley/internal/export/guestlist"
	"parley/log/event"
	"parley/projections/chat"
)

// learnGuests notes the guest who has caused the present event of a cut, and the guests who could read it, then or
// later, if the files show it.
func (w *writing) learnGuests(cut compliance.Cut, e *event.Envelope) {
	if !w.Now.HasGuests() || slices.Contains(w.Withheld, e.Room) {
		return
	}
	if fate := w.Plan.Fate(e.Offset); fate == culling.IsListed || fate == culling.IsWithheld {
		return
	}
	then := cut.State()
	message, isMessage := event.MessageOf(e)
	if !isMessage {
		if name, wasGuest := w.guestAccess.names[e.By]; wasGuest && !isStaff(then, e.By) {
			w.activeGuests.Add(guestlist.Guest{Person: e.By, Name: name, Room: e.Room})
		}
		return
	}
	guests := then.GuestsIn(e.Room)
	if author, _ := then.Author(message.By, message.At); then.IsGuest(author) {
		guests = append(guests, author)
	}
	row := guestlist.Guest{Room: e.Room, First: e.Offset, Last: e.Offset}
	for _, guest := range guests {
		account, _ := then.User(guest)
		row.Person, row.Name = guest, account.Info.DisplayName
		w.guests.Add(row)
	}
	for _, guest := range w.guestAccess.readersAfter(e.Room, e.Offset) {
		if !slices.Contains(guests, guest) {
			row.Person, row.Name, row.Later = guest, w.guestAccess.names[guest], true
			w.guests.Add(row)
		}
	}
}

// isStaff tells a colleague from a guest who had the same address at another time.
func isStaff(s *chat.State, address event.Principal) bool {
	account, exists := s.User(address)
	return exists && account.Info.GuestUntil == 0
}

// addGuestsWithoutMessages ends the list with the other guests who act in the case, or are its subjects.
func (w *writing) addGuestsWithoutMessages() {
	for _, inRooms := range []bool{true, false} {
		for _, row := range w.activeGuests.Guests {
			if (row.Room != "") == inRooms {
				w.guests.AddIfMissing(row)
			}
		}
	}
	for _, person := range w.People {
		if name, wasGuest := w.guestAccess.names[person]; wasGuest && !isStaff(w.Now, person) {
			w.guests.AddIfMissing(guestlist.Guest{Person: person, Name: name})
		}
	}
}

// writeGuests writes the list of guests, if the case has one.
func (w *writing) writeGuests() error {
	if len(w.guests.Guests) == 0 {
		return nil
	}
	_, err := w.whole(guestlist.File, w.guests.CSV())
	return err
}
