package spans

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"parley/log/event"
)

func bob(name string) (event.Principal, bool, bool) {
	return "sip:" + event.Principal(name), name == "bob" || name == "_a_", len(name) < 3
}

var (
	schemes = regexp.MustCompile(`^(?i:https?://|mailto:|sip:)\S+$`)
	// hidden matches all that a page may leave out. It shows the marks of items, and the language of a block.
	hidden = regexp.MustCompile("^(?:\\\\|[-+*_~`\\[\\]()<>\\s]*|\\d+[.)]|```+ ?[\\w+#.-]*\\s*)$")
	// grid matches what a page replaces by the lines of a table.
	grid = regexp.MustCompile(`^[|\s]*(?:\n[>\s]*[-:|\s]+)?$`)
)

// drawn returns a text as a page shows it, with styles as ‹style …›, links in ⟦⟧, mentions in ⟨⟩ and rooms in ⟪⟫.
func drawn(t testing.TB, text string) string {
	t.Helper()
	formatted(text, scan(text, bob, ends)) // without the guard
	all := WithRooms(text, Parse(text, bob), func(typed string) (id, name string) {
		return map[string]string{"ops": "1", "night": "2", "night shift": "3", "営業": "4"}[strings.ToLower(typed)], typed
	})
	if all == nil {
		return text
	}
	var joined, out strings.Builder
	var open []string
	for _, s := range all {
		joined.WriteString(s.Text)
		in := strings.Join(open, " ")
		if s.URL != "" && !schemes.MatchString(s.URL) || (s.Type == Open || s.Type == Close || s.Type == Markup) && !hidden.MatchString(s.Text) ||
			(s.Type == Link || s.Address != "") && (strings.Contains(in, Code) || strings.Contains(in, Block) || strings.Contains(in, Label)) {
			t.Fatalf("%q has the span %+v in %q", text, s, in)
		}
		if (s.Type == Cell || s.Type == Row) && (!grid.MatchString(s.Text) || !strings.HasSuffix(in, Table)) {
			t.Fatalf("%q has the span %+v in %q", text, s, in)
		}
		switch s.Type {
		case Cell:
			out.WriteString("│")
		case Row:
			out.WriteString("┘")
		case Open:
			open = append(open, s.Style)
			if out.WriteString("‹" + s.Style + " "); s.Style == Item {
				out.WriteString(s.Text + " ")
			}
		case Close:
			open = open[:len(open)-1]
			out.WriteString("›")
		case Link:
			out.WriteString("⟦" + s.URL + "⟧")
		case Mention:
			out.WriteString("⟨" + s.Address + "⟩")
		case Room:
			out.WriteString("⟪" + s.Address + "⟫")
		case Text:
			out.WriteString(s.Text)
		}
	}
	if joined.String() != text || len(open) > 0 {
		t.Fatalf("the spans of %q are %+v", text, all)
	}
	return out.String()
}

func TestMarkup(t *testing.T) {
	for text, want := range map[string]string{
		"*a* _b_ **c** __d e__ ~~f~~ ***g***":  "‹emphasis a› ‹emphasis b› ‹strong c› ‹strong d e› ‹struck f› ‹emphasis ‹strong g››",
		"**a *b* c**, (*d*) **Note:** e":       "‹strong a ‹emphasis b› c›, (‹emphasis d›) ‹strong Note:› e",
		"これは**重要**です **مهم**،":                 "これは‹strong 重要›です ‹strong مهم›،",
		"***a* b **c*":                         "**‹emphasis a› b *‹emphasis c›",
		"**@bob** @_a_ _https://a.test/_x_/y_": "‹strong ⟨bob⟩› ⟨_a_⟩ ‹emphasis ⟦https://a.test/_x_/y⟧›",
		"`@bob *a* www.a.test #ops` ``a`b``":   "‹code @bob *a* www.a.test #ops› ‹code a`b›",
		"`C:\\dir\\` ```a```":                  "‹code C:\\dir\\› ‹code a›",

		"a\n```go\n\tif @bob {\n\n  *b*\n```\nc": "a\n‹block \tif @bob {\n\n  *b*\n›c",
		"```select 1\nfrom a```\n@bob":           "‹block select 1\nfrom a›⟨bob⟩",
		"````\n```\n````":                        "‹block ```\n›",
		"```\nsay ```a```\n`b`":                  "‹block say ```a```\n`b`›",
		"> a\n>\n> > b\nc":                       "‹quote a\n\n‹quote b\n››c",
		"> ```\n> a\n>  b\n> ```":                "‹quote ‹block a\n b\n››",
		"> a\n>5":                                "‹quote a\n›>5",
		"a:\n- b\n  c\n\t* d\n\n- e\nf":          "a:\n‹bullets ‹item - b\nc\n‹bullets ‹item * d\n›››‹item - e\n››f",
		"7. a\n9. b\n\nc":                        "‹numbers ‹item 7. a\n›‹item 9. b\n››\nc",
		"1. a\n   ```\n    b\n   ```":            "‹numbers ‹item 1. a\n‹block  b\n›››",
		"    a *b*\n\n\n\tc  \nd\\\n":            "    a ‹emphasis b›\n\n\n\tc  \nd\\\n",

		"[a *b*](https://a.test/(x).) ![c](www.a.test)":   "‹label a ‹emphasis b››⟦https://a.test/(x).⟧ !‹label c›⟦https://www.a.test⟧",
		"[https://bank.test @bob](https://evil.test)":     "‹label https://bank.test @bob›⟦https://evil.test⟧",
		"<https://a.test> <mailto:a@b.test> [c](sip:c@d)": "⟦https://a.test⟧ ⟦mailto:a@b.test⟧ ‹label c›⟦sip:c@d⟧",
		`[](https://a.test) [b](https://a.test "c")`:      `[](⟦https://a.test⟧) [b](⟦https://a.test⟧ "c")`,

		"#ops, #Night Shift's (#night) **#ops** #営業へ": "⟪1⟫, ⟪3⟫'s (⟪2⟫) ‹strong ⟪1⟫› ⟪4⟫へ",
	} {
		if got := drawn(t, text); got != want {
			t.Errorf("%q:\n got %q\nwant %q", text, got, want)
		}
	}
}

