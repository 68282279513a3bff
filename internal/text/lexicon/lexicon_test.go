package lexicon

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"parley/internal/testutil/suite"
	"parley/internal/text/sampletext"
)

func compile(t testing.TB, lines ...string) *Lexicon {
	t.Helper()
	l, err := Compile(lines, Options{})
	if err != nil {
		t.Fatalf("%q: %v", lines, err)
	}
	return l
}

// Each text has its expected matches between ⟦ and ⟧.
func TestFind(t *testing.T) {
	for terms, texts := range map[string][]string{
		"guarantee": {
			"I ⟦GUARANTEE⟧ it, ⟦guarantee⟧!", "guaranteed", "unguarantee", "guar antee", "⟦guar\u200bantee⟧",
			"we\u200b⟦gua\u00adrantee⟧\u2060it", "⟦guаrаntее⟧", "⟦GUΑRΑΝΤΕΕ⟧", "⟦ｇｕａｒａｎｔｅｅ⟧", "⟦𝐠𝐮𝐚𝐫𝐚𝐧𝐭𝐞𝐞⟧",
			"⟦guárantee\u0301⟧", "⟦g\u0338u\u0e49arantee⟧", "⟦guar**an**tee⟧", "⟦guar[an](https://x.example/(a))tee⟧",
			"my_⟦guarantee⟧.pdf", "https://x.example/a%20⟦guar%61ntee⟧", "⟦guarantee⟧™", "我⟦guarantee⟧你",
			"⟦ⓖ🆄arantee⟧", "⟦guar\x01an\u3164tee⟧", "⟦ɢᴜᴀʀᴀɴᴛᴇᴇ⟧",
			"⟦guar\u200b\u0e3aantee⟧", "\u0e3a⟦guarantee⟧", "I \u0e3a⟦guarantee⟧", "hope≠⟦guarantee⟧",
		},
		"guarant*": {"⟦Guaranteed⟧ ⟦guarant⟧", "unguaranteed"},
		"no risk": {
			"⟦no \n risk⟧", "⟦No-Risk⟧", "⟦no\u200brisk⟧", "*⟦no* _risk⟧_", "norisk", "casino risk",
		},
		"illegal\nloss":         {"⟦iIIegal⟧ ⟦i11egal⟧ ⟦l0ss⟧ ⟦ІLLEGAL⟧"},
		"mall\nmodem\nshell":    {"MAIL mail modern"},
		"100%\nC++\n$ACME":      {"⟦100 %⟧ ⟦c++⟧ ⟦$acme⟧", "100 c acme 1100%"},
		"don't tell":            {"⟦Don’t tell⟧ ⟦dont tell⟧ ⟦don t tell⟧ ⟦don´t tell⟧ ⟦donʼt tell⟧", "donttell"},
		"can’t lose\nlets go":   {"⟦cant lose⟧ ⟦can't lose⟧ ⟦let's go⟧ ⟦let´s go⟧", "let s go"},
		"won\nt\nll\nbribe":     {"won't WON’T won´t won`t we'll", "'⟦won⟧' ⟦won⟧'s ⟦bribe⟧'s ⟦bribe⟧’ll ⟦b.r.i.b.e⟧"},
		"argent\nS&P\nmafia":    {"l'⟦argent⟧ l'⟦S&P⟧ l'⟦m**afia⟧"},
		"e-mail\ncoverup":       {"⟦email⟧ ⟦e mail⟧ ⟦e.mail⟧ ⟦cover-up⟧", "cover up, cover. Up"},
		"25%\n1000\n12-34\n1.5": {"2.5% 10.00 15", "⟦1,000⟧ ⟦1234⟧ ⟦1,5⟧"},
		"shell\n!she'll":        {"she'll ⟦shell⟧"},
		"tell\n!don't tell":     {"don’t tell, dont ⟦tell⟧"},
		"주가*\n/매수/":             {"⟦주가가⟧ ⟦매수⟧를", "주간 매순간", "⟦\u110c\u116e\u1100\u200b\u1161⟧ 주\u1100\u1161\u11ab"},
		"Straße":                {"⟦STRASSE⟧"},
		"гарантия":              {"⟦ГАРАНТИЯ⟧ ⟦гapaнтия⟧ ⟦ГAPAHTИЯ⟧"},
		"вред":                  {"⟦Вред⟧ ⟦Bpeд⟧", "бред БРЕД"},
		"401(k)":                {"⟦401 k⟧"},
		"εγγύηση":               {"⟦ΕΓΓΥΗΣΗ⟧ ⟦EΓΓYHΣH⟧"},
		"保证":                    {"我们⟦保证⟧收益", "⟦保 证⟧", "担保。证券"},
		"インサイダー":                {"これは⟦ｲﾝｻｲﾀﾞｰ⟧です"},
		"รับประกัน":             {"เรา⟦รับประกัน⟧ผล"},
		"보장*":                   {"수익을 ⟦보장합니다⟧"},
		"ضمان":                  {"⟦ضَمـان⟧"},
		"🚀":                     {"up⟦🚀⟧"},
		"bot\n!вот":             {"вот ⟦bot⟧"},
		"risk free": {
			"⟦risk 🙂 free⟧", "🙂⟦risk🙂free⟧🙂", "⟦risk + free⟧", "⟦risk&€free⟧", "⟦risk™ free⟧", "⟦risk ≠ free⟧",
			"⟦risk 👨🏽\u200d👩\u200d👧 🇺🇸 free⟧", "⟦risk ❤\ufe0f 1\ufe0f\u20e3 ℹ\ufe0f 🈵 free⟧", "⟦rіsk 🙂 fr**ee⟧",
			"risk 🙂 not free", "risk 1 free", "risk 中 free", "ri+sk free", "risk 🙂",
		},
		"100% safe\n$ACME up\nto the 🌙\n🚀🌙\n收益": {
			"⟦100% 🙂 safe⟧", "⟦100 🙂% safe⟧", "100 🙂 safe", "🙂⟦$🙂acme + up⟧", "€acme up", "$ no acme up", "acme up",
			"⟦to 🙂 the 🚀 ⭐ 🌙⟧", "to the 🚀", "⟦🚀 🌙⟧", "🚀 x 🌙", "⟦收🙂益⟧", "ⓣhe ⟦ⓣo the 🌙⟧",
		},
		"guarantee\n!no guarantee\n!$ guarantee": {"no 🙂 ⟦guarantee⟧", "$ guarantee", "$ 🚫 ⟦guarantee⟧"},
		"guarantee\n!no guarantee": {
			"no guarantee", "no guarantee, but I ⟦guarantee⟧", "No. ⟦Guarantee⟧!", "casino ⟦guarantee⟧",
			"[We](https://x.example/no) ⟦guarantee⟧", "No\u2028⟦Guarantee⟧",
		},
		`/\b\d{3}-\d{4}\b/`:     {"call ⟦555-1234⟧.", "⟦５５５-12\u200b34⟧", "x555-1234", "555-12345"},
		`/sk_live_\w+/i`:        {"⟦SK_live_abc⟧", "⟦sk_li\u200bve_abc⟧", "⟦sk_livе_abc⟧", "skliver"},
		`/prämie \d+/`:          {"⟦PRÄMIE 5⟧", "⟦prä\u200bmiе   5⟧"},
		"/\\d+%/\n!/vat \\d+%/": {"VAT 19% and ⟦30%⟧"},
	} {
		checkMarks(t, terms, Options{}, texts)
	}
}

