// Package typos suggests what a mistyped command, option or key may mean.
package typos

import (
	"slices"
	"strings"
)

// Closest returns the known words that a mistyped word most likely means, sorted. It returns none if no word is
// similar. A word may have one typo for every four letters, and at most two. If no word is that close, Closest returns
// the words that begin with the typed one.
func Closest(typed string, known []string) []string {
	typed = strings.ToLower(typed)
	var closest, longer []string
	fewest := min(max(len(typed)/4, 1), 2)
	for _, word := range known {
		lower := strings.ToLower(word)
		switch typos := editDistance(typed, lower); {
		case typos < fewest:
			closest, fewest = []string{word}, typos
		case typos == fewest:
			closest = append(closest, word)
		case len(typed) >= 3 && strings.HasPrefix(lower, typed):
			longer = append(longer, word)
		}
	}
	if closest == nil {
		closest = longer
	}
	slices.Sort(closest)
	return slices.Compact(closest)
}

// DidYouMean returns the end of an error message that suggests the words, or nothing if there are none.
func DidYouMean(words []string) string {
	if len(words) == 0 {
		return ""
	}
	return "; did you mean " + strings.Join(words, " or ") + "?"
}

// editDistance counts the bytes that are missing, added, wrong, or swapped with their neighbour.
func editDistance(a, b string) int {
	// d[i][j] is the distance between a[:i] and b[:j].
	d := make([][]int, len(a)+1)
	for i := range d {
		d[i] = make([]int, len(b)+1)
		for j := range d[i] {
			if i == 0 || j == 0 {
				d[i][j] = i + j
				continue
			}
			d[i][j] = min(d[i-1][j], d[i][j-1], d[i-1][j-1]) + 1
			if a[i-1] == b[j-1] {
				d[i][j] = d[i-1][j-1]
			} else if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				d[i][j] = min(d[i][j], d[i-2][j-2]+1)
			}
		}
	}
	return d[len(a)][len(b)]
}
