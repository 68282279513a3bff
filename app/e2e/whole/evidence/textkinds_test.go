package evidence

import (
	"crypto/sha256"
	"encoding/base32"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
	"parley/internal/text/textkinds"
	"parley/log/event"
)

func TestEveryKindOfTextHasAPlanter(t *testing.T) {
	for _, kind := range textkinds.All() {
		if planters[kind] == nil {
			t.Errorf("add %s to planters", kind.Name)
		}
	}
}

// Search, export, legal hold and erasure treat each kind of text as package textkinds declares.
func TestEveryKindOfText(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := newTextRoom(t, 3)
	r.plantAll()
	r.checkSearches()
	r.checkExports()
	r.checkDisksAreReadable()

	r.officer.Must(`PUT /holds/Matter {"user_uri":["alice"]}`)
	r.eraseAlice()
	stored := r.storedWords()
	for _, kind := range textkinds.All() {
		if kind.Held && stored.isErased(kind) {
			t.Errorf("the legal hold has not kept %s", kind.Name)
		}
	}
	r.officer.Must("DELETE /holds/Matter")
	r.checkErasure(r.eraseAlice())
}

func (r *textRoom) plantAll() {
	for _, kind := range textkinds.All() {
		plant := planters[kind]
		if plant == nil { // TestEveryKindOfTextHasAPlanter says so
			continue
		}
		plant(r, wordOf(kind))
		r.closeItems("seen") // an open item delays erasures
		if r.storedWords().isErased(kind) {
			r.t.Fatalf("no planter has stored a word in %s", kind.Name)
		}
	}
}

// wordOf returns the word for a kind of text. It repeats nothing, so compression leaves it whole.
func wordOf(kind *textkinds.Kind) string {
	if kind == textkinds.Reactions {
		return "🤌🏽"
	}
	sum := sha256.Sum256([]byte(kind.Name))
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:]))[:10]
}

// storedWords has, for the word of each kind, the kinds of text in the audit log that contain it. Some kinds are copies
// of others.
type storedWords map[*textkinds.Kind][]*textkinds.Kind

func (r *textRoom) storedWords() storedWords {
	events, stored := r.pool.StoredEvents(r.pool.Nodes[0]), storedWords{}
	for i := range len(events) {
		if match, _ := event.MatchOf(&events[i]); match != nil && events[i].Kind() == event.KindPosted {
			events = append(events, event.Envelope{Event: match})
		}
	}
	for _, kind := range textkinds.All() {
		word := wordOf(kind)
		for i := range events {
			for text := range textkinds.Of(&events[i]) {
				if strings.Contains(text.Value, word) {
					stored[kind] = append(stored[kind], text.Kind)
				}
			}
		}
	}
	return stored
}

// isErased reports whether no text of a kind has the kind's word.
func (s storedWords) isErased(kind *textkinds.Kind) bool { return !slices.Contains(s[kind], kind) }

// expectWords checks that an output has just the words that are in some kinds of text.
func (r *textRoom) expectWords(name, output string, declared func(*textkinds.Kind) bool) {
	stored := r.storedWords()
	for _, kind := range textkinds.All() {
		want := slices.ContainsFunc(stored[kind], declared)
		if got := strings.Contains(output, wordOf(kind)); got != want {
			r.t.Errorf("%s has %s: %t, but declared is %t", name, kind.Name, got, want)
		}
	}
}
