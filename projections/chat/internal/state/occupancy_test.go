package state

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/log/event"
)

// After any changes an occupancy has the sessions of a map, in the order of their rows, and older versions stay.
func TestOccupancyIsLikeAMap(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	beginnings := []string{"sip:", "sip:a", "sip:a.long.name", "sip:\u00e9", "node:", "si", "tel:"}
	keys := func(o occupancy) (out []string) {
		for x := range o.All() {
			out = append(out, fmt.Sprint(string(new(x.Session()).key()), " ", x.Since))
		}
		return out
	}
	var now, earlier occupancy
	var wantEarlier []string
	model := map[string]event.Offset{}
	for step := range event.Offset(3000) {
		user := fmt.Sprint(beginnings[rng.IntN(len(beginnings))], rng.IntN(20))
		x := &Session{User: event.Principal(user), Endpoint: event.Endpoint(fmt.Sprint(rng.IntN(2))), Since: step}
		x.Node = event.NodeID(fmt.Sprint("n", rng.IntN(2)))
		if rng.IntN(3) == 0 {
			now = now.Without(occupantOf(x.compact()))
			delete(model, string(x.key()))
		} else {
			now = now.With(occupantOf(x.compact()))
			model[string(x.key())] = step
		}
		if step%7 != 0 {
			continue
		}
		var want []string
		for _, key := range slices.Sorted(maps.Keys(model)) {
			want = append(want, fmt.Sprint(key, " ", model[key]))
		}
		if got := keys(now); !slices.Equal(got, want) {
			t.Fatalf("after %d changes: %q, want %q", step, got, want)
		}
		if !slices.Equal(keys(earlier), wantEarlier) {
			t.Fatalf("change %d has altered an older version", step)
		}
		earlier, wantEarlier = now, want
	}
}
