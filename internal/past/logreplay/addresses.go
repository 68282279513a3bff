package logreplay

import "parley/log/event"

// AddressKinds are the kinds of events by which an account gets an address or gives it up.
var AddressKinds = []event.Kind{event.KindUserCreated, event.KindUserRenamed, event.KindUserRemoved}

// Addresses tells whom an address in an old event means. chat.State.Author goes by time, but all events of one log
// entry have the same time, and an address can change its owner between two of them. The zero value is ready to use.
type Addresses struct {
	givenUp map[addressAt]event.Offset
}

type addressAt struct {
	address event.Principal
	time    event.Time
}

// Follow takes the next event. It ignores all but those of AddressKinds.
func (a *Addresses) Follow(e *event.Envelope) {
	var arrival event.Principal
	switch v := e.Event.(type) {
	case *event.UserCreated:
		arrival = v.User
	case *event.UserRenamed:
		a.endTenure(v.User, e.At, e.Offset)
		arrival = v.To
	case *event.UserRemoved:
		a.endTenure(v.User, e.At, e.Offset)
	}
	// After a clock correction, the address still means its former owner at this time. So go by the offset.
	if arrival != "" && e.Ahead != 0 {
		a.endTenure(arrival, e.At, e.Offset-1)
	}
}

// endTenure notes the last event of a time in which an address means its former owner.
func (a *Addresses) endTenure(address event.Principal, at event.Time, last event.Offset) {
	if a.givenUp == nil {
		a.givenUp = map[addressAt]event.Offset{}
	}
	a.givenUp[addressAt{address, at}] = last
}

// OwnerTime returns the time to pass to chat.State.Author for an address in the event with an offset and a time. The
// earlier events of that time must have been followed.
func (a *Addresses) OwnerTime(address event.Principal, offset event.Offset, at event.Time) event.Time {
	if givenUp, ok := a.givenUp[addressAt{address, at}]; ok && givenUp < offset {
		return at + 1 // the time itself still belongs to the former owner
	}
	return at
}
