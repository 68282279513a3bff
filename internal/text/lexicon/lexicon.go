// Package lexicon finds the terms of a content policy in what people write. A term is one of these lines:
//
//	guarantee        a whole word
//	guarant*         the beginning of a word
//	off the record   a phrase
//	/\d{3}-\d{4}/    an RE2 pattern
//	!no guarantee    an exception, which cancels the matches that it overlaps
//	gift NEAR/5 cash a query, with Options.Operators
//
// Case, accents, width, invisible characters, markup and look-alike letters hide no term, nor do emoji and signs
// between its words. The log records matches, and nothing decides them again, so a later version may find more.
package lexicon

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/words"
	"parley/log/event"
)

// Limits of a lexicon.
const (
	MaxTerms        = 20_000
	MaxBytes        = 512 << 10 // of all terms
	MaxTermBytes    = 500
	MaxPatterns     = 200
	MaxPatternSteps = 300    // instructions of one compiled pattern: about one for each character that it matches
	MaxSteps        = 10_000 // of all patterns

	maxFaults = 100
)

// Options say how the lines of a list are meant. They change neither patterns nor exceptions.
type Options struct {
	Operators bool // a line may have AND, OR, NOT and NEAR/5
	ExactCase bool
}

// OptionsOf returns the options of a content policy.
func OptionsOf(info *event.ContentPolicyInfo) Options {
	return Options{Operators: info.Operators, ExactCase: info.ExactCase}
}

// Lexicon is a compiled list of terms. It is safe for concurrent use.
type Lexicon struct {
	phrases [tracks]trie
	queries map[string][]*query // by each of their triggers

	patterns      []*pattern
	literalFinder words.Finder
	literals      int // keys of literalFinder
}

// Match is a place where a text has a term.
type Match struct {
	Term       string
	Start, End int // bytes of the original text
	Text       int // which of the texts of a Search, from 0

	role       role
	unfinished bool // the search has ended here, so the match also stands for later ones, and no exception cancels it
}

// Fault says why a line is no valid term.
type Fault struct {
	Line int // from 1
	Text string
}

// Faults is the error for a list with invalid lines. It has at most the first hundred.
type Faults []Fault

// Error describes the first fault.
func (f Faults) Error() string { return fmt.Sprintf("line %d: %s", f[0].Line, f[0].Text) }

// IsException reports whether a term is an exception.
func IsException(term string) bool { return strings.HasPrefix(term, "!") }

// Clean returns the terms of some lines: trimmed, and without empty and repeated lines. It also returns the line of
// each term, from 1. It stops at the first term above MaxTerms.
func Clean(lines []string) (terms []string, numbers []int) {
	seen := make(map[string]bool, min(len(lines), MaxTerms))
	for i := 0; i < len(lines) && len(terms) <= MaxTerms; i++ {
		term := strings.TrimSpace(strings.ReplaceAll(lines[i], "\t", " "))
		if term != "" && !seen[term] {
			seen[term] = true
			terms, numbers = append(terms, term), append(numbers, i+1)
		}
	}
	return terms, numbers
}

// Compile returns the lexicon of some lines. The error for invalid lines is Faults.
func Compile(lines []string, options Options) (*Lexicon, error) {
	p := parser{Options: options, uses: operandUses{}}
	err := p.parse(lines)
	if err != nil {
		return nil, err
	}
	literals := numberLiterals(p.patterns)
	l := &Lexicon{queries: p.uses.index(p.queries), patterns: p.patterns, literals: len(literals)}
	for n, phrases := range p.phrases {
		l.phrases[n] = newTrie(phrases)
	}
	if l.literalFinder, err = words.NewFinder(literals); err != nil {
		return nil, err
	}
	return l, nil
}

// parser collects the terms of a list.
type parser struct {
	Options
	phrases             [tracks][]phrase
	queries             []*query
	uses                operandUses
	patterns            []*pattern
	terms, bytes, steps int
	scratch             Text
}

func (p *parser) parse(lines []string) error {
	var faults Faults
	terms, numbers := Clean(lines)
	for i, term := range terms {
		if err := p.add(term); err != nil {
			faults = append(faults, Fault{Line: numbers[i], Text: err.Error()})
		}
		if limit := p.exceededLimit(); limit != "" {
			return append(faults, Fault{Line: numbers[i], Text: "the list is too long: the maximum is " + limit})
		}
		if len(faults) == maxFaults {
			break
		}
	}
	if len(faults) > 0 {
		return faults
	}
	return nil
}

func (p *parser) add(term string) error {
	p.terms++
	p.bytes += len(term)
	body := strings.TrimSpace(strings.TrimPrefix(term, "!"))
	switch {
	case len(term) > MaxTermBytes:
		return fmt.Errorf("the term has %d bytes; the maximum is %d", len(term), MaxTermBytes)
	case strings.ContainsRune(term, utf8.RuneError):
		return errors.New("the term has a damaged character; save the list as UTF-8")
	case strings.ContainsFunc(term, unicode.IsControl):
		return errors.New("the term has a line break or another control character")
	case strings.HasPrefix(body, "/"):
		compiled, err := parsePattern(term, body, &p.scratch)
		if err != nil {
			return err
		}
		p.patterns = append(p.patterns, compiled)
		p.steps += compiled.steps
		return nil
	case IsException(term):
		return p.addPhrase(term, body, exception)
	case p.Operators:
		return p.addQuery(term)
	}
	return p.addPhrase(term, body, wholeLine)
}

func (p *parser) addPhrase(term, body string, as role) error {
	forms, err := parsePhrase(phrase{term: term, role: as, exactCase: p.ExactCase && as != exception}, body, &p.scratch)
	for _, form := range forms {
		p.phrases[form.track] = append(p.phrases[form.track], form)
	}
	return err
}

func (p *parser) addQuery(line string) error {
	root, err := words.ParseLine(line)
	switch {
	case err != nil:
		return err
	case words.LooksLikePattern(line):
		return errors.New("this looks like a pattern; write it between slashes on a line of its own, " +
			"or put it in quotes to find it as text")
	case root.Op == words.Leaf:
		return p.addPhrase(line, root.Term, wholeLine)
	}
	p.queries = append(p.queries, &query{line: line, root: root})
	for _, term := range operandsOf(&root) {
		if p.uses[term] == 0 {
			if err := p.addPhrase(term, term, operand); err != nil {
				return err
			}
		}
		p.uses[term]++
	}
	return nil
}

func (p *parser) exceededLimit() string {
	switch {
	case p.terms > MaxTerms:
		return fmt.Sprintf("%d terms", MaxTerms)
	case p.bytes > MaxBytes:
		return fmt.Sprintf("%d bytes", MaxBytes)
	case len(p.patterns) > MaxPatterns:
		return fmt.Sprintf("%d patterns", MaxPatterns)
	case p.steps > MaxSteps:
		return fmt.Sprintf("%d steps in all patterns", MaxSteps)
	}
	return ""
}
