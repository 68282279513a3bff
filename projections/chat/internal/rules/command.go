package rules

import (
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
)

// Command is a request to change something. Decide turns it into events or refuses it. A command travels between nodes
// as bytes, so any node can accept it and the leader decides it. Code reads and writes its fields; their numbers are
// never reused.
type Command interface {
	Code(*wire.Coder)
}

// Result is what the caller gets besides the offset of the events.
type Result struct {
	Duplicate bool `wire:"1"` // the command took effect before; there is no new event
	// rooms of a batch that were refused, or rooms of a search that show no history
	Refused   []refusal.Refusal `wire:"2"`
	Room      event.RoomID      `wire:"3"` // created or changed
	Category  event.CategoryID  `wire:"4"`
	MessageID uint64            `wire:"5"` // of a post
	First     uint64            `wire:"6"` // range of message ids (history) or offsets (feed cut)
	Last      uint64            `wire:"7"`
	Epoch     uint64            `wire:"8"`
	Version   uint64            `wire:"9"`  // of a setting
	Offset    event.Offset      `wire:"10"` // see Decision.Offset
	Group     event.GroupID     `wire:"11"`
	Unit      event.UnitID      `wire:"12"`
	Changed   uint64            `wire:"13"` // rows of an import that changed something
	AddIn     event.AddInID     `wire:"14"`
	Token     event.TokenID     `wire:"15"`
	File      event.FileID      `wire:"16"`
	// where approvals are off: the losses of an administrator's command, in words
	Lowered []string `wire:"20"`
}
