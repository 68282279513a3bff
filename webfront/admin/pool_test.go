package admin_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin"
	"parley/webfront/admin/core"
)

func TestStatus(t *testing.T) {
	looked := 0
	f := newFixture(t, func(o *core.Options) {
		o.Look = func(context.Context) { looked++ }
		o.Remote = func(_ context.Context, m adminapi.Member, _ event.Offset) (adminapi.NodeStatus, error) {
			switch m.ID {
			case "n2":
				return adminapi.NodeStatus{Node: "n2", State: "whatever it thinks", Applied: 1, Committed: 9,
					Version: "v", Sessions: 7}, nil
			case "n4":
				return adminapi.NodeStatus{Node: "n4", Applied: 9, Committed: 9, Version: "v"}, nil
			}
			return adminapi.NodeStatus{}, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
		}
	})
	f.pool.Nodes = []adminapi.Member{
		{ID: "n1", State: adminapi.StateLeader},
		{ID: "n2", State: adminapi.StateVoter, HTTPS: "x:1"},
		{ID: "n3", State: adminapi.StateVoter, HTTPS: "x:2"},
		{ID: "n4", State: adminapi.StateDown, HTTPS: "x:3"},
		{ID: "n5", State: adminapi.StateStandby}, // added later: this node does not know its address
	}
	status := func() string {
		var nodes []string
		for _, n := range want[[]adminapi.NodeStatus](f, 200, "GET", "/status", "") {
			nodes = append(nodes, fmt.Sprintf("%s %s %d %d %d %q %d %q %v",
				n.Node, n.State, n.Applied, n.Committed, n.Lag, n.Version, n.Sessions, n.API, n.Problems))
		}
		return strings.Join(nodes, "; ")
	}
	got := status()
	w := `n1 leader 2 2 7 "test" 0 "" []; n2 voter 1 9 8 "v" 7 "x:1" []; n3 down 0 0 0 "" 0 "x:2" ` +
		`[does not answer n1 (connection refused): start it if it is down, or check the network]; ` +
		`n4 voter 9 9 0 "v" 0 "x:3" []; n5 standby 0 0 9 "" 0 "" []`
	if got != w {
		t.Errorf("got  %s\nwant %s", got, w)
	}
	if looked != 1 {
		t.Errorf("the node looked %d times at itself before it told its status", looked)
	}
	f.api.Runs = func(id event.NodeID) bool { return id == "n3" } // only its HTTPS port is closed
	f.pool.Nodes[3].Vote, f.pool.Nodes[3].Site = adminapi.VoteLent, "west"
	all := want[[]adminapi.NodeStatus](f, 200, "GET", "/status", "")
	n3, n4 := all[2], all[3]
	if n3.State != adminapi.StateVoter || !strings.Contains(fmt.Sprint(n3.Problems), "HTTPS port x:2") ||
		n4.State != adminapi.StateStandby || n4.Site != "west" {
		t.Errorf("%+v", all)
	}
	f.pool.Nodes = []adminapi.Member{{ID: "n5", State: adminapi.StateLeader}} // n1 was removed, and still runs
	got = status()
	w = `n5 leader 0 0 0 "" 0 "" []; n1 outside 2 2 0 "test" 0 "" []`
	if got != w {
		t.Errorf("got  %s\nwant %s", got, w)
	}
}

// A node that has restarted alone knows neither a leader nor the HTTPS addresses of the others.
func TestSilentNodeIsDownWithoutLeader(t *testing.T) {
	f := newFixture(t, func(o *core.Options) { o.Silent = func(id event.NodeID) bool { return id == "n2" } })
	f.pool.Nodes = []adminapi.Member{
		{ID: "n1", State: adminapi.StateVoter}, {ID: "n2", State: adminapi.StateVoter},
		{ID: "n3", State: adminapi.StateVoter},
	}
	all := want[[]adminapi.NodeStatus](f, 200, "GET", "/status", "")
	if all[1].State != adminapi.StateDown || all[1].Lag != 0 || all[2].State != adminapi.StateVoter {
		t.Errorf("%+v", all)
	}
}

