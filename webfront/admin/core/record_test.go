package core

import (
	"strings"
	"testing"

	"parley/internal/text/compliancequery"
	"parley/log/event"
)

func TestListsThatRelease07CannotRepeat(t *testing.T) {
	for terms, want := range map[string]bool{
		"heron|osprey":                     false,
		`heron|/\d+ "x/`:                   true,
		strings.Repeat("heron|", 40) + "a": true,
	} {
		query := compliancequery.List{Terms: strings.Split(terms, "|")}.Query()
		if got := isUnreadableFor07(&event.Disclosure{Words: query.Text, Match: query.Match}); got != want {
			t.Errorf("%s: got %t", terms, got)
		}
	}
}
