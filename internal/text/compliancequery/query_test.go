package compliancequery

import (
	"strings"
	"testing"

	"parley/log/event"
)

func TestFinds(t *testing.T) {
	var names Names
	names.Add("sip:jjones@example.com", "Judy Miller")
	names.Add("sip:jjones@example.com", "Judy Jones")
	names.Add("sip:u4711@example.com", "Seán O'Neil")
	names.Add("sip:kim@example.com", "Minsu Park")
	for _, c := range []struct {
		query, text string
		want        bool
	}{
		{"ickba", "kickback", true},
		{"kickback", "a kick-back", true},
		{"kickback", "a kiсkbасk with Cyrillic letters", true},
		{"kickback", "kick back", false},
		{"front-run", "frontrun it", true},
		{`"don't tell"`, "dont tell", true},
		{`"cant lose"`, "you can't l0se", true},
		{"sell", "seII", true},
		{"guarant*", "gua-ranteed", true},

		{"Judy Jones", "@jjones is pregnant", true},
		{`"Judy Jones is pregnant"`, "＠JJones is pregnant", true},
		{`"Judy Jones is pregnant"`, "@jjones@example.com is pregnant", true},
		{`"Miller is"`, "@jjones is pregnant", true},
		{`"Jones and Sean ONeil"`, "@jjones and @u4711", true},
		{"Judy Neil", "@jjones/@u4711", true},
		{"Park", "@kim님", true},
		{"Park", "@kimberly", false},
		{"Judy", "jjones is no mention", false},

		{"pregnant NOT Judy", "@jjones is pregnant", true},
		{"gift NOT kickback", "gift as a kick-back", true},
		{"gift NOT kickback", "gift as a kickback", false},
		{"gift NOT won", "gift, I won't", true},
		{"gift NOT (NOT Judy)", "gift for @jjones", true},

		{"gift NEAR/2 cash", "cash as a gift", true},
		{"gift NEAR/1 cash", "cash as a gift", false},
		{`("off the record" OR secret*) NEAR/0 Judy`, "secretly @jjones", true},
		{"a NEAR/0 b NEAR/0 c", "a b c", true},
		{"gift NOT (gift NEAR/0 card)", "a gift card", false},
		{"gift NOT (gift NEAR/0 card)", "a gift and a card", true},

		{`/\d{3}-\d{4}/`, "call 555-0100", true},
		{`/\d{3}-\d{4}/`, "call 55-0100", false},
		{`/Jud[iy] J/`, "@jjones", true},
		{"/usr/bin/", "in /usr/bin/env", true},
		{"/srv/falcon/", "see /srv/falcon/plan.txt", true},
		{"/srv/c++/", "see /srv/c++/plan.txt", true},
		{"/srv/a+b/", "see /srv/a+b/plan.txt", true},
		{"/srv/deals.2026/ /srv/falcon/", "from /srv/falcon/ to /srv/deals.2026/", true},
		{"/srv/deals.2026/ OR /srv/falcon/", "see /srv/falcon/plan.txt", true},
		{"/srv/deals.2026/ OR /srv/falcon/", "see /srv/deals.2026/plan.txt", true},
		{"/srv/deals.2026/ NOT /old/", "see /srv/deals.2026/plan.txt", true},
		{"/srv/deals.2026/ NOT /old/", "see /srv/deals.2026/old/plan.txt", false},
		{"/(gift|cash) card/", "a cash card", true},
	} {
		search := event.Query{Text: c.query, Match: event.MatchAll}
		intent, err := IntentOf(c.query)
		if intent.Boolean {
			search.Match = event.MatchBoolean
		}
		if err != nil || intent.Doubt != nil {
			t.Fatalf("%s: %v, %v", c.query, err, intent.Doubt)
		}
		q, err := Compile(search, &names)
		if err != nil {
			t.Fatalf("%s: %v", c.query, err)
		}
		if got := q.Finds("", c.text); got != c.want {
			t.Errorf("%s finds %q: %v", c.query, c.text, got)
		}
	}
}

func TestMistakesAroundNearAreExplained(t *testing.T) {
	for query, want := range map[string]string{
		"(a AND b) NEAR/5 c": "each side of NEAR",
		"gu*ee NEAR/5 cash":  "a * is allowed only at the end",
	} {
		if _, err := IntentOf(query); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", query, err)
		}
	}
}
