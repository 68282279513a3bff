// Package node assembles a node from its parts: the stores, Raft, the rules (package chat), the readers of the log
// and the front ends. It opens them (open.go), starts them (start.go) and stops them, and has no features of its own:
// those are in the rooms, and in the packages below this one.
//
// A client's command takes this path: a front end (package sipfront or browser) passes it to the router, which sends it
// to the leader. The sequencer there decides the command according to the rules, and package raftnode stores the
// resulting events in the logs of all nodes. On each node, readers follow the log and update the room state, the
// history and the search index. From the same events the front ends learn what to tell their clients.
//
// A crash needs no special recovery: the committed mark of the log and the checkpoint of each reader say where to
// continue.
package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/ediscovery"
	"parley/app/internal/lostchanges"
	"parley/app/internal/node/acme"
	"parley/app/internal/node/archives"
	"parley/app/internal/node/compare"
	"parley/app/internal/node/delegation"
	"parley/app/internal/node/deletion"
	"parley/app/internal/node/directories"
	"parley/app/internal/node/drift"
	"parley/app/internal/node/duties"
	"parley/app/internal/node/health"
	"parley/app/internal/node/members"
	"parley/app/internal/node/probes"
	"parley/app/internal/node/tracing"
	"parley/app/internal/node/views"
	"parley/app/internal/pki"
	"parley/compliance"
	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/front/access/lockout"
	"parley/internal/front/access/signins"
	"parley/internal/front/admission"
	"parley/internal/front/filereader"
	"parley/internal/front/httpd/proxies"
	"parley/internal/storage/destination"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat/passwords"
	"parley/raftnode"
	"parley/raftnode/submit"
	"parley/sipfront/kerberos"
	"parley/webfront/admin"
	"parley/webfront/files"
	"parley/webfront/ops"
	"parley/webfront/provider"
)

const keyError = "error"

// Node is one running node.
type Node struct {
	cfg      config.Config
	id       event.NodeID
	logger   *slog.Logger
	registry health.Registry
	adapters []compliance.Kind // besides the built-in ones
	timing   timing

	ineffectiveSettings []string // computed once, because cfg.Ineffective may read files

	admission *admission.Queue
	newest    atomic.Pointer[submitted] // the last request that was submitted

	growth health.Growth // of the data disk

	jobs   jobs.Runner
	panics *panics.Recorder

	parts
	ports
	service

	run     context.Context // ends when the node stops; it carries panics
	cancel  context.CancelFunc
	wg      sync.WaitGroup
	raftUp  chan struct{} // closed after openRaft; raft may call this node before
	current atomic.Bool   // the room state has everything that was committed in the pool when the node started
	ready   chan struct{}
	done    chan struct{}
	stop    sync.Once
	err     atomic.Pointer[error]
	restart atomic.Pointer[Restarter]

	unfenced context.Context // ends with run, or when the node is fenced after it has begun to serve
	endJobs  context.CancelFunc

	held     atomic.Pointer[datadir.Held] // nil until the stores are open
	stranded atomic.Pointer[error]        // why the node takes no part in the pool any more; nil: it does

	leaderMu     panics.Mutex // locked while the leader is read and stored
	noLeaderFrom atomic.Int64 // unix nanoseconds since when this node reaches no leader; 0: it reaches one
}

// parts are set by Open, in this order, and never again.
type parts struct {
	identity *pki.Identity
	claimed  datadir.Identity // of the data directory
	proxies  *proxies.Trust
	nodes    *admin.Nodes     // calls the other nodes
	vault    *passwords.Vault // nil without a signing key
	guard    passwords.Guard
	attempts lockout.Ledger
	tracer   *tracing.Tracer // nil without a collector
	log      *log.Log
	views    *views.Views
	seq      *submit.Sequencer
	raft     *raftnode.Node
	members  *members.Pool
	prober   probes.Prober
	agent    *duties.Agent
	board    *delegation.Board
	router   *submit.Router
	drift    *drift.Watcher
	files    *files.Service
	signIns  *signins.Recorder
	archives *archives.Archives
	prover   *ediscovery.Prover
	comparer *compare.Comparer
	backups  *backup.Schedule // nil: none is configured

	fileReader    *filereader.Reader
	deletion      *deletion.Guard
	lastLost      atomic.Pointer[lostchanges.Lost] // the newest comparison after a restore
	backupHistory *backup.History
	destinations  *destination.Guard
	scannerCheck  *files.ScannerCheck // nil without files.clamd
	provider      *provider.Provider  // nil: none is configured
	lockouts      lockouts
	acme          *acme.Keeper // nil without tls.acme
	sipKeytab     atomic.Pointer[kerberos.Acceptor]
	webKeytab     atomic.Pointer[kerberos.Acceptor]
	health        *ops.Monitor
	pulse         health.Pulse

	directories *directories.Runner
}

