package chatcmd

import (
	"strings"

	"parley/log/event"
)

// RecordFileRead records the text of a file that was uploaded or imported before. The pool itself gives it.
//
// The state does not know single files. So the sender checks in the list of files that the file exists and is unread,
// and the leader refuses the command with CodeConflict if any file was read or removed since.
type RecordFileRead struct {
	File     event.FileID    `wire:"1"`
	Upload   event.Offset    `wire:"2"`
	Room     event.RoomID    `wire:"3"`
	Uploader event.Principal `wire:"4"`
	Imported bool            `wire:"5"`
	IsMedia  bool            `wire:"12"` // see event.IsMedia; only from event.Format08 on
	// UploadedAt tells whom the address Uploader meant. That person may have another address now.
	UploadedAt event.Time `wire:"11"`
	// FilesRevision is the revision of the list of files from before the sender looked the file up.
	FilesRevision event.Offset `wire:"6"`

	Reader  uint64            `wire:"7"`
	Outcome event.FileOutcome `wire:"8"`
	Text    string            `wire:"9"`
	Matches FileMatches       `wire:"10"` // from State.MatchFile; the leader refuses outdated ones with CodeConflict
}

// BetweenPassages separates the parts of the Text of an event.ContentMatched about a file.
const BetweenPassages = "\n\n"

// NameAndPassages splits the Text of a match in a file. Only a blocked upload has a name, which is one line.
func NameAndPassages(match *event.ContentMatched) (name, passages string) {
	if match.Outcome != event.OutcomeBlocked {
		return "", match.Text
	}
	name, passages, _ = strings.Cut(match.Text, BetweenPassages)
	return name, passages
}
