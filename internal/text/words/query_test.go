package words

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

func finds(q Query, text string) bool { return q.Finds([]byte(FoldText(text))) }

var queryCases = []struct {
	typed   string
	yes, no []string
}{
	{"merger OR takeover", []string{"the merger", "a takeover"}, []string{"this or that"}},
	{"merger AND Friday", []string{"the merger closes on Friday"}, []string{"merger and Monday"}},
	{"a1 OR b1 c1", []string{"a1", "c1 b1"}, []string{"b1", "c1"}},
	{"a1 OR b1 NOT c1", []string{"a1 c1", "b1"}, []string{"b1 c1"}},
	{"(a1 OR b1)AND NOT(c1 OR d1)", []string{"a1", "b1"}, []string{"a1 c1", "b1 d1", "e1"}},
	{"merger NOT port", []string{"an important merger", "merger ports"}, []string{"merger at the port"}},
	{"merger NOT port*", []string{"an important merger"}, []string{"merger ports"}},
	{"deal NOT (lunch NOT merg)", []string{"deal", "deal lunch merger"}, []string{"deal lunch"}},
	{"this or that", []string{"that or this"}, []string{"this", "this that"}},
	{`"to be OR NOT"`, []string{"to be or not to be"}, []string{"to be"}},
	{`Portland "OR"`, []string{"Portland, OR"}, []string{"Portland"}},
	{`“next year” OR („a OR b“)`, []string{"next year", "a or b"}, []string{"year next", "a", "b"}},
	{`plan NOT"next year"`, []string{"next plan year"}, []string{"plan next year"}},
	{"(c) OR f(x)", []string{"(c) 2024", "f(x) = 1"}, []string{"f x", "cat"}},
	{"(thanks :) OR great:)) ok", []string{"thanks ok", "great ok"}, []string{"thanks"}},
	{"sad :( 1) (:", []string{"1 sad"}, []string{"sad"}},
	{`5" disk OR tape`, []string{`a 5" disk`, "tape"}, []string{"disk"}},
	{`print("a OR b") OR c1`, []string{`print("a or b")`, "c1"}, []string{"print a"}},
	{"grep -v", []string{"grep -v x"}, []string{"grep"}},
	{"Smith & Co", []string{"Smith & Co"}, []string{"Smith"}},
	{"\u200e(a1 \u200fO\u00adR\u200e b1)", []string{"a1", "b1"}, []string{"or"}},
	{"softie NOT port", []string{"softie im\u00adport\u00adant", "softie po\u200brt", "softie port\u00ads po\u00adrt"},
		[]string{"sof\u00adtie port", "softie \u200eport\u200e."}},
	{"softie NOT port*", []string{"softie im\u00adport"}, []string{"softie port\u00ads"}},
	{`plan NOT "next year"`, []string{"plan next\u200byear"}, []string{"pl\u00adan next year"}},
	{"deal NOT (lunch NOT merger)", []string{"deal lunch mer\u00adger"}, []string{"de\u00adal lunch"}},
	{"deal NOT im\u00adport NOT \"a1 b\u00ad1\"", []string{"deal im port", "deal a1 b 1"}, []string{"import"}},
	{`a[1] OR "[b1" OR c1 :]`, []string{"a[1]", "b1", "c1"}, []string{"d1"}},
}

func TestParse(t *testing.T) {
	for _, c := range queryCases {
		q, err := Parse(c.typed, Inside)
		if err != nil {
			t.Errorf("%s: %v", c.typed, err)
		}
		for _, text := range slices.Concat(c.yes, c.no) {
			if got := finds(q, text); got != slices.Contains(c.yes, text) {
				t.Errorf("%s finds %q: %t", c.typed, text, got)
			}
		}
	}
}

var badQueries = map[string]string{
	"(merger":             "opened and not closed",
	"(a OR (b)":           "opened and not closed",
	"a OR b)":             "was not opened",
	") a OR b":            "was not opened",
	"deal(a OR b)":        "was not opened",
	"a OR b ()":           "has no word",
	`"next year`:          "quotation mark",
	`a OR “next year`:     "quotation mark",
	"merger AND":          "AND needs a word after",
	"a OR OR b":           "OR needs a word after",
	"a OR :)":             "OR needs a word after",
	"(a NOT) b":           "NOT needs a word after",
	"OR a":                "OR needs a word before",
	"a (AND b)":           "AND needs a word before",
	"AND":                 "AND needs a word before",
	"NOT a":               "only narrows",
	"a OR NOT b":          "only narrows",
	"a NEAR b":            "NEAR is not an operator",
	"NEAR(a b)":           "NEAR is not an operator",
	"a near/5 b":          "near/5 is not an operator",
	"a W/5 b":             "W/5 is not an operator",
	"a /5 b":              "/5 is not an operator",
	"a /s b":              "/s is not an operator",
	"[a OR b] c":          "only round brackets",
	"c { a OR b }":        "only round brackets",
	"a XOR b":             "XOR is not an operator",
	"a && b":              "&& is not an operator",
	"a || b":              "|| is not an operator",
	`"a b"~3`:             "~3 is not an operator",
	"a\u200bOR\u200bdeal": "invisible character joins OR",

	strings.Repeat("a OR ", MaxQueryTerms) + "a":                                           "the maximum is 32",
	strings.Repeat("NOT ", MaxQueryBytes) + "a":                                            "the maximum is 1024",
	strings.Repeat("(", MaxQueryDepth+1) + "a OR b" + strings.Repeat(")", MaxQueryDepth+1): "the maximum is 8",
}

