package siptest

import (
	"bufio"
	"io"
	"net"
	"testing"
	"time"
)

// A request is answered also if the same write has something else behind it, here the answer to a keep-alive.
func TestRequestBeforePong(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	defer Dial(Options{Addr: ln.Addr().String(), User: "alice@contoso.test"}).Close()
	conn, err := ln.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.WriteString(conn, "OPTIONS sip:alice@contoso.test SIP/2.0\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	if m, err := ReadMessage(bufio.NewReader(conn), nil); err != nil || m.Status() != 200 {
		t.Errorf("%+v, %v", m, err)
	}
}
