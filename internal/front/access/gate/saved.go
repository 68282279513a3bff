package gate

import (
	"slices"
	"strings"
	"time"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
)

// Saved returns a search in the form in which a topic feed keeps it. typed is the text that Ask has got.
func (a *Asked) Saved(st *chat.State, typed, zone string) event.SavedSearch {
	var parts []string
	for _, m := range typedWord.FindAllStringSubmatch(typed, -1) {
		if operator := strings.ToLower(m[1]); operator != "" && operator != "from" && operator != "in" {
			parts = append(parts, m[0])
		}
	}
	if a.Important {
		parts = append(parts, OnlyImportant)
	}
	authors := slices.Compact(slices.Sorted(slices.Values(a.Authors)))
	isGuess := func(address event.Principal) bool { return len(st.People().Meant(address, st.At())) == 0 }
	if known := slices.DeleteFunc(slices.Clone(authors), isGuess); len(known) > 0 {
		authors = known
	}
	text := strings.TrimSpace(strings.Join(append(parts, a.Text), " "))
	return event.SavedSearch{Text: text, Rooms: a.Rooms, Authors: authors, At: st.At(), Zone: zone}
}

// AskSaved is Ask for a saved search. The user may have lost some of its rooms.
func AskSaved(st *chat.State, user event.Principal, saved *event.SavedSearch) (Asked, *chat.Refusal) {
	zone, err := time.LoadLocation(saved.Zone)
	if err != nil {
		return Asked{}, chat.Refuse(chat.CodeInvalid, "this server does not know the time zone %q", saved.Zone)
	}
	query := event.Query{Text: saved.Text, Match: event.MatchBoolean, Authors: presentAuthors(st, saved)}
	asked, refusal := Ask(st, user, query, zone)
	asked.Rooms = saved.Rooms
	return asked, refusal
}

// presentAuthors returns the addresses that mean the authors of a saved search now, in their order.
func presentAuthors(st *chat.State, saved *event.SavedSearch) (authors []event.Principal) {
	for _, address := range saved.Authors {
		if meant := st.People().Meant(address, saved.At); len(meant) == 1 {
			address = st.People().Name(meant[0])
		}
		authors = append(authors, address)
	}
	return authors
}

// Typed returns what a user would type today for a saved search. It has the id of a room that the user may no longer
// read, and the former address of a person whom the user may no longer know of.
func Typed(st *chat.State, user event.Principal, saved *event.SavedSearch) string {
	var parts []string
	for _, room := range saved.Rooms {
		parts = append(parts, "in:"+typedRoom(st, user, room))
	}
	mayName := apart.Nameable(st, user)
	for i, author := range presentAuthors(st, saved) {
		if !mayName(author) {
			author = saved.Authors[i]
		}
		parts = append(parts, "from:"+author.Address())
	}
	return strings.TrimSpace(strings.Join(append(parts, saved.Text), " "))
}

func typedRoom(st *chat.State, user event.Principal, id event.RoomID) string {
	room, _ := st.Room(id)
	if !st.Rights(id, user).ReadHistory {
		return string(id)
	}
	if room.Info.Direct != 0 {
		if partners := Partners(st, &room, user); len(partners) == 1 {
			return "@" + partners[0].User.Address()
		}
	}
	name := RoomName(st, &room, user)
	switch {
	case strings.ContainsAny(name, `"“„«”»`):
		return string(id)
	case len(strings.Fields(name)) > 1:
		return `"` + name + `"`
	}
	return name
}
