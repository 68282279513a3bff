package hub

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestFoundRoomCausesNoDigestForNewMessages(t *testing.T) {
	h := newHouse(t, 0)
	room := h.rooms[0]
	in, _ := h.signIn("bob", h.rooms[1])
	h.settle()
	bob, st := h.hub.Listen(in, "")
	bob.WatchFound(st, room)
	wantDigests := func(after string, want int) {
		t.Helper()
		h.hub.Tick()
		h.settle()
		if got, _ := bob.Take(); len(got) != want {
			t.Errorf("after %s, Bob gets %d notices", after, len(got))
		}
	}
	h.post("lunch")
	wantDigests("a post", 0)
	h.admin(&chat.RemoveMessages{Room: room, Messages: []event.MessageRef{{MessageID: 1, Offset: h.State().Offset()}}})
	wantDigests("a removal", 1)
	secret := h.room("room 0")
	secret.Privacy = event.PrivacySecret
	h.admin(&chat.ChangeRoom{ID: room, Info: secret})
	wantDigests("a lost right", 1)
	bob.Close()
	if h.hub.finding.has(room, bob) {
		t.Error("the hub keeps a closed listener")
	}
}
