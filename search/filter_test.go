package search

import (
	"math/rand/v2"
	"strings"
	"testing"

	"parley/internal/text/asread"
	"parley/log/event"
	"parley/projections/chat/match"
	"parley/projections/projectionstest"
)

// Whatever a search finds, the filter of an administrator finds with the same words.
func TestFilterFindsWhatSearchFinds(t *testing.T) {
	pieces := []string{"cafe", "Café", "CAFE\u0301", "caf", "Straße", "STRASSE", "ﬁle", "file", "ＡＢＣ", "abc", "ΟΔΟΣ", "οδος", "İstanbul", "istanbul", "Øst", "ost", "Æon", "aeon",
		"東京", "京", "東", "ｶﾀｶﾅ", "カタカナ", "สวัสดี", "한글", "Привет", "привет", "👍🏽", "👍", "❤\ufe0f", "€", "½", "1", "2", "3.5", "e-mail", "mail", "o'clock", "o’clock", "c++", "a_b", "pay.csv", "csv", "отчёт", "отчет", "أحمد", "احمد", "かたかな"}
	gaps := []string{" ", " ", " ", "", ", ", "\n", "-", "\u00a0", "。", "\u200b", "\u00ad"}
	rng := rand.New(rand.NewPCG(1, 2))
	text := func(n int) string {
		var b strings.Builder
		for range n {
			b.WriteString(gaps[rng.IntN(len(gaps))] + pieces[rng.IntN(len(pieces))])
		}
		return b.String()
	}
	var drafts []event.Draft
	for i := range 300 {
		drafts = append(drafts, event.Draft{Meta: event.Meta{Room: "r"}, Event: &event.Posted{MessageID: uint64(i + 1), Title: text(rng.IntN(2)), Text: text(rng.IntN(6)),
			Links: []event.Link{{Kind: event.LinkURL, URI: "https://x.test"}, {Kind: event.LinkFile, Name: text(rng.IntN(3))}}}})
	}
	l := projectionstest.NewLog(t)
	l.Add(drafts...)
	s := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Head().Offset)
	clauses := map[Match]event.Match{AllWords: event.MatchAll, AnyWord: event.MatchOr, Phrase: event.MatchExact}
	found := map[Match]int{}
	for range 600 {
		q := MessageQuery{Text: text(1 + rng.IntN(2)), Match: Match(rng.IntN(3)), Parts: Parts(rng.IntN(3)), Limit: 30}
		hits, err := s.Messages(t.Context(), q, nil)
		if err != nil {
			t.Fatalf("%+v: %v", q, err)
		}
		filter := match.New(event.Query{Text: q.Text, Match: clauses[q.Match]}).ThroughInvisible()
		for _, h := range hits {
			found[q.Match]++
			m := drafts[h.MessageID-1].Event.(*event.Posted)
			texts := asread.Message{Title: m.Title, Text: m.Text, RTF: m.RTF, Links: m.Links}.Texts(asread.Written)
			if !filter.Means("", 0, texts...) {
				t.Fatalf("the search %+v finds %+v, the filter does not", q, m)
			}
		}
	}
	if len(found) != len(clauses) {
		t.Errorf("found: %v", found)
	}
}
