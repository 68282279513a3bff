package chat

import (
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
)

// CorrectWithin is how long after its first version a message can be corrected or withdrawn.
const CorrectWithin = rooms.CorrectWithin

// Version is the newest version of a message, as the caller's node read it in its history. The state does not have it. An empty
// MessageRef means that there is no such message.
type Version = rooms.Version

// MaxFilesRemoved is the maximum number of files in one RemoveFiles.
const MaxFilesRemoved = rooms.MaxFilesRemoved

// MaxExtension is the maximum length of a file's extension.
const MaxExtension = rooms.MaxExtension

// FileExtension returns the extension of a file's name as the log has it: in lower case, without the dot. It is empty if
// the name has none, or one that is longer than usual or has other characters than ASCII letters and digits.
func FileExtension(name string) string { return rooms.FileExtension(name) }

// MayUpload refuses a file that a user wants to upload to a room.
func (s *State) MayUpload(room event.RoomID, user event.Principal, size uint64) error {
	return rooms.MayUpload(&s.state, room, user, size)
}

// FileBytes returns how much the files of all rooms have together.
func (s *State) FileBytes() uint64 { return s.state.FileBytes() }

// Uploaded returns the file that an earlier UploadFile with this id has recorded.
func (s *State) Uploaded(id event.CommandID) (event.FileID, bool) { return s.state.Uploaded(id) }

// MayDownload refuses a user who may not get the files of a room.
func (s *State) MayDownload(room event.RoomID, user event.Principal) error {
	return rooms.MayDownload(&s.state, room, user)
}

// FileURI returns the address of an uploaded file in messages. Its last part is what Microsoft's file service calls the
// unique name.
func FileURI(domain string, room event.RoomID, file event.FileID, extension string) string {
	return rooms.FileURI(domain, room, file, extension)
}

// ParseFileURI returns the file that a link in a message refers to. Clients also write only the last part.
func ParseFileURI(uri string) (event.FileID, bool) { return rooms.ParseFileURI(uri) }

// IDFloor returns the id above which all new messages are numbered. It is 0 in a pool that was never restored or
// recovered, and grows with each restore or recovery.
func (s *State) IDFloor() uint64 { return s.state.IDFloor() }

// NextIDFloor returns the id floor for a restore at the real time now.
func (s *State) NextIDFloor(now event.Time) uint64 { return s.state.NextIDFloor(now) }

// RuleImport is the rule that a message is imported once.
const RuleImport = rooms.RuleImport

// ImportedMessage is a message of an export file.
type ImportedMessage = rooms.ImportedMessage

// Mentions reports whether the spans of a message in a room mention a user, by name or as one of a group.
func (s *State) Mentions(all []spans.Span, room event.RoomID, user event.Principal) bool {
	return s.state.Mentions(all, room, user)
}

// Reaches reports whether the mention of a group, or of spans.Here, is for a user. It is only for the people of the room, so that nobody
// can call a whole company into one.
func (s *State) Reaches(group event.Principal, room event.RoomID, user event.Principal) bool {
	return s.state.Reaches(group, room, user)
}

// Limits of messages and searches. Those that a configuration sets are in policy.DefaultConfiguration.
const (
	MaxHistory        = rooms.MaxHistory  // messages in one answer
	MaxRTFBytes       = rooms.MaxRTFBytes // UTF-8 bytes of the RTF form of a message
	MaxLinks          = rooms.MaxLinks    // of one message
	MaxQueryBytes     = rooms.MaxQueryBytes
	MaxAuthors        = rooms.MaxAuthors        // in one query
	MaxImportMessages = rooms.MaxImportMessages // in one command
)

// ShowsHistory reports whether a room shows its history to the users who may read it. Its category may have that turned off
// (rule R14).
func (s *State) ShowsHistory(room event.RoomID) bool { return s.state.ShowsHistory(room) }

// MaxPins is how many messages of a room can be pinned.
const MaxPins = state.MaxPins

// RulePin is the rule of who may pin.
const RulePin = rooms.RulePin

// Pin is a pinned message.
type Pin = state.Pin

// Pins returns the pins of a room, the oldest first. The list is shared: do not change it.
func (s *State) Pins(room event.RoomID) []Pin { return s.state.Pins(room) }

// IsPinned reports whether the message with this first version is pinned.
func (s *State) IsPinned(room event.RoomID, id uint64) bool { return s.state.IsPinned(room, id) }

// Limits of the reactions to one message.
const (
	MaxEmoji     = rooms.MaxEmoji // different ones
	MaxReactions = rooms.MaxReactions
)

// RuleReact is the rule of who may react, and to what.
const RuleReact = rooms.RuleReact

// Target is a message as the caller's node has found it in its history, which the state does not have. Its MessageID is 0 if users
// cannot see what its author wrote: it is missing, withdrawn, or replaced by an administrator.
type Target = rooms.Target

// IsEmoji reports whether a text is one emoji.
func IsEmoji(text string) bool { return rooms.IsEmoji(text) }
