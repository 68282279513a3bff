package invite

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/access/apart"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// guestTerms are the rooms and the end date of the guests in a list.
type guestTerms struct {
	rooms []event.RoomID
	until event.Time // 0: each guest keeps the end date
}

// readGuestTerms sets them if the people of the request are guests.
func (q *request) readGuestTerms(in *adminapi.Invite) (err error) {
	switch {
	case !in.Guest && (len(in.Rooms) > 0 || in.Until != ""):
		return chat.Refuse(chat.CodeInvalid, "rooms and until are only for guests").InField("guest")
	case !in.Guest:
		return nil
	case len(in.Rooms) == 0 || in.List == "":
		return chat.Refuse(chat.CodeInvalid, "guests need their mail addresses and a room")
	}
	st, terms := q.server.Pool.State(), new(guestTerms)
	if in.Until != "" {
		if terms.until, err = objects.ParseTime("until", in.Until); err != nil {
			return err
		}
		terms.until = cmp.Or(terms.until, -1) // the start of 1970 is a past date too
	}
	for _, name := range in.Rooms {
		room, err := objects.FindRoom(st, name)
		if err == nil && apart.ViewerOf(q.origin.By, q.origin.Roles).Hides(st, room.ID) || err != nil {
			return chat.Refuse(chat.CodeNotFound, "there is no room %q", name).InField("rooms")
		}
		terms.rooms = append(terms.rooms, room.ID)
	}
	q.guests, q.out.Provider = terms, ""
	return nil
}

// separateGuests corrects the status of an identified person: nobody is invited both as a guest and as a colleague, and
// a guest can always be invited again.
func (q *request) separateGuests(st *chat.State, person *adminapi.Invitee) {
	isGuest := st.IsGuest(person.User)
	switch {
	case q.guests == nil && isGuest:
		person.Status = adminapi.InviteeFailed
		person.Detail = fmt.Sprintf("%s is a guest, and cannot be invited as staff; add --guest", person.User.Address())
	case q.guests == nil || person.User == "" || person.Status == adminapi.InviteeRenamed:
	case isGuest:
		person.Status, person.Detail = adminapi.InviteeAgain, ""
	case person.Status != adminapi.InviteeNew || q.ownMailDomains(st)[mailDomain(person.Address)]:
		person.Status = adminapi.InviteeFailed
		person.Detail = fmt.Sprintf("%s is a colleague's address, and cannot be invited as a guest", person.Address)
	}
}

// admission returns the command for a guest with an end date, which is 0 if the guest has no account yet.
func (g *guestTerms) admission(person *adminapi.Invitee, end event.Time) chat.Command {
	return &chatcmd.AdmitGuest{User: person.User, Name: person.Name, Until: cmp.Or(g.until, end), Rooms: g.rooms}
}

// endWarnings says which end dates the invitations change.
func (q *request) endWarnings() (warnings []string) {
	for _, v := range q.invitations {
		if v.endChange != "" {
			warnings = append(warnings, "the invitation's effect is to "+v.endChange)
		}
	}
	return warnings
}

// historiesForGuests says, by domain, of which rooms the invited guests get earlier messages. after has the guests.
func (q *request) historiesForGuests(after *chat.State) []adminapi.OutsideDomain {
	before, names := q.server.Pool.State(), map[string][]string{}
	for _, v := range q.invitations {
		for _, id := range q.guests.rooms {
			room, _ := after.Room(id)
			if room.LastMessage > 0 && after.ShowsHistory(id) && !before.Rights(id, v.User).ReadHistory {
				domain := directory.Domain(v.User)
				names[domain] = append(names[domain], room.Info.Name)
			}
		}
	}
	domains := []adminapi.OutsideDomain{}
	for _, domain := range slices.Sorted(maps.Keys(names)) {
		rooms := slices.Compact(slices.Sorted(slices.Values(names[domain])))
		domains = append(domains, adminapi.OutsideDomain{
			Domain: domain, Rooms: len(rooms), Examples: rooms[:min(len(rooms), maxExamples)], Guests: true,
		})
	}
	return domains
}
