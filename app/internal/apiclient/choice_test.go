package apiclient

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
)

// fakeNode records what it is asked.
type fakeNode struct {
	unready, hangs bool
	apiHangs       bool
	timeline       string            // empty: a proxy answers the probes
	after          <-chan struct{}   // if set, probes wait for it
	answers        map[string]string // by path after the API's prefix; others get 503
	testEnded      <-chan struct{}

	mu          sync.Mutex
	probes      int
	requests    []string
	connections map[string]bool
}

func (n *fakeNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path, isAPI := strings.CutPrefix(r.URL.Path, adminapi.Prefix+"/")
	n.mu.Lock()
	if isAPI {
		n.requests = append(n.requests, path)
	} else {
		n.probes++
	}
	n.connections[r.RemoteAddr] = true
	hangs, unready := n.hangs, n.unready
	n.mu.Unlock()
	if n.after != nil {
		<-n.after
	}
	w.Header().Set(adminapi.TimelineHeader, n.timeline)
	switch {
	case hangs || isAPI && n.apiHangs:
		<-n.testEnded
	case !isAPI && !unready:
	case n.answers[path] != "":
		fmt.Fprint(w, n.answers[path])
	default:
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, `{"status":503,"code":"unavailable","detail":"nobody leads"}`)
	}
}

func (n *fakeNode) String() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return fmt.Sprintf("probes=%d requests=%d", n.probes, len(n.requests))
}

func (n *fakeNode) asked() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.requests)
}

var answersPool = map[string]string{"pool": "{}"}

// clientOfFakes returns a client whose times never pass, unless a test shortens them. Its nodes are n1, n2 and so on.
func clientOfFakes(t *testing.T, nodes ...*fakeNode) *Client {
	t.Helper()
	var handlers []http.HandlerFunc
	for _, n := range nodes {
		n.connections, n.testEnded = map[string]bool{}, t.Context().Done()
		handlers = append(handlers, n.ServeHTTP)
	}
	c := clientOfNodes(t, handlers...)
	c.pace, c.oneServer = pace{time.Hour, time.Hour, time.Hour, time.Hour, time.Hour, time.Hour, 0, 0}, false
	for i, base := range c.urls {
		name := fmt.Sprint("n", i+1)
		c.names, c.addresses[name] = append(c.names, name), base
	}
	return c
}

