// Package duties has what a node does in its own name: it records its start, and while it leads it decides commands, forms a
// new pool, records lost nodes and raises the format.
package duties

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/node/views"
	"parley/internal/base/panics"
	"parley/internal/views/policycache"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/raftnode"
	"parley/raftnode/submit"
)

// Agent acts for one node. It is also the pool of the feeds and of retention.
type Agent struct {
	Crowded func() bool // whether many people sign in at this node, or do other work that waits for its turn

	Config    *config.Config
	Raft      *raftnode.Node
	Sequencer *submit.Sequencer
	Views     *views.Views
	Vault     *passwords.Vault
	Logger    *slog.Logger
	// Do submits a request, and waits until its outcome is visible on this node.
	Do func(context.Context, chat.Request) (chat.Outcome, error)

	Policies policycache.Cache // of this node, whether or not it leads

	deciding   atomic.Bool    // this node leads, and the pool is formed
	silent     []event.NodeID // at the last run of RecordLostNodes
	clockAsked time.Time      // when RecordClockLeaps last made the leader date an entry

	awaitsFormat atomic.Bool  // this node has caught up, and the pool is outdated
	olderVoter   event.NodeID // at the last run of YieldToOlderNodes

	recovering panics.PlainMutex // locked while a recovery is recorded
}

// Request returns a command in the name of this node.
func (a *Agent) Request(c chat.Command) chat.Request {
	return chat.Request{Origin: chat.Origin{By: event.NodePrincipal(a.Node())}.AsPool(), Command: c}
}

// Submit submits a command in the name of this node.
func (a *Agent) Submit(ctx context.Context, c chat.Command) (chat.Outcome, error) {
	return a.Do(ctx, a.Request(c))
}

// State returns the newest snapshot.
func (a *Agent) State() *chat.State { return a.Views.State() }

// IsLeader reports whether this node leads.
func (a *Agent) IsLeader() bool { return a.Raft.IsLeader() }

// Busy implements compliance.Busy.
func (a *Agent) Busy() bool { return a.Sequencer.Busy() || a.Crowded != nil && a.Crowded() }

// Node returns the node's name.
func (a *Agent) Node() event.NodeID { return event.NodeID(a.Config.Node) }
