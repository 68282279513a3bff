package admin_test

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// expectWarning sends a change, and checks that it has one warning with a text, or none if the text is empty.
func (f *fixture) expectWarning(about, text, method, path, body string) {
	f.t.Helper()
	w := f.do(method, path, body)
	var got []string
	for _, warning := range w.Header().Values(adminapi.WarningHeader) {
		if strings.Contains(warning, about) {
			got = append(got, warning)
		}
	}
	if w.Code >= 300 || len(got) != min(len(text), 1) || !strings.Contains(strings.Join(got, ""), text) {
		f.t.Errorf("%s %s: status %d with %q, want %q; %s", path, body, w.Code, got, text, w.Body)
	}
}

func TestSyslogFeedNeedsAFramingUnlessItIsStoredWithout(t *testing.T) {
	f := newFixture(t)
	f.refused(400, chat.CodeInvalid, "PUT", "/feeds/siem", `{"adapter":"syslog","options":{"address":"siem:514"}}`)
	want[any](f, 200, "PUT", "/feeds/siem", `{"adapter":"syslog","options":{"address":"siem:514","framing":"newline"}}`)
	f.refused(400, chat.CodeInvalid, "PUT", "/feeds/siem", `{"options":{"framing":""}}`)

	old := &chat.SetFeed{Feed: "old", Info: event.FeedInfo{Adapter: "syslog"}}
	f.pool.Must(t, chat.Origin{By: "admin:other", Trusted: true}, old)
	want[any](f, 200, "PUT", "/feeds/old", `{"options":{"address":"siem:601"}}`)
}

func TestLockShorterThanTheRetentionIsReported(t *testing.T) {
	f := newFixture(t)
	f.talk()
	want[any](f, 201, "POST", "/categories", `{"name":"Träding"}`)
	expect := func(text, method, path, body string) {
		t.Helper()
		f.expectWarning("its lock of", text, method, path, body)
	}
	const vault, general, trading = "/feeds/vault", "/categories/General", "/categories/Tr%C3%A4ding"
	expect("", "PUT", vault, `{"adapter":"jsonl","options":{"bucket":"records","lock":"6y"}}`)
	expect("", "PATCH", trading, `{"keep_at_least_days":2192,"retention_days":3650}`)
	const longer = `{"keep_at_least_days":2193}`
	expect(`minimum retention of category "Tr\u00e4ding"`, "PATCH", trading+"?what_if=true", longer)
	expect("lock=2193d", "PATCH", trading, longer)
	expect("", "PATCH", trading, `{"description":"no news about the lock"}`)
	expect("lock=2193d", "PUT", vault, `{"every":"1h"}`)
	expect("", "PUT", vault, `{"rooms":["Lobby"]}`)
	expect(`the retention of category "General", 3000 days`, "PATCH", general, `{"retention_days":3000}`)
	expect("", "PUT", vault, `{"options":{"lock":"3000d"}}`)
}
