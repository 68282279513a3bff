package disclosure

import (
	"cmp"
	"maps"
	"slices"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/log/event"
	"parley/projections/chat"
)

// pageNames collects what the page of a case needs to call rooms and authors by their names.
type pageNames struct {
	rooms   map[event.RoomID]roomName
	periods map[ownedAddress]event.Tenure // from the first to the last message
}

// roomName is the name that a room has after its last selected event, and the event that gave it.
type roomName struct {
	name  string
	given event.Offset
}

// ownedAddress is an address during the time in which one person had it.
type ownedAddress struct {
	person  event.Principal // the address that means this person now
	address event.Principal
	until   event.Time
}

// learnNames follows a selected event if the case has a page. It returns the rooms on whose pages the event appears.
func (w *writing) learnNames(cut compliance.Cut, e *event.Envelope) (rooms []event.RoomID) {
	if !w.WithPage || contents.Omits(w.Settings.Adapter, e.Event) {
		return nil
	}
	if message, ok := event.MessageOf(e); ok {
		w.names.learnAuthor(w.Now, message.By, message.At)
	}
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		w.names.rooms[e.Room] = roomName{v.Info.Name, e.Offset}
		return nil
	case *event.RoomChanged:
		w.names.rooms[e.Room] = roomName{v.Info.Name, e.Offset}
		return nil
	case *event.RoomRemoved: // the event has the name
		delete(w.names.rooms, e.Room)
		return nil
	case *event.MessageSearched:
		rooms = slices.DeleteFunc(slices.Clone(v.Rooms), func(id event.RoomID) bool { return !cut.Covers(id) })
	}
	for _, part := range cut.Parts(*e) {
		rooms = append(rooms, part.Room)
	}
	rooms = append(rooms, e.Room)
	for _, id := range rooms {
		if room, ok := cut.State().Room(id); ok {
			w.names.rooms[id], w.named[room.Revision] = roomName{room.Info.Name, room.Revision}, true
		}
	}
	return rooms
}

func (n *pageNames) learnAuthor(now *chat.State, address event.Principal, at event.Time) {
	person, _ := now.Author(address, at)
	owner, _ := now.People().At(address, at)
	key := ownedAddress{person, address, owner.Until}
	period, known := n.periods[key]
	if !known {
		period = event.Tenure{Address: address, From: at, To: at}
	}
	period.From, period.To = min(period.From, at), max(period.To, at)
	n.periods[key] = period
}

// authors returns the authors who wrote under several addresses, or under an address of another author.
func (n *pageNames) authors() (out []event.Tenures) {
	byPerson, uses := map[event.Principal]event.Tenures{}, map[event.Principal]int{}
	for key, period := range n.periods {
		byPerson[key.person] = append(byPerson[key.person], period)
		uses[key.address]++
	}
	for _, person := range slices.Sorted(maps.Keys(byPerson)) {
		periods := byPerson[person]
		if len(periods) > 1 || uses[periods[0].Address] > 1 {
			slices.SortFunc(periods, func(a, b event.Tenure) int {
				return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Address, b.Address))
			})
			out = append(out, periods)
		}
	}
	return out
}

// discloseLastNames lets the reader of a complete case know the rooms at its end, where the page takes their names.
// It discloses a later change of a room only if the name is still the same.
func (w *writing) discloseLastNames() {
	if len(w.Rooms) > 0 { // the reader has their last names
		return
	}
	for id, last := range w.names.rooms {
		room, exists := w.StateAfter().Room(id)
		if exists && room.Revision != last.given && room.Info.Name == last.name {
			w.named[room.Revision] = true
		}
	}
}

// describePeople completes what proof.json says about the people, once the files are written.
func (w *writing) describePeople() {
	w.addGuestsWithoutMessages()
	w.about.Mentioned, w.about.Guests = w.mentioned.List(), w.guests.Guests
	w.about.Custodians = proof.Custodians{WithConversations: w.Asked().WithConversations,
		Conversations: w.ActiveConversations(), Groups: w.Groups, Authors: w.names.authors()}
	w.about.WithRooms, w.about.ImportedConversations = w.Asked().WithRooms, w.ImportedConversations()
	received := w.Received()
	for _, room := range received.Rooms() {
		w.about.Received = append(w.about.Received, proof.ReceivedRoom{Room: room, Ranges: received[room]})
	}
	for _, owner := range w.EarlierOwners {
		if w.Asked().SelectedOnly { // its receiver must learn nothing about other people
			owner.Name, owner.Address = "", ""
		}
		w.about.EarlierOwners = append(w.about.EarlierOwners, owner)
	}
}
