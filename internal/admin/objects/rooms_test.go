package objects

import (
	"cmp"
	"fmt"
	"reflect"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// Every text that an administrator can set for a room reaches the room and is shown. A new property fails here until apply and
// showRoom have it.
func TestTextsOfRooms(t *testing.T) {
	s := chat.NewState()
	examples := map[string]string{"Type": "auditorium", "Privacy": "open", "Invitations": "false", "FileQuota": "5 MB"}
	change := reflect.TypeFor[RoomChange]()
	for i := range change.NumField() {
		f := change.Field(i)
		if f.Type != reflect.TypeFor[*string]() || f.Name == "Category" || f.Name == "AddIn" { // these two must exist
			continue
		}
		text := cmp.Or(examples[f.Name], "a text")
		var c RoomChange
		reflect.ValueOf(&c).Elem().Field(i).Set(reflect.ValueOf(&text))
		info, err := c.apply(s, event.RoomInfo{})
		if err != nil {
			t.Errorf("%s: %v", f.Name, err)
			continue
		}
		if got := fmt.Sprint(reflect.ValueOf(showRoom(View{State: s}, chat.Room{Info: info})).FieldByName(f.Name)); got != text {
			t.Errorf("%s is set to %q and shown as %q", f.Name, text, got)
		}
	}
}
