package realclient

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// renewing is a relay that makes pidgin-sipe renew its keys, which it otherwise does after 8 hours: the plugin signs
// in again if a REGISTER is challenged. From then on each REGISTER waits for the test.
type renewing struct {
	net.Listener
	armed       atomic.Bool
	connections atomic.Int32
	steps       chan struct{} // a REGISTER sends twice: when it has arrived, and before it goes on
}

// renewalSteps is the number of REGISTERs: the challenged one, and three of NTLM.
const renewalSteps = 4

func (r *renewing) serve(t *testing.T, to string) {
	for {
		client, err := r.Accept()
		if err != nil {
			return
		}
		r.connections.Add(1)
		go r.relay(t, client, to)
	}
}

func (r *renewing) relay(t *testing.T, client net.Conn, to string) {
	defer client.Close()
	server, err := net.Dial("tcp", to)
	if err != nil {
		return // the client reports it
	}
	defer server.Close()
	go io.Copy(client, server) //nolint:errcheck // the client reports it
	buffer := make([]byte, 64<<10)
	for step := 0; ; {
		n, err := client.Read(buffer)
		if err != nil {
			return
		}
		b := buffer[:n]
		if at := bytes.Index(b, []byte("REGISTER sip:")); at >= 0 && r.armed.Load() && step < renewalSteps {
			if step++; step == 1 {
				copy(b[at:], bytes.Replace(b[at:], []byte("\nAuthorization:"), []byte("\nXuthorization:"), 1))
			}
			for range 2 {
				select {
				case r.steps <- struct{}{}:
				case <-t.Context().Done():
					return
				}
			}
		}
		if _, err := server.Write(b); err != nil {
			return
		}
	}
}

// Posts at each step of a renewal of the keys arrive once, on the same connection.
func TestRenewalOfKeys(t *testing.T) {
	suite.Long(t)
	p := founded(t, 1, "", filepath.Join(t.TempDir(), "pool"), "register_expires: 10s")
	p.furnish(t, func(string) string { return "Geheim-1" })
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	relay := &renewing{Listener: l, steps: make(chan struct{})}
	go relay.serve(t, p.nodes[0].SIP)
	relayed := p.nodes[0]
	relayed.SIP = l.Addr().String()
	alice := p.signIn(t, "alice", relayed, "tcp", "-p", "Geheim-1")
	bob := p.signIn(t, "bob", p.nodes[0], "tcp", "-p", "Geheim-1")
	converse(t, p, alice, bob)

	w := p.word()
	relay.armed.Store(true)
	for step := range renewalSteps {
		select {
		case <-relay.steps:
		case <-time.After(waitTime):
			t.Fatalf("no REGISTER for step %d", step)
		}
		bob.Send(fmt.Sprintf("say %s %d", w, step))
		bob.Do(fmt.Sprintf("wait-msg ^%s %d$", w, step))
		<-relay.steps
	}
	alice.Do(fmt.Sprintf("wait-msg ^%s %d$", w, renewalSteps-1), fmt.Sprintf(`count-msg %d ^%s \d$`, renewalSteps, w))
	alice.Send("say " + w + " renewed")
	bob.Do("wait-msg-from alice ^" + w + " renewed$")
	if n := relay.connections.Load(); n != 1 {
		t.Errorf("alice has connected %d times", n)
	}
	leave(t, alice, bob)
}
