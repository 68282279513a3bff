package node

import (
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/webfront/ops"
)

// A drained node hands its clients and the leadership over, takes none until it is taken back, and the last one cannot be drained.
func TestDrain(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	all := []int{0, 1, 2}
	leader := func() int {
		at := -1
		until(t, "a leader", func() bool {
			for _, i := range all {
				if x.nodes[i].raft.IsLeader() {
					at = i
				}
			}
			return at >= 0
		})
		return at
	}
	pool := func(i int) adminPool { return x.nodes[i].admin() }
	until(t, "n1 leads", func() bool {
		at := leader()
		if at != 0 {
			_ = x.nodes[at].raft.Transfer(t.Context(), "n1") // on a busy machine it can take more than one try
		}
		return at == 0
	})
	drained := 0
	until(t, "the leader knows the others", func() bool { return x.nodes[drained].mayDrain() == nil })

	const clients = 60
	// dial signs a client in on a node, or on another one if that refuses it, as a client does that knows all nodes.
	dial := func(i int) (*siptest.Client, int) {
		for {
			c := siptest.Dial(siptest.Options{Addr: x.nodes[i].Addresses().SIP, User: "alice@contoso.test", Password: "parley", Timeout: 10 * time.Second}).SignIn()
			if c.Err() == nil {
				return c, i
			}
			c.Close()
			i = rand.IntN(3)
		}
	}
	var cs []*siptest.Client
	for range clients {
		c, _ := dial(drained)
		defer c.Close()
		cs = append(cs, c)
	}
	until(t, "the node is ready", func() bool { return pool(drained).Node().Ready })
	if n := pool(drained).Node(); n.Clients != clients || !n.Ready || n.Drained {
		t.Fatalf("before: %+v", n)
	}
	if err := pool(drained).Drain(t.Context()); err != nil {
		t.Fatal(err)
	}
	until(t, "the drained node is not ready", func() bool { return !pool(drained).Node().Ready })
	if n := pool(drained).Node(); n.Clients != 0 || n.Sessions != 0 || n.Ready || !n.Drained || x.nodes[drained].raft.IsLeader() {
		t.Errorf("drained: %+v, leads: %v", n, x.nodes[drained].raft.IsLeader())
	}
	w := httptest.NewRecorder()
	ops.Handler(x.nodes[drained].registry, x.nodes[drained].checks()).ServeHTTP(w, httptest.NewRequest("GET", "/readyz", nil))
	if w.Code != 503 || !strings.Contains(w.Body.String(), "[-]drained failed") {
		t.Errorf("a load balancer is told %d %s", w.Code, w.Body)
	}
	// A page that was opened there goes on: another node answers.
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: x.nodes[drained].identity.PeerClient(x.cfg[drained].Node)}}
	resp, err := web.Get("https://" + x.nodes[drained].Addresses().HTTPS + "/chat/v1/session")
	if err != nil {
		t.Fatal(err)
	}
	body, err := io.ReadAll(resp.Body)
	resp.Body.Close()
	if err != nil || resp.StatusCode != 200 || !strings.Contains(string(body), `"domain":"contoso.test"`) {
		t.Errorf("a browser is told %d %s (%v)", resp.StatusCode, body, err)
	}
	at := map[int]int{}
	for _, c := range cs {
		c.ExpectClosed()
		again, i := dial(drained)
		defer again.Close()
		at[i]++
	}
	t.Logf("%d clients of n%d went to: %v", clients, drained+1, at)
	for _, i := range all {
		if i != drained && at[i] < clients/5 {
			t.Errorf("n%d got %d of %d clients", i+1, at[i], clients)
		}
	}

	other := leader()
	until(t, "the next leader knows that the first is drained", func() bool { return x.nodes[other].members.IsDrained("n1") })
	if err := pool(other).Drain(t.Context()); err != nil {
		t.Fatal(err)
	}
	last := 3 - drained - other
	if got := leader(); got != last {
		t.Errorf("the drained node n%d gave the leadership to n%d, not to n%d", other+1, got+1, last+1)
	}
	until(t, "the last one knows", func() bool { return errors.Is(x.nodes[last].mayDrain(), chat.ErrConflict) })
	if err := pool(last).Drain(t.Context()); !errors.Is(err, chat.ErrConflict) {
		t.Errorf("the last node was drained: %v", err)
	}
	if err := pool(last).Transfer(t.Context(), "n1"); !errors.Is(err, chat.ErrConflict) {
		t.Errorf("a drained node gets the leadership: %v", err)
	}
	if err := x.nodes[last].raft.Transfer(t.Context(), "n1"); err != nil { // as after an election
		t.Fatal(err)
	}
	until(t, "the drained node gives the leadership back", func() bool { return leader() == last })
	for _, i := range []int{drained, other} {
		if err := pool(i).Resume(t.Context()); err != nil {
			t.Fatal(err)
		}
		c, got := dial(i)
		defer c.Close()
		until(t, "the node knows the new leader, and is ready", func() bool { return pool(i).Node().Ready })
		if n := pool(i).Node(); got != i || n.Drained {
			t.Errorf("taken back: a client is on n%d, %+v", got+1, n)
		}
	}
}

// After a node has sent clients away it refuses new ones, but not while another node is drained or stops: they would have no node.
func TestShedClientsHaveANode(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	accepts := func(n *Node) bool {
		c := siptest.Dial(siptest.Options{Addr: n.Addresses().SIP, User: "alice@contoso.test", Password: "parley", Timeout: 10 * time.Second}).SignIn()
		defer c.Close()
		return c.Err() == nil
	}
	full, third := x.nodes[:2], x.nodes[2].admin()
	for _, goes := range []func() error{func() error { return third.Drain(t.Context()) }, func() error { x.stop(2); return nil }} {
		if err := third.Resume(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, n := range full {
			until(t, "it knows that the others accept clients", func() bool { return len(n.members.Accepting()) == 2 })
			if err := n.shed(1, time.Hour); err != nil { // longer than the test waits
				t.Fatal(err)
			}
			if accepts(n) {
				t.Errorf("%s accepts clients after it has sent some away", n.id)
			}
		}
		if err := goes(); err != nil {
			t.Fatal(err)
		}
		for _, n := range full {
			until(t, "it accepts clients", func() bool { return accepts(n) })
		}
	}
}
