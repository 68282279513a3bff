package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// ledger has everything that the pool has committed, as far as a node has shown it.
type ledger struct {
	events []event.Envelope
	seen   map[event.CommandID]event.Offset // of the command's first event
	states []*chat.State                    // the state after each event; states[0] is the empty state
	hashes map[event.Offset][32]byte        // hashes of states, because nodes are often at the same event

	recovered time.Time    // when the operator recovered the pool; zero: never
	kept      event.Offset // last event that the pool had after the recovery
}

// excuses reports whether a command may be missing because a majority lost its disks.
func (l *ledger) excuses(o *op) bool {
	return !l.recovered.IsZero() && !o.ret.After(l.recovered) && o.out.Offset > l.kept
}

// told checks that the log records a recovery after which events may be missing.
func (l *ledger) told() error {
	if l.recovered.IsZero() || slices.ContainsFunc(l.events, func(e event.Envelope) bool { return e.Kind() == event.KindPoolRecovered }) {
		return nil
	}
	return errors.New("the pool was recovered, but its log does not record it")
}

func newLedger() *ledger {
	return &ledger{seen: map[event.CommandID]event.Offset{}, states: []*chat.State{chat.NewState()}, hashes: map[event.Offset][32]byte{}}
}

// take compares the committed log of a node with the ledger, and adds new events.
func (l *ledger) take(in *instance) error {
	// After a crash the mark of a node may be older than before. So each instance is compared from the first event
	// on: a committed event never changes. Events that are already in the ledger are compared only by the chain value
	// at the last of them, which covers all earlier ones. Verify checks at the end that the stored rows have this
	// chain value.
	head := in.log.Head()
	if n := head.Offset; n > 0 && int(n) <= len(l.events) && head.Chain != l.events[n-1].Chain {
		return fmt.Errorf("node %s: the chain value at event %d is %s, but another node has %s", in.node.id, n, head.Chain, l.events[n-1].Chain)
	}
	for at := event.Offset(max(1, len(l.events))); at <= head.Offset; {
		run, err := in.log.Read(at, 1000)
		if err != nil {
			return fmt.Errorf("node %s: %w", in.node.id, err)
		}
		for _, e := range run {
			if e.Offset != at {
				return fmt.Errorf("node %s: the log returned event %d in place of event %d", in.node.id, e.Offset, at)
			}
			at++
			if int(e.Offset) <= len(l.events) {
				if known := l.events[e.Offset-1]; e.Chain != known.Chain || e.At != known.At || e.Leaf != known.Leaf {
					return fmt.Errorf("node %s: event %d is %s with the chain value %s, but another node has %s with %s", in.node.id, e.Offset, e.Kind(), e.Chain, known.Kind(), known.Chain)
				}
				continue
			}
			if err := l.learn(e); err != nil {
				return fmt.Errorf("node %s: %w", in.node.id, err)
			}
		}
	}
	if n := in.log.Void(); n != 0 {
		return fmt.Errorf("node %s: the log has %d committed batches that were made to follow other events, so they had no effect", in.node.id, n)
	}
	return nil
}

func (l *ledger) learn(e event.Envelope) error {
	if n := len(l.events); n > 0 {
		last := l.events[n-1]
		if e.LogTime() < last.LogTime() || (e.LogTime() == last.LogTime() && e.Index != last.Index) {
			return fmt.Errorf("event %d has the log time %s, but the event before it has %s",
				e.Offset, e.LogTime(), last.LogTime())
		}
	}
	if !e.Command.IsZero() {
		first, ok := l.seen[e.Command]
		if ok && l.events[first-1].Index != e.Index {
			return fmt.Errorf("command %x took effect at event %d and again at %d", e.Command, first, e.Offset)
		}
		if !ok {
			l.seen[e.Command] = e.Offset
		}
	}
	s := l.states[len(l.states)-1].Clone()
	if err := s.Fold(e, nil); err != nil {
		return err
	}
	l.events, l.states = append(l.events, e), append(l.states, s)
	return nil
}

