package exporter

import (
	"context"
	"math"
	"slices"

	"parley/log/event"
	"parley/projections/history"
)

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

// parkedReactors returns the parked addresses that reactorAt gives, with the display names of their people. The file
// must say whom they mean. reused has the addresses that have had several owners.
func (e *exporter) parkedReactors(ctx context.Context, reused map[event.Principal]bool) (
	map[event.Principal]string, error,
) {
	if len(reused) == 0 || e.sel.Timeline == nil {
		return nil, nil
	}
	timeline, err := e.sel.Timeline(ctx)
	if err != nil {
		return nil, err
	}
	parked := map[event.Principal]string{}
	for room := range e.s.Rooms() {
		sums, err := timeline.Reactions(room.ID, 1, room.LastMessage)
		if err != nil {
			return nil, err
		}
		for id := range sums {
			reactors, err := timeline.Reactors(room.ID, id, "", math.MaxInt)
			reactors = slices.DeleteFunc(reactors, func(r history.Reactor) bool { return !reused[r.By] })
			if err == nil && len(reactors) > 0 {
				err = e.addParked(ctx, room.ID, id, reactors, parked)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	return parked, nil
}

// addParked is parkedReactors for some reactions to one message.
func (e *exporter) addParked(ctx context.Context, room event.RoomID, id uint64, reactors []history.Reactor,
	parked map[event.Principal]string) error {
	found, err := e.one(ctx, room, id)
	if len(found) == 0 {
		return err
	}
	for _, reactor := range reactors {
		if address := e.reactorAt(reactor, found[0].Place().At); address.Parked() {
			_, parked[address] = e.s.Author(reactor.By, reactor.At)
		}
	}
	return nil
}
