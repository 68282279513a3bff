package topicfeeds

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"parley/log/event"
	"parley/search"
)

func prepared(text string) *search.Prepared {
	return search.Prepare(&event.Envelope{Event: &event.Posted{Text: text}})
}

func TestAMessageConcernsFewOfManySubscribers(t *testing.T) {
	var all Subscribers[int]
	for i := range 19_000 {
		matcher, err := search.NewMatcher(search.MessageQuery{Text: fmt.Sprintf("x%05d", i)})
		if err != nil {
			t.Fatal(err)
		}
		all.Set(i, []*Feed{{Matcher: matcher}})
	}
	all.Set(8, nil)
	got := all.Candidates(prepared("sell X00007 and X00008"))
	if _, found := got[7]; !found || len(got) != 1 {
		t.Errorf("the candidates are %v", got)
	}
}

func TestEveryMatchIsACandidate(t *testing.T) {
	random := rand.New(rand.NewPCG(81, 0))
	parts := []string{"a", "bond", "É", "ß", "2.6", "€", "障害", "한국", "+", "-", "\u200b", " ", " ", `"`, " OR ", " NOT "}
	text := func(length int) (out string) {
		for range length {
			out += parts[random.IntN(len(parts))]
		}
		return out
	}
	matches := 0
	for range 10_000 {
		typed, message := text(1+random.IntN(4)), text(20)
		query := search.MessageQuery{Text: typed, Match: search.Boolean, Parts: search.Beginnings}
		matcher, err := search.NewMatcher(query)
		if err != nil || !matcher.Matches(prepared(message)) {
			continue
		}
		matches++
		var all Subscribers[int]
		all.Set(1, []*Feed{{Matcher: matcher}})
		if len(all.Candidates(prepared(message))) == 0 {
			t.Fatalf("%q misses %q", typed, message)
		}
	}
	if matches < 500 {
		t.Errorf("only %d messages have matched", matches)
	}
}

func TestUnseenNeedsASearchOnlyAfterManyDeletions(t *testing.T) {
	for _, c := range []struct {
		seen, goneAfter event.Offset
		count           int
		needsSearch     bool
	}{{0, 490, 100, false}, {0, 450, 70, true}, {440, 450, 10, false}} {
		var unseen Unseen
		for offset := range event.Offset(500) {
			unseen.Add(Match{Hit: search.Hit{Offset: offset + 1}})
		}
		needsSearch := unseen.Prune(c.seen, func(hit search.Hit) bool { return hit.Offset > c.goneAfter })
		if needsSearch != c.needsSearch || unseen.Count() != c.count {
			t.Errorf("%+v: %d, %t", c, unseen.Count(), needsSearch)
		}
	}
}
