package rooms

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// A direct conversation is a secret room that has its people as members and no manager. So rights, archives, holds and retention need
// no case for it. Its name says who they are, for all who show rooms by name.

// MaxDirect is the most people in a direct conversation.
const MaxDirect = 9

// RuleDirect is the rule for direct conversations.
const RuleDirect = "R20"

const directPrefix = holds.DirectPrefix

// OpenDirect finds the direct conversation of By and some others, or creates it. Result.Room is its id.
type OpenDirect struct {
	With []event.Principal `wire:"1"`

	// Notes asks for the notes to oneself: a conversation of By alone. With must be empty.
	Notes bool `wire:"2"`
}

// OpenDirect finds or creates a direct conversation. People get a new conversation if their old one is no longer
// allowed in its category. A person who changes sides at an information barrier gets new notes.
//
// Rule R20: A [direct conversation](#direct-conversations) needs a category that allows direct conversations and admits
// all its people. Nobody can be added to a direct conversation, and it has no manager.
//
// Rule "Beginning a conversation": Beginning a conversation needs no right to create rooms. Only an [information
// barrier](../compliance/information-barriers.md) prevents conversations between people whom the category admits. The
// same people continue their existing conversation, even after address changes, unless its category no longer allows
// it. A new owner of an address gets a different conversation.
func (d Decider) OpenDirect(c *OpenDirect) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	people := state.Sorted(append(slices.Clip(c.With), d.By))
	if err := d.checkNumberOfPeople(len(people), c.Notes); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkSharedRooms(people); err != nil {
		return rules.Decision{}, err
	}
	var access []event.Access
	for _, p := range people {
		if !d.State.Enabled(p) {
			return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "there is no user %.100q who can chat", p.Address()).Breaks("R15", p)
		}
		access = append(access, event.Access{Principal: p, Role: event.RoleMember})
	}
	places := d.State.DirectPlaces(people...)
	if len(places) == 0 {
		return rules.Decision{}, d.noDirect(people)
	}
	for r := range d.State.RoomsOf(d.By, event.RoleMember) {
		if r.Info.Direct == uint64(len(people)) && slices.Contains(places, d.State.CategoryTable.Get(r.Info.Category)) &&
			slices.Equal(slices.Collect(d.State.Access(r.ID)), access) {
			return rules.Decision{Result: rules.Result{Room: r.ID}}, nil
		}
	}
	id, cat := event.RoomID(d.Env.NewID()), places[0]
	info := event.RoomInfo{Name: directName(d.State, people), Category: cat.ID, Type: event.RoomNormal,
		Privacy:     event.PrivacySecret,
		Invitations: event.InvitationsInherit, Direct: uint64(len(people))}
	out, err := d.One(id, &event.RoomCreated{Info: info, Access: access}, rules.Result{Room: id})
	out.Events = d.invite(out.Events, id, &info, cat, access)
	return out, err
}

func (d Decider) checkNumberOfPeople(people int, notes bool) error {
	switch {
	case notes && people > 1:
		return refusal.Refuse(refusal.CodeInvalid, "notes to oneself have no other people")
	case notes && d.State.IsGuest(d.By):
		return refusal.Refuse(refusal.CodeForbidden, "guests have no notes to themselves").
			Breaks(state.RuleGuestConversation, d.By)
	case !notes && people < 2, people > MaxDirect:
		return refusal.Refuse(refusal.CodeInvalid,
			"a direct conversation has 2 to %d people; for more, create a room", MaxDirect)
	}
	return nil
}

// checkSharedRooms refuses a conversation in which a guest would meet a stranger. A guest gets the same answer for
// unknown and hidden people.
func (d Decider) checkSharedRooms(people []event.Principal) error {
	if d.State.StrangerToGuest(people) == "" {
		return nil
	}
	const text = "cannot begin the conversation: a guest can talk only to people who share a room with them"
	return refusal.Refuse(refusal.CodeForbidden, text).Breaks(state.RuleGuestConversation, d.By)
}

