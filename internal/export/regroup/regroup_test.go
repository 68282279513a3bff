package regroup

import (
	"math/rand/v2"
	"reflect"
	"testing"
)

// sortInto groups the positions of keys, and returns how many readings that took and the most items held at a time.
func sortInto(t *testing.T, keys []int, budget int) (got map[int][]int, readings, mostHeld int) {
	groups, held := New[int, []int](budget), 0
	for position, key := range keys {
		groups.Measure(key, uint64(position), 1)
	}
	for got = map[int][]int{}; groups.Pending() > 0 && readings <= len(keys); readings++ {
		groups.Rewind()
		for position, key := range keys {
			if list := groups.Open(key); list != nil {
				*list = append(*list, position)
				held++
				mostHeld = max(mostHeld, held)
			}
			err := groups.Advance(uint64(position), func(key int, list *[]int) error {
				got[key] = append(got[key], *list...)
				held -= len(*list)
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	return got, readings, mostHeld
}

func TestGroupsAreWholeWithinTheBudget(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, budget := range []int{1, 30, 100, 1000} {
		keys, want, largest := make([]int, 500), map[int][]int{}, 0
		for position := range keys {
			key := random.IntN(40)
			keys[position], want[key] = key, append(want[key], position)
			largest = max(largest, len(want[key]))
		}
		got, _, held := sortInto(t, keys, budget)
		if !reflect.DeepEqual(got, want) || held > max(budget, largest) {
			t.Errorf("budget %d: %d items were held, and the groups are %v", budget, held, got)
		}
	}
}

func TestConsecutiveGroupsNeedOneReading(t *testing.T) {
	keys := make([]int, 500)
	for position := range keys {
		keys[position] = position / 10
	}
	if _, readings, held := sortInto(t, keys, 10); readings != 1 || held != 10 {
		t.Errorf("%d readings, with %d items held", readings, held)
	}
}
