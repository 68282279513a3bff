package mrkdwn_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode"

	"parley/internal/text/mrkdwn"
	"parley/internal/text/spans"
)

// convert converts a message in JSON, which is written with ' for " and with ´ for a backtick.
func convert(t *testing.T, message string) mrkdwn.Result {
	t.Helper()
	var m mrkdwn.Message
	decoder := json.NewDecoder(strings.NewReader(strings.NewReplacer("'", `"`, "´", "`").Replace(message)))
	decoder.UseNumber()
	if err := decoder.Decode(&m); err != nil {
		t.Fatalf("%s: %v", message, err)
	}
	return mrkdwn.Convert(m, mrkdwn.Options{Names: names, Exported: true})
}

func holder(kind, more string, elements ...string) string {
	return fmt.Sprintf("{'type':'%s',%s'elements':[%s]}", kind, more, strings.Join(elements, ","))
}

func rich(elements ...string) string    { return holder("rich_text", "", elements...) }
func section(elements ...string) string { return holder("rich_text_section", "", elements...) }

func text(words string, styles ...string) string {
	return fmt.Sprintf("{'type':'text','text':'%s','style':{'%s':true}}", words, strings.Join(styles, "':true,'"))
}

func list(fields string, items ...string) string {
	for i, item := range items {
		items[i] = section(text(item))
	}
	return holder("rich_text_list", fields+",", items...)
}

func plain(words string) string { return "{'type':'plain_text','text':'" + words + "'}" }

