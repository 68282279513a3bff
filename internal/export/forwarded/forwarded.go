// Package forwarded has the originals of the forwards in an eDiscovery export. They can be outside the export's rooms
// and period, so they have files of their own. The pool and the verifier both use this package.
package forwarded

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"parley/internal/export/mentioned"
	"parley/log/event"
)

// The files of an export with forwards.
const (
	File    = "forwards"     // an Annex as JSON
	FileCSV = "forwards.csv" // the same for people
)

// Annex has the links of an export's messages to other messages, and the originals that the export shows.
type Annex struct {
	Links     []Link     `json:"links"`
	Originals []Original `json:"originals,omitempty"`
	// Files are the shared files of the originals that the export does not have for another reason.
	Files []SharedFile `json:"files,omitempty"`
}

// Link leads from one version of a message to another message. That version is selected, or belongs to an Original.
type Link struct {
	Room      event.RoomID `json:"room"`
	MessageID uint64       `json:"message_id"`
	Event     event.Offset `json:"event"`
	ToRoom    event.RoomID `json:"to_room"`
	ToID      uint64       `json:"to_message_id"`      // as in the link
	Original  event.Offset `json:"original,omitempty"` // the event of its first version here; 0: none
	// Elsewhere says of a link without an original that the export has the linked message for another reason.
	Elsewhere bool `json:"elsewhere,omitempty"`
}

// IsLeftOut reports whether the export lacks the linked message.
func (l Link) IsLeftOut() bool { return l.Original == 0 && !l.Elsewhere }

// Original is a forwarded message.
type Original struct {
	RoomName string    `json:"room_name,omitempty"` // empty for a direct conversation
	Versions []Version `json:"versions"`            // ascending
}

// Version is one event of an Original, as the audit log stores it.
type Version struct {
	Event  event.Offset `json:"event"`
	At     event.Time   `json:"at"` // the log time
	Stored []byte       `json:"stored"`
	Body   []byte       `json:"body,omitempty"`
	// Inclusion is empty for an event without a salt, whose path would confirm guesses at its neighbours.
	Inclusion tlog.RecordProof `json:"inclusion,omitempty"`

	AuthorName string           `json:"author_name,omitempty"`
	Mentioned  []mentioned.Name `json:"mentioned,omitempty"`

	// Head is the decoded event with its text. Open sets it.
	Head event.Head `json:"-"`
}

// SharedFile is a file that an Original links to.
type SharedFile struct {
	File      event.FileID `json:"file"`
	Extension string       `json:"extension,omitempty"`
	SHA256    []byte       `json:"sha256"`
}

// Open decodes the event and its text.
func (v *Version) Open() (err error) {
	v.Head, err = event.ParseHead(v.Event, v.At, v.Stored)
	if err != nil {
		return fmt.Errorf("event %d: %w", v.Event, err)
	}
	if _, isMessage := event.MessageOf(&v.Head.Envelope); !isMessage {
		return fmt.Errorf("event %d is no message", v.Event)
	}
	if v.Head.BodyHash == nil && len(v.Body) == 0 {
		return nil
	}
	return v.Head.Open(v.Body)
}

// Message returns the message of a version that is open.
func (v *Version) Message() event.ChatMessage {
	message, _ := event.MessageOf(&v.Head.Envelope)
	return message
}

// Index finds the parts of an Annex whose versions are open.
type Index struct {
	*Annex
	links     map[event.Offset][]Link
	originals map[event.Offset]*Original
}

// NewIndex returns the index of an annex, or an error if a link contradicts its original.
func NewIndex(annex *Annex) (*Index, error) {
	x := &Index{Annex: annex, links: map[event.Offset][]Link{}, originals: map[event.Offset]*Original{}}
	for i := range annex.Originals {
		original := &annex.Originals[i]
		if len(original.Versions) == 0 {
			return nil, fmt.Errorf("original %d has no version", i+1)
		}
		x.originals[original.Versions[0].Event] = original
	}
	for _, link := range annex.Links {
		if link.Original != 0 && !x.originals[link.Original].isTargetOf(link) {
			return nil, fmt.Errorf("event %d is not the message that event %d links to", link.Original, link.Event)
		}
		x.links[link.Event] = append(x.links[link.Event], link)
	}
	return x, nil
}

// isTargetOf reports whether a link names a version of an original, which may be nil. The first version can be
// erased, and then a later one names it.
func (o *Original) isTargetOf(link Link) bool {
	for i := 0; o != nil && i < len(o.Versions); i++ {
		head, message := &o.Versions[i].Head, o.Versions[i].Message()
		first := message.Replaces.Original()
		if imported, ok := head.Event.(*event.MessageImported); ok {
			first = cmp.Or(first, imported.VersionOf)
		}
		if head.Room == link.ToRoom && (link.ToID == message.ID || link.ToID == first) {
			return true
		}
	}
	return false
}

// LinksOf returns the links of the message at an offset. x may be nil.
func (x *Index) LinksOf(message event.Offset) []Link {
	if x == nil {
		return nil
	}
	return x.links[message]
}

// OriginalOf returns the original of a link, or nil if it has none.
func (x *Index) OriginalOf(link Link) *Original { return x.originals[link.Original] }

// CountLeftOut returns the number of links whose message the export lacks.
func (a *Annex) CountLeftOut() (count int) {
	for _, link := range a.Links {
		if link.IsLeftOut() {
			count++
		}
	}
	return count
}

// CSV returns the content of FileCSV: a row for each version of each link's original. guard keeps a spreadsheet from
// taking a cell for a formula. Verifiers compare the result, so it must never change.
func (x *Index) CSV(guard func(string) string) []byte {
	header := []string{"forward_room", "forward_message_id", "forward_event", "original", "room", "message_id",
		"event", "room_name", "date_utc", "author", "author_name", "title", "text", "files"}
	out := bytes.NewBufferString("\ufeff")
	w := csv.NewWriter(out)
	w.UseCRLF = true
	write := func(row []string) { // a buffer does not fail
		_ = w.Write(append(row, make([]string, len(header)-len(row))...))
	}
	write(header)
	for _, link := range x.Links {
		forward := func(cells ...string) []string {
			return append([]string{string(link.Room), fmt.Sprint(link.MessageID), number(link.Event)}, cells...)
		}
		original := x.OriginalOf(link)
		if original == nil {
			state := "elsewhere in this export"
			if link.IsLeftOut() {
				state = "left out"
			}
			write(forward(state, guard(string(link.ToRoom)), fmt.Sprint(link.ToID)))
			continue
		}
		for i := range original.Versions {
			v := &original.Versions[i]
			m := v.Message()
			write(forward(StateOf(&m), string(link.ToRoom), fmt.Sprint(m.ID), number(v.Event),
				guard(original.RoomName), m.At.UTC().Format(time.DateTime), guard(m.By.Address()),
				guard(v.AuthorName), guard(m.Title), guard(m.Text), guard(FileNames(&m))))
		}
	}
	w.Flush()
	return out.Bytes()
}

func number(offset event.Offset) string { return fmt.Sprint(uint64(offset)) }

// StateOf returns the word for a version in a list.
func StateOf(m *event.ChatMessage) string {
	switch {
	case m.Replaces.Withdrawn:
		return "deleted by its author"
	case m.Replaces.Any():
		return "edited"
	}
	return "posted"
}

// FileNames returns the names of a version's files for a list.
func FileNames(m *event.ChatMessage) string {
	var names []string
	for _, link := range m.Links {
		if link.Kind == event.LinkFile {
			names = append(names, link.Name)
		}
	}
	return strings.Join(names, "; ")
}
