package words

import (
	"slices"
	"strings"
	"testing"
)

func TestFold(t *testing.T) {
	for _, same := range [][]string{
		{"cafe", "Café", "CAFE\u0301", "ｃａｆｅ", "ca\u00adfe"}, {"strasse", "Straße", "STRAẞE"}, {"istanbul", "İstanbul", "ıstanbul"},
		{"viet", "Việt"}, {"lodz", "Łódź"}, {"it's", "it’s"}, {"e-mail", "e\u2011mail"},
		{"αθηνα", "Αθήνα", "ΑΘΗΝΑ"}, {"οδοσ", "οδός", "ΟΔΟΣ"}, {"отчет", "ОТЧЁТ", "отче\u0301т"},
		{"احمد", "أحمد", "إحمد", "أَحْمَد", "احـــمد"}, {"مدرسه", "مدرسة"}, {"علي", "على", "علی"}, {"كتاب", "کتاب"}, {"ميروم", "می\u200cروم"},
		{"2024", "٢٠٢٤", "۲۰۲۴", "२०२४", "２０２４"}, {"שלומ", "שלום", "שָׁלוֹם"}, {"जरा", "ज़रा"}, {"हां", "हाँ"},
		{"がす", "ガス", "ｶﾞｽ"}, {"한글", "\u1112\u1161\u11ab\u1100\u1173\u11af"}, {"👍", "👍🏽"}, {"❤", "❤\ufe0f"},
	} {
		for _, s := range same {
			if got := Fold(s); got != same[0] {
				t.Errorf("%q is folded to %q, want %q", s, got, same[0])
			}
		}
	}
	for _, other := range [][2]string{{"мой", "мои"}, {"がす", "かす"}, {"काम", "कम"}, {"ข้าว", "ขาว"}, {"≠", "="}} {
		if Fold(other[0]) == Fold(other[1]) {
			t.Errorf("%q and %q are the same", other[0], other[1])
		}
	}
}

var patternCases = []struct {
	typed   string
	part    Part
	yes, no []string
}{
	{"C++", Inside, []string{"the C++ client", "(c++)", "C++17"}, []string{"coffee", "plan C", "C#", "abc++"}},
	{"c", Inside, []string{"plan C.", "C/C++"}, []string{"coffee", "C++", "C#"}},
	{"e-mail", Beginning, []string{"an E-Mail", "e-mails"}, []string{"e mail", "mail e", "the-mail"}},
	{"mail", Whole, []string{"e-mail", "mail's", "a.mail.example", "my_mail"}, []string{"mails", "email"}},
	{"go", Inside, []string{"Go!", "go's"}, []string{"good", "ago"}},
	{"s", Whole, []string{"size S"}, []string{"it's"}},
	{"1.5%", Inside, []string{"by 1.5%."}, []string{"11.5%", "1.52", "2.1.5%"}},
	{"2.6.8", Inside, []string{"release v2.6.8 is out", "v2.6.8-rc1", "2.6.8.1"}, []string{"12.6.8", "v12.6.8", "1.2.6.8", "2.6.81"}},
	{"12.04", Inside, []string{"ubuntu12.04 box"}, []string{"112.04", "12.045"}},
	{"2.6", Beginning, []string{"kernel 2.6.32-generic"}, []string{"v2.6", "2.65"}},
	{"v2.6", Beginning, []string{"v2.6.8"}, []string{"v2.65"}},
	{`"2.6"`, Inside, []string{"2.6."}, []string{"2.6.32", "v2.6"}},
	{"5", Whole, []string{"at 5."}, []string{"1.5", "5.1", "15"}},
	{"1,000", Whole, []string{"1,000 times"}, []string{"1 000", "11,000"}},
	{".net", Whole, []string{"ASP.NET"}, []string{"a net"}},
	{"¿(really)?, *yes*", Whole, []string{"yes really"}, []string{"really"}},
	{"port", Beginning, []string{"ports"}, []string{"report"}},
	{"port", Inside, []string{"reports"}, []string{"por t"}},
	{`"next year" plan`, Inside, []string{"plans: next, year", "next next year plan"}, []string{"year next plan", "next years plan", "next big year plan", "nextyear plan"}},
	{`„next year“`, Whole, []string{"next\nyear"}, []string{"year next"}},
	{`"port"`, Inside, []string{"port"}, []string{"ports"}},
	{`5" disk`, Whole, []string{"disk of 5 inches"}, []string{"disk"}},
	{"東京 会議", Whole, []string{"会議は東京都で"}, []string{"京都の東の会議"}},
	{"京", Whole, []string{"東京", "京都"}, []string{"東"}},
	{"500€", Whole, []string{"500 €", "500€"}, []string{"1500€", "€ or 500"}},
	{"회의", Beginning, []string{"회의를"}, []string{"국회의"}},
}

func TestPatterns(t *testing.T) {
	for _, c := range patternCases {
		for _, text := range slices.Concat(c.yes, c.no) {
			if got := Finds(Patterns(c.typed, c.part), false, []byte(Fold(text))); got != slices.Contains(c.yes, text) {
				t.Errorf("%s (part %d) finds %q: %t", c.typed, c.part, text, got)
			}
		}
	}
}

// An index may rely on the needs of a pattern: a text with the pattern has them, and for a simple one they are enough.
func FuzzNeeds(f *testing.F) {
	for _, c := range patternCases {
		for _, text := range slices.Concat(c.yes, c.no) {
			f.Add(c.typed, text, uint8(c.part))
		}
	}
	for _, typed := range []string{"merger", "the", "mer\u00adger", "the\u00admerger", "東\u200b京"} {
		f.Add(typed, "the\u200bmer\u00adger 東京", uint8(Whole))
	}
	f.Fuzz(func(t *testing.T, typed, text string, part uint8) {
		text = FoldText(text)
		terms, complete := JoinedTerms(text)
		if !complete {
			return
		}
		terms = slices.AppendSeq(terms, Terms(text))
		for _, p := range slices.Concat(Patterns(typed, Part(part%3)), Phrase(typed)) {
			has := !slices.ContainsFunc(p.Needs, func(n Need) bool {
				return !slices.ContainsFunc(terms, func(t string) bool {
					return t == n.Term || n.Part == Beginning && strings.HasPrefix(t, n.Term) || n.Part == Inside && strings.Contains(t, n.Term)
				})
			})
			if found := Finds([]Pattern{p}, false, []byte(text)); found && !has || p.Simple() && has && !found {
				t.Errorf("%q in %q: found %t, has the needs %v: %t", typed, text, found, p.Needs, has)
			}
		}
	})
}
