// Package custodians resolves the people that a legal hold, a compliance search or an export names. It expands groups,
// finds the people's direct conversations, and names the earlier owners of their addresses, who are left out.
package custodians

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/internal/past/recipients"
	"parley/internal/views/auditindex"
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
	sel.Notes = append(sel.Notes, misdatedNotes(r.State, sel.Tenures)...)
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
	return recipients.Finder{Log: r.Log, Index: r.Index}.Conversations(ctx, r.State, people)
}
