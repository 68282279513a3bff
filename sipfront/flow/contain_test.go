package flow

import (
	"io"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/base/panics"
)

// panicker is an echoer that panics at a BYE, and after an INFO.
type panicker struct {
	echoer
	recorder *panics.Recorder
	joins    bool         // connections become lines of a trunk
	finished atomic.Int32 // what OPTIONS have left to After
}

func newPanicker() *panicker {
	return &panicker{recorder: panics.NewRecorder(slog.New(slog.DiscardHandler))}
}

func (p *panicker) Panics() *panics.Recorder { return p.recorder }

func (p *panicker) Opened(c *Conn) {
	if p.joins {
		p.server.Join(c, "proxy", func(*Conn) {})
	}
}

func (p *panicker) Message(c *Conn, m *Message) {
	switch {
	case m.Is("BYE"):
		panic("a bug")
	case m.Is("INFO"):
		c.After(func() { panic("a bug") })
	default:
		c.After(func() { p.finished.Add(1) })
	}
	p.echoer.Message(c, m)
}

func requests(methods ...string) []byte {
	var all strings.Builder
	for _, method := range methods {
		all.WriteString(method + " sip:a@b SIP/2.0\r\nVia: SIP/2.0/TCP h;branch=z9hG4bK1\r\nFrom: <sip:c@b>;tag=1\r\n" +
			"To: <sip:a@b>\r\nCall-ID: 1\r\nCSeq: 1 " + method + "\r\nContent-Length: 0\r\n\r\n")
	}
	return []byte(all.String())
}

func TestPanicClosesItsConnection(t *testing.T) {
	for _, c := range []struct {
		methods []string
		joins   bool
		reasons string
	}{
		{[]string{"OPTIONS", "BYE", "OPTIONS"}, false, "panic"},
		{[]string{"OPTIONS", "INFO"}, false, "panic"},
		{[]string{"OPTIONS", "BYE", "OPTIONS"}, true, "panic,panic"}, // the line and its trunk
		{[]string{"OPTIONS", "INFO"}, true, "panic,panic"},
	} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		p := newPanicker()
		p.joins, p.server = c.joins, NewServer(Limits{}, p)
		go p.server.Serve(listener, nil, nil) //nolint:errcheck // it ends with StopAccepting
		client, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := client.Write(requests(c.methods...)); err != nil {
			t.Fatal(err)
		}
		_, _ = io.ReadAll(client) // until the server closes or resets the connection
		client.Close()
		p.server.StopAccepting()
		if err := p.server.Wait(t.Context()); err != nil {
			t.Fatal(err)
		}
		if p.reasons() != c.reasons || p.finished.Load() != 1 {
			t.Errorf("%+v: closed for %q, with %d finished requests", c, p.reasons(), p.finished.Load())
		}
	}
}

func TestPanicClosesItsDatagramFlow(t *testing.T) {
	p := newPanicker()
	flows := NewDatagrams(Limits{}, p)
	receive := func(port int, method string) bool {
		peer := &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port}
		return flows.Receive(peer, peer, nil, requests(method), func(*Conn, []byte) {})
	}
	if !receive(1, "BYE") {
		t.Error("the repetitions of the request would panic again")
	}
	if receive(1, "OPTIONS") || !receive(2, "OPTIONS") {
		t.Error("the panic has closed the wrong flow")
	}
	flows.Sweep(time.Now())
	flows.Wait()
	if p.reasons() != ClosedPanic || !receive(1, "OPTIONS") {
		t.Errorf("closed for %q, or the peer cannot come back", p.reasons())
	}
}
