package node

import (
	"context"
	"errors"
	"net/http"

	"parley/internal/front/answer"
	"parley/projections/chat"
)

// isFenced reports whether a recovery has left this node out, and its history differs from the pool's.
func (n *Node) isFenced() bool { return n.raft.Fenced() != "" }

// isOutOfPool reports whether the node takes no part in the pool until an operator acts.
func (n *Node) isOutOfPool() bool { return n.isStranded() || n.isFenced() }

// leftOutObjection objects while the node lacks a recovery: the pool may have placed holds since.
func (n *Node) leftOutObjection() error {
	if leftOut, _ := n.raft.LeftOut(); leftOut != nil {
		return errors.New("the pool was recovered, and this node does not have its history")
	}
	return nil
}

// unlessFenced refuses requests while the node is fenced: its data may allow what the pool has forbidden since.
func (n *Node) unlessFenced(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if n.isFenced() {
			answer.WriteProblem(w, chat.Refuse(chat.CodeUnavailable, "this server is out of service: use another one"))
			return
		}
		h.ServeHTTP(w, r)
	})
}

var errFenceLifted = errors.New("the pool was recovered again, so this node is no longer fenced; start it again")

// watchFence stops the clients and the jobs of a node that is fenced while it serves. The process goes on and says why.
// If a node is fenced before that, its start waits.
func (n *Node) watchFence(ctx context.Context) {
	select {
	case <-n.ready:
	case <-ctx.Done():
		return
	}
	if !n.awaitFence(ctx, true) {
		return
	}
	n.endJobs()
	n.current.Store(false)
	brief, cancel := context.WithTimeout(ctx, closeWithin)
	defer cancel()
	if err := n.Drain(brief); err != nil {
		n.logger.Debug("not all sessions of this node's users could be ended", keyError, err)
	}
	if !n.awaitFence(ctx, false) {
		return
	}
	if restarter := n.restart.Load(); restarter != nil {
		n.logger.Info("the pool was recovered again, so this node restarts")
		restarter.Begin()
		return
	}
	n.fail(errFenceLifted)
}

// awaitFence waits until the node is fenced, or is not. It returns false if ctx ends first.
func (n *Node) awaitFence(ctx context.Context, fenced bool) bool {
	for {
		leftOut, changed := n.raft.LeftOut()
		if leftOut.Differs() == fenced {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}
