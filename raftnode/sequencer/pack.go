package sequencer

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"parley/internal/base/panics"
	"parley/log/event"
)

const (
	keyError = "error"
	keyLag   = "lag"
)

// packer turns queued commands into batches on one scratch state.
type packer[C, R any] struct {
	decider Decider[C, R]
	head    Head // after everything packed so far
	seq     *Sequencer[C, R]
	salts   io.Reader
	broken  bool                // the scratch state must not be used any more
	done    <-chan *batch[C, R] // used batches whose memory is reused
}

// pack decides queued commands up to the limits of one entry. All of them get the same time.
func (p *packer[C, R]) pack() *batch[C, R] {
	var b *batch[C, R]
	select {
	case b = <-p.done:
	default:
		b = new(batch[C, R])
	}
	b.Base = p.head.Offset + 1
	dating := p.date()
	b.At, b.Prev, b.Salts = dating.LogTime, p.head.Chain, p.salts
	if err := p.add(b, dating.Events, dating.At); err != nil {
		return b
	}
	bytes, limit := 0, 0
	for !p.broken {
		w, waiting := p.seq.take()
		if waiting == 0 {
			break
		}
		if limit == 0 {
			if limit = MaxCommands; waiting > MaxCommands {
				limit = DeepCommands
			}
			b.waiters = slices.Grow(b.waiters, min(waiting, limit)) // most commands lead to one event
			b.Events = slices.Grow(b.Events, min(waiting, limit))
		}
		if p.seq.followsPostponed(w.command) {
			p.seq.postpone(w, p.seq.postponed.ready)
			continue
		}
		drafts, result, size, err := p.decide(w.command, dating.At)
		if later, ok := errors.AsType[postponement](err); ok {
			p.seq.postpone(w, later.Ready())
			continue
		}
		w.out, w.err = Outcome[R]{Last: p.head.Offset, At: dating.At, Result: result}, err
		if len(b.Events) > 0 && (len(b.Events)+len(drafts) > maxPacked || bytes+size > MaxBytes) {
			p.seq.putBack(w) // it is decided again for the next entry, with the time of that entry
			break
		}
		if err := p.add(b, drafts, dating.At); err != nil {
			w.err = fmt.Errorf("%w: %w", ErrInternal, err)
		} else if len(drafts) > 0 {
			w.out.First, w.out.Last = w.out.Last+1, p.head.Offset
			bytes += size
		}
		b.waiters = append(b.waiters, w)
		if len(b.waiters) >= limit || bytes >= MaxBytes {
			break
		}
	}
	return b
}

// add folds events into the scratch state, and adds them to a batch. After an error it has added none.
func (p *packer[C, R]) add(b *batch[C, R], drafts []event.Draft, at event.Time) error {
	for i := range drafts {
		d := &drafts[i]
		d.Ahead = b.At - at
		e := event.Envelope{Offset: p.head.Offset + 1 + event.Offset(i), At: at, Meta: d.Meta, Event: d.Event}
		if err := p.fold(e); err != nil {
			// An event that our own code cannot fold would stop every projection of the pool, so it must not be
			// proposed. The commands before it are valid, but the scratch state has folded only a part of this
			// command and cannot be used any more.
			p.seq.cfg.Logger.Error(
				"fault in the program: an event of a command cannot be applied, so the command was refused",
				keyError, err)
			p.broken = true
			return err
		}
	}
	if len(drafts) > 0 {
		b.Events = append(b.Events, drafts...)
		p.head.Offset += event.Offset(len(drafts))
		p.head.At = b.At
	}
	return nil
}

// fold applies an event to the scratch state. A panic counts as an event that cannot be folded.
func (p *packer[C, R]) fold(e event.Envelope) (err error) {
	if bug := p.contain(func() { err = p.decider.Fold(e) }); bug != nil {
		return bug
	}
	return err
}

// contain returns an error if work panics.
func (p *packer[C, R]) contain(work func()) error {
	bug := p.seq.cfg.Panics.Run(panics.Place{Kind: panics.Command}, work)
	if bug != nil {
		p.seq.cfg.Metrics.panics.Inc()
	}
	return bug
}

// decide calls the decider. A panic is a bug in its rules. It refuses only this command and does not end the leader:
// the client would send the command again and so end the next leader too, and so on. Decide does not change the
// scratch state, so the state is still correct.
func (p *packer[C, R]) decide(c C, at event.Time) (drafts []event.Draft, result R, size int, err error) {
	if p.contain(func() { drafts, result, size, err = p.decideAndMeasure(c, at) }) != nil {
		return nil, result, 0, fmt.Errorf("%w: panic", ErrInternal)
	}
	return drafts, result, size, err
}

func (p *packer[C, R]) decideAndMeasure(c C, at event.Time) (drafts []event.Draft, result R, size int, err error) {
	drafts, result, refusal := p.decider.Decide(c, at)
	if len(drafts) > event.MaxBatchEvents {
		return nil, result, 0, fmt.Errorf("%w: it makes %d events, and the maximum is %d", ErrTooLarge, len(drafts), event.MaxBatchEvents)
	}
	for i := range drafts {
		n, err := drafts[i].Size()
		if err != nil {
			return nil, result, 0, fmt.Errorf("%w: event %s: %w", ErrInternal, drafts[i].Event.Kind(), err)
		}
		size += n
	}
	if size > maxCommand {
		return nil, result, 0, fmt.Errorf("%w: its events have %d bytes, and the maximum is %d", ErrTooLarge, size, maxCommand)
	}
	return drafts, result, size, refusal
}

// take removes the oldest command. It also returns how many commands were waiting, including this one.
func (s *Sequencer[C, R]) take() (w waiter[C, R], waiting int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if waiting = s.queue.len(); waiting == 0 {
		return w, 0
	}
	s.urgent = s.urgent && waiting > 1
	return s.queue.pop(), waiting
}

// putBack puts w, which was just taken, back to the front of the queue.
func (s *Sequencer[C, R]) putBack(w waiter[C, R]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.out, w.err = Outcome[R]{}, nil
	s.queue.unpop(w)
	s.urge() // an entry was full
}

// queue is a first-in first-out queue whose last pop can be undone.
type queue[T any] struct {
	items []T
	head  int
}

func (q *queue[T]) len() int { return len(q.items) - q.head }

func (q *queue[T]) push(v T) {
	if len(q.items) == cap(q.items) && q.head > len(q.items)/2 { // otherwise it is cheaper to grow than to move
		n := copy(q.items, q.items[q.head:])
		clear(q.items[n:])
		q.items, q.head = q.items[:n], 0
	}
	q.items = append(q.items, v)
}

func (q *queue[T]) pop() T {
	var zero T
	v := q.items[q.head]
	q.items[q.head] = zero
	q.head++
	return v
}

func (q *queue[T]) unpop(v T) {
	if q.head == 0 { // a push after the pop has moved the other items to the front
		q.items = slices.Insert(q.items, 0, v)
		return
	}
	q.head--
	q.items[q.head] = v
}