func TestBlocks(t *testing.T) {
	const user, here = "{'type':'user','user_id':'U1'}", "{'type':'broadcast','range':'here'}"
	const host = "{'type':'link','url':'http://db.test','text':'db.test'}"
	for _, c := range [][2]string{
		{rich(section(text("price "), text("100 ", "strike"), text("90", "bold", "italic"))), "price ~~100~~ **_90_**"},
		{rich(section(text("a ", "bold"), text("b", "bold", "code"), text(`\nc`, "bold"))), "**a ´b´**\n**c**"},
		{rich(section(text("1"), text("0", "strike"), text("0"))), "1\u2060~~0~~\u20600"},
		{rich(section(text("*not bold* [a](https://b.test) :x: &lt; a_b 2*3"))),
			"´*not bold*´ ´[a](https://b.test)´ :x: &lt; a_b 2*3"},
		{rich(section(text(`- 250k\n> 5 million\n- milk\n´a´`))), "´- 250k´\n´>´ 5 million\n- milk\n´´ ´a´ ´´"},
		{rich(section(text("@here a@b.test https://c.test/@d "), user, here)),
			"´@here´ a@b.test https://c.test/@d @ann @here"},
		{rich(section(host, text(" "), "{'type':'emoji','name':'v','skin_tone':6}", "{'type':'emoji','name':'ours'}",
			"{'type':'emoji','name':'new-one','unicode':'1fae9'}")), "db.test ✌🏿:ours:\U0001fae9"},
		{rich(section("{'type':'date','timestamp':1720710212,'format':'{date_num} at {time}'}")),
			"2024-07-11 at 15:03 UTC"},
		{rich(section("{'type':'date','timestamp':1720710212,'format':'{date}','fallback':'11 July'}")), "11 July"},
		{rich(section(text(`log:\n`)), holder("rich_text_preformatted", "", text(`DELETE\n´´´ `), host, user, here,
			"{'type':'emoji','name':'x'}"), section(user)), "log:\n´´´´\nDELETE\n´´´ db.test@ann@here:x:\n´´´´\n@ann"},
		{rich(section(text("run "), text(`a\n b`, "code"), text(" now"))), "run\n´´´\na\n b\n´´´\nnow"},
		{rich(section("{'type':'link','url':'https://a.test/?b&amp;c','text':'https://a.test/?b&c'}")),
			"https://a.test/?b&c"},
		{rich(section(text(`f(\n)`, "code"), text(` as zf:\n`, "code"))), "´´´\nf(\n) as zf:\n´´´"},
		{rich(section(text("a@b重@here"))), "a@b重´@here´"},
		{rich(section(text("@"), text("", "code"), text("here"))), "´@here´"},
		{"{'type':'markdown','text':'´´´´sh\\na'}," + rich(holder("rich_text_preformatted", "", text("@here"))),
			"´´´´sh\na\n´´´´\n´´´\n@here\n´´´"},
		{rich(holder("rich_text_quote", "", text(`a\nb`)), section(text("c"))), "> a\n> b\nc"},
		{rich(list("'style':'ordered','offset':8", "a", "b"), list("'style':'bullet','indent':1", `c\nd`),
			list("'style':'ordered'", "e")), "9. a\n10. b\n    - c\n      d\n11. e"},
		{rich(list("'style':'bullet','border':1", "a")), "> - a"},
		{"{'type':'header','text':" + plain("For @nina :x:") + "}", "**For ´@nina´ ❌**"},
		{"{'type':'section','text':{'type':'plain_text','text':':x: *a*','emoji':false}}", ":x: ´*a*´"},
		{holder("context", "", "{'type':'mrkdwn','text':'*a*'}", plain("b")), "**a** b"},
		{"{'type':'image','image_url':'https://a.test/b','alt_text':'chart','title':" + plain("Load") + "}",
			"Load\n[chart](https://a.test/b)"},
		{"{'type':'video','title':" + plain("Talk") + ",'video_url':'https://a.test','description':" + plain("b") + "}",
			"[Talk](https://a.test)\nb"},
		{"{'type':'table','rows':[[{'type':'raw_text','text':'a'},null," + rich(section(text("b", "bold"))) + "]]}",
			"a |  | **b**"},
		{"{'type':'markdown','text':'*a* **b** <c>'}", "*a* **b** <c>"},
		{holder("actions", "", "{'type':'button','text':"+plain("Go")+",'url':'https://a.test'}",
			"{'type':'checkboxes','options':[{'text':"+plain("A")+"},{'text':"+plain("B")+"}],"+
				"'initial_options':[{'text':"+plain("B")+"}]}"), "[Go](https://a.test) [A] [✓ B]"},
		{"{'type':'container','title':" + plain("A") + ",'child_blocks':[{'type':'card','body':" + plain("b") + "}]}",
			"A\nb"},
	} {
		got := convert(t, "{'blocks':["+c[0]+"]}")
		if want := strings.ReplaceAll(c[1], "´", "`"); got.Text != want || got.Blocks[0].Unknown != nil {
			t.Errorf("%s:\n got %q, %+v\nwant %q", c[0], got.Text, got.Blocks, want)
		}
	}
}

func TestWordsAreNeitherLostNorDoubled(t *testing.T) {
	order := rich(section(text("Buy 500 at 12.50")))
	for _, c := range [][3]string{
		{"Buy 500 at 12.50", order, "Buy 500 at 12.50"},
		{"New order", order, "New order\nBuy 500 at 12.50"},
		{"Buy 5", order, "Buy 5\nBuy 500 at 12.50"},
		{"Buy 500 at 12.50 today", order, "Buy 500 at 12.50 today"},
		{`Buy 500\nby noon`, order, "by noon\nBuy 500 at 12.50"},
		{`• a\n    i. b`, rich(list("'style':'bullet'", "a"), list("'style':'ordered','indent':1", "b")),
			"- a\n  1. b"},
		{"<!subteam^S1|@ops>", rich(section("{'type':'usergroup','usergroup_id':'S1'}")), "@ops"},
		{"-500 EUR", rich(section(text("500 EUR"))), "-500 EUR\n500 EUR"},
		{"$500", rich(section(text("owes -$500 now"))), "owes -$500 now"},
		{"-$500", rich(section(text("owes $500"))), "-$500\nowes $500"},
		{"500 EUR", rich(section(text("-500 EUR"))), "500 EUR\n-500 EUR"},
		{"1500 EUR", rich(section(text("500 EUR"))), "1500 EUR\n500 EUR"},
		{"Buy 1.000", rich(section(text("Buy 1,000"))), "Buy 1.000\nBuy 1,000"},
		{"Buy 1,000.", rich(section(text("Buy 1,000"))), "Buy 1,000"},
		{"at 12", order, "at 12\nBuy 500 at 12.50"},
		{"up .5", rich(section(text("up 5"))), "up .5\nup 5"},
		{"pay €5", rich(section(text("pay $5"))), "pay €5\npay $5"},
		{"Ann pays Bob", rich(section(text("Bob pays Ann"))), "Ann pays Bob\nBob pays Ann"},
		{"*-5* on 2024-01-02", rich(section(text("-5 on 2024-01-02"))), "-5 on 2024-01-02"},
		{"only text", "{'type':'divider'}", "only text"},
	} {
		if got := convert(t, "{'text':'"+c[0]+"','blocks':["+c[1]+"]}").Text; got != c[2] {
			t.Errorf("%q beside %s:\n got %q\nwant %q", c[0], c[1], got, c[2])
		}
	}
}

