// Package custodians resolves the people that a legal hold, a compliance search or an export names. It expands groups,
// finds the people's direct conversations, and names the earlier owners of their addresses, who are left out.
package custodians

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/internal/auditindex"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
)

// Selection is the people whom a query names.
type Selection struct {
	// People has the addresses that mean these people now, ascending. It is empty only if the query names nobody.
	People []event.Principal
	// Tenures says under which addresses the people have written, and when.
	Tenures event.Tenures
	// Conversations has the people's direct conversations, ascending, if the query asks for them.
	Conversations []event.RoomID
	// Notes tell the user who is left out, and how to ask for them.
	Notes []string
}

// Has reports whether the selection includes what somebody wrote in a room at a time. The zero value includes all.
func (sel *Selection) Has(room event.RoomID, by event.Principal, at event.Time) bool {
	_, inConversation := slices.BinarySearch(sel.Conversations, room)
	return inConversation || sel.Tenures.Allows(by, at)
}

// Resolver answers from one state, and from the log up to that state.
type Resolver struct {
	State *chat.State
	Log   auditindex.Source
	Index *auditindex.Index // nil: the whole log is read
}

// Resolve returns the people whom some names mean. A name is an address, the id or display name of a person,
// group:NAME, hold:NAME, admin:NAME or node:NAME. A group means its present members, including those of nested groups.
func (r Resolver) Resolve(ctx context.Context, names []string, withConversations bool) (Selection, error) {
	if withConversations && len(names) == 0 {
		return Selection{}, chat.Refuse(chat.CodeInvalid,
			"with_conversations needs the people or groups whose direct conversations are wanted")
	}
	held, names, err := SplitHolds(r.State, names)
	if err != nil {
		return Selection{}, err
	}
	sel := Selection{People: held}
	var others []string
	for _, name := range names {
		if isAdminOrNode(name) {
			sel.People = append(sel.People, event.Principal(name))
		} else {
			others = append(others, name)
		}
	}
	named, err := objects.AuthorsAndGroups(r.State, others)
	if err != nil {
		return Selection{}, err
	}
	for _, who := range named {
		if err := sel.add(r.State, who); err != nil {
			return Selection{}, err
		}
	}
	slices.Sort(sel.People)
	sel.People = slices.Compact(sel.People)
	sel.Tenures = r.State.People().Find(sel.People...)
	sel.Notes = append(sel.Notes, Notes(LeftOut(r.State, sel.People, names))...)
	if withConversations {
		sel.Conversations, err = r.Conversations(ctx, sel.Tenures)
	}
	return sel, err
}

func isAdminOrNode(name string) bool {
	return strings.HasPrefix(name, "admin:") || strings.HasPrefix(name, "node:")
}

// add adds a person, or the members of a group. It refuses an empty group, because no people would mean everybody.
func (sel *Selection) add(s *chat.State, who event.Principal) error {
	id, isGroup := who.Group()
	if !isGroup {
		sel.People = append(sel.People, who)
		return nil
	}
	group := s.Directory().Group(id)
	if group == nil {
		return chat.Refuse(chat.CodeNotFound, "there is no group with the id %s", id)
	}
	before := len(sel.People)
	for member := range s.Directory().UsersIn(who) {
		sel.People = append(sel.People, member.URI)
	}
	if len(sel.People) == before {
		return chat.Refuse(chat.CodeInvalid, "group %q has no members; name former members by their addresses",
			group.Info.Name).Because(chat.CauseEmptyGroup, "")
	}
	sel.Notes = append(sel.Notes, fmt.Sprintf(
		"group %+q means its present members (%d); to include former members, add their addresses",
		group.Info.Name, len(sel.People)-before))
	return nil
}

// Conversations returns the direct conversations that some people are in or were in, ascending.
func (r Resolver) Conversations(ctx context.Context, people event.Tenures) ([]event.RoomID, error) {
	byAddress := map[event.Principal]event.Tenures{}
	for _, tenure := range people {
		byAddress[tenure.Address] = append(byAddress[tenure.Address], tenure)
	}
	had := func(address event.Principal, at event.Time) bool { return byAddress[address].Has(address, at) }

	var found, incomplete []event.RoomID
	for room := range r.State.Rooms() {
		if room.Info.Direct == 0 {
			continue
		}
		members := slices.Collect(r.State.Access(room.ID))
		switch {
		case slices.ContainsFunc(members, func(a event.Access) bool { return had(a.Principal, r.State.At()+1) }):
			found = append(found, room.ID)
		case uint64(len(members)) < room.Info.Direct:
			incomplete = append(incomplete, room.ID)
		}
	}
	formerly, err := r.formerConversations(ctx, incomplete, people.Addresses(), had)
	found = append(found, formerly...)
	slices.Sort(found)
	return slices.Compact(found), err
}

// formerConversations returns those of some conversations that began with one of the people, or that have an imported
// message by one of them. Only the log knows members who have left, and imported authors without an account.
func (r Resolver) formerConversations(ctx context.Context, rooms []event.RoomID, addresses []event.Principal,
	had func(event.Principal, event.Time) bool,
) ([]event.RoomID, error) {
	if len(rooms) == 0 || len(addresses) == 0 {
		return nil, nil
	}
	slices.Sort(rooms)
	candidates := r.Index.Find(1, r.State.Offset(),
		auditindex.All{auditindex.Kinds(event.KindRoomCreated), auditindex.Rooms(rooms...)},
		auditindex.All{auditindex.People(addresses...), auditindex.Rooms(rooms...),
			auditindex.Kinds(event.KindMessageImported)})
	var found []event.RoomID
	err := candidates.Each(ctx, r.Log, func(e *event.Envelope) error {
		tookPart := false
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			tookPart = slices.ContainsFunc(v.Access, func(a event.Access) bool { return had(a.Principal, e.At) })
		case *event.MessageImported:
			tookPart = had(v.Author, v.PostedAt)
		}
		if _, asked := slices.BinarySearch(rooms, e.Room); asked && tookPart {
			found = append(found, e.Room)
		}
		return nil
	})
	return found, err
}
