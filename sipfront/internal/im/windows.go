package im

import (
	"crypto/sha256"
	"encoding/binary"
	"iter"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/commands"
)

// A softphone has one window for each address, and keeps it for as long as it likes. The name in an address can pass to
// another room. So the pool stores, for each user, which room a name's window has shown, and never forgets that.

// The categories of the settings. Their content is the id of a room, a blank, and what the comment says.
const (
	// FollowSetting says that the user's softphones are in the room. It has the address to which the user wrote, and
	// is the only record of a window that releases before 0.7 make.
	FollowSetting = "sipRoom"
	// windowSetting has the name in the address of a window, as roomName returns it.
	windowSetting = "sipWindow"
)

// MaxWindows is how many names a user can use in addresses. Forgetting one would let its window pass to another room,
// so further rooms are reached by their GUIDs.
const MaxWindows = 256

// RoomSettings returns the room and the rest of the content of a user's settings in a category.
func RoomSettings(st *chat.State, user event.Principal, category string) iter.Seq2[event.RoomID, string] {
	return func(yield func(event.RoomID, string) bool) {
		for setting := range st.Settings(user) {
			if setting.Category != category {
				continue
			}
			id, rest, ok := strings.Cut(setting.Content, " ")
			if ok && !yield(event.RoomID(id), rest) {
				return
			}
		}
	}
}

// roomsShownAt returns the rooms that the window of a name has shown to a user. There are several only if an earlier
// release has let them share it, or if two devices wrote to it during a rename.
func roomsShownAt(st *chat.State, user event.Principal, name string) (rooms []event.RoomID) {
	for stored, id := range windowsOf(st, user) {
		if stored == name {
			rooms = addRoom(rooms, id)
		}
	}
	return rooms
}

// windowsOf returns each name that a user has used in an address, with its room. A pair may come twice.
func windowsOf(st *chat.State, user event.Principal) iter.Seq2[string, event.RoomID] {
	return func(yield func(string, event.RoomID) bool) {
		for id, name := range RoomSettings(st, user, windowSetting) {
			if !yield(name, id) {
				return
			}
		}
		for id, address := range RoomSettings(st, user, FollowSetting) {
			if name, ok := roomName(st, commands.Address(address)); ok && !yield(name, id) {
				return
			}
		}
	}
}

func addRoom(rooms []event.RoomID, id event.RoomID) []event.RoomID {
	if slices.Contains(rooms, id) {
		return rooms
	}
	return append(rooms, id)
}

// WindowRecord returns the command that stores that the window of an address shows a room. It returns nil if that is
// stored, or if the address has a GUID, whose meaning never changes.
func WindowRecord(st *chat.State, user, address event.Principal, room event.RoomID) *chat.PublishSetting {
	name, ok := roomName(st, address)
	if !ok || event.IsGUID(name) {
		return nil
	}
	content := string(room) + " " + name
	hash := sha256.Sum256([]byte(content))
	instance := binary.BigEndian.Uint64(hash[:])
	if _, stored := st.Setting(user, windowSetting, instance); stored {
		return nil
	}
	return &chat.PublishSetting{Setting: event.Setting{Category: windowSetting, Instance: instance, Content: content}}
}

func hasTooManyWindows(st *chat.State, user event.Principal) bool {
	count := 0
	for range RoomSettings(st, user, windowSetting) {
		count++
	}
	return count >= MaxWindows
}

// TooManyWindows refuses a room's name for which no window can be stored.
func TooManyWindows(st *chat.State, room *chat.Room) *chat.Refusal {
	return refuseAddress("you have used too many names of rooms as addresses." + wayTo(st, room))
}
