package pdf

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
)

// Arabic fonts draw a lam and the alef after it as one glyph. When PDFium turns a line from right to left, it also
// turns the two letters of that glyph around, and nobody would find the word.
const (
	alefs = "\u0622\u0623\u0625\u0627"
	lam   = '\u0644'
)

var alefBeforeLam = regexp.MustCompile("[" + alefs + "]" + string(lam))

// arabicText returns the text of a page with that many characters, and with lam before alef in each such glyph.
func (d *document) arabicText(page references.FPDF_TEXTPAGE, count int) (string, error) {
	var text, glyph []rune
	endGlyph := func() {
		if len(glyph) == 2 && strings.ContainsRune(alefs, glyph[0]) && glyph[1] == lam {
			slices.Reverse(glyph)
		}
		text = append(text, glyph...)
		glyph = glyph[:0]
	}
	var x, y float64 // the letters of a glyph have the same origin
	for index := range count {
		character, err := d.library.FPDFText_GetUnicode(&requests.FPDFText_GetUnicode{TextPage: page, Index: index})
		if err != nil {
			return "", err
		}
		origin, err := d.library.FPDFText_GetCharOrigin(&requests.FPDFText_GetCharOrigin{TextPage: page, Index: index})
		if err != nil {
			return "", err
		}
		if origin.X != x || origin.Y != y || character.Unicode <= ' ' {
			endGlyph()
		}
		x, y = origin.X, origin.Y
		glyph = append(glyph, rune(character.Unicode))
		if character.Unicode <= ' ' { // PDFium gives the spaces that it adds the origin of a neighbour
			endGlyph()
		}
	}
	endGlyph()
	return joinSurrogates(text), nil
}

// joinSurrogates accepts both forms in which PDFium returns characters beyond 16 bits: whole, or as two halves.
func joinSurrogates(characters []rune) string {
	var units []uint16
	for _, character := range characters {
		if utf16.IsSurrogate(character) {
			units = append(units, uint16(character))
		} else {
			units = utf16.AppendRune(units, character)
		}
	}
	return string(utf16.Decode(units))
}