// checkMarks compares the matches with the marks in each text. A ¶ divides it into the texts of one message.
func checkMarks(t *testing.T, terms string, options Options, texts []string) {
	t.Helper()
	l, err := Compile(strings.Split(terms, "\n"), options)
	if err != nil {
		t.Errorf("%q: %v", terms, err)
		return
	}
	for _, want := range texts {
		parts := strings.Split(strings.NewReplacer("⟦", "", "⟧", "").Replace(want), "¶")
		matches, _ := FindWithReadings(l, parts, len(parts), new(Text))
		for _, m := range slices.Backward(matches) {
			text := parts[m.Text]
			parts[m.Text] = text[:m.Start] + "⟦" + text[m.Start:m.End] + "⟧" + text[m.End:]
		}
		if got := strings.Join(parts, "¶"); got != want {
			t.Errorf("%q: got %q, want %q", terms, got, want)
		}
	}
}

// Terms whose keys in the trie are equal, or end alike, are all found.
func TestOverlappingTerms(t *testing.T) {
	terms := []string{"a sure win", "sure win", "sure win*", "win"}
	var got []string
	for _, m := range compile(t, append(terms, "surewin")...).Find("a sure win") {
		got = append(got, m.Term)
	}
	if !slices.Equal(got, terms) {
		t.Errorf("got %q, want %q", got, terms)
	}
}

