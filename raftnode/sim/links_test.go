package sim

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
)

// linkPools are the shapes of pools for broken links. Votes are lent before the leadership can move.
var linkPools = []Config{
	{Nodes: 3},
	{Nodes: 4, Standbys: 1},
	{Nodes: 5},
	{Nodes: 6, Standbys: 3, Remote: 2},
	{Nodes: 8, Standbys: 5, Remote: 4},
}

// runLinks runs a script in a pool whose nodes have all reported their links. The script gets the leader first, then
// the other voters, then the standbys.
func runLinks(t *testing.T, cfg Config, script func(w *World, nodes []*node)) {
	t.Helper()
	cfg.Rooms, cfg.Replace, cfg.Seed = 1, 6*time.Second, max(cfg.Seed, Seed(t))
	Run(t, cfg, func(w *World) {
		w.mu.Lock()
		w.healed = true // no naps: the links are the only fault
		w.mu.Unlock()
		time.Sleep(8 * time.Second)
		nodes := slices.Clone(w.nodes)
		at := slices.Index(nodes, w.Leader()(w))
		nodes[0], nodes[at] = nodes[at], nodes[0]
		script(w, nodes)
	})
}

func (w *World) require(ok bool, format string, args ...any) {
	if !ok {
		w.fail(fmt.Errorf("%s: %s", fmt.Sprintf(format, args...), w.positions()))
	}
	w.stopIfFailed()
}

// linked reports whether the network has no fault between two nodes.
func (w *World) linked(a, b *node) bool {
	f := w.fabric
	f.mu.Lock()
	defer f.mu.Unlock()
	there, back := link{a.id, b.id}, link{b.id, a.id}
	return !f.cut[there] && !f.cut[back] && !f.filtered[there] && !f.filtered[back]
}

func (w *World) linkedWith(n *node) []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(other *node) bool { return !w.linked(n, other) })
}

// hasHub reports whether one of the voters that the pool began with reaches all nodes.
func (w *World) hasHub() bool {
	voters := w.nodes[:w.cfg.Nodes-w.cfg.Standbys]
	return slices.ContainsFunc(voters, func(n *node) bool { return len(w.linkedWith(n)) == len(w.nodes) })
}

// connectedMajorityServes is an oracle: the nodes that are linked with the leader serve, and include most voters. If a
// voter reaches all nodes, all serve. Each of the others knows that it should send its clients elsewhere.
func (w *World) connectedMajorityServes() {
	time.Sleep(15 * time.Second)
	leader := w.Leader()(w)
	serving := w.linkedWith(leader)
	w.require(len(serving) == len(w.nodes) || !w.hasHub(), "a node is stranded although a voter reaches all nodes")
	voters, votes := w.instance(leader).voters(), 0
	for _, n := range w.nodes {
		r := w.instance(n).raft
		if !slices.Contains(serving, n) {
			w.require(!r.ReachesLeader() && r.MayServeElsewhere(), "%s does not know that it is cut off", n.id)
			continue
		}
		w.serves(n, "links are broken")
		w.require(r.ReachesLeader(), "%s serves and says that it is cut off", n.id)
		if slices.Contains(voters, n.id) {
			votes++
		}
	}
	w.require(votes > len(voters)/2, "only %d of %d voters serve", votes, len(voters))
}

// leadersDoNotAlternate is an oracle: while something happens, the leadership moves no more than some times, and never
// back to a node that has had it.
func (w *World) leadersDoNotAlternate(moves int, during func()) {
	leaders := []event.NodeID{w.Leader()(w).id}
	done := make(chan struct{})
	go func() {
		defer close(done)
		during()
	}()
	for running := true; running; {
		select {
		case <-done:
			running = false
		case <-time.After(100 * time.Millisecond):
		}
		for _, in := range w.running() {
			if in.raft.IsLeader() && in.node == w.Leader()(w) && in.node.id != leaders[len(leaders)-1] {
				leaders = append(leaders, in.node.id)
			}
		}
	}
	distinct := slices.Compact(slices.Sorted(slices.Values(leaders)))
	w.require(len(leaders) <= moves+1 && len(distinct) == len(leaders), "the leaders alternate: %v", leaders)
}

func (w *World) leaderStays(d time.Duration) { w.leadersDoNotAlternate(0, func() { time.Sleep(d) }) }

