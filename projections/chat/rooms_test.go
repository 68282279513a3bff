package chat

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"parley/log/event"
)

// No property of a room accepts a control character. A new text fails here until checkRoom checks it.
func TestTextsOfRoomsAreChecked(t *testing.T) {
	p := newPool(t)
	p.must(admin, &FormPool{Domain: testDomain, PoolURI: "sip:parley@contoso.test"})
	c := p.must(admin, &CreateCategory{Info: event.CategoryInfo{Name: "General"}}).Result.Category
	info := reflect.TypeFor[event.RoomInfo]()
	for i := range info.NumField() {
		if info.Field(i).Type.Kind() != reflect.String {
			continue
		}
		room := event.RoomInfo{Name: "Lobby", Category: c}
		reflect.ValueOf(&room).Elem().Field(i).SetString("two\nlines")
		if _, _, err := p.do(admin, &CreateRoom{Info: room}); err == nil {
			t.Errorf("a room has a line break in its %s", info.Field(i).Name)
		}
	}
	p.must(admin, &CreateRoom{Info: event.RoomInfo{Name: "Lobby", Category: c}})
}

func TestFormerNamesAreBoundedAndWaitForTheFormat(t *testing.T) {
	s, id := markPoolIn(t, event.Format06)
	rename := func(name string) []string {
		room, _ := s.s.Room(id)
		room.Info.Name = name
		s.must(admin, &ChangeRoom{ID: id, Info: room.Info})
		room, _ = s.s.Room(id)
		return room.FormerNames()
	}
	if former := rename("Deal"); former != nil {
		t.Errorf("before format 0.7 the room keeps %q", former)
	}
	s.raiseTo(event.PreviousFormat)
	rename("Other")
	rename("Deal")
	if former := rename("DEAL"); !slices.Equal(former, []string{"other"}) {
		t.Errorf("the room keeps %q", former)
	}
	for i := range 20 {
		rename(fmt.Sprint("Deal ", i))
	}
	if former := rename("Last"); len(former) != 16 || former[0] != "deal 4" || former[15] != "deal 19" {
		t.Errorf("after many renames the room keeps %q", former)
	}
	s.checkRows()
}
