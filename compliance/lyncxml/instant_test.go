package lyncxml

import (
	"math"
	"math/rand/v2"
	"testing"

	"parley/log/event"
)

func TestInstantTextHasItsLayout(t *testing.T) {
	times := []event.Time{0, -1, 99, 100, 1e9 - 1, math.MinInt64, math.MaxInt64}
	random := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		times = append(times, event.Time(random.Uint64())>>random.IntN(64))
	}
	for _, at := range times {
		if got, want := string(appendInstantText([]byte("x"), at)), "x"+at.UTC().Format(instantLayout); got != want {
			t.Errorf("%d: %s, want %s", int64(at), got, want)
		}
	}
}
