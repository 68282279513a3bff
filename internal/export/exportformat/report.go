package exportformat

import (
	"parley/internal/export/wordcheck"
	"parley/log/event"
)

// Result is the result of an import, or of its check.
type Result struct {
	Rows    int            `json:"rows"`
	Counts  map[string]int `json:"counts" doc:"number of rows of each kind"`
	Events  int            `json:"events" doc:"events that were written, or would be with what_if; 0: everything exists already"`
	Offset  event.Offset   `json:"offset" doc:"offset of the last event; 0: none"`
	DryRun  bool           `json:"dry_run"`
	Source  string         `json:"source" doc:"domain of the pool that was exported"`
	AsOf    event.Offset   `json:"as_of" doc:"offset of its log at the export"`
	Skipped int            `json:"skipped" doc:"messages that exist already or were removed"`
	Added   int            `json:"added" doc:"messages that were added, or would be with what_if"`
	Present int            `json:"present" doc:"of the skipped ones, those that the pool has with the same text; notes count the others"`

	Refused []string `json:"files_refused,omitempty" doc:"shared files that this pool does not accept, and why; their messages were imported"`
	Notes   []Note   `json:"notes,omitempty" doc:"what the converter or the import has left out or changed, and why"`
	Totals  []Total  `json:"totals,omitempty" doc:"of a converted file: what its source has of each kind"`

	Coverage   []string `json:"coverage,omitempty" doc:"for people: whose messages are less protected afterwards"`
	Duplicates []string `json:"duplicates,omitempty" doc:"for people: who may have a second account afterwards"`
	Tokens     []string `json:"tokens,omitempty" doc:"for people: the tokens that outlast the access of their issuers"`
	Warnings   []string `json:"warnings,omitempty" doc:"for people: repeats the trailers Parley-Warning"`

	ConvertedFrom string              `json:"converted_from,omitempty" doc:"the other product; absent for an export"`
	Contents      *wordcheck.Contents `json:"contents,omitempty" doc:"of all rooms; absent: they were not compared"`

	// Rooms compares the file with the pool, if the target has a Timeline.
	Rooms []Comparison `json:"rooms,omitempty" doc:"the last 1,000; the others, and all before a problem, come first, each as room in a line of progress"`

	Unconfirmed string `json:"unconfirmed,omitempty" doc:"nodes that have not applied it yet, and why"`
}

// Comparison has the messages of one room as the file has them, and as they were read back from the pool. The pool's other
// messages in the room, of other pieces or of people who talk there, are on neither side.
type Comparison struct {
	Room    event.RoomID `json:"room" doc:"its id in the pool"`
	Name    string       `json:"name"`
	Found   int          `json:"found" doc:"messages in the source, with those that the converter has left out"`
	Source  Tally        `json:"source"`
	Pool    Tally        `json:"pool"`
	Equal   bool         `json:"equal" doc:"both sides have the same hash, and no content is missing"`
	Missing int          `json:"missing,omitempty" doc:"messages that the pool has never had"`
	Doubled int          `json:"doubled,omitempty" doc:"messages that it has more than once"`
	Notes   []Note       `json:"notes,omitempty"`

	Contents *wordcheck.Contents `json:"contents,omitempty" doc:"counted in the source; absent: they were not compared"`
}

// Tally sums messages up.
type Tally struct {
	Messages int    `json:"messages"`
	First    Posted `json:"first,omitzero" doc:"by the time of posting"`
	Last     Posted `json:"last,omitzero"`
	SHA256   string `json:"sha256" doc:"see /help/spec/export-format"`
}

// Posted names a message without telling its text.
type Posted struct {
	MessageID uint64          `json:"message_id" doc:"in the file"`
	PostedAt  string          `json:"posted_at"`
	Author    event.Principal `json:"author"`
}

// WhyOtherSize is the reason of a converter's note about files that the summary of the proof counts too.
const WhyOtherSize = "it has another size than its message says; its download may have failed"

// MaxNoteBytes limits each text of a note, and of the fault of a row.
const MaxNoteBytes = 500
