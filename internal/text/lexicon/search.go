package lexicon

import (
	"cmp"
	"slices"
	"strings"
)

// Find returns the matches in a text that no exception cancels, in the order of their starts.
func (l *Lexicon) Find(text string) []Match {
	var t Text
	t.Set(text)
	matches, _ := l.Scan(&t)
	return matches
}

// Scan is Find for a prepared text. It also returns the matches that exceptions have cancelled.
func (l *Lexicon) Scan(t *Text) (matches, cancelled []Match) {
	search := Search{Lexicon: l}
	search.Add(t)
	return search.Finish()
}

// FindWithReadings is Scan for texts that belong together, as in a Search. The texts from firstReading on are for
// Search.AddReading. It overwrites scratch.
func FindWithReadings(l *Lexicon, texts []string, firstReading int, scratch *Text) (matches, cancelled []Match) {
	search := Search{Lexicon: l}
	for i, text := range texts {
		scratch.Set(text)
		if i < firstReading {
			search.Add(scratch)
		} else {
			search.AddReading(scratch)
		}
	}
	return search.Finish()
}

// Search finds the terms of a lexicon in texts that belong together, such as the title, body and file names of a
// message. AND, OR and NOT look at all of them. Everything else must be within one text.
type Search struct {
	Lexicon *Lexicon

	texts              int
	matches, cancelled []Match
	operands           occurrences
}

// Add searches the next text. The caller may change it afterwards.
func (s *Search) Add(t *Text) {
	found := inOrder(s.Lexicon.findPatterns(s.Lexicon.findPhrases(nil, t), t))
	var exceptions []Match
	for _, m := range found {
		if m.role == exception {
			exceptions = append(exceptions, m)
		}
	}
	var wordStarts []int
	if slices.ContainsFunc(found, func(m Match) bool { return m.role == operand }) {
		wordStarts = t.readings[0].wordStarts()
	}
	for _, m := range found {
		m.Text = s.texts
		for len(exceptions) > 0 && exceptions[0].End <= m.Start {
			exceptions = exceptions[1:]
		}
		excepted := len(exceptions) > 0 && exceptions[0].Start < m.End && !m.unfinished
		switch {
		case m.role == exception:
		case m.role == operand:
			s.operands.add(m, wordStarts, excepted)
		case excepted:
			s.cancelled = append(s.cancelled, m)
		default:
			s.matches = append(s.matches, m)
		}
	}
	s.texts++
}

// AddReading searches another form of a text, such as one with the names of mentioned people. It only adds matches: a
// line that the texts before it satisfy still matches if this one has a word after NOT.
func (s *Search) AddReading(t *Text) {
	s.matches, s.cancelled = s.Finish()
	s.Add(t)
}

// Finish returns the matches, and those that exceptions have cancelled, by text and start. A line with operators has
// a match for each word or phrase that makes it true.
func (s *Search) Finish() (matches, cancelled []Match) {
	withoutExceptions := occurrences{all: s.operands.all, kept: s.operands.all}
	tried := map[*query]bool{}
	for term := range s.operands.all {
		for _, q := range s.Lexicon.queries[term] {
			if tried[q] || !withoutExceptions.satisfy(&q.root, false) {
				continue
			}
			tried[q] = true
			if s.operands.satisfy(&q.root, false) {
				s.matches = s.operands.appendMatches(s.matches, q.line, &q.root, false)
			} else {
				s.cancelled = withoutExceptions.appendMatches(s.cancelled, q.line, &q.root, false)
			}
		}
	}
	return inOrder(s.matches), inOrder(s.cancelled)
}

// inOrder sorts matches, and removes repeated ones.
func inOrder(matches []Match) []Match {
	slices.SortFunc(matches, func(a, b Match) int {
		return cmp.Or(a.Text-b.Text, a.Start-b.Start, a.End-b.End, strings.Compare(a.Term, b.Term),
			cmp.Compare(a.role, b.role))
	})
	return slices.Compact(matches)
}
