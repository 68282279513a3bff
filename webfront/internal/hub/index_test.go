package hub

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestIndexAgainstMaps(t *testing.T) {
	random := rand.New(rand.NewPCG(82, 0))
	listeners := make([]Listener, 2*longestScan)
	model := []map[*Listener]bool{{}, {}}
	var x index[int]
	for _, percentAdded := range []int{20, 90, 10, 70, 0} {
		for range 6000 {
			key, l := random.IntN(len(model)), &listeners[random.IntN(len(listeners))]
			if x.has(key, l) != model[key][l] {
				t.Fatalf("has is wrong among %d listeners", len(model[key]))
			}
			if random.IntN(100) < percentAdded {
				x.add(key, l)
				model[key][l] = true
			} else {
				x.remove(key, l)
				delete(model[key], l)
			}
			got := slices.Collect(x.of(key))
			isWrong := func(l *Listener) bool { return !model[key][l] }
			if len(got) != len(model[key]) || x.count(key) != len(got) || slices.ContainsFunc(got, isWrong) {
				t.Fatalf("%d listeners differ from the %d of the model", len(got), len(model[key]))
			}
		}
	}
	if len(x.links) > 1+len(model)*len(listeners) {
		t.Errorf("%d links: free places are not used again", len(x.links))
	}
	if len(x.sets)+len(x.places) != 0 {
		t.Errorf("%d sets and %d maps of places remain", len(x.sets), len(x.places))
	}
}
