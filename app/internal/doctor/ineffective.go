package doctor

import (
	"maps"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// adviseOfIneffectiveSettings names the settings that have no effect, and reports whether there are any. They do not
// change doctor's exit status, because the pool works with them.
func adviseOfIneffectiveSettings(machines []adminapi.Machine, out *findings) bool {
	nodesByWarning := map[string][]event.NodeID{}
	for _, machine := range machines {
		for _, warning := range machine.Ineffective {
			nodesByWarning[warning] = append(nodesByWarning[warning], machine.Node)
		}
	}
	for _, warning := range slices.Sorted(maps.Keys(nodesByWarning)) {
		out.hint("settings", "on %s, %s", event.And(nodesByWarning[warning]), warning)
	}
	return len(nodesByWarning) > 0
}
