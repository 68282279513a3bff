package flow

import (
	"bytes"
	"io"
	"net"
	"runtime"
	"testing"
)

func TestIdleConnectionsHaveNoGoroutines(t *testing.T) {
	const each = 20
	plain, secure := dialEchoer(t, false), dialEchoer(t, true)
	before := runtime.NumGoroutine()
	var clients []net.Conn
	for seed := range uint64(each) {
		clients = append(clients, plain(seed), secure(seed))
	}
	for range 2 {
		for _, client := range clients {
			if err := exchange(client, 5000, 0); err != nil {
				t.Fatal(err)
			}
		}
		eventually(t, "the goroutines end", func() bool { return runtime.NumGoroutine() < before+each/2 })
	}
}

func TestIdleConnectionEnds(t *testing.T) {
	for reason, end := range map[string]func(client net.Conn, c *Conn){
		ClosedByPeer:   func(client net.Conn, _ *Conn) { _ = client.Close() },
		ClosedIdle:     func(_ net.Conn, c *Conn) { c.Close(ClosedIdle) },
		ClosedShutdown: func(_ net.Conn, c *Conn) { c.Finish(ClosedShutdown) },
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			client, c, handler := pair(t)
			if err := exchange(client, 0); err != nil {
				t.Fatal(err)
			}
			eventually(t, "it is idle", func() bool { return c.suspended.Load() != nil })
			end(client, c)
			eventually(t, "the handler is told", func() bool { return handler.reasons() == reason })
		})
	}
}

// The deadline at which a busy connection gives up its goroutine must not cut off the last messages.
func TestBusyConnectionFinishesItsQueue(t *testing.T) {
	client, c, _ := pair(t)
	if err := exchange(client, 0); err != nil {
		t.Fatal(err)
	}
	last := bytes.Repeat([]byte("x"), 16<<20) // more than the kernel takes
	c.Send(last)
	c.Finish(ClosedShutdown)
	eventually(t, "the deadline has passed", func() bool { return c.age() >= 2 })
	if n, err := io.Copy(io.Discard, client); err != nil || n != int64(len(last)) {
		t.Errorf("got %d of %d bytes: %v", n, len(last), err)
	}
}
