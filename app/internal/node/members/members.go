// Package members is what a node knows of the nodes of its pool: where they are, which of them answer and accept clients, and
// whether the pool can do without one. It also says that in words for operators.
package members

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/node/probes"
	"parley/internal/admin/adminapi"
	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/front/access/lockout"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/raftnode"
	"parley/webfront/admin"
	"parley/webfront/files"
)

// Pool is the pool as one node knows it.
type Pool struct {
	Drained atomic.Bool // of this node

	id    event.NodeID
	cfg   *config.Config
	raft  *raftnode.Node
	state func() *chat.State

	prober *probes.Prober
	watch  watch

	noticeMu panics.Mutex
	notice   notice // what this node has last told the others
}

// New returns the pool of the node with a configuration. state returns its newest room state.
func New(cfg *config.Config, raft *raftnode.Node, state func() *chat.State, prober *probes.Prober) *Pool {
	return &Pool{id: event.NodeID(cfg.Node), cfg: cfg, raft: raft, state: state, prober: prober}
}

// Members returns the members of the pool, with the addresses that the nodes have sent.
func (p *Pool) Members() (out []adminapi.Member) {
	chosen := p.state().ChosenVoters()
	for _, m := range p.raft.Status() {
		out = append(out, adminapi.Member{ID: m.ID, Addr: m.Addr, HTTPS: p.httpsOf(m.ID, m.Addr), Admin: onHostOf(m.Addr, p.noticeOf(m.ID).Admin), State: string(m.State),
			Site: m.Site, Vote: voteOf(m, chosen),
			OutOfDescriptors: p.noticeOf(m.ID).OutOfDescriptors && p.raft.Calls(m.ID)})
	}
	if out == nil {
		return p.founders()
	}
	return out
}

// voteOf compares the vote of a member with what operators chose.
func voteOf(m raftnode.Member, chosen []event.NodeID) string {
	switch own := slices.Contains(chosen, m.ID); {
	case m.Voter && (own || len(chosen) == 0):
		return adminapi.VoteYes
	case m.Voter:
		return adminapi.VoteStandIn
	case own:
		return adminapi.VoteLent
	}
	return adminapi.VoteNo
}

// founders are the members of a pool that has not formed yet.
func (p *Pool) founders() (out []adminapi.Member) {
	missing := p.raft.Forming()
	for _, peer := range p.cfg.Peers {
		id := event.NodeID(peer.ID)
		m := adminapi.Member{ID: id, Addr: peer.Addr, HTTPS: p.httpsOf(id, peer.Addr), State: adminapi.StateVoter}
		switch {
		case slices.Contains(missing, id):
			m.State = adminapi.StateDown
		case peer.Standby:
			m.State = adminapi.StateStandby
		}
		out = append(out, m)
	}
	return out
}

// Others returns the other members whose API can be called, and who share the pool's history.
func (p *Pool) Others() []adminapi.Member {
	return slices.DeleteFunc(p.Members(), func(m adminapi.Member) bool {
		return m.ID == p.id || m.HTTPS == "" || p.raft.HasOtherHistory(m.ID)
	})
}

// Sources returns the nodes from which a starting node may copy: none while it knows no leader, and otherwise the
// others, with the leader last, because that sends the log. A node that is still receiving the log has an old
// membership, in which the leader may be missing.
func (p *Pool) Sources() []adminapi.Member {
	leader, addr, ok := p.raft.Leader()
	if !ok {
		return nil
	}
	sources := slices.DeleteFunc(p.Others(), func(m adminapi.Member) bool { return m.ID == leader })
	if https := p.httpsOf(leader, addr); leader != p.id && https != "" {
		sources = append(sources, adminapi.Member{ID: leader, Addr: addr, HTTPS: https})
	}
	return sources
}

// ForFiles returns this node and the others, as the file service sees them.
func (p *Pool) ForFiles() (self files.Member, others []files.Member) {
	for _, m := range p.raft.Status() {
		one := files.Member{ID: m.ID, HTTPS: p.httpsOf(m.ID, m.Addr), Voter: m.Voter}
		if m.ID == p.id {
			self = one
		} else if !p.raft.HasOtherHistory(m.ID) {
			others = append(others, one)
		}
	}
	return self, others
}

