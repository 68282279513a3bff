package exporter

import (
	"cmp"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/history"
)

// exportedID returns the id of an account. A pool that may have nodes of version 0.2 writes files that they can read.
func (e *exporter) exportedID(user event.Principal) event.UserID {
	if !e.s.Uses(event.Format03) {
		return ""
	}
	return e.s.People().ID(user)
}

func (e *exporter) formerAddresses() error {
	if !e.s.Uses(event.Format03) {
		return nil
	}
	for o := range e.s.People().Former() {
		row := exportformat.FormerAddress{User: o.Address, Until: e.date(o.Until), ID: o.ID, DisplayName: o.Name}
		if err := e.w.Put(&row); err != nil {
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

// reactorAt returns an address that means who reacted, at the time of the message: a file has no times of reactions.
// Somebody whose only address was another person's at that time gets a parked one.
func (e *exporter) reactorAt(r history.Reactor, posted event.Time) event.Principal {
	book := e.s.People()
	reactor, known := book.At(r.By, r.At)
	if owner, _ := book.At(r.By, posted); !known || owner.ID == reactor.ID {
		return r.By
	}
	for _, had := range book.Addresses(reactor.ID) {
		if owner, _ := book.At(had.Address, posted); owner.ID == reactor.ID && !had.Address.Parked() {
			return had.Address
		}
	}
	return r.By.Park(reactor.ID)
}
