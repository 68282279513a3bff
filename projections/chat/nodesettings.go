package chat

import (
	"parley/log/event"
	"parley/projections/chat/internal/rules/pool"
)

// RecordSettings records the pool-wide settings with which Origin.Node runs. It changes nothing if they are recorded.
type RecordSettings = pool.RecordSettings

// NodeSettings returns a copy of the pool-wide settings that a node has recorded, by key; nil if it has recorded none.
func (s *State) NodeSettings(id event.NodeID) map[string]string { return s.state.NodeSettings(id) }
