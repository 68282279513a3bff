package holds

import (
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/internal/people"
	"parley/projections/internal/table"
)

// conversation lists everybody who has taken part in a direct conversation. The room's members would not do, because
// people leave, accounts are removed, and imported authors may never have had an account.
type conversation struct {
	room    event.RoomID `wire:"1"`
	parties []party      `wire:"2"`

	// The review items of a removed room remain, and an import can make a room with its id again.
	removed bool    `wire:"3"`
	former  []party `wire:"4"` // of the removed rooms with this id
}

// party is the person who had an address at a time.
type party struct {
	address event.Principal `wire:"1"`
	at      event.Time      `wire:"2"`
}

// DirectPrefix begins the names of direct conversations, and of the rooms of imported direct messages.
const DirectPrefix = "Direct: "

// IsImportedConversation reports whether a room that is created with some properties and roles has imported direct
// messages. Converters make a secret room of them, named like a direct conversation, whose people are plain members.
// A user cannot make such a room, because its creator would manage it. For holds, searches and exports the room is a
// direct conversation for good, whatever is changed later. For everything else it is a room.
func IsImportedConversation(info *event.RoomInfo, roles []event.Access) bool {
	isMore := func(a event.Access) bool { return a.Role&^event.RoleMember != 0 || directory.IsCollective(a.Principal) }
	return info.Direct == 0 && info.Privacy == event.PrivacySecret && strings.HasPrefix(info.Name, DirectPrefix) &&
		!slices.ContainsFunc(roles, isMore)
}

// AddConversation records that a room is a direct conversation, even if it has no party yet.
func (h *Holds) AddConversation(save table.Saver, room event.RoomID) {
	if !h.IsConversation(room) {
		row, _ := h.conversations.Value(room)
		h.conversations.Put(save, &conversation{room: room, former: row.former})
	}
}

// IsConversation reports whether the parties of a room are recorded.
func (h *Holds) IsConversation(room event.RoomID) bool {
	row := h.conversations.Get(room)
	return row != nil && !row.removed
}

// AddParty records that the person who had an address at a time takes part in a direct conversation.
func (h *Holds) AddParty(save table.Saver, b *people.Book, room event.RoomID, address event.Principal, at event.Time) {
	row, _ := h.conversations.Value(room)
	person, _ := b.At(address, at)
	for _, known := range row.parties {
		if owner, _ := b.At(known.address, known.at); known.address == address && owner.ID == person.ID {
			return
		}
	}
	parties := append(slices.Clip(row.parties), party{address, at})
	h.conversations.Put(save, &conversation{room: room, parties: parties, former: row.former})
}

// Parties returns everybody who is recorded as a party to a direct conversation.
func (h *Holds) Parties(room event.RoomID) (all []event.Party) {
	row, _ := h.conversations.Value(room)
	for _, p := range row.parties {
		all = append(all, event.Party{User: p.address, At: p.at})
	}
	return all
}

// KeepParties comes before Dropped, so that WasEverParty still knows the parties of a removed direct conversation. The
// row stays for good, because a verdict on the conversation can be corrected at any time.
func (h *Holds) KeepParties(save table.Saver, room event.RoomID) {
	if row := h.conversations.Get(room); row != nil {
		former := slices.Concat(row.former, row.parties)
		h.conversations.Put(save, &conversation{room: room, removed: true, former: former})
	}
}

// WasEverParty reports whether the owner of an address is a party to a direct conversation, even if that was removed.
func (h *Holds) WasEverParty(b *people.Book, room event.RoomID, user event.Principal) bool {
	row := h.conversations.Get(room)
	if row == nil {
		return false
	}
	person := b.Find(user)
	isPerson := func(p party) bool { return person.Has(p.address, p.at) }
	return slices.ContainsFunc(row.parties, isPerson) || slices.ContainsFunc(row.former, isPerson)
}

// KnowsParty reports whether one of some people is recorded as a party to a direct conversation.
func (h *Holds) KnowsParty(room event.RoomID, among event.Tenures) bool {
	return h.hasParty(room, among.Has)
}

func (h *Holds) hasParty(room event.RoomID, wanted func(event.Principal, event.Time) bool) bool {
	row, _ := h.conversations.Value(room)
	return slices.ContainsFunc(row.parties, func(p party) bool { return wanted(p.address, p.at) })
}

// keepsConversation reports whether a hold keeps what everybody wrote in a room, because the room is a direct
// conversation of a custodian.
func (h *Holds) keepsConversation(name string, custodians *found, room event.RoomID) bool {
	info := &h.rows.Get(name).Info
	if !info.KeepsConversations() {
		return false
	}
	_, listed := slices.BinarySearch(info.Conversations, room)
	return listed || h.hasParty(room, custodians.has)
}
