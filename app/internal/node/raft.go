package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"path/filepath"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/node/duties"
	"parley/app/internal/node/members"
	"parley/internal/base/shortage"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
	"parley/raftnode/router"
	"parley/raftnode/sequencer"
	"parley/raftnode/submit"
)

// openRaft opens all that a command needs on its way into the log.
func (n *Node) openRaft() error {
	founders, exists, err := n.founders()
	if err != nil {
		return err
	}
	n.openSequencer()
	ln, err := listen(n.cfg.Listen.Peer, "other nodes", "listen.peer")
	if err != nil {
		return err
	}
	ln = shortage.Listener(ln, n.logger)
	n.peer = ln.Addr()
	n.agent = &duties.Agent{Config: &n.cfg, Sequencer: n.seq, Views: n.views, Vault: n.vault, Logger: n.logger,
		Do: n.Do, Crowded: peopleWaiting{n.admission}.Busy}
	n.agent.Policies.Panics = n.panics
	t := n.cfg.Raft
	n.raft, err = raftnode.Open(raftnode.Config{
		ID:  n.id,
		Dir: filepath.Join(n.cfg.Data, datadir.Raft),
		Network: raftnode.TLS(ln, n.identity.PeerServer(), func(to event.NodeID) *tls.Config {
			return n.identity.PeerClient(string(to))
		}),
		Advertise:     members.Reached(&n.cfg, n.peer.String(), n.cfg.Self().Addr),
		Bootstrap:     founders,
		Exists:        exists,
		Fresh:         n.identity.Fresh(),
		Log:           n.log,
		Logger:        n.logger,
		Timers:        raftnode.Timers{Heartbeat: t.HeartbeatTimeout, Election: t.ElectionTimeout, Lease: t.LeaderLease, Commit: t.CommitTimeout},
		StoreDeadline: t.StoreDeadline,
		ReplaceAfter:  t.ReplaceVoterAfter,
		Site:          n.cfg.Site,
		Choice:        n.agent,
		Now:           n.timing.clock,
		OnLead: func(ctx context.Context) {
			select {
			case <-n.raftUp:
				n.agent.Lead(ctx)
			case <-ctx.Done():
			}
		},
		OnChange: n.leaderChanged,
		Avoid: func(id event.NodeID) bool {
			select {
			case <-n.raftUp:
				unfit := n.members.Drained.Load() || n.views.HasWrongCopies()
				return id == n.id && unfit || n.members.IsDrained(id)
			default:
				return false // it is the first second of this node
			}
		},
		Serve: submit.Serve(n.seq, n.tracer.Lead()),
		Fatal: n.fail,
		Kept:  n.kept,
	})
	if err != nil {
		return datadir.Damaged(n.cfg.Data, err)
	}
	n.prober.TLS = n.identity.PeerClient
	n.members = members.New(&n.cfg, n.raft, n.views.State, &n.prober)
	n.agent.Raft = n.raft
	held, err := datadir.Hold(n.cfg.Data)
	if err != nil {
		return err
	}
	n.held.Store(held)
	routes := submit.Routes(n.raft, n.seq, n.tracer.Lead())
	routes.Patience = n.cfg.SIP.LeaderWait
	n.router = router.New(routes)
	n.jobs.Leads, n.jobs.MayDelete, n.jobs.Logger = n.raft.IsLeader, n.deletion.Check, n.logger
	close(n.raftUp)
	n.leaderChanged()
	return nil
}

// openSequencer must be called before raft is opened, because raft may make this node the leader at once.
func (n *Node) openSequencer() {
	metrics := sequencer.NewMetrics()
	n.registry.MustRegister(metrics.Collectors()...)
	n.seq = sequencer.New(sequencer.Config[chat.Request, chat.Result]{
		Proposer: proposer{n},
		Open: func(ctx context.Context) (sequencer.Decider[chat.Request, chat.Result], sequencer.Head, error) {
			return n.agent.Scratch(ctx, n.log.Head())
		},
		Now:     func() event.Time { return n.raft.Now() }, // it is called only while this node leads
		Logger:  n.logger,
		Metrics: metrics,
		Panics:  n.panics,
		Patient: duties.Patient,
		Sender:  duties.Sender,
	})
}

// proposer allows to create the sequencer before the Raft node.
type proposer struct{ n *Node }

func (p proposer) Propose(s *event.Sealed) sequencer.Future { return p.n.raft.Propose(s) }
func (p proposer) Verify() sequencer.Future                 { return p.n.raft.Verify() }
func (p proposer) Barrier(ctx context.Context) error        { return p.n.raft.Barrier(ctx) }

// leaderChanged stores since when this node reaches no leader, and wakes the requests that wait for a leader.
func (n *Node) leaderChanged() {
	select {
	case <-n.raftUp:
	default:
		return // openRaft calls leaderChanged again
	}
	n.leaderMu.Lock() // the last value read must be the last one stored, and raft and open may call this at the same time
	defer n.leaderMu.Unlock()
	if n.raft.ReachesLeader() {
		n.noLeaderFrom.Store(0)
	} else {
		n.noLeaderFrom.CompareAndSwap(0, time.Now().UnixNano())
	}
	n.router.Poke()
	n.jobs.LeaderChanged()
}

// Leader returns the leader, or nothing if none is known.
func (n *Node) Leader() string {
	id, _, _ := n.raft.Leader()
	return string(id)
}

// Term returns the present term of Raft. An election adds one, or two after a split vote.
func (n *Node) Term() uint64 { return n.raft.Term() }

// linksWithin limits how long a post waits for the list of files.
const linksWithin = 5 * time.Second

// Submit sends a request to the leader. Requests keep the order of the calls. done gets the committed outcome, a
// *chat.Refusal, or an error of class chat.ErrUnavailable: the outcome is unknown then, and the client may try again.
func (n *Node) Submit(r chat.Request, done func(chat.Outcome, error)) {
	r.Node = cmp.Or(r.Node, n.id)                                      // a browser may post in a session that it has on another node
	if post, ok := r.Command.(*chat.Post); ok && len(post.Links) > 0 { // SIP clients write their links themselves
		named := *post
		ctx, cancel := context.WithTimeout(n.run, linksWithin)
		defer cancel()
		named.Links = n.files.Links(ctx, n.views.State().Domain(), post.Links)
		r.Command = &named
	}
	r.Command = n.withOriginals(r.By, r.Command)
	answered := n.tracer.Receive(&r)
	s := &submitted{answered: make(chan struct{})}
	n.newest.Store(s)
	n.router.Submit(r, func(o chat.Outcome, err error) {
		s.at = o.Offset
		close(s.answered)
		answered(o, err)
		if err != nil {
			err = chat.AsRefusal(err)
		}
		done(o, err)
	})
}

// Do submits a request and waits until its outcome is committed and visible on this node.
func (n *Node) Do(ctx context.Context, r chat.Request) (chat.Outcome, error) {
	type answer struct {
		out chat.Outcome
		err error
	}
	ch := make(chan answer, 1)
	n.Submit(r, func(o chat.Outcome, err error) { ch <- answer{o, err} })
	select {
	case a := <-ch:
		if a.err != nil {
			return a.out, a.err
		}
		return a.out, n.views.Rooms.WaitFor(ctx, a.out.Offset)
	case <-ctx.Done():
		return chat.Outcome{}, ctx.Err()
	}
}

// Settle waits until everything that is committed on this node is also visible on it.
func (n *Node) Settle(ctx context.Context) error { return n.views.Settle(ctx) }
