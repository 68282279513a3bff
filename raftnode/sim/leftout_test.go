package sim

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/log"
)

// The voters' site loses power, and the operator recovers the pool on the standby. Later the old site returns with its
// disks, before or after its link, and perhaps added again. It never stops the recovered pool.
func TestLostSiteReturns(t *testing.T) {
	for seed := uint64(1); seed <= suite.Size[uint64](4, 16); seed++ {
		beforeItsLink, addedAgain := seed%2 == 1, seed%4 >= 2
		Run(t, Config{Nodes: 4, Standbys: 1, Seed: seed}, func(w *World) {
			w.Clients(4, Posts(40))
			time.Sleep(time.Second + time.Duration(w.rng.Int64N(int64(2*time.Second))))
			old := w.failOver()
			defer old.shutdown()
			survivor := w.instance(w.nodes[3])
			w.await("the survivor leads", func() bool { return survivor.home() != 0 })
			for _, n := range old.nodes[:3] {
				if addedAgain {
					w.must(survivor.raft.AddStandby(survivor.ctx, n.id, string(n.id)))
				}
				if beforeItsLink {
					w.fabric.sever(n.id, survivor.node.id)
					w.fabric.sever(survivor.node.id, n.id)
				}
			}
			for _, n := range old.nodes[:3] {
				w.must(old.boot(n))
			}
			if beforeItsLink {
				old.Clients(2, Posts(5))
				time.Sleep(5*time.Second + time.Duration(w.rng.Int64N(int64(5*time.Second))))
				w.fabric.heal()
			}
			w.expectUndisturbed(survivor, old)
			w.rejoin(old, beforeItsLink)
		})
	}
}

// must ends the simulation after an error.
func (w *World) must(err error) {
	if err != nil {
		w.fail(err)
	}
	w.stopIfFailed()
}

// failOver cuts the power, and recovers the pool on the last node. It returns the other nodes as a world of their own
// on the same network, because their events and clients do not count in the recovered pool.
func (w *World) failOver() (old *World) {
	w.Check()
	for _, in := range w.running() {
		w.cut(in, 50)
		w.work.Go(func() { _ = in.stop() }) // it still uses the disk from before the cut
	}
	survivor := w.nodes[len(w.nodes)-1]
	l, err := log.Open("log", log.Options{FS: survivor.disk.copy("", w.rng).fs, ReadOnly: true})
	w.must(err)
	_, err = l.Assume(l.LastIndex())
	w.ledger.cut(w.ledger.common(l))
	w.must(errors.Join(err, l.Close()))
	w.must(survivor.continueAlone())
	w.must(w.boot(survivor))

	old = newWorld(w.cfg)
	old.fabric, old.clients = w.fabric, w.clients
	for i, n := range w.nodes {
		old.nodes[i].disk = n.disk
	}
	return old
}

// expectUndisturbed checks the invariant: the recovered pool keeps its leader and accepts commands, and the old pool
// stops.
func (w *World) expectUndisturbed(leader *instance, old *World) {
	term := leader.raft.Term()
	for range 150 {
		time.Sleep(100 * time.Millisecond)
		if why, _ := leader.raft.Dispute(); why != "" || leader.raft.Term() != term {
			w.must(fmt.Errorf("the old site has stopped the recovered pool: term %d after %d, dispute %q",
				leader.raft.Term(), term, why))
		}
	}
	w.Check()
	for _, in := range old.running() {
		if in.raft.IsLeader() {
			w.must(fmt.Errorf("%s still leads its old pool", in.node.id))
		}
	}
	old.mu.Lock()
	failure := old.failure
	old.mu.Unlock()
	w.must(failure)
}

// rejoin moves the old nodes back into the pool: with an empty disk if they are fenced, and otherwise with their data.
func (w *World) rejoin(old *World, mustBeFenced bool) {
	for i, in := range old.running() {
		fenced := in.raft.Fenced() != ""
		if mustBeFenced && !fenced {
			w.must(fmt.Errorf("%s has run as the old pool, and is not fenced", in.node.id))
		}
		old.cut(in, 0)
		_ = in.stop() // it still uses the disk from before the cut
		w.nodes[i].disk = in.node.disk
		if fenced {
			w.nodes[i].disk = newDisk(w.place())
		}
	}
	for _, n := range w.nodes[:len(w.nodes)-1] {
		w.must(w.boot(n))
	}
}
