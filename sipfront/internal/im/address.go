package im

import (
	"net/url"
	"slices"
	"strings"

	"parley/internal/front/access/apart"
	"parley/internal/front/access/gate"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// This file says what an address means for a user. A client answers to the address from which a message came, so an
// address never comes to mean a second room or conversation for the same user.

// These begin the user part of the address of a room, and of a direct conversation.
const (
	roomUser         = "room-"
	conversationUser = "direct-"
)

// An Addressee is what a MESSAGE to an address reaches. Without a Room and a Refusal, that is no room: it is a person,
// a direct conversation or the service.
type Addressee struct {
	Room    chat.Room
	Refusal *chat.Refusal
	Hidden  event.RoomID // a room that the refusal conceals
}

// Resolve returns the room that an address means for a user: the one that its window has shown, or else the one with
// its name. If the user could mean either, it refuses. A room that is hidden from the user changes no result.
func Resolve(st *chat.State, user, address event.Principal) Addressee {
	return resolve(st, user, address, func(name string) []event.RoomID { return roomsShownAt(st, user, name) })
}

// Resolver returns Resolve for many addresses of one user. It reads the user's settings only once.
func Resolver(st *chat.State, user event.Principal) func(address event.Principal) Addressee {
	byName := map[string][]event.RoomID{}
	for name, id := range windowsOf(st, user) {
		byName[name] = addRoom(byName[name], id)
	}
	shownAt := func(name string) []event.RoomID { return slices.Clip(byName[name]) }
	return func(address event.Principal) Addressee { return resolve(st, user, address, shownAt) }
}

func resolve(st *chat.State, user, address event.Principal, shownAt func(name string) []event.RoomID) Addressee {
	name, ok := roomName(st, address)
	if ok { // without a port
		local, _, _ := strings.Cut(address.Address(), "@")
		address = event.UserPrincipal(local + "@" + st.Domain())
	}
	isPerson := st.Enabled(address)
	switch {
	case !ok && strings.HasPrefix(address.Address(), roomUser) && !isPerson:
		return noSuchRoom("")
	case !ok:
		return Addressee{}
	case event.IsGUID(name): // even if a room has this GUID as its name
		return roomUnlessHidden(st, user, event.RoomID(name))
	}
	holder, _ := st.RoomByName(name)
	named := roomUnlessHidden(st, user, holder.ID)
	shown := shownAt(name)
	switch {
	case len(shown) == 0 && named.Refusal != nil && isPerson:
		return Addressee{}
	case len(shown) == 0 && named.Refusal != nil:
		return named
	case len(shown) == 0 && mayShowPerson(st, user, address, &holder):
	case len(shown) == 0 && hasTooManyWindows(st, user):
		return Addressee{Refusal: TooManyWindows(st, &holder)}
	case len(shown) == 0:
		return named
	case len(shown) > 1:
	case shown[0] == holder.ID, !isPerson && !mayBeNamed(st, user, holder.ID):
		return roomUnlessHidden(st, user, shown[0])
	}
	return Addressee{Refusal: ambiguous(st, user, address, addRoom(shown, holder.ID))}
}

// roomName returns the name or the GUID in the address of a room. It is the same for all spellings of the address.
func roomName(st *chat.State, address event.Principal) (name string, ok bool) {
	name, ok = st.RoomNameIn(address)
	if unescaped, err := url.PathUnescape(name); err == nil {
		name = unescaped
	}
	return event.FoldName(name), ok
}

// IsPresentAddress reports whether an address has the GUID or the present name of a room.
func IsPresentAddress(st *chat.State, address event.Principal, room *chat.Room) bool {
	name, _ := roomName(st, address)
	return name == string(room.ID) || name == event.FoldName(room.Info.Name)
}

// roomUnlessHidden treats a hidden room as one that does not exist, because whatever comes from a room has its name.
func roomUnlessHidden(st *chat.State, user event.Principal, id event.RoomID) Addressee {
	room, exists := st.Room(id)
	if !exists {
		return noSuchRoom("")
	}
	rights := st.Rights(id, user)
	secret := room.Info.Privacy == event.PrivacySecret && !rights.Member && !rights.Manager
	if secret || apart.KeptOut(st, id, user) {
		return noSuchRoom(id)
	}
	return Addressee{Room: room}
}

// mayBeNamed reports whether a refusal may tell a user of a room.
func mayBeNamed(st *chat.State, user event.Principal, id event.RoomID) bool {
	return roomUnlessHidden(st, user, id).Refusal == nil && st.Rights(id, user).See
}

// ErrNoSuchRoom is the refusal for the address of a room that does not exist, or is hidden.
var ErrNoSuchRoom = chat.Refuse(chat.CodeNotFound, "there is no such room.")

func noSuchRoom(hidden event.RoomID) Addressee {
	return Addressee{Refusal: ErrNoSuchRoom, Hidden: hidden}
}

// ambiguous refuses an address, and says how to reach what the user may have meant.
func ambiguous(st *chat.State, user, address event.Principal, rooms []event.RoomID) *chat.Refusal {
	ways := ""
	for _, id := range rooms {
		if room, _ := st.Room(id); mayBeNamed(st, user, id) {
			ways += wayTo(st, &room)
		}
	}
	if id := conversationWithPerson(st, user, address); id != "" {
		ways += " For the person, write to " + string(conversationAddress(st, id))
	} else if st.Enabled(address) {
		ways += " For the person, use the web client."
	}
	if ways == "" {
		return ErrNoSuchRoom
	}
	return refuseAddress(changedOwner + ways)
}

const changedOwner = "this address earlier belonged to another room or person."

// refuseAddress keeps the whole text. chat.Refuse could cut off the address after a long name.
func refuseAddress(text string) *chat.Refusal {
	return &chat.Refusal{Code: chat.CodeNotFound, Text: text}
}

// wayTo ends without a full stop, which a client would take for a part of the address.
func wayTo(st *chat.State, room *chat.Room) string {
	return " For the room " + plain.Quote(room.Info.Name) + ", write to " + chat.RoomAddress(st.Domain(), room.ID)
}

// mayShowPerson reports whether the user may have written to a person at an address before it was that of a room.
func mayShowPerson(st *chat.State, user, address event.Principal, room *chat.Room) bool {
	conversation, exists := st.Room(conversationWithPerson(st, user, address))
	wasAlwaysRoom := room.UpdatedAt < conversation.CreatedAt && room.Info.Privacy != event.PrivacySecret
	return exists && !wasAlwaysRoom || showsEarlierOwner(st, user, address)
}

// showsEarlierOwner reports whether the user had a direct conversation with somebody else who had an address then.
func showsEarlierOwner(st *chat.State, user, address event.Principal) bool {
	people := st.People()
	for _, owner := range people.Owners(address) {
		isEarlier := !owner.Present() && owner.ID != people.ID(address)
		if isEarlier && hadConversation(st, user, people.Name(owner.ID), owner.Until) {
			return true
		}
	}
	return false
}

// hadConversation reports whether a user had a direct conversation with one person by a time.
func hadConversation(st *chat.State, user, person event.Principal, by event.Time) bool {
	isPerson := func(p gate.Partner) bool { return p.User == person }
	for room := range st.DirectConversations(user) {
		inTime := room.Info.Direct == 2 && room.CreatedAt <= by
		if inTime && slices.ContainsFunc(gate.Partners(st, &room, user), isPerson) {
			return true
		}
	}
	return false
}

// conversationAddress returns the address at which a direct conversation takes instant messages. In contrast to the
// address of its room, it has no commands, and nobody joins it.
func conversationAddress(st *chat.State, id event.RoomID) event.Principal {
	return event.UserPrincipal(conversationUser + string(id) + "@" + st.Domain())
}

// conversationID returns the GUID in the address of a direct conversation, which may not exist.
func conversationID(st *chat.State, address event.Principal) (event.RoomID, bool) {
	name, _, _ := strings.Cut(address.Address(), "@")
	id := event.RoomID(strings.TrimPrefix(name, conversationUser))
	return id, event.IsGUID(string(id)) && address == conversationAddress(st, id)
}

// conversationAt returns the direct conversation of a user that has an address.
func conversationAt(st *chat.State, user, address event.Principal) (event.RoomID, bool) {
	id, ok := conversationID(st, address)
	room, _ := st.Room(id)
	return id, ok && room.Info.Direct != 0 && st.Rights(id, user).See
}

// conversationWithPerson returns the direct conversation of a user with the present owner of an address, or "".
func conversationWithPerson(st *chat.State, user, person event.Principal) event.RoomID {
	for room := range st.DirectConversations(user) {
		if room.Info.Direct == 2 && person != user && st.Role(room.ID, person) != 0 && st.Rights(room.ID, user).See {
			return room.ID
		}
	}
	return ""
}

// isOnlyOfPerson reports whether the window of a person's address can show nothing else to a user.
func isOnlyOfPerson(st *chat.State, user, person event.Principal) bool {
	return !hasReservedForm(st, person) && !showsEarlierOwner(st, user, person)
}

// hasReservedForm reports whether an address is like that of a room or a conversation.
func hasReservedForm(st *chat.State, address event.Principal) bool {
	_, mayBeRoom := roomName(st, address)
	_, mayBeConversation := conversationID(st, address)
	return mayBeRoom || mayBeConversation
}

// conversationFor returns the direct conversation for a message to an address, and begins it if necessary.
func (d *Device) conversationFor(st *chat.State, to event.Principal) (event.RoomID, error) {
	if id, ok := conversationAt(st, d.user, to); ok {
		return id, nil
	}
	if _, ok := conversationID(st, to); ok { // even if a person has this address
		return "", chat.Refuse(chat.CodeNotFound, "there is no such conversation")
	}
	opened, err := d.submit(event.CommandID{}, &chat.OpenDirect{With: []event.Principal{to}})
	if err != nil {
		return "", err
	}
	if st = d.cfg.Pool.State(); showsEarlierOwner(st, d.user, to) {
		own := conversationAddress(st, opened.Result.Room)
		return "", refuseAddress(changedOwner + " For " + nameOf(st, to) + ", write to " + string(own))
	}
	return opened.Result.Room, nil
}

// ConversationWith returns the room or the direct conversation in which a user writes to an address, or "" if there is
// none.
func ConversationWith(st *chat.State, user, address event.Principal) event.RoomID {
	if to := Resolve(st, user, address); to.Room.ID != "" || to.Refusal != nil {
		return to.Room.ID
	}
	if id, ok := conversationAt(st, user, address); ok {
		return id
	}
	if showsEarlierOwner(st, user, address) {
		return ""
	}
	return conversationWithPerson(st, user, address)
}

// Exists reports whether an address is that of a person who can chat, or of one of the user's direct conversations.
func Exists(st *chat.State, user, address event.Principal) bool {
	_, isConversation := conversationAt(st, user, address)
	return isConversation || st.Enabled(address)
}
