package sim

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/base/timers"
	"parley/internal/base/wait"
	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/state"
	"parley/raftnode"
	"parley/raftnode/router"
	"parley/raftnode/sequencer"
	"parley/raftnode/submit"
)

// node is a member of the pool with its disk, over all restarts. While it runs it has an instance.
type node struct {
	id   event.NodeID
	disk *disk
	past []*disk        // copies of the disk, made by Copy
	bare bool           // its disk was lost, and the node has not caught up since
	knew []event.NodeID // the voters that it knew when it crashed
	slow atomic.Int64   // until when its disk hangs, as time.Time.UnixNano
	skew atomic.Int64   // error of its wall clock in nanoseconds
	run  *instance      // nil while the node is down

	drained atomic.Bool // see raftnode.Config.Avoid
}

// instance is a running node: the real log, raft, sequencer, router and room state, connected as in a server.
type instance struct {
	w      *World
	node   *node
	log    *log.Log
	views  *projections.Store
	rooms  *state.Rooms
	runner *projections.Runner
	seq    *submit.Sequencer
	router *submit.Router
	ctx    context.Context // ends when the instance crashes or stops
	cancel context.CancelFunc
	work   sync.WaitGroup
	ready  chan struct{} // closed once raft is set

	mu          sync.Mutex
	raft        *raftnode.Node
	incarnation event.Incarnation // 0: not announced
	lost        chan struct{}     // has an element after the log has ended this incarnation
}

// rules implements sequencer.Decider with the chat rules.
type rules struct {
	state *chat.State
	newID func() string
	// forgetful: every command is treated as new, even a retry: a bug for the test of the checks.
	forgetful bool

	node   event.NodeID
	dating chat.Dating // of the entry that is being decided
}

// Decide implements sequencer.Decider.
func (r *rules) Decide(q chat.Request, at event.Time) ([]event.Draft, chat.Result, error) {
	asked := q.ID
	if r.forgetful {
		q.ID = event.CommandID{}
	}
	d, err := chat.Decide(r.state, q, chat.Env{At: at, Ahead: r.dating.LogTime - r.dating.At, NewID: r.newID})
	if r.forgetful {
		for i := range d.Events {
			d.Events[i].Command = asked
		}
	}
	d.Result.Offset = d.Offset
	return d.Events, d.Result, err
}

// Fold implements sequencer.Decider.
func (r *rules) Fold(e event.Envelope) error {
	if r.forgetful {
		e.Command = event.CommandID{}
	}
	return r.state.Fold(e, nil)
}

// build starts a node on its disk.
func (w *World) build(n *node) (*instance, error) {
	in := &instance{w: w, node: n, rooms: state.New(), lost: make(chan struct{}, 1), ready: make(chan struct{})}
	in.ctx, in.cancel = context.WithCancel(context.Background())
	var logFS vfs.FS = n.disk.fs
	if w.cfg.lyingDisks {
		logFS = lyingFS{logFS}
	}
	var err error
	if in.log, err = log.Open("log", log.Options{FS: logFS, CacheBytes: 256 << 10, MemTableBytes: 256 << 10}); err != nil {
		return nil, fmt.Errorf("start %s: %w", n.id, err)
	}
	if in.views, err = projections.OpenStore("views", projections.Options{FS: n.disk.fs, CacheBytes: 256 << 10}); err != nil {
		return nil, fmt.Errorf("start %s: %w", n.id, errors.Join(err, in.log.Close()))
	}
	in.rooms.OnApplied(in.applied)
	if in.runner, err = in.views.Run(in.ctx, in.log, in.rooms); err != nil {
		return nil, fmt.Errorf("start %s: %w", n.id, errors.Join(err, in.views.Close(), in.log.Close()))
	}
	in.seq = sequencer.New(sequencer.Config[chat.Request, chat.Result]{
		Proposer:   in,
		Open:       in.scratch,
		Now:        func() event.Time { return in.raft.Now() }, // it is called after the barrier
		QueueLimit: w.cfg.Queue,
	})
	var founders []raftnode.Server
	for i, f := range w.nodes {
		founders = append(founders, raftnode.Server{ID: f.id, Addr: string(f.id), Standby: i >= w.cfg.Nodes-w.cfg.Standbys})
	}
	site, choice := "home", raftnode.Choice(in)
	if i := slices.Index(w.nodes, n) - (w.cfg.Nodes - w.cfg.Standbys); i >= 0 && i < w.cfg.Remote {
		site = "remote"
	}
	if w.cfg.wandering {
		site, choice = "", nil
	}
	r, err := raftnode.Open(raftnode.Config{
		ID: n.id, Stable: n.disk.votes, Place: n.disk.place, Network: w.fabric.attach(n.id), Advertise: string(n.id), Bootstrap: founders, Log: in.log,
		Timers: raftnode.Timers{
			Heartbeat: timers.Heartbeat, Election: timers.Election, Lease: timers.Lease, Commit: timers.Commit,
			SnapshotEntries: 64, SnapshotInterval: time.Second, // frequent snapshots, so that restarts use them
		},
		Logger:       w.logger(n),
		ReplaceAfter: w.cfg.Replace,
		Site:         site,
		Choice:       choice,
		Storing:      in.storing,
		Now:          func() event.Time { return event.Time(time.Now().UnixNano() + n.skew.Load()) },
		OnLead:       in.lead,
		Avoid:        w.isDrained,
		OnChange: func() {
			select {
			case <-in.ready:
				in.router.Poke()
			default:
			}
		},
		Serve: in.serve,
		Fatal: func(err error) {
			if in.ctx.Err() == nil { // a crashed instance runs on for a moment and may fail
				w.fail(fmt.Errorf("node ended itself: %w", err))
			}
		},
	})
	if err != nil {
		in.cancel()
		return nil, fmt.Errorf("start %s: %w", n.id, errors.Join(err, in.views.Close(), in.log.Close()))
	}
	in.raft = r
	in.router = router.New(in.routes())
	close(in.ready)
	in.work.Go(in.announce)
	return in, nil
}

