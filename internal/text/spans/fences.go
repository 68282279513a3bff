package spans

// Blocks of code. As in Slack, both fences may stand anywhere in their lines.

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	gtext "github.com/yuin/goldmark/text"
)

const shortestFence = "```"

// language matches what follows a fence and is not code yet.
var language = regexp.MustCompile(`^ ?(?:[A-Za-z][\w+#.-]{0,19})?$`)

// backticks returns the runs of backticks between two positions.
func backticks(source []byte, from, to int) (runs []gtext.Segment) {
	for {
		i := bytes.IndexByte(source[from:to], '`')
		if i < 0 {
			return runs
		}
		start := from + i
		from = to - len(bytes.TrimLeft(source[start:to], "`"))
		runs = append(runs, gtext.NewSegment(start, from))
	}
}

// isApostrophe reports whether the backtick at a position is an apostrophe in a word, as some keyboards type it.
func isApostrophe(text string, at int) bool {
	return cased(last(text[:at])) && !strings.HasPrefix(text[at:], shortestFence)
}

// pairBackticks returns the code within a part of a line, and the fences that have no partner there.
func (n *notes) pairBackticks(source []byte, from, to int) (code, fences []gtext.Segment) {
	runs := backticks(source, from, to)
	for len(runs) > 0 {
		opener := runs[0]
		runs = runs[1:]
		if isApostrophe(n.text, opener.Start) {
			continue
		}
		if i := slices.IndexFunc(runs, func(r gtext.Segment) bool { return r.Len() == opener.Len() }); i >= 0 {
			code = append(code, gtext.NewSegment(opener.Start, runs[i].Stop))
			runs = runs[i+1:]
		} else if opener.Len() >= len(shortestFence) {
			fences = append(fences, opener)
		}
	}
	return code, fences
}

// fenceIndex has the positions of the fences of a text that have no partner in their lines. What follows a fence within
// a line decides what it means.
type fenceIndex struct {
	all      []int
	byLength map[int][]int
	alone    []int // those with no more than a language in their lines
}

func (n *notes) indexFences(source []byte) fenceIndex {
	index := fenceIndex{byLength: map[int][]int{}}
	for from, to := 0, 0; from < len(source); from = to {
		to = lineEnd(source, from)
		if !bytes.Contains(source[from:to], []byte(shortestFence)) {
			continue
		}
		_, fences := n.pairBackticks(source, from, to)
		for _, f := range fences {
			index.all = append(index.all, f.Start)
			index.byLength[f.Len()] = append(index.byLength[f.Len()], f.Start)
			if len(bytes.Trim(source[from:f.Start], " \t>")) == 0 && isLanguage(n.text[f.Stop:to]) {
				index.alone = append(index.alone, f.Start)
			}
		}
	}
	return index
}

func isLanguage(text string) bool { return language.MatchString(strings.TrimRight(text, " \t\r\n")) }

// positionsFrom returns those of some sorted positions that are not before one.
func positionsFrom(positions []int, from int) []int {
	i, _ := slices.BinarySearch(positions, from)
	return positions[i:]
}

// hasPartner reports whether the next fence from a position on has a length, and is not needed to begin another block.
func (x fenceIndex) hasPartner(length, from int) bool {
	same := positionsFrom(x.byLength[length], from)
	return len(same)%2 == 1 && same[0] == positionsFrom(x.all, from)[0]
}

// openFence describes the block of code that is being read.
type openFence struct {
	length int
	alone  bool // its fence has no more than a language in its line, as in CommonMark
	lazy   bool // it began after text, and goes on to its partner even without the margin of a list or a quotation
}

// fence is the parser for blocks of code.
type fence struct{}

func (fence) Trigger() []byte                              { return nil }
func (fence) CanInterruptParagraph() bool                  { return true }
func (fence) CanAcceptIndentedLine() bool                  { return true }
func (fence) Close(ast.Node, gtext.Reader, parser.Context) {}

