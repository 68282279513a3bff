package event

import "parley/log/wire"

// Subject names the message that a reaction or a pin belongs to: its first version.
type Subject struct {
	MessageID     uint64
	MessageOffset Offset
	PostedAt      Time
}

// Code visits the fields, which have the first three numbers of whatever embeds them.
func (s *Subject) Code(c *wire.Coder) {
	wire.Uint(c, 1, &s.MessageID)
	wire.Uint(c, 2, &s.MessageOffset)
	wire.Int(c, 3, &s.PostedAt)
}

// RemovedBy reports whether a function of RemovalOf names the message. Its author is not known here, so the answer is also yes for
// an expired message that a hold on people keeps.
func (s *Subject) RemovedBy(removal func(MessageRef, Principal, Time) bool) bool {
	return removal(MessageRef{MessageID: s.MessageID, Offset: s.MessageOffset}, "", s.PostedAt)
}

// Reacted says that Meta.By has put an emoji below a message of the room Meta.Room, or has taken it back.
type Reacted struct {
	Subject
	Endpoint Endpoint
	Emoji    string    `hidden:"body"`     // it is erased when the message is gone
	Undone   bool      `json:",omitempty"` // taken back
	Under    Principal `json:",omitempty"` // with Undone: the address that Meta.By had at the reaction, if that was another one
}

// Pinned says that Meta.By has pinned a message of the room Meta.Room, or has unpinned it.
type Pinned struct {
	Subject
	Endpoint Endpoint
	Undone   bool `json:",omitempty"`
}

func (*Reacted) Kind() Kind { return KindReacted }
func (*Pinned) Kind() Kind  { return KindPinned }

func (e *Reacted) code(c *wire.Coder) {
	e.Subject.Code(c)
	wire.Str(c, 4, &e.Endpoint)
	wire.Str(c, 5, &e.Emoji)
	c.Bool(6, &e.Undone)
	wire.Str(c, 7, &e.Under)
}

func (e *Pinned) code(c *wire.Coder) {
	e.Subject.Code(c)
	wire.Str(c, 4, &e.Endpoint)
	c.Bool(5, &e.Undone)
}

// Reaction is an emoji below a message, with who has put it there.
type Reaction struct {
	Emoji string      `json:"emoji"`
	By    []Principal `json:"by" doc:"their addresses at that time"`
}

// Code visits the fields.
func (r *Reaction) Code(c *wire.Coder) { wire.Str(c, 1, &r.Emoji); wire.Strs(c, 2, &r.By) }

// Answered names the message that an imported one answers, as its file does.
type Answered struct {
	MessageID uint64 // in the file
	At        Time
}

// Code visits the fields.
func (a *Answered) Code(c *wire.Coder) { wire.Uint(c, 1, &a.MessageID); wire.Int(c, 2, &a.At) }
