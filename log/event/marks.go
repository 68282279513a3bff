package event

import "parley/log/wire"

// Marked replaces what Meta.By has of a room: whether it is in the user's list, and how far the user has read. That is the user's
// own business and no event of the room, so Meta.Room is empty and proofs do not show the fields.
type Marked struct {
	ForRoom  RoomID   `hidden:"label"`
	Followed bool     `hidden:"label"`
	Opened   bool     `hidden:"label"` // Read counts
	Read     uint64   `hidden:"label"` // the last message read
	Skipped  []uint64 `hidden:"label"` // messages up to Read that mention the user and were not in view, in order

	Standing Standing `json:",omitempty" hidden:"label"`
	Notify   Notify   `json:",omitempty" hidden:"label"`
	Rewinds  uint32   `json:",omitempty" hidden:"label"` // how often the user has marked messages as unread

	// Seen are messages after Read that were in view, as in a thread, in order.
	Seen []uint64 `json:",omitempty" hidden:"label" since:"v0.4"`
}

// Standing says why a user who has a read mark does not have the room in the list. Empty: the user has joined it.
type Standing string

// The standings.
const (
	StandingVisitor Standing = "visitor" // has only looked in; a role lists the room
	StandingLeft    Standing = "left"    // has taken it out of the list despite a role
)

// Notify says of which messages a user wants to be told. Empty: the default applies.
type Notify string

// The levels.
const (
	NotifyAll      Notify = "all"
	NotifyMentions Notify = "mentions"
	NotifyNone     Notify = "none" // the room is muted
)

// Kind implements Event.
func (*Marked) Kind() Kind { return KindMarked }

func (e *Marked) code(c *wire.Coder) {
	wire.Str(c, 1, &e.ForRoom)
	c.Bool(2, &e.Followed)
	c.Bool(3, &e.Opened)
	wire.Uint(c, 4, &e.Read)
	wire.Uints(c, 5, &e.Skipped)
	wire.Str(c, 6, &e.Standing)
	wire.Str(c, 7, &e.Notify)
	wire.Uint(c, 8, &e.Rewinds)
	wire.Uints(c, 9, &e.Seen)
}

// Preferences are what a user has chosen for all devices. An empty field leaves the choice to the device.
type Preferences struct {
	Words    []string `hidden:"label"` // the user is told of messages with one of them
	Theme    string   `hidden:"label"`
	Language string   `hidden:"label"`
	Notify   Notify   `hidden:"label"` // in rooms without a level of their own

	DoNotDisturbUntil Time           `json:",omitempty" hidden:"label" since:"v0.4"`
	QuietHours        QuietHours     `json:",omitzero" hidden:"label" since:"v0.4"`
	Saved             []SavedMessage `json:",omitempty" hidden:"label" since:"v0.4"` // the latest first
}

// QuietHours is the part of each day in which a user does not want to be disturbed. It can span midnight.
type QuietHours struct {
	From string // time of day, such as 22:00
	To   string // not included
	Zone string // name in the IANA time zone database, such as Europe/Berlin
}

// Code visits the fields.
func (q *QuietHours) Code(c *wire.Coder) {
	wire.Str(c, 1, &q.From)
	wire.Str(c, 2, &q.To)
	wire.Str(c, 3, &q.Zone)
}

// SavedMessage is a message that a user has bookmarked.
type SavedMessage struct {
	Room    RoomID
	Message uint64
}

// Code visits the fields.
func (m *SavedMessage) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.Room)
	wire.Uint(c, 2, &m.Message)
}

// Code visits the fields.
func (p *Preferences) Code(c *wire.Coder) {
	wire.Strs(c, 1, &p.Words)
	wire.Str(c, 2, &p.Theme)
	wire.Str(c, 3, &p.Language)
	wire.Str(c, 4, &p.Notify)
	wire.Int(c, 5, &p.DoNotDisturbUntil)
	c.Sub(6, p.QuietHours.Code)
	wire.Subs(c, 7, &p.Saved, (*SavedMessage).Code)
}

// PreferencesSet replaces the preferences of Meta.By.
type PreferencesSet Preferences

// Kind implements Event.
func (*PreferencesSet) Kind() Kind { return KindPreferencesSet }

func (e *PreferencesSet) code(c *wire.Coder) { (*Preferences)(e).Code(c) }
