package server

import (
	"context"
	"log/slog"
	"sync"

	"parley/app/internal/config"
	"parley/app/internal/heap"
	"parley/app/internal/node"
	"parley/compliance"
	"parley/internal/base/jobs"
)

// runningNode is a node, as the command line uses it.
type runningNode interface {
	// Ready is closed after the node has a leader and its projections are current.
	Ready() <-chan struct{}
	// Waits returns why the node is not ready yet.
	Waits() string
	// Alive reports whether the node has made progress since the last call. It may hang if the node does.
	Alive() bool
	// Problems returns the health checks that fail or warn, each with its reason.
	Problems() []string
	// Done is closed after the node has ended, after Stop or an error.
	Done() <-chan struct{}
	// Err returns the error that ended the node, or nil after Stop. It is valid after Done is closed.
	Err() error
	// Addresses returns the addresses of the node. They are valid after Ready is closed.
	Addresses() node.Addresses
	// Leader returns the current leader, or nothing if none is known.
	Leader() string
	// Stop ends the sessions of the node's users, transfers the leadership and closes everything. It must be called once.
	Stop(ctx context.Context) error
	// OnRestart sets what the node calls when an administrator restarts it. Without it the node refuses that.
	OnRestart(node.Restarter)
	// StartJobs runs more background jobs until the node stops.
	StartJobs(...jobs.Job)
	// Drain only ends the sessions of the node's users. So several nodes of one process can all do this before
	// the first one stops.
	Drain(ctx context.Context) error
}

// openFunc starts a node. It returns before the node is ready.
type openFunc func(config.Config, *slog.Logger, ...compliance.Kind) (runningNode, error)

// smoothCollections is for the whole process, which may run several nodes.
var smoothCollections = sync.OnceFunc(func() { go heap.KeepCollectionsSmooth(context.Background()) })

// openNode starts a node in this process.
func openNode(c config.Config, logger *slog.Logger, adapters ...compliance.Kind) (runningNode, error) {
	heap.Tune()
	n, err := node.Open(c, logger, adapters...)
	if err != nil {
		return nil, err // not n: a nil *node.Node in the interface would not be nil
	}
	go func() {
		select {
		case <-n.Ready():
			smoothCollections()
		case <-n.Done():
		}
	}()
	return n, nil
}

// NodeLine is the ready line of a node, with the addresses on which it really listens.
type NodeLine struct {
	Node  string `json:"node"`
	SIP   string `json:"sip"`
	SIPS  string `json:"sips"`
	HTTPS string `json:"https"`
	Peer  string `json:"peer"`
	Ops   string `json:"ops"`
	Data  string `json:"data"`
}

// PoolLine is the last ready line.
type PoolLine struct {
	Ready   bool   `json:"ready"`
	PoolURI string `json:"pool_uri"`
	Leader  string `json:"leader"`
}
