package received

import (
	"slices"

	"parley/log/event"
)

// Session is a device's stay in a room.
type Session struct {
	Device Device
	Since  event.Offset
}

// View is what the audit log says to a device that returns to a room. Any other device may be the same machine with
// another address, so what the others have got causes marks. It never causes an omission.
type View struct {
	Position // of the device itself

	others []otherDevice
}

type otherDevice struct {
	Position
	since event.Offset // the start of its newest open session; 0: it has none
}

// ViewOf returns the view of a device in a room whose newest message is last. open has the user's SIP sessions in the
// room, apart from the one that asks. Each may belong to a lost connection that has got all messages.
func (all Positions) ViewOf(device Device, open []Session, last uint64) View {
	positions := slices.Collect(all.All())
	for _, session := range open {
		if !slices.ContainsFunc(positions, func(p Position) bool { return p.Device == session.Device }) {
			positions = append(positions, Position{Device: session.Device})
		}
	}
	view := View{Position: Position{Device: device}}
	for _, p := range positions {
		var since event.Offset
		for _, session := range open {
			if session.Device == p.Device {
				p, since = p.afterSession(last), max(since, session.Since)
			}
		}
		if p.Device == device {
			view.Position = p
		} else {
			view.others = append(view.others, otherDevice{p, since})
		}
	}
	return view
}

// Disown makes the device's position that of another device.
func (v *View) Disown() {
	v.others = append(v.others, otherDevice{Position: v.Position})
	v.Position = Position{Device: v.Device, Failed: v.Failed}
}

func (v *View) anyOther(is func(otherDevice) bool) bool { return slices.ContainsFunc(v.others, is) }

// Visited reports whether some device of the user has a known position.
func (v *View) Visited() bool { return v.Known() || v.anyOther(otherDevice.Known) }

// BeforeFirstVisit returns the last message from before the user's first visit to the room with a SIP device.
func (v *View) BeforeFirstVisit() uint64 {
	last := v.FirstVisit
	for _, other := range v.others {
		last = max(last, other.FirstVisit)
		if other.Device == AnyDevice { // format 0.6 has the first visit as counted messages
			last = max(last, other.Counted)
		}
	}
	return last
}

// MayBeRepeat reports whether some device of the user may have got a message. It is the rule for instant messages,
// which many clients keep beyond a sign-off.
func (v *View) MayBeRepeat(message uint64) bool {
	return v.MayRepeat(message) || v.anyOther(func(other otherDevice) bool { return other.MayRepeat(message) })
}

// MayBeInWindow reports whether the chat window of the returning device may show a message. After a sign-off, only a
// later session can have opened that window again.
func (v *View) MayBeInWindow(message uint64) bool {
	return v.MayShow(message) || v.anyOther(func(other otherDevice) bool {
		return other.since >= v.SignedOff && other.MayShow(message)
	})
}

// PassedElsewhere reports whether another device has acknowledged a message, or a notice that counts it.
func (v *View) PassedElsewhere(message uint64) bool {
	return v.anyOther(func(other otherDevice) bool { return message < other.Next })
}

// ShownElsewhere reports whether another device is known to have acknowledged the text of a message.
func (v *View) ShownElsewhere(message uint64) bool {
	return v.anyOther(func(other otherDevice) bool { return other.Counted < message && message < other.Next })
}
