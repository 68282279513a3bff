package addresslist

import (
	"iter"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/plain"
)

var (
	opensCell  = regexp.MustCompile(`(^\x{feff}?|[\t;,|]) *"([^"]|"")*$`)
	closesCell = regexp.MustCompile(`^([^"]|"")*" *($|[\t;,|])`)
)

// Rows returns the lines of a text with their numbers. It joins those over which a quoted cell extends.
func Rows(text string) iter.Seq2[int, string] {
	hasOddQuote := func(line string) bool { return strings.Count(line, `"`)%2 == 1 }
	return func(yield func(int, string) bool) {
		lines := plain.Split(text)
		for first := 0; first < len(lines); {
			end := first + 1
			if hasOddQuote(lines[first]) && opensCell.MatchString(lines[first]) {
				if i := slices.IndexFunc(lines[end:], hasOddQuote); i >= 0 && closesCell.MatchString(lines[end+i]) {
					end += i + 1
				}
			}
			if !yield(first+1, strings.Join(lines[first:end], "\n")) {
				return
			}
			first = end
		}
	}
}
