package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"parley/log/event"
)

// Leader targets the leader, or a random node if there is none.
func (w *World) Leader() Target {
	return func(w *World) *node {
		var leader *node
		var term uint64
		for _, in := range w.running() {
			if t := in.raft.Term(); in.raft.IsLeader() && t >= term { // an old leader may not know yet that it has been replaced
				leader, term = in.node, t
			}
		}
		if leader == nil {
			return w.Any()(w)
		}
		return leader
	}
}

// Any targets a random node.
func (w *World) Any() Target {
	return func(w *World) *node { return w.nodes[w.rng.IntN(len(w.nodes))] }
}

// Isolate cuts the links between a node and all others, in both directions.
func (w *World) Isolate(t Target) Step {
	return func(w *World) {
		n := t(w)
		w.note("%s is cut off from all other nodes", n.id)
		for _, other := range w.nodes {
			if other != n {
				w.fabric.sever(n.id, other.id)
				w.fabric.sever(other.id, n.id)
			}
		}
	}
}

// OneWay cuts only the links from a node to the others: it still receives.
func (w *World) OneWay(t Target) Step {
	return func(w *World) {
		n := t(w)
		w.note("%s receives from the other nodes, but cannot send to them", n.id)
		for _, other := range w.nodes {
			if other != n {
				w.fabric.sever(n.id, other.id)
			}
		}
	}
}

// linkFault is a way in which the link from one node to another breaks.
type linkFault string

const (
	dropsBothWays    linkFault = "drops all packets in both directions"
	dropsOneWay      linkFault = "drops all packets"
	dropsConnections linkFault = "drops new connections"
)

var linkFaults = []linkFault{dropsBothWays, dropsOneWay, dropsConnections}

// breakLink breaks the link between two nodes, and no other.
func (w *World) breakLink(from, to *node, fault linkFault) {
	w.note("the link from %s to %s %s", from.id, to.id, fault)
	switch fault {
	case dropsBothWays:
		w.fabric.sever(from.id, to.id)
		w.fabric.sever(to.id, from.id)
	case dropsOneWay:
		w.fabric.sever(from.id, to.id)
	case dropsConnections:
		w.fabric.filter(from.id, to.id)
	}
}

// breakLinkOf breaks the link between a node and a random other one, in a random way. It returns the other node.
func (w *World) breakLinkOf(n *node, rng *rand.Rand) *node {
	other := w.nodes[(slices.Index(w.nodes, n)+1+rng.IntN(len(w.nodes)-1))%len(w.nodes)]
	ends := []*node{n, other}
	first := rng.IntN(2)
	w.breakLink(ends[first], ends[1-first], linkFaults[rng.IntN(len(linkFaults))])
	return other
}

// Split cuts the pool into two random parts.
func (w *World) Split() Step {
	return func(w *World) {
		side := map[*node]bool{}
		for _, n := range w.nodes {
			side[n] = w.rng.IntN(2) == 0
		}
		w.note("the network is split into two parts")
		for _, a := range w.nodes {
			for _, b := range w.nodes {
				if side[a] != side[b] {
					w.fabric.sever(a.id, b.id)
				}
			}
		}
	}
}

// Hang makes a node accept streams and never answer, like a stopped process.
func (w *World) Hang(t Target) Step {
	return func(w *World) {
		n := t(w)
		w.note("%s accepts connections and does not answer", n.id)
		w.fabric.hang(n.id)
	}
}

// Pause is Hang for some time, which is around the point at which the others lose their patience.
func (w *World) Pause(t Target) Step {
	return func(w *World) {
		n := t(w)
		d := time.Duration(w.rng.Int64N(int64(2 * time.Second)))
		w.note("%s pauses for %v", n.id, d)
		w.fabric.hang(n.id)
		w.work.Go(func() {
			time.Sleep(d)
			w.fabric.resume(n.id)
		})
	}
}

// Refuse makes a running node look dead, as a firewall does that resets its connections and rejects new ones.
func (w *World) Refuse(t Target) Step {
	return func(w *World) {
		n := t(w)
		w.note("the connections of %s are reset, and new ones to it are refused", n.id)
		w.fabric.refuse(n.id)
	}
}

// Stall makes the disk of a node hang for some seconds, and raft's main loop with it.
func (w *World) Stall(t Target) Step {
	return func(w *World) {
		n := t(w)
		d := time.Duration(w.rng.Int64N(int64(6 * time.Second)))
		w.note("the disk of %s hangs for %v", n.id, d)
		n.slow.Store(time.Now().Add(d).UnixNano())
	}
}

// Heal restores all links.
func (w *World) Heal() Step {
	return func(w *World) {
		w.note("all nodes can reach each other again")
		w.fabric.heal()
	}
}

// CrashLosing simulates a power loss of a node. The given percentage of its unsynced data is lost, at random. The
// node restarts within four seconds.
func (w *World) CrashLosing(t Target, percent int) Step {
	return func(w *World) { w.crash(t(w), percent, nil) }
}

// Copy makes a copy of a node's disk, like a backup of the running node.
func (w *World) Copy(t Target) Step {
	return func(w *World) {
		if n := t(w); w.instance(n) != nil {
			w.note("a copy of the disk of %s is made", n.id)
			n.past = append(n.past, n.disk.copy(w.place(), w.rng))
		}
	}
}

// Lose crashes a node and gives it a new disk, or an older copy of its disk. It does nothing if a majority of the
// voters would not have its disks any more, because acknowledged events may be lost then.
func (w *World) Lose(t Target, back bool) Step {
	return func(w *World) {
		n := t(w)
		if !w.spares(n) {
			return
		}
		n.bare = true
		if back && len(n.past) > 0 {
			i := w.rng.IntN(len(n.past))
			w.note("%s gets an older copy of its disk: copy %d of %d", n.id, i+1, len(n.past))
			w.crash(n, 0, func(*disk) *disk { return n.past[i].copy(w.place(), w.rng) })
			return
		}
		w.note("%s gets a new disk", n.id)
		w.crash(n, 0, func(*disk) *disk { return newDisk(w.place()) })
	}
}

