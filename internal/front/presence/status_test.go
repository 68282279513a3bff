package presence

import (
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

func TestStatusOfSeveralDevices(t *testing.T) {
	const bob, room = "sip:bob@a.test", "00000000-0000-4000-8000-000000000001"
	idle, closed := event.DeviceStatus{Detected: "away"}, event.DeviceStatus{Detected: "offline"}
	for _, c := range []struct {
		devices []event.DeviceStatus
		inRoom  event.Endpoint // "0" is the first device
		want    Status
	}{
		{nil, "", Offline},
		{nil, "tab", Connected},
		{[]event.DeviceStatus{idle}, "0", Away},
		{[]event.DeviceStatus{idle}, "tab", Connected},
		{[]event.DeviceStatus{idle, {}}, "", Connected},
		{[]event.DeviceStatus{closed}, "0", Offline},
		{[]event.DeviceStatus{closed, idle}, "", Away},
		{[]event.DeviceStatus{{}, {Detected: "busy"}}, "tab", Busy},
		{[]event.DeviceStatus{{Detected: "busy"}, {Chosen: "offline"}}, "tab", Offline},
	} {
		st := chat.NewState()
		fold := func(in event.RoomID, e event.Event) {
			t.Helper()
			if err := st.FoldDrafts([]event.Draft{{Meta: event.Meta{By: bob, Room: in}, Event: e}}, 1); err != nil {
				t.Fatal(err)
			}
		}
		fold("", &event.PoolFormed{Domain: "a.test", Format: event.NewestFormat})
		fold("", &event.UserCreated{User: bob, Info: event.UserInfo{Enabled: true}})
		fold("", &event.CategoryCreated{Category: room, Info: event.CategoryInfo{Name: "General"}})
		fold(room, &event.RoomCreated{Info: event.RoomInfo{Name: "Hall", Category: room}})
		for i, status := range c.devices {
			id := chat.SignInIDOf(uint64(i))
			fold("", &event.SignedIn{SignIn: id, Door: event.DoorSIP, Endpoint: event.Endpoint(rune('0' + i))})
			fold("", &event.StatusPublished{SignIn: id, Status: status})
		}
		if c.inRoom != "" {
			fold(room, &event.Joined{Endpoint: c.inRoom})
		}
		if got := StatusOf(st, bob, time.Now()); got != c.want {
			t.Errorf("devices %+v, in a room %q: %q, want %q", c.devices, c.inRoom, got, c.want)
		}
	}
}
