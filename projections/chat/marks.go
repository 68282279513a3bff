package chat

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
)

// Limits of the marks of one user.
const (
	// above it, those that have not changed for longest are forgotten, unless they are followed
	MaxMarks    = state.MaxMarks
	MaxFollowed = state.MaxFollowed
	MaxSkipped  = state.MaxSkipped // in one room; older ones are forgotten
	MaxSeen     = state.MaxSeen    // likewise
)

// Mark is what one user has of one room. Its fields are those of event.Marked.
type Mark = state.Mark

// MarkChange is what a ChangeMark does.
type MarkChange = rooms.MarkChange

// The changes of a mark. Their numbers travel between nodes.
const (
	MarkFollow   = rooms.MarkFollow
	MarkUnfollow = rooms.MarkUnfollow
	MarkRead     = rooms.MarkRead   // up to Read, but for Skipped; and Seen
	MarkForget   = rooms.MarkForget // the read position
	MarkVisit    = rooms.MarkVisit  // as MarkRead, but it does not put the room into the list
	MarkJoin     = rooms.MarkJoin   // puts the room into the list, with nothing unread
	MarkLeave    = rooms.MarkLeave  // takes it out
	MarkUnread   = rooms.MarkUnread // the messages after Read
	MarkNotify   = rooms.MarkNotify
)

// Mark returns what a user has of a room. It is empty if there is nothing.
func (s *State) Mark(user event.Principal, room event.RoomID) Mark { return s.state.Mark(user, room) }

// Marks returns the marks of a user. Until the pool uses format 0.3, some may be of removed rooms.
func (s *State) Marks(user event.Principal) iter.Seq[Mark] { return s.state.Marks(user) }

// Followed returns the rooms of the Marks that a user follows.
func (s *State) Followed(user event.Principal) iter.Seq[event.RoomID] { return s.state.Followed(user) }

// MarkedBy returns the rooms whose marks of e.By an event may have changed. before and after are the states around the run of events
// that has it.
func MarkedBy(e *event.Envelope, before, after *State) []event.RoomID {
	return rooms.MarkedBy(e, &before.state, &after.state)
}

// Unstored returns the settings that a mark would be, for what it has and no client has published. They have no content.
func (s *State) Unstored(m *Mark) (all []PublishedSetting) { return s.state.Unstored(m) }

// Content returns the content of a setting that says what a mark says. It keeps all else that the setting has.
func (s *State) Content(p *event.Setting, m *Mark) string { return s.state.Content(p, m) }

// MarkCommand returns c, or before format 0.3 a command about a setting that does the same; nil if none is needed. That one can
// meet a conflict: then ask a newer state.
func (s *State) MarkCommand(user event.Principal, c *ChangeMark) Command {
	return rooms.MarkCommand(&s.state, user, c)
}

// SpareMark returns a command that forgets the least useful mark of a user who is at MaxSettings before format 0.3, when a
// leader may count all settings together. It returns nil for others.
func (s *State) SpareMark(user event.Principal) Command { return rooms.SpareMark(&s.state, user) }

// Limits of the words that a user is told of.
const (
	MaxWords          = rooms.MaxWords
	MaxWordCharacters = rooms.MaxWordCharacters
)

// MaxSaved is the most messages that a user can save. Each change of a preference writes all of them to the log.
const MaxSaved = rooms.MaxSaved

// Preferences returns what a user has chosen. The caller must not change the lists.
func (s *State) Preferences(user event.Principal) event.Preferences { return s.state.Preferences(user) }

// Notify returns of which messages of a room a user wants to be told. It is never empty.
func (s *State) Notify(r *Room, user event.Principal) event.Notify { return s.state.Notify(r, user) }

// Limits of settings.
const (
	MaxSettings     = rooms.MaxSettings // of one user; sign-ins and marks are counted apart
	MaxSettingBytes = rooms.MaxSettingBytes
)

// PublishedSetting is a presence publication of a user.
type PublishedSetting = state.PublishedSetting

// Setting returns a publication of a user.
func (s *State) Setting(user event.Principal, category string, instance uint64) (PublishedSetting, bool) {
	return s.state.Setting(user, category, instance)
}

// Settings returns the publications of a user, by category and instance.
func (s *State) Settings(user event.Principal) iter.Seq[PublishedSetting] {
	return s.state.Settings(user)
}

// Unreadable returns the settings of all users that cannot be read.
func (s *State) Unreadable() iter.Seq[PublishedSetting] { return s.state.Unreadable() }

// NewlyUnreadable returns those that a run of events has added to them. before and after are the states around it.
func NewlyUnreadable(run []event.Envelope, before, after *State) (all []PublishedSetting) {
	return rooms.NewlyUnreadable(run, &before.state, &after.state)
}
