package contents

import (
	"reflect"
	"slices"

	"parley/log/event"
)

// Entry is a line of a conversation, for people to read: an act, or an event that is none.
type Entry struct {
	Room   event.RoomID // empty: it happened in none
	What   string       // the column act of a csv file, but always "chat" for a message
	By     event.Principal
	Name   string     // at that time; the address if there is none
	At     event.Time // for an imported message, when it was posted
	Text   string
	Erased bool
	About  uint64 // the id of the message that an act is about, which Text names at its end
	Notes  []Note // of an act: all but those of links and the source of the RTF form. Of another event: its fields
}

// Note is a named text.
type Note struct{ Name, Text string }

// Entries returns what the archive has of the next event, which must be selected. Call it before Add.
func (c *Cut) Entries(e *event.Head) (out []Entry) {
	acts := c.acts(e)
	for _, a := range acts {
		x := Entry{Room: a.room, What: string(a.what), By: a.by.by, Name: a.by.name, At: a.said(), Text: a.text, Erased: a.erased}
		if a.what != chat {
			x.About = a.id
		}
		notes := c.notes(&a, noteRTF)
		if a.otherRTF && !c.full() {
			notes = append(notes, note{noteWords, a.words})
		}
		for _, n := range slices.DeleteFunc(notes, func(n note) bool { return n.kind == noteFile || n.kind == noteLink }) {
			x.Notes = append(x.Notes, Note{n.kind, n.text})
		}
		out = append(out, x)
	}
	if len(acts) > 0 && !acts[0].ofRoom() || !EveryKind(c.Settings.Adapter, c.Case) {
		return out
	}
	x := Entry{Room: e.Room, What: e.Kind().String(), By: e.By, Name: c.scene.person(e.By).name, At: e.At, Erased: e.Erased}
	var all item
	all.object("", reflect.ValueOf(e.Event).Elem())
	for _, f := range byName(all.fields) {
		x.Notes = append(x.Notes, Note{f.name, f.value})
	}
	return append([]Entry{x}, out...)
}