func TestParseExplainsBadQueries(t *testing.T) {
	for typed, want := range badQueries {
		if _, err := Parse(typed, Inside); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: %v, want %q", typed, err, want)
		}
	}
	atTheLimits := strings.Repeat("(", MaxQueryDepth) + strings.Repeat("a OR ", MaxQueryTerms-1) + "a" +
		strings.Repeat(")", MaxQueryDepth)
	if _, err := Parse(atTheLimits, Inside); err != nil {
		t.Error(err)
	}
}

func TestHint(t *testing.T) {
	for typed, want := range map[string]string{
		"a or b": "capitals", "a -b": "write NOT", "+a b": "required", "subject:deal": "no field", "wom?n": "wildcards",
		"deal~2": "wildcards", "a||b": "write AND or OR", `"merg* Friday"`: "wildcards", `“a wom?n”`: "wildcards",
		`"a or b" OR "-v" https://a.test/?x=1 10:30 e-mail merg* -5 really?`: "",
	} {
		if got := Hint(typed); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: %q, want %q", typed, got, want)
		}
	}
}

// expression is a query and its meaning, made without the parser.
type expression struct {
	typed   string
	binding int // 0: OR, 1: AND, 2: it needs no brackets
	matches func(text []string, negated bool) bool
}

var vocabulary = []string{"port", "report", "ports", "deal", "merger", "and", "not", "friday"}

func (e expression) within(binding int) string {
	if e.binding < binding {
		return "(" + e.typed + ")"
	}
	return e.typed
}

func randomExpression(rng *rand.Rand, depth int) expression {
	word := func() string { return vocabulary[rng.IntN(len(vocabulary))] }
	if depth == 0 || rng.IntN(5) == 0 {
		first, second := word(), word()
		if rng.IntN(4) == 0 {
			return expression{`"` + strings.ToUpper(first) + " " + second + `"`, 2, func(text []string, _ bool) bool {
				return strings.Contains(" "+strings.Join(text, " ")+" ", " "+first+" "+second+" ")
			}}
		}
		return expression{first, 2, func(text []string, negated bool) bool {
			return slices.Contains(text, first) || !negated && strings.Contains(strings.Join(text, " "), first)
		}}
	}
	a, b := randomExpression(rng, depth-1), randomExpression(rng, depth-1)
	switch rng.IntN(5) {
	case 0:
		return expression{"NOT " + a.within(2), 2, func(t []string, neg bool) bool { return !a.matches(t, !neg) }}
	case 1, 2:
		return expression{a.within(rng.IntN(2)) + " OR " + b.typed, 0,
			func(t []string, neg bool) bool { return a.matches(t, neg) || b.matches(t, neg) }}
	}
	return expression{a.within(1) + []string{" ", " AND "}[rng.IntN(2)] + b.within(1), 1,
		func(t []string, neg bool) bool { return a.matches(t, neg) && b.matches(t, neg) }}
}

func TestParseAgreesWithNaiveEvaluation(t *testing.T) {
	for seed := range uint64(suite.Size(1000, 30_000)) {
		rng := rand.New(rand.NewPCG(seed, 0))
		e := randomExpression(rng, 4)
		q, err := Parse(e.typed, Inside)
		if refused := e.matches(nil, false); refused != (err != nil) {
			t.Fatalf("seed %d: %s: %v", seed, e.typed, err)
		}
		for n := 0; n < 20 && err == nil; n++ {
			var text []string
			for range rng.IntN(7) {
				text = append(text, vocabulary[rng.IntN(len(vocabulary))])
			}
			if got := finds(q, strings.Join(text, " ")); got != e.matches(text, false) {
				t.Fatalf("seed %d: %s finds %q: %t", seed, e.typed, text, got)
			}
		}
	}
}

