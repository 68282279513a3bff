package lexicon

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// needs says what every match of a pattern contains. Most texts lack it, and so the pattern need not run.
type needs struct {
	length   int        // characters, at least
	digits   int        // at least
	literals [][]string // one of each list, without case
}

func needsOf(tree *syntax.Regexp) (n needs) {
	switch tree.Op {
	case syntax.OpLiteral:
		text := withoutCase(string(tree.Rune))
		n.length, n.digits = len(tree.Rune), countDigits(text)
		if len(text) > 1 || text != " " && !isLatin(rune(text[0])) { // nearly every text has the others
			n.literals = [][]string{{text}}
		}
	case syntax.OpCharClass:
		n.length = 1
		if !slices.ContainsFunc(tree.Rune, func(r rune) bool { return !isDigit(r) }) {
			n.digits = 1
		}
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		n.length = 1
	case syntax.OpConcat, syntax.OpCapture, syntax.OpPlus:
		for _, sub := range tree.Sub {
			part := needsOf(sub)
			n = needs{n.length + part.length, n.digits + part.digits, append(n.literals, part.literals...)}
		}
	case syntax.OpRepeat:
		if tree.Min > 0 {
			once := needsOf(tree.Sub[0])
			n = needs{once.length * tree.Min, once.digits * tree.Min, once.literals}
		}
	case syntax.OpAlternate:
		n = needsOf(tree.Sub[0])
		for _, sub := range tree.Sub[1:] {
			n = either(n, needsOf(sub))
		}
	}
	return n
}

func either(a, b needs) needs {
	n := needs{length: min(a.length, b.length), digits: min(a.digits, b.digits)}
	if len(a.literals) > 0 && len(b.literals) > 0 {
		byLength := func(x, y []string) int { return len(x[0]) - len(y[0]) }
		rarestOfA, rarestOfB := slices.MaxFunc(a.literals, byLength), slices.MaxFunc(b.literals, byLength)
		n.literals = [][]string{slices.Concat(rarestOfA, rarestOfB)}
	}
	return n
}

// numberLiterals returns the different literals that some patterns need, and gives the patterns their indexes.
func numberLiterals(patterns []*pattern) (keys []string) {
	ids := map[string]int{}
	for _, p := range patterns {
		p.literalIDs = make([][]int, len(p.literals))
		for i, choice := range p.literals {
			for _, literal := range choice {
				if _, known := ids[literal]; !known {
					ids[literal] = len(keys)
					keys = append(keys, literal)
				}
				p.literalIDs[i] = append(p.literalIDs[i], ids[literal])
			}
		}
	}
	return keys
}

// alphabet has the characters that a match can contain. The last element stands for all outside ASCII.
type alphabet [utf8.RuneSelf + 1]bool

func (a *alphabet) add(tree *syntax.Regexp) {
	switch tree.Op {
	case syntax.OpLiteral:
		for _, r := range tree.Rune {
			a.addRange(r, r)
			for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
				a.addRange(other, other)
			}
		}
	case syntax.OpCharClass:
		for pair := range slices.Chunk(tree.Rune, 2) {
			a.addRange(pair[0], pair[1])
		}
	case syntax.OpAnyCharNotNL:
		a.addRange(0, '\n'-1)
		a.addRange('\n'+1, unicode.MaxRune)
	case syntax.OpAnyChar:
		a.addRange(0, unicode.MaxRune)
	}
	for _, sub := range tree.Sub {
		a.add(sub)
	}
}

func (a *alphabet) addRange(first, last rune) {
	for r := min(first, utf8.RuneSelf); r <= min(last, utf8.RuneSelf); r++ {
		a[r] = true
	}
}

func withoutCase(text string) string {
	if !isASCII(text) {
		text = strings.ToUpper(text) // ς and σ have one capital
	}
	return strings.ToLower(text)
}

func countDigits(text string) (n int) {
	for i := range len(text) {
		if isDigit(rune(text[i])) {
			n++
		}
	}
	return n
}
