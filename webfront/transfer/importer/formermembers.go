package importer

import (
	"cmp"
	"context"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

const whyNoFormerMembers = "holds and exports by person miss this conversation for former members who never wrote " +
	"there, so name the room; only an import that creates it records them"

// addFormerMembers names the people of a new direct conversation who get no role, so that legal holds and exports find
// the conversation even if they never wrote there.
func (p *pass) addFormerMembers(ctx context.Context, v *exportformat.Room, create *chat.CreateRoom) error {
	if v.Direct == 0 && !v.ImportedDirect && !holds.IsImportedConversation(&create.Info, create.Access) {
		return nil
	}
	parties := slices.Clone(v.FormerMembers)
	for _, member := range v.Members {
		hasRole := func(a event.Access) bool { return a.Principal == p.ids.Principal(member) }
		if p.authors[member] != nil && !slices.ContainsFunc(create.Access, hasRole) {
			parties = append(parties, exportformat.Party{User: member})
		}
	}
	for _, party := range parties {
		at, err := p.timeOfParty(party)
		if err != nil {
			return err
		}
		address, err := p.author(ctx, party.User, at)
		if err != nil {
			return err
		}
		create.FormerMembers = append(create.FormerMembers, event.Party{User: address, At: at})
	}
	return nil
}

// noteUnrecordedFormerMembers names a room of the pool that lacks former members of the file. No command adds them.
func (p *pass) noteUnrecordedFormerMembers(v *exportformat.Room, id event.RoomID) error {
	s := p.now()
	for _, party := range v.FormerMembers {
		at, err := p.timeOfParty(party)
		if err != nil {
			return err
		}
		tenures := event.Tenures{{Address: party.User}}
		if person := p.authors.at(party.User, at); person != nil && person.id != "" {
			tenures = s.People().Tenures(person.id)
		}
		if !s.Holds().KnowsParty(id, tenures) {
			p.notes.name(exportformat.RowRoom, whyNoFormerMembers, v.Name)
			break
		}
	}
	return nil
}

// timeOfParty returns when a party had its address. Without a time, it is the address's last owner in the file.
func (p *pass) timeOfParty(party exportformat.Party) (event.Time, error) {
	if party.At != "" {
		return postedAt(party.At)
	}
	var at event.Time
	for _, owner := range p.authors[party.User] {
		at = max(owner.last, at+1)
	}
	return cmp.Or(at, 1), nil
}
