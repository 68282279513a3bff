package render

import (
	"fmt"
	"strings"

	"parley/compliance"
	"parley/internal/text/rtf"
	"parley/log/event"
)

// Note is something that a message shows besides its title and its text.
type Note struct {
	Kind NoteKind
	Text string
}

// NoteKind says what a note is, in the words of the files.
type NoteKind string

// The kinds of notes.
const (
	NoteWords    NoteKind = "RTF text" // what an RTF form says, if that may be something else than the text
	NoteRTF      NoteKind = "RTF"      // that form as it was posted
	NoteReplaced NoteKind = "Replaced" // an imported text is by an administrator of the other pool
	NoteTrait    NoteKind = "Trait"    // see event.Traits
	NoteFile     NoteKind = "File"
	NoteLink     NoteKind = "Link" // unless it shows its address, and the text has that
)

// notes returns the notes of a message.
func notes(m *event.ChatMessage, e event.Event) (out []Note) {
	if m.ByAdmin {
		out = append(out, Note{NoteReplaced, "this text is by an administrator, not by the author"})
	}
	for _, trait := range m.Listed() {
		out = append(out, Note{NoteTrait, trait})
	}
	out = append(out, brought(e)...)
	if words, other := rtf.Other(m.RTF, m.Text); other {
		out = append(out, Note{NoteWords, words}, Note{NoteRTF, m.RTF})
	}
	for _, l := range m.Links {
		if l.Kind == event.LinkFile {
			out = append(out, Note{NoteFile, fmt.Sprintf("%s (%s, %d bytes)", l.Name, l.URI, l.Size)})
		} else if l.Name != "" && l.Name != l.URI || !strings.Contains(m.Text, l.URI) {
			out = append(out, Note{NoteLink, fmt.Sprintf("%s (%s)", l.Name, l.URI)})
		}
	}
	return out
}

// brought returns the notes for what an imported message had in its source. In posted ones those are events or traits.
func brought(e event.Event) (out []Note) {
	v, ok := e.(*event.MessageImported)
	if !ok {
		return nil
	}
	if a := v.Answers; a.MessageID != 0 {
		out = append(out, Note{NoteTrait, fmt.Sprintf("answers=%d of %s", a.MessageID, a.At)})
	}
	if v.Pinned {
		out = append(out, Note{NoteTrait, "pinned=true"})
	}
	for _, r := range v.Reactions {
		words := []string{"reaction=" + r.Emoji}
		for _, by := range r.By {
			words = append(words, by.Address())
		}
		out = append(out, Note{NoteTrait, strings.Join(words, " ")})
	}
	return out
}

// retold calls f for each text of a room that an event changes. topic and description are what an event of format 0.3
// says about that; the texts before it may be erased.
func retold(cut compliance.Cut, e *event.Envelope, now *event.RoomInfo, topic, description bool, f func(Act)) {
	if !cut.Full() {
		return
	}
	before, existed := cut.State().Room(e.Room)
	if !e.Salted {
		topic, description = now.Topic != before.Info.Topic, now.Description != before.Info.Description
	}
	a := Act{At: e.At, Offset: e.Offset, Room: e.Room, By: e.By}
	if !existed {
		a.created = now
	} else if now.Name != before.Info.Name {
		a.What, a.Text = Name, now.Name
		f(a)
	}
	a.Erased, a.Salt = e.Erased, compliance.ShownSalt(e)
	if a.What, a.Text = Topic, now.Topic; topic {
		f(a)
	}
	if a.What, a.Text = Description, now.Description; description {
		f(a)
	}
}

// Place returns the room of an act as it was before, or as the act's event creates it. Call it while that event is the present one.
func (a *Act) Place(cut compliance.Cut) compliance.Place {
	if a.created != nil {
		return cut.PlaceWith(a.Room, a.created)
	}
	return cut.Place(a.Room)
}

// OfRoom reports whether the text of an act is the new name, topic or description of its room.
func (a *Act) OfRoom() bool { return a.What == Name || a.What == Topic || a.What == Description }

// Told returns the text of an act that is no message, for formats that have no field for its type.
func (a *Act) Told() string {
	what, ok := map[What]string{Name: "name of the room", Topic: "topic", Description: "description"}[a.What]
	switch {
	case !ok:
		return a.Text
	case a.Erased:
		return what + " (erased)"
	}
	return what + ": " + a.Text
}
