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
	"parley/internal/export/verdict"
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

// suspectedLosses returns the losses that this node cannot rule out, and of which the audit log says nothing yet.
func (n *Node) suspectedLosses(ctx context.Context) (losses []verdict.Loss, err error) {
	if n.mayBeRolledBack() {
		losses = append(losses, verdict.Loss{Cause: verdict.Rollback})
	}
	leftOut, err := n.unaccountedNodes(ctx)
	if len(leftOut) > 0 {
		since := slices.Min(slices.Collect(maps.Values(leftOut)))
		losses = append(losses, verdict.Loss{Cause: verdict.Recovery, Since: since})
	}
	return losses, err
}

// unaccountedNodes returns the left-out nodes that may have events beyond the recorded losses, each with the time of
// the last event that its recovery has kept.
func (n *Node) unaccountedNodes(ctx context.Context) (map[event.NodeID]event.Time, error) {
	if n.raft.Recoveries() == 0 {
		return nil, nil
	}
	records, err := n.lossRecords(ctx)
	if err != nil || len(records) == 0 { // the pool serves nobody until the event is written
		return nil, err
	}
	events, err := n.eventsOfKinds(ctx, records[0].Offset, event.KindPoolRecovered, event.KindNodeStarted)
	if err != nil {
		return nil, err
	}
	forks := map[event.NodeID]event.Time{}
	for _, id := range stillAway(events, n.hasShownLog) {
		for _, r := range records {
			if slices.Contains(r.recovered.Lost, id) {
				forks[id] = r.recovered.After
			}
		}
	}
	if command := extendLoss(n.raft.OldHistories(), records); command != nil {
		for _, id := range command.Recovery.Lost {
			forks[id] = command.Recovery.After
		}
	}
	return forks, nil
}

// giveUpNode ends the time in which a left-out node that will not return may have accepted messages. It returns
// chat.ErrNotFound for any other node.
func (n *Node) giveUpNode(ctx context.Context, by event.Principal, id event.NodeID, whatIf bool) error {
	leftOut, err := n.unaccountedNodes(ctx)
	fork, isLeftOut := leftOut[id]
	switch {
	case err != nil:
		return err
	case !isLeftOut:
		return chat.Refuse(chat.CodeNotFound, "there is no node %q in the pool", id)
	case whatIf:
		return nil
	}
	request := n.agent.Request(&chat.RecordRecovery{ExtendsLoss: true, Recovery: event.PoolRecovered{
		Lost: []event.NodeID{id}, After: fork, Reason: fmt.Sprintf("%s has removed %s for good", by, id)}})
	out, err := n.agent.Do(ctx, request)
	if err != nil {
		return err
	}
	return n.views.CatchUp(ctx, out.Offset)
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
