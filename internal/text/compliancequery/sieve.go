package compliancequery

import (
	"math"
	"slices"

	"parley/internal/text/lexicon"
	"parley/internal/text/words"
)

// A query with more alternatives than fewAlternatives gets a sieve.
const fewAlternatives = 8

// maxLiteralBytes bounds the memory of a words.Finder.
const maxLiteralBytes = 32

// sieve finds in one pass over a text the few alternatives of a long list that the text can match. An alternative has
// triggers: words or phrases, of which each matching text has one.
type sieve struct {
	always []int // the alternatives without triggers

	typed     literalIndex     // a literal of each trigger, for the folded text
	skeletons literalIndex     // the skeleton of each trigger, for the skeleton of a simple text
	phrases   *lexicon.Phrases // the triggers as terms of a policy, for other texts
	byPhrase  map[string][]int
	allSimple bool // each phrase has a skeleton

	found []int // scratch memory
}

// literalIndex has the alternatives that each of some literals stands for.
type literalIndex struct {
	literals     []string
	alternatives map[string][]int
	finder       words.Finder
}

func (x *literalIndex) add(literal string, alternative int) {
	literal = literal[:min(len(literal), maxLiteralBytes)]
	if x.alternatives == nil {
		x.alternatives = map[string][]int{}
	}
	if x.alternatives[literal] == nil {
		x.literals = append(x.literals, literal)
	}
	x.alternatives[literal] = append(x.alternatives[literal], alternative)
}

// appendFound appends the alternatives whose literals are in a text.
func (x *literalIndex) appendFound(found []int, text []byte) []int {
	var present []int
	x.finder.Each(text, func(literal, _ int) { present = append(present, literal) })
	slices.Sort(present)
	for _, literal := range slices.Compact(present) {
		found = append(found, x.alternatives[x.literals[literal]]...)
	}
	return found
}

func newSieve(alternatives []node) (s *sieve, err error) {
	uses := literalUses{}
	for i := range alternatives {
		uses.count(&alternatives[i])
	}
	s = &sieve{byPhrase: map[string][]int{}, allSimple: true}
	var terms []string
	for i := range alternatives {
		triggers, _ := uses.triggers(&alternatives[i])
		if triggers == nil {
			s.always = append(s.always, i)
		}
		for _, leaf := range triggers {
			literal, _ := uses.rarest(leaf)
			s.typed.add(literal, i)
			if leaf.phrase == nil {
				continue
			}
			if s.byPhrase[leaf.term] == nil {
				terms = append(terms, leaf.term)
			}
			s.byPhrase[leaf.term] = append(s.byPhrase[leaf.term], i)
			if len(leaf.skeleton) == 0 {
				s.allSimple = false
			} else {
				s.skeletons.add(string(leaf.skeleton), i)
			}
		}
	}
	for _, index := range []*literalIndex{&s.typed, &s.skeletons} {
		if index.finder, err = words.NewFinder(index.literals); err != nil {
			return nil, err
		}
	}
	s.phrases, err = lexicon.CompilePhrases(terms)
	return s, err
}

// candidates returns the alternatives that may match, ascending. The result is valid until the next call.
func (s *sieve) candidates(subjects []*subject) []int {
	found := append(s.found[:0], s.always...)
	for _, subject := range subjects {
		found = s.typed.appendFound(found, words.WithoutSeams(subject.folded))
		if s.allSimple && len(subject.simpleForm()) > 0 {
			found = s.skeletons.appendFound(found, subject.simpleForm())
			continue
		}
		seen := map[string]bool{}
		for _, match := range s.phrases.In(subject.forPolicies()) {
			if !seen[match.Term] {
				seen[match.Term] = true
				found = append(found, s.byPhrase[match.Term]...)
			}
		}
	}
	slices.Sort(found)
	s.found = slices.Compact(found)
	return s.found
}

// literalUses counts how often a list has each literal. So "buy" is no trigger of the lines "NAME AND buy".
type literalUses map[string]int

func (u literalUses) count(n *node) {
	for _, literal := range n.typed.Pattern.Literals() {
		u[literal]++
	}
	for i := range n.operands {
		u.count(&n.operands[i])
	}
}

// rarest returns the literal of a leaf that causes the least work: few terms share it, and it is not short.
func (u literalUses) rarest(leaf *node) (rarest string, cost float64) {
	const rareBytes = 6
	cost = math.Inf(1)
	for _, literal := range leaf.typed.Pattern.Literals() {
		own := float64(u[literal]) / math.Pow(4, float64(min(len(literal), rareBytes)))
		if literal != "" && own < cost {
			rarest, cost = literal, own
		}
	}
	return rarest, cost
}

// triggers returns leaves of which each text that matches a node has one, or nil if there are none.
func (u literalUses) triggers(n *node) (leaves []*node, cost float64) {
	switch n.op {
	case words.Not:
		return nil, 0
	case words.Leaf:
		literal, cost := u.rarest(n)
		if literal == "" {
			return nil, 0
		}
		return []*node{n}, cost
	case words.Or:
		for i := range n.operands {
			more, moreCost := u.triggers(&n.operands[i])
			if more == nil {
				return nil, 0
			}
			leaves, cost = append(leaves, more...), cost+moreCost
		}
	case words.And, words.Near:
		for i := range n.operands {
			others, otherCost := u.triggers(&n.operands[i])
			if others != nil && (leaves == nil || otherCost < cost) {
				leaves, cost = others, otherCost
			}
		}
	}
	return leaves, cost
}
