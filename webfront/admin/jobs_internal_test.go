package admin

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func TestJobListShowsEveryFailureAndEachJobOnce(t *testing.T) {
	machine := func(node event.NodeID, mail, retention string) adminapi.Machine {
		return adminapi.Machine{Node: node, Jobs: []adminapi.JobStatus{
			{Job: "erasure", Node: node, State: "running"},
			{Job: "mail", Node: node, State: mail},
			{Job: "retention", Node: node, State: retention},
		}}
	}
	machines := []adminapi.Machine{
		machine("n1", "waiting", "not-leader"), machine("n2", "failing", "waiting"),
		machine("n3", "failing", "not-leader"), {Node: "n4", Error: "connection refused"},
	}
	var got []string
	for _, row := range jobRows(machines, false) {
		got = append(got, fmt.Sprintf("%s %s %s", row.Job, row.Node, row.State))
	}
	want := []string{" n4 unknown", "mail n2 failing", "mail n3 failing", "erasure n1 running", "retention n2 waiting"}
	if all := jobRows(machines, true); !slices.Equal(got, want) || len(all) != 10 {
		t.Errorf("the list is %q, and has %d rows for all nodes", got, len(all))
	}
}
