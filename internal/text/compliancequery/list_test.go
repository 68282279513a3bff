package compliancequery

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/text/asread"
	"parley/log/event"
)

func numbered(format string, count int) (terms []string) {
	for i := range count {
		terms = append(terms, fmt.Sprintf(format, i))
	}
	return terms
}

func TestPastedLists(t *testing.T) {
	for want, texts := range map[string][]string{
		"heron|osprey": {"heron\nosprey", "\ufeffheron\r\n\r\n  osprey \r\n", "heron\rosprey", "heron\u2028osprey",
			"- heron\n- osprey", "-heron\n-osprey",
			"•\theron\n•osprey", "\uf0b7\theron\no\tosprey", "* heron\n* osprey",
			"1. heron\n2) osprey", "1.heron\n2.osprey", "(a) heron\n(b) osprey", "1\theron\n2\tosprey",
			"heron,\nosprey;", "heron\n---\nosprey\nheron",
			"heron OR\nosprey", "heron\nOR osprey", "heron\nOR\nosprey", "heron, or\nosprey",
			"heron, osprey", "heron,osprey", "heron; osprey;", "heron or osprey", "heron, or osprey", "heron\tosprey",
			"heron and/or osprey", "heron AND/OR osprey", "heron and/or\nosprey", "heron; and\nosprey",
			"heron, and osprey", "• heron • osprey"},
		`"big egret"|“a b”|"heron"`:  {`"big egret," “a b,” and "heron"`, `"big egret;" “a b,” or "heron"`},
		`401(k)|0100 (555)|(a)`:      {"401(k)\n0100 (555)\n(a)"},
		`a (b OR c)|(d e) AND f`:     {"a (b OR c)\n(d e) AND f"},
		`"Re: Oak (UK)"|"NOT ours"`:  {"\"Re: Oak (UK)\"\n\"NOT ours\""},
		"Fund 1 LP|Fund 2 LP":        {"Fund 1 LP\nFund 2 LP"},
		"Acme (UK) Ltd|heron":        {"Acme (UK) Ltd\nheron"},
		"(x OR a) AND (y OR b)":      {"(x OR a) AND (y OR b)"},
		`“big heron”|osprey`:         {"“big heron”,\nosprey", "“big heron”, osprey"},
		`"Smith, John"|1,000 shares`: {"\"Smith, John\"\n1,000 shares"},
		`a NEAR/2 b|/\d{3,4} (x|y)/`: {"a NEAR/2 b\n" + `/\d{3,4} (x|y)/`},
		"(a OR b) AND c|d":           {"(a OR\nb) AND c\nd", "(a\nOR b)\nAND c\nd", "(a\nOR\nb) AND\nc\nd"},
		"( a OR b ) NOT c":           {"(\n  a OR\n  b\n)\nNOT c"},
		"J. Smith|2.6 release":       {"J. Smith\n2.6 release"},
		"Acme, Inc.|Smith, John":     {"Acme, Inc.\nSmith, John", "- Acme, Inc.,\n- Smith, John"},
		"Ash|Elm|Oak|yew|fir":        {"Ash, Elm, Oak\nyew, fir", "Ash; Elm\nOak or yew\nfir"},
		"Smith, John, Jr.|acme, inc": {"Smith, John, Jr.\nacme, inc"},
		"Acme, Inc.":                 {"Acme, Inc."},
		"IBM|CO|SR":                  {"IBM, CO, SR"},
		`"a b"|Elm|c`:                {"\"a b\", Elm\nc"},
		"1. Quartal":                 {"1. Quartal\n"},
		"heron,":                     {"heron,"},
		"a OR b":                     {"a OR b"},
		`"give or take"`:             {`"give or take"`},
	} {
		for _, text := range texts {
			list, err := ReadList(text)
			if got := strings.Join(list.Terms, "|"); got != want || err != nil {
				t.Errorf("%q is read as %q, want %q; %v", text, got, want, err)
			}
			for _, between := range []string{"\n", betweenTerms} { // as a legal hold stores it, and a command sends it
				again, err := ReadList(strings.Join(list.Terms, between))
				if err != nil || !slices.Equal(again.Terms, list.Terms) {
					t.Errorf("%q is read again as %q, %v", list.Terms, again.Terms, err)
				}
			}
		}
	}
}