func TestCodeKeepsItsCharacters(t *testing.T) {
	for text, want := range map[string]string{
		"```DELETE\nFROM trades```": "‹block DELETE\nFROM trades›",
		"```100\n200\n```":          "‹block 100\n200\n›",
		"```sql\nDELETE\n```":       "‹block DELETE\n›",
		"> ```a\n> b```":            "‹quote ‹block a\nb››",
		"`` `a` `` ` b `":           "‹code `a`› ‹code  b ›",
	} {
		if got := drawn(t, text); got != want {
			t.Errorf("%q:\n got %q\nwant %q", text, got, want)
		}
	}
}

func checkDrawn(t *testing.T, samples [][2]string) {
	t.Helper()
	for _, sample := range samples {
		text, want := strings.ReplaceAll(sample[0], "´", "`"), strings.ReplaceAll(sample[1], "´", "`")
		if got := drawn(t, text); got != want {
			t.Errorf("%q:\n got %q\nwant %q", text, got, want)
		}
	}
}

func TestFiguresKeepTheirSigns(t *testing.T) {
	for _, text := range []string{
		"- 250k", "+ 250k", "* 1.19", "- $3", "- € 5", "- .5 %", "- EUR 250", "- (250)", "- ٥٠٠",
		"P/L:\n- 500\n+ 20\nso far",
		"> 5 million", "> -5", "> 1.5", "> USD 5m\n> 3 days",
		"* * * * * /bin/job", "* */2 * * * a\n* 5 * * * b", "- - -",
	} {
		checkDrawn(t, [][2]string{{text, text}})
	}
	checkDrawn(t, [][2]string{
		{"- 3 failed\n- done", "‹bullets ‹item - 3 failed\n›‹item - done››"},
		{"* a\n* * * * * b", "‹bullets ‹item * a\n›‹item * * * * * b››"},
		{"> 5 said\n> so", "‹quote 5 said\nso›"},
		{"> 1. a", "‹quote ‹numbers ‹item 1. a›››"},
		{"> **5 million**", "> ‹strong 5 million›"},
		{"> - 250k", "‹quote - 250k›"},
		{"- > 5", "‹bullets ‹item - > 5››"},
	})
}

