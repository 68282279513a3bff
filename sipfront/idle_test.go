package sipfront_test

import (
	"testing"
	"time"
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
