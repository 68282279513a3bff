package pdf

import (
	"slices"
	"strings"
	"unicode"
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

// glyph has the characters that are drawn at one place, with their marks.
type glyph struct {
	text  []rune
	index int // of its first character on the page
	x, y  float64

	left, right, bottom, top float64
}

func (g glyph) isSpace() bool { return g.text[0] == ' ' }

// endsLine is also true of the characters that PDFium puts in the place of a hyphen and a line break.
func (g glyph) endsLine() bool { return g.text[0] < ' ' || g.text[0] == '\ufffe' }

// textInReadingOrder returns the text of a page with that many characters, some of which run from right to left.
func (d *document) textInReadingOrder(page references.FPDF_TEXTPAGE, count int) (string, error) {
	glyphs, err := d.readGlyphs(page, count)
	if err != nil {
		return "", err
	}
	for rest := glyphs; len(rest) > 0; {
		end := slices.IndexFunc(rest, glyph.endsLine)
		if end < 0 {
			end = len(rest)
		}
		if err := d.reorderLine(page, rest[:end]); err != nil {
			return "", err
		}
		rest = rest[min(end+1, len(rest)):]
	}
	var text []rune
	for _, g := range glyphs {
		text = append(text, g.text...)
	}
	return joinSurrogates(text), nil
}

func (d *document) reorderLine(page references.FPDF_TEXTPAGE, line []glyph) error {
	i := slices.IndexFunc(line, func(g glyph) bool { return isRightToLeft(g.text[0]) })
	if i < 0 {
		return nil
	}
	got, err := d.library.FPDFText_GetMatrix(&requests.FPDFText_GetMatrix{TextPage: page, Index: line[i].index})
	if err != nil {
		return err
	}
	sortAlongBaseline(line, float64(got.Matrix.A), float64(got.Matrix.B))
	return sortForReading(line)
}

func (d *document) readGlyphs(page references.FPDF_TEXTPAGE, count int) (glyphs []glyph, err error) {
	for index := range count {
		got, err := d.library.FPDFText_GetUnicode(&requests.FPDFText_GetUnicode{TextPage: page, Index: index})
		if err != nil {
			return nil, err
		}
		origin, err := d.library.FPDFText_GetCharOrigin(&requests.FPDFText_GetCharOrigin{TextPage: page, Index: index})
		if err != nil {
			return nil, err
		}
		box, err := d.library.FPDFText_GetCharBox(&requests.FPDFText_GetCharBox{TextPage: page, Index: index})
		if err != nil {
			return nil, err
		}
		next := glyph{text: []rune{rune(got.Unicode)}, index: index, x: origin.X, y: origin.Y,
			left: box.Left, right: box.Right, bottom: box.Bottom, top: box.Top}
		if len(glyphs) == 0 || !glyphs[len(glyphs)-1].absorb(next) {
			glyphs = append(glyphs, next)
		}
	}
	return glyphs, nil
}

// absorb adds the next character if it belongs to the glyph. The letters of a glyph have the same origin, but PDFium
// also gives the spaces that it adds the origin of a neighbour.
func (g *glyph) absorb(next glyph) bool {
	character := next.text[0]
	isElsewhere := (next.x != g.x || next.y != g.y) && !unicode.Is(unicode.Mn, character)
	switch {
	case isElsewhere || g.isSpace() || g.endsLine() || next.isSpace() || next.endsLine():
		return false
	case character == lam && len(g.text) == 1 && strings.ContainsRune(alefs, g.text[0]):
		g.text = []rune{lam, g.text[0]}
	default:
		g.text = append(g.text, character)
	}
	g.left, g.bottom = min(g.left, next.left), min(g.bottom, next.bottom)
	g.right, g.top = max(g.right, next.right), max(g.top, next.top)
	return true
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
