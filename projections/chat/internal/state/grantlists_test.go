package state

import (
	"math/rand/v2"
	"testing"

	"parley/log/event"
	"parley/projections/chat/directory"
)

// TestOwnGrants compares the table of a room's grants with a map.
func TestOwnGrants(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		var o accountGrants
		want, most := map[directory.Number]event.Role{}, 1+rng.IntN(100)
		step := directory.Number(1 << rng.IntN(20)) // includes numbers with equal low bits
		for range 400 {
			n, role := directory.Number(1+rng.IntN(most))*step, event.Role(rng.IntN(8))
			o.Set(n, role)
			if want[n] = role; role == 0 {
				delete(want, n)
			}
		}
		for i := range most + 1 {
			n := directory.Number(i) * step
			if got := o.Role(n); got != want[n] {
				t.Fatalf("account %d has %d, want %d", n, got, want[n])
			}
		}
		if int(o.n) != len(want) {
			t.Fatalf("%d grants, want %d", o.n, len(want))
		}
	}
}
