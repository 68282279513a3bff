package asread

import (
	"slices"
	"testing"

	"parley/internal/text/words"
	"parley/log/event"
)

func TestParts(t *testing.T) {
	m := Message{Title: "Plan", Text: "@jj: [a](https://x.example/1) b", Named: "@Judy: [a](https://x.example/1) b",
		RTF: `{\rtf1 rich}`, Links: []event.Link{{Name: "label", URI: "https://y.example"},
			{Kind: event.LinkFile, Name: "f.txt", URI: "ma-filelink:1"}}}
	for kinds, want := range map[Kind][]string{
		Written: {"Plan", m.Text, "f.txt", "label", "https://y.example", "rich"},
		Named:   {m.Named},
		Shown:   {"@Judy: a b"},
		Copied: {"@Judy: a (x.example) b", "rich", "Plan\n@Judy: a b", "Plan\n@Judy: a (x.example) b",
			"Plan\nrich"},
	} {
		if got := m.Texts(kinds); !slices.Equal(got, want) {
			t.Errorf("the kinds %b give %q, want %q", kinds, got, want)
		}
	}
}

func TestShownIsAFurtherReadingOnlyIfMarkupHasWords(t *testing.T) {
	for text, want := range map[string][]string{
		"plain, **bold**, `code` and https://x.example": nil,
		"> see [it](mailto:a@x.example)\n> now":         {"> see it\n> now"},
		`in <a href="ma-chan://x/1">R&amp;D</a> today`:  {"in R&D today"},
	} {
		if got := (Message{Text: text}).Texts(Shown); !slices.Equal(got, want) {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}

func TestAPhraseReachesAcrossALink(t *testing.T) {
	m := Message{Text: "so [the draft](https://x.example/7) concedes much"}
	folded := []byte(words.FoldText(m.Text, m.Texts(Shown)...))
	for typed, want := range map[string]bool{
		`"draft concedes"`: true, "x.example": true, `"much so"`: false,
		`much NOT "draft concedes"`: true, // as before there was a second reading
		`much NOT "concedes much"`:  false,
	} {
		query, err := words.Parse(typed, words.Inside)
		if err != nil || query.Finds(folded) != want {
			t.Errorf("%s: want %v; error: %v", typed, want, err)
		}
	}
}
