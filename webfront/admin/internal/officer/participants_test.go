package officer

import (
	"maps"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestFeedDefaults(t *testing.T) {
	type options = map[string]string
	const journal = "journal@firm.test"
	mailbox := func(server string) string { return options{"exchange": journal}[server] }
	existing := func(removed bool, stored ...event.FeedOption) chat.Feed {
		return chat.Feed{Info: event.FeedInfo{Adapter: "smtp", Options: stored}, Removed: removed}
	}
	named := event.FeedOption{Name: "participants", Value: "recipients"}
	for name, c := range map[string]struct {
		adapter     string
		before      chat.Feed
		given, want options
	}{
		"new":             {adapter: "eml", want: options{"participants": "recipients"}},
		"new actiance":    {adapter: "actiance", want: options{"participants": "recipients", "files": "true"}},
		"another adapter": {adapter: "csv"},
		"earlier form":    {adapter: "actiance", given: options{"participants": "sessions"}},
		"relay": {adapter: "smtp", given: options{"server": "relay"},
			want: options{"participants": "recipients"}},
		"signs in": {adapter: "smtp", given: options{"server": "exchange"},
			want: options{"participants": "recipients", "from": journal, "rate": "20"}},
		"another change": {adapter: "smtp", before: existing(false), given: options{"server": "exchange"}},
		"switched": {adapter: "smtp", before: existing(false),
			given: options{"server": "exchange", "participants": "recipients"},
			want:  options{"participants": "recipients", "from": journal}},
		"earlier form set again": {adapter: "smtp", before: existing(true), given: options{"server": "exchange"}},
		"set again": {adapter: "smtp", before: existing(true, named), given: options{"server": "relay"},
			want: options{"participants": "recipients"}},
	} {
		got := options{}
		addFeedDefaults(got, c.given, c.adapter, &c.before, mailbox)
		if !maps.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
