// Package received has the arithmetic of how far a user's SIP devices have received a room or a direct conversation.
package received

import (
	"slices"
	"strings"

	"parley/log/event"
)

// IsSIP reports whether an endpoint is a SIP device, and neither a browser nor a bot.
func IsSIP(endpoint event.Endpoint) bool {
	name := string(endpoint)
	return name != "" && !strings.HasPrefix(name, "web-") && !strings.HasPrefix(name, "bot-")
}

// Device tells the SIP devices of one user apart. It is a hash of the endpoint, which would take too much memory.
type Device uint32

// AnyDevice stands for devices that are not told apart: all before format 0.7, and those beyond MaxDevices.
const AnyDevice Device = 0

// DeviceOf returns the 32-bit FNV-1a hash of an endpoint, or 1 in the place of 0. Events contain the result.
func DeviceOf(endpoint event.Endpoint) Device {
	const offsetBasis, prime = 2166136261, 16777619
	hash := Device(offsetBasis)
	for i := range len(endpoint) {
		hash = (hash ^ Device(endpoint[i])) * prime
	}
	return max(hash, 1)
}

// Position says how far one device has received one room. Next, Counted, Failed, Mention and Invitation are those of
// event.Receipt.
type Position struct {
	Next       uint64 `wire:"1"`
	Sent       uint64 `wire:"2"` // messages from Next up to this one may have arrived without an acknowledgement
	Counted    uint64 `wire:"3"`
	Failed     uint64 `wire:"4"`
	Mention    uint64 `wire:"5"`
	Invitation uint64 `wire:"6"`

	// The fields below are 0 before format 0.7.
	Device Device `wire:"7"`
	Before uint64 `wire:"8"` // the device's window shows no message up to this one
	// FirstVisit is the last message before the user's first visit to the room. Only one of the positions has it.
	FirstVisit uint64 `wire:"9"`
	// SignedOff is the event with which the device has left the room, until it has come back and caught up.
	SignedOff event.Offset `wire:"10"`
	// The device has got only a count of the messages from FirstCounted to Counted. 0: no such range is known.
	FirstCounted uint64 `wire:"11"`
	// MayBeClosed says that another device has signed off while this one was away. That may have been the same machine.
	MayBeClosed bool `wire:"12"`
}

// Known reports whether the position says where to continue.
func (p Position) Known() bool { return p.Next != 0 }

// MayStartEmpty reports whether the device's window may be a new one when it returns.
func (p Position) MayStartEmpty() bool { return p.SignedOff != 0 || p.MayBeClosed }

// newest returns the highest id that the device may have got.
func (p Position) newest() uint64 { return max(p.Sent, max(p.Next, 1)-1) }

// MayRepeat reports whether the device may have got a message before.
func (p Position) MayRepeat(message uint64) bool {
	onlyCounted := p.FirstCounted != 0 && p.FirstCounted <= message && message <= p.Counted
	return message <= p.newest() && !onlyCounted
}

// MayShow reports whether the device's window may show a message.
func (p Position) MayShow(message uint64) bool { return p.Before < message && p.MayRepeat(message) }

// MayShowAny reports whether the device's window may show some message.
func (p Position) MayShowAny() bool { return p.Before < p.newest() }

// afterSending returns the position after the messages from first to last may have been sent.
func (p Position) afterSending(first, last uint64) Position {
	if last == 0 || first > last {
		return p
	}
	if p.Device != AnyDevice && (first <= p.Before || !p.MayShowAny()) {
		p.Before = max(first, 1) - 1
	}
	if p.FirstCounted != 0 && first <= p.Counted {
		p.FirstCounted = max(p.FirstCounted, last+1)
	}
	if last >= p.Next {
		p.Sent = max(p.Sent, last)
	}
	return p
}

// AfterSending returns the position after the messages up to an id may have been sent.
func (p Position) AfterSending(last uint64) Position { return p.afterSending(1, last) }

// afterSession returns the position after a session, which may have got all messages up to last.
func (p Position) afterSession(last uint64) Position { return p.afterSending(p.Next, last) }

// After returns the position after a receipt. It never moves back.
func (p Position) After(r *event.Receipt) Position {
	wasEmpty := !p.MayShowAny()
	if r.Counted >= p.Next && r.Counted > p.Counted {
		if p.Device != AnyDevice && (p.FirstCounted == 0 || p.Counted < p.newest()) {
			p.FirstCounted = p.newest() + 1
		}
		p.Counted = r.Counted
	}
	for _, shown := range slices.Backward(r.Shown) {
		if shown.First <= p.Counted && p.Counted <= shown.Last {
			p.Counted = shown.First - 1
		}
	}
	p.Next = max(p.Next, r.Next)
	for _, shown := range r.Shown { // as for a client that catches up by itself
		if shown.First <= p.Next && p.Next <= shown.Last {
			p.Next = shown.Last + 1
		}
	}
	p.Failed = max(p.Failed, r.Failed)
	p.Mention = max(p.Mention, r.Mention)
	p.Invitation = max(p.Invitation, r.Invitation)
	if p.Device == AnyDevice {
		return p
	}
	if wasEmpty { // a notice puts no message into the window
		p.Before = p.newest()
	}
	for _, shown := range r.Shown {
		p = p.afterSending(shown.First, shown.Last)
	}
	return p
}