func TestALineThatMayBeAListIsRefused(t *testing.T) {
	for _, text := range []string{"heron, project osprey", "(heron, osprey) AND price", "a, b OR c", "a or b c",
		"Project Oak and/or heron", "Project Oak (aka heron)", "Oak a/k/a heron", "1. heron 2. osprey",
		"a) heron b) osprey", "1.heron 2.osprey", `"a b," "c d" and "e"`} {
		if list, err := ReadList(text); err == nil {
			t.Errorf("%q: %+v, %v", text, list, err)
		}
	}
}

func TestRefusedListsNameTheLine(t *testing.T) {
	for text, want := range map[string]string{
		"heron\n\nbig egret; osprey":     `line 3, "big egret; osprey": a comma`,
		"heron\n(a, b) AND c":            "line 2",
		"\"heron\nosprey\"":              "line 1",
		"a\n(heron\nosprey)":             "line 2",
		"a\n(heron OR osprey":            "line 2",
		"heron\nNOT FOR RESALE":          "line 2",
		"heron\nosprey\nNOT lunch":       "line 3",
		"heron\nosprey\nAND price":       "line 3",
		"heron\na W/5 b":                 "line 2",
		"heron\n???":                     "line 2",
		"heron\nM\xfcller":               "line 2",
		"Terms:\nheron":                  "heading",
		"1 heron\n2 osprey":              "numbered",
		"---\n---":                       "no word",
		"a\n" + strings.Repeat("b ", 33): "at most 32 words",

		"a\nProject Oak, Project Elm": `line 2, "Project Oak, Project Elm": a comma`,
		"a\nheron, big egret, osprey": "line 2",
		"a\nheron, big egret":         "line 2",
		"Ash, Elm, Oak,\nYew, Fir":    `line 2, "Yew, Fir": a comma`,
		"Acme, Inc., Beta, LLC\nOak":  "line 1",

		"osprey\nProject Oak (aka heron)":   `line 2, "Project Oak (aka heron)": a message would also need`,
		"No. 1: heron\nNo. 2: osprey":       `line 1, "No. 1: heron": the lines seem to be numbered`,
		"a\nNo. 7 heron\nNo. 8 osprey":      `line 2, "No. 7 heron": the lines seem to be numbered`,
		"Request 1 - a\nRequest 2 - b":      "numbered",
		"heron\nCode name: osprey":          "before the colon",
		"1. heron 2. osprey\n3. egret":      "several numbered terms",
		"NOT for distribution\nheron":       `line 1, "NOT for distribution": NOT would exclude`,
		"401(k)\nNOT for distribution":      "line 2",
		"a\nProject Oak and/or heron":       "line 2",
		"a\n\"b c,\" \"d e\" and \"heron\"": "line 2",

		strings.Join(numbered("term%d", MaxListTerms+1), "\n"):   "line 1001",
		strings.Join(numbered("term%d", MaxListTerms+1), " OR "): "at most 1000 terms",
		strings.Join(numbered(`/a\d%d/`, 201), "\n"):             "200 patterns",
		strings.Repeat("a\n", MaxListBytes):                      "80000",
	} {
		if _, err := ReadList(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: %v, want %s", text, err, want)
		}
	}
}

func compileList(t testing.TB, terms []string, names *Names) *Query {
	t.Helper()
	list, err := ReadList(strings.Join(terms, "\n"))
	if err != nil || len(list.Terms) != len(terms) {
		t.Fatalf("%d of %d terms: %v", len(list.Terms), len(terms), err)
	}
	q, err := Compile(list.Query(), names)
	if err != nil {
		t.Fatal(err)
	}
	return q
}

