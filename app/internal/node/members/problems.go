package members

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"parley/app/internal/network"
	"parley/log/event"
	"parley/raftnode"
)

// Rivals says that the nodes are two pools.
func (p *Pool) Rivals() error {
	const advice = ". To get the data back, see 'parley manual operate/disaster-recovery#an-empty-pool'"
	switch older, newer := p.raft.Rivals(); {
	case len(older) > 0:
		return errors.New("this pool was formed anew on empty disks, and " + network.Are(older, "has", "have") +
			" the data of the pool before it" + advice)
	case len(newer) > 0:
		return errors.New(network.Are(newer, "has", "have") +
			" formed a new pool on empty disks, without the data that this node has" + advice)
	}
	return nil
}

// Leaderless says why nobody leads, and what to do.
func (p *Pool) Leaderless() string {
	if missing := p.raft.Forming(); len(missing) > 0 {
		var at []string
		for _, peer := range p.cfg.Peers {
			if slices.Contains(missing, event.NodeID(peer.ID)) {
				at = append(at, peer.Addr)
			}
		}
		return "this node has no pool yet. A new pool forms once all its nodes have started: " +
			network.Are(missing, "has not answered at ", "have not answered at ") + network.List(at) +
			". If the pool exists already, add this node with `parley pool add`"
	}
	if why := cmp.Or(p.raft.Unadded(), p.raft.Dataless()); why != "" {
		return why
	}
	if keepers := p.raft.Keepers(); len(keepers) > 0 {
		return "the pool has no leader, so posts wait: this node has an empty data directory, and " +
			network.Are(keepers, "has", "have") + " the data. Start any nodes that are down. If that does not help, " +
			"see 'parley manual operate/disaster-recovery#recover-from-a-lost-majority'"
	}
	if leader := p.unreachableLeader(); leader != "" {
		cutOff := fmt.Sprintf("%s leads the pool, but this node is cut off from it, so it cannot post", leader)
		if err := p.CheckNodes(); err != nil {
			return cutOff + ": " + err.Error()
		}
		return cutOff + fmt.Sprintf(". %s does not reach this node at %s: check the firewall. If this machine has a "+
			"new address, see 'parley manual operate/high-availability#change-a-nodes-address'",
			leader, p.raft.Address())
	}
	const posts = "the pool has no leader, so posts wait"
	views := p.views()
	switch report := network.Report(views); {
	case report == "" || p.SpareVoters() >= 0:
	case network.MayBeCutOff(views):
		return "this node reaches no leader, so its posts wait: " + report
	default:
		return posts + ": " + report
	}
	return posts + " until a majority of the voters runs and elects one"
}

// Disputed returns that two nodes have committed different events, and what to do, or nothing.
func (p *Pool) Disputed() string {
	why, astray := p.raft.Dispute()
	if why == "" {
		return ""
	}
	return why + ". " + disputeAdvice(astray)
}

// disputeAdvice favours no side: nodes that run on old copies of their disks can be the majority.
func disputeAdvice(outvoted []event.NodeID) string {
	advice := "If a node has a wrong disk, such as an old copy, stop it and put the right one back. If none has, " +
		"keep the data directories of all these nodes in another place: each may have the only copy of accepted " +
		"messages. Then compare them with `parley log dump --data DIR`, and choose the history that people need"
	if len(outvoted) > 0 {
		advice += ". " + network.Are(outvoted, "is", "are") + " in the minority, but may have the only right history"
	}
	return advice + " ('parley manual operate/disaster-recovery#wrong-disks')"
}

// Halted says that the pool accepts no commands because of a dispute.
func (p *Pool) Halted() error {
	if why := p.Disputed(); why != "" {
		return errors.New("the pool accepts no commands: " + why)
	}
	return nil
}

// Outside says that this node is no member.
func (p *Pool) Outside() error {
	if why := p.raft.Fenced(); why != "" {
		return errors.New(why)
	}
	if p.raft.Removed() {
		return errors.New(cmp.Or(p.raft.Unadded(), "this node was removed from the pool: stop it, or add it again"))
	}
	return nil
}

// Voteless says why the vote of this node does not count.
func (p *Pool) Voteless() error {
	if why := p.raft.Voteless(); why != "" && p.raft.Unadded() == "" { // Outside says that already
		return errors.New(why)
	}
	return nil
}

// Waits says why a node that starts has no leader to follow, or nothing.
func (p *Pool) Waits() string {
	if why := cmp.Or(p.raft.Fenced(), p.Disputed()); why != "" {
		return why
	}
	if _, _, ok := p.raft.Leader(); !ok {
		if p.raft.Removed() {
			return cmp.Or(p.raft.Unadded(), "this node was removed from the pool")
		}
		if len(p.raft.Forming()) > 0 || p.unreachableLeader() != "" {
			return p.Leaderless()
		}
		return cmp.Or(p.raft.Voteless(), "the pool has no leader: a majority of its voters must run")
	}
	return ""
}

// NoActiveServer says that none of the active servers accepts SIP clients.
func (p *Pool) NoActiveServer() error {
	members, settled := p.raft.Presence()
	if !settled || !p.Idle() || len(slices.DeleteFunc(p.Accepting(), p.lacksSIP)) > 0 {
		return nil
	}
	active := p.state().ActiveServers()
	why, remedy := "down or drained", "`parley pool servers set --swap` makes the other nodes active"
	if slices.ContainsFunc(active, p.lacksSIP) { // a swap would make a healthy server idle
		why = "down, drained or without SIP"
		remedy = "`parley pool servers set --active-servers-add NODE` makes a node with SIP active"
	}
	if !slices.ContainsFunc(members, func(m raftnode.Presence) bool { return slices.Contains(active, m.ID) }) {
		why = "not in the pool"
	}
	return fmt.Errorf("no SIP client can sign in: only the active servers accept new clients, and %s %s. %s",
		network.Are(active, "is", "are"), why, remedy)
}

// Clock reports clocks of nodes that disagree.
func (p *Pool) Clock() error {
	if text := p.raft.ClockProblem(); text != "" {
		return errors.New(text)
	}
	return nil
}

// Draining says that this node is drained.
func (p *Pool) Draining() error {
	if p.Drained.Load() {
		return fmt.Errorf("this node is drained and accepts no clients; a restart or `parley pool drain %s --undo` lets it accept clients again", p.id)
	}
	return nil
}
