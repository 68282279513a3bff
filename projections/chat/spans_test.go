package chat_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

const author = event.Principal("sip:author@contoso.test")

// pool returns the state of a pool with accounts. Those without a domain are in the pool's.
func pool(t testing.TB, addresses ...string) *chat.State {
	st := chat.NewState()
	events := []event.Event{&event.PoolFormed{Domain: "contoso.test", PoolURI: "sip:pool@contoso.test"}}
	for _, a := range addresses {
		if !strings.Contains(a, "@") {
			a += "@contoso.test"
		}
		events = append(events, &event.UserCreated{User: event.Principal("sip:" + a)})
	}
	for i, e := range events {
		if err := st.Fold(event.Envelope{Offset: event.Offset(i + 1), Event: e}, nil); err != nil {
			t.Fatal(err)
		}
	}
	return st
}

// marked returns a text with its links in ⟦⟧, and with its mentions replaced by ⟨address⟩, without the pool's domain.
func marked(t testing.TB, st *chat.State, by event.Principal, text string) string {
	all := st.Spans(text, by, st.Offset())
	if all == nil {
		return text
	}
	var joined, out strings.Builder
	for _, s := range all {
		joined.WriteString(s.Text)
		switch url := strings.ToLower(s.URL); {
		case s.Type == spans.Link && (strings.HasPrefix(url, "http://") || strings.HasPrefix(url, "https://")) && strings.HasSuffix(s.URL, s.Text):
			out.WriteString("⟦" + s.Text + "⟧")
		case s.Type == spans.Mention && s.Address != "":
			out.WriteString("⟨" + strings.TrimSuffix(s.Address, "@contoso.test") + "⟩")
		case s.Type == spans.Cell, s.Type == spans.Row:
			out.WriteString(s.Text)
		case s.Type == spans.Text && s.Text != "", s.Type == spans.Open, s.Type == spans.Close, s.Type == spans.Markup, s.Type == spans.Group, s.Type == spans.Link && strings.HasSuffix(s.URL, s.Text):
			out.WriteString(s.Text)
		default:
			t.Fatalf("%q has the span %+v", text, s)
		}
	}
	if joined.String() != text {
		t.Fatalf("the spans of %q are %q", text, joined.String())
	}
	return out.String()
}

var people = []string{"bob", "bob@partner.test", "ann", "sam.o", "sam.o'neil", "o'hara", "d’arcy", "_build", "anna_", "r&d", "c++", "jo.li", "राम", "jürgen",
	"andre\u0301", "νικος", "ışık", "ipek", "田中", "田中太郎", "アン", "김민", "민수", "สมชาย", "علی", "דוד", "guest@partner.test", "twin@a.test", "twin@b.test", "l'a", "l’a", "山田\u3000花子"}

func TestSpansOfMentions(t *testing.T) {
	st := pool(t, people...)
	for text, want := range map[string]string{
		"Thanks, @Bob. And @ann!":                     "Thanks, ⟨bob⟩. And ⟨ann⟩!",
		"@bob@partner.test, @BOB@contoso.test.":       "⟨bob@partner.test⟩, ⟨bob⟩.",
		"@guest @twin @twin@b.test":                   "⟨guest@partner.test⟩ @twin ⟨twin@b.test⟩",
		"@sam.o'neil @sam.o’neil’s @sam.o's @o’hara":  "⟨sam.o'neil⟩ ⟨sam.o'neil⟩’s ⟨sam.o⟩'s ⟨o'hara⟩",
		"@d'arcy @l'a @l’a '@bob' @ipek'e @bob-san":   "⟨d’arcy⟩ ⟨l'a⟩ ⟨l’a⟩ '⟨bob⟩' ⟨ipek⟩'e ⟨bob⟩-san",
		"@_build @anna_ @r&d @c++, _@ann_":            "⟨_build⟩ ⟨anna_⟩ ⟨r&d⟩ ⟨c++⟩, _⟨ann⟩_",
		"@ann/@bob,@jo.li+@ann...@bob--so":            "⟨ann⟩/⟨bob⟩,⟨jo.li⟩+⟨ann⟩...⟨bob⟩--so",
		"@JU\u0308RGEN @andré @ΝΙΚΟΣ @IŞIK @İpek":     "⟨jürgen⟩ ⟨andre\u0301⟩ ⟨νικος⟩ ⟨ışık⟩ ⟨ipek⟩",
		"@राम, @bobने":                                "⟨राम⟩, ⟨bob⟩ने",
		"请@bob看，＠ｂｏｂさん、＠田中さんと@田中太郎様@田中":               "请⟨bob⟩看，⟨bob⟩さん、⟨田中⟩さんと⟨田中太郎⟩様⟨田中⟩",
		"@山田\u3000花子さん @アンさん":                         "⟨山田\u3000花子⟩さん ⟨アン⟩さん",
		"@민수님 @민수가 @민수대리님 @bob에게":                     "⟨민수⟩님 ⟨민수⟩가 ⟨민수⟩대리님 ⟨bob⟩에게",
		"ถึง@สมชายครับ":                               "ถึง⟨สมชาย⟩ครับ",
		"و@bob، لـ@علی ל-@דוד \u2066@\u200ebob\u2069": "و⟨bob⟩، لـ⟨علی⟩ ל-⟨דוד⟩ \u2066⟨bob⟩\u2069",
		"https://a.test/@bob/ @bob":                   "⟦https://a.test/@bob/⟧ ⟨bob⟩",
	} {
		if got := marked(t, st, author, text); got != want {
			t.Errorf("%q:\n got %q\nwant %q", text, got, want)
		}
	}
	for _, text := range []string{"", "@", "@ bob", "@@bob", "@nobody", "@anna", "@ann_b", "@ann__b", "@ann-marie", "@ann.lee", "@ann2", "@anna_b", "@ann\u0301", "@sam.o'brien",
		"@bob@unknown.test", "@bob@contoso.test.example", "@bob@contoso.testing", "ann@jo.li", "ann_@jo.li", "田中@bob.test", "राम@田中.jp", "é@bob", "e\u0301@bob", "blog.test/@bob/17", "/@bob/",
		"@रामू", "@アンナ", "@김민호", "@علی\u200cرضا", "@דודי"} {
		if got := st.Spans(text, author, st.Offset()); got != nil {
			t.Errorf("%q has the spans %+v", text, got)
		}
	}
	for by, want := range map[event.Principal]string{"sip:guest@partner.test": "⟨bob@partner.test⟩ @twin", "sip:twin@a.test": "⟨bob⟩ ⟨twin@a.test⟩"} {
		if got := marked(t, st, by, "@bob @twin"); got != want {
			t.Errorf("by %s: %q, want %q", by, got, want)
		}
	}
}

