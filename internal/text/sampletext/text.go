// Package sampletext generates chat messages for benchmarks and tests, with the vocabulary and lengths of real ones.
package sampletext

import (
	"math"
	"math/rand/v2"
)

// Parameters of Text, fitted to 220,000 messages of public support chats (the corpus of Kummerfeld et al., "A
// Large-Scale Corpus for Conversation Disentanglement", 2019). These have 8,700 different words after 10,000 messages
// and 63,000 after 200,000.
const (
	// The share of the word with rank r is proportional to 1/(r+headShift) up to headWords, and to r^-tailPower from there on.
	headWords = 350
	headShift = 3
	headShare = 0.77
	tailPower = 1.55

	// The number of words in a message is log-normal.
	medianWords = 7.5
	wordsSigma  = 0.8
	mostWords   = 90

	linkShare     = 0.035 // of messages
	questionShare = 0.19  // of messages
	nameShare     = 0.4   // of messages, which begin with the name of the person that they answer
	newNameShare  = 0.05  // of these names; the others were in recent messages
	signShare     = 0.08  // of gaps between words

	// Letters, each about as often as in English.
	vowels     = "aaaeeeeeiiiooouy"
	consonants = "bccdddfghhklllmmnnnnnpprrrrsssssttttttvwx"
)

// Text makes up chat messages that cost a search index and a compressor about what real ones do: the vocabulary never
// stops growing. The words have no meaning. It is not safe for concurrent use.
type Text struct {
	rng   *rand.Rand
	names [64]uint64 // ranks of the names in recent messages
}

// NewText returns a generator. The same seed gives the same messages, and all seeds have the same vocabulary.
func NewText(seed uint64) *Text {
	t := &Text{rng: rand.New(rand.NewPCG(seed, 0))}
	for i := range t.names {
		t.names[i] = t.name()
	}
	return t
}

// Message returns the next message.
func (t *Text) Message() string {
	b := make([]byte, 0, 128)
	n := min(int(math.Ceil(medianWords*math.Exp(wordsSigma*t.rng.NormFloat64())-0.5)), mostWords)
	if t.rng.Float64() < nameShare {
		name := &t.names[t.rng.IntN(len(t.names))]
		if t.rng.Float64() < newNameShare {
			*name = t.name()
		}
		b, n = append(spell(b, *name), ": "...), n-1
	}
	for b = spell(b, t.rank()); n > 1; n-- {
		gap := " "
		if t.rng.Float64() < signShare {
			gap = []string{", ", ", ", ". ", "-", "/"}[t.rng.IntN(5)]
		}
		b = spell(append(b, gap...), t.rank())
	}
	switch p := t.rng.Float64(); {
	case p < linkShare:
		b = append(spell(append(b, " https://"...), t.rank()), ".example/"...)
		b = spell(append(spell(b, t.rank()), '/'), t.name())
	case p < linkShare+questionShare:
		b = append(b, '?')
	}
	return string(b)
}

// rank draws a word.
func (t *Text) rank() uint64 {
	if p := t.rng.Float64() / headShare; p < 1 {
		const first = headShift + 0.5
		return uint64(first*math.Pow((headWords+first)/first, p) - first + 1)
	}
	return t.beyond(headWords)
}

// name draws a rare word.
func (t *Text) name() uint64 { return t.beyond(20 * headWords) }

func (t *Text) beyond(rank float64) uint64 {
	return uint64(min(rank*math.Pow(1-t.rng.Float64(), -1/(tailPower-1)), 1<<53))
}

// spell appends the word with a rank. Frequent words are short.
func spell(b []byte, rank uint64) []byte {
	var src rand.PCG
	src.Seed(rank, rank)
	draw := func(n int) int { return int(src.Uint64() % uint64(n)) }
	mean := min(2+0.56*math.Log(float64(rank)), 8.5)
	vowel := draw(3) == 0
	for range max(int(mean*(0.6+float64(draw(80))/100)+0.5), 1) {
		letters := consonants
		if vowel {
			letters = vowels
		}
		b = append(b, letters[draw(len(letters))])
		vowel = vowel == (draw(5) == 0)
	}
	return b
}
