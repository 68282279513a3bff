package hook_test

import (
	"net/url"
	"strings"
	"testing"

	"parley/webfront/internal/hook"
)

// Wherever a program cuts its text, and however it sends the rest, all whole characters are posted.
func TestCutTextIsPosted(t *testing.T) {
	inJSON := func(text string) string { return `{"text":"` + text + `"}` }
	ways := []struct {
		contentType string
		body        func(string) string
	}{
		{object, inJSON},
		{object + "; charset=utf-8", inJSON},
		{form, inJSON},
		{form, func(text string) string { return "text=" + url.QueryEscape(text) }},
		{form, func(text string) string { return "payload=" + url.QueryEscape(inJSON(text)) }},
		{"text/plain", func(text string) string { return text }},
		{parts, func(text string) string {
			return "--b\r\nContent-Disposition: form-data; name=text\r\n\r\n" + text + "\r\n--b--\r\n"
		}},
	}
	var texts []string
	wholes := []string{"Build failed 😀 again", "5 € or 6 €", "Größe zählt", "東京の天気", "сборка упала"}
	for _, whole := range wholes {
		for at := 1; at < len(whole); at++ {
			texts = append(texts, whole[:at], whole[at:], whole[:at]+"...", whole[:at]+"…", whole[:at]+" (more)")
		}
	}
	for _, text := range texts {
		want := strings.TrimSpace(strings.ToValidUTF8(text, "\uFFFD"))
		for _, way := range ways {
			for _, webhook := range []bool{false, true} {
				body := way.body(text)
				got, err := hook.Read(hook.Request{Body: []byte(body), ContentType: way.contentType, Webhook: webhook})
				if err != nil || strings.TrimSpace(got.Text) != want {
					t.Errorf("%s %q, webhook %v: %q, %v; want %q", way.contentType, body, webhook, got.Text, err, want)
				}
			}
		}
	}
}
