// Package raftnode makes a process a member of the pool. It runs the library hashicorp/raft over TLS connections on
// which both nodes show their certificates. The event log is also Raft's log, so an entry is written and synced only
// once. The package replicates entries (Propose), forwards requests to the leader as opaque bytes (Stream), and changes
// the membership of the pool. If the disk of the node hangs, the package ends the node's process, so that another node
// can lead.
//
// The package knows nothing of rooms and commands. Events are decided before an entry is proposed. When an entry is
// committed, the package only moves the committed mark of the log. All other parts of the node read the events from the
// log.
//
// The code of raftConfig gives the reason for each setting that differs from the library's default.
package raftnode

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/clocks"
	"parley/raftnode/internal/store"
)

// Attribute keys.
const (
	keyError = "error"
	keyNode  = "member" // "node" is the node that writes the line, which Config.Logger adds
	keyPeer  = "peer"
	keyStep  = "step"
	keyTerm  = "term"
	keyWhy   = "why"
)

var (
	// ErrNotLeader says that this node, or the node that was asked, does not lead. The call had no effect.
	ErrNotLeader = errors.New("this node does not lead the pool")
	// ErrNoLeader says that no leader is known. The call had no effect.
	ErrNoLeader = errors.New("the pool has no leader")
	// ErrUnknownOutcome says that the call may take effect or not.
	ErrUnknownOutcome = errors.New("it is not known whether this took effect")
	// ErrVoid says that an entry was committed, but after other events than it was made for: none of its events took effect.
	ErrVoid = errors.New("other events came first, so this had no effect")
	// ErrBusy says that too many requests to the leader are waiting for an answer. The call had no effect.
	ErrBusy = errors.New("too many requests are waiting for the leader")
	// ErrOtherEvents says that a node cannot be added, because its disk has another history.
	ErrOtherEvents = errors.New("it has committed other events than the pool")
	// ErrNeeded says that a node cannot be removed, because the remaining nodes would have no majority.
	ErrNeeded = errors.New("the pool needs this node")
	// ErrShortLog says that the log lacks entries that this node had stored. It is of class event.ErrCorrupt.
	ErrShortLog = store.ErrShortLog
	// ErrOtherLog says that the log has other entries than this node had stored. It is of class event.ErrCorrupt.
	ErrOtherLog = store.ErrOtherLog
	// ErrDamagedDB says that raft.db is damaged. It is of class event.ErrCorrupt.
	ErrDamagedDB = store.ErrDamagedDB
)

// Server is a node in the membership.
type Server struct {
	ID      event.NodeID
	Addr    string // peer address, HOST:PORT, as the other nodes reach it
	Standby bool   // replicates, but has no vote
}

