package rules

import (
	"errors"
	"slices"

	"parley/internal/text/lexicon"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
)

// Screening says how content policies treat the texts of a command. With the zero value, a warning refuses it.
type Screening uint8

// The other values.
const (
	ScreenOverridden Screening = iota + 1 // the author was warned, and sends the text anyway
	ScreenUnattended                      // a program writes, so a warning only flags
	ScreenNothing                         // an import: the texts were written elsewhere
)

// Lexicons keeps the compiled terms of content policies from one decision to the next. No result depends on it. One
// goroutine owns it, and uses it with the states of one log. The zero value is empty.
type Lexicons struct {
	ByRevision map[event.Offset]*lexicon.Lexicon
	Text       lexicon.Text // scratch memory

	// Source replaces lexicon.Compile, unless it is nil. If it cannot answer yet, it refuses with CodeUnavailable,
	// and the caller of Decide must discard the decision.
	Source func(terms []string, options lexicon.Options) (*lexicon.Lexicon, error)
}

// LexiconOf returns the lexicon of terms as a policy stores them. l may be nil.
func LexiconOf(l *Lexicons, terms []string, options lexicon.Options) (*lexicon.Lexicon, error) {
	if l == nil || l.Source == nil {
		return lexicon.Compile(terms, options)
	}
	return l.Source(terms, options)
}

// Compile returns the terms of a definition as a policy stores them, and their lexicon. Its refusal lists the bad
// lines. l may be nil.
func (l *Lexicons) Compile(info *event.ContentPolicyInfo) ([]string, *lexicon.Lexicon, error) {
	terms, lines := lexicon.Clean(info.Terms)
	compiled, err := LexiconOf(l, terms, lexicon.OptionsOf(info))
	if faults, ok := errors.AsType[lexicon.Faults](err); ok {
		refused := refusal.Refuse(refusal.CodeInvalid, "nothing was changed, because of a bad term; line %d: %s",
			lines[faults[0].Line-1], faults[0].Text)
		for _, fault := range faults {
			refused.Rows = append(refused.Rows, refusal.RowFault{Line: uint32(lines[fault.Line-1]), Text: fault.Text})
		}
		return nil, nil, refused
	}
	if !slices.ContainsFunc(terms, func(term string) bool { return !lexicon.IsException(term) }) {
		err = refusal.Refuse(refusal.CodeInvalid, "a content policy needs at least one term that is no exception")
		return nil, nil, err
	}
	return terms, compiled, err
}
