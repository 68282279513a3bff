package mrkdwn

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

var (
	dateToken = regexp.MustCompile(`\{\w+\}`)
	// dateLayouts has Slack's tokens. "Today" and "3 minutes ago" would not stay true, so these get the whole date.
	dateLayouts = map[string]string{
		"{date_num}":          time.DateOnly,
		"{date_slash}":        time.DateOnly,
		"{date}":              "January 2, 2006",
		"{date_pretty}":       "January 2, 2006",
		"{date_short}":        "Jan 2, 2006",
		"{date_short_pretty}": "Jan 2, 2006",
		"{date_long}":         "Monday, January 2, 2006",
		"{date_long_full}":    "January 2, 2006",
		"{date_long_pretty}":  "Monday, January 2, 2006",
		"{time}":              "15:04 UTC",
		"{time_secs}":         "15:04:05 UTC",
	}
)

// date returns the text for a date that Slack would show in the reader's time zone: the sender's fallback text if that
// has a number, or else the time in UTC.
func date(timestamp, format, fallback string) string {
	seconds, err := strconv.ParseFloat(timestamp, 64)
	if err != nil || strings.ContainsFunc(fallback, unicode.IsDigit) {
		return cmp.Or(fallback, timestamp)
	}
	at := time.Unix(int64(seconds), 0).UTC()
	text := dateToken.ReplaceAllStringFunc(cmp.Or(format, "{ago}"), func(token string) string {
		return at.Format(cmp.Or(dateLayouts[token], "2006-01-02 15:04 UTC"))
	})
	if fallback != "" {
		return fallback + " (" + text + ")"
	}
	return text
}