func TestNameEndsInScriptsWithoutSpaces(t *testing.T) {
	st := pool(t, append([]string{"ゆき", "张三"}, people...)...)
	before := st.Offset()
	raised := event.Envelope{Offset: before + 1, Event: &event.FormatRaised{Format: event.Format08}}
	if err := st.Fold(raised, nil); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"@田中村", "@田中村さん", "@田中はるか", "@田中アン", "@ゆきこ", "@张三丰", "@สมชายชาญ"} {
		if got := marked(t, st, author, text); got != text {
			t.Errorf("%q is read as %q", text, got)
		}
		if len(spans.Mentioned(st.Spans(text, author, before))) != 1 {
			t.Errorf("%q has lost the mention that it had before format 0.8", text)
		}
	}
	for _, want := range []string{
		"⟨田中⟩", "⟨田中⟩ 村", "⟨田中⟩\u3000村", "⟨田中⟩、村", "⟨田中⟩さんへ", "⟨田中太郎⟩様⟨田中⟩", "⟨田中⟩に連絡", "⟨ゆき⟩ちゃん",
		"⟨张三⟩请看", "⟨张三⟩老师", "请⟨bob⟩看", "⟨田中⟩OK", "ถึง⟨สมชาย⟩ครับ", "⟨민수⟩님",
	} {
		if got := marked(t, st, author, strings.NewReplacer("⟨", "@", "⟩", "").Replace(want)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestMostSpans(t *testing.T) {
	var names []string
	for i := range 60 {
		names = append(names, fmt.Sprint("u", i))
	}
	st := pool(t, names...)
	text := strings.Repeat("@u0 ", 60) + "@" + strings.Join(names, " @") + " @u1"
	if got := spans.Mentioned(st.Spans(text, author, st.Offset())); len(got) != 50 || !strings.HasSuffix(marked(t, st, author, text), " @u59 ⟨u1⟩") {
		t.Errorf("%d people are mentioned: %s", len(got), marked(t, st, author, text))
	}
}

var links = []string{
	"(see ⟦https://a.test/x⟧).", "⟦HTTP://A.TEST⟧, ⟦www.a.test/x?y=1&z=2#f⟧!", "⟦https://a.test/x⟧。次へ", "（⟦https://a.test/x⟧）も", "⟦https://a.test/x⟧（説明）", "⟦https://a.test/x⟧، ثم",
	"„⟦https://a.test/x⟧“ «⟦https://a.test/x⟧» ‘⟦https://a.test/x⟧’ '⟦https://a.test/x⟧' 「⟦https://a.test/x⟧」", "⟦https://a.test/x⟧। ⟦https://a.test/x⟧… ⟦https://a.test/x⟧—so ⟦https://a.test/x⟧👍",
	"<⟦https://a.test/7⟧|Build 7> <⟦https://a.test/Inc.⟧> <⟦https://a.test/7⟧.", "⟦https://a.test/x⟧` **⟦https://a.test/x⟧** _⟦https://a.test/x⟧_ ⟦https://a.test/x_⟧",
	"[https://a.test/x](⟦https://a.test/y⟧)so", "(⟦https://a.test/wiki/Go_(game)⟧)", "⟦https://a.test/?a[0]={b}⟧", "⟦http://[::1]:80/⟧", "⟦https://a.test/x⟧,⟦https://a.test/y⟧",
	"⟦https://a.test/?to=https://b.test/a,b⟧", "请看⟦https://a.test/17⟧谢谢", "⟦https://a.test⟧を見て", "⟦https://a.test/x⟧,然后", "⟦https://a.test/x⟧에서", "⟦https://a.test/x⟧ครับ", "⟦https://a.test/資料.pdf⟧を",
	"⟦https://a.test/report資料.pdf⟧", "⟦https://a.test/2024年/x⟧", "⟦https://例え.テスト/東京⟧", "⟦www.例え.jp⟧です", "⟦https://a.test/wiki/JR東日本⟧", "⟦https://a.test/wiki/ハリー・ポッター⟧", "⟦https://a.test/wiki/Go_(言語)⟧を",
	"⟦https://a.test/wiki/Bose–Einstein⟧", "⟦https://a.test/wiki/L’Aquila⟧", "⟦https://a.test/Köln/Москва/می\u200cشود⟧", "\u202a⟦https://a.test/x⟧\u202c", "⟦https://a.test/x⟧\u00a0so",
	"https:// http://. www. awww.no bob@www.a.test javascript:alert(1) ftp://a.test xhttp://a.test",
}

var unmarked = strings.NewReplacer("⟦", "", "⟧", "")

func TestSpansOfLinks(t *testing.T) {
	st := pool(t)
	for _, want := range links {
		if got := marked(t, st, author, unmarked.Replace(want)); got != want {
			t.Errorf("\n got %q\nwant %q", got, want)
		}
	}
	want := []spans.Span{{Type: spans.Text, Text: "@bob "}, {Type: spans.Link, Text: "www.a.test", URL: "https://www.a.test"}}
	if got := spans.Parse("@bob www.a.test", nil); !slices.Equal(got, want) {
		t.Errorf("without accounts: %+v", got)
	}
}

// Any address, in any frame and spelling, means its account: not a namesake, and not one whose name begins alike.
func TestSpansOfAnyAddress(t *testing.T) {
	pieces := strings.Fields("a b z 7 é ß я ω रा म ক 田 中 さ ア 민 수 ก ที่ ع ל ' ’ _ . - + & ! # $ % = ~ / ( ) 🙂")
	frames := []string{"%s", "hi %s, look", "(%s; so)", "„%s“", "«%s»?", "<%s>", "%s\n", "请%s，谢谢", "「%s」さん", "و%s؟", "\u200f%s\u200f שלום", "%s 님", "😀%s\u00a0!"}
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		var name string
		for range 1 + random.IntN(6) {
			name += pieces[random.IntN(len(pieces))]
		}
		all := []string{name + "@contoso.test", name + "@partner.test", name + "x@contoso.test", "x" + name + "@contoso.test", name + "@contoso.te"}
		for i := range name {
			if i > 0 {
				all = append(all, name[:i]+"@contoso.test")
			}
		}
		st := pool(t, all...)
		for typed, want := range map[string]string{name: all[0], all[0]: all[0], all[1]: all[1]} {
			spell := []func(string) string{strings.Clone, strings.ToUpper, norm.NFD.String}[random.IntN(3)]
			typed = []string{"@", "＠"}[random.IntN(2)] + spell(typed)
			frame := frames[random.IntN(len(frames))]
			if got := marked(t, st, author, fmt.Sprintf(frame, typed)); got != fmt.Sprintf(frame, "⟨"+strings.TrimSuffix(want, "@contoso.test")+"⟩") {
				t.Fatalf("seed %d: %q in %q is %q, want %s", seed, typed, frame, got, want)
			}
		}
	}
}

func FuzzSpans(f *testing.F) {
	for _, text := range links {
		f.Add(unmarked.Replace(text) + " @sam.o’neil's ＠田中さん")
	}
	st := pool(f, people...)
	f.Fuzz(func(t *testing.T, text string) {
		marked(t, st, author, text)
		for _, user := range spans.Mentioned(st.Spans(text, author, st.Offset())) {
			if _, ok := st.User(user); !ok {
				t.Fatalf("%q mentions %s, who has no account", text, user)
			}
		}
	})
}

// The speed must not depend on the size.
func BenchmarkSpans(b *testing.B) {
	st := pool(b, people...)
	for _, piece := range []string{"plain words ", "see https://a.test/x, @bob ", "@", "و@", " /@", "@bob_", "@b\u200e\u200e", "www.a(", "<www.a", "http://a/田/a田", "\u0301"} {
		for _, size := range []int{8 << 10, 512 << 10} {
			text := strings.Repeat(piece, size/len(piece))
			b.Run(fmt.Sprintf("%+q/%d", piece, size), func(b *testing.B) {
				b.SetBytes(int64(len(text)))
				for b.Loop() {
					st.Spans(text, author, st.Offset())
				}
			})
		}
	}
}
