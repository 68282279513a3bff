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
