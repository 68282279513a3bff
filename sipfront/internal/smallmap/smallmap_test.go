package smallmap

import (
	"maps"
	"math/rand/v2"
	"testing"
)

func TestAgainstBuiltInMap(t *testing.T) {
	var small Map[int, int]
	model, random := map[int]int{}, rand.New(rand.NewPCG(82, 1))
	for step := range 5000 {
		switch key, choice := random.IntN(40), random.IntN(50); {
		case choice == 0:
			for key, value := range small.All() {
				if value%2 == 0 {
					small.Delete(key)
				}
			}
			maps.DeleteFunc(model, func(_, value int) bool { return value%2 == 0 })
		case choice < 20:
			small.Delete(key)
			delete(model, key)
		default:
			small.Set(key, step)
			model[key] = step
		}
		if len(small) != len(model) || !maps.Equal(maps.Collect(small.All()), model) {
			t.Fatalf("step %d: %v, want %v", step, small, model)
		}
		key := random.IntN(40)
		want, exists := model[key]
		if got, found := small.Lookup(key); got != want || found != exists || small.Get(key) != want {
			t.Fatalf("step %d: key %d has %d, %t; want %d, %t", step, key, got, found, want, exists)
		}
	}
}
