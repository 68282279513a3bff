package render

import (
	"strings"
	"testing"

	"parley/log/event"
)

func TestSearchNamesItsFileFilter(t *testing.T) {
	const want = `search for "plan" (all) with a file: 0 found in 0 rooms`
	v := &event.MessageSearched{Query: event.Query{Text: "plan", Match: event.MatchAll}, HasFile: true}
	if got := searched(v, false); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

// Release 0.6 was built with Unicode 15, which lacks the last two characters.
func TestQuotedTextsAreThoseOfEarlierReleases(t *testing.T) {
	const text, want = "ü\t👍\u1c89\U0001fae9", `"ü\t👍\u1c89\U0001fae9"`
	for _, got := range []string{
		searched(&event.MessageSearched{Query: event.Query{Text: text}}, false),
		removed(&event.MessagesRemoved{Replaced: true, Text: text}),
		(&event.MessagesPurged{Keeps: []event.Keep{{Hold: text}}}).Text(),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%s lacks %s", got, want)
		}
	}
}
