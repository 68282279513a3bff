package state

import (
	"maps"
	"slices"

	"parley/log/event"
)

// nodeSettings are the pool-wide settings with which a node last ran.
type nodeSettings struct {
	node   event.NodeID   `wire:"1"`
	values []settingValue `wire:"2"` // ascending by key
}

type settingValue struct {
	key   string `wire:"1"`
	value string `wire:"2"`
}

func (n *nodeSettings) key() event.NodeID { return n.node }

// NodeSettings returns a copy of the pool-wide settings that a node has recorded, by key; nil if it has recorded none.
func (s *State) NodeSettings(id event.NodeID) map[string]string {
	row := s.nodeSettings.Get(id)
	if row == nil {
		return nil
	}
	out := make(map[string]string, len(row.values))
	for _, v := range row.values {
		out[v.key] = v.value
	}
	return out
}

func (s *State) nodeSettingsChanged(e *event.Envelope, v *event.NodeSettingsChanged, save Saver) error {
	if s.NodeTable.Get(e.Node) == nil {
		return contradiction("node %q records its settings, but has never started", e.Node)
	}
	values := map[string]string{}
	maps.Copy(values, s.NodeSettings(e.Node))
	for _, c := range v.Changes {
		values[c.Key] = c.New
	}
	row := &nodeSettings{node: e.Node}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if values[key] != "" {
			row.values = append(row.values, settingValue{key, values[key]})
		}
	}
	s.nodeSettings.Put(save, row)
	return nil
}