func refuseWithoutSharedRoom(what string, r *state.Room) *refusal.Refusal {
	const text = "cannot %s: the conversation has ended, because its guest no longer shares a room with the others"
	return refusal.InRoom(r.ID, refusal.CodeForbidden, text, what).Breaks(state.RuleGuestConversation, "")
}

// noDirect refuses people who have no category together, and names one who has none with the caller.
func (d Decider) noDirect(people []event.Principal) *refusal.Refusal {
	if !d.State.MayOpenDirect(d.By) {
		return refusal.Refuse(refusal.CodeForbidden, "direct conversations are off; an administrator can allow them with `parley category set --direct-conversations`").Breaks(RuleDirect, d.By)
	}
	for _, p := range people {
		if len(d.State.DirectPlaces(d.By, p)) == 0 {
			return refusal.Refuse(refusal.CodeForbidden, "no category allows a direct conversation with %s", p.Address()).Breaks(RuleDirect, p)
		}
	}
	return refusal.Refuse(refusal.CodeForbidden, "no category allows a direct conversation of all these people").Breaks(RuleDirect, d.By)
}

// directName returns a name that is free. It has a number if an earlier conversation had the same addresses.
//
// Rule "Name of a conversation": The name has the form `Direct: alice@example.com + bob@example.com`, with the
// addresses that the people had when the conversation began. SIP clients, archives, exports and administrators see this
// name.
func directName(s *state.State, people []event.Principal) string {
	var addresses []string
	for _, p := range people {
		addresses = append(addresses, p.Address())
	}
	base := directPrefix + strings.Join(addresses, " + ") // options take lists of rooms with commas
	if letters, most := []rune(base), rules.MaxNameCharacters-16; len(letters) > most {
		base = string(letters[:most]) + "…"
	}
	for name, n := base, 2; ; name, n = fmt.Sprintf("%s (%d)", base, n), n+1 {
		_, isRoom := s.RoomByName(name)
		_, isCategory := s.CategoryByName(name)
		if !isRoom && !isCategory {
			return name
		}
	}
}

// checkDirect refuses what would let others into a direct conversation, or let a room pass for one. old is nil for a new room; only
// an import creates a conversation that way.
//
// Rule "Changing a conversation": Administrators can disable, rename, move or remove a conversation, and remove
// members. They cannot add a role or an add-in, or change the privacy.
func (d Decider) checkDirect(id event.RoomID, old, info *event.RoomInfo, access []event.Access) error {
	refuse := func(why string) error {
		return refusal.InRoom(id, refusal.CodeForbidden, "cannot save room %q: %s", info.Name, why).Breaks(RuleDirect, "")
	}
	if old != nil && old.Direct != info.Direct || old == nil && info.Direct != 0 && !d.Trusted {
		return refuse("a room cannot become a direct conversation, nor the reverse")
	}
	if info.Direct == 0 {
		// Whether the name is taken would tell who talks to whom.
		name := event.FoldName(strings.TrimSpace(info.Name))
		if !d.Trusted && (old == nil || old.Name != info.Name) && strings.HasPrefix(name, event.FoldName(directPrefix)) && strings.Contains(name, "@") {
			return refuse("such names are for direct conversations")
		}
		return nil
	}
	if info.Privacy != event.PrivacySecret || info.Type != event.RoomNormal || info.AddIn != "" {
		return refuse("a direct conversation is secret, no auditorium, and has no add-in")
	}
	if info.Direct > MaxDirect || len(access) > int(info.Direct) && old == nil {
		return refuse("it has too many people for a direct conversation")
	}
	for _, a := range access {
		if a.Role != 0 && (a.Role != event.RoleMember || !state.IsUser(a.Principal) || old != nil && d.State.Role(id, a.Principal) == 0) {
			return refuse("nobody can be added to a direct conversation, or manage it")
		}
	}
	return nil
}
