package node

import (
	"context"
	"errors"
	"io"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

var errWrongState = errors.New("the room state that this node has copied from another node is wrong; it serves no " +
	"clients until it has rebuilt its projections, which it does by itself")

// wrongStateProblem fails from the moment when the node finds its room state wrong until it may serve clients again.
func (n *Node) wrongStateProblem() error {
	if n.views.HasWrongCopies() || n.suspended.Load() {
		return errWrongState
	}
	return nil
}

// finishCopies checks and replaces the copied projections. While they are known to be wrong, the node serves nobody.
func (n *Node) finishCopies(ctx context.Context) error {
	n.views.FinishCopies(ctx, n.suspendService)
	if !n.suspended.Load() {
		return nil
	}
	// A new incarnation ends the sessions that could not be ended, or that the wrong state lacked.
	if err := n.agent.Start(ctx); err != nil {
		return err
	}
	n.serving.LockLong()
	defer n.serving.Unlock()
	defer n.suspended.Store(false)
	n.current.Store(true)
	n.logger.Info("this node has rebuilt its projections, and uses them again")
	if n.members.Drained.Load() {
		return nil
	}
	return n.openFronts()
}

// suspendService takes the node back to where it is during its start: no clients, and of the admin API only the
// routes about the node.
func (n *Node) suspendService() {
	n.serving.LockLong()
	defer n.serving.Unlock()
	n.suspended.Store(true)
	n.current.Store(false)
	n.members.Tell(n.Addresses(), false)
	ctx, cancel := context.WithTimeout(n.run, closeWithin)
	defer cancel()
	if err := n.closeService(ctx); err != nil {
		n.logger.Debug("not all sessions of this node's users could be ended", keyError, err)
	}
}

// proveDeliveries writes a proof for WORM storage. It cannot be corrected there, so it waits until copies are checked.
func (n *Node) proveDeliveries(ctx context.Context, w io.Writer, feed string, first, last event.Offset,
	before *chat.State,
) error {
	if err := n.views.AwaitChecked(ctx, time.Minute); err != nil {
		return err
	}
	return n.prover.Zip(ctx, w, feed, first, last, before)
}
