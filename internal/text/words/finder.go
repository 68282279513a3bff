package words

import "github.com/coregx/ahocorasick"

// Finder finds many literal texts in one pass. The zero value finds nothing. It is safe for concurrent use.
type Finder struct{ automaton *ahocorasick.Automaton }

// NewFinder returns the finder for some literals, of which none may be empty.
func NewFinder(literals []string) (Finder, error) {
	if len(literals) == 0 {
		return Finder{}, nil
	}
	automaton, err := ahocorasick.NewBuilder().AddStrings(literals).Build()
	return Finder{automaton}, err
}

// Each visits all occurrences in a text, with the index of the literal and the position at which it begins.
func (f Finder) Each(text []byte, visit func(literal, start int)) {
	if f.automaton == nil || len(text) == 0 {
		return
	}
	for _, match := range f.automaton.FindAllOverlapping(text) {
		visit(match.PatternID, match.Start)
	}
}
