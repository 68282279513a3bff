package people

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/log/event"
)

func TestWordIndexAgainstAScan(t *testing.T) {
	random := rand.New(rand.NewPCG(82, 0))
	word := func() string { return fmt.Sprint("w", random.IntN(20)) }
	account := func() event.Principal { return event.Principal(fmt.Sprint("sip:", random.IntN(60))) }
	var index wordIndex
	model := map[event.Principal]string{}
	for step := range 500 {
		names, gone := map[event.Principal]string{}, account()
		for range random.IntN(6) {
			names[account()] = word() + " " + word()
		}
		index.set(names)
		index.remove(func(other event.Principal) bool { return other == gone })
		maps.Copy(model, names)
		delete(model, gone)
		wanted := word()
		want := slices.DeleteFunc(slices.Sorted(maps.Keys(model)), func(other event.Principal) bool {
			return !slices.Contains(wordsOf(model[other]), wanted)
		})
		if got := index.find(wanted); !slices.Equal(got, want) || len(index.accounts) != len(model) {
			t.Fatalf("step %d: %s finds %v, want %v", step, wanted, got, want)
		}
	}
}
