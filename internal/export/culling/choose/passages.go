package choose

import (
	"hash/maphash"
	"iter"
	"slices"
	"strings"

	"parley/internal/text/words"
	"parley/log/event"
)

// How many consecutive words of a withheld text make a later message a quotation. Fewer words are often the same by
// chance, and a privilege log must not claim such messages.
const (
	pastedWords     = 8 // anywhere in the message
	pastedWholeText = 5 // anywhere, if the withheld text has no more
	quotedWords     = 4 // in a marked quotation, or all words of that quotation or of the withheld text
	fewestQuoted    = 3 // the least in a marked quotation, unless that is the whole withheld text
	fewestOwn       = 2 // of the pasted words that no produced message has, or all such words of the withheld text
)

// charactersPerWord is for scripts without spaces, such as Japanese, in which each character counts as a word.
const charactersPerWord = 3

// passage is a text of a withheld message or file.
type passage struct {
	posted event.Time
	words  []string
	scale  int // by which the numbers of words are multiplied: 1, or charactersPerWord
	reason string

	isCommon []bool // for each word: it is in a run that a produced message has, such as a disclaimer
	own      int    // how many words are not
}

func newPassage(text string, posted event.Time, reason string) *passage {
	p := &passage{posted: posted, words: words.Split(text), scale: 1, reason: reason}
	unspaced := 0
	for _, word := range p.words {
		if strings.ContainsFunc(word, words.Unspaced) {
			unspaced++
		}
	}
	if unspaced > len(p.words)/2 {
		p.scale = charactersPerWord
	}
	p.isCommon, p.own = make([]bool, len(p.words)), len(p.words)
	return p
}

// pastedLength returns how many of its words a message must repeat unmarked. A short passage does not have so many.
func (p *passage) pastedLength() int {
	return min(pastedWords*p.scale, max(pastedWholeText*p.scale, len(p.words)))
}

// isQuotedBy reports whether the words of a marked quotation repeat the passage.
func (p *passage) isQuotedBy(line []string) bool {
	n := min(quotedWords*p.scale, len(line), len(p.words))
	if n == 0 || n < fewestQuoted*p.scale && len(line) != len(p.words) {
		return false
	}
	for ; len(line) >= n; line = line[1:] {
		for i := range len(p.words) - n + 1 {
			if slices.Equal(p.words[i:i+n], line[:n]) && slices.Contains(p.isCommon[i:i+n], false) {
				return true
			}
		}
	}
	return false
}

// run is the hash of some consecutive words. Two different runs hardly ever share it, and no author knows the seed.
type run uint64

var seed = maphash.MakeSeed()

// hashedWords has the hash of each beginning of some words, from the empty one on.
type hashedWords []uint64

const hashBase = 0x9e3779b97f4a7c15

func hashWords(all []string) hashedWords {
	hashes := make(hashedWords, len(all)+1)
	for i, word := range all {
		hashes[i+1] = hashes[i]*hashBase + maphash.String(seed, word)
	}
	return hashes
}

// runs yields each run of a length, with the index of its first word.
func (h hashedWords) runs(length int) iter.Seq2[int, run] {
	shift := uint64(1)
	for range length {
		shift *= hashBase
	}
	return func(yield func(int, run) bool) {
		for i := 0; i+length < len(h); i++ {
			if !yield(i, run(h[i+length]-h[i]*shift)) {
				return
			}
		}
	}
}

// place is a position in a passage.
type place struct {
	*passage
	word int
}

// runIndex finds the passages that a text repeats without a mark of quotation.
type runIndex struct {
	places  map[run]place // the earliest passage with each run of its pastedLength
	lengths []int         // of these runs
	common  map[run]bool  // the runs that produced messages have
}

// add takes a passage, and notes which of its words are common.
func (x *runIndex) add(p *passage) {
	length := p.pastedLength()
	runs := hashWords(p.words).runs(length)
	for first, r := range runs {
		for i := first; x.common[r] && i < first+length; i++ {
			if !p.isCommon[i] {
				p.isCommon[i], p.own = true, p.own-1
			}
		}
	}
	for first, r := range runs {
		known, isKnown := x.places[r]
		if slices.Contains(p.isCommon[first:first+length], false) && (!isKnown || p.posted < known.posted) {
			x.places[r] = place{p, first}
		}
	}
	if length <= len(p.words) && !slices.Contains(x.lengths, length) {
		x.lengths = append(x.lengths, length)
	}
}

// pastedIn returns a passage from before a time that a text repeats, or nil.
func (x *runIndex) pastedIn(text string, posted event.Time) *passage {
	if len(x.places) == 0 {
		return nil
	}
	hashes := hashWords(words.Split(text))
	for _, length := range x.lengths {
		own, uncounted := 0, 0 // the words of the text that are not common, and the first word that is not looked at
		for first, r := range hashes.runs(length) {
			p, isKnown := x.places[r]
			if !isKnown || p.posted > posted {
				continue
			}
			for i := max(first, uncounted); i < first+length; i++ {
				if !p.isCommon[p.word+i-first] {
					own++
				}
			}
			uncounted = first + length
			if own >= min(fewestOwn*p.scale, p.own) {
				return p.passage
			}
		}
	}
	return nil
}

// learnCommon notes the runs of the passages that a produced text has, and reports whether it has new ones. They count
// for the passages that are added afterwards.
func (x *runIndex) learnCommon(text string) (hasNew bool) {
	hashes := hashWords(words.Split(text))
	for _, length := range x.lengths {
		for _, r := range hashes.runs(length) {
			if _, isKnown := x.places[r]; isKnown && !x.common[r] {
				x.common[r], hasNew = true, true
			}
		}
	}
	return hasNew
}