func (w *World) isDrained(id event.NodeID) bool {
	return slices.ContainsFunc(w.nodes, func(n *node) bool { return n.id == id && n.drained.Load() })
}

// logger writes the log of a node into the notes, if -sim.log is set.
func (w *World) logger(n *node) *slog.Logger {
	if !*logs {
		return nil
	}
	return slog.New(slog.NewTextHandler(lines(func(s string) { w.note("%s %s", n.id, s) }), nil))
}

type lines func(string)

func (l lines) Write(b []byte) (int, error) { l(strings.TrimSpace(string(b))); return len(b), nil }

// storing blocks raft's main loop while the disk hangs.
func (in *instance) storing() {
	for in.ctx.Err() == nil {
		left := time.Until(time.Unix(0, in.node.slow.Load()))
		if left <= 0 {
			return
		}
		time.Sleep(min(left, 100*time.Millisecond))
	}
}

// voters returns the voters that the node knows.
func (in *instance) voters() (out []event.NodeID) {
	for _, m := range in.raft.Status() {
		if m.Voter {
			out = append(out, m.ID)
		}
	}
	return out
}

// stop ends the goroutines of an instance. After a crash, what it still writes goes to the old disk and has no effect.
func (in *instance) stop() error {
	in.cancel()
	in.router.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	err := in.raft.Shutdown(ctx)
	in.work.Wait()
	return errors.Join(err, in.views.Close(), in.log.Close())
}

// Propose, Verify and Barrier implement sequencer.Proposer. They wait, because this node may lead before Open has returned.
func (in *instance) Propose(s *event.Sealed) sequencer.Future { <-in.ready; return in.raft.Propose(s) }

// Verify implements sequencer.Proposer.
func (in *instance) Verify() sequencer.Future { <-in.ready; return in.raft.Verify() }

