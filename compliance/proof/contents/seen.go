package contents

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"parley/internal/text/rtf"
	"parley/log/event"
)

// note is something that a message showed besides its title and its text. Files have it since format 0.3.
type note struct{ kind, text string }

// The kinds of notes.
const (
	noteWords    = "RTF text"
	noteRTF      = "RTF"
	noteReplaced = "Replaced"
	noteTrait    = "Trait"
	noteFile     = "File"
	noteLink     = "Link"
)

// full reports whether the files must have all that a room saw.
func (c *Cut) full() bool { return c.Format == event.Format03 }

// notes returns the notes that the files have for an act, except for one kind.
func (c *Cut) notes(a *act, except string) (out []note) {
	if !c.full() {
		return nil
	}
	if v, ok := a.event.Event.(*event.MessageImported); ok && v.ByAdmin {
		out = append(out, note{noteReplaced, "this text is by an administrator, not by the author"})
	}
	m, _ := event.MessageOf(&a.event.Envelope)
	for _, f := range traits(m.Traits).fields {
		out = append(out, note{noteTrait, f.name + "=" + f.value})
	}
	if v, ok := a.event.Event.(*event.MessageImported); ok {
		out = append(out, brought(v)...)
	}
	if a.otherRTF {
		out = append(out, note{noteWords, a.words}, note{noteRTF, a.rtf})
	}
	for _, l := range a.links {
		switch {
		case l.Kind == event.LinkFile:
			out = append(out, note{noteFile, fmt.Sprintf("%s (%s, %d bytes)", l.Name, l.URI, l.Size)})
		case (l.Name == "" || l.Name == l.URI) && strings.Contains(a.text, l.URI):
		default:
			out = append(out, note{noteLink, l.Name + " (" + l.URI + ")"})
		}
	}
	return slices.DeleteFunc(out, func(n note) bool { return n.kind == except })
}

// brought returns the notes for what an imported message had in its source, those that can be erased last.
func brought(v *event.MessageImported) (out []note) {
	if v.Answers.MessageID != 0 {
		out = append(out, note{noteTrait, fmt.Sprint("answers=", v.Answers.MessageID, " of ", v.Answers.At)})
	}
	if v.Pinned {
		out = append(out, note{noteTrait, "pinned=true"})
	}
	for _, r := range v.Reactions {
		var who strings.Builder
		for _, by := range r.By {
			who.WriteString(" " + by.Address())
		}
		out = append(out, note{noteTrait, "reaction=" + r.Emoji + who.String()})
	}
	return out
}

// traits returns the traits that are set, those that can be erased last.
func traits(t event.Traits) (i item) {
	body := t.BodyTraits
	t.BodyTraits = event.BodyTraits{}
	i.object("", reflect.ValueOf(t))
	i.object("", reflect.ValueOf(body))
	return i
}

// erasable reports whether a field in JSON is a trait that is erased with the text.
func erasable(name string) bool {
	_, ok := reflect.TypeFor[event.BodyTraits]().FieldByNameFunc(func(field string) bool { return snake(field) == name })
	return ok
}

// says sets what a message says.
func (a *act) says(title, text, source string, links []event.Link) {
	a.title, a.text, a.rtf, a.links = title, text, source, links
	a.words, a.otherRTF = rtf.Other(source, text)
}

// retold returns an act for each text of a room that an event changes. An event of format 0.3 says which; an earlier one is
// compared with the one before it.
func (c *Cut) retold(e *event.Head) (out []act) {
	a := act{event: e, room: e.Room, by: c.scene.person(e.By)}
	before := c.scene.rooms[e.Room]
	var now *event.RoomInfo
	var newName, newTopic, newDescription bool
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		if now, newTopic, newDescription, a.created = &v.Info, v.NewTopic, v.NewDescription, &v.Info; c.lost[e.Offset] {
			c.Undescribed(e.Room)
		}
	case *event.RoomChanged:
		now, newName, newTopic, newDescription = &v.Info, v.Info.Name != before.Name, v.NewTopic, v.NewDescription
	default:
		return nil
	}
	if told := c.New[e.Offset]; c.New != nil {
		newName = slices.Contains(told, string(renamed))
		newTopic, newDescription = newTopic || slices.Contains(told, string(topic)), newDescription || slices.Contains(told, string(description))
	} else if e.BodyHash == nil {
		newTopic, newDescription = newTopic || now.Topic != before.Topic, newDescription || now.Description != before.Description
	}
	if a.what, a.text = renamed, now.Name; newName {
		out = append(out, a)
	}
	a.erased, a.lost = e.Erased, c.lost[e.Offset]
	if a.what, a.text = topic, now.Topic; newTopic {
		out = append(out, a)
	}
	if a.what, a.text = description, now.Description; newDescription {
		out = append(out, a)
	}
	return out
}

// ofRoom reports whether the text of an act is the new name, topic or description of its room.
func (a *act) ofRoom() bool { return a.what == renamed || a.what == topic || a.what == description }

// told returns the text of an act in formats that have no field for its type.
func (a *act) told() string {
	switch {
	case !a.ofRoom():
		return a.text
	case a.what == renamed:
		return "name of the room: " + a.text
	case a.erased:
		return string(a.what) + " (erased)"
	}
	return string(a.what) + ": " + a.text
}

// What files can lack, as Cut.Lacks counts it.
const (
	lacksRTF          = "RTF forms that may say something else than the text"
	lacksFiles        = "names of files"
	lacksLinks        = "links"
	lacksRoom         = "new names, topics and descriptions of rooms"
	lacksReplacements = "texts that replaced messages"
	lacksCharacters   = "texts with characters that XML cannot represent"
)

// lacking counts what the room saw of a selected event with its acts, and the files do not have.
func (c *Cut) lacking(e *event.Head, acts []act) {
	adapter := c.Settings.Adapter
	count := func(what string, lacks bool) {
		if lacks {
			c.Lacks.Count(what, 1)
		}
	}
	lync := adapter == "lyncxml"
	hasRTF := lync && c.option("rtf") == "true"
	for i := range acts {
		a := &acts[i]
		var texts []string // that are in the files without a copy in base64
		if adapter == "actiance" {
			texts = append(texts, a.text, a.title)
			for _, l := range a.links {
				texts = append(texts, l.Name)
			}
		}
		if lync {
			texts = append(texts, a.title)
		}
		if (lync || adapter == "actiance") && a.otherRTF && (c.full() || hasRTF) {
			texts = append(texts, a.rtf)
		}
		count(lacksCharacters, slices.ContainsFunc(texts, func(s string) bool { return carried(s) != s }))
		if c.full() {
			continue
		}
		count(lacksRTF, a.otherRTF && !hasRTF)
		count(lacksReplacements, lync && a.replaced)
		for _, l := range a.links {
			named := strings.Contains(a.text, l.Name)
			if l.Kind == event.LinkFile {
				count(lacksFiles, !named && (adapter == "csv" || lync && c.option("attachments_manifest") != "true"))
			} else {
				count(lacksLinks, !named || !strings.Contains(a.text, l.URI))
			}
		}
	}
	if !c.full() && (!c.Case || adapter != "csv") {
		c.Lacks.Count(lacksRoom, len(c.retold(e)))
	}
}
