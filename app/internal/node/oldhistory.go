package node

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"time"

	"parley/app/internal/datadir/orders"
	"parley/internal/base/jobs"
	"parley/internal/export/disclosure"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
)

// The event of a recovery tells proofs that events up to its own time may be lost. If the left-out nodes went on after
// that time, a further event extends the loss. Every node that knows of such events sees to that, so it does not matter
// which one leads.

// countPatience is how long a left-out node may take to count its events, before the pool assumes the worst.
const countPatience = event.Time(30 * time.Second)

// recordOldHistories returns the function of the job that extends losses.
func (n *Node) recordOldHistories() jobs.Func {
	var rejoined *orders.Rejoined
	hasRead := false
	return func(ctx context.Context) (err error) {
		if !hasRead {
			if rejoined, err = orders.ReadRejoined(n.cfg.Data); err != nil {
				return err
			}
			hasRead = true
		}
		if rejoined != nil && rejoined.Tail.End != 0 {
			n.raft.NoteOwnOldHistory(rejoined.Tail)
		}
		histories := slices.DeleteFunc(n.raft.OldHistories(), func(h raftnode.OldHistory) bool {
			return h.Guessed && n.raft.Now()-h.Learned < countPatience
		})
		if len(histories) == 0 {
			return nil
		}
		records, err := n.lossRecords(ctx)
		if err != nil {
			return err
		}
		if command := extendLoss(histories, records); command != nil {
			return n.submitLoss(ctx, command, records[len(records)-1].Chain)
		}
		return nil
	}
}

// submitLoss derives the command's id from the last record, so that of several nodes only the first has an effect.
func (n *Node) submitLoss(ctx context.Context, command *chat.RecordRecovery, lastRecord fmt.Stringer) error {
	request := n.agent.Request(command)
	id := sha256.Sum256(fmt.Append(nil, "extend the loss after ", lastRecord))
	copy(request.ID[:], id[:])
	out, err := n.agent.Do(ctx, request)
	if err != nil {
		return fmt.Errorf("record that %s: %w", command.Recovery.Reason, err)
	}
	return n.views.CatchUp(ctx, out.Offset)
}

// eventsOfKinds returns the events of some kinds, from an offset on.
func (n *Node) eventsOfKinds(ctx context.Context, first event.Offset, kinds ...event.Kind) ([]event.Envelope, error) {
	return disclosure.EventsOfKinds(ctx, n.prover, n.views.Postings.Rows, first, n.views.State().Offset(), kinds...)
}

// lossRecord is an event of the kind PoolRecovered.
type lossRecord struct {
	event.Envelope
	recovered *event.PoolRecovered
	paused    bool // it extends a loss, and has paused deletion again
}

func (n *Node) lossRecords(ctx context.Context) ([]lossRecord, error) {
	events, err := n.eventsOfKinds(ctx, 1, event.KindPoolRecovered, event.KindDeletionPaused)
	return lossRecordsOf(events), err
}

func lossRecordsOf(events []event.Envelope) (records []lossRecord) {
	for _, e := range events {
		switch v := e.Event.(type) {
		case *event.PoolRecovered:
			records = append(records, lossRecord{Envelope: e, recovered: v})
		case *event.DeletionPaused:
			last := len(records) - 1
			if last >= 0 && e.Offset == records[last].Offset+1 && v.Cause == event.PausedByRecovery {
				records[last].paused = true
			}
		}
	}
	return records
}

// coversHoldsOf reports whether the record has made an operator look for the legal holds that a node may have. The
// pause for another node does not count: the operator may have ended it before this node returned.
func (r lossRecord) coversHoldsOf(id event.NodeID) bool {
	return !r.recovered.ExtendsLoss() || r.paused && slices.Contains(r.recovered.Lost, id)
}

// extendLoss returns the command for the old histories that go on beyond the recorded losses, or nil.
func extendLoss(histories []raftnode.OldHistory, records []lossRecord) *chat.RecordRecovery {
	command := &chat.RecordRecovery{ExtendsLoss: true}
	loss := &command.Recovery
	for _, h := range histories {
		first := slices.IndexFunc(records, func(r lossRecord) bool { return r.Index > h.Recovery.Index })
		if first < 0 { // the recovery's own event is still to come
			continue
		}
		fork, end := records[first].recovered.After, min(h.End, h.Learned)
		if h.Guessed && end == 0 {
			end = h.Learned
		}
		covers := func(r lossRecord) bool {
			return r.recovered.After <= fork && end <= r.At && (!h.Holds || r.coversHoldsOf(h.Node))
		}
		if slices.ContainsFunc(records[first:], covers) {
			continue
		}
		if len(loss.Lost) == 0 || fork < loss.After {
			loss.After = fork
		}
		loss.Lost, command.Pauses = append(loss.Lost, h.Node), command.Pauses || h.Holds
	}
	if len(loss.Lost) == 0 {
		return nil
	}
	slices.Sort(loss.Lost)
	loss.Lost = slices.Compact(loss.Lost)
	loss.Reason = event.And(loss.Lost) + " went on after the pool was recovered"
	return command
}

// unrecordedLoss warns the sender of a proof while the audit log may understate what a recovery has lost.
func (n *Node) unrecordedLoss(ctx context.Context) string {
	const effect = ", so proofs can lack messages without saying so. "
	const unreadable = "this node cannot read the pool's recoveries" + effect + "Let an operator run `parley doctor`"
	if n.raft.Recoveries() == 0 {
		return ""
	}
	records, err := n.lossRecords(ctx)
	if err != nil {
		return unreadable
	}
	if len(records) == 0 { // the pool serves nobody until the event is written
		return ""
	}
	if command := extendLoss(n.raft.OldHistories(), records); command != nil {
		return command.Recovery.Reason + ", and the audit log does not say so yet" + effect + "Repeat this in a minute"
	}
	events, err := n.eventsOfKinds(ctx, records[0].Offset, event.KindPoolRecovered, event.KindNodeStarted)
	if err != nil {
		return unreadable
	}
	if away := stillAway(events, n.hasShownLog); len(away) > 0 {
		return "the pool was recovered without " + event.And(away) + ", and cannot tell yet whether people went on " +
			"posting there" + effect + "Ask an operator before you hand over a proof for the time since the recovery"
	}
	return ""
}

// stillAway returns the nodes that a recovery left out, and of whose later events the pool knows nothing. events has
// the recoveries, and the starts of nodes.
func stillAway(events []event.Envelope, hasShownLog func(id event.NodeID, since event.Time) bool) []event.NodeID {
	away := map[event.NodeID]event.Time{}
	for _, e := range events {
		recovered, ok := e.Event.(*event.PoolRecovered)
		switch {
		case !ok:
			delete(away, e.Node)
		case recovered.NewPool(): // it never meets the nodes of the old one
			clear(away)
		case recovered.ExtendsLoss():
			for _, id := range recovered.Lost {
				delete(away, id)
			}
		default:
			for _, id := range recovered.Lost {
				away[id] = e.At
			}
		}
	}
	maps.DeleteFunc(away, hasShownLog)
	return slices.Sorted(maps.Keys(away))
}

// hasShownLog reports whether this node has learned what the log of a left-out node holds.
func (n *Node) hasShownLog(id event.NodeID, since event.Time) bool {
	agrees := func(r raftnode.Returned) bool { return r.ID == id && r.Agrees() }
	isNoted := func(h raftnode.OldHistory) bool { return h.Node == id && h.Learned >= since }
	return slices.ContainsFunc(n.raft.Returned(), agrees) || slices.ContainsFunc(n.raft.OldHistories(), isNoted)
}
