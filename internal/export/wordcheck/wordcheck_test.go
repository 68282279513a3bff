package wordcheck

import (
	"slices"
	"strings"
	"testing"
)

func TestWords(t *testing.T) {
	for text, want := range map[string]string{
		"Buy 500 at 12.50!":          "Buy 500 at 12 50",
		"**bo**ld _a_ snake_case":    "bo**ld a snake_case",
		"a%28b%29 100%":              "a b 100",
		"नमस्ते 你好 ok\ufe0f ❤\ufe0f": "नमस्ते 你好 ok",
		"": "",
	} {
		if got := strings.Join(slices.Collect(Words(text)), " "); got != want {
			t.Errorf("%q has the words %q, want %q", text, got, want)
		}
	}
}

func TestCodeIsComparedByteForByte(t *testing.T) {
	const code = "db1.example.com\n  x"
	for text, want := range map[string]bool{
		"see\n```\n" + code + "\n```":            true,
		code + " or ```" + code + "```":          true,
		"> ```\n> db1.example.com\n>   x\n> ```": true,
		"`[" + code + "`":                        true,
		code:                                     false,
		"```\nhttp://" + code + "\n```":          false,
		"```\n" + code + ">\n```":                false,
		"```\ndb1.example.com\nx\n```":           false,
	} {
		part := Part{Code: []Piece{{Text: code, Before: "["}}}
		if got := part.without(&Converted{Text: text}).empty(); got != want {
			t.Errorf("%q has the code: %v", text, got)
		}
	}
}

func TestLedger(t *testing.T) {
	var gaps []string
	l := NewLedger(func(g Gap) { gaps = append(gaps, g.Reason+": "+g.Example("r")) })
	plain, edited := Message{"r", 1}, Message{"r", 2}
	l.Expect(plain, []Part{{Words: "no no sale"}, {Words: "sale now", Reason: "a preview"}}, false)
	l.Expect(edited, []Part{{Words: "on Monday"}, {Words: "on Friday"}}, true)
	l.Find(plain, &Converted{Text: "no *sa*le"}, "")
	l.Find(edited, &Converted{Text: "on Monday"}, "")
	l.Settle()
	l.Find(edited, &Converted{Text: "on Friday"}, "removed")
	l.Close()
	want := []string{WhyMissing + `: 1 in r: "no"`, "a preview: 1 in r", "removed: 2 in r"}
	if !slices.Equal(gaps, want) {
		t.Errorf("the gaps are %q, want %q", gaps, want)
	}
	if got, want := l.Room("r").Words, (Presence{Source: 9, Present: 6, Skipped: 2, Missing: 1}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	if len(l.open) != 0 {
		t.Errorf("the ledger still holds %v", l.open)
	}
}
