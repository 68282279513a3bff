package content

import (
	"parley/internal/text/asread"
	"parley/log/event"
	"parley/projections/chat/internal/rules/rooms"
)

// Field is one text that somebody has written.
type Field struct {
	Name string // for event.ContentMatched.Written
	Text string // may be empty
}

// partNames has the Field.Name for each part of a message.
var partNames = map[asread.Kind]string{asread.Title: "title", asread.Body: "message", asread.FileName: "file name",
	asread.Link: "link", asread.RichText: "rich text"}

func messageFields(posted *event.Posted) []Field {
	message := asread.Message{Title: posted.Title, Text: posted.Text, RTF: posted.RTF, Links: posted.Links}
	parts := message.Parts(asread.Written)
	fields := make([]Field, len(parts))
	for i, part := range parts {
		fields[i] = Field{partNames[part.Kind], part.Text}
	}
	return fields
}

// fieldsOf returns the texts with which an event puts something new before other people.
func (d Decider) fieldsOf(e *event.Draft) []Field {
	switch v := e.Event.(type) {
	case *event.Posted:
		return messageFields(v)
	case *event.RoomCreated:
		return roomFields(&event.RoomInfo{}, &v.Info)
	case *event.RoomChanged:
		var old event.RoomInfo
		if room := d.State.RoomTable.Get(e.Room); room != nil {
			old = room.Info
		}
		return roomFields(&old, &v.Info)
	case *event.ProfileSet:
		old := d.State.Profiles.Of(e.By)
		return []Field{changed("job title", old.Title, v.Title), changed("status", old.Status, v.Status)}
	case *event.UserChanged:
		if old := d.State.Dir.User(v.User); old != nil && v.User == e.By && !d.Trusted {
			return []Field{changed("name", old.Info.DisplayName, v.Info.DisplayName)}
		}
	case *event.Reacted:
		if !v.Undone {
			return []Field{{"reaction", v.Emoji}}
		}
	case *event.MessagesRemoved:
		return []Field{changed("replacement text", rooms.DefaultReplacement, v.Text)}
	}
	var fields []Field
	for _, text := range event.RoomTexts(e.Event) {
		fields = append(fields, Field{"text", text})
	}
	return fields
}

func roomFields(old, next *event.RoomInfo) []Field {
	fields := []Field{
		changed("topic", old.Topic, next.Topic), changed("description", old.Description, next.Description),
	}
	if next.Direct != 0 { // the pool names a direct conversation
		return fields
	}
	return append([]Field{changed("room name", old.Name, next.Name)}, fields...)
}

func changed(name, old, next string) Field {
	if old == next {
		return Field{}
	}
	return Field{name, next}
}

// categoryOf returns the category in which an event is written, or "" if it belongs to no room.
func (d Decider) categoryOf(e *event.Draft) event.CategoryID {
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		return v.Info.Category
	case *event.RoomChanged:
		return v.Info.Category
	}
	if room := d.State.RoomTable.Get(e.Room); room != nil {
		return room.Info.Category
	}
	return ""
}
