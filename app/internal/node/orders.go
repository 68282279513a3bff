package node

import (
	"maps"
	"slices"

	"parley/app/internal/datadir/orders"
	"parley/app/internal/node/failover"
	"parley/log/event"
	"parley/raftnode"
)

// followOrders lets the node carry out `parley pool recover --survivors` and `parley pool rejoin`.
func (n *Node) followOrders() {
	follower := &failover.Follower{Node: n.id, Data: n.cfg.Data, Raft: n.raft, Log: n.log, State: n.views.State,
		Ready: n.ready, Logger: n.logger, MayRestart: n.mayStart,
		Restart: func() { n.restart.Load().Begin() }}
	n.background(follower.Run)
}

// openData opens the data directory, after the changes that an operator has ordered.
func (n *Node) openData() error {
	defer orders.Lock(n.cfg.Data)()
	if err := failover.AtStart(n.cfg.Data, n.logger); err != nil {
		return err
	}
	for _, step := range []func() error{n.claimData, n.openVault, n.openStores} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// founders returns the nodes that this node calls while it has no data, and whether their pool exists already.
func (n *Node) founders() (founders []raftnode.Server, exists bool, err error) {
	for _, p := range n.cfg.Peers {
		founders = append(founders, raftnode.Server{ID: event.NodeID(p.ID), Addr: p.Addr, Standby: p.Standby})
	}
	rejoined, err := orders.ReadRejoined(n.cfg.Data)
	if rejoined == nil {
		return founders, n.cfg.PoolExists, err
	}
	for _, id := range slices.Sorted(maps.Keys(rejoined.Peers)) {
		peer := raftnode.Server{ID: id, Addr: rejoined.Peers[id], Standby: len(n.cfg.Peers) > 0}
		isKnown := func(s raftnode.Server) bool { return s.ID == peer.ID || s.Addr == peer.Addr }
		if peer.Addr != "" && !slices.ContainsFunc(founders, isKnown) {
			founders = append(founders, peer)
		}
	}
	return founders, true, nil
}

// LastAddress lets `parley pool add` add a returning node by its name alone.
func (p adminPool) LastAddress(id event.NodeID) string {
	if id == p.n.id {
		return p.n.raft.Address()
	}
	return p.n.raft.LastAddress(id)
}
