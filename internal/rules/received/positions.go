package received

import (
	"cmp"
	"iter"
	"slices"

	"parley/log/event"
)

// MaxDevices is how many devices of a user have a position of their own in one room.
const MaxDevices = 8

// Positions are those of all devices of a user in one room. Most users have one device, which needs no list.
type Positions struct {
	First Position   // zero: there is none
	More  []Position // shared: do not change it
}

// All yields the positions.
func (all Positions) All() iter.Seq[Position] {
	return func(yield func(Position) bool) {
		if all.First != (Position{}) && yield(all.First) {
			slices.Values(all.More)(yield)
		}
	}
}

// Equal reports whether nothing differs.
func (all Positions) Equal(other Positions) bool {
	return all.First == other.First && slices.Equal(all.More, other.More)
}

// Of returns the position of a device, which says nothing if the device is unknown.
func (all Positions) Of(device Device) Position {
	if all.First.Device == device {
		return all.First
	}
	for _, p := range all.More {
		if p.Device == device {
			return p
		}
	}
	return Position{Device: device}
}

// Visited reports whether some device has a known position.
func (all Positions) Visited() bool {
	return all.First.Known() || slices.ContainsFunc(all.More, Position.Known)
}

// with returns the positions with a device's new one.
func (all Positions) with(p Position) Positions {
	switch index := slices.IndexFunc(all.More, func(old Position) bool { return old.Device == p.Device }); {
	case p == all.Of(p.Device):
	case all.First == Position{} || all.First.Device == p.Device:
		all.First = p
	case index >= 0:
		all.More = slices.Clone(all.More)
		all.More[index] = p
	case p.Device == AnyDevice:
		all.More = append(slices.Clip(all.More), p)
	default:
		list := append(makeSpace(slices.Collect(all.All())), p)
		all = Positions{First: list[0], More: list[1:]}
	}
	return all
}

// makeSpace leaves fewer than MaxDevices named devices in a list. The device that lags most becomes part of AnyDevice,
// so that what it may show is still marked as a repeat.
func makeSpace(list []Position) []Position {
	rest := Positions{First: list[0], More: list[1:]}.Of(AnyDevice)
	named := slices.DeleteFunc(slices.Clone(list), func(p Position) bool { return p.Device == AnyDevice })
	if len(named) < MaxDevices {
		return list
	}
	lagging := slices.MinFunc(named, func(a, b Position) int { return cmp.Compare(a.newest(), b.newest()) })
	rest.Next, rest.Sent = max(rest.Next, lagging.Next), max(rest.Sent, lagging.Sent)
	rest.FirstVisit = max(rest.FirstVisit, lagging.FirstVisit)
	named = slices.DeleteFunc(named, func(p Position) bool { return p == lagging })
	if rest == (Position{}) {
		return named
	}
	return append(named, rest)
}

// AfterReceipt returns the positions after a device's receipt. isPresent reports whether a device is in the room.
func (all Positions) AfterReceipt(device Device, r *event.Receipt, isPresent func(Device) bool) Positions {
	p := all.Of(device).After(r)
	if device != AnyDevice && p.Known() && !all.Visited() {
		p.FirstVisit = max(p.Counted, p.Before)
	}
	if p.MayStartEmpty() && r.Next != 0 && isPresent(device) { // a late receipt must not undo a sign-off
		p.SignedOff, p.MayBeClosed = 0, false
	}
	return all.with(p)
}

// AfterRead returns the positions after the messages from first to last may have been sent to a device.
func (all Positions) AfterRead(device Device, first, last uint64) Positions {
	return all.with(all.Of(device).afterSending(first, last))
}

// AfterSignOff returns the positions after a device has closed its window of a room, whose newest message is last.
// A device whose connection was lost may be the same machine under an earlier name, so its window may be closed too.
func (all Positions) AfterSignOff(device Device, at event.Offset, last uint64, isPresent func(Device) bool) Positions {
	p := all.Of(device)
	if p == (Position{Device: device}) {
		return all
	}
	if device == AnyDevice {
		return all.with(p.afterSession(last))
	}
	for other := range all.All() {
		if other.Device != device && other.Device != AnyDevice && !other.MayStartEmpty() && !isPresent(other.Device) {
			other.MayBeClosed = true
			all = all.with(other)
		}
	}
	p.SignedOff, p.Before = at, max(p.Next, 1)-1
	return all.with(p.afterSession(last))
}

// AfterLoss returns the positions after a session has ended without a sign-off, so its window stays open. A device is
// known by a name that can change with its address. So the window may be that of a device that had signed off before.
func (all Positions) AfterLoss(session Session, last uint64) Positions {
	lost := all.Of(session.Device).afterSession(last)
	for p := range all.All() {
		if p.SignedOff != 0 && p.SignedOff < session.Since {
			all = all.with(p.afterSending(lost.Before+1, lost.newest()))
		}
	}
	return all.with(lost)
}
