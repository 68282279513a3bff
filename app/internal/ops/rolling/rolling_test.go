package rolling

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// The leader comes last, and a pool that cannot do without one of its nodes is refused.
func TestOrder(t *testing.T) {
	for _, c := range []struct {
		states []string // of n1, n2 ...; "" is one that is not ready
		named  []string
		want   string
	}{
		{[]string{"leader", "voter", "standby", "voter"}, nil, "[n2 n3 n4 n1] <nil>"},
		{[]string{"leader", "voter", "voter"}, []string{"n1", "n3"}, "[n3 n1] <nil>"},
		{[]string{"leader", "voter", "voter"}, []string{"n1", "n4"}, "[] the pool has no node n4"},
		{[]string{"leader", "voter", ""}, []string{"n1"}, "[] n3 is not ready: vote: it catches up; see `parley pool status`"},
		{[]string{"leader", "voter", "down"}, nil, "[] n3 is not ready: see `parley pool status`"},
		{[]string{"leader", "voter", "standby"}, nil, "[] with fewer than three voters the pool stops while one of them is down: restart each node on its host, for example with `systemctl restart parley`"},
	} {
		var all []adminapi.NodeStatus
		for i, s := range c.states {
			n := adminapi.NodeStatus{Node: event.NodeID(fmt.Sprint("n", i+1)), State: s, Ready: s != "" && s != adminapi.StateDown}
			if s == "" {
				n.State, n.Problems = adminapi.StateVoter, []string{"vote: it catches up"}
				n.Failing = []string{"vote"}
			}
			all = append(all, n)
		}
		order, err := Order(all, c.named)
		if got := fmt.Sprint(order, " ", err); got != c.want {
			t.Errorf("%v %v: %s, want %s", c.states, c.named, got, c.want)
		}
	}
}

func TestShares(t *testing.T) {
	for _, c := range []struct {
		clients []int // of n1, n2 ...; -1 is one that is not ready, -2 an idle one
		want    string
	}{
		{nil, "map[]"},
		{[]int{0, 0, 0}, "map[]"},
		{[]int{150, 150, 0}, "map[n1:50 n2:50]"},
		{[]int{105, 100, 95}, "map[]"},
		{[]int{300, -1, 0}, "map[n1:150]"},
		{[]int{150, 150, -2, -2}, "map[]"},
		{[]int{4, 0, 0}, "map[n1:2]"},
	} {
		var all []adminapi.NodeStatus
		for i, n := range c.clients {
			all = append(all, adminapi.NodeStatus{Node: event.NodeID(fmt.Sprint("n", i+1)), State: adminapi.StateVoter, Ready: n != -1, Idle: n == -2, Clients: max(n, 0)})
		}
		if got := fmt.Sprint(Shares(all)); got != c.want {
			t.Errorf("%v: %s, want %s", c.clients, got, c.want)
		}
	}
}

// A node whose /readyz fails stops a restart, unless the restart is the repair. The reason is never a mere warning.
func TestOrderOfUnreadyNodes(t *testing.T) {
	const fullDisk = "disk: the data disk is full"
	stopped := adminapi.NodeStatus{Failing: []string{"projection-history"}, Problems: []string{"projection-history: x"}}
	for _, c := range []struct {
		third adminapi.NodeStatus
		named []string
		want  string
	}{
		{adminapi.NodeStatus{Failing: []string{"disk"}, Problems: []string{"clock: off", fullDisk}}, []string{"n3"},
			"n3 is not ready: " + fullDisk},
		{stopped, []string{"n3"}, "[n3] <nil>"},
		{stopped, []string{"n2"}, "n3 is not ready"},
		{stopped, nil, "n3 is not ready"},
	} {
		c.third.Node, c.third.State = "n3", adminapi.StateVoter
		order, err := Order([]adminapi.NodeStatus{
			{Node: "n1", State: adminapi.StateLeader, Ready: true},
			{Node: "n2", State: adminapi.StateVoter, Ready: true},
			c.third,
		}, c.named)
		if got := fmt.Sprint(order, " ", err); !strings.Contains(got, c.want) {
			t.Errorf("%+v, %v: %s, want %s", c.third, c.named, got, c.want)
		}
	}
}

// A node at its limit of connections is not ready, and is the one that must send clients away.
func TestSharesOfFullNode(t *testing.T) {
	got := Shares([]adminapi.NodeStatus{
		{Node: "n1", Clients: 100, Failing: []string{"connections"}},
		{Node: "n2", Ready: true},
	})
	if got["n1"] != 50 {
		t.Errorf("got %v", got)
	}
}

func TestNodeWithoutSIPGetsNoShare(t *testing.T) {
	got := Shares([]adminapi.NodeStatus{
		{Node: "n1", Ready: true, Clients: 100},
		{Node: "n2", Ready: true, NoSIP: true},
	})
	if len(got) > 0 {
		t.Errorf("got %v", got)
	}
}
