package cli

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"parley/app/internal/cli/shell"
	"parley/internal/admin/adminapi"
)

func TestStatusFailsUnlessNodesAreReady(t *testing.T) {
	ready := adminapi.NodeStatus{Node: "n1", Ready: true}
	full := adminapi.NodeStatus{Node: "n2", Failing: []string{"disk"}, Problems: []string{"clock: off", "disk: full"}}
	for _, c := range []struct {
		nodes []adminapi.NodeStatus
		all   bool
		want  string
	}{
		{[]adminapi.NodeStatus{ready, ready}, true, "<nil>"},
		{[]adminapi.NodeStatus{ready, full}, false, "<nil>"},
		{[]adminapi.NodeStatus{ready, full}, true, "n2 is not ready: disk: full"},
		{[]adminapi.NodeStatus{full, full}, false, "no node is ready; n2: disk: full"},
	} {
		err := readiness(c.nodes, c.all)
		if !strings.Contains(fmt.Sprint(err), c.want) || err != nil && !errors.Is(err, shell.ErrUnavailable) {
			t.Errorf("%+v, all %v: %v, want %s", c.nodes, c.all, err, c.want)
		}
	}
}

func TestAllReadyNeedsNodesThatThePoolReaches(t *testing.T) {
	seen := []adminapi.NodeStatus{{Node: "n1", State: adminapi.StateLeader}, {Node: "n2", State: adminapi.StateDown}}
	if err := reachability(seen, true); !errors.Is(err, shell.ErrUnavailable) {
		t.Errorf("with --all-ready: %v", err)
	}
	if err := errors.Join(reachability(seen, false), reachability(seen[:1], true)); err != nil {
		t.Error(err)
	}
}
