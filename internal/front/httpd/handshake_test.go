package httpd

import (
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// A client that never finishes its handshake keeps no other one waiting, and the end of the server ends it. A client that does not
// speak TLS is told so.
func TestHandshakes(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	defer certified.Close()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &http.Server{ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError), ReadHeaderTimeout: time.Minute,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "hello") })}
	ended := make(chan error)
	go func() { ended <- s.Serve(TLS(ln, certified.TLS, nil, nil)) }()
	at := ln.Addr().String()
	silent, err := net.Dial("tcp", at)
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	for url, want := range map[string]string{"https://" + at: "hello", "http://" + at: "Client sent an HTTP request to an HTTPS server."} {
		resp, err := certified.Client().Get(url)
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(resp.Body)
		if _ = resp.Body.Close(); err != nil || strings.TrimSpace(string(got)) != want {
			t.Errorf("%s: %q, %v", url, got, err)
		}
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	if err := <-ended; err != http.ErrServerClosed {
		t.Error(err)
	}
	if err := silent.SetReadDeadline(time.Now().Add(handshakeWithin / 2)); err != nil {
		t.Fatal(err)
	}
	if _, err := silent.Read(make([]byte, 1)); err == nil || strings.Contains(err.Error(), "timeout") {
		t.Errorf("the client without a handshake: %v", err)
	}
}