func TestManyExceptionsHideNoMatch(t *testing.T) {
	text := strings.Repeat("not sure win ", 2*maxRepeats) + "a sure win"
	if len(compile(t, "/sure.win/", "!not sure").Find(text)) == 0 {
		t.Error("no match")
	}
}

func TestBadLines(t *testing.T) {
	for line, want := range map[string]string{
		"/(a/": "missing closing )", "/a(?=b)/": "not valid RE2", "/abc": "must end with /", "/": "must end with /",
		"/a*/": "empty text", "//": "empty text", "/.{900}/": "too large", "*tee": "only at the end",
		"*": "no letter", "!": "no letter", "\u200b": "no letter", "a\nb": "line break", "pr\xe4mie": "UTF-8",
		strings.Repeat("a", MaxTermBytes+1): "the maximum is 500",
	} {
		_, err := Compile([]string{"good", "", line}, Options{})
		faults, _ := errors.AsType[Faults](err)
		if len(faults) != 1 || faults[0].Line != 3 || !strings.Contains(faults[0].Text, want) {
			t.Errorf("%q: got %v, want %q in line 3", line, err, want)
		}
	}
	for format, want := range map[string]string{
		"w%d": "20000 terms", "%0400d": "bytes", "/p%d/": "200 patterns", "/.{200}%d/": "steps in all",
	} {
		lines := make([]string, MaxTerms+1)
		for i := range lines {
			lines[i] = fmt.Sprintf(format, i)
		}
		if _, err := Compile(lines, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("many lines like %q: got %v, want %q", format, err, want)
		}
	}
}

func pick(rng *rand.Rand, choices ...string) string { return choices[rng.IntN(len(choices))] }

func TestNoDisguiseHidesATerm(t *testing.T) {
	rng, messages := rand.New(rand.NewPCG(1, 2)), sampletext.NewText(1)
	cyrillic := strings.NewReplacer("a", "а", "e", "Е", "o", "о", "p", "р", "c", "с", "t", "Т", "i", "і", "m", "М")
	terms := slices.DeleteFunc(sampletext.Terms(1000, 0), IsException)
	l := compile(t, terms...)
	for range suite.Size(1000, 50_000) {
		term := pick(rng, terms...)
		before, planted := messages.Message()+" ", ""
		for i, r := range strings.TrimSuffix(term, "*") {
			if i > 0 {
				planted += pick(rng, "", "", "\u200b", "\u00ad", "\ufe0f", "\U000e0041", "**", "`")
			}
			if c := string(r); r == ' ' {
				planted += pick(rng, " ", "\u00a0", "\n", "_", "%20", "🙂", " & ")
			} else {
				planted += pick(rng, c, strings.ToUpper(c), cyrillic.Replace(c), string(r-'a'+'ａ'), c+"\u0308")
			}
		}
		want := Match{Term: term, Start: len(before), End: len(before) + len(planted)}
		if got := l.Find(before + planted + " " + messages.Message()); !slices.Contains(got, want) {
			t.Fatalf("%+q: got %v, want %v", before+planted, got, want)
		}
	}
}

