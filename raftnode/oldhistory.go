package raftnode

import (
	"slices"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/lineage"
	"parley/raftnode/suffrage"
)

// OldHistory is what a node of a recovered pool has learned about the events that only a left-out node has. It is
// stored, so that it outlasts restarts and that node's data.
type OldHistory struct {
	Node event.NodeID `json:"node"`
	suffrage.Tail
	// Guessed says that the node has not counted its events. End is then the end of its log.
	Guessed bool       `json:"guessed,omitempty"`
	Learned event.Time `json:"learned"` // by the pool's clock, which End may be ahead of
}

// OldHistories returns what this node has learned of the nodes that the recoveries in its log have left out.
func (n *Node) OldHistories() []OldHistory {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	own := v.ownLineage().Recoveries
	return slices.DeleteFunc(slices.Clone(v.row.OldHistories), func(h OldHistory) bool {
		return !slices.ContainsFunc(own, func(r suffrage.Recovery) bool { return r.Position == h.Recovery })
	})
}

// GuessTail assumes the worst of a log that was never compared with the pool's.
func GuessTail(l *log.Log) (suffrage.Tail, error) {
	recoveries, err := lineage.Recoveries(l)
	return suffrage.Tail{End: l.LastTime(), Holds: true, Shared: len(recoveries)}, err
}

// NoteOwnOldHistory adds the events that this node has set aside to OldHistories. It does nothing with the result of
// GuessTail until this node has a recovery that those events lack.
func (n *Node) NoteOwnOldHistory(tail suffrage.Tail) {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	if tail.Recovery == (suffrage.Position{}) {
		own := v.ownLineage().Recoveries
		if len(own) <= tail.Shared || own[tail.Shared].Restore {
			return
		}
		tail.Recovery = own[tail.Shared].Position
	}
	v.noteOldHistory(OldHistory{Node: n.cfg.ID, Tail: tail})
}

// noteOldHistoryOf notes the claim of a left-out node whose log differs. The caller has locked mu.
func (v *vouching) noteOldHistoryOf(c suffrage.Claim, state suffrage.LeftOut) {
	own := v.ownLineage()
	recovery, _ := lineage.LeavesOut(own, c.Lineage)
	h := OldHistory{Node: c.Node, Tail: state.Tail}
	if !state.Counted || h.Recovery != recovery.Position {
		h.Tail, h.Guessed = suffrage.Tail{Recovery: recovery.Position, End: c.Written, Holds: true}, true
	}
	v.noteOldHistory(h)
}

// noteOldHistory stores h, unless it has no news. The caller has locked mu.
func (v *vouching) noteOldHistory(h OldHistory) {
	all := slices.Clone(v.row.OldHistories)
	h.Learned = v.node.Now()
	i := slices.IndexFunc(all, func(o OldHistory) bool { return o.Node == h.Node && o.Recovery == h.Recovery })
	switch {
	case i < 0:
		all = append(all, h)
	case all[i].Guessed && !h.Guessed, all[i].Guessed == h.Guessed && h.End > all[i].End:
		all[i] = h
	default:
		return
	}
	v.row.OldHistories = all
	v.save()
}
