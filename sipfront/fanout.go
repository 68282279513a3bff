package sipfront

import (
	"context"
	"fmt"

	"parley/log/event"
	"parley/projections/chat"
)

// Applied must be called with each run of events that this node's state has folded, in log order, with the states
// before and after it. It passes the run to the shards, which make the messages. It waits only if the shards are a
// thousand runs behind. The caller must not skip a run, because clients would miss messages.
func (f *Front) Applied(batch []event.Envelope, before, after *chat.State) {
	if len(batch) == 0 {
		return
	}
	r := f.newRun(batch, before, after)
	lost := false
	for i := range batch {
		e := &batch[i]
		switch ev := e.Event.(type) {
		case *event.Parted:
			if e.Node == f.cfg.Node {
				f.ledger.parted(endpointKey{e.By, ev.Endpoint}, e.Room, ev.Reason, e.Offset)
			}
		case *event.NodeLost:
			lost = lost || e.Node == f.cfg.Node && uint64(ev.Incarnation) == f.incarnation.Load()
		case *event.NodeStarted:
			known := f.incarnation.Load()
			lost = lost || e.Node == f.cfg.Node && known != 0 && uint64(ev.Incarnation) > known
		}
	}
	f.turnOut(batch, after)
	f.notifier.Applied(batch, before, after)
	for _, s := range f.shards {
		select {
		case s.slots <- struct{}{}:
		case <-f.stop:
			return
		}
		if !s.inbox.Put(task{run: r}) {
			return
		}
	}
	if lost {
		f.lostOurselves()
	}
	f.noteIncarnation(after)
}

// WaitFor waits until everything up to an offset is applied and sent to the clients: messages are queued for their
// receivers, and users who were removed from a room get no more messages of it.
func (f *Front) WaitFor(ctx context.Context, at event.Offset) error {
	left := make(chan struct{}, len(f.shards))
	for _, s := range f.shards {
		s.after(at, func(*shard) { left <- struct{}{} })
	}
	for range f.shards {
		select {
		case <-left:
		case <-f.stop: // no more messages are sent
			return nil
		case <-ctx.Done():
			return fmt.Errorf("event %d is not sent to all clients yet: %w", at, ctx.Err())
		}
	}
	return nil
}

// lostOurselves closes all flows, because the pool has ended the sessions of this node and every client must sign in
// again. Clients do that by themselves only after their connection was closed (seen of pidgin-sipe).
func (f *Front) lostOurselves() {
	f.log.Error("the pool has declared this node lost: closing all SIP connections")
	f.ledger.forgetAll()
	f.disconnectAll()
}

// disconnectAll closes all flows. Clients that cannot see that get a goodbye first.
func (f *Front) disconnectAll() {
	for _, d := range f.ledger.dialogs() {
		if d.client.blind() {
			f.dismiss(d, event.PartClosed, closedNodeLost)
		}
	}
	for _, c := range f.conns() {
		if c.Shared() {
			c.Finish(closedNodeLost)
		} else {
			c.Close(closedNodeLost)
		}
	}
}

const closedNodeLost = "node_lost"
