package state

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
)

// ErrPassed says that the state is already beyond the requested offset.
var ErrPassed = errors.New("the state has already passed that event")

// wanted has the offsets at which somebody waits for the state.
type wanted struct {
	n  atomic.Int32 // number of waiters, nearly always 0
	mu panics.Mutex
	at map[chan *chat.State]event.Offset
}

func (w *wanted) add(o event.Offset) chan *chat.State {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.at == nil {
		w.at = make(map[chan *chat.State]event.Offset)
	}
	ch := make(chan *chat.State, 1)
	w.at[ch] = o
	w.n.Store(int32(len(w.at)))
	return ch
}

func (w *wanted) remove(ch chan *chat.State) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.at, ch)
	w.n.Store(int32(len(w.at)))
}

// serve is called on the goroutine that applies events.
func (w *wanted) serve(live *chat.State) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for ch, o := range w.at {
		if o == live.Offset() {
			select {
			case ch <- live.Clone():
			default: // served already, before a rebuild
			}
		}
	}
}

// Exactly waits for the log to reach an offset and returns the state there. Current may skip an offset, and nodes must
// be compared at the same one. It returns ErrPassed if the state is already beyond the offset.
func (r *Rooms) Exactly(ctx context.Context, o event.Offset) (*chat.State, error) {
	ch := r.wanted.add(o)
	defer r.wanted.remove(ch)
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		s := r.Current()
		if s.Offset() == o {
			return s, nil
		}
		select { // it may have arrived meanwhile
		case s := <-ch:
			return s, nil
		default:
		}
		if s.Offset() > o {
			return nil, ErrPassed
		}
		select {
		case s := <-ch:
			return s, nil
		case <-tick.C:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}
