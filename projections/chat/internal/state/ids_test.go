package state

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// The pages have exactly the ids of the range that are in no gap.
func TestIDPages(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var room Room
		for range rng.IntN(4) {
			from := room.LastMessage + 1
			to := from + rng.Uint64N(8)
			room.gaps = append(room.gaps, from, to)
			room.LastMessage = to + 1 + rng.Uint64N(8)
		}
		room.idFloor = rng.Uint64N(60)
		first, last, size := rng.Uint64N(50), rng.Uint64N(70), 1+rng.Uint64N(6)
		var got, want []uint64
		for id := first; id <= last; id++ {
			if !room.InGap(id) {
				want = append(want, id)
			}
		}
		for from, to := range room.IDPages(first, last, size) {
			if to < from || to-from >= size {
				t.Fatalf("a page of at most %d ids is %d to %d", size, from, to)
			}
			for id := from; id <= to; id++ {
				got = append(got, id)
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("%d to %d with the gaps %v: %v, want %v", first, last, room.Gaps(0), got, want)
		}
	}
	pages := 0
	for range new(Room).IDPages(math.MaxUint64-2, math.MaxUint64, 2) {
		pages++
	}
	if pages != 2 {
		t.Errorf("the three highest ids are on %d pages of two", pages)
	}
}
