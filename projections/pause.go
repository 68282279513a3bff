package projections

import "context"

// Pause keeps the runner from applying more events until resume is called, once. A run that it is applying may still
// become visible. Receive and Close work during a pause. Pauses must not overlap.
func (r *Runner) Pause() (resume func()) {
	over := make(chan struct{})
	r.pause.Store(&over)
	return func() { close(over) }
}

// awaitResume returns when the runner is not paused.
func (r *Runner) awaitResume(ctx context.Context) error {
	over := r.pause.Load()
	if over == nil {
		return nil
	}
	r.leaveConvoy()
	select {
	case <-*over:
		r.pause.CompareAndSwap(over, nil)
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
