package httpd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestConnectionLimit(t *testing.T) {
	limit := NewConnectionLimit(2, slog.New(slog.DiscardHandler))
	working, finish := make(chan struct{}), make(chan struct{})
	server := httptest.NewUnstartedServer(RefuseSurplus(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/backup" {
			close(working)
			<-finish
		}
	}), func(r *http.Request) bool { return !strings.HasPrefix(r.URL.Path, "/chat/") }))
	server.Listener, server.Config.ConnContext = limit.Listener(server.Listener), ConnContext
	server.Start()
	defer server.Close()
	dial := func() net.Conn {
		t.Helper()
		conn, err := net.Dial("tcp", server.Listener.Addr().String())
		if err == nil {
			err = conn.SetDeadline(time.Now().Add(time.Minute))
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
	send := func(conn net.Conn, path string) net.Conn {
		t.Helper()
		if _, err := fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: node\r\n\r\n", path); err != nil {
			t.Fatal(err)
		}
		return conn
	}
	expect := func(conn net.Conn, status int, closed bool) {
		t.Helper()
		response, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(response.Body)
		if err = errors.Join(err, response.Body.Close()); err != nil {
			t.Fatal(err)
		}
		named := status == http.StatusOK || strings.Contains(string(body), "maximum of 2 connections")
		if response.StatusCode != status || response.Close != closed || !named {
			t.Fatalf("got %s, closed: %t, %s; want %d, %t", response.Status, response.Close, body, status, closed)
		}
	}

	first, second := dial(), dial()
	expect(send(first, "/chat/rooms"), http.StatusOK, false)
	expect(send(second, "/chat/rooms"), http.StatusOK, false)
	if err := limit.Problem(); err == nil || !strings.Contains(err.Error(), "https.max_connections") {
		t.Errorf("at the limit, health says %v", err)
	}
	expect(send(dial(), "/chat/rooms"), http.StatusServiceUnavailable, true)

	// Silent connections displace each other, but neither a request in progress nor a regular connection.
	administrator := send(dial(), "/backup")
	<-working
	oldest := dial()
	for range maxSurplus {
		dial()
	}
	if _, err := oldest.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("the oldest silent connection was not closed: %v", err)
	}
	expect(send(dial(), "/readyz"), http.StatusOK, true)
	close(finish)
	expect(administrator, http.StatusOK, true)
	expect(send(first, "/chat/rooms"), http.StatusOK, false)

	early := dial() // above the limit, but there is room when its request comes
	expect(send(dial(), "/readyz"), http.StatusOK, true)
	if err := second.Close(); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(time.Minute); limit.Problem() != nil; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("a closed connection still counts")
		}
	}
	expect(send(early, "/chat/rooms"), http.StatusOK, false)
	expect(send(dial(), "/chat/rooms"), http.StatusServiceUnavailable, true)
}
