package cli

import (
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func TestLastNodeBefore03(t *testing.T) {
	all := []adminapi.NodeStatus{
		{Node: "a", Version: "0.2.0"}, {Node: "b", Version: "0.2.0"}, {Node: "c", Version: "0.4.0"},
	}
	for want, order := range map[event.NodeID][]event.NodeID{"a": {"b", "a", "c"}, "b": {"a", "b"}, "": {"a", "c"}} {
		if got := lastNodeBefore03(all, order); got != want {
			t.Errorf("%v: %q, want %q", order, got, want)
		}
	}
	if got := lastNodeBefore03(all[2:], []event.NodeID{"c"}); got != "" {
		t.Errorf("without an old node: %q", got)
	}
}
