package lexicon

import (
	"errors"
	"slices"
	"strings"
)

// phrase is one normal form of a term that is no pattern.
type phrase struct {
	term      string
	role      role
	symbols   []symbol
	prefix    bool // its last word may go on
	exactCase bool

	track        int // where its key is sought: wordTrack, or signTrack if it has only signs
	key          string
	leadingSigns int // the symbols before its key
}

// role says what an occurrence of a phrase means.
type role uint8

const (
	wholeLine role = iota
	exception
	operand // of lines with operators
)

// spelled returns the phrase with the symbols of a reading.
func (p *phrase) spelled(r *reading) phrase {
	form := *p
	form.symbols, form.track = make([]symbol, len(r.units)), signTrack
	for i, u := range r.units {
		form.symbols[i] = u.symbol
		form.symbols[i].capital = u.capital && p.exactCase
	}
	if words := r.tracks[wordTrack].units; len(words) > 0 {
		form.track, form.leadingSigns = wordTrack, int(words[0])
	}
	form.key = string(r.tracks[form.track].key)
	return form
}

// parsePhrase returns the forms of base, which has no symbols yet. body is its term without the sign of an exception.
func parsePhrase(base phrase, body string, scratch *Text) ([]phrase, error) {
	body, base.prefix = strings.CutSuffix(body, "*")
	if strings.Contains(body, "*") {
		return nil, errors.New(`a * is allowed only at the end of a phrase; use a pattern such as ` +
			`/guarant\w* returns/, or with operators: guarant* NEAR/0 returns`)
	}
	var out []phrase
	add := func(r *reading) {
		form := base.spelled(r)
		if !slices.ContainsFunc(out, func(p phrase) bool { return slices.Equal(p.symbols, form.symbols) }) {
			out = append(out, form)
		}
	}
	add(scratch.read(body, asWritten))
	switch {
	case isASCII(body) || base.role == exception:
	case base.exactCase:
		add(scratch.read(body, asLatin))
	default: // a capital may look like another Latin letter than its small form
		add(scratch.read(strings.ToLower(body), asLatin))
		add(scratch.read(strings.ToUpper(body), asLatin))
	}
	if slices.ContainsFunc(out, func(p phrase) bool { return len(p.symbols) == 0 }) {
		return nil, errors.New(`the term has no letter, digit or symbol; for punctuation, use a pattern such as /!!!/`)
	}
	return out, nil
}

// matchAround checks a candidate of the trie, whose key begins with the unit at.
func (p *phrase) matchAround(text []unit, at int) (Match, bool) {
	for missing := p.leadingSigns; missing > 0; {
		at--
		if at < 0 || text[at].class != sign {
			return Match{}, false
		}
		if p.equal(p.symbols[missing-1], text[at].symbol) {
			missing--
		}
	}
	return p.matchAt(text[at:])
}

// matchAt checks whether a text begins with the phrase.
func (p *phrase) matchAt(text []unit) (Match, bool) {
	if text[0].before == joined || !p.equal(p.symbols[0], text[0].symbol) {
		return Match{}, false
	}
	isLenient := p.role != exception // an exception counts only as it is written
	skipsSigns := p.track == wordTrack && isLenient
	end := 1
	for _, want := range p.symbols[1:] {
		got := joined
		for ; skipsSigns && end < len(text) && text[end].class == sign && !p.equal(want, text[end].symbol); end++ {
			got = max(got, blank, text[end].before)
		}
		if end == len(text) || !p.equal(want, text[end].symbol) {
			return Match{}, false
		}
		sameWord := isLenient && continuesWord(want) && continuesWord(text[end].symbol)
		if !sameWord && !p.accepts(want.before, max(got, text[end].before)) {
			return Match{}, false
		}
		end++
	}
	for ; end < len(text) && (text[end].before == joined || isLenient && text[end].link == negation); end++ {
		if !p.prefix {
			return Match{}, false
		}
	}
	if isLenient && text[0].link >= contraction && (end == 1 || end == 2 && text[1].before == joined) {
		return Match{}, false // only the t of won't, or the ll of we'll
	}
	return Match{Term: p.term, Start: int(text[0].start), End: int(text[end-1].end), role: p.role}, true
}

// equal compares a symbol of the phrase with one of a text, without their separators.
func (p *phrase) equal(want, got symbol) bool {
	return want.r == got.r && (want.class == sign) == (got.class == sign) &&
		(!p.exactCase || want.capital == got.capital)
}

// continuesWord reports whether a symbol is inside a word if punctuation is left out.
func continuesWord(s symbol) bool { return s.before == joined || s.link != unlinked }

// accepts reports whether a separator of a text can stand for one of the phrase.
func (p *phrase) accepts(want, got class) bool {
	switch got {
	case joined:
		return want <= seam
	case blank:
		return want >= seam
	case stop: // the exception "no guarantee" must not cancel "No. Guarantee!"
		return want == stop || want == blank && p.role != exception
	}
	return true
}

// findPhrases appends the matches of all phrases. Exceptions count only as they are written.
func (l *Lexicon) findPhrases(found []Match, t *Text) []Match {
	for i, r := range t.readings {
		for n, track := range r.tracks {
			for start, at := range track.units {
				if r.units[at].before == joined {
					continue
				}
				l.phrases[n].visit(track.key[start:], func(p *phrase) {
					if m, ok := p.matchAround(r.units, int(at)); ok && (i == 0 || p.role != exception) {
						found = append(found, m)
					}
				})
			}
		}
	}
	return found
}
