package compliancequery

import (
	"slices"
	"strings"
	"unicode/utf8"

	"parley/internal/text/lexicon"
	"parley/internal/text/words"
)

// This file says what an index keeps of a text beside its words.Terms, and how that narrows a search down. Indexes
// store the keys, so a change here or in the normal forms of package lexicon needs new versions of them.

// keyOfMentions is a key of each text with an @.
const keyOfMentions = "@"

// Indexer holds scratch memory. Only one goroutine may use it at a time.
type Indexer struct{ text, folded lexicon.Text }

// Indexed passes the keys of a text from Join to add, some of them twice. Keys are the words that only a policy sees,
// such as "kickback" in "kick-back". isTerm knows the words.Terms of folded. The result says whether folded can stand
// for the text in Query.FindsFolded.
func (x *Indexer) Indexed(text, folded string, isTerm func([]byte) bool, add func(key string)) (foldedIsEnough bool) {
	if strings.Contains(folded, "@") {
		add(keyOfMentions)
	}
	x.text.Set(text)
	for chunk := range x.text.Chunks() {
		if first, _ := utf8.DecodeRune(chunk.Letters); words.Unspaced(first) {
			if !strings.ContainsRune(folded, first) {
				add(string(first))
			}
		} else if len(chunk.Cuts) > 0 || !isTerm(chunk.Letters) {
			add(string(chunk.Letters))
		}
	}
	if !strings.ContainsFunc(text, func(r rune) bool { return r == 'I' || r >= utf8.RuneSelf }) {
		return strings.EqualFold(text, folded)
	}
	x.folded.Set(folded)
	return x.text.ReadsLike(&x.folded)
}

// Condition is true of the terms and keys of every text that a query finds. The zero value is true of all texts.
type Condition struct {
	Op       words.Op // And, Or or Leaf
	Operands []Condition

	Need  words.Need // of a leaf
	IsKey bool       // the need is for a key, whole or inside, and not for a term
}

// Needs returns the condition for the candidates of the query.
func (q *Query) Needs() *Condition { return &q.needs }

// InsideFinder finds in one pass over the terms of an index those that meet the many needs of a long list for parts.
type InsideFinder struct {
	parts  []string // ascending
	finder words.Finder
}

// Inside returns the finder for the needs of the query, or nil if they are few.
func (q *Query) Inside() *InsideFinder { return q.inside }

func newInsideFinder(needs *Condition) (f *InsideFinder, err error) {
	f = &InsideFinder{}
	f.addParts(needs)
	slices.Sort(f.parts)
	f.parts = slices.Compact(f.parts)
	f.finder, err = words.NewFinder(f.parts)
	return f, err
}

func (f *InsideFinder) addParts(c *Condition) {
	const fewestBytes = 3 // a shorter part is in so many terms that an index soon gives up on it
	if length := len(c.Need.Term); c.Need.Part == words.Inside && length >= fewestBytes && length <= maxLiteralBytes {
		f.parts = append(f.parts, c.Need.Term)
	}
	for i := range c.Operands {
		f.addParts(&c.Operands[i])
	}
}

// Has reports whether Places looks for a part. f may be nil.
func (f *InsideFinder) Has(part string) bool {
	if f == nil {
		return false
	}
	_, found := slices.BinarySearch(f.parts, part)
	return found
}

// Places returns where each part begins in a list of terms.
func (f *InsideFinder) Places(terms []byte) map[string][]int {
	places := map[string][]int{}
	f.finder.Each(terms, func(part, start int) { places[f.parts[part]] = append(places[f.parts[part]], start) })
	return places
}

// AsTyped returns the query without the other spellings of its words. Unless it has NOT or NEAR, it finds no text that
// the query does not find.
func (q *Query) AsTyped() *words.Query { return &q.parsed }

// NeedsOriginals reports whether the query cannot be decided by what an index keeps.
func (q *Query) NeedsOriginals() bool { return q.pattern != nil }

func allOf(operands ...Condition) Condition { return Condition{Op: words.And, Operands: operands} }
func anyOf(operands ...Condition) Condition { return Condition{Op: words.Or, Operands: operands} }

