package exporter

import (
	"cmp"
	"context"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
)

func (e *exporter) formerAddresses(ctx context.Context) error {
	var rows []exportformat.FormerAddress
	reused := map[event.Principal]bool{}
	for o := range e.s.People().Former() {
		rows = append(rows, exportformat.FormerAddress{User: o.Address, Until: e.date(o.Until), ID: o.ID,
			DisplayName: o.Name})
		if len(e.s.People().Owners(o.Address)) > 1 {
			reused[o.Address] = true
		}
	}
	aliases, err := e.parkedReactors(ctx, reused)
	if err != nil {
		return err
	}
	for alias := range aliases {
		if !slices.ContainsFunc(rows, func(row exportformat.FormerAddress) bool { return row.User == alias }) {
			rows = append(rows, exportformat.FormerAddress{User: alias, Until: e.date(1), ID: alias.ParkedID(),
				DisplayName: aliases[alias]})
		}
	}
	slices.SortStableFunc(rows, func(a, b exportformat.FormerAddress) int { return cmp.Compare(a.User, b.User) })
	for i := range rows {
		if err := e.w.Put(&rows[i]); err != nil {
			return err
		}
	}
	return nil
}

// formerMembers returns the parties of a direct conversation who are no members. The pool may know a person under
// several addresses; the row has the one that was recorded first.
func (e *exporter) formerMembers(room event.RoomID, members []event.Principal) (former []exportformat.Party) {
	listed := map[event.Principal]bool{}
	for _, member := range members {
		listed[member] = true
	}
	for _, party := range e.s.Holds().Parties(room) {
		if person, _ := e.s.Author(party.User, party.At); !listed[person] {
			listed[person] = true
			former = append(former, exportformat.Party{User: party.User, At: e.date(party.At)})
		}
	}
	slices.SortFunc(former, func(a, b exportformat.Party) int {
		return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.At, b.At))
	})
	return former
}
