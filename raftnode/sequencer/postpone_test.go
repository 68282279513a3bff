package sequencer

import "testing"

type notYet chan struct{}

func (notYet) Error() string            { return "not yet" }
func (n notYet) Ready() <-chan struct{} { return n }

func (n notYet) isOpen() bool {
	select {
	case <-n:
		return false
	default:
		return n != nil
	}
}

func (r *rig) wantOutcome(t *testing.T, want string) {
	t.Helper()
	if got := r.outcome(); got != want {
		t.Errorf("log and failures %s, want %s", got, want)
	}
}

func TestPostponedCommandDelaysOnlyItsSender(t *testing.T) {
	run(t, 0, func(t *testing.T, r *rig) {
		r.start()
		lane, first, second := r.Lane(), make(notYet), make(notYet)
		r.on(lane, cmd{id: 1, n: 1, sender: "ann", awaits: first})
		r.on(lane, cmd{id: 2, n: 1, sender: "bob", awaits: second})
		r.on(lane, cmd{id: 3, n: 1, sender: "ann"})
		r.on(lane, cmd{id: 4, n: 1, sender: "bob"})
		r.on(lane, cmd{id: 5, n: 1, sender: "cat"})
		r.wantOutcome(t, "[5] map[]")
		close(first)
		r.wantOutcome(t, "[5 1 3] map[]")
		close(second)
		r.wantOutcome(t, "[5 1 3 2 4] map[]")
		r.stop(t)
	})
}

func TestPostponedCommandsFailLikeQueuedOnes(t *testing.T) {
	run(t, 3, func(t *testing.T, r *rig) {
		r.pool.failPropose = 1
		r.start()
		breaking, other, never := r.Lane(), r.Lane(), make(notYet)
		r.on(breaking, cmd{id: 1, n: 1, sender: "ann", awaits: never})
		r.on(other, cmd{id: 2, n: 1, sender: "bob", awaits: never})
		r.on(breaking, cmd{id: 3, n: 1, sender: "cat"})
		for id := 4; id <= 6; id++ {
			r.on(other, cmd{id: id, n: 1, sender: "bob"})
		}
		r.wantOutcome(t, "[] map[1:not leader 3:lost 6:busy]")
		r.stop(t)
		r.wantOutcome(t, "[] map[1:not leader 2:not leader 3:lost 4:not leader 5:not leader 6:busy]")
	})
}
