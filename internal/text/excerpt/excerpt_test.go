package excerpt

import (
	"strings"
	"testing"
	"unicode/utf8"

	"parley/internal/text/words"
)

func matcher(typed string) func(string) bool {
	query := words.AllOf(typed, words.Whole)
	return func(text string) bool { return query.Finds([]byte(words.FoldText(text))) }
}

func TestExcerptHasTheMatchWhereverItIs(t *testing.T) {
	for _, c := range []struct{ filler, passage, typed string }{
		{"category ", "the Cat sat", "cat"},
		{"Größe\n", "für das Café am Markt", `"cafe am markt"`},
		{"会議の資料。", "賄賂の支払", "賄賂"},
		{"تقرير ", "دفع رشوة كبيرة", "رشوة"},
		{strings.Repeat("x", 500), " needle ", "needle"},
	} {
		for length := 0; length < 3*windowBytes; length += 509 {
			filler := strings.Repeat(c.filler, length/len(c.filler))
			got := Of(filler+c.passage+" "+filler, matcher(c.typed))
			tooLong := utf8.RuneCountInString(got) > MaxCharacters+4
			if !strings.Contains(got, strings.TrimSpace(c.passage)) || !utf8.ValidString(got) || tooLong {
				t.Fatalf("after %d bytes, the excerpt for %s is %q", len(filler), c.typed, got)
			}
		}
	}
}

func TestExcerptIsOneLineAndTriesMatchersInOrder(t *testing.T) {
	far := strings.Repeat("and ", windowBytes)
	for _, c := range []struct{ text, want string }{
		{"a\tfalcon\r\n\x1b[2J budget\x00", "a falcon [2J budget"},
		{"falcon first " + far + "falcon budget", "and falcon budget"},
		{far + "falcon alone " + far + "budget", "and falcon alone"},
		{"nothing matches " + far, "nothing matches"},
	} {
		if got := Of(c.text, matcher("falcon budget"), matcher("falcon")); !strings.Contains(got, c.want) {
			t.Errorf("the excerpt %q lacks %q", got, c.want)
		}
	}
}

func TestExcerptHasOneSpellingInTheOrderOfItsLetters(t *testing.T) {
	const twoVersions = "we pay a fee\n\nwe pay a kickback\nin March\n\nmarch-past"
	for _, c := range []struct{ text, typed, want string }{
		{twoVersions, "pay", "we pay a fee"},
		{twoVersions, "kickback", "we pay a kickback in March"},
		{"a kick-\nback\n\nkickback", "kickback", "kickback"},
		{"a \u202ekickback\u202c of \u2067500", "kickback", "a kickback of 500"},
	} {
		if got := Of(c.text, matcher(c.typed)); got != c.want {
			t.Errorf("the excerpt of %q for %s is %q, want %q", c.text, c.typed, got, c.want)
		}
	}
}
