package chatcmd

import (
	"parley/log/event"
)

// ResolveHold records what the custodians of a hold with rooms received or read. The caller has looked that up in the
// log, for a state with the given revision of the hold's resolution and the given custodians.
type ResolveHold struct {
	Hold       string           `wire:"1"`
	Revision   event.Offset     `wire:"2"` // holds.Resolution.Revision
	Custodians []byte           `wire:"3"` // holds.Fingerprint
	UpTo       event.Offset     `wire:"4"` // as in event.HoldResolved
	Rooms      []event.HeldRoom `wire:"5"`
}

// AddColleagues makes people members of an open room that By belongs to. They could enter it anyway, so By need not
// manage it.
type AddColleagues struct {
	Room  event.RoomID      `wire:"1"`
	Users []event.Principal `wire:"2"`
}

// MarkThread changes who follows a thread, or how far By has read it. The room state has no threads, so it leads to
// an event even if it changes nothing.
type MarkThread struct {
	Room      event.RoomID       `wire:"1"`
	Root      uint64             `wire:"2"`
	Change    event.ThreadChange `wire:"3"`
	Read      uint64             `wire:"4"`
	Mentioned []event.Principal  `wire:"5"`
}

// MaxReadMarkers is how many rooms, and how many threads, one MoveReadMarkers can name.
const MaxReadMarkers = 1000

// MoveReadMarkers marks rooms and threads as read by By, or with Back as unread again. It puts no room into the list.
type MoveReadMarkers struct {
	Rooms   []event.RoomMarker   `wire:"1"`
	Threads []event.ThreadMarker `wire:"2"`
	Back    bool                 `wire:"3"`
}

// RecordReceipts records what the SIP devices of the origin's node have acknowledged. A device has at most one
// receipt in a room, and a user at most one answer.
type RecordReceipts struct {
	Groups []ReceiptGroup `wire:"1"`
}

// ReceiptGroup is a receipt that some devices have in common, or an answer.
type ReceiptGroup struct {
	Room    event.RoomID      `wire:"1"`
	Users   []event.Principal `wire:"2"`
	Receipt event.Receipt     `wire:"3"`
	Answer  uint64            `wire:"4"` // a message of the only user, which marks Displayed as read; 0: none

	Devices   []uint64             `wire:"5"` // as in event.Received
	Displayed []event.MessageRange `wire:"6"` // by the sign-in that has written Answer
}
