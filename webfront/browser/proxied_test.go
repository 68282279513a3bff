package browser

import (
	"net/http/httptest"
	"testing"
	"time"
)

func TestProxyAsksForHeartbeats(t *testing.T) {
	for header, want := range map[string]time.Duration{
		"2": 2 * time.Second, "": heartbeat, "0": heartbeat, "-1": heartbeat, "0.001": heartbeat, "60": heartbeat,
		"99999999999999999": heartbeat,
	} {
		c := call{front: &Front{beat: heartbeat}, r: httptest.NewRequest("GET", "/", nil)}
		c.r.Header.Set("Parley-Heartbeat", header)
		if got := c.beatEvery(); got != want {
			t.Errorf("%q: %v", header, got)
		}
	}
}

func TestTokenForRoomNamedInQuery(t *testing.T) {
	h := newHouse(t)
	b := h.bot(t, "bob", "secret bob", "-/token?in_path=Lobby&rest=")
	b.expect(b.do("POST", "/messages", "hello"), 200)
}