func TestAttachmentsAndAccounting(t *testing.T) {
	got := convert(t, `{'text':'*a* <@U1>','plain':true,'blocks':[{'type':'divider'},
		{'type':'poll','block_id':'x','votes':[{'choice':'tea','count':3}],'title':`+plain("Drink?")+`},
		`+rich(section("{'type':'badge','text':'new'}"))+`,17],
		'attachments':[{'is_share':true,'author_name':'Ben','text':'see this','files':[{'id':'F1'}],
			'message_blocks':[{'message':{'blocks':[`+rich(section(text("see "), text("this", "strike")))+`]}}]},
			{'pretext':'*p*','title':'T','title_link':'https://a.test','fields':[{'title':'n','value':3}],'footer':'f'},
			{'fallback':'only this'}]}`)
	want := mrkdwn.Result{
		Text: "`*a*` @ann\nDrink?\ntea\n3\nnew\n17\n> Ben\n> see ~~this~~\n" +
			"**p**\n**[T](https://a.test)**\nn: 3\nf\nonly this",
		Blocks: []mrkdwn.Block{
			{Type: "divider", Empty: true}, {Type: "poll", Unknown: []string{"poll"}},
			{Type: "rich_text", Unknown: []string{"badge"}}, {Type: "(none)", Unknown: []string{"(none)"}},
			{Type: "rich_text"},
		},
		Files: []map[string]any{{"id": "F1"}},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %#v\nwant %#v", got, want)
	}
}

// drawnCharacter is a character other than a blank, with the styles in which a client draws it.
type drawnCharacter struct {
	character                  rune
	bold, italic, strike, code bool
}

// drawn returns what a client shows of a text, and whether the text mentions anybody.
func drawn(text string) (all []drawnCharacter, mentions bool) {
	parsed := spans.Parse(text, accounts)
	if parsed == nil {
		parsed = []spans.Span{{Type: spans.Text, Text: text}}
	}
	var open []string
	for _, s := range parsed {
		mentions = mentions || s.Address != ""
		switch s.Type {
		case spans.Open:
			open = append(open, s.Style)
		case spans.Close:
			open = open[:len(open)-1]
		}
		if s.Type == spans.Markup || s.Type == spans.Close || s.Type == spans.Open && s.Style != spans.Item {
			continue
		}
		in := func(style string) bool { return slices.Contains(open, style) }
		for _, r := range s.Text {
			if !unicode.IsSpace(r) && r != '\u2060' {
				all = append(all, drawnCharacter{r, in(spans.Strong), in(spans.Emphasis), in(spans.Struck),
					in(spans.Code) || in(spans.Block)})
			}
		}
	}
	return all, mentions
}

var typedPieces = strings.Split("a|bc|7|é|重| | | |\n|*|**|_|~|~~|`|```|"+
	"[|](|)|<|>|> |- |.|,|/|\\|@ann|@|ann| https://a.test/", "|")

