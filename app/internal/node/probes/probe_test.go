package probes

import (
	"crypto/tls"
	"log/slog"
	"net"
	"net/http/httptest"
	"testing"

	"parley/internal/admin/adminapi"
)

func listen(t *testing.T) net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener
}

func TestProbe(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	server.StartTLS()
	defer server.Close()
	hanging, closed := listen(t), listen(t)
	if err := closed.Close(); err != nil {
		t.Fatal(err)
	}
	for address, want := range map[string]adminapi.LinkFault{
		server.Listener.Addr().String(): "", // its certificate is refused, which is no fault of the network
		hanging.Addr().String():         adminapi.LinkStalled,
		closed.Addr().String():          adminapi.LinkRefused,
	} {
		got, valid := probe(t.Context(), address, &tls.Config{ServerName: "n2", MinVersion: tls.VersionTLS13})
		if !valid || got.failure != want || want == "" && got.roundTrip <= 0 {
			t.Errorf("%+v, %v; want %q", got, valid, want)
		}
	}
}

// A probe finds dropped large packets only if its first message fills a packet of an Ethernet.
func TestHandshakeFillsAPacket(t *testing.T) {
	const segment = 1448 // with TCP's timestamps
	client, server := net.Pipe()
	done := make(chan error)
	go func() {
		done <- tls.Client(client, &tls.Config{ServerName: "n2", MinVersion: tls.VersionTLS13}).Handshake()
	}()
	size, err := server.Read(make([]byte, 1<<16))
	if err != nil || size < segment {
		t.Errorf("the first message has %d bytes: %v", size, err)
	}
	if err := server.Close(); err != nil {
		t.Error(err)
	}
	if err := <-done; err == nil {
		t.Error("the handshake has succeeded without a server")
	}
}
