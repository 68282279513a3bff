package compliancequery

import (
	"slices"
	"strings"

	"parley/internal/text/asread"
	"parley/internal/text/words"
)

// Usage notes which words, phrases and patterns of a list its hits have, apart from those after NOT.
type Usage struct {
	typed  []string
	isUsed []bool
	unused int
	query  *Query // with an alternative for each of typed
}

// NewUsage begins with all terms unused. names may be nil.
func NewUsage(list List, names *Names) (*Usage, error) {
	u := &Usage{}
	var alternatives []words.Query
	var patterns []string
	known := map[string]bool{}
	add := func(typed string, parsed words.Query) {
		if !known[typed] {
			known[typed] = true
			u.typed, alternatives = append(u.typed, typed), append(alternatives, parsed)
		}
	}
	for _, term := range list.Terms {
		switch {
		case IsPattern(term):
			patterns = append(patterns, term)
			add(term, words.AllOf(term, words.Inside))
		case words.FirstOperator(term) == "":
			add(term, words.AllOf(term, words.Inside))
		default:
			for _, wanted := range words.WantedTerms(term) {
				if strings.Contains(wanted, " ") {
					add(wanted, words.Exactly(wanted))
				} else {
					add(wanted, words.AllOf(wanted, words.Inside))
				}
			}
		}
	}
	for i := range alternatives {
		if alternatives[i].Size() == 0 { // a pattern without a word
			alternatives[i] = words.Query{Op: words.Or}
		}
	}
	u.isUsed, u.unused = make([]bool, len(u.typed)), len(u.typed)
	var err error
	u.query, err = compile(list.Query().Text, words.Query{Op: words.Or, Operands: alternatives}, patterns, names)
	return u, err
}

// AddMessage takes a message that is a hit.
func (u *Usage) AddMessage(m asread.Message) {
	if u.unused > 0 {
		u.add(foldTexts(m.Texts(asread.Written), m.Texts(asread.Shown)...))
	}
}

// AddText takes the text of a file that is a hit. It reads the text only if a term is still unused.
func (u *Usage) AddText(read func() string) {
	if u.unused > 0 {
		u.add(foldTexts([]string{read()}))
	}
}

func (u *Usage) add(folded []byte, text string) {
	use := func(i int) {
		if !u.isUsed[i] {
			u.isUsed[i], u.unused = true, u.unused-1
		}
	}
	subjects := u.query.subjectsOf(folded, text)
	for i := range u.query.alternativesFor(subjects) {
		if !u.isUsed[i] && u.query.root.operands[i].holds(subjects, false) {
			use(i)
		}
	}
	for i := 0; i < len(subjects) && u.query.pattern != nil; i++ {
		matches, _ := u.query.pattern.Scan(subjects[i].forPolicies())
		for _, match := range matches {
			use(slices.Index(u.typed, match.Term))
		}
	}
}

// Unused returns the terms that no hit has had, as they were typed.
func (u *Usage) Unused() (typed []string) {
	for i, isUsed := range u.isUsed {
		if !isUsed {
			typed = append(typed, u.typed[i])
		}
	}
	return typed
}
