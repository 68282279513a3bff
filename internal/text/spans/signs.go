package spans

// The marks of lists and quotations are also the signs of figures: "- 250k" is a loss, and "> 5 million" a limit.

import (
	"bytes"
	"regexp"
)

// figure matches the beginning of an amount, which may be emphasized.
const figure = `(?:\*{1,3}|_{1,2}|\x60)?[-+−~≈=(]? ?(?:[A-Z]{0,3}\p{Sc}|[A-Z]{3})? ?[.,]?\p{Nd}`

var (
	signedFigure = regexp.MustCompile(`^[-+*>][ \t]+` + figure)
	// quotedList matches a quotation of a list, whose number or dash is no part of a figure.
	quotedList = regexp.MustCompile(`^>[ \t]+(?:\d+[.)]|[-+])[ \t]`)
	// rowOfSigns matches "- - -", and the beginning of a line of a crontab.
	rowOfSigns = regexp.MustCompile(`^[-+*][ \t]+(?:[-+*](?:\s|$)|\*/\d)`)
)

// markedLines are consecutive lines that all begin with a bullet, or all with the mark of a quotation.
type markedLines struct {
	end         int
	onlyFigures bool
}

// isSign reports whether the mark at a position is a sign, and begins no list or quotation. A mark before a figure is
// one, unless the following lines show that a list or a quotation is meant.
func (n *notes) isSign(source []byte, at int) bool {
	line := source[at:lineEnd(source, at)]
	if rowOfSigns.Match(line) {
		return true
	}
	if !isFigure(line) {
		return false
	}
	known, marks := &n.bulletLines, "-+*"
	if line[0] == '>' {
		known, marks = &n.quoteLines, ">"
	}
	if at >= known.end {
		*known = readMarkedLines(source, at, marks)
	}
	return known.onlyFigures
}

func isFigure(line []byte) bool { return signedFigure.Match(line) && !quotedList.Match(line) }

// readMarkedLines reads the lines from a position on that begin with one of some marks, up to the first that is no
// figure.
func readMarkedLines(source []byte, from int, marks string) markedLines {
	end := from
	for line := range bytes.Lines(source[from:]) {
		text := bytes.TrimLeft(line, " \t")
		if len(text) < 2 || !bytes.ContainsAny(text[:1], marks) || text[1] != ' ' && text[1] != '\t' {
			break
		}
		if !isFigure(text) && !rowOfSigns.Match(text) {
			return markedLines{end: end}
		}
		end += len(line)
	}
	return markedLines{end: end, onlyFigures: true}
}

// lineEnd returns where the next line after a position begins.
func lineEnd(source []byte, at int) int {
	if i := bytes.IndexByte(source[at:], '\n'); i >= 0 {
		return at + i + 1
	}
	return len(source)
}