func TestALineWithACommaFindsItsWords(t *testing.T) {
	terms := []string{"Acme, Inc.", "Smith, John", "Dewey, Howe & Co., L.L.P.", "van der Berg, Jan", "ROE, JANE"}
	for _, others := range []int{0, 40} { // a long list has a sieve
		q := compileList(t, append(numbered("term%d", others), terms...), nil)
		for _, text := range append([]string{"acme inc", "John Smith"}, terms...) {
			if !q.Finds("about " + text + " today") {
				t.Errorf("%q is not found", text)
			}
		}
		if q.Finds("since John left") {
			t.Error("a part of a name is enough")
		}
	}
}

func TestALongListFindsWhatAnyOfItsTermsFinds(t *testing.T) {
	var names Names
	names.Add("sip:jjones@example.com", "Judy Jones")
	terms := []string{"ickba", "kickback", `"don't tell"`, "sell", "guarant*", `"Judy Jones is"`, "gift NOT card",
		"cash NEAR/1 (bribe OR tip)", `/\d{3}-\d{4}/`, "Müller", "東京", "C++", "mer\u200bger", "🍎", "a b"}
	texts := []string{"kickback", "a kick-back", "a kiсkbасk in Cyrillic", "dont tell", "seII", "gua-ranteed", "gift",
		"@jjones is here", "gift card", "cash as tip", "cash is not a tip", "call 555-0100", "MULLER", "東京都", "c++",
		"mer ger", "mer\u00adger", "kick\u200bback", "an 🍎", "b, a", "[don't](https://x.example) tell", "nothing", ""}
	for _, term := range terms {
		search := event.Query{Text: term, Match: event.MatchAll}
		if intent, _ := IntentOf(term); intent.Boolean {
			search.Match = event.MatchBoolean
		}
		alone, err := Compile(search, &names)
		if err != nil {
			t.Fatal(err)
		}
		inList := compileList(t, append(numbered(`"project x%d" AND buy`, 40), term), &names)
		if !slices.ContainsFunc(texts, func(text string) bool { return alone.Finds(text) }) {
			t.Errorf("%s finds no text", term)
		}
		for _, text := range texts {
			if got := inList.Finds(text); got != alone.Finds(text) {
				t.Errorf("in a list, %s finds %q: %v", term, text, got)
			}
		}
	}
}

func TestATextIsComparedWithFewTermsOfALongList(t *testing.T) {
	q := compileList(t, numbered(`"project heron%04d" AND buy`, MaxListTerms), nil)
	for text, want := range map[string][]int{"buy the project": nil, "büy project heron0042": {42}} {
		if got := q.sieve.candidates(q.subjectsOf(foldTexts([]string{text}))); !slices.Equal(got, want) {
			t.Errorf("%q is compared with %v, want %v", text, got, want)
		}
	}
}

func TestUsage(t *testing.T) {
	terms := append([]string{`heron OR "big egret" NOT lunch`, `/\d{4}x/`, `/\d{4}y/`, "two words"},
		numbered("t%dx", 9)...)
	usage, err := NewUsage(List{Terms: terms}, nil)
	if err != nil {
		t.Fatal(err)
	}
	usage.AddMessage(asread.Message{Text: "two herons in 2026x"})
	usage.AddText(func() string { return strings.Join(numbered("t%dx", 8), " ") })
	if got, want := usage.Unused(), []string{"big egret", `/\d{4}y/`, "two words", "t8x"}; !slices.Equal(got, want) {
		t.Errorf("unused: %q, want %q", got, want)
	}
}

func BenchmarkList(b *testing.B) {
	message := asread.Message{Text: "Could you send me the figures of the project before the call with the buyers?"}
	for _, count := range []int{3, MaxListTerms} {
		q := compileList(b, numbered(`"project heron%04d" AND buy`, count), nil)
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				q.FindsMessage(message)
			}
		})
	}
}
