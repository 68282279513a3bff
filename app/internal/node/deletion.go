package node

import (
	"errors"
	"fmt"

	"parley/app/internal/node/deletion"
)

// newDeletionGuard assembles the guard for automatic deletion. Its objections are first called when the node has
// started, so they may use every part.
func (n *Node) newDeletionGuard() *deletion.Guard {
	return &deletion.Guard{Current: n.current.Load, State: n.views.State, Objections: []func() error{
		n.unrecordedRecovery,
	}}
}

// unrecordedRecovery objects from a recovery until its event, which pauses deletion, is in the log.
func (n *Node) unrecordedRecovery() error {
	pending, err := n.raft.Recovery()
	if err != nil {
		return fmt.Errorf("this node cannot read whether the pool was recovered: %w", err)
	}
	if pending != nil {
		return errors.New("the pool is recording its recovery")
	}
	return nil
}
