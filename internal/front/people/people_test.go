package people

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/text/namematch"
	"parley/log/event"
)

// BenchmarkMatching finds the first suggestions among 150,000 people.
func BenchmarkMatching(b *testing.B) {
	given := []string{"José", "Anna", "Tom", "Łukasz", "Mary K.", "Nguyễn"}
	names := make(Names, 150_000)
	for i := range names {
		address := fmt.Sprintf("user%d@contoso.test", i)
		name := fmt.Sprintf("%s Baker-%x", given[i%len(given)], i)
		names[i] = entry{event.UserPrincipal(address), namematch.FoldPerson(name, address)}
	}
	slices.SortFunc(names, byName)
	for _, typed := range []string{"a", "jose", "baker tom", "nobody"} {
		b.Run(typed, func(b *testing.B) {
			for b.Loop() {
				found := 0
				for range names.Matching(namematch.Parse(typed)) {
					found++
					if found == 8 {
						break
					}
				}
			}
		})
	}
}
