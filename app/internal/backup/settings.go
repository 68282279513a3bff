package backup

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/projections/chat"
)

// Settings says what a restore has made of the old pool's pool-wide settings.
type Settings struct {
	pooldir.Carried
	From        string              // the node whose settings they are; empty: the backup has none
	Differences []config.Difference // between the old nodes
}

// carrySettings gives a new pool the settings that most of the old pool's running nodes had.
func carrySettings(p *pooldir.Pool, s *chat.State, trial bool, now time.Time) (out Settings, err error) {
	byNode := recordedSettings(s)
	if len(byNode) == 0 {
		return out, nil
	}
	sharedBy := map[string]int{}
	for _, settings := range byNode {
		sharedBy[settings.Digest()]++
	}
	out.From = slices.MaxFunc(slices.Sorted(maps.Keys(byNode)), func(a, b string) int {
		return cmp.Compare(sharedBy[byNode[a].Digest()], sharedBy[byNode[b].Digest()])
	})
	out.Differences = config.Differences(byNode)
	old := maps.Clone(byNode[out.From])
	if trial {
		delete(old, "public_url") // the copy's links would lead to production
	}
	out.Carried, err = p.TakeSettings(old, now)
	return out, err
}

// recordedSettings returns the settings of the running nodes, by name. The others may have left the pool long ago.
func recordedSettings(s *chat.State) map[string]config.Settings {
	byNode := map[string]config.Settings{}
	for n := range s.Nodes() {
		if settings := s.NodeSettings(n.ID); n.Alive && settings != nil {
			byNode[string(n.ID)] = settings
		}
	}
	return byNode
}
