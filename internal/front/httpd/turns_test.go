package httpd

import (
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"testing"
	"time"

	"parley/internal/front/admission"
	"parley/internal/front/admission/admissiontest"
	"parley/internal/front/httpd/proxies"
)

// A node that is too busy spends no handshake on a connection.
func TestHandshakeRefused(t *testing.T) {
	node := admissiontest.New(t)
	node.Stall(admission.ConnectHTTPS)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer TLS(ln, new(tls.Config), node.Queue, nil).Close()
	conn, err := net.Dial("tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetReadDeadline(time.Now().Add(time.Minute))
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("the connection was not closed: %v", err)
	}
}

// A proxy must be able to tell a busy node from a hung one.
func TestHandshakeOfProxyDoesNotWait(t *testing.T) {
	node := admissiontest.New(t)
	node.Stall(admission.ConnectHTTPS)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	logger := slog.New(slog.DiscardHandler)
	loopback := []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	trust := proxies.New(proxies.Settings{TrustedProxies: loopback}, logger, nil)
	greeted := make(chan struct{}, 1)
	server := &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		greeted <- struct{}{}
		return nil, errors.New("no certificate")
	}}
	defer TLS(trust.Port("https").Listener(ln), server, node.Queue, nil).Close()
	_, err = tls.Dial("tcp", ln.Addr().String(), &tls.Config{ServerName: "n1"})
	if len(greeted) == 0 {
		t.Errorf("the handshake has not begun: %v", err)
	}
}
