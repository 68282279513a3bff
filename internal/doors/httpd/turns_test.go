package httpd

import (
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"testing"
	"time"

	"parley/internal/doors/admission"
	"parley/internal/doors/admission/admissiontest"
)

// A node that is too busy spends no handshake on a connection.
func TestHandshakeRefused(t *testing.T) {
	node := admissiontest.New(t)
	node.Stall(admission.ConnectHTTPS)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer TLS(ln, new(tls.Config), node.Queue, slog.New(slog.DiscardHandler)).Close()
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
