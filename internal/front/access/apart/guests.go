package apart

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/text/plain"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// AccountsFor returns a lookup of mentions in which the accounts and groups that a user may not know of do not exist,
// if the user is a guest. A name that is no mention then reveals nothing, however it is refused or shown.
func AccountsFor(st *chat.State, user event.Principal, all spans.Accounts) spans.Accounts {
	if !st.IsGuest(user) {
		return all
	}
	knows := st.KnownToGuest(user)
	return func(name string) (event.Principal, bool, bool) {
		meant, known, more := all(name)
		if known && meant != spans.Here && !knows(meant) {
			return "", false, more
		}
		return meant, known, more
	}
}

// Mentionable is Listable for the names that a message turns into accounts. In a room for guests these are only the
// names of its readers, because the stored text shows the account.
func Mentionable(st *chat.State, user event.Principal, room event.RoomID) func(event.Principal) bool {
	listable := Listable(st, user, room)
	if !st.IsGuestRoom(room) {
		return listable
	}
	return func(p event.Principal) bool { return listable(p) && st.Rights(room, p).Join }
}

// SpansInRoom returns the spans of a message with only the mentions that all readers of its room may see. In a room for
// guests these are the mentions of its readers, and those of its groups by staff. The others become text.
func SpansInRoom(st *chat.State, room event.RoomID, text string, by event.Principal, offset event.Offset,
	at event.Time, all []spans.Span,
) []spans.Span {
	if !st.IsGuestRoom(room) {
		return all
	}
	author, _ := st.Author(by, at)
	shown := map[string]event.Principal{} // by what follows the @
	for _, span := range all {
		meant := event.Principal(span.Address)
		switch span.Type {
		case spans.Mention:
			meant = event.Principal("sip:" + span.Address)
			if person, _ := st.Author(meant, at); !st.Rights(room, person).Join {
				continue
			}
		case spans.Group:
			if meant != spans.Here && (st.IsGuest(author) || st.Role(room, meant) == 0) {
				continue
			}
		default:
			continue
		}
		shown[strings.TrimLeft(span.Text, spans.AtSigns)] = meant
	}
	return st.SpansWith(text, func(name string) (meant event.Principal, known, more bool) {
		meant, known = shown[name]
		for longer := range shown {
			more = more || strings.HasPrefix(longer, name)
		}
		return meant, known, more
	}, offset)
}

// GuestDomains returns the domains of the guests who can read a room, sorted.
func GuestDomains(st *chat.State, room event.RoomID) (domains []string) {
	for _, guest := range st.GuestsIn(room) {
		domains = append(domains, directory.Domain(guest))
	}
	slices.Sort(domains)
	return slices.Compact(domains)
}

// GuestWarnings says which guests get earlier messages by a change, and whose access it ends before their date.
func GuestWarnings(before, after *chat.State, viewer Viewer) (warnings []string) {
	for _, guest := range after.Guests() {
		if before.Enabled(guest) && !after.Enabled(guest) {
			warnings = append(warnings, fmt.Sprintf("the access of the guest %+q ends", guest.Address()))
		}
		for r := range after.RoomsOfGuest(guest) {
			room, visible := viewer.Room(after, r.ID)
			isNew := after.Rights(r.ID, guest).ReadHistory && !before.Rights(r.ID, guest).ReadHistory
			if visible && isNew && room.Info.Direct == 0 && room.LastMessage > 0 && after.ShowsHistory(r.ID) {
				warnings = append(warnings, fmt.Sprintf("the guest %+q can read all earlier messages of room %+q",
					guest.Address(), room.Info.Name))
			}
		}
	}
	if more := len(warnings) - maxWarnings; more > 0 {
		warnings = append(warnings[:maxWarnings], "and "+plain.Count(more, "more change")+" for guests")
	}
	return warnings
}
