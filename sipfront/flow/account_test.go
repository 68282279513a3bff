package flow

import (
	"errors"
	"io"
	"net"
	"slices"
	"testing"
	"time"
)

// Connections above the limit of their address wait for their turn, as those of an office behind NAT do. The number of
// those that wait is limited, and so is their time.
func TestOfficeBehindOneAddress(t *testing.T) {
	client, first, e := pairWith(t, Limits{Conns: 8, UnknownPerHost: 1, LimitLoopback: true})
	a := e.server.account
	counts := func(all, unknown, queued int) func() bool {
		return func() bool {
			a.mu.Lock()
			defer a.mu.Unlock()
			return a.all == all && a.unknown == unknown && a.queued == queued
		}
	}
	dial := func() net.Conn {
		c, err := net.Dial("tcp", client.RemoteAddr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		if err := c.SetDeadline(time.Now().Add(30 * time.Second)); err != nil {
			t.Fatal(err)
		}
		return c
	}
	second, third, fourth := dial(), dial(), dial()
	if _, err := fourth.Read(make([]byte, 1)); !errors.Is(err, io.EOF) || e.reasons() != "refused too_many_of_host" {
		t.Fatalf("a connection above a quarter of all: %v, %q", err, e.reasons())
	}
	eventually(t, "two wait", counts(3, 1, 2))

	first.Known()
	if _, err := second.Write([]byte(options)); err != nil {
		t.Fatal(err)
	}
	if _, err := second.Read(make([]byte, 1000)); err != nil {
		t.Fatal(err)
	}
	eventually(t, "one waits", counts(3, 1, 1))

	later := time.Now().Add(time.Minute)
	(<-e.seen).probed.Store(later.UnixNano()) // the second keeps its place
	e.server.Sweep(later)
	if _, err := third.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	eventually(t, "none waits", counts(2, 1, 0))
	e.mu.Lock()
	defer e.mu.Unlock()
	if !slices.Equal(e.explained, []string{tooManyOfHost, tooManyOfHost}) {
		t.Errorf("the refusal and the end of the wait are explained as %q", e.explained)
	}
}

func (e *echoer) RefusedPeer(_ net.Addr, _, reason string, _ error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.explained = append(e.explained, reason)
}

// The waiting connections of one host leave a busy server room for other hosts.
func TestOneHostCannotFillServer(t *testing.T) {
	a := newAccount(&Limits{Conns: 100, Unknown: 10, UnknownPerHost: 1})
	user, flood := &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1)}, &net.TCPAddr{IP: net.IPv4(192, 0, 2, 2)}
	for i := range 99 {
		if _, refused := a.openOrQueue(user); refused != "" {
			t.Fatalf("user %d: %s", i, refused)
		}
		a.known(user)
		if i == 80 {
			for refused := ""; refused == ""; {
				_, refused = a.openOrQueue(flood)
			}
		}
	}
}

func TestLoopbackIsExemptByDefault(t *testing.T) {
	a := newAccount(&Limits{Conns: 10, Unknown: 10, UnknownPerHost: 1})
	for host, want := range map[string]string{"127.0.0.2": "", "::1": "", "192.0.2.1": tooManyOfHost} {
		peer := &net.UDPAddr{IP: net.ParseIP(host), Port: 5060}
		if first, second := a.open(peer), a.open(peer); first != "" || second != want {
			t.Errorf("%s: %q, then %q", host, first, second)
		}
	}
}
