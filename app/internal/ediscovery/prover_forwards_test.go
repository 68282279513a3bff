package ediscovery

import (
	"testing"

	"parley/log/event"
)

func TestChainSearchFollowsEachLinkOnce(t *testing.T) {
	const withTerms, chainEnd, lastForward = 1, 100, 200
	links := map[event.Offset][]event.Offset{2: {chainEnd}} // a circle without the terms
	for o := event.Offset(3); o <= chainEnd; o++ {
		links[o] = []event.Offset{o - 1}
	}
	for o := event.Offset(chainEnd + 1); o <= lastForward; o++ {
		links[o] = []event.Offset{chainEnd, withTerms}
	}
	links[lastForward+1] = []event.Offset{lastForward + 2, lastForward} // a circle that leads to them
	links[lastForward+2] = []event.Offset{lastForward + 1}

	hits := &forwardHits{hasTerms: map[event.Offset]bool{withTerms: true}}
	for o := range links {
		hits.hasTerms[o] = false
	}
	versionAt := func(o event.Offset) event.Posting { return event.Posting{MessageRef: event.MessageRef{Offset: o}} }
	lookups := 0
	search := hits.newSearch(func(forward forwardInScope) (originals []event.Original) {
		lookups++
		for _, o := range links[forward.Offset] {
			originals = append(originals, event.Original{Versions: []event.Posting{versionAt(o)}})
		}
		return originals
	})
	for o := event.Offset(chainEnd + 1); o <= lastForward+2; o++ {
		if !search.finds(forwardInScope{Posting: versionAt(o)}) {
			t.Errorf("forward %d does not lead to the terms", o)
		}
	}
	if search.finds(forwardInScope{Posting: versionAt(chainEnd)}) {
		t.Error("the circle without the terms leads to them")
	}
	if lookups > len(hits.hasTerms) {
		t.Errorf("%d lookups for %d messages", lookups, len(hits.hasTerms))
	}
}
