package chat

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/state"
)

func TestConfirmDelivery(t *testing.T) {
	s, hall := markPool(t, false)
	s.must(admin, &CreateUser{User: user("bob"), Info: event.UserInfo{Enabled: true}})
	s.must(admin, &CreateUser{User: user("carol"), Info: event.UserInfo{Enabled: true}})
	s.must(admin, &CreateCategory{Info: event.CategoryInfo{Name: "Talk", Allowed: []event.Principal{Everyone},
		ChatHistory: true, Direct: true}})
	talk := s.must(as("bob"), with("alice")).Result.Room
	s.must(as("bob"), &Join{Rooms: []event.RoomID{talk}})
	for range 3 {
		s.must(as("bob"), &Post{Room: talk, Text: "x"})
	}
	confirm := func(name string, device event.Endpoint, room event.RoomID, upTo uint64) int {
		origin := as(name)
		origin.Endpoint = device
		events, _, err := s.do(origin, &chatcmd.ConfirmDelivery{Rooms: []event.RoomID{room}, UpTo: []uint64{upTo}})
		if err != nil {
			t.Fatal(err)
		}
		return len(events)
	}
	events := []int{confirm("alice", "phone", talk, 2), confirm("alice", "phone", talk, 1),
		confirm("alice", "phone", hall, 1), confirm("carol", "phone", talk, 1), confirm("alice", "pc", talk, 99)}
	if want := []int{1, 0, 0, 0, 1}; !slices.Equal(events, want) {
		t.Errorf("the commands wrote %v events, want %v", events, want)
	}
	s.must(as("alice"), &ChangeMark{Room: talk, Change: MarkForget})
	loaded := s.loaded()
	mark := loaded.Mark(user("alice"), talk)
	if phone, pc := DeliveryTo(mark, "phone").UpTo, DeliveryTo(mark, "pc").UpTo; phone != 2 || pc != 3 {
		t.Errorf("the devices are at %d and %d, want 2 and 3", phone, pc)
	}
	rooms := slices.Collect(loaded.DirectConversations(user("alice")))
	if len(rooms) != 1 || loaded.ReadUpTo(&rooms[0], user("alice")) != 0 {
		t.Errorf("alice must have one conversation, with nothing read: %+v", rooms)
	}
	for i := range state.MaxDevices - 1 {
		confirm("alice", event.Endpoint(fmt.Sprint("new", i)), talk, 3)
	}
	mark = s.s.Mark(user("alice"), talk)
	if DeliveryTo(mark, "phone").UpTo != 0 || DeliveryTo(mark, "pc").UpTo != 3 {
		t.Errorf("only the oldest device must be forgotten: %+v", mark.Deliveries)
	}
}