func (fence) Open(parent ast.Node, r gtext.Reader, pc parser.Context) (ast.Node, parser.State) {
	n, source := notesOf(pc), r.Source()
	line, from := rest(r)
	_, seg := r.PeekLine()
	if parent.Kind() == ast.KindList || seg.Stop == len(source) || !bytes.Contains(line, []byte(shortestFence)) {
		return nil, parser.NoChildren
	}
	_, fences := n.pairBackticks(source, from, seg.Stop)
	if len(fences) == 0 {
		return nil, parser.NoChildren
	}
	opener := fences[0]
	beginsLine := opener.Start == from && seg.Start != n.afterFence
	needsNoPartner := beginsLine && pc.BlockIndent() < 4 && !bytes.Contains(line[opener.Len():], []byte("`"))
	if !needsNoPartner && !n.fences.hasPartner(opener.Len(), seg.Stop) {
		return nil, parser.NoChildren
	}
	if opener.Start > from {
		before := ast.NewTextBlock()
		before.Lines().Append(gtext.NewSegment(seg.Start, opener.Start))
		parent.AppendChild(parent, before)
	}
	block := ast.NewFencedCodeBlock(nil)
	hasCode := !isLanguage(n.text[opener.Stop:seg.Stop])
	n.marks[block] = opener.WithStop(seg.Stop)
	if hasCode {
		n.marks[block] = opener
		block.Lines().Append(gtext.NewSegment(opener.Stop, seg.Stop))
	}
	n.open = openFence{length: opener.Len(), alone: beginsLine && !hasCode, lazy: !beginsLine}
	return block, parser.NoChildren
}

func (fence) Continue(block ast.Node, r gtext.Reader, pc parser.Context) parser.State {
	n := notesOf(pc)
	line, from := rest(r)
	_, seg := r.PeekLine()
	closer, ok := n.closingFence(r.Source(), from, from+len(line))
	if !ok {
		block.Lines().Append(gtext.NewSegment(seg.Start, seg.Stop))
		r.AdvanceToEOL()
		return parser.Continue | parser.NoChildren
	}
	n.open = openFence{}
	if closer.Start > from {
		block.Lines().Append(gtext.NewSegment(seg.Start, closer.Start))
		n.withoutLanguage(block)
	}
	if closer.Stop == from+len(line) {
		n.ends[block] = seg.Stop
		r.AdvanceToEOL()
		return parser.Close
	}
	n.afterFence = seg.Stop - len(strings.TrimLeft(n.text[closer.Stop:seg.Stop], " \t"))
	n.ends[block] = n.afterFence
	r.Advance(seg.Padding + n.afterFence - seg.Start)
	return parser.Close
}

// closingFence returns the fence that ends the open block, if a line has one. The line is without blanks at its ends.
func (n *notes) closingFence(source []byte, from, to int) (gtext.Segment, bool) {
	tooShort := func(r gtext.Segment) bool { return r.Len() < n.open.length }
	runs := slices.DeleteFunc(backticks(source, from, to), tooShort)
	if len(runs) == 0 {
		return gtext.Segment{}, false
	}
	closer := runs[0]
	switch {
	case closer.Stop == to:
		return closer, true
	case len(runs)%2 == 0 && source[closer.Stop] != ' ': // the code has ```this``` in it
		return closer, false
	}
	endsLater := n.open.alone && len(positionsFrom(n.fences.alone, to))%2 == 1
	return closer, !endsLater
}

// withoutLanguage makes code of the word after a block's first fence. A block that ends in a line of its code is
// written as in Slack, which has no languages.
func (n *notes) withoutLanguage(block ast.Node) {
	open := n.marks[block]
	word := strings.TrimLeft(n.text[open.Start:open.Stop], "`")
	if strings.TrimSpace(word) != "" {
		n.marks[block] = gtext.NewSegment(open.Start, open.Stop-len(word))
		block.Lines().Unshift(gtext.NewSegment(open.Stop-len(word), open.Stop))
	}
}