// fail ends the node after an error; the other nodes of the pool continue. If the data directory is gone, see strand.
func (n *Node) fail(err error) {
	if gone := n.kept(); gone != nil { // that is the reason
		n.strand(gone)
		return
	}
	if n.err.CompareAndSwap(nil, &err) {
		n.logger.Error("this node ends because of an error", keyError, err)
		n.stop.Do(func() { close(n.done) })
	}
}

// Ready returns a channel that is closed when the node has a leader and its projections are current.
func (n *Node) Ready() <-chan struct{} { return n.ready }

// Done returns a channel that is closed when the node has ended.
func (n *Node) Done() <-chan struct{} { return n.done }

// Err returns the error that ended the node.
func (n *Node) Err() error {
	if err := n.err.Load(); err != nil {
		return *err
	}
	return nil
}

// Stop ends the sessions of the node's users, transfers the leadership and closes everything.
func (n *Node) Stop(ctx context.Context) error {
	errs := []error{n.Drain(ctx)}
	if n.raft != nil && n.raft.IsLeader() {
		hand, cancel := context.WithTimeout(ctx, handOverWithin)
		if err := n.raft.Transfer(hand, ""); err != nil {
			n.logger.Info("no other node took the leadership before this node stopped", keyError, err)
		}
		cancel()
	}
	return errors.Join(append(errs, n.shutDown(ctx))...)
}

// shutDown closes a drained node, and reports through Done that it has ended.
func (n *Node) shutDown(ctx context.Context) error {
	err := n.close(ctx)
	n.stop.Do(func() { close(n.done) })
	return err
}

// handOverWithin limits the transfer of the leadership: if all nodes stop at the same time, no other node can take it.
const handOverWithin = 2 * time.Second

// close closes all open parts, and readers before the stores that they read. After a failed open some parts are missing.
func (n *Node) close(ctx context.Context) error {
	defer n.tracer.Close(ctx)
	n.cancel()
	var errs []error
	for _, s := range n.web {
		errs = append(errs, s.Close())
	}
	if n.router != nil {
		n.router.Close()
	}
	if n.raft != nil {
		errs = append(errs, n.raft.Shutdown(ctx))
	}
	if ended, err := n.awaitWork(ctx); !ended {
		// The stores stay open for what hangs, and the process ends. That loses nothing: everything acknowledged is on
		// disk.
		return errors.Join(append(errs, err)...)
	}
	if n.views != nil {
		errs = append(errs, n.views.Close())
	}
	if n.log != nil {
		errs = append(errs, n.log.Close())
	}
	return errors.Join(errs...)
}

// awaitWork waits for the background work of a node that stops. It is no error if only jobs hang that use something
// outside, such as a share that does not answer.
func (n *Node) awaitWork(ctx context.Context) (ended bool, err error) {
	onlyJobsLeft, nothingLeft := make(chan struct{}), make(chan struct{})
	go func() {
		n.wg.Wait()
		close(onlyJobsLeft)
		n.jobs.Wait()
		n.prober.Wait()
		close(nothingLeft)
	}()
	select {
	case <-nothingLeft:
		return true, nil
	case <-ctx.Done():
	}
	select {
	case <-onlyJobsLeft:
		if names, allOutside := n.jobs.Unfinished(); allOutside {
			n.logger.Warn("the node stops without waiting for jobs whose destination does not answer", "jobs", names)
			return false, nil
		}
	default:
	}
	return false, fmt.Errorf("some work of the node did not end in time: %w", ctx.Err())
}
