package chatcmd

import "parley/log/event"

// SetHoldTerms replaces the search terms of an active legal hold. The caller has checked their syntax.
type SetHoldTerms struct {
	Hold  string `wire:"1"`
	Terms string `wire:"2"`
}

// MaxMarked is how many messages one SetHoldMarks can have.
const MaxMarked = 1_000

// SetHoldMarks marks messages of a room in an active legal hold, or unmarks them.
type SetHoldMarks struct {
	Hold     string         `wire:"1"`
	Room     event.RoomID   `wire:"2"`
	Messages []uint64       `wire:"3"` // their ids
	Mark     event.HoldMark `wire:"4"`
	Reason   string         `wire:"5"`
}

// RecordHoldExport adds an eDiscovery export to the list of an active legal hold.
type RecordHoldExport struct {
	Hold   string       `wire:"1"`
	Read   event.Offset `wire:"2"`
	Format string       `wire:"3"`
}
