// Package versions has the texts of an eDiscovery export's messages that are in no selected event: other versions by
// their authors, and the replacements of administrators. The pool and the verifier both use this package.
package versions

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"time"

	"parley/internal/export/forwarded"
	"parley/log/event"
)

// The files of an export with such texts.
const (
	File    = "versions"     // an Annex as JSON
	FileCSV = "versions.csv" // the same for people
)

// Annex has the messages with further texts, ascending.
type Annex struct {
	Messages []Message `json:"messages"`
	// Files are the shared files of the versions that the export does not have for another reason.
	Files []forwarded.SharedFile `json:"files,omitempty"`
}

// Message is a produced version of a message, with the texts that are shown beside it.
type Message struct {
	Room         event.RoomID        `json:"room"`
	MessageID    uint64              `json:"message_id"`
	Event        event.Offset        `json:"event"`
	Versions     []forwarded.Version `json:"versions,omitempty"`     // ascending
	Replacements []Replacement       `json:"replacements,omitempty"` // ascending
}

// Replacement is a text that an administrator has put in the place of a message. It comes without the stored bytes of
// its event, which name other messages.
type Replacement struct {
	Event event.Offset    `json:"event"`
	At    event.Time      `json:"at"`
	By    event.Principal `json:"by"`
	Text  string          `json:"text"`
}

// Index finds the parts of an Annex. The nil Index is empty.
type Index struct {
	*Annex
	messages   map[event.Offset]*Message
	hasVersion map[versionID]bool
}

// versionID names a version as a later one does, even an imported one.
type versionID struct {
	room event.RoomID
	id   uint64
}

// NewIndex returns the index of an annex whose versions are open, or an error if a version is of another room.
func NewIndex(annex *Annex) (*Index, error) {
	x := &Index{Annex: annex, messages: map[event.Offset]*Message{}, hasVersion: map[versionID]bool{}}
	for i := range annex.Messages {
		message := &annex.Messages[i]
		x.messages[message.Event] = message
		for _, version := range message.Versions {
			if version.Head.Room != message.Room {
				return nil, fmt.Errorf("event %d is not in the room of event %d", version.Event, message.Event)
			}
			x.hasVersion[versionID{message.Room, version.Message().ID}] = true
		}
	}
	return x, nil
}

// Of returns the further texts of the message at an offset, or nil.
func (x *Index) Of(message event.Offset) *Message {
	if x == nil {
		return nil
	}
	return x.messages[message]
}

// HasVersion reports whether the annex has the version with an id.
func (x *Index) HasVersion(room event.RoomID, id uint64) bool {
	return x != nil && x.hasVersion[versionID{room, id}]
}

// CSV returns the content of FileCSV: a row for each text. guard keeps a spreadsheet from taking a cell for a formula.
// Verifiers compare the result, so it must never change.
func (a *Annex) CSV(guard func(string) string) []byte {
	out := bytes.NewBufferString("\ufeff")
	w := csv.NewWriter(out)
	w.UseCRLF = true
	write := func(row ...string) { _ = w.Write(row) } // a buffer does not fail
	write("room", "message_id", "message_event", "version", "event", "date_utc", "author", "title", "text", "files")
	for _, message := range a.Messages {
		writeText := func(state string, offset event.Offset, m event.ChatMessage) {
			write(guard(string(message.Room)), fmt.Sprint(message.MessageID), fmt.Sprint(uint64(message.Event)), state,
				fmt.Sprint(uint64(offset)), m.At.UTC().Format(time.DateTime), guard(m.By.Address()), guard(m.Title),
				guard(m.Text), guard(forwarded.FileNames(&m)))
		}
		for _, version := range message.Versions {
			m := version.Message()
			writeText(forwarded.StateOf(&m), version.Event, m)
		}
		for _, r := range message.Replacements {
			writeText("replaced by an administrator", r.Event, event.ChatMessage{At: r.At, By: r.By, Text: r.Text})
		}
	}
	w.Flush()
	return out.Bytes()
}
