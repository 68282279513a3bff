package cli

import (
	"slices"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestWarnings(t *testing.T) {
	got := warnings([]adminapi.NodeStatus{{Node: "n1", Problems: []string{"disk: full", "leader: none"}}, {Node: "n2", Problems: []string{"leader: none"}},
		{Node: "n3", Problems: []string{"leader: n1 is silent"}}})
	want := []string{"n1: disk: full", "n1, n2: leader: none", "as a result, n3: leader: n1 is silent"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestDistinct(t *testing.T) {
	const none, full = "no leader: start the other nodes", "the data disk is full"
	got := distinct([]string{"started: the node is not ready yet: " + none, "leader: " + none, "disk: " + full, "vote: " + none})
	if want := []string{"started: the node is not ready yet: " + none, "disk: " + full}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
