package chat

import "parley/projections/chat/internal/rules/pool"

// MarkIndex makes every node compute the root of the verifiable index. Outcome.Offset is that of the marker.
type MarkIndex = pool.MarkIndex

// CommitIndex records the root of the verifiable index that Origin.Node has computed at a marker.
type CommitIndex = pool.CommitIndex
