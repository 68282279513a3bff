package event

import "reflect"

// RoomTexts returns what somebody wrote in an event with ContentRoomText: its strings with the tag hidden:"body" that
// are not empty, in the order of the fields. It returns nil for other kinds, and after the body was erased.
func RoomTexts(e Event) (texts []string) {
	if !e.Kind().Traits().Content.Has(ContentRoomText) {
		return nil
	}
	for _, f := range hidden[e.Kind()].body {
		if text := reflect.ValueOf(e).Elem().FieldByIndex(f.index).String(); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}
