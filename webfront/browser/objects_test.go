package browser

import (
	"reflect"
	"testing"

	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// A text that the page has of a room is that of the room. A new one fails here until roomOf has it.
func TestTextsOfRooms(t *testing.T) {
	shown := reflect.TypeFor[view.Room]()
	for i := range shown.NumField() {
		var r chat.Room
		of := reflect.ValueOf(&r.Info).Elem().FieldByName(shown.Field(i).Name)
		if !of.IsValid() || of.Type() != reflect.TypeFor[string]() || shown.Field(i).Name == "AddIn" { // the room has only its id
			continue
		}
		of.SetString("a text")
		if got := reflect.ValueOf(view.RoomOf(chat.NewState(), &r, "sip:alice@contoso.test")).Field(i).String(); got != "a text" {
			t.Errorf("%s is shown as %q", shown.Field(i).Name, got)
		}
	}
}
