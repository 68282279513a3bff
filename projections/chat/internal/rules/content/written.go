package content

import (
	"parley/internal/text/rtf"
	"parley/log/event"
	"parley/projections/chat/internal/rules/rooms"
)

// Field is one text that somebody has written.
type Field struct {
	Name string // for event.ContentMatched.Written
	Text string // may be empty
}

// MessageFields returns all that the readers of a message can get to see.
func MessageFields(title, text, richText string, links []event.Link) []Field {
	fields := []Field{{"title", title}, {"message", text}}
	if richText != "" {
		fields = append(fields, Field{"rich text", rtf.Words(richText)})
	}
	for _, link := range links {
		if link.Kind == event.LinkFile { // its address is a random id, unless it is a part of the text
			fields = append(fields, Field{"file name", link.Name})
		} else {
			fields = append(fields, Field{"link", link.Name}, Field{"link", link.URI})
		}
	}
	return fields
}

// fieldsOf returns the texts with which an event puts something new before other people.
func (d Decider) fieldsOf(e *event.Draft) []Field {
	switch v := e.Event.(type) {
	case *event.Posted:
		return MessageFields(v.Title, v.Text, v.RTF, v.Links)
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
