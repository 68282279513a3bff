package traces

import (
	"index/suffixarray"
	"testing"

	"parley/log/event"
)

func TestQuestionMatchesWhatASearchOrAFilterFinds(t *testing.T) {
	for _, c := range []struct {
		typed string
		how   event.Match
		text  string
		want  bool
	}{
		{"kickback", event.MatchAll, "a kick-back", true},
		{"c++", event.MatchAll, "in C++", true},
		{"pin 47", event.MatchAll, "my pin is 4711", true},
		{"code 47", event.MatchOr, "my pin is 4711", true},
		{"code 47", event.MatchAll, "my pin is 4711", false},
		{"pin NOT 4711", event.MatchBoolean, "my pin is 4711", false},
		{`/(visa|amex) 4111\d+/`, event.MatchAll, "amex 41112222", true},
		{`/(visa|amex) 4111\d+/`, event.MatchAll, "amex 51112222", false},
		{"lunch\nOR /^\\d{4}$/", event.MatchBoolean, "4711", true},
		{"/[€£]+/", event.MatchAll, "in €", true},
		{"/[€£]+/", event.MatchAll, "in $", false},
		{"契約", event.MatchOr, "この契約には", true},
		{"契約", event.MatchOr, "予約です", false},
		{"契約", event.MatchAll, "予約の契機", false},
	} {
		var p pile
		p.add(piled{}, []string{c.text})
		p.index, p.corpus.index = suffixarray.New(p.text), suffixarray.New(p.corpus.terms)
		asked := newQuestion(c.typed, c.how, "")
		if got := p.matched(&asked, anyMessage); got != c.want {
			t.Errorf("%q (%v) matches %q: %t", c.typed, c.how, c.text, got)
		}
	}
}
