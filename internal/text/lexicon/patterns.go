package lexicon

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxRepeats bounds the searches of one pattern in one stretch of text, because each may read the whole stretch.
const maxRepeats = 32

// pattern is a term that is a regular expression.
type pattern struct {
	term   string
	regexp *regexp.Regexp
	steps  int // of its program

	needs
	alphabet   alphabet
	literalIDs [][]int // needs.literals, as keys of Lexicon.literalFinder
}

// parsePattern compiles a term. body is the term without the sign of an exception.
func parsePattern(term, body string, scratch *Text) (*pattern, error) {
	source, closed := strings.CutSuffix(strings.TrimSuffix(body[1:], "i"), "/")
	if !closed {
		return nil, errors.New("a line that begins with / is a pattern, and must end with /")
	}
	tree, err := syntax.Parse(source, syntax.Perl|syntax.FoldCase)
	if fault, ok := errors.AsType[*syntax.Error](err); ok {
		return nil, fmt.Errorf("the pattern is not valid RE2: %s: `%s`", fault.Code, fault.Expr)
	}
	if err != nil {
		return nil, err
	}
	if !IsException(term) {
		addNormalForms(tree, scratch)
	}
	program, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil, err
	}
	p := &pattern{term: term, steps: len(program.Inst), needs: needsOf(tree)}
	if p.steps > MaxPatternSteps {
		return nil, fmt.Errorf("the pattern is too large: it has %d steps, and the maximum is %d; "+
			"repeat less, or divide it", p.steps, MaxPatternSteps)
	}
	if p.length == 0 {
		return nil, errors.New("the pattern matches the empty text; it must require at least one character")
	}
	p.alphabet.add(tree)
	p.regexp, err = regexp.Compile(tree.String())
	return p, err
}

// addNormalForms lets each literal of a pattern also match its normal forms, so that /prämie/ finds "pramie".
func addNormalForms(tree *syntax.Regexp, scratch *Text) {
	for _, sub := range tree.Sub {
		addNormalForms(sub, scratch)
	}
	if tree.Op != syntax.OpLiteral || isASCII(string(tree.Rune)) {
		return
	}
	spellings := []*syntax.Regexp{{Op: syntax.OpLiteral, Flags: tree.Flags, Rune: slices.Clone(tree.Rune)}}
	last := withoutCase(string(tree.Rune))
	for _, d := range []depth{asWritten, asLatin} {
		form := scratch.read(last, d).visibleText(keepMarkup, nil)
		if form != "" && form != last {
			spellings = append(spellings, &syntax.Regexp{Op: syntax.OpLiteral, Flags: tree.Flags, Rune: []rune(form)})
			last = form
		}
	}
	*tree = syntax.Regexp{Op: syntax.OpAlternate, Sub: spellings}
}

// subject is a text that patterns run on: the original, or a reading.
type subject struct {
	text     string
	caseless []byte
	digits   int
	sources  []int32 // for each byte of text, its index in reading.characters
	reading  *reading
}

// markupMode says what becomes of characters such as _ and *. They can disguise a word, or be a part of a pattern.
type markupMode int

const (
	dropMarkup markupMode = iota
	keepMarkup
)

// visibleText returns the reading without invisible characters and repeated blanks. It fills sources, unless nil.
func (r *reading) visibleText(mode markupMode, sources *[]int32) string {
	var out strings.Builder
	out.Grow(len(r.characters))
	var last rune
	for i, c := range r.characters {
		hidden := c.class == seam && (mode == dropMarkup || !isMarkup(c.r))
		if hidden || c.r == ' ' && last == ' ' {
			continue
		}
		out.WriteRune(c.r)
		last = c.r
		for sources != nil && len(*sources) < out.Len() {
			*sources = append(*sources, int32(i))
		}
	}
	return out.String()
}

func (t *Text) patternSubjects() []subject {
	if len(t.subjects) > 0 {
		return t.subjects
	}
	t.addSubject(subject{text: t.original})
	for _, r := range t.readings {
		t.addVisibleText(r, dropMarkup)
		if slices.ContainsFunc(r.characters, func(c character) bool { return c.class == seam && isMarkup(c.r) }) {
			t.addVisibleText(r, keepMarkup)
		}
	}
	return t.subjects
}

// addVisibleText makes a subject of a reading, unless there is one with that text.
func (t *Text) addVisibleText(r *reading, mode markupMode) {
	text := r.visibleText(mode, nil)
	if slices.ContainsFunc(t.subjects, func(s subject) bool { return strings.EqualFold(s.text, text) }) {
		return
	}
	s := subject{reading: r}
	s.text = r.visibleText(mode, &s.sources)
	t.addSubject(s)
}

func (t *Text) addSubject(s subject) {
	s.caseless, s.digits = []byte(withoutCase(s.text)), countDigits(s.text)
	t.subjects = append(t.subjects, s)
}

// originalRange returns the bytes of the original text that some bytes of the subject stand for.
func (s *subject) originalRange(start, end int) (int, int) {
	if s.reading == nil {
		return start, end
	}
	return int(s.reading.characters[s.sources[start]].start), int(s.reading.characters[s.sources[end-1]].end)
}

// findPatterns appends the matches of all patterns. Exceptions count only in the original text.
func (l *Lexicon) findPatterns(found []Match, t *Text) []Match {
	if len(l.patterns) == 0 {
		return found
	}
	present := make([]bool, l.literals)
	for i, s := range t.patternSubjects() {
		clear(present)
		l.literalFinder.Each(s.caseless, func(literal, _ int) { present[literal] = true })
		for _, p := range l.patterns {
			if s.digits >= p.digits && p.hasLiterals(present) && (i == 0 || !IsException(p.term)) {
				found = p.find(found, &s)
			}
		}
	}
	return found
}

func (p *pattern) hasLiterals(present []bool) bool {
	for _, choice := range p.literalIDs {
		if !slices.ContainsFunc(choice, func(id int) bool { return present[id] }) {
			return false
		}
	}
	return true
}

// find appends the matches in a subject. It searches only the stretches that consist of the pattern's alphabet.
func (p *pattern) find(found []Match, s *subject) []Match {
	for start, end := 0, 0; start < len(s.text); start = end + 1 {
		end = start
		for end < len(s.text) && p.alphabet[min(s.text[end], utf8.RuneSelf)] {
			end++
		}
		if end-start < p.length || countDigits(s.text[start:end]) < p.digits {
			continue
		}
		from, to := max(start-1, 0), min(end+1, len(s.text)) // \b, ^ and $ look at the neighbours
		for i, at := range p.regexp.FindAllStringIndex(s.text[from:to], maxRepeats) {
			m := Match{Term: p.term, unfinished: i+1 == maxRepeats}
			if IsException(p.term) {
				m.role = exception
			}
			m.Start, m.End = s.originalRange(from+at[0], from+at[1])
			found = append(found, m)
		}
	}
	return found
}
