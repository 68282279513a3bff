package table

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

func TestDictAndItsCopiesAgainstMaps(t *testing.T) {
	for _, d := range []Dict[int]{NewDict[int](), NewSortedDict[int]()} {
		random, model := rand.New(rand.NewPCG(82, 1)), map[string]int{}
		copies := map[Dict[int]]map[string]int{d: model}
		for step := range 20_000 {
			key := strconv.Itoa(random.IntN(3000))[1:] // sometimes empty
			want, has := model[key]
			if _, got := d.Find(key); (got != nil) != has || has && *got != want {
				t.Fatalf("step %d: wrong value of %q", step, key)
			}
			if random.IntN(3) > 0 {
				d.Set(key, step)
				model[key] = step
			} else {
				if d.Delete(key) != has {
					t.Fatalf("step %d: Delete(%q) does not return %v", step, key, has)
				}
				delete(model, key)
			}
			if step%500 == 0 {
				copies[Copy(d)] = maps.Clone(model)
			}
		}
		for copied, want := range copies {
			wantDict(t, copied, want)
		}
	}
}

func wantDict(t *testing.T, d Dict[int], want map[string]int) {
	t.Helper()
	visited := map[string]int{}
	d.Visit(func(key string, value *int) { visited[key] += *value })
	if !maps.Equal(visited, want) || d.Len() != len(want) {
		t.Fatalf("%d values: %v, want %v", d.Len(), visited, want)
	}
	var keys []string
	complete := d.Scan(func(key string, value *int) bool {
		keys = append(keys, key)
		return *value == want[key]
	})
	if !complete || !slices.Equal(keys, slices.Sorted(maps.Keys(want))) {
		t.Fatalf("Scan yields %q of %v", keys, want)
	}
	if len(want) > 0 && d.Scan(func(string, *int) bool { return false }) {
		t.Fatal("Scan does not stop")
	}
}
