package event

import "parley/log/wire"

// Marked replaces what Meta.By has of a room: whether it is in the user's list, and how far the user has read. That is the user's
// own business and no event of the room, so Meta.Room is empty and proofs do not show the fields.
//
//wiregen:kind 130
type Marked struct {
	ForRoom  RoomID `wire:"1" hidden:"label"`
	Followed bool   `wire:"2" hidden:"label"`
	Opened   bool   `wire:"3" hidden:"label"` // Read counts
	Read     uint64 `wire:"4" hidden:"label"` // the last message read
	// messages up to Read that mention the user and were not in view, in order
	Skipped []uint64 `wire:"5" hidden:"label"`

	Standing Standing `wire:"6" json:",omitempty" hidden:"label"`
	Notify   Notify   `wire:"7" json:",omitempty" hidden:"label"`
	Rewinds  uint32   `wire:"8" json:",omitempty" hidden:"label"` // how often the user has marked messages as unread

	// Seen are messages after Read that were in view, as in a thread, in order.
	Seen []uint64 `wire:"9" json:",omitempty" hidden:"label" since:"v0.4"`
}

func (*Marked) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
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

// Preferences are what a user has chosen for all devices. An empty field leaves the choice to the device.
type Preferences struct {
	Words    []string `wire:"1" hidden:"label"` // the user is told of messages with one of them
	Theme    string   `wire:"2" hidden:"label"`
	Language string   `wire:"3" hidden:"label"`
	Notify   Notify   `wire:"4" hidden:"label"` // in rooms without a level of their own

	DoNotDisturbUntil Time           `wire:"5" json:",omitempty" hidden:"label" since:"v0.4"`
	QuietHours        QuietHours     `wire:"6" json:",omitzero" hidden:"label" since:"v0.4"`
	Saved             []SavedMessage `wire:"7" json:",omitempty" hidden:"label" since:"v0.4"` // the latest first

	NoMail bool `wire:"8" json:",omitempty" hidden:"label" since:"v0.5"` // about missed mentions and direct messages

	// ErasableWords says that a PreferencesSet stores Words in its body, and not in its label.
	ErasableWords bool `wire:"28" json:",omitempty" since:"v0.6"`

	// of the user's web client; mails use it unless the user has chosen a Language
	ClientLanguage string `wire:"29" json:",omitempty" hidden:"label" since:"v0.6"`

	Compact   bool     `wire:"30" json:",omitempty" hidden:"label" since:"v0.6"` // the style of rooms and messages
	Collapsed []string `wire:"31" json:",omitempty" hidden:"label" since:"v0.6"` // ids of sections

	// whether the built-in topic feeds notify
	MuteWords       bool `wire:"32" json:",omitempty" hidden:"label" since:"v0.6"`
	NotifyImportant bool `wire:"33" json:",omitempty" hidden:"label" since:"v0.6"`

	Reminders []Reminder `wire:"34" json:",omitempty" hidden:"label" since:"v0.7"` // the earliest first

	// MuteImportant replaces NotifyImportant from format 0.7 on, in which that topic feed notifies by default.
	MuteImportant bool `wire:"35" json:",omitempty" hidden:"label" since:"v0.7"`
}

// QuietHours is the part of each day in which a user does not want to be disturbed. It can span midnight.
type QuietHours struct {
	From string `wire:"1"` // time of day, such as 22:00
	To   string `wire:"2"` // not included
	Zone string `wire:"3"` // name in the IANA time zone database, such as Europe/Berlin
}

// SavedMessage is a message that a user has bookmarked.
type SavedMessage struct {
	Room    RoomID `wire:"1"`
	Message uint64 `wire:"2"`
}

// Reminder is the time at which a user wants to be reminded of a saved message. It stays until the user removes it.
type Reminder struct {
	Room    RoomID `wire:"1"`
	Message uint64 `wire:"2"`
	At      Time   `wire:"3"`
}

// PreferencesSet replaces the preferences of Meta.By.
//
//wiregen:kind 148
type PreferencesSet Preferences

func (*PreferencesSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: ContentSearch, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsAnyRoom, Sentence: SentenceFromName,
	}
}

func (e *PreferencesSet) code(c *wire.Coder) { (*Preferences)(e).Code(c) }
