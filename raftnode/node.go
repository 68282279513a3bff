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
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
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
	ErrShortLog = fmt.Errorf("the log lacks entries that this node had stored: %w", event.ErrCorrupt)
	// ErrOtherLog says that the log has other entries than this node had stored. It is of class event.ErrCorrupt.
	ErrOtherLog = fmt.Errorf("the log has other entries than this node had stored: %w", event.ErrCorrupt)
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
	// OnChange is called when the leader may have changed, so that code that waits for a leader checks again. It must
	// not block.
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
	store    *logStore
	stable   *stableStore
	fsm      *fsm
	streams  *streamLayer
	contacts *contacts
	trans    *transport
	forward  *forwarder
	inbound  *inbound
	vouch    *vouching
	places   *places
	clocks   *clocks
	lateness *lateness
	refusal  atomic.Pointer[error] // why this node must not run
	metrics  *metrics
	door     door
	yielded  sync.Map      // event.NodeID to time.Time: when this node, which was to be avoided, gave it the leadership
	choosing chan struct{} // has an element during withChoice
	disk     inUse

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

// Open starts the node. A first start with Bootstrap creates the pool's membership. A node with neither state nor
// Bootstrap waits until the leader of a pool adds it.
//
// Errors of class event.ErrCorrupt say that the stored data of this node is damaged. If the node is started with an
// empty directory, it catches up and gets its vote back.
func Open(cfg Config) (*Node, error) {
	cfg.Timers = cfg.Timers.withDefaults()
	if cfg.StoreDeadline == 0 {
		cfg.StoreDeadline = 10 * time.Second
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Choice == nil {
		cfg.Choice = noChoice{}
	}
	if cfg.ID == "" || cfg.Log == nil || cfg.Network == nil || cfg.Fatal == nil || cfg.Advertise == "" {
		return nil, errors.New("raftnode: ID, Log, Network, Advertise and Fatal are required")
	}
	n := &Node{cfg: cfg, logger: cfg.Logger, raftDown: make(chan struct{}), choosing: make(chan struct{}, 1)}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	if err := n.open(); err != nil {
		n.cancel()
		return nil, errors.Join(fmt.Errorf("open node %s: %w", cfg.ID, err), n.closeParts())
	}
	return n, nil
}

func (n *Node) open() error {
	n.streams = newStreamLayer(n)
	n.places, n.clocks = newPlaces(n), newClocks(n.cfg.Now)
	n.lateness = &lateness{beat: n.cfg.Timers.beat(), longest: n.cfg.Timers.longestGrace()}
	n.disk.lateness = n.lateness
	inner := n.cfg.Stable
	if inner == nil {
		b, err := openBolt(filepath.Join(n.cfg.Dir, "raft.db"))
		if err != nil {
			return err
		}
		inner = b
	}
	n.stable = newStableStore(inner, n.cfg.StoreDeadline, n.fatal)
	n.stable.disk, n.stable.kept = &n.disk, n.cfg.Kept
	n.stable.running = func() bool { return n.ready.Load() != nil }
	n.store = &logStore{log: n.cfg.Log, stable: n.stable, deadline: n.cfg.StoreDeadline, fatal: n.fatal, storing: n.cfg.Storing, disk: &n.disk}
	snapshots := &snapshotStore{stable: n.stable, log: n.cfg.Log}
	n.contacts = newContacts()
	n.fsm = &fsm{log: n.cfg.Log, fatal: n.fatal, deadline: n.cfg.StoreDeadline, disk: &n.disk, committed: n.contacts.committed,
		changed: make(chan struct{}, 1)}
	n.fsm.added = func(at event.Index, ids []event.NodeID) { n.vouch.added(at, ids) }
	if err := n.openStanding(snapshots); err != nil {
		return err
	}
	n.metrics = newMetrics(n)
	n.forward = newForwarder(n)
	n.inbound = newInbound(n)
	logger := newHCLog(n.logger, "raft")
	n.trans = newTransport(n, logger)
	n.streams.start()
	n.work.Go(n.vouch.run)
	n.work.Go(func() { n.vouch.pauses.watch(n.ctx) })
	if n.cfg.Log.LastIndex() > 0 {
		if err := n.vouch.meet(); err != nil {
			return err
		}
	}
	if err := n.recoverPool(); err != nil {
		return err
	}

	cache, err := newLogCache(n.store)
	if err != nil {
		return err
	}
	notify := make(chan bool, 16)
	r, err := func() (r *raft.Raft, err error) {
		defer func() { // raft panics when it cannot read an entry: return the message as an error
			if p := recover(); p != nil {
				err = fmt.Errorf("%v: %w", p, event.ErrCorrupt)
			}
		}()
		return raft.NewRaft(n.raftConfig(logger, notify), n.fsm, cache, n.stable, snapshots, n.trans)
	}()
	if err != nil {
		return fmt.Errorf("start raft: %w", err)
	}
	n.raft = r
	n.ready.Store(r)
	if err := n.refusal.Load(); err != nil {
		n.fatal(*err)
	}
	observed := make(chan raft.Observation, 16)
	r.RegisterObserver(raft.NewObserver(observed, false, func(o *raft.Observation) bool {
		_, ok := o.Data.(raft.LeaderObservation)
		return ok
	}))
	n.work.Go(func() { n.watchLeadership(notify, observed) })
	n.work.Go(func() { n.lateness.watch(n.ctx) })
	n.work.Go(n.detectFailures)
	n.work.Go(n.keepHouse)
	n.work.Go(n.readmitting)
	n.work.Go(n.relocating)
	n.work.Go(n.watchLoop)
	n.work.Go(n.autopilot)
	return nil
}

func (n *Node) raftConfig(logger *hcLogger, notify chan bool) *raft.Config {
	t := n.cfg.Timers
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(n.cfg.ID)
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = t.backstop(), t.backstop(), t.backstop()
	c.CommitTimeout = t.Commit
	c.MaxAppendEntries = 64           // in one call, with at most callBytes; entries are packed, so more are not needed for throughput
	c.BatchApplyCh = true             // fewer switches between goroutines
	c.TrailingLogs = ^uint64(0)       // the log is kept for ever; the store ignores prefix deletion too
	c.NoSnapshotRestoreOnStart = true // a snapshot contains nothing to restore
	c.RestoreCommittedLogs = false    // it blocks NewRaft for ever after 128 batches; the log has its own mark
	c.SnapshotThreshold, c.SnapshotInterval = t.SnapshotEntries, t.SnapshotInterval
	c.ShutdownOnRemove = false // a removed node runs on without a vote until the operator stops it
	c.NoLegacyTelemetry = true
	c.NotifyCh = notify
	c.Logger = logger
	return c
}

// bootstrap writes the first entry of a new pool. It replaces raft.BootstrapCluster, which refuses a second attempt
// after a crash between its two writes. All founders write the same term and entry. A node that has voted or knows a
// later term is not changed.
func (n *Node) bootstrap() error {
	if len(n.vouch.row.Formation) == 0 || n.cfg.Log.LastIndex() > 0 {
		return nil
	}
	term, err := n.stable.GetUint64([]byte(raftTermKey))
	if err != nil && !isNotFound(err) {
		return fmt.Errorf("read the term from raft.db: %w", err)
	}
	voted, err := n.stable.Get([]byte(raftVoteKey))
	if err != nil && !isNotFound(err) {
		return fmt.Errorf("read the vote from raft.db: %w", err)
	}
	if term > 1 || len(voted) > 0 {
		return nil
	}
	if err := n.stable.SetUint64([]byte(raftTermKey), 1); err != nil {
		return fmt.Errorf("write the first term: %w", err)
	}
	first := &raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(n.founders())}
	if err := n.store.StoreLogs([]*raft.Log{first}); err != nil {
		return fmt.Errorf("write the first entry: %w", err)
	}
	return nil
}

