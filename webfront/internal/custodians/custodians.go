// Package custodians resolves the people that a legal hold, a compliance search or an export names. It expands groups,
// finds the people's direct conversations, and names the earlier owners of their addresses, who are left out.
package custodians

import (
	"context"
	"errors"
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/internal/past/memberships"
	"parley/internal/past/recipients"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Selection is the people whom a query names.
type Selection struct {
	objects.Reach
	// People has the addresses that mean these people now, ascending. It is empty only if the query names nobody.
	People []event.Principal
	// Tenures says under which addresses the people have written, and when.
	Tenures event.Tenures
	// Conversations has the people's direct conversations, ascending, if the query asks for them.
	Conversations []event.RoomID
	// Groups has the groups that the query names.
	Groups []Group
	// Notes tell the user who is left out, and how to ask for them.
	Notes []string
}

// Group is a group of a selection.
type Group struct {
	Name    string
	Members int // how many people it stands for
}

// Question names people. A name is an address, the id or display name of a person, group:NAME, hold:NAME, admin:NAME
// or node:NAME.
type Question struct {
	Names []string
	objects.Reach
	// A group means everybody who was in it at some time of Period, also through nested groups.
	Period event.Period
	// PresentMembers says that a group means only its present members.
	PresentMembers bool
}

// Resolver answers from one state, and from the log up to that state.
type Resolver struct {
	State *chat.State
	Log   auditindex.Source
	Index *auditindex.Index // nil: the whole log is read
}

// Resolve returns the people whom a question means.
func (r Resolver) Resolve(ctx context.Context, q Question) (Selection, error) {
	held, names, err := SplitHolds(r.State, q.Names)
	if err != nil {
		return Selection{}, err
	}
	sel := Selection{Reach: q.Reach, People: held}
	history := recipients.Finder{Log: r.Log, Index: r.Index}.Memberships(ctx, r.State)
	var others []string
	for _, name := range names {
		switch {
		case isAdminOrNode(name):
			sel.People = append(sel.People, event.Principal(name))
		case !q.PresentMembers && NamesUnknownGroup(r.State, name):
			if err := sel.addRemovedGroups(r.State, history, name, q.Period); err != nil {
				return Selection{}, err
			}
		default:
			others = append(others, name)
		}
	}
	named, err := objects.AuthorsAndGroups(r.State, others)
	if err != nil {
		return Selection{}, err
	}
	for _, who := range named {
		if err := sel.add(r.State, history, who, &q); err != nil {
			return Selection{}, err
		}
	}
	slices.Sort(sel.People)
	sel.People = slices.Compact(sel.People)
	sel.Tenures = r.State.People().Find(sel.People...)
	sel.Notes = append(sel.Notes, Notes(LeftOut(r.State, sel.People, names))...)
	if !q.PresentMembers {
		notes, err := NotesOnEarlierGroups(r.State, history, names, slices.Concat(named, sel.People), q.Period)
		if err != nil {
			return Selection{}, err
		}
		sel.Notes = append(sel.Notes, notes...)
	}
	sel.Notes = append(sel.Notes, misdatedNotes(r.State, sel.Tenures)...)
	if q.HasConversations() {
		sel.Conversations, err = r.Conversations(ctx, sel.Tenures)
	}
	return sel, err
}

func isAdminOrNode(name string) bool {
	return strings.HasPrefix(name, "admin:") || strings.HasPrefix(name, "node:")
}

// NamesUnknownGroup reports whether a name is group:NAME, and no present group has that name.
func NamesUnknownGroup(s *chat.State, name string) bool {
	if !objects.NamesGroup(name) {
		return false
	}
	_, err := objects.AuthorsAndGroups(s, []string{name})
	return errors.Is(err, chat.ErrNotFound)
}

// add adds a person, or the members of a group.
func (sel *Selection) add(s *chat.State, read recipients.Memberships, who event.Principal, q *Question) error {
	id, isGroup := who.Group()
	if !isGroup {
		sel.People = append(sel.People, who)
		return nil
	}
	group := s.Directory().Group(id)
	if group != nil && q.PresentMembers {
		var members []event.Principal
		for member := range s.Directory().UsersIn(who) {
			members = append(members, member.URI)
		}
		return sel.addGroup(group.Info.Name, members)
	}
	history, err := read()
	if err != nil {
		return err
	}
	name, wasRemoved := history.NameOfRemoved(who)
	if group != nil {
		name = group.Info.Name
	} else if !wasRemoved || q.PresentMembers {
		return chat.Refuse(chat.CodeNotFound, "there is no group with the id %s", id)
	}
	return sel.addGroup(name, membersDuring(s, history, q.Period, who))
}

// addRemovedGroups adds the members of all removed groups that group:NAME means.
func (sel *Selection) addRemovedGroups(s *chat.State, read recipients.Memberships, typed string, period event.Period,
) error {
	history, err := read()
	if err != nil {
		return err
	}
	_, name, _ := strings.Cut(typed, ":")
	name = strings.TrimSpace(name)
	groups := history.RemovedCalled(name)
	if len(groups) == 0 {
		return chat.Refuse(chat.CodeNotFound, "there is no group %q", name)
	}
	name, _ = history.NameOfRemoved(groups[0])
	return sel.addGroup(name, membersDuring(s, history, period, groups...))
}

// membersDuring returns the addresses that now mean the people who were in some groups during a period.
func membersDuring(s *chat.State, history *memberships.History, period event.Period, groups ...event.Principal,
) (members []event.Principal) {
	for _, group := range groups {
		for _, id := range history.During(group, period) {
			members = append(members, s.People().Name(id))
		}
	}
	slices.Sort(members)
	return slices.Compact(members)
}

// addGroup refuses an empty group, because no people would mean everybody.
func (sel *Selection) addGroup(name string, members []event.Principal) error {
	if len(members) == 0 {
		return chat.Refuse(chat.CodeInvalid, "group %q has no members in this period", name).
			Because(chat.CauseEmptyGroup, "")
	}
	sel.People = append(sel.People, members...)
	sel.Groups = append(sel.Groups, Group{Name: name, Members: len(members)})
	return nil
}

// Conversations returns the direct conversations that some people are in or were in, ascending.
func (r Resolver) Conversations(ctx context.Context, people event.Tenures) ([]event.RoomID, error) {
	return recipients.Finder{Log: r.Log, Index: r.Index}.Conversations(ctx, r.State, people)
}
