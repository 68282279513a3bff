package processes

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	numberOrAddress = regexp.MustCompile(`\d+(\.\d+){3}(:\d+)?|\d+(\.\d+)?`)
	rowsOfNodes     = regexp.MustCompile(`(?m)(^n0 .*\n)+`)
)

// showsOutput reports whether a page shows what commands have printed. An ellipsis stands for any text in its line, and
// alone in a line for any lines. What may differ between two runs is ignored: numbers other than addresses and ports,
// the width of columns, and which node has which row of a table.
func showsOutput(shown, printed string) bool {
	pattern := `\A`
	for line := range strings.Lines(withoutChance(shown)) {
		if line == "…\n" {
			pattern += `(.*\n)*`
			continue
		}
		pattern += strings.ReplaceAll(regexp.QuoteMeta(line), "…", ".*")
	}
	return regexp.MustCompile(pattern + `\z`).MatchString(withoutChance(printed))
}

func withoutChance(output string) (plain string) {
	for line := range strings.Lines(output) {
		plain += strings.Join(strings.Fields(line), " ") + "\n"
	}
	plain = numberOrAddress.ReplaceAllStringFunc(plain, func(number string) string {
		if strings.Count(number, ".") == 3 {
			return number
		}
		return "0"
	})
	return rowsOfNodes.ReplaceAllStringFunc(plain, func(rows string) string {
		return strings.Join(slices.Sorted(strings.Lines(rows)), "")
	})
}

func TestShowsOutput(t *testing.T) {
	const printed = "NODE  STATE\nn1    voter\nn2    leader\nsuccess in 1.5 ms on 127.0.0.1:15010\n"
	for shown, want := range map[string]bool{
		printed: true,
		"NODE STATE\nn1 leader\nn2 voter\nsuccess in 20 ms on …\n": true,
		"…\nNODE …\n…\n":                       true,
		"NODE STATE\n":                         false,
		"NODE …\nsuccess …\n":                  false,
		"…\nn1 voter\nn2 voter\n…\n":           false,
		"…\nsuccess …\nNODE STATE\n…\n":        false,
		"…\nsuccess in … on 127.0.0.1:15011\n": false,
	} {
		if showsOutput(shown, printed) != want {
			t.Errorf("%q: want %v", shown, want)
		}
	}
}
