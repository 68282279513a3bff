package content

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"parley/internal/text/lexicon"
)

func TestPassagesHaveTheMatchesAndLittleElse(t *testing.T) {
	terms := []string{"oak", "elm AND ash", "賄賂", "/x{3}y+/"}
	compiled, err := lexicon.Compile(terms, lexicon.Options{Operators: true})
	if err != nil {
		t.Fatal(err)
	}
	far := strings.Repeat("filler ", 100) + "private " + strings.Repeat("filler ", 100)
	unspaced := strings.Repeat("語", 1000)
	for _, text := range []string{
		"oak",
		far + "oak " + far,
		"elm " + far + "ash",
		unspaced + "a賄賂b" + unspaced,
		strings.Repeat("oak "+far, 500) + "elm ash",
		"xxx" + strings.Repeat("y", 100_000),
	} {
		found := findingsIn(text, compiled.Find(text))
		quoted := strings.Join(found.Passages, "\n\n")
		again := findingsIn(quoted, compiled.Find(quoted))
		if len(found.Terms) == 0 || !slices.Equal(found.Terms, again.Terms) {
			t.Errorf("%.30q has %q, but its passages have %q", text, found.Terms, again.Terms)
		}
		if len(quoted) > 1000 || strings.Contains(quoted, "private") || !utf8.ValidString(quoted) {
			t.Errorf("%.30q gives %q", text, quoted)
		}
	}
}
