package node

import (
	"context"
)

// kept returns an error if the data directory was removed or exchanged since the node has opened it.
func (n *Node) kept() error {
	if h := n.held.Load(); h != nil {
		return h.Err()
	}
	return nil
}

// checkData notices a data directory that is gone, also while nothing is stored.
func (n *Node) checkData() {
	if err := n.kept(); err != nil {
		n.strand(err)
	}
}

func (n *Node) isStranded() bool { return n.stranded.Load() != nil }

func (n *Node) whyStranded() error {
	if why := n.stranded.Load(); why != nil {
		return *why
	}
	return nil
}

// strand takes a node out of the pool whose data directory is gone. For the others it is down, and its clients go to
// them. The process goes on and says why: only the operator knows which directory the node should start with.
func (n *Node) strand(why error) {
	if !n.stranded.CompareAndSwap(nil, &why) {
		return
	}
	n.logger.Error("this node takes no part in the pool any more", keyError, why)
	n.wg.Go(func() {
		ctx, cancel := context.WithTimeout(n.run, closeWithin)
		defer cancel()
		if err := n.raft.Shutdown(ctx); err != nil {
			n.logger.Debug("the Raft part of this node could not be stopped", keyError, err)
		}
		n.jobs.LeaderChanged()
		if err := n.Drain(ctx); err != nil {
			n.logger.Debug("not all sessions of this node's users could be ended", keyError, err)
		}
	})
}