// spares reports whether a majority of the voters still has its disks if this node loses its own. Nodes may know
// different memberships; it must be true for each of them.
func (w *World) spares(n *node) bool {
	kept := map[event.NodeID]bool{}
	for _, other := range w.nodes {
		if in := w.instance(other); in != nil {
			if other.bare && in.raft.HasVote() {
				other.bare = false
			}
			other.knew = in.voters()
		}
		kept[other.id] = other != n && !other.bare
	}
	for _, other := range w.nodes {
		left := 0
		for _, id := range other.knew {
			if kept[id] {
				left++
			}
		}
		if len(other.knew) > 0 && left <= len(other.knew)/2 {
			return false
		}
	}
	return w.instance(n) != nil && !n.bare
}

// CrashAll simulates a power loss of all nodes at once.
func (w *World) CrashAll(percent int) Step {
	return func(w *World) {
		for _, n := range w.nodes {
			w.crash(n, percent, nil)
		}
	}
}

// cut ends an instance like a power loss.
func (w *World) cut(in *instance, percent int) {
	n := in.node
	w.note("%s crashes and loses %d %% of the data that it has not synced", n.id, percent)
	n.knew = in.voters()
	// First disconnect the node, then cut the disk. So everything that other nodes and clients were told had been
	// synced before.
	w.fabric.unplug(n.id)
	in.cancel()
	w.mu.Lock()
	n.run = nil
	w.mu.Unlock()
	n.disk = n.disk.crash(100-percent, w.rng)
}

// crash simulates a power loss of a node. If change is not nil, it replaces the disk before the restart.
func (w *World) crash(n *node, percent int, change func(*disk) *disk) {
	w.crashThen(n, percent, change, nil)
}

// crashThen is crash, and calls before ahead of the restart.
func (w *World) crashThen(n *node, percent int, change func(*disk) *disk, before func() error) {
	in := w.instance(n)
	if in == nil {
		return
	}
	w.cut(in, percent)
	if change != nil {
		n.disk = change(n.disk)
		n.disk.votes.amnesia = w.cfg.amnesia
	}
	back := time.Duration(w.rng.Int64N(int64(4 * time.Second)))
	w.work.Go(func() {
		if err := in.stop(); err != nil { // it still uses the old disk, which no longer matters
			w.note("stopping %s after its crash: %v", n.id, err)
		}
		time.Sleep(back)
		if w.over() {
			return
		}
		if before != nil {
			if err := before(); err != nil {
				w.fail(err)
				return
			}
		}
		w.note("%s starts again", n.id)
		if err := w.boot(n); err != nil {
			w.fail(fmt.Errorf("after a crash: %w", err))
		}
	})
}

// Transfer asks the leader to transfer the leadership.
func (w *World) Transfer() Step {
	return func(w *World) {
		n := w.Leader()(w)
		in := w.instance(n)
		if in == nil {
			return
		}
		w.note("%s is asked to transfer the leadership", n.id)
		w.work.Go(func() {
			ctx, cancel := context.WithTimeout(in.ctx, 5*time.Second)
			defer cancel()
			if err := in.raft.Transfer(ctx, ""); err != nil {
				w.note("%s could not transfer the leadership: %v", n.id, err)
			}
		})
	}
}

// Leap changes the wall clock of a node, forward or back.
func (w *World) Leap(t Target) Step {
	return func(w *World) {
		n := t(w)
		by := time.Duration(w.rng.Int64N(int64(20*time.Second))) - 10*time.Second
		w.note("the clock of %s leaps by %v", n.id, by)
		n.skew.Add(int64(by))
	}
}

// Weather schedules random faults over the given time.
func (w *World) Weather(over time.Duration) {
	if rng := rand.New(rand.NewPCG(w.cfg.Seed, 4)); len(w.nodes) > 1 && over > 0 {
		w.At(time.Duration(rng.Int64N(int64(over))), func(w *World) { w.breakLinkOf(w.Leader()(w), rng) })
	}
	for at := time.Duration(0); at < over; {
		at += 200*time.Millisecond + time.Duration(w.rng.Int64N(int64(1200*time.Millisecond)))
		whom := w.Any()
		if w.rng.IntN(2) == 0 {
			whom = w.Leader()
		}
		switch w.rng.IntN(22) {
		case 0, 1:
			w.At(at, w.Isolate(whom))
		case 2:
			w.At(at, w.OneWay(whom))
		case 3:
			w.At(at, w.Split())
		case 4, 5, 6:
			w.At(at, w.CrashLosing(whom, w.rng.IntN(101)))
		case 7:
			w.At(at, w.Transfer())
		case 8:
			w.At(at, w.Leap(whom))
		case 12:
			w.At(at, w.Copy(whom))
		case 13, 14:
			w.At(at, w.Lose(whom, w.rng.IntN(2) == 0))
		case 15:
			faults := []Step{w.Hang(whom), w.Pause(whom), w.Refuse(whom)}
			w.At(at, faults[w.rng.IntN(len(faults))])
		case 16, 17:
			w.At(at, w.Stall(whom))
		case 18, 19:
			w.At(at, w.Member(w.Any()))
		case 20:
			w.At(at, w.Misplace(w.Any(), w.Any()))
		case 9:
			if w.rng.IntN(4) == 0 {
				w.At(at, w.CrashAll(w.rng.IntN(101)))
			}
		default:
			w.At(at, w.Heal())
		}
	}
}
