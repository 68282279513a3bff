package sim

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
)

var siteSeeds = flag.Uint64("sim.sites", 4, "number of seeds with two sites")

// twoSites has three voters and a standby at one site, and two standbys at the other, which come first in the membership.
func twoSites(seed uint64) Config {
	return Config{Nodes: 6, Standbys: 3, Remote: 2, Rooms: 1, Replace: time.Second, Seed: seed}
}

// restartsThenLoss restarts nodes one after the other, most of them for so long that they lose their votes. The site without votes is
// lost while the last one is down, or just after its start. The pool must go on, and the votes must return.
func restartsThenLoss(w *World) {
	home, remote := []*node{w.nodes[0], w.nodes[1], w.nodes[2], w.nodes[5]}, w.nodes[3:5]
	pause := func(least, most time.Duration) { time.Sleep(least + time.Duration(w.rng.Int64N(int64(most-least)))) }
	w.Clients(1, Posts(3))
	var down *node
	for range 2 + w.rng.IntN(2) {
		if down != nil {
			w.powerOn(down)
			pause(0, 2500*time.Millisecond) // so the next one also hits a vote on its way back
		}
		if down = home[w.rng.IntN(len(home))]; w.rng.IntN(3) == 0 {
			down = w.Leader()(w)
		}
		w.powerOff(down)
		pause(time.Second, 4*time.Second)
	}
	if w.rng.IntN(2) == 0 {
		w.powerOn(down)
	}
	for _, n := range remote {
		w.Isolate(func(*World) *node { return n })(w)
	}
	w.serves(slices.DeleteFunc(slices.Clone(home), func(n *node) bool { return n == down })[0], "the site without votes is lost")
	if w.instance(down) == nil {
		w.powerOn(down)
	}
	w.await("the votes are back", func() bool { return w.votersAre("[n1 n2 n3] []") })
}

func TestSites(t *testing.T) {
	suite.Long(t)
	for seed := Seed(t); seed <= cmp.Or(*onlySeed, *siteSeeds); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			Run(t, twoSites(seed), restartsThenLoss)
		})
	}
}

// If the first standby gets the vote and keeps it, the same script stops the pool. About one run in twenty does so, and
// a seed does not fix the order of goroutines, so the limit is far above the number of runs that are usually needed.
func TestWanderingVotesAreFound(t *testing.T) {
	suite.Long(t)
	for seed := uint64(1); seed <= 500; seed++ {
		cfg := twoSites(seed)
		cfg.wandering = true
		if _, err := explore(t, cfg, restartsThenLoss); err != nil && strings.Contains(err.Error(), "the site without votes is lost") {
			return
		}
	}
	t.Error("no seed has stopped the pool")
}

// What an operator does while a vote is lent is not undone.
func TestChoiceWhileLent(t *testing.T) {
	for want, change := range map[string]func(in *instance) error{
		"[n1 n2 n4] []":    func(in *instance) error { return in.raft.Demote(in.ctx, "n3") },
		"[n1 n2 n3 n4] []": func(in *instance) error { return in.raft.Promote(in.ctx, "n4") },
	} {
		Run(t, Config{Nodes: 4, Standbys: 1, Rooms: 1, Replace: time.Second, Seed: Seed(t)}, func(w *World) {
			w.powerOff(w.nodes[2])
			w.await("n4 stands in", func() bool { return w.votersAre("[n1 n2 n4] [n1 n2 n3]") })
			w.await("the change is made", func() bool { in := w.instance(w.Leader()(w)); return in != nil && change(in) == nil })
			w.powerOn(w.nodes[2])
			time.Sleep(5 * time.Second)
			w.await("the voters are "+want, func() bool { return w.votersAre(want) })
		})
	}
}

// A leader that nobody can call hands over, also if the streams that it has go on.
func TestUncalledLeader(t *testing.T) {
	for _, keep := range []bool{false, true} {
		Run(t, Config{Nodes: 3, Rooms: 1, Seed: Seed(t)}, func(w *World) {
			deaf := w.Leader()(w)
			w.fabric.wall(deaf.id, keep)
			for _, n := range w.nodes {
				if r := w.instance(n).raft; n != deaf {
					r.Stream(r.Term()) // it needs a new stream for its commands
					w.serves(n, "the leader cannot be called")
				}
			}
		})
	}
}

func (w *World) powerOff(n *node) {
	in := w.instance(n)
	w.cut(in, 50)
	if err := in.stop(); err != nil { // it still uses the old disk, which no longer matters
		w.note("stopping %s after its crash: %v", n.id, err)
	}
}

func (w *World) powerOn(n *node) {
	w.note("%s starts again", n.id)
	if err := w.boot(n); err != nil {
		w.fail(err)
	}
	w.Check()
}

// await fails unless a condition becomes true within half a minute.
func (w *World) await(what string, done func() bool) {
	for end := time.Now().Add(30 * time.Second); !done(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			w.fail(fmt.Errorf("waited in vain: %s: %s", what, w.positions()))
		}
		w.stopIfFailed()
	}
}

// serves waits until the pool commits a command that a node submits.
func (w *World) serves(n *node, although string) {
	in, done := w.instance(n), make(chan struct{})
	in.work.Go(func() {
		defer close(done)
		in.insist(chat.Request{Origin: chat.Origin{By: "admin:sim", Node: n.id, Trusted: true}, Command: &chat.PlacePool{Site: string(n.id)}})
	})
	w.await(fmt.Sprintf("%s serves although %s", n.id, although), func() bool {
		select {
		case <-done:
			return true
		default:
			return false
		}
	})
}

// votersAre compares the leader's voters and its recorded choice.
func (w *World) votersAre(want string) bool {
	in := w.instance(w.Leader()(w))
	return in != nil && in.raft.IsLeader() && fmt.Sprint(slices.Sorted(slices.Values(in.voters())), in.rooms.Current().ChosenVoters()) == want
}

// wall lets no node call one. Its own calls work. keep says that the streams which others have opened go on.
func (f *fabric) wall(id event.NodeID, keep bool) {
	var ended []*conn
	f.update(func() {
		f.walled[id] = true
		for c := range f.conns {
			if c.self == id && !keep {
				ended = append(ended, c)
			}
		}
	})
	for _, c := range ended {
		c.Close()
	}
}
