package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
	"parley/raftnode/evidence"
)

// Recover simulates a fire: all nodes lose their power, and all except those in left lose their disks for good. The
// operator recovers the pool from the remaining disks, as 'parley pool recover' does. All nodes must be running.
func (w *World) Recover(left ...int) Step {
	return func(w *World) {
		if err := w.recover(left); err != nil {
			w.fail(fmt.Errorf("recovery: %w", err))
		}
	}
}

// RecoverEach is Recover by operators who do not know of each other: each of them recovers the pool on another one of the remaining nodes,
// and starts it within three seconds. Only one of these nodes may continue the pool.
func (w *World) RecoverEach(left ...int) Step {
	return func(w *World) {
		w.apart = true
		if err := w.recover(left); err != nil {
			w.fail(fmt.Errorf("recovery: %w", err))
		}
	}
}

// RecoverAlive crashes a node, and the operator recovers the pool on it although the others run. They must go on, and nothing is lost.
func (w *World) RecoverAlive(t Target) Step {
	return func(w *World) {
		n := t(w)
		w.crashThen(n, 0, nil, func() error {
			w.note("the pool is recovered on %s", n.id)
			return n.continueAlone()
		})
	}
}

// continueAlone does what 'parley pool recover' does on the machine of a stopped node.
func (n *node) continueAlone() error {
	l, err := log.Open("log", log.Options{FS: n.disk.fs})
	if err != nil {
		return err
	}
	s, err := raftnode.ReadStable(n.disk.votes)
	if err != nil {
		return errors.Join(err, l.Close())
	}
	members, err := evidence.Node{ID: n.id, Log: l, Stopped: s}.Members()
	if err != nil {
		return errors.Join(err, l.Close())
	}
	r := event.PoolRecovered{Kept: []event.NodeID{n.id}, Reason: "alone"}
	for _, m := range members {
		if m.ID != n.id && !m.Standby {
			r.Lost = append(r.Lost, m.ID)
		}
	}
	return errors.Join(raftnode.RecoverStable(l, n.disk.votes, members, r), l.Close())
}

func (w *World) recover(left []int) error {
	for _, in := range w.running() {
		if err := w.ledger.take(in); err != nil {
			return err
		}
	}
	for _, in := range w.running() {
		w.cut(in, 0)
		w.work.Go(func() {
			if err := in.stop(); err != nil { // it still uses the old disk, which no longer matters
				w.note("stopping %s: %v", in.node.id, err)
			}
		})
	}
	var all []evidence.Node
	for _, i := range left {
		n := w.nodes[i]
		l, err := log.Open("log", log.Options{FS: n.disk.copy("", w.rng).fs, ReadOnly: true})
		if err != nil {
			return err
		}
		defer l.Close() //nolint:errcheck // nothing was written
		s, err := raftnode.ReadStable(n.disk.votes)
		if err == nil {
			_, err = l.Assume(s.Committed())
		}
		if err != nil {
			return err
		}
		all = append(all, evidence.Node{Name: string(n.id), ID: n.id, Log: l, Stopped: s})
	}
	e, err := evidence.Weigh(all)
	if err != nil {
		return err
	}
	best := all[e.Best]
	members, err := best.Members()
	if err != nil {
		return err
	}
	var r event.PoolRecovered
	for _, m := range members {
		switch {
		case m.Standby && m.ID != best.ID:
		case slices.ContainsFunc(all, func(a evidence.Node) bool { return a.ID == m.ID }):
			r.Kept = append(r.Kept, m.ID)
		default:
			r.Lost = append(r.Lost, m.ID)
		}
	}
	r.Reason = "fire"
	for _, a := range all {
		if _, err := a.Log.Assume(a.Log.LastIndex()); err != nil {
			return err
		}
	}
	r.After = best.Log.LastTime()
	last := w.ledger.common(best.Log)
	w.note("the pool continues with the log of %s, up to event %d of %d", best.ID, last, len(w.ledger.events))
	for _, a := range all {
		if had := w.ledger.common(a.Log); had > last {
			return fmt.Errorf("the pool continues after event %d, but %s had committed events up to %d", last, a.ID, had)
		}
	}
	w.ledger.cut(last)
	for i, n := range w.nodes {
		switch {
		case w.apart && slices.Contains(left, i):
			if err := n.continueAlone(); err != nil {
				return err
			}
		case n.id == best.ID:
			l, err := log.Open("log", log.Options{FS: n.disk.fs})
			if err != nil {
				return err
			}
			if err := errors.Join(raftnode.RecoverStable(l, n.disk.votes, members, r), l.Close()); err != nil {
				return err
			}
		case !slices.Contains(left, i):
			n.disk = newDisk(w.place())
		}
	}
	for _, n := range w.nodes {
		if w.apart {
			later := time.Duration(w.rng.Int64N(int64(3 * time.Second)))
			w.work.Go(func() {
				time.Sleep(later)
				if err := w.boot(n); err != nil {
					w.fail(err)
				}
			})
		} else if err := w.boot(n); err != nil {
			return err
		}
	}
	return nil
}

// common returns the last event up to which a log equals the ledger.
func (l *ledger) common(other *log.Log) event.Offset {
	for at := min(other.Head().Offset, event.Offset(len(l.events))); at > 0; at-- {
		if run, err := other.Read(at, 1); err == nil && len(run) == 1 && run[0].Chain == l.events[at-1].Chain {
			return at
		}
	}
	return 0
}

// cut removes the events that were lost with the disks.
func (l *ledger) cut(last event.Offset) {
	for _, e := range l.events[last:] {
		if l.seen[e.Command] > last {
			delete(l.seen, e.Command)
		}
	}
	for at := range l.hashes {
		if at > last {
			delete(l.hashes, at)
		}
	}
	l.events, l.states, l.recovered, l.kept = l.events[:last], l.states[:last+1], time.Now(), last
}

// recordRecovery submits the event that records how the pool was recovered, if this node has one to record. It
// returns false if the caller must try again.
func (in *instance) recordRecovery() bool {
	r, err := in.raft.Recovery()
	if err != nil || r == nil {
		return true
	}
	self := chat.Origin{By: event.NodePrincipal(in.node.id), Trusted: true}
	if _, err, ok := in.submit(chat.Request{Origin: self, Command: &chat.RecordRecovery{Recovery: *r}}); !ok || err != nil {
		return false
	}
	return in.raft.Recovered() == nil
}
