package event

// FileOutcome says how much of the contents of a file the pool could read.
type FileOutcome string

// The outcomes.
const (
	FileComplete  FileOutcome = "read"
	FilePartial   FileOutcome = "partly_read"
	FileScan      FileOutcome = "scan" // it has only pictures
	FilePassword  FileOutcome = "password"
	FileOtherType FileOutcome = "other_type"
	FileFailed    FileOutcome = "failed"
	FileWaiting   FileOutcome = "waiting" // it has no FileRead yet
)

// FileOutcomes returns all outcomes, in the order in which people see them.
func FileOutcomes() []FileOutcome {
	return []FileOutcome{FileComplete, FilePartial, FileScan, FilePassword, FileOtherType, FileFailed, FileWaiting}
}

// MaxFileText is the maximum length of FileRead.Text in bytes.
const MaxFileText = 1 << 20

// FileRead has the text that the pool has extracted from a file. Each upload has at most one. Meta.Room is empty and
// Meta.By is the pool, so no feed or export of a room or person selects it. The text counts as a secret: feeds, exports
// and dumps have the file in its place. It is erased with the file.
//
//wiregen:kind 80
type FileRead struct {
	File     FileID      `wire:"1" hidden:"label"`
	Upload   Offset      `wire:"2" hidden:"label"` // of the FileUploaded
	ForRoom  RoomID      `wire:"3" hidden:"label"`
	Uploader Principal   `wire:"4" hidden:"label"` // Meta.By of the FileUploaded
	Reader   uint64      `wire:"5" hidden:"label"` // version of the code that has read the file
	Outcome  FileOutcome `wire:"6" hidden:"label"` // never FileWaiting
	Text     string      `wire:"7" json:",omitempty" hidden:"body"`
}

func (*FileRead) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsAnyRoom, Sentence: "Read the contents of a file",
	}
}

// FileReadingSet turns the reading of the contents of files off or on. It is on from Format07.
//
//wiregen:kind 81
type FileReadingSet struct {
	Off bool `wire:"1" siem:"send"`
}

func (*FileReadingSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByAdmin, About: nobody, Topics: TopicSupervision, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsSupervision,
		Sentence: "Turned {{if .Off}}off{{else}}on{{end}} the reading of the contents of files",
	}
}

// FilesUnlinked says with which messages some files have left their room, because an erased message no longer says
// which files it had. It comes before the FilesRemoved of the files that have a FileRead or a record of the content
// policies. Meta.Room is empty, as in a FileRead.
//
//wiregen:kind 82
type FilesUnlinked struct {
	ForRoom RoomID         `wire:"1" hidden:"label"`
	Files   []UnlinkedFile `wire:"2" hidden:"label"`
}

// UnlinkedFile names the last message that had a file, and the event that has removed that message. Both are 0 if the
// file was never posted, or if the pool does not know them.
type UnlinkedFile struct {
	File        FileID `wire:"1"`
	LastMessage Offset `wire:"2"`
	LastRemoval Offset `wire:"3"`
}

func (*FilesUnlinked) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsAnyRoom, Sentence: "Noted the last messages of removed files",
	}
}

// FileHit names a file of which a search or a review has shown an excerpt. A message in any room can link to it.
type FileHit struct {
	Room RoomID `wire:"1" siem:"send"` // to which it was uploaded
	File FileID `wire:"2" siem:"send"`
}

// ExcerptsShownBy returns the files of which Meta.By got an excerpt by an event. No other record discloses excerpts.
func ExcerptsShownBy(e Event) []FileHit {
	switch v := e.(type) {
	case *MessageSearched:
		return v.Excerpts
	case *MessagesShown:
		return v.Excerpts
	}
	return nil
}
