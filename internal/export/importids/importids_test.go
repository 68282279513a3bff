package importids

import (
	"testing"
	"time"
)

func TestSlackMessage(t *testing.T) {
	const message = "/archives/C1/p1709283600000100"
	posted := time.Date(2024, 3, 1, 9, 0, 0, 100_000, time.UTC)
	for url, isPermalink := range map[string]bool{
		"https://contoso.slack.com" + message:                                  true,
		"https://contoso.enterprise.slack.com" + message:                       true,
		"https://contoso.slack.com" + message + "?thread_ts=1709283500.000100": true,
		"https://contoso.slack.com" + message + "7":                            false,
		"https://contoso.slack.com/archives/C1":                                false,
		"https://notslack.com" + message:                                       false,
		"https://slack.com.example.com" + message:                              false,
	} {
		room, at, ok := SlackMessage(url)
		if ok != isPermalink || ok && (room != SlackRoom("C1") || !at.Equal(posted)) {
			t.Errorf("%s: room %q at %v, %v", url, room, at, ok)
		}
	}
}
