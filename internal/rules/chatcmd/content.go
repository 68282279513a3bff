package chatcmd

import (
	"parley/log/event"
)

// SetContentPolicy creates a content policy or replaces its definition.
type SetContentPolicy struct {
	Name     string                  `wire:"1"`
	Info     event.ContentPolicyInfo `wire:"2"` // a refusal names a bad term by its position, from 1
	Revision event.Offset            `wire:"3"` // 0 skips the check for a concurrent change
	Create   bool                    `wire:"4"` // fail if the policy exists
}

// RemoveContentPolicy ends a content policy.
type RemoveContentPolicy struct {
	Name string `wire:"1"`
}

// WrittenFile is event.ContentMatched.Written for the contents of a file.
const WrittenFile = "file"

// FileMatches is what the content policies find in the text of a file. The sender of a command finds that out, because
// it takes too long for the leader's queue.
type FileMatches struct {
	Policies []PolicyFindings `wire:"1"` // one for each policy that reads the file, even if it finds nothing
}

// PolicyFindings is what one content policy finds in the text of a file.
type PolicyFindings struct {
	Revision event.Offset `wire:"1"`
	Terms    []string     `wire:"2"`
	Passages []string     `wire:"3"` // around the first matches
}

// UploadScreening comes with an upload that a content policy could block.
type UploadScreening struct {
	Reader  uint64            `wire:"1"` // as in event.FileRead
	Outcome event.FileOutcome `wire:"2"` // empty: the sender has not read the file
	Text    string            `wire:"3"`
	Matches FileMatches       `wire:"4"`

	Name string `wire:"5"` // of the file, for the record of a blocked upload
	// Unstored says that the sender expects a refusal, and has not stored the content. The leader never accepts it.
	Unstored bool `wire:"6"`
}
