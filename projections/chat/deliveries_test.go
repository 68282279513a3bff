package chat

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// Format 0.5 has an event for each device that has acknowledged the messages of a direct conversation.
func TestDeliveriesOfFormat05BecomePositions(t *testing.T) {
	s, _ := markPoolIn(t, event.Format05)
	s.must(admin, &CreateUser{User: user("bob"), Info: event.UserInfo{Enabled: true}})
	s.must(admin, &CreateCategory{Info: event.CategoryInfo{Name: "Talk", Allowed: []event.Principal{Everyone},
		ChatHistory: true, Direct: true}})
	talk := s.must(as("bob"), with("alice")).Result.Room
	s.must(as("bob"), &Join{Rooms: []event.RoomID{talk}})
	for range 3 {
		s.must(as("bob"), &Post{Room: talk, Text: "x"})
	}
	confirm := func(device event.Endpoint, upTo uint64) {
		s.now++
		delivered := &event.Delivered{Endpoint: device, ForRoom: talk, UpTo: upTo}
		s.commit([]event.Draft{{Meta: event.Meta{By: user("alice")}, Event: delivered}})
	}
	upTo := func(mark Mark, device event.Endpoint) uint64 { return state.DeliveryTo(mark.Deliveries, device).UpTo }
	confirm("phone", 2)
	confirm("pc", 3)
	s.must(as("alice"), &ChangeMark{Room: talk, Change: MarkForget})
	loaded := s.loaded()
	mark := loaded.Mark(user("alice"), talk)
	if phone, pc := upTo(mark, "phone"), upTo(mark, "pc"); phone != 2 || pc != 3 {
		t.Errorf("the devices are at %d and %d, want 2 and 3", phone, pc)
	}
	rooms := slices.Collect(loaded.DirectConversations(user("alice")))
	if len(rooms) != 1 || loaded.ReadUpTo(&rooms[0], user("alice")) != 0 {
		t.Errorf("alice must have one conversation, with nothing read: %+v", rooms)
	}
	for i := range state.MaxDevices - 1 {
		confirm(event.Endpoint(fmt.Sprint("new", i)), 3)
	}
	mark = s.s.Mark(user("alice"), talk)
	if upTo(mark, "phone") != 0 || upTo(mark, "pc") != 3 {
		t.Errorf("only the oldest device must be forgotten: %+v", mark.Deliveries)
	}

	s.must(as("alice"), &PublishSetting{Setting: event.Setting{Category: "sipGap", Instance: 7}})
	s.raiseTo(event.PreviousFormat)
	mark = s.loaded().Mark(user("alice"), talk)
	_, hasGap := s.loaded().Setting(user("alice"), "sipGap", 7)
	if mark.Position.Next != 4 || len(mark.Deliveries) > 0 || hasGap {
		t.Errorf("after the upgrade the mark is %+v; the gap is left: %v", mark, hasGap)
	}
}

func TestReceiptOfALargeRoomNamesOnlyTheExceptions(t *testing.T) {
	s, hall := markPool(t)
	group := chatcmd.ReceiptGroup{Room: hall, Receipt: event.Receipt{Next: 9}}
	device := received.DeviceOf(as("alice").Endpoint)
	for i := range 20 {
		name := fmt.Sprint("u", i)
		s.must(admin, &CreateUser{User: user(name), Info: event.UserInfo{Enabled: true}})
		s.must(as(name), &Join{Rooms: []event.RoomID{hall}})
		group.Users, group.Devices = append(group.Users, user(name)), append(group.Devices, uint64(device))
	}
	group.Users[0] = user("alice") // who has left meanwhile
	asleep := as("u1")
	asleep.Endpoint = "laptop"
	s.must(asleep, &Join{Rooms: []event.RoomID{hall}})
	events, _, err := s.do(admin, &chatcmd.RecordReceipts{Groups: []chatcmd.ReceiptGroup{group}})
	want := &event.Received{Receipt: group.Receipt, Users: group.Users[:2], Devices: group.Devices[:2], Present: true,
		Except: []event.Principal{user("u0"), user("u1")}}
	if err != nil || len(events) != 1 || !reflect.DeepEqual(events[0].Event, want) {
		t.Fatalf("%+v, %v", events, err)
	}
	s.must(admin, &StartNode{Version: NewestFormat()}) // the sessions end, and may have got all ten messages
	s.checkRows()
	positionOf := func(device Origin) received.Position {
		loaded := s.loaded()
		return ViewOf(loaded, device, new(loaded.Mark(device.By, hall))).Position
	}
	for origin, next := range map[*Origin]uint64{new(as("u0")): 0, new(as("u1")): 9, &asleep: 0, new(as("u19")): 9} {
		if got := positionOf(*origin); got.Next != next || got.Sent != 10 {
			t.Errorf("%s on %s is at %+v, want %d", origin.By, origin.Endpoint, got, next)
		}
	}
	if got := positionOf(as("alice")); got.Next != 9 || got.Sent != 0 {
		t.Errorf("alice is at %+v", got)
	}
}
