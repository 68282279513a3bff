package cli

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestWarnings(t *testing.T) {
	got := warnings([]adminapi.NodeStatus{
		{Node: "n1", Problems: []string{"disk: full", "leader: none"}},
		{Node: "n2", Problems: []string{"leader: none"}},
		{Node: "n3", Problems: []string{"leader: n1 is silent"}}})
	want := []string{"n1: disk: full", "n1, n2: leader: none", "as a result, n3: leader: n1 is silent"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestTopStatesACauseOnce(t *testing.T) {
	problems := []string{"leader: none"}
	nodes := []adminapi.NodeStatus{{Node: "n1", Problems: problems}, {Node: "n2", Problems: problems}}
	if text, err := (frame{Nodes: nodes}).text(); err != nil || !strings.Contains(text, "! n1, n2: leader: none\n\n") {
		t.Error(text, err)
	}
}