func mustDo(t *testing.T, c *Client, times int) {
	t.Helper()
	for range times {
		if err := c.Do(t.Context(), getPool, new(any)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestHealthyPoolIsProbedOnce(t *testing.T) {
	first, second := &fakeNode{answers: answersPool}, &fakeNode{answers: answersPool}
	mustDo(t, waitingForAll(clientOfFakes(t, first, second)), 3)
	if first.String() != "probes=1 requests=3" || len(first.connections) != 1 ||
		second.String() != "probes=1 requests=0" {
		t.Errorf("first: %v on %d connections; second: %v", first, len(first.connections), second)
	}
}

// The probes of the hanging nodes never end, so a client that waits for one of them fails the test.
func TestHangingNodesGetNoRequest(t *testing.T) {
	nodes := []*fakeNode{{hangs: true}, {hangs: true}, {hangs: true}, {answers: answersPool}}
	c := clientOfFakes(t, nodes...)
	c.pace.headStart, c.pace.inOrder = 0, 0
	mustDo(t, c, 3)
	if nodes[3].asked() != 3 || nodes[0].asked()+nodes[1].asked()+nodes[2].asked() > 0 {
		t.Error(nodes)
	}
}

func TestAllNodesHang(t *testing.T) {
	nodes := []*fakeNode{{hangs: true}, {hangs: true}}
	c := clientOfFakes(t, nodes...)
	c.pace.limit = 10 * time.Millisecond
	err := c.Do(t.Context(), getPool, nil)
	if !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), "no answer within") || nodes[0].asked() > 0 {
		t.Error(err, nodes)
	}
}

func TestReadyNodeIsPreferred(t *testing.T) {
	for _, c := range []struct {
		name          string
		unready       [3]bool
		acceptUnready bool
		want          int
	}{
		{"the first is cut off", [3]bool{true, false, false}, false, 1},
		{"none is ready", [3]bool{true, true, true}, false, 0},
		{"a repair", [3]bool{true, false, false}, true, 0},
	} {
		var nodes []*fakeNode
		for _, unready := range c.unready {
			nodes = append(nodes, &fakeNode{unready: unready, answers: answersPool})
		}
		client := clientOfFakes(t, nodes...)
		if c.acceptUnready {
			client.AcceptUnready()
		}
		mustDo(t, client, 1)
		if nodes[c.want].asked() != 1 || nodes[0].asked()+nodes[1].asked()+nodes[2].asked() != 1 {
			t.Errorf("%s: %v", c.name, nodes)
		}
	}
}

func TestLongCommandLeavesNodeThatIsCutOff(t *testing.T) {
	first, second := &fakeNode{answers: answersPool}, &fakeNode{answers: answersPool}
	c := clientOfFakes(t, first, second)
	c.pace.trustFor = 0
	setUnready := func(unready bool) {
		first.mu.Lock()
		defer first.mu.Unlock()
		first.unready = unready
	}
	mustDo(t, c, 1)
	setUnready(true)
	mustDo(t, c, 1)
	setUnready(false)
	mustDo(t, c, 1)
	if first.asked() != 1 || second.asked() != 2 {
		t.Error(first, second)
	}
}

func TestSilentNodeIsAwaitedOnce(t *testing.T) {
	hanging, leaderless := &fakeNode{hangs: true}, &fakeNode{unready: true}
	c := clientOfFakes(t, hanging, leaderless)
	c.pace.limit = time.Millisecond
	<-c.probe(t.Context(), c.http, c.urls[0]).done
	c.pace.limit = time.Hour // a second probe would never end
	c.memory.record(c.urls[1], nil)
	if err := c.Do(t.Context(), getPool, nil); !errors.Is(err, errNotNow) {
		t.Error(err)
	}
}

func TestStatusMovesToTheNodeWithALeader(t *testing.T) {
	cutOff := &fakeNode{unready: true, answers: map[string]string{"status": `[{"node":"n1"}]`, "pool": "{}"}}
	led := &fakeNode{unready: true, answers: map[string]string{"status": `[{"state":"leader"}]`, "pool": "{}"}}
	c := clientOfFakes(t, cutOff, led)
	if all, err := c.Status(t.Context()); err != nil || !hasLeader(all) {
		t.Fatal(all, err)
	}
	mustDo(t, c, 1)
	if cutOff.asked() != 1 || led.asked() != 2 {
		t.Error(cutOff, led)
	}
}

func TestStatusLeavesNodeWhoseAPIHangs(t *testing.T) {
	led := &fakeNode{answers: map[string]string{"status": `[{"state":"leader"}]`, "pool": "{}"}}
	c := clientOfFakes(t, &fakeNode{apiHangs: true}, &fakeNode{apiHangs: true}, led)
	c.pace.status = 50 * time.Millisecond
	if all, err := c.Status(t.Context()); err != nil || !hasLeader(all) || c.memory.lastAnswered() != c.urls[2] {
		t.Error(all, err)
	}
}

func TestCompleteAsksNodesThatSeemDown(t *testing.T) {
	const status = `[{"node":"n1","state":"leader","version":"1","applied":7,"committed":7},
		{"node":"n2","state":"down","vote":"no","site":"west","problems":["start it"]},
		{"node":"n3","state":"down","problems":["start it"]}]`
	const own = `{"node":"n2","version":"1","applied":5,"sessions":3,"problems":["leader: none"]}`
	for _, oneServer := range []bool{false, true} {
		c := clientOfFakes(t, &fakeNode{answers: map[string]string{"status": status}},
			&fakeNode{answers: map[string]string{"node": own}},
			&fakeNode{answers: map[string]string{"node": own}}) // n2 answers at the address of n3 too
		c.oneServer = oneServer
		all, err := c.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		c.Complete(t.Context(), all)
		n2 := all[1]
		if all[2].State != adminapi.StateDown || oneServer != (n2.State == adminapi.StateDown) {
			t.Errorf("--server %v: %+v", oneServer, all)
		}
		problems := []string{"nodes: it runs, but n1 cannot reach it: check the network", "leader: none"}
		if !oneServer && (n2.State != adminapi.StateStandby || n2.Site != "west" || n2.Sessions != 3 || n2.Lag != 2 ||
			!slices.Equal(n2.Problems, problems) || len(n2.Symptoms) != 1) {
			t.Errorf("%+v", n2)
		}
	}
}
