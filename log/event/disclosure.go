package event

import (
	"slices"

	"parley/log/wire"
)

// Disclosure says what the answer to an AdminRead could contain, as the handler of the request resolved it. It is an
// upper bound: the answer may have had less, but never more.
type Disclosure struct {
	// Route is the path of the route in the admin API, with its placeholders, such as "/rooms/{room}/messages".
	Route string `siem:"send"`

	// The kinds of content. If none is set, the answer had no texts.
	Messages    bool `json:",omitempty" siem:"send"` // texts of messages
	Files       bool `json:",omitempty" siem:"send"` // contents of shared files
	Details     bool `json:",omitempty" siem:"send"` // of rooms: names, topics, descriptions, and who belongs to them
	SearchWords bool `json:",omitempty" siem:"send"` // what others have searched for

	// The limits. An empty one limits nothing.
	Rooms     []RoomID `json:",omitempty" siem:"send"`
	First     Offset   `json:",omitempty" siem:"send"` // the first event that the answer could have
	Last      Offset   `json:",omitempty" siem:"send"`
	Since     Time     `json:",omitempty" siem:"send"` // posted or imported at or after
	Until     Time     `json:",omitempty" siem:"send"` // posted or imported at or before
	MessageID uint64   `json:",omitempty" siem:"send"` // the only message
	File      FileID   `json:",omitempty" siem:"send"` // the only file

	// InFiles says that Words also selected messages by the contents of their files.
	InFiles bool `json:",omitempty" since:"v0.7" siem:"send"`

	// The following fields are in the body, so proofs do not show them, and a removal can erase them.

	// who wrote or imported the messages, or whom the request asked about
	People Tenures `json:",omitempty" siem:"send"`
	// Conversations are the rooms in which People limits nothing, such as their direct conversations.
	Conversations []RoomID `json:",omitempty" siem:"send"`
	Words         string   `json:",omitempty"` // that the administrator searched for
	Match         Match    `json:",omitempty"` // how Words selected the messages; empty: they limit nothing
	CaseSensitive bool     `json:",omitempty"`
	Name          string   `json:",omitempty"` // of the feed, barrier, content policy or supervision asked about
}

// Everything is the Disclosure of a read about which nothing is known.
func Everything() Disclosure {
	return Disclosure{Messages: true, Files: true, Details: true, SearchWords: true}
}

// HasTexts reports whether the answer could contain anything that people wrote.
func (d *Disclosure) HasTexts() bool { return d.Messages || d.Files || d.Details || d.SearchWords }

// Covers reports whether a room is within the limits.
func (d *Disclosure) Covers(room RoomID) bool {
	return len(d.Rooms) == 0 || slices.Contains(d.Rooms, room)
}

// CoversMessage reports whether a posted or imported message is within the limits. It ignores Words, which package
// match compares.
func (d *Disclosure) CoversMessage(e *Envelope) bool {
	m, ok := MessageOf(e)
	switch {
	case !ok, !d.Covers(e.Room), !d.CoversOffset(e.Offset):
		return false
	case d.MessageID != 0 && d.MessageID != m.ID:
		return false
	case !(Period{d.Since, d.Until}).Has(e, true):
		return false
	}
	return d.People.Allows(m.By, m.At) || d.People.Has(e.By, e.At) || slices.Contains(d.Conversations, e.Room)
}

// CoversOffset reports whether an event is from First to Last.
func (d *Disclosure) CoversOffset(o Offset) bool { return o >= d.First && (d.Last == 0 || o <= d.Last) }

// Scope returns what a read may have disclosed beside the messages in its MessagesShown. Use it in the place of
// Disclosed, because it also answers for events without that field, and for heads, which have no body.
func (e *AdminRead) Scope() Disclosure {
	if e.Disclosed == nil {
		return e.assumedScope()
	}
	scope := *e.Disclosed
	scope.Messages = scope.Messages && !e.Listed
	return scope
}

// assumedScope is the Scope of an event from before format 0.4: everything that the right, OnlyRoom and Listed do not
// rule out.
//
// Signed reports of the format parley-wall/2 depend on its results and on those of Scope. To change either, first copy
// them to compliance/proof/internal/wall, or those reports no longer verify.
func (e *AdminRead) assumedScope() Disclosure {
	scope := Everything()
	if e.OnlyRoom != "" {
		scope.Rooms = []RoomID{e.OnlyRoom}
	}
	switch {
	case e.What == "message.remove": // the preview of a removal only counts
		return Disclosure{Rooms: scope.Rooms}
	case e.What == "wall.read", e.What == "wall.change":
		return Disclosure{Details: true}
	case !e.Listed:
		return scope
	case e.What == "log.read" && e.OnlyRoom == "": // the activity list of 0.3 had texts that it did not list
		scope.Files = false
		return scope
	case e.What == "message.read": // the download of a file has an empty list too
		return Disclosure{Rooms: scope.Rooms, Files: e.OnlyRoom != ""}
	}
	return Disclosure{Rooms: scope.Rooms, Details: true}
}

// Code visits all fields, for commands. An event has some of them in its body.
func (d *Disclosure) Code(c *wire.Coder) {
	d.code(c)
	d.codeBody(c)
}

func (d *Disclosure) code(c *wire.Coder) {
	wire.Str(c, 1, &d.Route)
	c.Bool(2, &d.Messages)
	c.Bool(3, &d.Files)
	c.Bool(4, &d.Details)
	c.Bool(5, &d.SearchWords)
	wire.Strs(c, 6, &d.Rooms)
	wire.Uint(c, 7, &d.First)
	wire.Uint(c, 8, &d.Last)
	wire.Int(c, 9, &d.Since)
	wire.Int(c, 10, &d.Until)
	wire.Uint(c, 11, &d.MessageID)
	wire.Str(c, 12, &d.File)
	c.Bool(13, &d.InFiles)
}

func (d *Disclosure) codeBody(c *wire.Coder) {
	wire.Subs(c, 20, (*[]Tenure)(&d.People), (*Tenure).Code)
	wire.Strs(c, 21, &d.Conversations)
	wire.Str(c, 22, &d.Words)
	wire.Str(c, 23, &d.Match)
	c.Bool(24, &d.CaseSensitive)
	wire.Str(c, 25, &d.Name)
}
