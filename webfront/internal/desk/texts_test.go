package desk

import (
	"testing"

	"parley/internal/text/textkinds"
	"parley/projections/chat/roles"
)

// The search shows the same texts to all who may use it.
func TestSearchersMaySeeAllSearchedTexts(t *testing.T) {
	for _, role := range roles.For(roles.MessageRead) {
		searcher, err := roles.Of(string(role))
		if err != nil {
			t.Fatal(err)
		}
		for _, kind := range textkinds.All() {
			maySee := searcher.May(roles.LogRead) && kind.SeenBy != textkinds.UninvolvedOfficers
			if kind.SeenBy == textkinds.Supervisors {
				maySee = searcher.May(roles.SupervisionRead)
			}
			if kind.Searched != textkinds.NotSearched && !maySee {
				t.Errorf("the search shows %s to the role %s", kind.Name, role)
			}
		}
	}
}
