package doctor

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestEachOtherTimelineIsNamedOnce(t *testing.T) {
	writers := []adminapi.OtherWriter{{To: "/backup", Timeline: 7}, {To: "/archive", Timeline: 3}}
	var out findings
	otherTimelines(Facts{Machines: []adminapi.Machine{
		{Node: "n1", OtherWriters: writers},
		{Node: "n2", OtherWriters: writers, Backup: &adminapi.ScheduledBackup{To: "/backup", LaterTimeline: 7}},
	}}, &out)
	if out.bads() != 2 || !strings.Contains(out[0].Text, "timeline 7 to /backup") ||
		!strings.Contains(out[1].Text, "timeline 3 is writing to /archive") {
		t.Error(out)
	}
}

func TestOneNodeDoesNotMakeATrial(t *testing.T) {
	nodes := []adminapi.NodeStatus{{Node: "n1", Applied: 9}, {Node: "n2", Applied: 9, Trial: true}}
	out := withTrial(nodes, findings{{Check: "backup"}})
	if out.bads() != 2 || out[1].Nodes != "n2" || !strings.Contains(out[1].Text, "TRIAL") {
		t.Errorf("the nodes disagree: %v", out)
	}
	nodes[0].Applied = 0
	if out = withTrial(nodes, findings{{Check: "backup"}}); len(out) != 1 || out[0].Text != TrialNotice {
		t.Errorf("a node of a trial copy is down: %v", out)
	}
}
