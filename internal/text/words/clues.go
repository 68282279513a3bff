package words

import (
	"bytes"
	"iter"
	"strings"
)

// A clue is a few bytes of a text. Clues find, among many queries, the few that a new text can match.
const clueBytes = 6

// CluesIn yields the clues of a text from FoldText, some of them twice.
func CluesIn(folded string) iter.Seq[string] {
	text := strings.ReplaceAll(folded, seam, "")
	return func(yield func(string) bool) {
		for start := range len(text) {
			for end := start + 1; end <= min(start+clueBytes, len(text)) && text[end-1] != ' '; end++ {
				if !yield(text[start:end]) {
					return
				}
			}
		}
	}
}

// Clues returns clues of which every matching text has at least one, or nil if the query has no such clues.
func (q *Query) Clues() (clues []string) {
	switch q.Op {
	case Leaf:
		return q.Pattern.clues()
	case And:
		for i := range q.Operands {
			if other := q.Operands[i].Clues(); clues == nil || other != nil && len(other[0]) > len(clues[0]) {
				clues = other
			}
		}
	case Or:
		for i := range q.Operands {
			more := q.Operands[i].Clues()
			if more == nil {
				return nil
			}
			clues = append(clues, more...)
		}
	case Not, Near:
	}
	return clues
}

func (p *Pattern) clues() []string {
	var longest string
	for _, literal := range p.Literals() {
		if len(literal) > len(longest) {
			longest = literal
		}
	}
	if longest == "" {
		return nil
	}
	return []string{longest[:min(len(longest), clueBytes)]}
}

// Literals returns texts that are all in a text from WithoutSeams if that has the pattern.
func (p *Pattern) Literals() (literals []string) {
	for _, piece := range p.pieces {
		text := piece.text
		if len(piece.seams) > 0 {
			text = text[:piece.seams[0]]
		}
		literals = append(literals, string(text))
	}
	return literals
}

// WithoutSeams returns a text from FoldText with nothing in the place of its invisible characters.
func WithoutSeams(folded []byte) []byte {
	if !bytes.Contains(folded, []byte(seam)) {
		return folded
	}
	return bytes.ReplaceAll(folded, []byte(seam), nil)
}
