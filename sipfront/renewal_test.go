package sipfront_test

import (
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/sipfront/siptest"
)

// A renewal of the keys passes the requests that wait. These are answered after it, because pidgin-sipe disconnects
// at an answer with the previous keys.
func TestRenewalWhileSlowed(t *testing.T) {
	const waiting, turn = 6, 200 * time.Millisecond
	s := signed(t, limited(1/turn.Seconds(), 4))
	heard := new(tap)
	alice := s.client("alice", byNTLM, func(o *siptest.Options) {
		o.Hasty, o.Wrap = true, func(c net.Conn) net.Conn { heard.Conn = c; return heard }
	})
	slowed := func() float64 { return metric(t, s.front, "parley_sip_slowed_total") }
	for before := slowed(); slowed() == before && alice.Err() == nil; { // uses up the burst
		alice.Update()
	}
	var updates sync.WaitGroup
	for before := slowed(); slowed() < before+waiting && alice.Err() == nil; {
		sent, answered := slowed(), make(chan struct{})
		updates.Go(func() {
			defer close(answered)
			alice.Update()
		})
		eventually(t, "the request has arrived", func() bool {
			select {
			case <-answered:
				return true
			default:
				return slowed() > sent
			}
		})
	}

	before := slowed()
	alice.Unsigned(true)
	alice.Do(siptest.Request{Method: "REGISTER", URI: "sip:" + domain, To: aliceURI, CallID: "renewal"})
	time.Sleep(2 * turn) // a slow client
	_, opaque, _ := strings.Cut(alice.Register().Header("Authentication-Info"), "opaque=")
	alice.Unsigned(false)
	updates.Wait()
	check(t, alice)
	if n := slowed() - before; n != 0 {
		t.Errorf("%v steps of the renewal have waited", n)
	}

	heard.mu.Lock()
	defer heard.mu.Unlock()
	_, since, _ := strings.Cut(heard.read.String(), "Call-ID: renewal")
	if strings.Count(since, "Authentication-Info") != strings.Count(since, opaque) {
		t.Errorf("an answer has the previous keys: %s", since)
	}
}
