// Package namematch says how well the name of a person or a room matches what somebody has typed. It ignores case and
// accents, as the search for messages does, and takes words in any order.
//
// The web client ranks the names that it has in the same way (search/match.js). Both test testdata/ranks.json.
package namematch

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/words"
)

// Rank says how well a name matches. The best is the lowest.
type Rank uint8

// The ranks.
const (
	Whole          Rank = iota
	Beginning           // the name begins with the words, in their order
	WordBeginnings      // each word begins a word of the name
	Inside              // the name contains each word
	None
)

// maxWords bounds the work for one name. Further words of a query are ignored.
const maxWords = 16

// Fold returns the form in which names are compared.
func Fold(name string) string {
	folded := words.Fold(name)
	unusualBlank := func(r rune) bool { return r != ' ' && unicode.IsSpace(r) }
	if strings.Contains(folded, "  ") || strings.ContainsFunc(folded, unusualBlank) {
		return strings.Join(strings.Fields(folded), " ")
	}
	return strings.TrimSpace(folded)
}

// isSign reports whether a character separates words.
func isSign(r rune) bool {
	if r < utf8.RuneSelf {
		return (r < 'a' || r > 'z') && (r < '0' || r > '9')
	}
	return !unicode.IsLetter(r) && !unicode.IsNumber(r) && !unicode.IsMark(r)
}

// Query is a typed text, prepared for many names. The empty query matches every name equally.
type Query struct {
	text   string
	words  []string
	joined string  // the words without what separates them
	bytes  byteSet // of joined
	hasAt  bool
}

// Parse prepares a typed text.
func Parse(typed string) Query {
	q := Query{text: Fold(typed)}
	q.words = strings.FieldsFunc(q.text, isSign)
	q.words = q.words[:min(len(q.words), maxWords)]
	q.joined = strings.Join(q.words, "")
	q.bytes, q.hasAt = bytesOf(q.joined), strings.Contains(q.text, "@")
	return q
}

// Empty reports whether nothing but blanks was typed.
func (q Query) Empty() bool { return q.text == "" }

// Rank ranks a name.
func (q Query) Rank(name string) Rank { return q.RankFolded(Fold(name)) }

// RankPerson ranks a person by display name and address.
func (q Query) RankPerson(name, address string) Rank {
	person := FoldPerson(name, address)
	return q.RankFoldedPerson(&person)
}

// Person is a person who is prepared for many queries.
type Person struct {
	Name             string // a result of Fold; the address if there is no display name
	address, account string

	nameBytes, accountBytes byteSet
}

// FoldPerson prepares a display name and an address.
func FoldPerson(name, address string) Person {
	p := Person{Name: Fold(name), address: Fold(address)}
	p.account, _, _ = strings.Cut(p.address, "@")
	p.nameBytes, p.accountBytes = bytesOf(p.Name), bytesOf(p.account)
	if p.Name == "" {
		p.Name = p.address
	}
	return p
}

// RankFoldedPerson is RankPerson for a prepared person. The domain counts only if the query has an @; otherwise a few
// letters would match everybody.
func (q Query) RankFoldedPerson(p *Person) Rank {
	rank := None
	if p.nameBytes.includes(q.bytes) {
		rank = q.RankFolded(p.Name)
	}
	if q.hasAt {
		return min(rank, q.RankFolded(p.address))
	}
	if p.accountBytes.includes(q.bytes) {
		return min(rank, q.RankFolded(p.account))
	}
	return rank
}

// byteSet tells quickly that a name cannot match, because it lacks a byte of the query. Bytes that are equal modulo
// 64 share a bit.
type byteSet uint64

func bytesOf(text string) (set byteSet) {
	for i := range len(text) {
		set |= 1 << (text[i] % 64)
	}
	return set
}

func (s byteSet) includes(other byteSet) bool { return s&other == other }

// RankFolded is Rank for a result of Fold. It allocates nothing.
func (q Query) RankFolded(name string) Rank {
	switch {
	case q.Empty():
		return Inside
	case name == q.text:
		return Whole
	case len(q.words) == 0 && strings.Contains(name, q.text):
		return Inside
	case len(q.words) == 0:
		return None
	}
	containsWords := !slices.ContainsFunc(q.words, func(word string) bool { return !strings.Contains(name, word) })
	switch {
	case !containsWords && containsAcrossSigns(name, q.joined):
		return Inside
	case !containsWords:
		return None
	case beginsWithWords(name, q.words):
		return Beginning
	case slices.ContainsFunc(q.words, func(word string) bool { return !beginsAWord(name, word) }):
		return Inside
	}
	return WordBeginnings
}

// beginsWithWords reports whether a name begins with some words. The last one may go on.
func beginsWithWords(name string, words []string) bool {
	for i, word := range words {
		trimmed := strings.TrimLeftFunc(name, isSign)
		rest, begins := strings.CutPrefix(trimmed, word)
		if !begins || i > 0 && trimmed == name {
			return false
		}
		name = rest
	}
	return true
}

func beginsAWord(name, word string) bool {
	for from := 0; ; {
		found := strings.Index(name[from:], word)
		if found < 0 {
			return false
		}
		from += found
		if before, _ := utf8.DecodeLastRuneInString(name[:from]); from == 0 || isSign(before) {
			return true
		}
		from++
	}
}

// containsAcrossSigns reports whether a name contains some letters if its blanks and punctuation are left out, as
// "o'brien" contains "obrien".
func containsAcrossSigns(name, letters string) bool {
	for len(name) >= len(letters) {
		start := strings.IndexByte(name, letters[0])
		if start < 0 {
			return false
		}
		name = name[start+1:]
		matched := 1
		for i := 0; i < len(name) && matched < len(letters); i++ {
			if name[i] == letters[matched] {
				matched++
			} else if name[i] >= utf8.RuneSelf || !isSign(rune(name[i])) {
				break
			}
		}
		if matched == len(letters) {
			return true
		}
	}
	return false
}
