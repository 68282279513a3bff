package lexicon

import (
	"iter"
	"slices"
	"unicode/utf8"

	"parley/internal/text/words"
)

// This file lets a search, and its index, find what a policy's phrase finds.

// Chunk is a word in normal form, with all words that only punctuation or markup joins to it: "front-run" is the chunk
// "frontrun" with two parts. An emoji, or a character of a script without blanks, is a chunk of its own.
//
// If a text has a phrase, then each part of the phrase is inside a chunk of the text. If that chunk has only one part,
// it equals consecutive parts of one chunk of the phrase, or with a final * begins with them.
type Chunk struct {
	Letters []byte
	Cuts    []int // where in Letters the parts after the first begin
}

// Parts returns the parts.
func (c *Chunk) Parts() (parts []string) {
	start := 0
	for _, cut := range c.Cuts {
		parts, start = append(parts, string(c.Letters[start:cut])), cut
	}
	return append(parts, string(c.Letters[start:]))
}

// chunksOf yields the chunks of some symbols. Each is valid until the next.
func chunksOf(count int, symbolAt func(int) symbol, yield func(*Chunk) bool) bool {
	c := Chunk{Letters: make([]byte, 0, 32)}
	flush := func() bool {
		goOn := len(c.Letters) == 0 || yield(&c)
		c.Letters, c.Cuts = c.Letters[:0], c.Cuts[:0]
		return goOn
	}
	for i := range count {
		s := symbolAt(i)
		alone := words.Unspaced(s.r)
		if (alone || s.class == sign || s.before > seam && s.link == unlinked) && !flush() {
			return false
		}
		if s.class == sign && !alone {
			continue
		}
		if s.before != joined && len(c.Letters) > 0 {
			c.Cuts = append(c.Cuts, len(c.Letters))
		}
		c.Letters = utf8.AppendRune(c.Letters, s.r)
		if alone && !flush() {
			return false
		}
	}
	return flush()
}

// Chunks yields the chunks of all normal forms of the text. Each is valid until the next.
func (t *Text) Chunks() iter.Seq[*Chunk] {
	return func(yield func(*Chunk) bool) {
		for _, r := range t.readings {
			if !chunksOf(len(r.units), func(i int) symbol { return r.units[i].symbol }, yield) {
				return
			}
		}
	}
}

// ReadsLike reports whether the same phrases are in two texts, unless case matters.
func (t *Text) ReadsLike(other *Text) bool {
	sameUnit := func(a, b unit) bool {
		a.capital = b.capital
		return a.symbol == b.symbol
	}
	return slices.EqualFunc(t.readings, other.readings, func(a, b *reading) bool {
		return slices.EqualFunc(a.units, b.units, sameUnit)
	})
}

// Phrase is one term that is no pattern, exception or query, whatever it begins with.
type Phrase struct {
	Prefix bool         // its last word may go on
	Forms  [][][]string // for each normal form, the parts of each chunk

	lexicon Lexicon
}

// CompilePhrase prepares a phrase.
func CompilePhrase(term string) (*Phrase, error) {
	var p parser
	if err := p.addPhrase(term, term, wholeLine); err != nil {
		return nil, err
	}
	out := &Phrase{}
	for n, forms := range p.phrases {
		for _, form := range forms {
			var chunks [][]string
			chunksOf(len(form.symbols), func(i int) symbol { return form.symbols[i] }, func(c *Chunk) bool {
				chunks = append(chunks, c.Parts())
				return true
			})
			out.Prefix, out.Forms = form.prefix, append(out.Forms, chunks)
		}
		out.lexicon.phrases[n] = newTrie(forms)
	}
	return out, nil
}

// In reports whether a text has the phrase.
func (p *Phrase) In(t *Text) bool { return len(p.lexicon.findPhrases(nil, t)) > 0 }

// Phrases are many terms for CompilePhrase, which are found in one pass.
type Phrases struct{ lexicon Lexicon }

// CompilePhrases prepares some phrases.
func CompilePhrases(terms []string) (*Phrases, error) {
	var p parser
	for _, term := range terms {
		if err := p.addPhrase(term, term, wholeLine); err != nil {
			return nil, err
		}
	}
	out := &Phrases{}
	for n, forms := range p.phrases {
		out.lexicon.phrases[n] = newTrie(forms)
	}
	return out, nil
}

// In returns the matches of the phrases in a text, in no order.
func (p *Phrases) In(t *Text) []Match { return p.lexicon.findPhrases(nil, t) }
