package lexicon

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

// naive makes random lines, each with a function that decides it by comparing words.
type naive struct {
	rng       *rand.Rand
	exactCase bool
}

func (n naive) words(count int) (words []string) {
	for range count {
		words = append(words, pick(n.rng, "now", "NOW", "Now", "won", "won't", "wont", "wonder", "let", "let's", "lets",
			"cash", "주가", "주간", "дар", "ДАР"))
	}
	return words
}

func (n naive) sameWord(term, word string, isLast bool) bool {
	if !n.exactCase {
		term, word = strings.ToLower(term), strings.ToLower(word)
	}
	term, prefix := strings.CutSuffix(strings.ReplaceAll(term, "'", ""), "*")
	bare := strings.ReplaceAll(word, "'", "")
	return bare == term || prefix && strings.HasPrefix(bare, term) || isLast && word == term+"'s"
}

// phrases returns one or more alternatives, and a function that lists from which word to which they occur.
func (n naive) phrases() (string, func([]string) [][2]int) {
	var typed []string
	for range 1 + n.rng.IntN(2) {
		typed = append(typed, strings.Join(n.words(1+n.rng.IntN(4)/3), " ")+pick(n.rng, "", "", "*"))
	}
	quote := pick(n.rng, "", `"`)
	line := quote + strings.Join(typed, quote+" OR "+quote) + quote
	if len(typed) > 1 {
		line = "(" + line + ")"
	}
	return line, func(text []string) (places [][2]int) {
		for _, phrase := range typed {
			terms := strings.Fields(phrase)
			for start := 0; start+len(terms) <= len(text); start++ {
				same := true
				for i, term := range terms {
					same = same && n.sameWord(term, text[start+i], i == len(terms)-1)
				}
				if same {
					places = append(places, [2]int{start, start + len(terms)})
				}
			}
		}
		return places
	}
}

func (n naive) phrasesOrNear() (string, func([]string) bool) {
	left, inLeft := n.phrases()
	if n.rng.IntN(2) == 0 {
		return left, func(text []string) bool { return len(inLeft(text)) > 0 }
	}
	right, inRight := n.phrases()
	distance := n.rng.IntN(4)
	return fmt.Sprintf("%s NEAR/%d %s", left, distance, right), func(text []string) bool {
		for _, a := range inLeft(text) {
			for _, b := range inRight(text) {
				if between := max(b[0]-a[1], a[0]-b[1]); between >= 0 && between <= distance {
					return true
				}
			}
		}
		return false
	}
}

func (n naive) line(depth int) (string, func([][]string) bool) {
	if depth == 0 {
		line, in := n.phrasesOrNear()
		return line, func(texts [][]string) bool { return slices.ContainsFunc(texts, in) }
	}
	left, a := n.line(n.rng.IntN(depth))
	right, b := n.line(n.rng.IntN(depth))
	operator := pick(n.rng, "AND", "OR", "NOT", "AND NOT")
	return fmt.Sprintf("(%s %s %s)", left, operator, right), func(texts [][]string) bool {
		if operator == "OR" {
			return a(texts) || b(texts)
		}
		return a(texts) && b(texts) == (operator == "AND")
	}
}

func TestMatcherAgreesWithANaiveOne(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	var scratch Text
	outcomes := map[bool]int{}
	for round := range suite.Size(200, 5000) {
		n := naive{rng: rng, exactCase: round%2 == 0}
		lines, deciders := make([]string, 8), make([]func([][]string) bool, 8)
		for i := range lines {
			lines[i], deciders[i] = n.line(rng.IntN(4))
		}
		l, err := Compile(lines, Options{Operators: true, ExactCase: n.exactCase})
		if err != nil {
			t.Fatalf("%q: %v", lines, err)
		}
		for range 20 {
			title, body := n.words(rng.IntN(3)), n.words(rng.IntN(12))
			texts := []string{strings.Join(title, " "), strings.Join(body, pick(rng, " ", ", ", "\n", " 🙂 "))}
			matches, _ := FindWithReadings(l, texts, len(texts), &scratch)
			for i, line := range lines {
				got := slices.ContainsFunc(matches, func(m Match) bool { return m.Term == line })
				if got != deciders[i]([][]string{title, body}) {
					t.Fatalf("%s in %q, exact case %v: got %v", line, texts, n.exactCase, got)
				}
				outcomes[got]++
			}
		}
	}
	if min(outcomes[true], outcomes[false]) < 5000 {
		t.Errorf("the outcomes are one-sided: %v", outcomes)
	}
}
