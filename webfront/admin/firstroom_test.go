package admin_test

import (
	"testing"

	"parley/projections/chat"
)

func TestRemovingTheFirstCategoryErasesNoMessageThatHasJustArrived(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[any](f, 201, "POST", "/rooms", `{"name":"general","category":"General","members":{"add":["alice"]}}`)
	general, _ := f.pool.State().RoomByName("general")
	f.pool.BeforeSubmit = func(request chat.Request) error {
		if _, removes := request.Command.(*chat.RemoveRoom); removes {
			f.write(general.ID, "alice", "just in time")
		}
		return nil
	}
	want[any](f, 409, "DELETE", "/categories/General", "")
	if room, _ := f.pool.State().Room(general.ID); room.LastMessage != 1 {
		t.Errorf("the room is %+v", room)
	}
}