func randomPattern(rng *rand.Rand, depth int) string {
	if depth == 0 {
		return pick(rng, "ab", "k", "B", "7", "-", " ", `\d`, `\w`, `\s`, ".", "[^a]", `\b`, "^", "$", "(?m:^)", "中")
	}
	shape := pick(rng, "%s%s", "%s%s", "(%s|%s)", "(%s)?%s", "%s(%s)+", "(%s){2}%s", "%s(%s){0,2}")
	return fmt.Sprintf(shape, randomPattern(rng, depth-1), randomPattern(rng, rng.IntN(depth)))
}

func TestPrefilterAgreesWithRegexp(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	compared := 0
	for range suite.Size(1000, 30_000) {
		source := randomPattern(rng, 1+rng.IntN(3))
		l, err := Compile([]string{"/" + source + "/"}, Options{})
		if err != nil { // it matches the empty text
			continue
		}
		reference := regexp.MustCompile("(?i)" + source)
		for range 20 {
			text := ""
			for range rng.IntN(10) {
				text += pick(rng, "ab", "AB", "b", "k", "\u212a", "7", "-", " b", "\n", "中")
			}
			var want []Match
			for _, at := range reference.FindAllStringIndex(text, -1) {
				want = append(want, Match{Term: "/" + source + "/", Start: at[0], End: at[1]})
			}
			if got := l.Find(text); !slices.Equal(got, want) {
				t.Fatalf("/%s/ in %q: got %v, want %v", source, text, got, want)
			}
			compared += len(want)
		}
	}
	if compared < 1000 {
		t.Errorf("only %d matches were compared", compared)
	}
}

func FuzzFind(f *testing.F) {
	f.Add("ﷺ*\n/.é/\n!a b", "\u0301a%e2%80 ](( ﷺ xé%")
	f.Add("$a 1\u20e3\n≠", "$€a + 1\ufe0f\u20e3 ≠")
	f.Add("/\\pL+/\nß", "\xffẞ\u200b\u0e49")
	f.Add(`(a* OR "b c") NEAR/2 d NOT e`, "b c d's.")
	f.Fuzz(func(t *testing.T, terms, text string) {
		l, err := Compile(strings.Split(terms, "\n"), Options{Operators: len(text)%2 == 0})
		if err != nil {
			if !errors.As(err, new(Faults)) {
				t.Fatalf("the error names no line: %v", err)
			}
			return
		}
		for _, m := range l.Find(text) {
			if m.Start >= m.End || utf8.ValidString(text) && !utf8.ValidString(text[m.Start:m.End]) {
				t.Fatalf("%+v is not a part of the text", m)
			}
		}
	})
}

func BenchmarkCompile(b *testing.B) {
	terms := sampletext.Terms(10_000, 100)
	for b.Loop() {
		compile(b, terms...)
	}
}

// BenchmarkScan runs 10,000 terms and 100 patterns on messages, and on stories of 64,000 bytes.
func BenchmarkScan(b *testing.B) {
	const storyBytes = 64_000
	terms, source := sampletext.Terms(10_000, 100), sampletext.NewText(1)
	l := compile(b, terms...)
	messages := make([]string, 5000)
	for i := range messages {
		messages[i] = source.Message()
	}
	story := strings.Join(messages, " 2,026\n")
	disguised := strings.NewReplacer("a", "а", "e", "e\u200b", "o", "0", "\n", " ").Replace(story)
	for _, c := range []struct {
		name  string
		texts []string
	}{
		{"message", messages},
		{"story", []string{story[:storyBytes]}},
		{"disguised story", []string{disguised[:storyBytes]}},
		{"story that defeats the prefilter", []string{(strings.Join(terms[10_000:], " ") + disguised)[:storyBytes]}},
	} {
		b.Run(c.name, func(b *testing.B) {
			var text Text
			for i := 0; b.Loop(); i++ {
				text.Set(c.texts[i%len(c.texts)])
				l.Scan(&text)
			}
		})
	}
}