// Whatever people type in whatever styles, a client shows just these characters in these styles, and nobody is told.
// Only code may be added.
func TestRichTextIsDrawnAsTyped(t *testing.T) {
	for seed := range uint64(5000) {
		random := rand.New(rand.NewPCG(seed, 0))
		var elements []any
		var want []drawnCharacter
		for range 1 + random.IntN(4) {
			sometimes := func() bool { return random.IntN(4) == 0 }
			c := drawnCharacter{bold: sometimes(), italic: sometimes(), strike: sometimes(), code: sometimes()}
			typed := ""
			for range 1 + random.IntN(5) {
				typed += typedPieces[random.IntN(len(typedPieces))]
			}
			for _, c.character = range strings.Join(strings.Fields(typed), "") {
				want = append(want, c)
			}
			style := map[string]any{"bold": c.bold, "italic": c.italic, "strike": c.strike, "code": c.code}
			elements = append(elements, map[string]any{"type": "text", "text": typed, "style": style})
		}
		block := map[string]any{"type": "rich_text_section", "elements": elements}
		result := mrkdwn.Convert(mrkdwn.Message{Blocks: []any{block}}, mrkdwn.Options{}).Text
		got, mentions := drawn(result)
		same := slices.EqualFunc(got, want, func(got, want drawnCharacter) bool {
			want.code = want.code || got.code
			return got == want
		})
		if !same || mentions {
			t.Fatalf("seed %d: %v became %q", seed, elements, result)
		}
	}
}

func TestCodeIsKeptByteForByte(t *testing.T) {
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		typed := []string{"DELETE\n", "\t", "100\n", ":x:", "&amp;"}[random.IntN(5)]
		for range random.IntN(8) {
			typed += typedPieces[random.IntN(len(typedPieces))]
		}
		typed += "z"
		block := map[string]any{"type": "rich_text_preformatted", "elements": []any{
			map[string]any{"type": "text", "text": typed},
		}}
		messages := []mrkdwn.Message{{Blocks: []any{block}}}
		if !strings.Contains(typed, "```") {
			messages = append(messages, mrkdwn.Message{Text: "```" + mrkdwn.Escape(typed) + "```"})
		}
		for _, m := range messages {
			all := spans.Parse(mrkdwn.Convert(m, mrkdwn.Options{}).Text, accounts)
			if len(all) != 3 || all[0].Style != spans.Block || all[1].Text != typed+"\n" {
				t.Fatalf("seed %d: %q became %+v", seed, typed, all)
			}
		}
	}
}

// Elements of any type, with values of any type in any field, give a text and one entry for each block.
func TestOddBlocks(t *testing.T) {
	kinds := strings.Fields(`rich_text rich_text_section rich_text_list rich_text_quote rich_text_preformatted text link
		emoji user channel date section header context table image video file call button overflow
		mrkdwn plain_text odd`)
	fields := strings.Fields("elements elements text text style url name rows title options indent offset border Raw")
	for seed := range uint64(5000) {
		random := rand.New(rand.NewPCG(seed, 0))
		var value func(depth int) any
		value = func(depth int) any {
			switch n := random.IntN(8); {
			case n == 0 || depth > 4:
				return []any{nil, true, json.Number("-1.5"), json.Number("1e300"), ""}[random.IntN(5)]
			case n == 1:
				return typedPieces[random.IntN(len(typedPieces))] + typedPieces[random.IntN(len(typedPieces))]
			case n < 4:
				return []any{value(depth + 1), value(depth + 1)}
			}
			object := map[string]any{"type": kinds[random.IntN(len(kinds))]}
			for range 3 {
				object[fields[random.IntN(len(fields))]] = value(depth + 1)
			}
			return object
		}
		m := mrkdwn.Message{Blocks: []any{value(0), value(0)}, Attachments: mrkdwn.Objects(value(0))}
		if got := mrkdwn.Convert(m, mrkdwn.Options{}); len(got.Blocks) != 2 {
			t.Fatalf("seed %d: %+v", seed, got)
		}
	}
}
