package whole

// This file has the oracles for lists of terms, and for copies of what the screen shows.

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

const (
	termListOracle   = "lists of terms"
	screenCopyOracle = "copies of the screen"
)

// mayMeetPrevious reports whether a node of the previous release can get a request.
func (w *world) mayMeetPrevious() bool { return w.ifPrevious("yes") != "" }

// compareListWithItsTerms checks that a long pasted list finds what its terms find one by one, in both searches and in
// an export.
func compareListWithItsTerms(w *world, complain complaint) {
	stored := w.storedMessages()
	isStored := func(m *message) bool { return stored[m.versions[0]] }
	first, second := w.someMessage(isStored), w.someMessage(isStored)
	if first == nil || w.mayMeetPrevious() {
		w.result.counts["skipped: lists of terms without a message, or with the previous release"]++
		return
	}
	found := func(route, filter string) map[*word]bool {
		return w.wordsIn(w.officer().Must("GET %s&filter=%s", route, url.QueryEscape(filter)).Text, messageText)
	}
	terms := []string{termFor(first.versions[0]), termFor(second.versions[0]) + " NOT absent"}
	const page = "/messages/page?result_size=500"
	want := found(page, terms[0])
	maps.Copy(want, found(page, terms[1]))
	for i := range 40 {
		terms = append(terms, fmt.Sprintf("“absent %d”,", i))
	}
	list := "• " + strings.Join(terms, "\r\n• ")
	for _, route := range []string{page, "/messages?result_size=500"} {
		if got := found(route, list); !maps.Equal(got, want) {
			complain("a list finds other messages than its terms", "%s with %q: %v, not %v", route, terms[:2],
				slices.Collect(maps.Keys(got)), slices.Collect(maps.Keys(want)))
		}
	}
	const count = "GET /case/count?filter=%s"
	hitsOf := func(filter string) int {
		return pooltest.Decode[struct{ Hits int }](w.t, w.officer().Must(count, url.QueryEscape(filter))).Hits
	}
	if got, want := hitsOf(list), hitsOf(terms[0]+" OR "+terms[1]); got != want {
		complain("a list finds other messages than its terms", "an export of %q has %d hits, not %d",
			terms[:2], got, want)
	}
}

// A screenCopy is a message with a labelled link, and a later one that repeats it as the web client shows it.
type screenCopy struct{ original, later *message }

func copyMessageWithLink(w *world) {
	r := w.someRoom()
	author := w.somebodyIn(r)
	post := func(link string) *message {
		text := w.newWord(messageText, r)
		n := w.step.number // so that the sentences of other steps are no quotations
		sentence := fmt.Sprintf("%s %s counsel%d doubts %s in case%d entirely", commonWord, text, n, link, n)
		reply := w.web(author)(`POST /rooms/%s/posts {"key":%q,"text":%q}`, r.id, text, sentence)
		if !reply.OK() {
			return nil
		}
		return w.addMessage(text, r, author, pooltest.Decode[committed](w.t, reply).ID)
	}
	original := post("[the **draft** terms](https://dms.example.com/d/7)")
	later := post(pick(w.dice, "the draft terms", "the draft terms (dms.example.com)"))
	if original != nil && later != nil {
		w.screenCopies = append(w.screenCopies, screenCopy{original, later})
	}
}

// searchExportForCopy checks that an export withholds the copy of a withheld message.
func searchExportForCopy(w *world, complain complaint) {
	stored := w.storedMessages()
	copies := slices.DeleteFunc(slices.Clone(w.screenCopies), func(c screenCopy) bool {
		return !stored[c.original.versions[0]] || !stored[c.later.versions[0]]
	})
	if len(copies) == 0 || w.mayMeetPrevious() {
		w.result.counts["skipped: copies of the screen without one, or with the previous release"]++
		return
	}
	last := copies[len(copies)-1]
	query := url.Values{"format": {"jsonl"}, "withhold_message": {withholding(last.original)}}
	zipped := w.officer().Must("GET /case/zip?%s", query.Encode()).Text
	if w.wordsIn(pooltest.Decoded(w.t, zipped))[last.later.versions[0]] {
		complain("an export produces a copy of a withheld message", "%s copies %s", last.later, last.original)
	}
}
