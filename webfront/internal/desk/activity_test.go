package desk

import (
	"testing"

	"parley/log/event"
)

func TestOnlyPreferencesWithWordsDiscloseSearchWords(t *testing.T) {
	for change, want := range map[*event.PreferencesSet]bool{{Theme: "dark"}: false, {Words: []string{"deal"}}: true} {
		var page DeedPage
		page.add(Deed{}, &event.Envelope{Event: change})
		if got := page.Disclosure().SearchWords; got != want {
			t.Errorf("%+v: %t", change, got)
		}
	}
}
