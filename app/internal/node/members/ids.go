package members

import "parley/log/event"

// IDs returns the members of the pool; none while this node does not know them.
func (p *Pool) IDs() (ids []event.NodeID) {
	for _, m := range p.raft.Status() {
		ids = append(ids, m.ID)
	}
	return ids
}
