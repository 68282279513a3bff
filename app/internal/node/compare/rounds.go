package compare

import (
	"context"
	"iter"
	"math/rand/v2"
	"sync"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/log/event"
)

// rounds makes the nodes compare at one offset, so that each hashes its state once in a period, and not once for each node.
// That takes seconds in a large pool. The node whose time comes first chooses the offset, and those that it asks join in.
type rounds struct {
	busy func() bool // while it returns true, this node puts off choosing, for up to one more period; may be nil

	mu      panics.Mutex
	lasts   time.Duration     // how long a round takes in questions; 0: there are no rounds
	invited chan event.Offset // by the question of another node
	done    <-chan struct{}   // closed when there are no more
	began   time.Time
	at      event.Offset
	awaited event.Offset                    // the greatest offset of a round so far
	digest  func() (adminapi.Digest, error) // at that offset; nil before the first question
}

// all yields the offset of each round until ctx ends, or 0 if this node is to choose it.
func (r *rounds) all(ctx context.Context, every time.Duration) iter.Seq[event.Offset] {
	invited := make(chan event.Offset, 1)
	r.mu.Lock()
	r.lasts, r.invited, r.done = every/2, invited, ctx.Done()
	r.mu.Unlock()
	return func(yield func(event.Offset) bool) {
		for {
			at := r.next(ctx, every, invited)
			if ctx.Err() != nil || !yield(at) {
				return
			}
		}
	}
}

// next waits for the next round, or for the end of ctx.
func (r *rounds) next(ctx context.Context, every time.Duration, invited <-chan event.Offset) event.Offset {
	jitter := rand.N(every/10 + 1) // nodes that started together must not choose together
	latest := time.Now().Add(2*every - jitter)
	for pause := every - jitter; ; pause = every / 10 {
		select {
		case <-ctx.Done():
			return 0
		case at := <-invited:
			return at
		case <-time.After(pause):
		}
		if r.busy == nil || !r.busy() || !time.Now().Before(latest) {
			return 0
		}
	}
}

// stopped returns a channel that is closed when the node stops.
func (r *rounds) stopped() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.done
}

// begin begins a round at an offset, and returns it. If another node was faster, it returns the offset of that one.
func (r *rounds) begin(at event.Offset) event.Offset {
	r.mu.Lock()
	defer r.mu.Unlock()
	select {
	case theirs := <-r.invited:
		return theirs
	default:
		r.start(at)
		return at
	}
}

func (r *rounds) start(at event.Offset) {
	r.began, r.at, r.digest = time.Now(), at, nil
	r.awaited = max(r.awaited, at)
}

// once returns the digest at an offset. For the offset of a round, only the first question calls hash.
//
// A question begins a round only if it is about the offset that this node has reached, or about a later one that it
// has not waited for yet. Otherwise slow nodes would invite each other for ever to an offset that they have passed or
// that a quiet pool never reaches, and would never compare their states.
func (r *rounds) once(at, reached event.Offset, hash func() (adminapi.Digest, error)) (adminapi.Digest, error) {
	r.mu.Lock()
	promising := at == reached || at > max(reached, r.awaited)
	if promising && r.lasts > 0 && time.Since(r.began) > r.lasts {
		r.start(at)
		select {
		case r.invited <- at:
		default:
		}
	}
	if r.lasts == 0 || r.at != at {
		r.mu.Unlock()
		return hash()
	}
	if r.digest == nil {
		r.digest = sync.OnceValues(hash)
	}
	shared := r.digest
	r.mu.Unlock()
	d, err := shared()
	if err != nil || d.Offset == at || reached < at {
		return d, err
	}
	// The round gave up before the node reached the offset. A quiet pool can stay there for long.
	return hash()
}
