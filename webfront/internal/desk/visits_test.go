package desk

import "testing"

func TestIDsAreDerivedFromFewMessages(t *testing.T) {
	const count = 10_000
	for name, test := range map[string]struct {
		gapsBefore []int // indexes of messages
		mostRead   int
	}{
		"no gap":           {nil, 2},
		"an import":        {[]int{0}, 2},
		"a restore":        {[]int{7_001}, 30},
		"gaps at the ends": {[]int{1, 2, count - 1}, 60},
	} {
		ids := make([]uint64, count)
		for index := range ids {
			ids[index] = uint64(index + 1)
		}
		for _, gap := range test.gapsBefore {
			for index := gap; index < count; index++ {
				ids[index] += 1_000
			}
		}
		read := map[int]bool{}
		readID := func(index int) uint64 {
			read[index] = true
			return ids[index]
		}
		for index, want := range ids {
			if got := deriveID(index, count, readID); got != want {
				t.Fatalf("%s: message %d has the id %d, want %d", name, index, got, want)
			}
		}
		if len(read) > test.mostRead {
			t.Errorf("%s: %d messages were read, want at most %d", name, len(read), test.mostRead)
		}
	}
}