// Config configures a node.
type Config struct {
	ID  event.NodeID
	Dir string // for raft.db: term, vote, promise and snapshot pointer
	// Stable replaces raft.db in simulations. It must keep its data after a crash.
	Stable raft.StableStore
	// Storing is called by Raft's main loop before it stores entries. Simulations use it to delay the loop.
	Storing func()
	// Place identifies where the directory is, so that a copy of it is detected. Empty: the place of raft.db.
	Place     string
	Network   Network // TLS in servers; Open takes ownership and closes it, also after an error
	Advertise string  // this node's peer address, as the other nodes reach it
	// Fresh says that the pool cannot exist yet, so that a founder with an empty disk need not wait for calls of nodes that it does
	// not know.
	Fresh bool
	// Bootstrap is the membership of a new pool. It is used only at the very first start; a node that joins a pool
	// later has none. All nodes of a new pool must have the same list, in the same order.
	Bootstrap []Server
	// Exists says that the nodes of Bootstrap belong to a pool that has formed. This node never forms another one.
	Exists bool
	Log    *log.Log // stays open when the node shuts down; the caller closes it afterwards
	Logger *slog.Logger
	Timers Timers
	// StoreDeadline is how long one synced write may take before the node treats the disk as hung and ends; 10 s. The
	// library alone would let a leader with a hung disk lead for ever, because heartbeats need no disk.
	StoreDeadline time.Duration
	// Kept returns an error if the disk no longer has what was written to it, because the directory was removed or
	// exchanged. It is asked before a stored entry or vote counts. nil: it is not asked.
	Kept func() error
	// Now is the clock of this machine; nil: the usual one.
	Now func() event.Time

	// ReplaceAfter is how long a voter may be silent before the leader lends its vote to a standby; 0: never. It
	// should be longer than a restart takes, so that an upgrade does not move votes.
	ReplaceAfter time.Duration
	// Site is where this node stands. A vote is lent only within its site; nodes that name none are one site.
	Site string
	// Choice remembers whose votes are lent. nil: they do not come back.
	Choice Choice

	// The callbacks may be called before Open has returned: a pool of one node has a leader at once.

	// OnLead runs while this node leads; ctx ends with the leadership. If it returns earlier it is called again.
	// After several such returns the leadership is transferred: a leader that cannot decide is worse than an
	// election.
	OnLead func(ctx context.Context)
	// Avoid reports whether a node should lead only if no other voter can, because it is to be stopped. nil: none.
	Avoid func(event.NodeID) bool
	// OnChange is called when the leader or ReachesLeader may have changed, so that code that waits for a leader checks
	// again. It must not block.
	OnChange func()
	// Serve returns a handler for the requests of one stream from the named node. nil: this node serves no requests.
	Serve func(from event.NodeID) Handler
	// Fatal is called at most once, when the node cannot continue: a broken invariant, corruption, or a disk that
	// hangs or fails. It must end the process; the other nodes of the pool continue. If it returns, the node is
	// unusable and may panic.
	Fatal func(error)
}

// Handler handles the forwarded requests of one stream on the leader. It is called in the order in which the other
// node sent them and must not block. It must call reply exactly once for each request, on any goroutine. The caller
// learns the class of the error: ErrNotLeader and ErrBusy mean no effect, any other error means an unknown outcome.
// After an error other than ErrBusy, no later request of the handler may take effect unless the failed one did,
// because the caller sends the failed request again. ErrBusy must be replied before the handler returns, so that no
// later request is served before the caller knows of it.
type Handler func(payload []byte, reply func(answer []byte, err error))

// Node is a member of the pool, or waits to become one.
type Node struct {
	cfg      Config
	logger   *slog.Logger
	raft     *raft.Raft
	ready    atomic.Pointer[raft.Raft] // the same as raft; raft calls some of our methods before NewRaft has returned
	store    *store.LogStore
	stable   *store.StableStore
	fsm      *fsm
	streams  *streamLayer
	contacts *contacts
	trans    *transport
	forward  *forwarder
	inbound  *inbound
	vouch    *vouching
	places   *places
	clocks   *clocks.Clocks
	lateness *lateness
	refusal  atomic.Pointer[error] // why this node must not run
	metrics  *metrics
	door     door
	yielded  sync.Map      // event.NodeID to time.Time: when this node, which was to be avoided, gave it the leadership
	choosing chan struct{} // has an element during withChoice
	disk     store.DiskWatch

	links           linkHistory
	uncallable      atomic.Value // event.NodeID: the leader, if this node hears it and cannot call it
	leaderlessTicks atomic.Int64 // ticks of watchLinks in a row in which this node has reached no leader
	handedOver      sync.Map     // event.NodeID to damping; see handOversTo

	elections atomic.Uint64 // see Elections

	ctx       context.Context // ends when Shutdown begins
	cancel    context.CancelFunc
	raftDown  chan struct{}  // closed after raft was told to stop
	work      sync.WaitGroup // goroutines of this package
	proposals sync.WaitGroup // goroutines that wait for raft's futures
	closing   sync.RWMutex   // locked for writing while Shutdown sets closed
	closed    bool
	down      sync.Once
	downErr   error
	fatalOnce sync.Once
	failed    atomic.Bool // it ends because of a fault, and asks for no votes any more
}

