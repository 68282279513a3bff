package hook_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"parley/webfront/internal/hook"
)

// However a request repeats and nests its parts, the text is at most a small multiple of its size.
func TestTextIsBoundedByTheRequest(t *testing.T) {
	const multiple, margins = 12, 32 << 10
	pieces := []string{
		"<@U>", "<#C>", "<!subteam^S>", `\n`, `a\n`, "`", "*a* ", "@a ", ":england:", "<!date^1e18^{a}{a}{a}>",
		"<https://a.test/ ^>", "<pre>", "<code>`</code>", "<li>", "<a href='https://a.test'>",
	}
	holders := []string{
		`{"type":"rich_text_quote","elements":[%]}`,
		`{"type":"rich_text_list","style":"ordered","offset":9e7,"elements":[%]}`,
		`{"type":"rich_text_preformatted","elements":[%]}`,
		`{"type":"rich_text","elements":[{"type":"rich_text_section","border":1,"elements":[%]}]}`,
		`{"type":"header","text":%}`,
		`{"type":"odd","content":[%]}`,
	}
	for seed := range uint64(150) {
		random := rand.New(rand.NewPCG(seed, 0))
		oneOf := func(all ...string) string { return all[random.IntN(len(all))] }
		label := strings.Repeat("x", []int{100, 1000}[random.IntN(2)])
		labels := "<@U|" + label + "><#C|" + label + "><!subteam^S|" + label + ">"
		piece := oneOf(pieces...)
		text := "a" + strings.Repeat(piece, 4000/len(piece)) + "z"
		block := oneOf(
			`{"type":"text","text":"`+text+`"}`,
			`{"type":"mrkdwn","text":"`+text+`"}`,
			"["+strings.Repeat(oneOf("1e308,", "1e-300,", `{"type":"user","user_id":"U"},`), 600)+"1]",
		)
		some := []string{oneOf(holders...), oneOf(holders...)}
		for i := range random.IntN(23) {
			block = strings.Replace(some[i%2], "%", block, 1)
		}
		body := oneOf(
			`{"text":"`+labels+text+`"}`,
			`{"text":"`+labels+`","blocks":[`+block+`]}`,
			`{"blocks":[`+block+`]}`,
			`{"@type":"MessageCard","text":"`+text+`"}`,
			strings.Repeat(`{"is_share":true,"attachments":[`, 22)+`{"text":"`+text+`"}`+strings.Repeat("]}", 22),
		)
		got, err := hook.Read(hook.Request{Body: []byte(body), ContentType: object, Webhook: seed%3 > 0})
		if err != nil || len(got.Text) > max(multiple*len(body), margins+2*len(body)) {
			t.Errorf("seed %d: %d bytes became %d, %v: %.200s", seed, len(body), len(got.Text), err, body)
		}
	}
}

func TestLongLabelIsNotRepeated(t *testing.T) {
	label := strings.Repeat("x", 1000)
	body := `{"text":"<@U|` + label + `> <@U>","blocks":[{"type":"user","user_id":"U"},{"type":"text","text":"b"}]}`
	got, err := hook.Read(hook.Request{Body: []byte(body), ContentType: object, Webhook: true})
	if err != nil || strings.Count(got.Text, label) != 1 {
		t.Errorf("got %q, %v", strings.ReplaceAll(got.Text, label, "LABEL"), err)
	}
}
