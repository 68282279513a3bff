package notify

import (
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/log/event"
)

func TestTopicIsPerRoomAndDevice(t *testing.T) {
	topic := func(secret string, room event.RoomID, message uint64) string {
		m := push{place: place{Room: room, Message: message}}
		m.device.Keys.Auth = secret
		return m.topic()
	}
	first := topic("phone", "lobby", 1)
	if !regexp.MustCompile(`^[\w-]{32}$`).MatchString(first) {
		t.Errorf("RFC 8030 does not allow the topic %q", first)
	}
	if topic("phone", "lobby", 2) != first {
		t.Error("the next message of the room has another topic")
	}
	if topic("phone", "board", 1) == first || topic("laptop", "lobby", 1) == first {
		t.Error("another room or another device has the same topic")
	}
}

func TestTokenIsReusedWithinItsScope(t *testing.T) {
	var cache tokenCache
	start := time.Now()
	for _, step := range []struct {
		scope       tokenScope
		after       time.Duration
		fresh, want string
	}{
		{tokenScope{"https://a.test", "key"}, 0, "first", "first"},
		{tokenScope{"https://a.test", "key"}, time.Hour, "second", "first"},
		{tokenScope{"https://b.test", "key"}, time.Hour, "other service", "other service"},
		{tokenScope{"https://a.test", "rotated"}, time.Hour, "other key", "other key"},
		{tokenScope{"https://a.test", "key"}, 11 * time.Hour, "renewed", "renewed"},
	} {
		if got := cache.reuse(step.scope, step.fresh, start.Add(step.after)); got != step.want {
			t.Errorf("%v after %v: token %q, want %q", step.scope, step.after, got, step.want)
		}
	}
	if len(cache.tokens) != 1 {
		t.Errorf("old tokens are kept: %v", cache.tokens)
	}
}

func TestRefusalHasTheReasonButNotTheDevice(t *testing.T) {
	body := `{"reason":"BadJwtToken","path":"/secret-device"}` + strings.Repeat("\n", 5000)
	err := refusal(&http.Response{
		Status:  "403 Forbidden",
		Body:    io.NopCloser(strings.NewReader(body)),
		Request: httptest.NewRequestWithContext(t.Context(), "POST", "https://push.test/secret-device", nil),
	})
	got := err.Error()
	if !strings.Contains(got, "push.test answers 403 Forbidden") || !strings.Contains(got, "BadJwtToken") {
		t.Errorf("the reason is missing: %s", got)
	}
	if strings.Contains(got, "secret-device") || strings.Contains(got, "\n") {
		t.Errorf("not fit for the server log: %q", got)
	}
}

func TestRefusalHasTheReasonOfMicrosoftsHeader(t *testing.T) {
	header := http.Header{}
	header.Set("X-WNS-Status", "dropped")
	header.Set("X-WNS-Error-Description", "The key does not match /w/?token=secret-device")
	err := refusal(&http.Response{
		Status: "401 Unauthorized", Header: header, Body: http.NoBody,
		Request: httptest.NewRequestWithContext(t.Context(), "POST", "https://push.test/w/?token=secret-device", nil),
	})
	if got, want := err.Error(), `push.test answers 401 Unauthorized: "The key does not match /..."`; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
