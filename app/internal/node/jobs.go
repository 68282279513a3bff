package node

import (
	"slices"

	"parley/internal/base/jobs"
)

// jobTable returns the background jobs of a node that has started.
func (n *Node) jobTable() []jobs.Job {
	return slices.Concat[[]jobs.Job]()
}