func term(need words.Need) Condition { return Condition{Op: words.Leaf, Need: need} }

func key(text string, part words.Part) Condition {
	return Condition{Op: words.Leaf, Need: words.Need{Term: text, Part: part}, IsKey: true}
}

// Above these limits a condition is cheaper if it is less exact.
const (
	maxAccounts    = 64 // that have one word in their names
	maxJoinedParts = 4  // of a chunk
)

// planner makes the condition of a query, and collects the names that matter to it.
type planner struct {
	named    *mentionable
	mentions map[string]Condition // by keyFor
}

func (p *planner) of(n *node, negated bool) Condition {
	switch {
	case n.op == words.Not:
		p.of(&n.operands[0], !negated) // for the names after a second NOT
		return allOf()
	case n.op == words.Leaf && negated:
		return allOf()
	case n.op == words.Leaf:
		return p.ofLeaf(n)
	}
	var operands []Condition
	for i := range n.operands {
		operands = append(operands, p.of(&n.operands[i], negated))
	}
	if n.op == words.Or {
		return anyOf(operands...)
	}
	return allOf(operands...)
}

func (p *planner) ofLeaf(leaf *node) Condition {
	var typed []Condition
	for _, need := range leaf.typed.Pattern.Needs {
		typed = append(typed, anyOf(term(need), p.mentionOf(need)))
	}
	ways := []Condition{allOf(typed...)}
	if leaf.phrase == nil {
		return ways[0]
	}
	for _, chunks := range leaf.phrase.Forms {
		var needs []Condition
		for i, parts := range chunks {
			for n := range parts {
				needs = append(needs, p.ofPart(parts, n, leaf.phrase.Prefix && i == len(chunks)-1))
			}
		}
		// A short part is inside many keys. An index need not read these once the long parts have left few texts.
		slices.SortStableFunc(needs, func(a, b Condition) int {
			return len(b.Operands[0].Need.Term) - len(a.Operands[0].Need.Term)
		})
		ways = append(ways, allOf(needs...))
	}
	return anyOf(ways...)
}

// ofPart returns the condition for part n of a chunk of a phrase. See lexicon.Chunk. Its first operand is the key.
func (p *planner) ofPart(parts []string, n int, mayGoOn bool) Condition {
	var needs []words.Need
	if first, _ := utf8.DecodeRuneInString(parts[n]); words.Unspaced(first) {
		needs = []words.Need{{Term: parts[n], Part: words.Beginning}}
	} else if len(parts) > maxJoinedParts {
		needs = []words.Need{{Term: parts[n], Part: words.Inside}}
	} else {
		for start := range n + 1 {
			for end := n + 1; end <= len(parts); end++ {
				need := words.Need{Term: strings.Join(parts[start:end], "")}
				if mayGoOn && end == len(parts) {
					need.Part = words.Beginning
				}
				needs = append(needs, need)
			}
		}
	}
	ways := []Condition{key(parts[n], words.Inside)}
	for _, need := range needs {
		ways = append(ways, term(need), p.mentionOf(need))
	}
	return anyOf(ways...)
}

// mentionOf returns the condition for the mentions of people whose names may meet a need.
func (p *planner) mentionOf(need words.Need) Condition {
	if known, ok := p.mentions[keyFor(need)]; ok {
		return known
	}
	var firstTerms []string
	for _, account := range p.named.include(keyFor(need), maxAccounts+1) {
		first := ""
		for first = range words.Terms(account) {
			break
		}
		firstTerms = append(firstTerms, first)
	}
	condition := key(keyOfMentions, words.Whole)
	if len(firstTerms) == 0 {
		condition = anyOf()
	} else if len(firstTerms) <= maxAccounts && !slices.Contains(firstTerms, "") {
		var accounts []Condition
		for _, first := range firstTerms {
			accounts = append(accounts, term(words.Need{Term: first, Part: words.Beginning}))
		}
		condition = allOf(condition, anyOf(accounts...))
	}
	p.mentions[keyFor(need)] = condition
	return condition
}