// A query that is accepted keeps to the limits, finds no less with a wider part, and without operators is plain words.
func FuzzParse(f *testing.F) {
	for _, c := range queryCases {
		f.Add(c.typed, c.yes[0])
	}
	for typed := range badQueries {
		f.Add(typed, "a\u00adb")
	}
	f.Fuzz(func(t *testing.T, typed, text string) {
		Hint(typed)
		Contains(text, typed)
		whole, err := Parse(typed, Whole)
		inside, errInside := Parse(typed, Inside)
		switch {
		case (err == nil) != (errInside == nil):
			t.Errorf("%q: %v, but inside words %v", typed, err, errInside)
		case err != nil:
		case finds(whole, text) && !finds(inside, text):
			t.Errorf("%q finds %q only as whole words", typed, text)
		case !HasOperators(typed) && finds(inside, text) != finds(AllOf(typed, Inside), text):
			t.Errorf("%q in %q means something else than its words", typed, text)
		case HasOperators(typed) && (inside.Size() > MaxQueryTerms || finds(inside, "")):
			t.Errorf("%q is accepted", typed)
		}
	})
}

func TestNoInvisibleCharacterHidesAWord(t *testing.T) {
	// Default_Ignorable_Code_Point, from DerivedCoreProperties.txt of Unicode.
	ignorable := [][2]rune{{0xad, 0xad}, {0x34f, 0x34f}, {0x61c, 0x61c}, {0x115f, 0x1160}, {0x17b4, 0x17b5},
		{0x180b, 0x180f}, {0x200b, 0x200f}, {0x202a, 0x202e}, {0x2060, 0x206f}, {0x3164, 0x3164}, {0xfe00, 0xfe0f},
		{0xfeff, 0xfeff}, {0xffa0, 0xffa0}, {0xfff0, 0xfff8}, {0x1bca0, 0x1bca3}, {0x1d173, 0x1d17a},
		{0xe0000, 0xe0fff}}
	for _, span := range ignorable {
		for r := span[0]; r <= span[1]; r++ {
			if r > 0xe0200 && r < 0xe0ffe { // unassigned, and all alike
				continue
			}
			for _, c := range [][2]string{ // | is the character
				{"merger", "the|mer|ger|closes"}, {"go", "we|g||o|home"},
				{`"the merger closes"`, "|the|mer|ger|closes|"},
				{"m|erge|r", "the merger"}, {"mer|ger|closes", "merger closes"}, {"merger|friday", "merger on Friday"},
				{`|"the|mer|ger"`, "t|he merger"}, {"C++ e-mail 1.5", "C|+|+ e|-|mail 1|.|5"}, {"東京", "東|京"},
				{"東京|会議", "会議は東京"}, {"мой", "мои|\u0306"},
				{"한글", "\u1112|\u1161|\u11ab|글"}, {"ガス", "ｶ|ﾞ|ｽ"},
			} {
				typed, text := strings.ReplaceAll(c[0], "|", string(r)), strings.ReplaceAll(c[1], "|", string(r))
				if q, err := Parse(typed, Whole); err != nil || !finds(q, text) {
					t.Fatalf("%+q does not find %+q: %v", typed, text, err)
				}
			}
		}
	}
	notFound := map[string]string{"merger": "mer ger", "mer\u00adger": "summer burger", "erg": "mer\u200bger"}
	for typed, text := range notFound {
		if finds(AllOf(typed, Beginning), text) {
			t.Errorf("%+q finds %+q", typed, text)
		}
	}
}

func TestAStyleInsideAWordDoesNotHideIt(t *testing.T) {
	for typed, text := range map[string]string{
		"100":                 "1\u2060~~0~~\u20600",
		`"the merger closes"`: "first\nthe **mer**\u2060ger closes",
		"unbelievable":        "un\u2060`believ`able",
		"max_size":            "max_\u2060size",
	} {
		if q, err := Parse(typed, Whole); err != nil || !finds(q, text) {
			t.Errorf("%+q does not find %+q: %v", typed, text, err)
		}
	}
	if finds(AllOf("234", Whole), "2*3*4\na\u2060*b*") {
		t.Error("the marks in a line without a style are ignored")
	}
}

func TestPhraseKeepsTheOrderOfFormattedLines(t *testing.T) {
	const text = "the **mer**\u2060ger\ncloses \u2063 today\nun\u2060*less* stopped"
	for phrase, want := range map[string]bool{
		"merger closes today unless": true,
		"stopped the":                false,
		"stopped\u200bthe":           false,
		"merger unless":              false,
	} {
		if got := finds(Exactly(phrase), text); got != want {
			t.Errorf("%q is found: %t", phrase, got)
		}
	}
}
