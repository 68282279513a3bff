package node

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
	"parley/log/event"
)

// A node that starts with another setting records that. Deletion pauses until the nodes agree, also while the node is
// down and the others have started again.
func TestDifferenceInASettingPausesDeletion(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTrio(t)
	restart := func(i int) {
		x.stop(i)
		x.nodes[i] = x.open(i)
		x.ready(i)
	}
	const differs = "backup.keep is 4 on n1, n2 but 0 on n3"
	reported := func() bool {
		health, guard := x.nodes[0].settingsProblem(), x.nodes[0].deletion.Check()
		return health != nil && guard != nil &&
			strings.Contains(health.Error(), differs) && strings.Contains(guard.Error(), differs)
	}
	x.cfg[2].Backup.Keep = 0
	restart(2)
	until(t, "the difference shows", reported)
	auditlog.All(t, x.nodes[2].log).Where(func(e event.Envelope) bool {
		changed, ok := e.Event.(*event.NodeSettingsChanged)
		return ok && e.Node == "n3" &&
			slices.Equal(changed.Changes, []event.SettingChange{{Key: "backup.keep", Old: "4", New: "0"}})
	}).Await(1)

	x.stop(2)
	restart(0)
	if x.nodes[0].deletion.Check() == nil {
		t.Error("deletion goes on after a start")
	}
	until(t, "the difference shows while n3 is down", reported)

	x.cfg[2].Backup.Keep = 4
	restart(2)
	until(t, "the pause ends", func() bool {
		return x.nodes[0].settingsProblem() == nil && x.nodes[0].deletion.Check() == nil
	})
}