func TestSilentNodeIsAskedBriefly(t *testing.T) {
	deadlines := make([]time.Time, 2)
	note := func(ctx context.Context, m adminapi.Member) {
		if i := slices.Index([]event.NodeID{"n2", "n3"}, m.ID); i >= 0 {
			deadlines[i], _ = ctx.Deadline()
		}
	}
	f := newFixture(t, func(o *core.Options) {
		o.Silent = func(id event.NodeID) bool { return id == "n2" }
		o.Machine = func(ctx context.Context, m adminapi.Member) (adminapi.Machine, error) {
			note(ctx, m)
			return adminapi.Machine{}, nil
		}
	})
	f.pool.Nodes = []adminapi.Member{{ID: "n1"}, {ID: "n2", HTTPS: "x:2"}, {ID: "n3", HTTPS: "x:3"}}
	want[[]adminapi.Machine](f, 200, "GET", "/machines", "")
	if deadlines[0].IsZero() || !deadlines[0].Before(deadlines[1]) {
		t.Errorf("deadlines of the silent and of the running node: %v", deadlines)
	}
}

func TestRemoteStatus(t *testing.T) {
	f := newFixture(t)
	srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.TLS.VerifiedChains = append(r.TLS.VerifiedChains, r.TLS.PeerCertificates) // like a listener of the pool
		if r.URL.Path != adminapi.Prefix+"/node" && r.URL.Path != adminapi.Prefix+"/node/digest" {
			t.Errorf("asked for %s", r.URL)
		}
		r.Header.Set("Authorization", "Bearer "+token)
		f.api.ServeHTTP(w, r)
	}))
	defer srv.Close()
	asked := ""
	nodes := admin.NewNodes(func(node string) *tls.Config {
		asked = node
		return srv.Client().Transport.(*http.Transport).TLSClientConfig
	})
	n9 := adminapi.Member{ID: "n9", HTTPS: strings.TrimPrefix(srv.URL, "https://")}
	st, err := nodes.Status(t.Context(), n9, 0)
	if err != nil || st.Applied != 2 || asked != "n9" {
		t.Errorf("%+v, %v, asked %s", st, err, asked)
	}
	head := f.pool.State().Offset()
	d, err := nodes.Digest(t.Context(), n9, head)
	if err != nil || d.Offset != head || d.Chain != f.pool.State().Chain().String() || len(d.State) != 64 {
		t.Errorf("%+v, %v", d, err)
	}
	if d, err := nodes.Digest(t.Context(), n9, head-1); err == nil {
		t.Errorf("it has passed that offset: %+v", d)
	}
	srv.Close()
	if _, err := nodes.Status(t.Context(), n9, 0); err == nil {
		t.Error("a node that is gone has a status")
	}
}

func TestMembership(t *testing.T) {
	var relayedTo event.NodeID
	f := newFixture(t, func(o *core.Options) {
		o.Relay = func(w http.ResponseWriter, _ *http.Request, to adminapi.Member) {
			relayedTo = to.ID
			answer.WriteProblem(w, chat.Refuse(chat.CodeConflict, "the other node refuses"))
		}
	})
	wantRelayedToN2 := func(method, path string) {
		t.Helper()
		relayedTo = ""
		if w := f.do(method, path, ""); w.Code != http.StatusConflict || relayedTo != "n2" {
			t.Errorf("%s %s: status %d, passed on to %q", method, path, w.Code, relayedTo)
		}
	}
	f.pool.Nodes = append(f.pool.Nodes, adminapi.Member{ID: "n2", State: adminapi.StateVoter, HTTPS: "127.0.0.1:2"})
	var done []string
	f.pool.Change = func(action string, id event.NodeID) error {
		done = append(done, action+" "+string(id))
		return nil
	}
	want[map[string]any](f, 200, "POST", "/members", `{"id":"n3","addr":"127.0.0.1:3"}`)
	want[map[string]any](f, 200, "POST", "/members/n2/promote", "")
	if got := want[adminapi.MemberChanged](f, 200, "POST", "/members/n2/demote", ""); got.Voters != 1 {
		t.Errorf("%+v, want one voter that is left", got)
	}
	want[map[string]any](f, 200, "DELETE", "/members/n2", "")
	want[map[string]any](f, 200, "POST", "/leader", `{"to":"n2"}`)
	want[map[string]any](f, 200, "POST", "/leader", `{}`)
	if got := strings.Join(done, ", "); got != "add n3, promote n2, demote n2, remove n2, transfer n2, transfer " {
		t.Errorf("done: %s", got)
	}
	done = nil
	want[map[string]any](f, 200, "POST", "/members/n1/drain", "")
	want[map[string]any](f, 200, "DELETE", "/members/n1/drain", "")
	want[map[string]any](f, 200, "POST", "/members/n1/restart", "")
	want[map[string]any](f, 200, "POST", "/members/n1/shed", `{"clients":7}`)
	f.refused(400, chat.CodeInvalid, "POST", "/members/n1/shed", `{"clients":0}`)
	if got := strings.Join(done, ", "); got != "drain n1, resume n1, restart n1, begin restart n1, shed 7 n1" {
		t.Errorf("done: %s", got)
	}
	// Only the node itself can: others pass the request on.
	for _, path := range []string{"/members/n2/drain", "/members/n2/restart", "/members/n2/shed"} {
		wantRelayedToN2("POST", path)
	}
	f.refused(404, chat.CodeNotFound, "POST", "/members/n9/drain", "")
	f.refused(404, chat.CodeNotFound, "DELETE", "/members/n9", "")
	f.refused(404, chat.CodeNotFound, "POST", "/leader", `{"to":"n9"}`)
	f.refused(400, chat.CodeInvalid, "POST", "/members", `{"id":"n3"}`)
	f.refused(400, chat.CodeInvalid, "POST", "/members", `{"id":"n3","addr":"192.0.2.3"}`)
	f.pool.Nodes[1].State = adminapi.StateStandby
	f.refused(409, chat.CodeConflict, "POST", "/leader", `{"to":"n2"}`)

	// Only the leader can: other nodes pass the request on.
	f.pool.Change = func(string, event.NodeID) error { return admin.ErrNotLeader }
	f.pool.Nodes[0].State, f.pool.Nodes[1].State = adminapi.StateVoter, adminapi.StateLeader
	wantRelayedToN2("DELETE", "/members/n2")
	f.pool.Nodes[1].State = adminapi.StateDown
	f.refused(503, chat.CodeUnavailable, "DELETE", "/members/n2", "")
}

