// Package words says what the words of a text are, and when two of them are the same. The search of users and the
// filters of administrators both use it, so that they find the same.
//
// IsLetter and JoinsWord say where words end, for searches, policies, excerpts and quotations. FoldText, Terms, Pattern
// and Query are the search for messages, and Parse reads its operators. Fold, Tokenizer, Plain and Of stay as they are:
// a filter must select the same messages on nodes of all versions.
package words

import (
	"bytes"
	"unicode"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/char/asciifolding"
	"github.com/blevesearch/bleve/v2/analysis/token/lowercase"
	"github.com/blevesearch/segment"
	"golang.org/x/text/unicode/norm"
)

// Tokenizer splits a text into words (Unicode Standard Annex 29). Scripts that do not separate words, such as Thai, Khmer and
// Chinese, give a token for each character, and an emoji is a token too; Bleve's own tokenizer leaves some of these out.
// Composed, decomposed and wide letters are the same, and so are Latin letters with and without accents.
type Tokenizer struct{}

// Plain returns a text as people type it in a hurry: "Café" without its accent, "Straße" with ss.
func Plain(text []byte) []byte {
	if bytes.IndexFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) < 0 {
		return text
	}
	return asciifolding.New().Filter(norm.NFKC.Bytes(text))
}

// Tokenize implements analysis.Tokenizer.
func (Tokenizer) Tokenize(input []byte) analysis.TokenStream {
	input = Plain(input)
	var out analysis.TokenStream
	s := segment.NewWordSegmenterDirect(input)
	for start := 0; s.Segment(); start += len(s.Bytes()) {
		term, kind := s.Bytes(), analysis.AlphaNumeric
		switch s.Type() {
		case segment.None:
			if term, kind = single(term), analysis.Ideographic; len(term) == 0 {
				continue
			}
		case segment.Ideo, segment.Kana:
			kind = analysis.Ideographic
		case segment.Number:
			kind = analysis.Numeric
		}
		out = append(out, &analysis.Token{Term: term, Start: start, End: start + len(s.Bytes()), Position: len(out) + 1, Type: kind})
	}
	return out
}

// single returns the token for a segment that Annex 29 does not call a word: a character of a script without spaces, or a
// symbol without its variants. It is empty for white space and punctuation.
func single(b []byte) []byte {
	if bytes.IndexFunc(b, func(r rune) bool {
		return unicode.IsLetter(r) || unicode.IsNumber(r) || unicode.In(r, unicode.So, unicode.Sc)
	}) < 0 {
		return nil
	}
	return bytes.Map(func(r rune) rune {
		if r == 0xfe0f || r >= 0x1f3fb && r <= 0x1f3ff { // emoji style, skin tones
			return -1
		}
		return r
	}, b)
}

// Word is what a user typed between two separators: one token, or the characters of a script without spaces.
type Word []string

// Of returns the words of a text as they are indexed.
func Of(text string) (out []Word) {
	end := -1
	for _, t := range lowercase.NewLowerCaseFilter().Filter(Tokenizer{}.Tokenize([]byte(text))) {
		if t.Type == analysis.Ideographic && t.Start == end {
			out[len(out)-1] = append(out[len(out)-1], string(t.Term))
		} else {
			out = append(out, Word{string(t.Term)})
		}
		if end = -1; t.Type == analysis.Ideographic {
			end = t.End
		}
	}
	return out
}
