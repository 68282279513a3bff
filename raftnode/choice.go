package raftnode

import (
	"context"
	"fmt"
	"slices"

	"parley/log/event"
)

// Choice is what the pool knows of its operators' wishes. Its methods are called while this node leads.
type Choice interface {
	// Voters returns the voters that operators chose, with all that is committed on this node. It is empty while they are the
	// voters of the membership.
	Voters(context.Context) ([]event.NodeID, error)
	// SetVoters records them for all nodes. It must have no effect once another node leads. A pool that cannot record them
	// does nothing: votes then stay with the stand-ins.
	SetVoters(context.Context, []event.NodeID) error
	// Idle reports whether a node is left out of the active servers. A stand-in is like its voter in this, if possible.
	Idle(event.NodeID) bool
}

// noChoice is the Choice of a pool that records none.
type noChoice struct{}

func (noChoice) Voters(context.Context) ([]event.NodeID, error)  { return nil, nil }
func (noChoice) SetVoters(context.Context, []event.NodeID) error { return nil }
func (noChoice) Idle(event.NodeID) bool                          { return false }

// withChoice calls change with the recorded choice, which nothing else changes meanwhile.
func (n *Node) withChoice(ctx context.Context, change func(chosen []event.NodeID) error) error {
	select {
	case n.choosing <- struct{}{}:
		defer func() { <-n.choosing }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if n.cfg.Choice == (noChoice{}) {
		return change(nil)
	}
	if err := n.barrier(ctx, submitBarrier); err != nil { // the last leader may have recorded one
		return err
	}
	chosen, err := n.cfg.Choice.Voters(ctx)
	if err != nil {
		return err
	}
	return change(chosen)
}

// choose makes an operator's change of the membership, after which a node votes or not. A recorded choice is changed first, so
// that the autopilot does not undo it.
func (n *Node) choose(ctx context.Context, id event.NodeID, votes bool, change func(context.Context, event.NodeID) error) error {
	return n.withChoice(ctx, func(chosen []event.NodeID) error {
		if len(chosen) > 0 && n.mayChange() { // a pool with two histories records nothing, and a removal may be the way out
			if err := n.cfg.Choice.SetVoters(ctx, rechosen(chosen, n.Status(), id, votes)); err != nil {
				return fmt.Errorf("record who the voters are: %w", err)
			}
		}
		return change(ctx, id)
	})
}

// rechosen returns the choice with or without a node. If the node leaves an even number behind, its stand-in keeps the vote for good.
func rechosen(chosen []event.NodeID, members []Member, id event.NodeID, votes bool) []event.NodeID {
	out := slices.DeleteFunc(slices.Clone(chosen), func(c event.NodeID) bool { return c == id })
	if votes {
		return append(out, id)
	}
	at := slices.IndexFunc(members, func(m Member) bool { return m.ID == id })
	if at < 0 || len(out) == len(chosen) || len(out)%2 == 1 {
		return out
	}
	for _, m := range members {
		if m.Voter && m.Site == members[at].Site && !slices.Contains(chosen, m.ID) {
			return append(out, m.ID)
		}
	}
	return out
}

// siteOf returns the site that a node has last named. It is stored, so it is also known of a node that is down.
func (v *vouching) siteOf(id event.NodeID) string {
	if id == v.node.cfg.ID {
		return v.node.cfg.Site
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if p := v.live[id]; p != nil {
		return p.claim.Site
	}
	if h, ok := v.heard[id]; ok {
		return h.Claim.Site
	}
	return v.past[id].Site
}
