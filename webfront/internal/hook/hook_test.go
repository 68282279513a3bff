package hook_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"parley/webfront/internal/hook"
)

const (
	object = "application/json"
	form   = "application/x-www-form-urlencoded"
	parts  = "multipart/form-data; boundary=b"
)

// Content-Type, body, and the text or a part of the error. The objects have the fields that the sources of these systems send.
var samples = [][3]string{
	{form, "100% done & text=b+c\n", "100% done & text=b+c"},
	{object, `{"text":"*a* &lt; :tada:","title":"b","mrkdwn":false}`, "*a* &lt; :tada:"},
	{object, `{"text":"*a* <https://ci.test|b> <!here>"}`, "*a* <https://ci.test|b> <!here>"},
	{object, `{"Text":"a"}`, "a"},
	{"text/plain", `{"text":"a"}`, `{"text":"a"}`},
	{form, `{"load":3}`, `{"load":3}`},
	{form, `{"text":"a+b"}`, "a+b"},
	{"", `{"text":"a"}`, "a"},
	{form, `payload=%7B%22text%22%3A+%22*a*+%26lt%3B%22%7D`, "**a** <"},
	{form, `payload={"text": "a & b+c 100%"}`, "a & b+c 100%"},
	{form + "; charset=windows-1252", "channel=x&text=gr%FC%DF+dich", "grüß dich"},
	{parts, "--b\r\nContent-Disposition: form-data; name=payload\r\n\r\n{\"text\":\"a\"}\r\n--b--\r\n", "a"},

	{object, `{"text":"*Build* failed :x: a &lt; b &amp; c","icon_url":"x"}`, "**Build** failed ❌ a < b & c"},
	{object, `{"text":"*a* &lt;","channel":"#x","username":"ci"}`, "*a* &lt;"},
	{object, `{"text":"~old~ ~a b~, ~5 to ~7 ~/a:~/b x~y~z ` + "`~c~`" + `","mrkdwn":true}`, "~~old~~ ~~a b~~, ~5 to ~7 ~/a:~/b x~y~z `~c~`"},
	{object, `{"text":"<mailto:a@b.test|mail> <ftp://b.test|get>","icon_emoji":":robot_face:"}`, "[mail](mailto:a@b.test) get <ftp://b.test>"},
	{object, `{"attachments":[{"title":"disk_full *x*","fields":[{"title":"a_b","value":"*c*"}]}]}`,
		"**disk_full `*x*`**\na_b: **c**"},
	{object, `{"blocks":[{"type":"header","text":{"type":"plain_text","text":"For @nina"}},
		{"type":"actions","elements":[
		{"type":"button","text":{"type":"plain_text","text":"Open"},"url":"https://b.test"}]}]}`,
		"**For `@nina`**\n[Open](https://b.test)"},
	{object, `{"icon_emoji":":robot_face:",
		"text":"<https://ci.test/a(1)|Build 7> :x: <!here> <!everyone> _b_ <https://ci.test|a]b>"}`,
		"[Build 7](https://ci.test/a(1)) ❌ @here @channel _b_ [`a]b`](https://ci.test)"},
	{object, `{"channel":"#ops","attachments":[{"title":"[FIRING:1] Disk (db1)","title_link":"http://am.test/#/alerts?receiver=a","text":"","fallback":"b","footer":"",
		"fields":[{"title":"Free","value":3}],"actions":[{"type":"button","text":"Silence","url":"http://am.test/s"}]}]}`,
		"**[[FIRING:1] Disk (db1)](http://am.test/#/alerts?receiver=a)**\nFree: 3\n[Silence](http://am.test/s)"},
	{object, `{"attachments":[{"pretext":"<!here|here> <@bob>","title":"Disk","text":"**Firing**\n\nLabels:\n - a = b_c\n","footer":"Grafana v11"}]}`,
		"@here @bob\n**Disk**\n**Firing**\n\nLabels:\n - a = b_c\n\nGrafana v11"},
	{object, `{"text":"short","blocks":[{"type":"section","text":{"type":"mrkdwn","text":"*long*"}}],
		"attachments":[{"fallback":"more"}]}`, "**long**\nmore"},
	{object, `{"title":"Disk","message":"db3 is full","alerts":[{"status":"firing"}]}`, "**Disk**\ndb3 is full"},
	{object, `{"content":"","embeds":[{"title":"Disk","description":"full","fields":[{"name":"a","value":"b"}]}]}`, "**Disk**\nfull\na: b"},
	{object, `{"alerts":[{"status":"firing","labels":{"alertname":"Disk","host":"db1"},"annotations":{"summary":"full","description":"very"},"generatorURL":"http://p.test"}]}`,
		"**[FIRING] Disk** host=db1\nfull\nvery\nhttp://p.test"},

	{"text/plain; charset=ISO-8859-1", "gr\xfc\xdf", "grüß"},
	{"text/plain; charset=ISO-8859-1", "grüß", "grüß"},
	{"text/plain; charset=Shift_JIS", "\x93\x8c\x8b\x9e", "東京"},
	{"text/plain; charset=ISO-2022-JP", "\x1b$BEl5~\x1b(B", "東京"},
	{object + "; charset=utf-16", "\xff\xfe{\x00\"\x00t\x00e\x00x\x00t\x00\"\x00:\x00\"\x00\xfc\x00\"\x00}\x00", "ü"},
	{object, "\uFEFF{\"text\":\"a\"}", "a"},
	{object, "{\"text\":\"Gr\xf6\xdfe, caf\xe9\"}", "Größe, café"},
	{object + "; charset=windows-1252", "{\"text\":\"\xe0 5 \x80\"}", "à 5 €"},
	{"text/plain; charset=cp850", "gro\xe1", "groß"},
	{"text/plain", "caf\x82 ferm\x82", "error: name its encoding"}, // cp850
	{"text/plain", "\xdf \xe8 ok", "error: name its encoding"},     // Cyrillic
	{object + "; charset=utf-8", "{\"text\":\"f\xfcr\"}", "für"},
	{form, "text=gr%FC%DF", "grüß"},
	{"text/plain", "\x00a\x00\xfc", "aü"},
	{"text/plain", "\x34\x04\x30\x04", "да"},
	{"text/plain", "a\x00b and c", "a\x00b and c"},
	{object, `{"text":"\ud83d\ude00 \\ud83d","other":"\ud83d"}`, `😀 \ud83d`},
	{object, "{\"text\":\"a\",\"other\":\"\x81\"}", "a"},
	{object, `{"text":"cut \ud83d"}`, "cut \uFFFD"},
	{object, `{"text":"a","story":true,"title":"\ude00"}`, "a"},
	{object, "{\"text\":\"a\\n\xa35\"}", "a\n£5"},
	{object, "{\"text\":\"cut \xed\xa0\xbd\"}", "cut \uFFFD"},
	{object, "{\"title\":\"M\xc3\",\"message\":\"5 \xe2\"}", "**M\uFFFD**\n5 \uFFFD"},
	{"text/plain; charset=ISO-8859-1", "grü\xc3", "grü\uFFFD"},
	{"text/plain; charset=Shift_JIS", "\x93\x8c\x8b", "東\uFFFD"},
	{"text/plain", "\xff\xfe\x3d\xd8a\x00b\x00", "error: UTF-16"},
	{"text/plain", "Gr\x94\xe1e", "error: name its encoding"}, // cp850
	{"text/plain", "grüß gr\xfc\xdf", "error: name its encoding"},
	{"text/plain", "cut: M\xc3", "cut: M\uFFFD"},
	{"text/plain", "\xff\xfea\x00\x3d\xd8", "a\uFFFD"},

	// Raw control characters in strings.
	{object, "{\n\"text\":\"a\\\"\n\tb\x1b\"}", "a\"\n\tb\x1b"},
	{form, "{\"username\":\"cron\",\"text\":\"a\nb\"}", "a\nb"},
	{form, "payload={\"text\":\"a & b\nc\"}", "a & b\nc"},

	// Fields with Slack's names and other types change no text.
	{object, `{"text":"*y*","blocks":17,"attachments":2,"icon_url":{},"mrkdwn":"no","fields":3,"size":1e999}`, "*y*"},
	{object, `{"text":"*y*","blocks":[4711],"attachments":["a.pdf"],"sections":["a"],"type":"note"}`, "*y*"},
	{object, `{"tExt":"a"}`, "a"},
	{"text/plain", "level=warn&text=disk", "level=warn&text=disk"},

	// Where the bot API reads less than a webhook.
	{object, `{"text":"[a](https://a.test) ~~b~~\n- 5","icon_url":"x"}`, "[a](https://a.test) ~~b~~\n- 5"},
	{object, `{"attachments":[{"text":"*a*","mrkdwn_in":[]}]}`, "**a**"},
	{object, `{"text":"*a*","attachments":"[{\"text\":\"b\"}]"}`, "*a*"},
	{form, `text=a&attachments=[{"text":"b"}]`, "a"},
	{form, "token=secret&text=disk+full&host=db1", "disk full"},
	{form, `{"text":"a","host":"db1"}`, "a"},
	{"", `{"text":"a","host":"db1"}`, "a"},
	{object, `{"text":"*a* &lt; <b>x</b> <i>","themeColor":"red"}`, "*a* &lt; <b>x</b> <i>"},
	{object, `{"text":"*a* &lt;","pretext":"b","fields":[{"title":"Free","value":1}]}`, "b\n*a* &lt;\nFree: 1"},
	{object, `{"text":"*a* &lt;","pretext":"b","fields":[{"name":"other"}]}`, "*a* &lt;"},
	{object, `{"text":"<b>","sections":[{"facts":[]}],"potentialAction":[{"name":"b"}]}`, "<b>"},
	{object, `{"title":"T","message":"m","themeColor":"red","pretext":"p"}`, "**T**\nm"},
	{object, `{"content":"c","icon_url":"x","footer":"f","pretext":"p"}`, "c"},
	{object, `{"text":"*a*","icon_url":"x","story":true,"title":"T","footer":"f","author_name":"n"}`, "**a**"},
	{object, `{"text":"*y*","attachments":[{"name":"a.pdf"}]}`, "**y**"},
	{object, `{"text":"<!channel>","blocks":[{"type":"section","text":{"type":"mrkdwn","text":"b"}}]}`, "b"},
	{object, `{"text":"a","blocks":[{"type":"divider"}]}`, "a"},
	{object, `{"text":"hi","themeColor":"red","attachments":[{"text":"*b*"}]}`, "hi\n**b**"},

	// Words beside the text are not lost.
	{object, `{"text":"a","icon_url":"x","pretext":"b","fields":[{"title":"c","value":"d"}]}`, "b\na\nc: d"},
	{object, `{"pretext":"b","fields":[{"title":"c","value":"d"}]}`, "b\nc: d"},
	{object, `{"title":"T","sections":[{"activityTitle":"a"}]}`, "**T**\na"},
	{form, `{"text":"https://a.test/?b&text=c"}`, "https://a.test/?b&text=c"},
	{object, `{"@type":"MessageCard","title":"Disk","text":"*full*"}`, "**Disk**\n*full*"},

	{"text/plain; charset=klingon", "\xfc", `error: "klingon" is not a known`},
	{object, `{"text":`, "error: JSON of the request"},
	{form, `payload=%7B`, "error: JSON of the request"},
	{parts, "--b\r\nContent-Disposition: form-data; name=f; filename=a.txt\r\n\r\na\r\n--b--\r\n",
		"error: cannot have files"},
}

