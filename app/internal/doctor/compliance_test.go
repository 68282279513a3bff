package doctor

import (
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/past/walls"
)

func TestOlderNodeLeavesSubjectsUnchecked(t *testing.T) {
	for _, problems := range [][]adminapi.Finding{nil, {}} {
		var out findings
		complianceControls(Facts{Compliance: &adminapi.ComplianceOverview{SubjectProblems: problems}}, &out)
		if skipped := len(out) == 1 && out[0].Skipped; skipped != (problems == nil) {
			t.Errorf("%#v: %+v", problems, out)
		}
	}
	if found := walls.Findings([]walls.Wall{{Between: walls.WallSide{People: 1}}}); len(found) > 0 {
		t.Errorf("a barrier with an empty side is reported as sound: %+v", found)
	}
}