// Barrier implements sequencer.Proposer.
func (in *instance) Barrier(ctx context.Context) error {
	select {
	case <-in.ready:
		return in.raft.Barrier(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// scratch returns a scratch state at the head of the log.
func (in *instance) scratch(ctx context.Context) (sequencer.Decider[chat.Request, chat.Result], sequencer.Head, error) {
	head := in.log.Head()
	if err := in.runner.WaitFor(ctx, head.Offset); err != nil {
		return nil, sequencer.Head{}, err
	}
	s := in.rooms.Clone()
	if s.Offset() != head.Offset || s.Chain() != head.Chain {
		return nil, sequencer.Head{}, fmt.Errorf("the room state is at event %d and the log at event %d, although only this node adds events", s.Offset(), head.Offset)
	}
	return &rules{state: s, newID: in.w.newID, forgetful: in.w.cfg.forgetful, node: in.node.id},
		sequencer.Head{Offset: head.Offset, Chain: head.Chain, At: head.At}, nil
}

func (in *instance) lead(ctx context.Context) {
	in.w.nap()
	watch, stop := context.WithCancel(ctx)
	var work sync.WaitGroup
	work.Go(func() { in.duties(watch) })
	if err := in.seq.Lead(ctx); err != nil && ctx.Err() == nil {
		in.w.note("%s cannot lead: %v", in.node.id, err)
	}
	stop()
	work.Wait()
}

// routes is the router configuration of a server, with random pauses in the places where they can do harm.
func (in *instance) routes() router.Config[chat.Request, chat.Outcome] {
	cfg := submit.Routes(in.raft, in.seq, nil)
	epoch, open := cfg.Epoch, cfg.Open
	cfg.Epoch = func() uint64 {
		defer in.w.nap()
		return epoch()
	}
	cfg.Open = func(term uint64, here bool) router.Lane[chat.Request, chat.Outcome] {
		in.w.nap()
		lane := open(term, here)
		if in.w.cfg.stray {
			lane = in.stray(term, lane, open)
		}
		return func(q chat.Request, done func(chat.Outcome, error)) {
			in.w.nap()
			lane(q, done)
		}
	}
	return cfg
}

// stray is a bug for the test of the checks: requests go to the current leader, not to the leader for which the lane
// was opened. So a request may reach the next leader while earlier ones, which will be sent again, are still with the
// last leader.
func (in *instance) stray(term uint64, lane router.Lane[chat.Request, chat.Outcome],
	open func(uint64, bool) router.Lane[chat.Request, chat.Outcome]) router.Lane[chat.Request, chat.Outcome] {
	return func(q chat.Request, done func(chat.Outcome, error)) {
		if now := in.raft.Term(); now != term || in.raft.IsLeader() {
			id, _, _ := in.raft.Leader()
			term, lane = now, open(now, id == in.node.id)
		}
		lane(q, done)
	}
}

// serve handles the requests of another node.
func (in *instance) serve(from event.NodeID) raftnode.Handler {
	handle := submit.Serve(in.seq, nil)(from)
	return func(payload []byte, reply func([]byte, error)) {
		in.w.nap()
		handle(payload, reply)
	}
}

// send submits a request as a server does. If the instance crashes, done may never be called.
func (in *instance) send(q chat.Request, done func(chat.Outcome, error)) {
	in.router.Submit(q, func(out chat.Outcome, err error) {
		if err != nil {
			err = chat.AsRefusal(err)
		}
		done(out, err)
	})
}

// submit sends a request and waits for the answer. ok is false if the instance ends before.
func (in *instance) submit(q chat.Request) (out chat.Outcome, err error, ok bool) {
	type answer struct {
		out chat.Outcome
		err error
	}
	ch := make(chan answer, 1)
	in.send(q, func(out chat.Outcome, err error) { ch <- answer{out, err} })
	select {
	case a := <-ch:
		return a.out, a.err, in.ctx.Err() == nil
	case <-in.ctx.Done():
		return chat.Outcome{}, nil, false
	}
}

// announce starts an incarnation of the node, and a new one each time the pool has declared the node lost.
func (in *instance) announce() {
	for {
		for in.ctx.Err() == nil && !in.recordRecovery() {
			time.Sleep(20 * time.Millisecond)
		}
		op := in.w.history.begin(systemClient, opStart, "", in.node.id)
		q := chat.Request{Origin: chat.Origin{By: event.NodePrincipal(in.node.id), Node: in.node.id, ID: op.id, Trusted: true},
			Command: &chat.StartNode{Version: "sim"}}
		out, ok := in.insist(q)
		if !ok {
			return
		}
		in.w.history.end(op, out, nil)
		in.mu.Lock()
		in.incarnation = event.Incarnation(out.Result.Epoch)
		in.mu.Unlock()
		in.applied(nil, nil, in.rooms.Current()) // the incarnation may already have ended
		select {
		case <-in.lost:
		case <-in.ctx.Done():
			return
		}
	}
}

// insist submits a request until the outcome is known or the instance ends.
func (in *instance) insist(q chat.Request) (chat.Outcome, bool) {
	for {
		out, err, ok := in.submit(q)
		switch {
		case !ok:
			return chat.Outcome{}, false
		case err == nil:
			return out, true
		case !retryable(err):
			in.w.fail(fmt.Errorf("node %s: %T was refused: %w", in.node.id, q.Command, err))
			return chat.Outcome{}, false
		}
		if wait.Sleep(in.ctx, 20*time.Millisecond) != nil {
			return chat.Outcome{}, false
		}
	}
}

func retryable(err error) bool { return errors.Is(err, chat.ErrUnavailable) }

// home returns the incarnation that clients of this node use, or 0 if there is none.
func (in *instance) home() event.Incarnation {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.incarnation
}

// applied checks whether this incarnation has ended.
func (in *instance) applied(_ []event.Envelope, _, after *chat.State) {
	in.mu.Lock()
	defer in.mu.Unlock()
	n, ok := after.Node(in.node.id)
	if in.incarnation == 0 || !ok || n.Incarnation < in.incarnation || (n.Incarnation == in.incarnation && n.Alive) {
		return
	}
	in.incarnation = 0
	select {
	case in.lost <- struct{}{}:
	default:
	}
}

// duties does the tasks of the leader: it records a recovery, and ends all sessions of a silent node with one event.
func (in *instance) duties(ctx context.Context) {
	for range wait.Ticks(ctx, 500*time.Millisecond) {
		select {
		case <-in.ready:
		default:
			continue
		}
		in.recordRecovery()
		for _, id := range in.raft.Down() {
			n, ok := in.rooms.Current().Node(id)
			if !ok || !n.Alive {
				continue
			}
			op := in.w.history.begin(systemClient, opLose, "", id)
			out, err, ok := in.submit(chat.Request{Origin: chat.Origin{By: event.NodePrincipal(in.node.id), Node: in.node.id, ID: op.id, Trusted: true},
				Command: &chat.LoseNode{Node: id, Incarnation: n.Incarnation, Reason: "silent"}})
			if ok {
				in.w.history.end(op, out, err)
			}
		}
	}
}
