package traces

import (
	"bytes"
	"index/suffixarray"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat/match"
)

// pile has the words of messages, as match.FoldedWords returns them. Each text of a message is a line.
type pile struct {
	text     []byte
	starts   []int // of each message in text
	messages []piled
	index    *suffixarray.Index // of text
	corpus   corpus             // the same messages, as a search reads them
}

// piled is a message of a pile, or the contents of one of its files.
type piled struct {
	id     uint64
	offset event.Offset // of the event with the text
	by     event.Principal
	at     event.Time
	file   event.FileID // empty for the message itself
}

// add adds the texts of a message, and the forms in which the screen shows them, if these differ.
func (p *pile) add(m piled, written []string, shown ...string) {
	p.starts = append(p.starts, len(p.text))
	p.messages = append(p.messages, m)
	p.text = append(p.text, '\n')
	for _, t := range slices.Concat(written, shown) {
		for _, reading := range readings(t) {
			p.text = append(append(p.text, strings.Join(match.FoldedWords(reading), " ")...), '\n')
		}
	}
	p.corpus.add(written, shown...)
}

// readings returns a text, and if it has invisible characters, also the text with nothing and with spaces for them.
func readings(text string) []string {
	if !words.HasInvisible(text) {
		return []string{text}
	}
	return []string{text, words.ReplaceInvisible(text, ""), words.ReplaceInvisible(text, " ")}
}

// textOf returns the lines of the message at a position.
func (p *pile) textOf(i int) []byte {
	if i+1 < len(p.starts) {
		return p.text[p.starts[i]:p.starts[i+1]]
	}
	return p.text[p.starts[i]:]
}

func (p *pile) has(text string) bool { return len(p.index.Lookup([]byte(text), 1)) > 0 }

// Lengths in characters from which the words of a question are taken for a quotation.
const (
	quotedNumber = 6  // of a word with a digit
	quotedPhrase = 20 // of all words, if they are part of a text
	uniqueNumber = 12 // of a word with a digit that nobody types by chance
	uniqueWord   = 24 // of any other such word
)

// echoedBy reports whether a question matches or quotes one of some messages. Common words are in many documents, so
// only a question that was about files can match one. Any question can quote one.
func (p *pile) echoedBy(q *question, among reach) bool {
	searched := func(m *piled) bool { return (m.file == "" || q.inFiles) && among(m) }
	return p.matched(q, searched) || q.hasPhrase(func(words []string) bool { return p.quoted(words, among) })
}

// hasPhrase reports whether all words of a question pass a test together, or one phrase between its operators does.
func (q *question) hasPhrase(passes func(words []string) bool) bool {
	parts := []string{q.text}
	if q.match == event.MatchBoolean {
		terms := words.TypedTerms(q.text)
		parts = append(terms, q.text, strings.Join(terms, " "))
	}
	for _, part := range parts {
		for _, reading := range readings(part) {
			if reading != "" && passes(match.FoldedWords(reading)) {
				return true
			}
		}
	}
	return passes(q.words)
}

func isNumber(word string, minLength int) bool {
	return utf8.RuneCountInString(word) >= minLength && strings.ContainsFunc(word, unicode.IsDigit)
}

// hasUniqueWord reports whether a message has one of some words that is as distinctive as a card number or a key.
func (p *pile) hasUniqueWord(words []string) bool {
	return slices.ContainsFunc(words, func(w string) bool {
		return (isNumber(w, uniqueNumber) || utf8.RuneCountInString(w) >= uniqueWord) && p.has(w)
	})
}

// quoted reports whether words are a long phrase of one of some messages, or contain one of its numbers.
func (p *pile) quoted(words []string, among reach) bool {
	phrase := strings.Join(words, " ")
	if utf8.RuneCountInString(phrase) >= quotedPhrase && p.hasAll([]string{phrase}, among) {
		return true
	}
	return slices.ContainsFunc(words, func(w string) bool {
		return isNumber(w, quotedNumber) && p.hasAll([]string{w}, among)
	})
}

// matched reports whether a question matches one of some messages. The compliance search finds all that other searches
// do, except that the filter of a removal also finds one or two characters inside a word.
func (p *pile) matched(q *question, among reach) bool {
	switch {
	case p.foundBy(q, among):
		return true
	case q.match == event.MatchBoolean, len(q.words) == 0:
		return false
	case q.any:
		return slices.ContainsFunc(q.words, func(w string) bool { return p.hasAll([]string{w}, among) })
	}
	return p.hasAll(q.words, among)
}

// foundBy reports whether the compliance search finds one of some messages by a question.
func (p *pile) foundBy(q *question, among reach) bool {
	query, err := compliancequery.Compile(q.asTyped(), p.corpus.names)
	if err != nil { // a refused request can have an invalid query
		anyTerm := event.Query{Text: strings.Join(words.TypedTerms(q.text), " "), Match: event.MatchOr}
		query, err = compliancequery.CompileAsWords(anyTerm, p.corpus.names)
	}
	return err == nil && query.Size() > 0 && p.corpus.finds(query, func(i int) bool { return among(&p.messages[i]) })
}

// asTyped is query without the blanks that match.FoldedWords puts between the characters of a script without spaces.
// With them, each character would count as a word.
func (q *question) asTyped() event.Query {
	joined := *q
	joined.words = nil
	for _, word := range q.words {
		joined.words = append(joined.words, strings.ReplaceAll(word, " ", ""))
	}
	return joined.query()
}

// hasAll reports whether one of some messages has all words, even inside others.
func (p *pile) hasAll(words []string, among reach) bool {
	if slices.ContainsFunc(words, func(w string) bool { return !p.has(w) }) {
		return false
	}
	longest := slices.MaxFunc(words, func(a, b string) int { return len(a) - len(b) })
	tried := map[int]bool{} // a long text has a common word thousands of times
	return slices.ContainsFunc(p.index.Lookup([]byte(longest), -1), func(at int) bool {
		next, _ := slices.BinarySearch(p.starts, at) // no word begins where a message does
		if tried[next] {
			return false
		}
		tried[next] = true
		text := p.textOf(next - 1)
		return among(&p.messages[next-1]) &&
			!slices.ContainsFunc(words, func(w string) bool { return !bytes.Contains(text, []byte(w)) })
	})
}
