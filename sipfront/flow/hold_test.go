package flow

import (
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// namedSigner signs with its present name.
type namedSigner struct{ name string }

func (s *namedSigner) Sign(dst []byte, _ *Parts) []byte { return append(dst, "Key: "+s.name+"\r\n"...) }

// recordingConn returns a connection, and a function that takes the method and key of all that it has sent.
func recordingConn() (c *Conn, sent func() []string) {
	var all []string
	c = &Conn{opened: time.Now(), remote: &net.UDPAddr{}, datagram: func(_ *Conn, b []byte) {
		_, key, _ := strings.Cut(string(b), "Key: ")
		all = append(all, strings.Fields(string(b))[0]+" "+strings.Fields(key)[0])
	}}
	return c, func() []string {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.flushLocked()
		taken := all
		all = nil
		return taken
	}
}

func destSignedBy(s Signer) *Dest {
	d := NewDest(" sip:a@b SIP/2.0\r\nVia: SIP/2.0/TCP h;branch=", "\r\nCall-ID: c\r\nCSeq: ")
	d.SignWith(func() Signer { return s })
	return d
}

// However a hold ends, its messages are sent in their order and with the newest key. Other peers do not wait.
func TestHold(t *testing.T) {
	for name, end := range map[string]func(*Conn, Signer){
		"release": (*Conn).Release,
		"limit":   func(*Conn, Signer) { time.Sleep(time.Minute + time.Second) },
		"finish":  func(c *Conn, _ Signer) { c.Finish(ClosedShutdown) },
	} {
		synctest.Test(t, func(t *testing.T) {
			c, sent := recordingConn()
			held := &namedSigner{"old"}
			dest, pay := destSignedBy(held), NewPayload("", nil)
			c.Hold(held, time.Minute)
			c.Post(dest, pay)
			c.SendSigned([]byte(options), held)
			c.Ask(dest, NewRequest("NOTIFY", ""))
			c.Post(destSignedBy(&namedSigner{"other"}), pay)
			if got := sent(); !slices.Equal(got, []string{"INFO other"}) {
				t.Errorf("%s: during the hold: %q", name, got)
			}
			c.mu.Lock()
			held.name = "new"
			c.mu.Unlock()
			end(c, held)
			if got := sent(); !slices.Equal(got, []string{"INFO new", "OPTIONS new", "NOTIFY new"}) {
				t.Errorf("%s: after the hold: %q", name, got)
			}
		})
	}
}

func TestFullHoldEnds(t *testing.T) {
	c, sent := recordingConn()
	held := &namedSigner{"old"}
	c.Hold(held, time.Hour)
	for range maxHeld.entries + 1 {
		c.SendSigned([]byte(options), held)
	}
	if got := len(sent()); got != maxHeld.entries+1 || !c.Open() {
		t.Errorf("%d messages were sent; open: %v", got, c.Open())
	}
}