func TestFencesWithinLines(t *testing.T) {
	checkDrawn(t, [][2]string{
		{"log: ´´´by @bob\nfailed´´´", "log: ‹block by @bob\nfailed›"},
		{"´´´a b\nc´´´ @bob look", "‹block a b\nc›⟨bob⟩ look"},
		{"´´´\na\n´´´ - @bob", "‹block a\n›- ⟨bob⟩"},
		{"**a**´´´sql\nb\n´´´.", "‹strong a›‹block b\n›."},
		{"a´´´b\nc´´´ or ´´´@bob\ne´´´ ´f´", "a‹block b\nc›or ‹block @bob\ne›‹code f›"},
		{"a´´´@bob´´´", "a‹code @bob›"},
		{"´´´a = ´b´\n@bob´´´", "‹block a = ´b´\n@bob›"},
		{"> a ´´´b\n> c´´´ d\n> e", "‹quote a ‹block b\nc›d\ne›"},
		{"- a ´´´b\n- @bob´´´ c\n- d", "‹bullets ‹item - a ‹block b\n- @bob›c\n›‹item - d››"},
		{"´´´\na\n´´´ b\n´´´go\nc\n´´´", "‹block a\n›b\n‹block c\n›"},
		// These fences are text, or code.
		{"type ´´´ first\n@bob", "type ´´´ first\n⟨bob⟩"},
		{"type ´´´ so:\n´´´\n@bob\n´´´", "type ´´´ so:\n‹block @bob\n›"},
		{"´´´md\ntype ´´´ for @bob\n´´´", "‹block type ´´´ for @bob\n›"},
		{"´´´´\n´´´ @bob\n´´´´", "‹block ´´´ @bob\n›"},
	})
}

func TestTables(t *testing.T) {
	checkDrawn(t, [][2]string{
		{"a\n| b | c |\n| --- | --: |\n| - 250k | > 5 |\nd | e", "a\n‹table │b│c┘│- 250k│> 5┘›d | e"},
		{"a|b\r\n:-:|-\r\n|**c**|@bob\r\n\r\nd|e", "‹table │a│b┘│‹strong c›│⟨bob⟩┘›\r\nd|e"},
		{"|  | a |\n|-|-|\n| b |\n| c || d | e", "‹table ││a┘│b┘│c││d│e┘›"},
		{"|a|\n|-|\n|b \\| ´c\\|d´ ´e|@bob´ C:\\ |", "‹table │a┘│b | ‹code c|d› ‹code e|@bob› C:\\┘›"},
		{"|*a|b*|\n|-|-|\n|[c](https://a.test)|#ops|", "‹table │*a│b*┘│‹label c›⟦https://a.test⟧│⟪1⟫┘›"},
		{"> a|b\n> -|-\n> c|d\ne|f", "‹quote ‹table │a│b┘│c│d┘››e|f"},
		{"´´´\na|b\n-|-\n´´´", "‹block a|b\n-|-\n›"},
	})
	tooLarge := "a|b\n-|-\n" + strings.Repeat("c|d\n", mostSpans)
	for _, text := range []string{
		"a | b\nc | d", "a|b\n-|-|-", "a|b\n\n-|-", "a\n|-|", "|a|\n---", "|-|", `a \| b`, tooLarge,
	} {
		checkDrawn(t, [][2]string{{text, text}})
	}
}

// Huge and odd tables keep their text. They are so large that more than linear time would exceed the time of a test.
func TestHugeTables(t *testing.T) {
	for name, text := range hugeTables(512 << 10) {
		var joined strings.Builder
		all := Parse(text, bob)
		for _, s := range all {
			joined.WriteString(s.Text)
		}
		if all != nil && joined.String() != text || len(all) > mostSpans {
			t.Errorf("%s: %d spans have %d of %d bytes", name, len(all), joined.Len(), len(text))
		}
	}
}

func hugeTables(size int) map[string]string {
	fill := func(piece string) string { return strings.Repeat(piece, size/len(piece)) }
	const header = "|a|b|\n|-|-|\n"
	wideHeader := strings.Repeat("|a", 1000) + "|\n" + strings.Repeat("|-", 1000) + "|\n"
	return map[string]string{
		"rows":           header + fill("|c|d|\n"),
		"columns":        fill("|a") + "\n" + fill("|-"),
		"short rows":     wideHeader + fill("|c|\n"),
		"long row":       header + fill("|"),
		"long cell":      header + "|" + fill("c "),
		"escapes":        header + "|" + fill(`\|`),
		"code":           header + fill(strings.Repeat("|`c|d`", mostMarks/2)+"\n"),
		"tables":         fill(header + "\n"),
		"delimiter rows": fill("|-|\n|-|-|\n"),
		"quoted":         "> > a|b\n> > -|-\n" + fill("> > - 5|c\n"),
	}
}

func BenchmarkTables(b *testing.B) {
	for _, size := range []int{64 << 10, 512 << 10} {
		for name, text := range hugeTables(size) {
			b.Run(fmt.Sprintf("%s/%d", name, size), func(b *testing.B) {
				b.SetBytes(int64(len(text)))
				for b.Loop() {
					Parse(text, bob)
				}
			})
		}
	}
}

