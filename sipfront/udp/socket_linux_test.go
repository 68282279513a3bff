package udp

import (
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/sipfront/flow"
)

// listenOnLoopback listens on all addresses, but only on the loopback interface.
func listenOnLoopback(t *testing.T, network string) net.PacketConn {
	config := net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) {
			if err := syscall.BindToDevice(int(fd), "lo"); err != nil {
				t.Fatal(err)
			}
		})
	}}
	conn, err := config.ListenPacket(t.Context(), network, ":0")
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

// notifier answers each request, and then sends one of its own, which names the flow's local address.
type notifier struct{}

func (notifier) Opened(*flow.Conn)         {}
func (notifier) Closed(*flow.Conn, string) {}
func (notifier) Refused(string)            {}

func (notifier) Message(c *flow.Conn, _ *flow.Message) {
	c.Send([]byte(message("SIP/2.0 200 OK", "1 OPTIONS")))
	c.Send([]byte(message("NOTIFY sip:"+c.Local().String()+" SIP/2.0", "1 NOTIFY")))
}

func message(first, sequence string) string {
	return first + "\r\nVia: SIP/2.0/UDP client;branch=z9hG4bK1\r\nFrom: <sip:a@x>;tag=1\r\nTo: <sip:b@x>\r\n" +
		"Call-ID: 1\r\nCSeq: " + sequence + "\r\nContent-Length: 0\r\n\r\n"
}

// A connected socket, like a NAT, takes only what comes from the address that it has called.
func TestAnswersComeFromTheCalledAddress(t *testing.T) {
	for _, network := range []string{"udp4", "udp"} {
		conn := listenOnLoopback(t, network)
		flows := flow.NewDatagrams(flow.Limits{}, notifier{})
		server := New(Config{Conn: conn, Flows: flows, Patience: time.Minute, Refused: notifier{}.Refused})
		served := make(chan error)
		go func() { served <- server.Serve() }()

		called := &net.UDPAddr{IP: net.IPv4(127, 0, 0, 2), Port: conn.LocalAddr().(*net.UDPAddr).Port}
		client, err := net.DialUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}, called)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := client.Write([]byte(message("OPTIONS sip:x SIP/2.0", "1 OPTIONS"))); err != nil {
			t.Fatal(err)
		}
		_ = client.SetReadDeadline(time.Now().Add(30 * time.Second)) // the socket is open
		request, datagram := "NOTIFY sip:"+called.String(), make([]byte, 1500)
		for _, want := range []string{"SIP/2.0 200", request, request} { // the server repeats its request
			if n, err := client.Read(datagram); err != nil || !strings.HasPrefix(string(datagram[:n]), want) {
				t.Fatalf("%s: got %q, want %s: %v", network, datagram[:n], want, err)
			}
		}
		_, _ = client.Close(), conn.Close()
		if err := <-served; err != nil {
			t.Error(err)
		}
	}
}
