package sim

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
	"parley/raftnode/sequencer"
)

// Member makes the leader change the membership of a node: a standby gets a vote, a voter loses it, or a member is
// removed. A node that is not a member is added. The pool may refuse.
func (w *World) Member(t Target) Step {
	return func(w *World) {
		n, lead := t(w), w.instance(w.Leader()(w))
		if lead == nil {
			return
		}
		out := w.rng.IntN(2) == 0 // remove it if it is a member
		w.changes.Go(func() {
			ctx, cancel := context.WithTimeout(lead.ctx, 5*time.Second)
			defer cancel()
			what, err := lead.alter(ctx, n, out)
			w.note("%s: %s %s: %v", lead.node.id, what, n.id, err)
		})
	}
}

func (in *instance) alter(ctx context.Context, n *node, out bool) (what string, err error) {
	m, member := in.member(n)
	switch {
	case !member:
		return "add", in.raft.AddStandby(ctx, n.id, string(n.id))
	case out:
		return "remove", in.raft.Remove(ctx, n.id)
	case !m.Voter:
		return "promote", in.raft.Promote(ctx, n.id)
	}
	if err := in.raft.MayRemove(n.id); err != nil {
		return "demote", err
	}
	return "demote", in.raft.Demote(ctx, n.id)
}

func (in *instance) member(n *node) (raftnode.Member, bool) {
	for _, m := range in.raft.Status() {
		if m.ID == n.id {
			return m, true
		}
	}
	return raftnode.Member{}, false
}

// Voters implements raftnode.Choice.
func (in *instance) Voters(ctx context.Context) ([]event.NodeID, error) {
	err := in.runner.WaitFor(ctx, in.log.Head().Offset)
	return in.rooms.Current().ChosenVoters(), err
}

// SetVoters implements raftnode.Choice.
func (in *instance) SetVoters(ctx context.Context, nodes []event.NodeID) error {
	done := make(chan error, 1)
	self := chat.Origin{By: event.NodePrincipal(in.node.id), Trusted: true}
	in.seq.Enqueue(chat.Request{Origin: self, Command: &chat.ChooseVoters{Nodes: nodes}}, func(_ sequencer.Outcome[chat.Result], err error) { done <- err })
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Idle implements raftnode.Choice.
func (*instance) Idle(event.NodeID) bool { return false }

// reunite restores the original membership after the last fault. It repeats this until the end, because earlier
// changes that timed out may still take effect.
func (w *World) reunite() {
	for ; !w.over(); time.Sleep(200 * time.Millisecond) {
		lead := w.instance(w.Leader()(w))
		if lead == nil || !lead.raft.IsLeader() {
			continue
		}
		for i, n := range w.nodes {
			m, member := lead.member(n)
			if member && (m.Voter || i >= w.cfg.Nodes-w.cfg.Standbys) {
				continue
			}
			ctx, cancel := context.WithTimeout(lead.ctx, 10*time.Second)
			if _, err := lead.alter(ctx, n, false); err != nil {
				w.note("%s cannot restore the membership of %s: %v", lead.node.id, n.id, err)
			}
			cancel()
		}
	}
}

// Misplace crashes a node, and the operator first starts it with a copy of another node's disk. The node must refuse
// it, and must not change the votes there.
func (w *World) Misplace(t, other Target) Step {
	return func(w *World) {
		n, o := t(w), other(w)
		if n == o || w.instance(n) == nil {
			return
		}
		wrong := o.disk.copy(w.place(), w.rng)
		if len(wrong.votes.rows) == 0 { // no node has used the disk yet
			return
		}
		w.note("%s is started with the disk of %s", n.id, o.id)
		w.crashThen(n, 0, nil, func() error {
			right := n.disk
			defer func() { n.disk = right }()
			n.disk = wrong
			before := maps.Clone(wrong.votes.rows)
			in, err := w.build(n)
			switch {
			case err == nil:
				return errors.Join(fmt.Errorf("%s accepts the disk of %s", n.id, o.id), in.stop())
			case !errors.Is(err, raftnode.ErrForeign):
				return err
			case !maps.EqualFunc(before, wrong.votes.rows, func(a, b []byte) bool { return string(a) == string(b) }):
				return fmt.Errorf("%s refused the disk of %s, but wrote to it", n.id, o.id)
			}
			return nil
		})
	}
}
