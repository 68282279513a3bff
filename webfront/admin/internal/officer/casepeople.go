package officer

import (
	"context"
	"errors"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/dump"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/internal/custodians"
)

// splitCaseLists replaces each list among the rooms and people of a query by its items.
func (a *API) splitCaseLists(ctx context.Context, q *adminapi.CaseQuery) error {
	state := a.Pool.State()
	isGroupOrHold := func(name string) bool {
		if objects.NamesGroup(name) {
			return objects.FoundBy(objects.Principal)(state, name)
		}
		if objects.MeansGroup(state, name) {
			return true
		}
		_, others, err := custodians.SplitHolds(state, []string{name})
		return len(others) == 0 && !errors.Is(err, chat.ErrNotFound)
	}
	lists := dump.Query{Rooms: q.Rooms, Users: q.People, Index: a.Index}
	err := lists.SplitLists(ctx, a.Log, state.Offset(), isGroupOrHold)
	q.Rooms, q.People = lists.Rooms, lists.Users
	if err != nil {
		return err
	}
	withheld := dump.Query{Rooms: q.Withhold, Index: a.Index}
	err = withheld.SplitLists(ctx, a.Log, state.Offset(), nil)
	q.Withhold = withheld.Rooms
	return err
}

// resolveCasePeople replaces the groups and holds in a query by their people, and finds the earlier owners that the
// query leaves out. The prover looks the other names up in the log, which also knows removed people.
func (a *API) resolveCasePeople(ctx context.Context, q *adminapi.CaseQuery) error {
	state := a.Pool.State()
	held, typed, err := custodians.SplitHolds(state, q.People)
	if err != nil {
		return err
	}
	isGroup := func(name string) bool { return objects.MeansGroup(state, name) }
	q.People = slices.DeleteFunc(slices.Clone(typed), isGroup)
	for _, custodian := range held {
		q.People = append(q.People, custodian.Address())
	}
	groups := slices.DeleteFunc(typed, func(name string) bool { return !isGroup(name) })
	if err := a.addCaseGroups(ctx, state, q, groups); err != nil {
		return err
	}
	selection := core.ByPerson{Since: q.Since,
		Reach: objects.Reach{WithConversations: q.WithConversations, WithRooms: q.WithRooms}}
	for _, name := range q.People {
		if who, err := objects.Author(state, name); err == nil {
			selection.People = append(selection.People, state.People().Find(who)...)
		}
	}
	if selection.Rooms, err = a.caseRooms(ctx, state, q.Rooms); err != nil {
		return err
	}
	q.Notes = append(q.Notes, a.ImportWarnings(ctx, state, selection)...)
	owners := slices.DeleteFunc(custodians.LeftOutOf(state, q.People), func(owner custodians.EarlierOwner) bool {
		return owner.Until != 0 && owner.Until < q.Since
	})
	for _, owner := range owners {
		q.EarlierOwners = append(q.EarlierOwners,
			adminapi.CaseEarlierOwner{Had: owner.Had, Until: owner.Until, Name: owner.Name, Address: owner.AskAs})
	}
	q.Notes = append(q.Notes, custodians.Notes(owners)...)
	q.Notes = append(q.Notes, custodians.MisdatedNotesOf(state, q.People)...)
	return nil
}

// caseRooms returns the rooms that have or had one of some names.
func (a *API) caseRooms(ctx context.Context, state *chat.State, typed []string) (rooms []event.RoomID, err error) {
	if len(typed) == 0 {
		return nil, nil
	}
	names, err := a.Index.Names(ctx, a.Log, state.Offset(), typed...)
	if err != nil {
		return nil, err
	}
	for _, name := range typed {
		found, _ := names.Rooms(name) // the prover refuses an unknown or ambiguous name
		rooms = append(rooms, found...)
	}
	return rooms, nil
}

// addCaseGroups adds to the people of a query those who were in some groups during its period.
func (a *API) addCaseGroups(ctx context.Context, state *chat.State, q *adminapi.CaseQuery, groups []string) error {
	period := event.Period{Since: q.Since, Until: q.Until}
	members, err := a.Resolver(state).Resolve(ctx, custodians.Question{Names: groups, Period: period})
	if err != nil {
		return err
	}
	for _, group := range members.Groups {
		q.Groups = append(q.Groups, adminapi.CaseGroup(group))
	}
	for _, member := range members.People {
		q.People = append(q.People, member.Address())
	}
	return nil
}
