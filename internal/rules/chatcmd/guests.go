package chatcmd

import "parley/log/event"

// AdmitGuest creates the account of a guest, or gives an existing guest a new end date, and makes the guest a member of
// rooms. A guest whose access had ended keeps no other room.
type AdmitGuest struct {
	User  event.Principal `wire:"1"` // its address is also that of the mailbox
	Name  string          `wire:"2"` // the display name; empty: an existing guest keeps theirs
	Until event.Time      `wire:"3"`
	Rooms []event.RoomID  `wire:"4"`
}