// Keys that hashicorp/raft uses in the stable store.
const (
	raftTermKey     = "CurrentTerm"
	raftVoteTermKey = "LastVoteTerm"
	raftVoteKey     = "LastVoteCand"
)

func checkBootstrap(servers []Server) error {
	ids, addrs, voters := map[event.NodeID]bool{}, map[string]bool{}, 0
	for _, s := range servers {
		if s.ID == "" || s.Addr == "" || ids[s.ID] || addrs[s.Addr] {
			return fmt.Errorf("bootstrap: node %q at %q: its name or address is empty or used twice", s.ID, s.Addr)
		}
		ids[s.ID], addrs[s.Addr] = true, true
		if !s.Standby {
			voters++
		}
	}
	if voters == 0 {
		return errors.New("bootstrap: a pool needs at least one voter")
	}
	return nil
}

// openStanding checks the log and finds out whether this node may vote. If the log has lost its end, the other nodes
// send the missing entries, if there are other nodes.
func (n *Node) openStanding(snapshots *snapshotStore) error {
	if len(n.cfg.Bootstrap) > 0 {
		if err := checkBootstrap(n.cfg.Bootstrap); err != nil {
			return err
		}
	}
	kept := n.checkPromises(snapshots)
	if kept != nil && !errors.Is(kept, ErrShortLog) {
		return kept
	}
	n.vouch = newVouching(n)
	place := n.cfg.Place
	if place == "" && n.cfg.Stable == nil {
		place = placeOf(filepath.Join(n.cfg.Dir, "raft.db"))
	}
	if err := n.vouch.load(place, kept); err != nil {
		return err
	}
	if kept != nil {
		if err := n.store.promiseLess(); err != nil {
			return err
		}
	}
	if dir := n.reachDir(); dir != "" {
		if err := n.store.keepReach(dir); err != nil {
			return err
		}
		n.fsm.reach = n.stable.reach
	}
	if meta, ok, err := snapshots.pointer(); err != nil {
		return err
	} else if ok {
		n.fsm.members.Store(&membership{event.Index(meta.ConfigurationIndex), meta.Configuration})
	}
	if p := n.vouch.plan; p != nil && p.Decided {
		n.vouch.plan = nil
		if err := n.carryOut(*p); err != nil {
			return err
		}
	}
	n.stable.mayVote = n.vouch.mayVote
	n.store.cut = func(last event.Index) error { return n.vouch.cut(n.position(last)) }
	n.vouch.weigh() // a pool of one node forms at once
	return n.bootstrap()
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
func (n *Node) checkPromises(snapshots *snapshotStore) error {
	if err := n.store.checkPromises(n.reachDir()); err != nil {
		return err
	}
	meta, ok, err := snapshots.pointer()
	if err != nil || !ok {
		return err
	}
	index := event.Index(meta.Index)
	if last := n.cfg.Log.LastIndex(); last < index {
		return brokenPromise(ErrShortLog, "the log ends at entry %d, but this node had stored the snapshot at entry %d", last, index)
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
			if err := n.store.renewPromise(); err != nil {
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

// Shutdown stops this node; the pool continues without it. It waits for proposed entries until ctx ends. It does not
// transfer the leadership: call Transfer before. The log stays open.
func (n *Node) Shutdown(ctx context.Context) error {
	n.down.Do(func() { n.downErr = n.shutdown(ctx) })
	return n.downErr
}

func (n *Node) shutdown(ctx context.Context) error {
	n.cancel()
	n.closing.Lock()
	n.closed = true
	n.closing.Unlock()
	// When raft stops, it never answers what is still in its buffer. So wait until every proposal has its answer.
	proposals := make(chan struct{})
	go func() { n.proposals.Wait(); close(proposals) }()
	n.awaitProposals(ctx, proposals)
	future := n.raft.Shutdown()
	close(n.raftDown)
	n.streams.closeConns() // otherwise calls to peers block raft's goroutines until they time out
	raftDone := make(chan error, 1)
	go func() { raftDone <- future.Error() }()
	select {
	case err := <-raftDone:
		if err != nil {
			return fmt.Errorf("stop raft: %w", err)
		}
	case <-ctx.Done():
		return fmt.Errorf("stop node %s: %w", n.cfg.ID, ctx.Err()) // raft still uses its stores, so they stay open
	}
	n.forward.close()
	n.inbound.close()
	n.vouch.close()
	n.work.Wait()
	return errors.Join(n.store.renewPromise(), n.vouch.end(), n.closeParts())
}

// awaitProposals returns when answered is closed or ctx ends. A leader without a majority gives up meanwhile, which
// answers them; the detector has ended already.
func (n *Node) awaitProposals(ctx context.Context, answered <-chan struct{}) {
	for {
		select {
		case <-answered:
			return
		case <-ctx.Done():
			return
		case <-time.After(n.cfg.Timers.beat()):
		}
		if term := n.raft.CurrentTerm(); n.leads(term) && !n.hasMajority(term, n.cfg.Timers.Lease) {
			n.forgetLeader(ctx, term)
		}
	}
}

// closeParts closes everything that Open has opened so far.
func (n *Node) closeParts() error {
	var err error
	if n.vouch != nil {
		n.vouch.close()
	}
	if n.streams != nil {
		err = n.streams.Close()
		n.streams.wait()
	} else {
		err = n.cfg.Network.Close()
	}
	if n.trans != nil {
		err = errors.Join(err, n.trans.Close())
	}
	if n.stable != nil {
		err = errors.Join(err, n.stable.Close())
	}
	return err
}
