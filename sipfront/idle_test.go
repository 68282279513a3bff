package sipfront_test

import (
	"testing"
	"time"

	"parley/projections/chat"
)

// baresip sends no keep-alives, and does not notice a closed connection before its next REGISTER.
func TestSilentSoftphoneStaysReachable(t *testing.T) {
	s := serveDirect(t, true)
	softphone := s.messenger("bob", "phone", "")
	pidgin := s.messenger("bob", "pc", sipeAgent)
	s.front.SweepAt(time.Now().Add(9 * time.Minute))
	if m := pidgin.read(); m != nil {
		t.Errorf("a client that has stopped its keep-alives stays connected: %v", m)
	}
	s.writeByWeb("alice", s.conversation("alice", "bob"), "still there?")
	softphone.expect(addressOf("alice"), "still there?")
}

func TestBusySoftphoneStaysInItsRoom(t *testing.T) {
	for _, status := range []int{480, 486} {
		s := serve(t, nil)
		_, room, _ := chat.ParseRoomURI(lobby)
		address := chat.RoomAddress(domain, room)
		softphone := s.messenger("alice", "phone", "")
		softphone.write(address, "join")
		softphone.expect(address, "Here: …")
		softphone.ask("OPTIONS", poolURI, "") // the node has read the answers before it
		s.front.SweepAt(time.Now().Add(150 * time.Second))
		softphone.reply(softphone.next("OPTIONS"), status)
		softphone.ask("OPTIONS", poolURI, "")
		s.writeByWeb("bob", room, "still there?")
		softphone.expect(address, "Bob: still there?")
	}
}
