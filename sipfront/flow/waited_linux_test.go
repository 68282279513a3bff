package flow

import (
	"crypto/tls"
	"net"
	"testing"
	"time"
)

type waitRecorder struct {
	Handler
	waits chan time.Duration
}

func (waitRecorder) Refused(string) {}

func (r waitRecorder) HandshakeAfter(waited time.Duration) bool {
	r.waits <- waited
	return false
}

func TestWaitBeforeAcceptCounts(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	const queued = 200 * time.Millisecond
	time.Sleep(queued) // a slow machine only makes it longer
	accepted, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	recorder := waitRecorder{waits: make(chan time.Duration)}
	NewServer(Limits{}, recorder).accept(accepted, &tls.Config{MinVersion: tls.VersionTLS12}, nil)
	if waited := <-recorder.waits; waited < queued/2 {
		t.Errorf("the handler was told of %v", waited)
	}
}