func TestRead(t *testing.T) {
	for _, s := range samples {
		got, err := hook.Read(hook.Request{Body: []byte(s[1]), ContentType: s[0]})
		if why, fails := strings.CutPrefix(s[2], "error: "); fails != (err != nil) || fails && !strings.Contains(err.Error(), why) || !fails && got.Text != s[2] {
			t.Errorf("%s %q:\n got %q, %v\nwant %q", s[0], s[1], got.Text, err, s[2])
		}
	}
}

func TestMarkupOfTheAddress(t *testing.T) {
	for _, s := range [][3]string{{"slack", `{"text":"*a* &lt;"}`, "**a** <"}, {"none", `{"text":"*a* &lt;","mrkdwn":true}`, "*a* &lt;"}, {"html", `{"text":"a"}`, ""}} {
		got, err := hook.Read(hook.Request{Body: []byte(s[1]), ContentType: object, Markup: s[0]})
		if got.Text != s[2] || (err != nil) != (s[2] == "") {
			t.Errorf("markup=%s: %q, %v", s[0], got.Text, err)
		}
	}
}

// Whatever is cut out of a body or comes from another one, the result is an error, or valid UTF-8.
func TestDamaged(t *testing.T) {
	all := slices.Concat(samples, webhookSamples)
	for seed := range uint64(10000) {
		random := rand.New(rand.NewPCG(seed, 0))
		a, b := all[random.IntN(len(all))], all[random.IntN(len(all))]
		from, other := random.IntN(len(a[1])), b[1][random.IntN(len(b[1])):]
		body := a[1][:from] + other[:min(len(other), random.IntN(8))] + a[1][min(len(a[1]), from+random.IntN(8)):]
		got, err := hook.Read(hook.Request{Body: []byte(body), ContentType: a[0], Webhook: seed%2 == 0})
		if err == nil && !utf8.ValidString(got.Text) {
			t.Fatalf("seed %d: %q is %q", seed, body, got.Text)
		}
	}
}