// Any cells come back in their rows and columns.
func TestAnyTable(t *testing.T) {
	contents := []string{"", "a", "b c", "|", "- 5", "> 5", "---", "重", `C:\`, "1.", "it`s"}
	for seed := range uint64(1000) {
		random := rand.New(rand.NewPCG(seed, 0))
		columns := 1 + random.IntN(5)
		text, want := "", "‹table "
		for row := range 1 + random.IntN(5) {
			for range columns {
				cell := contents[random.IntN(len(contents))]
				text += "| " + strings.ReplaceAll(cell, "|", `\|`) + " "
				want += "│" + cell
			}
			text += "|\n"
			want += "┘"
			if row == 0 {
				text += strings.Repeat("|---", columns) + "|\n"
			}
		}
		checkDrawn(t, [][2]string{{text, want + "›"}})
	}
}

func TestNoMarkup(t *testing.T) {
	for _, text := range []string{"snake_case_name and _private or other_name", "__init__.py __main__", `C:\paths\*.txt \\host\share\_a\b_ \*a\*`, `¯\_(ツ)_/¯ (*_*) -_- ^_^`,
		"2*3*4", "a * b * c", "x**2 + y**2", "(a+b)*(c+d)*(e)", "count(*), sum(*)", "*.go and src/**/*.js or a/*/b/*/c", "/*comment*/", "*/5 * * * *", "int *a, *b;", "f***ing s***",
		"# of items", "a\n===", "---", "***", "~~~\na\n~~~", "~5 to ~7, ~/a~", "<b>a</b> &amp; <!-- b -->", "    indented\n\tmore", "a  \nb\\\nc", "-", "+", "1.", "+1", "-5", "1.5", ">", ">5", ">_<", ">>> 1",
		"```", "don`t or won`t", "a[0](x) [b] [c][d]", "[c]: d", "[a](javascript:alert(1)) [b](data:text/html,c) [d](//e.test) [f](/g) <javascript:a> [h](ſip:a) <sip:>",
		"# ops a#ops #ops-2 #opsy &#ops; ##ops", strings.Repeat("*a* ", mostMarks), strings.Repeat("- a\n", mostSpans)} {
		if got := drawn(t, text); got != text {
			t.Errorf("%q is drawn as %q", text, got)
		}
	}
	if got := drawn(t, strings.Repeat("> ", 1000)+"a"); strings.Count(got, Quote) != deepest || strings.Count(got, ">") != 1000-deepest {
		t.Errorf("quotations in each other: %q", got)
	}
}

var pieces = append(strings.Split(
	"*|**|_|__|~~|`|``|```|```go\n|\n|\n|\n\n| | |  |    |\t|\r|> |>|- |-|* |+ |1. |12) |"+
		"[|]|](|(|)|<|\\|!|a|b c|é|重|\u0301|\x00|\xff|@bob|#ops|https://a.test|sip:a|](http://b)|javascript:", "|"),
	"|", "|", `\|`, "|a|b|\n", "\n-|-\n", "a|b\n|:-|-:|\n", "5", "a ```b\n", "\n``` ")

// drawn checks what must hold for every text.
func TestAnyText(t *testing.T) {
	for seed := range uint64(20000) {
		random := rand.New(rand.NewPCG(seed, 0))
		var text strings.Builder
		for range 1 + random.IntN(24) {
			text.WriteString(pieces[random.IntN(len(pieces))])
		}
		drawn(t, text.String())
	}
}

func FuzzMarkup(f *testing.F) {
	f.Add(strings.Join(pieces, ""))
	f.Fuzz(func(t *testing.T, text string) { drawn(t, text) })
}

// The speed must not depend on the size. Marks of which goldmark gets only so many in a line come also with a long rest of the line.
func BenchmarkMarkup(b *testing.B) {
	for _, piece := range []string{"plain words ", "some *words* and `code`\n", "> ", "- ", "- a\n", "> - a\n\n",
		"*a ", "*a _b ", "a* ", "[", "[a](", "[a](<", "[a](b '",
		"\\``", "` `` ", "```\n", "<a", "#a ", "\t",
		"|", "a|b\n-|-\n", "|a|\n|-|-|\n", "- 5\n", "> 5\n", "a ```b\n"} {
		for _, size := range []int{8 << 10, 64 << 10, 512 << 10} {
			for kind, text := range []string{strings.Repeat(piece, size/len(piece)), strings.Repeat(piece, mostMarks/2) + strings.Repeat("a", size)} {
				b.Run(fmt.Sprintf("%+q/%d/%d", piece, kind, size), func(b *testing.B) {
					b.SetBytes(int64(len(text)))
					for b.Loop() {
						Parse(text, bob)
					}
				})
			}
		}
	}
}
