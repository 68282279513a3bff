package raftnode_test

import (
	"crypto/tls"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/raftnode"
)

// A certificate of the authority is not enough for a Raft stream, and that of a member ends with its removal.
func TestRaftStreamsAreForMembers(t *testing.T) {
	p := newTestPool(t)
	p.form("n1")
	leader := p.leader()
	dial := func() net.Conn {
		_, client := p.ca.identity("n2", "n2")
		c := client("n1")
		c.NextProtos = []string{string(raftnode.ProtocolRaft)}
		conn, err := tls.Dial("tcp", p.addrs["n1"], c)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		return conn
	}
	closed := func(conn net.Conn, within time.Duration) bool {
		_ = conn.SetDeadline(time.Now().Add(within))
		_, err := conn.Read(make([]byte, 1))
		return !errors.Is(err, os.ErrDeadlineExceeded)
	}
	if !closed(dial(), time.Minute) {
		t.Fatal("a stranger has a stream")
	}
	p.start("n2")
	if err := leader.AddStandby(t.Context(), "n2", p.addrs["n2"]); err != nil {
		t.Fatal(err)
	}
	conn := dial()
	if closed(conn, 200*time.Millisecond) {
		t.Fatal("a member has no stream")
	}
	if err := leader.Remove(t.Context(), "n2"); err != nil {
		t.Fatal(err)
	}
	if !closed(conn, time.Minute) || leader.Admits("n2") {
		t.Error("a removed node keeps its stream")
	}
}

// A node was away while all nodes that it knows were replaced. It follows the new leader.
func TestBackAmongStrangers(t *testing.T) {
	p := newTestPool(t)
	p.form("n1")
	first := p.leader()
	away := p.start("n2")
	if err := first.AddStandby(t.Context(), "n2", p.addrs["n2"]); err != nil {
		t.Fatal(err)
	}
	eventually(t, "n2 has the log", func() bool { return away.log.LastIndex() == first.log.LastIndex() })
	p.stop("n2")
	next := p.start("n3")
	if err := first.AddVoter(t.Context(), "n3", p.addrs["n3"]); err != nil {
		t.Fatal(err)
	}
	eventually(t, "n3 leads alone", func() bool {
		_ = first.Remove(t.Context(), "n1") // it hands over
		return next.Remove(t.Context(), "n1") == nil || len(next.Status()) == 2
	})
	p.stop("n1")
	back := p.start("n2")
	eventually(t, "n2 follows n3", func() bool { id, _, _ := back.Leader(); return id == "n3" })
}

// Both sides learn that a certificate is why a member does not answer.
func TestPresenceNamesTheCertificate(t *testing.T) {
	p := newTestPool(t)
	p.form("n1")
	leader := p.leader()
	trusted, _ := p.ca.identity("n2", "n2")
	foreign, _ := newAuthority(t).identity("n3", "n3")
	trusted.ClientCAs = foreign.ClientCAs
	for id, server := range map[event.NodeID]*tls.Config{"n2": trusted, "n3": foreign} {
		network := raftnode.TLS(p.listen(id), server, nil)
		defer network.Close()
		if err := leader.AddStandby(t.Context(), id, p.addrs[id]); err != nil {
			t.Fatal(err)
		}
	}
	for id, want := range map[event.NodeID]string{"n2": "it refuses the certificate of this node", "n3": "this node refuses its certificate"} {
		eventually(t, want, func() bool {
			all, _ := leader.Presence()
			return slices.ContainsFunc(all, func(m raftnode.Presence) bool { return m.ID == id && strings.HasPrefix(m.Certificate, want) })
		})
	}
}
