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

func TestSignOfANumberIsNoCutCharacter(t *testing.T) {
	for sent, want := range map[string]string{
		"\xa35":                        "£5",
		"Total: \x8012, was \xa59":     "Total: €12, was ¥9",
		"\xa35 f\xfcr \xa73":           "£5 für §3",
		"\xa35 voil\xe0":               "£5 voil\uFFFD",
		"\x80 5 tests failed":          "\uFFFD 5 tests failed",
		"\xa35 of a text in UTF-8: äö": "\uFFFD5 of a text in UTF-8: äö",
	} {
		for contentType, body := range map[string]string{"text/plain": sent, object: `{"text":"` + sent + `"}`} {
			for _, webhook := range []bool{false, true} {
				got, err := hook.Read(hook.Request{Body: []byte(body), ContentType: contentType, Webhook: webhook})
				if err != nil || got.Text != want {
					t.Errorf("%q, webhook %v: %q, %v; want %q", body, webhook, got.Text, err, want)
				}
			}
		}
	}
}

// Posting such a text would put other words into the record than the bot has sent.
func TestTextInAnUnnamedCodePageIsRefused(t *testing.T) {
	for _, sent := range []string{
		"gro\xe1e",                 // cp850
		"P\xf8\xedli\x9a \xe8esky", // Czech
		"da\xf0\xfd ba\xfear\xfd",  // Turkish
		"\xe4\xe0 \xed\xe5\xf2",    // Cyrillic
		"all\xe8 \xe0 Paris",
		"5 \x80",
	} {
		body := []byte(`{"text":"` + sent + `"}`)
		for _, r := range []hook.Request{
			{Body: body, ContentType: object},
			{Body: body, ContentType: object, Webhook: true},
			{Body: body, ContentType: object + "; charset=utf-8"},
			{Body: []byte(sent), ContentType: "text/plain"},
		} {
			if got, err := hook.Read(r); err == nil || !strings.Contains(err.Error(), "name its encoding") {
				t.Errorf("%q as %s, webhook %v: %q, %v", sent, r.ContentType, r.Webhook, got.Text, err)
			}
		}
	}
}
