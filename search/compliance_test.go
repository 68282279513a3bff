package search

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/internal/text/asread"
	"parley/internal/text/compliancequery"
	"parley/internal/text/lexicon"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/projectionstest"
)

// disguisedWords are spellings that the search of users and policies read differently.
var disguisedWords = strings.Fields(`kick back kickback kick-back ki**ck**back k.i.c.k.b.a.c.k kiсkbасk KICKВАСК
	kick%62ack [kick](http://x)back kick_back don't dont don’t won't won sell seII se1l l0se lose 1.5 15 1,500 1500
	q3 q-3 e-mail email mail AT&T at t a™ atm c++ c 内幕 内 幕 AAPL을 aapl 💰 $5 straße strasse вред ВРЕД bped 🅰tm ｑ３
	@jjones @u4711 @kim님 Judy Jones O'Neil oneil Park ` + "kick\u200bback se\u00adll *kick*\u2060back")

func disguisedText(rng *rand.Rand, most int) string {
	separators := []string{" ", " ", " ", " ", ", ", "-", "", "\n", "*", " 💰 "}
	text := disguisedWords[rng.IntN(len(disguisedWords))]
	for range rng.IntN(most) {
		text += separators[rng.IntN(len(separators))] + disguisedWords[rng.IntN(len(disguisedWords))]
	}
	return text
}

// The index finds exactly what the matcher finds, and that is at least what users and policies find.
func TestComplianceSearchEqualsScan(t *testing.T) {
	rng, l := rand.New(rand.NewPCG(9, 9)), projectionstest.NewLog(t)
	var texts []string
	var posts []event.Draft
	for id := range uint64(1500) {
		texts = append(texts, disguisedText(rng, 4))
		posts = append(posts, say("r", "sip:a@x", id+1, texts[id]))
	}
	l.Add(posts...)
	s := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Head().Offset)
	var names compliancequery.Names
	names.Add("sip:jjones@x", "Judy Jones")
	names.Add("sip:u4711@x", "Seán O'Neil")
	names.Add("sip:kim@x", "Minsu Park")

	var lines []string
	for _, word := range disguisedWords {
		phrase := `"` + strings.ReplaceAll(disguisedText(rng, 2), "\n", " ") + `"`
		lines = append(lines, word, word+"*", phrase, `"`+word+`" NEAR/1 `+phrase, `"`+word+`" AND NOT `+phrase)
	}
	prepared := make([]lexicon.Text, len(texts))
	for i := range texts {
		prepared[i].Set(texts[i])
	}
	for _, word := range slices.Clone(lines[:20]) { // a long list narrows down in another way
		list := compliancequery.List{Terms: []string{word}}
		for i := range 40 {
			list.Terms = append(list.Terms, fmt.Sprintf("absent%d", i))
		}
		lines = append(lines, list.Query().Text)
	}
	onlyAsPolicy := 0
	for _, line := range lines {
		compiled, err := compliancequery.Compile(event.Query{Text: line, Match: event.MatchBoolean}, &names)
		if err != nil { // a side of NEAR has a * or an invisible character
			continue
		}
		q := MessageQuery{Text: line}
		q.SetCompliance(compiled)
		hits, _, err := s.AuditWithin(t.Context(), q, math.MaxInt, nil)
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		policy, noPolicy := lexicon.Compile([]string{line}, lexicon.Options{Operators: true})
		users, noSearch := words.Parse(line, words.Inside)
		for i, text := range texts {
			found := compiled.FindsMessage(asread.Message{Text: text})
			if slices.ContainsFunc(hits, func(h Hit) bool { return h.MessageID == uint64(i+1) }) != found {
				t.Fatalf("%+q in %+q: the matcher says %v, and the index does not", line, text, found)
			}
			byUsers := noSearch == nil && users.Finds([]byte(words.FoldText(text)))
			byPolicy := false
			if noPolicy == nil {
				matches, _ := policy.Scan(&prepared[i])
				byPolicy = len(matches) > 0
			}
			if (byUsers || byPolicy) && !found {
				t.Errorf("%+q misses %+q; users: %v, policy: %v", line, text, byUsers, byPolicy)
				break
			}
			if byPolicy && !byUsers {
				onlyAsPolicy++
			}
		}
	}
	if onlyAsPolicy == 0 {
		t.Error("no text is disguised")
	}
}
