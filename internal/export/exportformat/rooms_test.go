package exportformat

import (
	"reflect"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// An export has each property of a room, and an import sets it. A new property fails here
// until Room, RoomRow and RoomInfo have it.
func TestPropertiesOfRooms(t *testing.T) {
	info := reflect.TypeFor[event.RoomInfo]()
	for i := range info.NumField() {
		var want event.RoomInfo
		switch f := reflect.ValueOf(&want).Elem().Field(i); f.Kind() {
		case reflect.String:
			f.SetString("a text")
		case reflect.Bool:
			f.SetBool(true)
		case reflect.Uint64:
			f.SetUint(7)
		default:
			t.Fatalf("%s: set a value here", info.Field(i).Name)
		}
		row := RoomRow(chat.NewState(), chat.Room{Info: want})
		ids := NewIDs()
		if got := RoomInfo(&row, event.RoomInfo{}, &ids); got != want {
			t.Errorf("%s: %+v is exported and imported as %+v", info.Field(i).Name, want, got)
		}
	}
}