// recorded counts the events of a kind.
func (w *World) recorded(kind event.Kind) (count int) {
	w.Check()
	for _, e := range w.ledger.events {
		if e.Kind() == kind {
			count++
		}
	}
	return count
}

// One link of the leader breaks, in each way and direction. After one transfer all nodes serve. No session ends, and no
// vote moves.
func TestOneBrokenLink(t *testing.T) {
	for i := range suite.Size(6, 30) { // 30: each pool with each fault in each direction
		cfg, fault, outwards := linkPools[i%len(linkPools)], linkFaults[i%len(linkFaults)], i%2 == 0
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			runLinks(t, cfg, func(w *World, nodes []*node) {
				from, to := nodes[0], nodes[1]
				if i%4 > 1 {
					to = nodes[len(nodes)-1] // a standby, if there is one
				}
				if !outwards {
					from, to = to, from
				}
				w.breakLink(from, to, fault)
				w.leadersDoNotAlternate(1, w.connectedMajorityServes)
				w.leaderStays(25 * time.Second)
				w.fabric.heal()
				w.leaderStays(25 * time.Second)
				w.require(w.recorded(event.KindNodeLost) == 0, "a running node was declared lost")
				w.require(w.recorded(event.KindVotersChosen) == 0, "a vote was lent")
			})
		})
	}
}

// Heartbeats pass such a link, but a long message would stall the follower's log or its commands.
func TestLinkThatDropsLargePackets(t *testing.T) {
	for from := range 2 {
		runLinks(t, Config{Nodes: 3}, func(w *World, nodes []*node) {
			w.fabric.dropLargePackets(nodes[from].id, nodes[1-from].id)
			w.leadersDoNotAlternate(1, func() { time.Sleep(30 * time.Second) })
			w.require(w.Leader()(w) == nodes[2], "the node with the sound links does not lead")
			w.fabric.heal()
		})
	}
}

// Two random links break, so that there may be no voter that reaches all nodes.
func TestTwoBrokenLinks(t *testing.T) {
	for _, seed := range Seeds() {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			cfg := linkPools[seed%uint64(len(linkPools))]
			cfg.Seed = seed
			runLinks(t, cfg, func(w *World, nodes []*node) {
				w.breakLinkOf(nodes[0], w.rng)
				w.breakLinkOf(nodes[w.rng.IntN(3)], w.rng)
				w.leadersDoNotAlternate(2, func() {
					time.Sleep(15 * time.Second) // the leader may have lost its majority, and the next one hand over
					w.connectedMajorityServes()
				})
				w.leaderStays(time.Minute)
			})
		})
	}
}

// No voter reaches all nodes, and each would strand one. The stranded voter keeps its vote, and is declared lost once.
func TestNoVoterReachesAll(t *testing.T) {
	for _, fault := range linkFaults {
		runLinks(t, Config{Nodes: 5, Standbys: 2}, func(w *World, nodes []*node) {
			w.breakLink(nodes[1], nodes[0], fault)
			w.breakLink(nodes[2], nodes[3], fault)
			w.leadersDoNotAlternate(0, w.connectedMajorityServes)
			w.leaderStays(30 * time.Second)
			w.require(w.recorded(event.KindNodeLost) <= 1, "a node was declared lost again and again")
			w.require(w.recorded(event.KindVotersChosen) == 0, "a vote was lent")
		})
	}
}

// A voter reaches only a standby, which gets its vote and then leads. The standby must not give both back.
func TestStandInReachesAll(t *testing.T) {
	runLinks(t, Config{Nodes: 4, Standbys: 1}, func(w *World, nodes []*node) {
		w.breakLink(nodes[2], nodes[0], dropsBothWays)
		w.breakLink(nodes[2], nodes[1], dropsBothWays)
		w.leadersDoNotAlternate(1, func() { time.Sleep(90 * time.Second) })
		w.serves(nodes[2], "it reaches only the stand-in")
		w.fabric.heal()
		w.await("the votes are back", func() bool { return w.votersAre("[n1 n2 n3] []") })
	})
}

