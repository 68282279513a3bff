package chatcmd

import "parley/log/event"

// OriginalLookup is what a node has found in its history for a link to a message. The state has no offsets of messages.
type OriginalLookup struct {
	Room event.RoomID `wire:"1"`
	ID   uint64       `wire:"2"` // as in the link

	First    uint64          `wire:"3"` // id of the first version
	Versions []event.Posting `wire:"4"` // ascending; empty: there is no such message to read

	// Of the state before the node looked. With them the leader tells whether the result is outdated.
	Seen        event.Offset `wire:"5"`
	LastMessage uint64       `wire:"6"`
}

// RecordForwards records the originals of stored messages. The pool itself gives it, and has checked that each author
// could read the rooms of the originals. These have only their rooms and the ids from the links.
type RecordForwards struct {
	Forwards []event.Forward  `wire:"1"`
	Lookups  []OriginalLookup `wire:"2"`
	Seen     event.Offset     `wire:"3"` // no forward was removed up to this event
	Scanned  event.Offset     `wire:"4"` // as in the event
}
