package rtf

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// lync wraps a text as Microsoft's client does.
func lync(text string) string {
	return `{\rtf1\fbidis\ansi\ansicpg1252\deff0\nouicompat\deflang1033{\fonttbl{\f0\fnil\fcharset0 Segoe UI;}{\f1\fnil\fcharset204 Segoe UI;}}` + "\r\n" +
		`{\colortbl ;\red0\green0\blue0;}{\*\generator Riched20 15.0.4420}{\*\mmathPr\mwrapIndent1440 }\viewkind4\uc1` + "\r\n" +
		`\pard\cf1\embo\f0\fs20 ` + text + `\embo0\f1\par{\*\lyncflags<rtf=1>}}` + "\r\n\x00"
}

const same = "(the same)"

// Archives have these results, so rows are added and never changed.
var forms = []struct{ source, text, want string }{
	{"", "hello", same},
	{`{\rtf1\b formatted}`, "formatted", same},
	{lync(`good {\i morning};\line all`), "good morning;\nall", same},
	{lync(`Gr\'fc\'dfe \f1\'e4\'e0\f0  \{a\\b\} \u-10179?\u-8704? \ldblquote x\rdblquote`), `Grüße да {a\b} 😀 “x”`, same},
	{`{\rtf1\ansicpg932 \'8a\'bf\'83A\'83\\}`, "漢アソ", same},
	{`{\rtf1\uc0\u252 ber \uc2\u28450\'8a\'bf!}`, "über 漢!", same},

	{`{\rtf1 fix the rate}`, "good morning", "fix the rate"},
	{`{\rtf1 \'66i` + "\n" + `x t\u104?e r{}a\-te}`, "good morning", "fix the rate"},
	{`fix the rate`, "good morning", "fix the rate"},
	{`{\rtf1}`, "good morning", ""},
	{`{\rtf1 good{\v  fix the rate} morning}`, "good morning", "good morning [not shown: fix the rate]"},
	{`{\rtf1 {\v do not }sell}`, "do not sell", "sell [not shown: do not]"},
	{`{\rtf1 f\v x\v0 ix}`, "fxix", "fix [not shown: x]"},
	{`{\rtf1 {\field{\*\fldinst HYPERLINK "https://a.test/"}{\fldrslt here}}}`, "here", `here [not shown: HYPERLINK "https://a.test/"]`},
	{`{\rtf1 hi{\*\note fix}{\info{\title the rate}}}`, "hi", "hi [not shown: fix | the rate]"},
	{`{\rtf1{\fonttbl{\f0 fix the rate;}}hi}`, "hi", "hi [not shown: fix the rate]"},
	{`{\rtf1 hi}fix the rate`, "hi", "hi [not shown: fix the rate]"},
	{`{\rtf1 hi{\pict\pngblip 89504e47}{\pict\bin3 }}a} there}`, "hi there", "hi there [pictures or objects: 2]"},

	// The same words, which a reader sees in another way.
	{`{\rtf1 do {\strike not} sell}`, "do not sell", "do not sell"},
	{`{\rtf1{\colortbl;\red255\green255\blue255;}do {\cf1 not} sell}`, "do not sell", "do not sell"},
	{`{\rtf1 do {\fs1 not} sell}`, "do not sell", "do not sell"},
	{`{\rtf1\uc4\u104 sell}`, "h", "h"},
	{`{\rtf1\fixtherate hi}`, "hi", "hi"},
	{`{\rtf1 {{hi}`, "hi", "hi"},
}

func TestOther(t *testing.T) {
	for _, f := range forms {
		got, other := Other(f.source, f.text)
		if !other {
			got = same
		}
		if got != f.want {
			t.Errorf("%s with the text %q: %q, want %q", f.source, f.text, got, f.want)
		}
	}
}

func TestWords(t *testing.T) {
	if got := Words(lync(`f{\v hidden}ix \'e4{\pict 00}`)); got != "fix ä\nhidden" {
		t.Errorf("%q", got)
	}
}

func FuzzOther(f *testing.F) {
	for _, x := range forms {
		f.Add(x.source)
	}
	f.Add(`}}\bin-1\bin99999999999999999999 \u\uc-1\u55357\'\` + strings.Repeat("{", 100))
	f.Fuzz(func(t *testing.T, source string) {
		if words, _ := Other(source, "a"); utf8.ValidString(source) && !utf8.ValidString(words) || len(words) > 4*len(source)+50 {
			t.Errorf("%q gives %q", source, words)
		}
	})
}
