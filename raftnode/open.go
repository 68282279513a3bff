package raftnode

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
	"parley/raftnode/internal/clocks"
	"parley/raftnode/internal/raftlogger"
	"parley/raftnode/internal/store"
)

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
	n.places, n.clocks = newPlaces(n), clocks.New(n.cfg.Now, vouchFresh)
	n.lateness = &lateness{beat: n.cfg.Timers.beat(), longest: n.cfg.Timers.longestGrace()}
	n.disk.Overloaded = n.lateness.severe
	inner := n.cfg.Stable
	if inner == nil {
		b, err := store.OpenBolt(filepath.Join(n.cfg.Dir, "raft.db"))
		if err != nil {
			return err
		}
		inner = b
	}
	n.stable = store.NewStableStore(inner, n.cfg.StoreDeadline, n.fatal)
	n.stable.Disk, n.stable.Kept = &n.disk, n.cfg.Kept
	n.stable.Running = func() bool { return n.ready.Load() != nil }
	n.store = &store.LogStore{Log: n.cfg.Log, Stable: n.stable, Deadline: n.cfg.StoreDeadline, Fatal: n.fatal, Storing: n.cfg.Storing, Disk: &n.disk}
	snapshots := &store.SnapshotStore{Stable: n.stable, Log: n.cfg.Log}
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
	logger := raftlogger.New(n.logger, "raft")
	cache, err := store.NewLogCache(n.store)
	if err != nil {
		return err
	}
	n.trans = newTransport(n, cache, logger)
	n.streams.start()
	n.work.Go(n.vouch.run)
	n.work.Go(n.vouch.followRecoveries)
	n.work.Go(func() { n.vouch.pauses.watch(n.ctx) })
	if n.cfg.Log.LastIndex() > 0 {
		if err := n.vouch.meet(); err != nil {
			return err
		}
	}
	if err := n.recoverPool(); err != nil {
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
	n.work.Go(n.watchLinks)
	return nil
}

func (n *Node) raftConfig(logger *raftlogger.Logger, notify chan bool) *raft.Config {
	t := n.cfg.Timers
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(n.cfg.ID)
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = t.backstop(), t.backstop(), t.backstop()
	c.CommitTimeout = t.Commit
	c.MaxAppendEntries = store.CallEntries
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
	term, err := n.stable.GetUint64([]byte(store.TermKey))
	if err != nil && !store.IsNotFound(err) {
		return fmt.Errorf("read the term from raft.db: %w", err)
	}
	voted, err := n.stable.Get([]byte(store.VoteKey))
	if err != nil && !store.IsNotFound(err) {
		return fmt.Errorf("read the vote from raft.db: %w", err)
	}
	if term > 1 || len(voted) > 0 {
		return nil
	}
	if err := n.stable.SetUint64([]byte(store.TermKey), 1); err != nil {
		return fmt.Errorf("write the first term: %w", err)
	}
	first := &raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(n.founders())}
	if err := n.store.StoreLogs([]*raft.Log{first}); err != nil {
		return fmt.Errorf("write the first entry: %w", err)
	}
	return nil
}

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
func (n *Node) openStanding(snapshots *store.SnapshotStore) error {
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
		if err := n.store.PromiseLess(); err != nil {
			return err
		}
	}
	if dir := n.reachDir(); dir != "" {
		if err := n.store.KeepReach(dir); err != nil {
			return err
		}
		n.fsm.reach = n.stable.Reach
	}
	if meta, ok, err := snapshots.Pointer(); err != nil {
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
	n.stable.MayVote = n.vouch.mayVote
	n.store.Cut = func(last event.Index) error { return n.vouch.cut(n.position(last)) }
	n.vouch.weigh() // a pool of one node forms at once
	return n.bootstrap()
}