func TestDrainedNodeLeadsUntilTheRepair(t *testing.T) {
	runLinks(t, Config{Nodes: 3}, func(w *World, nodes []*node) {
		nodes[2].drained.Store(true)
		w.breakLink(nodes[0], nodes[1], dropsBothWays)
		w.leadersDoNotAlternate(1, func() {
			w.connectedMajorityServes()
			time.Sleep(45 * time.Second)
			w.fabric.heal() // too briefly for trust
			time.Sleep(15 * time.Second)
			w.breakLink(nodes[0], nodes[1], dropsBothWays)
			time.Sleep(15 * time.Second)
		})
		w.fabric.heal()
		time.Sleep(30 * time.Second)
		w.await("the drained node leads no more", func() bool { return w.Leader()(w) != nodes[2] })
	})
}

// Of the voters that reach all nodes, the first is drained and the disk of the second hangs.
func TestFitCandidateIsChosen(t *testing.T) {
	runLinks(t, Config{Nodes: 6}, func(w *World, nodes []*node) {
		nodes[2].drained.Store(true)
		w.breakLink(nodes[0], nodes[1], dropsBothWays)
		time.Sleep(6 * time.Second)
		nodes[3].slow.Store(time.Now().Add(8 * time.Second).UnixNano())
		w.instance(nodes[0]).insist(chat.Request{Origin: chat.Origin{By: "admin:sim", Node: nodes[0].id, Trusted: true},
			Command: &chat.CreateUser{User: userName(maxClients), Info: event.UserInfo{Enabled: true}}})
		time.Sleep(7 * time.Second)
		w.require(slices.Contains(nodes[4:], w.Leader()(w)), "no fit voter leads")
	})
}

func TestTransferToABrokenLinkIsRefused(t *testing.T) {
	runLinks(t, Config{Nodes: 3}, func(w *World, nodes []*node) {
		w.breakLink(nodes[1], nodes[2], dropsOneWay)
		w.leaderStays(6 * time.Second)
		leader := w.instance(nodes[0])
		err := leader.raft.Transfer(leader.ctx, nodes[1].id)
		w.require(errors.Is(err, raftnode.ErrBrokenLink), "the transfer ends with %v", err)
		err = leader.raft.MayResign(leader.ctx)
		w.require(errors.Is(err, raftnode.ErrBrokenLink), "MayResign returns %v", err)
		w.fabric.heal()
		err = leader.raft.MayResign(leader.ctx)
		w.require(err == nil, "after the repair, MayResign returns %v", err)
		err = leader.raft.Transfer(leader.ctx, nodes[1].id)
		w.require(err == nil, "after the repair, the transfer ends with %v", err)
	})
}

// A node without a majority sends its clients away only if the other nodes may be serving.
func TestLoneNode(t *testing.T) {
	runLinks(t, Config{Nodes: 3}, func(w *World, nodes []*node) {
		lone := w.instance(nodes[1]).raft
		w.Isolate(func(*World) *node { return nodes[1] })(w)
		time.Sleep(15 * time.Second)
		w.require(lone.MayServeElsewhere(), "an isolated node keeps its clients")
		w.require(w.recorded(event.KindNodeLost) == 1, "an isolated node is not declared lost")
		w.fabric.heal()
		time.Sleep(5 * time.Second)
		w.powerOff(nodes[0])
		w.powerOff(nodes[2])
		time.Sleep(15 * time.Second)
		w.require(!lone.MayServeElsewhere(), "a node sends its clients to nodes that have ended")
		w.powerOn(nodes[0])
		w.powerOn(nodes[2])
	})
}

// A link of the leader fails again and again, each time too briefly for a transfer.
func TestFlappingLink(t *testing.T) {
	runLinks(t, Config{Nodes: 3}, func(w *World, nodes []*node) {
		w.leadersDoNotAlternate(1, func() {
			for range 8 {
				w.breakLink(nodes[0], nodes[1], dropsBothWays)
				time.Sleep(7 * time.Second)
				w.fabric.heal()
				time.Sleep(7 * time.Second)
			}
		})
		w.require(w.Leader()(w) == nodes[2], "the node with the sound links does not lead")
		w.require(w.recorded(event.KindNodeLost) == 0, "a running node was declared lost")
	})
}

// The two links of one node fail in turn, so the leader is always the wrong one.
func TestLinksThatFailInTurn(t *testing.T) {
	runLinks(t, Config{Nodes: 3}, func(w *World, nodes []*node) {
		w.leadersDoNotAlternate(1, func() {
			for turn := range 10 {
				w.breakLink(nodes[turn%2], nodes[2], dropsBothWays)
				time.Sleep(15 * time.Second)
				w.fabric.heal()
			}
		})
	})
}