// Accepting returns the other nodes that accept clients.
func (p *Pool) Accepting() (out []event.NodeID) {
	active := p.state().ActiveServers() // empty: all
	members, _ := p.raft.Presence()
	for _, m := range members {
		if told := p.noticeOf(m.ID); m.ID != p.id && m.Answers && !told.Drained && !told.Closed && (len(active) == 0 || slices.Contains(active, m.ID)) {
			out = append(out, m.ID)
		}
	}
	return out
}

// Silent reports whether a member has had the time to answer this node, and does not.
func (p *Pool) Silent(id event.NodeID) bool {
	members, settled := p.raft.Presence()
	return settled && slices.ContainsFunc(members, func(m raftnode.Presence) bool { return m.ID == id && !m.Answers })
}

// Serving returns the other nodes that accept clients, without those that say that they reach no leader.
func (p *Pool) Serving() []event.NodeID { return slices.DeleteFunc(p.Accepting(), p.IsCutOff) }

// IsCutOff reports whether another node says that it reaches no leader.
func (p *Pool) IsCutOff(id event.NodeID) bool {
	reaches, known := p.raft.PeerReachesLeader(id)
	return known && !reaches
}

// Substitute returns a node that serves browsers, if possible one that is not cut off from the leader.
func (p *Pool) Substitute() (adminapi.Member, bool) {
	if m, ok := p.firstWithHTTPS(p.Serving()); ok {
		return m, true
	}
	return p.firstWithHTTPS(p.Accepting())
}

// ConnectedSubstitute returns a node that serves browsers and says that it reaches the leader.
func (p *Pool) ConnectedSubstitute() (adminapi.Member, bool) {
	return p.firstWithHTTPS(slices.DeleteFunc(p.Accepting(), func(id event.NodeID) bool {
		reaches, _ := p.raft.PeerReachesLeader(id)
		return !reaches
	}))
}

func (p *Pool) firstWithHTTPS(nodes []event.NodeID) (adminapi.Member, bool) {
	for _, m := range p.Members() {
		if m.HTTPS != "" && slices.Contains(nodes, m.ID) {
			return m, true
		}
	}
	return adminapi.Member{}, false
}

// Idle reports whether administrators have left this node out of the active servers.
func (p *Pool) Idle() bool {
	active := p.state().ActiveServers()
	return len(active) > 0 && !slices.Contains(active, p.id)
}

// Attempts returns a function that asks the other nodes which passwords they have sent to Active Directory for an
// account. If running nodes do not answer, one of them is taken to be sending a password just now.
func (p *Pool) Attempts(nodes *admin.Nodes) func(context.Context, event.UserID) []lockout.History {
	return func(ctx context.Context, user event.UserID) []lockout.History {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		running := slices.DeleteFunc(p.Others(), func(m adminapi.Member) bool { return m.State == adminapi.StateDown })
		histories := make([]lockout.History, len(running))
		failures := make([]error, len(running))
		var asked panics.WaitGroup
		for i, m := range running {
			asked.Go(func() { histories[i], failures[i] = nodes.Attempts(ctx, m, user) })
		}
		asked.Wait()
		if errors.Join(failures...) != nil {
			histories = append(histories, lockout.History{Attempts: []lockout.Attempt{{Pending: true}}})
		}
		return histories
	}
}

// HearOfGuesses returns a job's function that asks the other nodes for wrong passwords, so that an attacker cannot try
// more passwords by changing nodes.
func (p *Pool) HearOfGuesses(nodes *admin.Nodes, guard *passwords.Guard) jobs.Func {
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		var asked panics.WaitGroup
		for _, m := range p.Others() {
			asked.Go(func() {
				// The last answer of a node counts until it expires, even if the node is down.
				if all, err := nodes.Guesses(ctx, m); err == nil {
					guard.Learn(m.ID, all)
				}
			})
		}
		asked.Wait()
		return nil
	}
}