// A node of a full pool can be replaced by adding the new node first.
func TestNinthMemberCanBeAddedByAddress(t *testing.T) {
	f := newFixture(t)
	f.pool.Change = func(string, event.NodeID) error { return nil }
	f.pool.Nodes = []adminapi.Member{{ID: "n1", State: adminapi.StateLeader}, {ID: "n2"}, {ID: "n3"},
		{ID: "n4"}, {ID: "n5"},
		{ID: "n6"}, {ID: "n17"}}
	const add = "/members?what_if=true"
	want[adminapi.MemberChanged](f, 200, "POST", add, `{"id":"n18","addr":"127.0.0.1:18"}`)
	f.pool.Nodes = append(f.pool.Nodes, adminapi.Member{ID: "n18"})
	want[adminapi.MemberChanged](f, 200, "POST", add, `{"id":"n19","addr":"127.0.0.1:19"}`)
	want[adminapi.MemberChanged](f, 200, "POST", add, `{"id":"n18","addr":"127.0.0.1:19"}`) // a new address
}

func TestLists(t *testing.T) {
	f := newFixture(t)
	for _, path := range []string{"/feeds", "/projections"} {
		if w := f.do("GET", path, ""); w.Code != 200 || strings.TrimSpace(w.Body.String()) != "[]" {
			t.Errorf("%s: %d %s", path, w.Code, w.Body)
		}
	}
	f.pool.FeedList = []adminapi.FeedStatus{{Feed: "lyncxml", State: "running"}}
	f.pool.ProjectionList = []adminapi.ProjectionStatus{{Projection: "rooms"}}
	if got := want[[]adminapi.FeedStatus](f, 200, "GET", "/feeds", ""); got[0].Feed != "lyncxml" {
		t.Errorf("%+v", got)
	}
	if got := want[[]adminapi.ProjectionStatus](f, 200, "GET", "/projections", ""); got[0].Projection != "rooms" {
		t.Errorf("%+v", got)
	}
}

// A node cannot get the address of another one. For a node that is in the pool already, the answer says what has changed.
func TestAddressOfMember(t *testing.T) {
	f := newFixture(t)
	f.refused(409, chat.CodeConflict, "POST", "/members", `{"id":"n2","addr":"127.0.0.1:1"}`)
	same := want[adminapi.MemberChanged](f, 200, "POST", "/members", `{"id":"n1","addr":"127.0.0.1:1"}`)
	if !same.Unchanged {
		t.Errorf("the same address: %+v", same)
	}
	moved := want[adminapi.MemberChanged](f, 200, "POST", "/members", `{"id":"n1","addr":"127.0.0.1:2"}`)
	if moved.Unchanged || moved.Was != "127.0.0.1:1" || moved.Addr != "127.0.0.1:2" {
		t.Errorf("another address: %+v", moved)
	}
	added := want[adminapi.MemberChanged](f, 200, "POST", "/members", `{"id":"n2","addr":"127.0.0.1:2"}`)
	if added != (adminapi.MemberChanged{Action: "add", Node: "n2"}) {
		t.Errorf("a new node: %+v", added)
	}
}