// acked checks that every acknowledged command is in the log once, at the offset that its client was told.
func (l *ledger) acked(ops []*op) error {
	for _, o := range ops {
		if !o.acked() || o.kind == opSetup || l.excuses(o) {
			continue
		}
		if at := o.out.Offset; int(at) > len(l.events) {
			return fmt.Errorf("client %d was told that its %s is event %d, but no node has more than %d events", o.client, o.kind, at, len(l.events))
		}
		first, ok := l.seen[o.id]
		switch {
		case ok && l.events[o.out.Offset-1].Command != o.id:
			return fmt.Errorf("client %d was told that its %s is event %d, but it is event %d", o.client, o.kind, o.out.Offset, first)
		case !ok && o.kind != opJoin && o.kind != opPart && o.kind != opLose: // these may need no event
			return fmt.Errorf("client %d was told that its %s is event %d, but that event belongs to another command", o.client, o.kind, o.out.Offset)
		}
		if o.kind != opPost {
			continue
		}
		if p, ok := l.events[o.out.Offset-1].Event.(*event.Posted); !ok || p.MessageID != o.out.Result.MessageID || p.Text != fmt.Sprintf("message %x", o.id) {
			return fmt.Errorf("client %d: event %d is not the message that it posted", o.client, o.out.Offset)
		}
	}
	return nil
}

// sending is a command as its client sent it.
type sending struct {
	id             event.CommandID
	client, dialog int
}

// inOrder checks commands that a client sent on one dialog without waiting for answers. Those that took effect must
// have done so in the order of sending, whether the client got an answer or not.
func (l *ledger) inOrder(sent []sending) error {
	last := map[sending]event.CommandID{}
	for _, s := range sent {
		at, ok := l.seen[s.id]
		if s.dialog == 0 || !ok {
			continue
		}
		on := sending{client: s.client, dialog: s.dialog}
		if before, ok := last[on]; ok && l.seen[before] > at {
			return fmt.Errorf("client %d, dialog %d: command %x was sent before %x and took effect after it, as the events %d and %d",
				s.client, s.dialog, before, s.id, l.seen[before], at)
		}
		last[on] = s.id
	}
	return nil
}

// projected checks the room state of a node, which was folded in parts with crashes in between. It must equal the
// state that is folded from the first event without interruption.
func (l *ledger) projected(in *instance) error {
	if err := in.runner.Err(); err != nil {
		return fmt.Errorf("node %s: room state: %w", in.node.id, err)
	}
	s := in.rooms.Current()
	if int(s.Offset()) >= len(l.states) {
		return nil // its checkpoint is ahead of the marks after a crash; it is compared later
	}
	want := l.states[s.Offset()]
	hash, ok := l.hashes[s.Offset()]
	if !ok {
		hash = want.Hash()
		l.hashes[s.Offset()] = hash
	}
	if s.Hash() != hash || s.Chain() != want.Chain() {
		return fmt.Errorf("node %s: the room state after event %d is not what the events of the log give", in.node.id, s.Offset())
	}
	return nil
}

// Check compares the logs and room states of all nodes with each other and with the answers that clients got. Settle
// calls it after each step.
func (w *World) Check() {
	if err := w.check(); err != nil {
		w.fail(err)
	}
	w.stopIfFailed()
}

func (w *World) check() error {
	// First copy the answers, then read the logs. Later answers are checked the next time.
	ops := w.history.all()
	told, sent := make([]*op, 0, len(ops)), make([]sending, 0, len(ops))
	w.history.mu.Lock()
	for _, o := range ops {
		sent = append(sent, sending{o.id, o.client, o.dialog})
		if o.acked() {
			c := *o
			told = append(told, &c)
		}
	}
	w.history.mu.Unlock()
	running := w.running()
	all := len(running) == len(w.nodes)
	var errs []error
	for _, in := range running {
		errs = append(errs, w.ledger.take(in))
	}
	for _, in := range running {
		errs = append(errs, w.ledger.projected(in))
	}
	errs = append(errs, w.ledger.inOrder(sent))
	if err := errors.Join(errs...); err != nil {
		return err
	}
	// An acknowledged command is on a majority, but the nodes whose marks include it may be down or just started.
	if all && w.settled {
		return errors.Join(w.ledger.acked(told), w.ledger.told())
	}
	var sofar []*op
	for _, o := range told {
		if int(o.out.Offset) <= len(w.ledger.events) {
			sofar = append(sofar, o)
		}
	}
	return w.ledger.acked(sofar)
}