// leading reports whether this node leads. It also works while the node is starting.
func (n *Node) leading() bool { r := n.ready.Load(); return r != nil && r.State() == raft.Leader }

// refuse ends the node because of its data directory: Open fails, or Fatal is called if Open has already returned.
func (n *Node) refuse(err error) {
	if n.refusal.CompareAndSwap(nil, &err) && n.ready.Load() != nil {
		go n.fatal(err)
	}
}

// reachDir returns the directory of the file reach, which is next to raft.db. A simulation has no such file.
func (n *Node) reachDir() string {
	if n.cfg.Stable != nil {
		return ""
	}
	return n.cfg.Dir
}

// checkPromises refuses a log that breaks a promise of this node, and moves the committed mark to what is known to be
// committed.
func (n *Node) checkPromises(snapshots *store.SnapshotStore) error {
	if err := n.store.CheckPromises(n.reachDir()); err != nil {
		return err
	}
	meta, ok, err := snapshots.Pointer()
	if err != nil || !ok {
		return err
	}
	index := event.Index(meta.Index)
	if last := n.cfg.Log.LastIndex(); last < index {
		return store.BrokenPromise(ErrShortLog, "the log ends at entry %d, but this node had stored the snapshot at entry %d", last, index)
	}
	if index > n.cfg.Log.Head().Index { // the mark is durable only after the next append
		if _, err := n.cfg.Log.Commit(index); err != nil {
			return fmt.Errorf("commit up to the last snapshot at entry %d: %w", index, err)
		}
	}
	return nil
}

// keepHouse renews the promise, and ends the node if a write of another user of the log has failed.
func (n *Node) keepHouse() {
	tick := time.NewTicker(promiseEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			if err := n.store.RenewPromise(); err != nil {
				n.fatal(err)
				return
			}
		case <-n.cfg.Log.Failed():
			n.fatal(fmt.Errorf("the log accepts no more writes, because one has failed: %w", n.cfg.Log.Err()))
			return
		case <-n.ctx.Done():
			return
		}
	}
}

// promiseEvery is how often the promise is renewed at most. It does not cover entries that were stored since.
const promiseEvery = time.Second

// fatal ends the node. Before Open has returned it does nothing that users notice, because Open returns the error.
func (n *Node) fatal(err error) {
	if n.ready.Load() == nil {
		n.logger.Debug("this node cannot start", keyError, err)
		return
	}
	n.failed.Store(true)
	n.fatalOnce.Do(func() {
		n.logger.Error("this node has failed", keyError, err)
		n.cfg.Fatal(fmt.Errorf("node %s: %w", n.cfg.ID, err))
	})
}

// ID returns the node's name.
func (n *Node) ID() event.NodeID { return n.cfg.ID }

// Leader returns the leader as far as this node knows. ok is false if it knows none.
func (n *Node) Leader() (id event.NodeID, addr string, ok bool) {
	a, i := n.raft.LeaderWithID()
	if s := n.member(event.NodeID(i)); s != nil { // prefer the membership: the leader itself reports its configured address
		a = s.Address
	}
	return event.NodeID(i), string(a), i != ""
}

// IsLeader reports whether this node believes that it leads. Another node may already have been elected.
func (n *Node) IsLeader() bool { return n.raft.State() == raft.Leader }

// Term returns the current term.
func (n *Node) Term() uint64 { return n.raft.CurrentTerm() }

// Now returns the time for the log: that of most clocks of the pool, or else that of the earliest one.
func (n *Node) Now() event.Time { return n.clocks.Now() }

// ClockProblem says how the clock of this node differs from the others, or nothing.
func (n *Node) ClockProblem() string { return n.clocks.Problem() }
