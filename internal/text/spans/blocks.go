package spans

// Markup is CommonMark as goldmark reads it, without the parts that would change what people type into a chat: headings, rules, HTML,
// entities, images, references, indented code and lines that go on lazily. A backslash always stays. Only positions are taken from goldmark.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	gtext "github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// The work of goldmark for a line grows with its length times its marks, and times the blocks around it.
const (
	mostMarks = 256 // in a line; one with more has no markup within it
	deepest   = 12  // blocks in each other, of which a list takes two; further marks are text
)

var commonMark = parser.NewParser(
	parser.WithBlockParsers(
		util.Prioritized(tableParser{}, 0),
		util.Prioritized(container{parser.NewListParser()}, 1),
		util.Prioritized(container{parser.NewListItemParser()}, 2),
		util.Prioritized(container{parser.NewBlockquoteParser()}, 3),
		util.Prioritized(fence{}, 4),
		util.Prioritized(oneLine{parser.NewParagraphParser()}, 5)),
	parser.WithInlineParsers(util.Prioritized(codeSpan{parser.NewCodeSpanParser()}, 1), util.Prioritized(labelled{parser.NewLinkParser()}, 2),
		util.Prioritized(autolink{}, 3), util.Prioritized(emphasis{}, 4)))

// notes has the positions that goldmark's tree lacks.
type notes struct {
	text   string
	places []place
	marks  map[ast.Node]gtext.Segment // that begin blocks
	ends   map[ast.Node]int           // of the closing fences

	fences     fenceIndex
	open       openFence
	afterFence int // where the text begins that follows the last closing fence in its line; -1 before the first one
	cells      int // of all tables

	bulletLines, quoteLines markedLines // the last ones that were read
}

var notesKey = parser.NewContextKey()

func notesOf(pc parser.Context) *notes { return pc.Get(notesKey).(*notes) }

func (n *notes) add(from, to int, s Span) { n.places = append(n.places, place{from, to, s}) }

// guarded is formatted for texts of anybody. Every node parses every message, so a fault of the library must not end them all.
func guarded(text string, found []place) (all []Span, ok bool) {
	defer func() { _ = recover() }()
	return formatted(text, found)
}

// formatted returns the spans of a text with its markup. found are its links and mentions.
func formatted(text string, found []place) (all []Span, ok bool) {
	if !mayHaveMarkup(text) {
		return nil, false
	}
	n := &notes{text: text, marks: map[ast.Node]gtext.Segment{}, ends: map[ast.Node]int{}, afterFence: -1}
	source := masked(text, found)
	n.fences = n.indexFences(source)
	pc := parser.NewContext()
	pc.Set(notesKey, n)
	root := commonMark.Parse(gtext.NewReader(source), parser.WithContext(pc))
	c := &cutter{text: text, places: append(n.places, found...)}
	slices.SortStableFunc(c.places, func(a, b place) int { return cmp.Compare(a.from, b.from) })
	c.blocks(root, n)
	return c.finish(), len(c.all) <= mostSpans
}

// mayHaveMarkup spares most messages the parser.
func mayHaveMarkup(text string) bool {
	for line := range strings.Lines(text) {
		if strings.ContainsAny(line, "*_~`[<|") ||
			strings.ContainsRune(">-+.)", first(strings.TrimLeft(line, " \t0123456789"))) {
			return true
		}
	}
	return false
}

// masked returns a text of the same length for goldmark, with letters in the place of what must not be markup.
func masked(text string, found []place) []byte {
	source := []byte(text)
	for _, p := range found {
		for i := p.from; i < p.to; i++ {
			source[i] = 'x'
		}
	}
	var marks []int
	for line := range bytes.Lines(source) {
		marks = marks[:0]
		for i, b := range line {
			if b == '*' || b == '_' || b == '~' || b == '`' || b == '[' {
				marks = append(marks, i)
			}
		}
		if len(marks) > mostMarks {
			for _, i := range marks {
				line[i] = 'x'
			}
		}
	}
	return source
}

// blocks cuts the blocks in a node.
func (c *cutter) blocks(parent ast.Node, n *notes) {
	for node := parent.FirstChild(); node != nil; node = node.NextSibling() {
		var style string
		switch v := node.(type) {
		case *table:
			c.table(v)
			continue
		case *ast.Blockquote:
			style = Quote
		case *ast.ListItem:
			style = Item
		case *ast.FencedCodeBlock:
			style = Block
		case *ast.List:
			if style = Bullets; v.IsOrdered() {
				style = Numbers
			}
		default:
			c.lines(node)
			continue
		}
		c.gap(n.marks[node].Start)
		c.cut(n.marks[node].Stop, Span{Type: Open, Style: style})
		c.lines(node)
		c.blocks(node, n)
		c.cut(n.ends[node], Span{Type: Close})
	}
}

// lines cuts the lines of a block, each with its line feed.
func (c *cutter) lines(node ast.Node) {
	for i := range node.Lines().Len() {
		line := node.Lines().At(i)
		c.gap(line.Start)
		c.words(line.Stop)
	}
}

// gap cuts what is between blocks: empty lines, indentation, and the marks with which quotations go on.
func (c *cutter) gap(to int) {
	style, quoted := "", slices.Contains(c.styles, Quote)
	if len(c.styles) > 0 {
		style = c.styles[len(c.styles)-1]
	} else if c.at < to {
		c.cut(c.at+strings.LastIndexByte(c.text[c.at:to], '\n')+1, Span{Type: Text})
	}
	for c.at < to {
		kind := Text
		if b := c.text[c.at]; b == ' ' || b == '\t' || b == '>' && quoted || b == '\n' && (style == Bullets || style == Numbers) {
			kind = Markup
		}
		c.cut(c.at+1, Span{Type: kind})
	}
}

// rest returns the rest of the reader's line without the blanks around it, and where that begins.
func rest(r gtext.Reader) (line []byte, from int) {
	_, seg := r.PeekLine()
	line = bytes.TrimLeft(r.Source()[seg.Start:seg.Stop], " \t")
	return bytes.TrimRight(line, " \t\r\n"), seg.Stop - len(line)
}

// container is a list, an item or a quotation. A quotation needs a blank after its mark, unlike ">5" or ">>> prompt". Neither it nor a list
// begins with an empty line.
type container struct{ parser.BlockParser }

func (p container) Open(parent ast.Node, r gtext.Reader, pc parser.Context) (ast.Node, parser.State) {
	line, from := rest(r)
	if !notesOf(pc).mayBeMark(parent, r.Source(), from) {
		return nil, parser.NoChildren
	}
	mark := bytes.IndexAny(line, " \t")
	number, was := r.Position()
	node, state := p.BlockParser.Open(parent, r, pc)
	switch node.(type) {
	case nil:
		return nil, state
	case *ast.ListItem:
		if mark < 0 {
			mark = len(line)
		}
	default:
		if mark < 0 || line[0] == '>' && mark > 1 || depth(parent) >= deepest {
			r.SetPosition(number, was)
			return nil, parser.NoChildren
		}
		if line[0] != '>' {
			mark = 0 // it belongs to the item
		}
	}
	notesOf(pc).marks[node] = gtext.NewSegment(from, from+mark)
	return node, state
}

// mayBeMark reports whether a list, an item or a quotation can begin at a position.
func (n *notes) mayBeMark(parent ast.Node, source []byte, at int) bool {
	switch {
	case parent.Kind() == ast.KindList:
		return true // its next item
	case parent.Kind() == ast.KindListItem && !parent.HasChildren() && rowOfSigns.Match(source[n.marks[parent].Start:]):
		return false
	}
	return at != n.afterFence && !n.isSign(source, at)
}

func (p container) Continue(node ast.Node, r gtext.Reader, pc parser.Context) parser.State {
	if notesOf(pc).open.lazy && !hasMargin(node, r) {
		return parser.Continue | parser.HasChildren
	}
	if node.Kind() == ast.KindBlockquote && !hasMargin(node, r) {
		return parser.Close
	}
	return p.BlockParser.Continue(node, r, pc)
}

// hasMargin reports whether the reader's line has the mark of a quotation, or the indentation of an item.
func hasMargin(node ast.Node, r gtext.Reader) bool {
	whole, _ := r.PeekLine()
	line, _ := rest(r)
	indent, _ := util.IndentWidth(whole, r.LineOffset())
	switch v := node.(type) {
	case *ast.Blockquote:
		return indent < 4 && bytes.HasPrefix(line, []byte(">")) && (len(line) == 1 || util.IsSpace(line[1]))
	case *ast.ListItem:
		return len(line) > 0 && indent >= v.Offset
	}
	return false
}

func depth(node ast.Node) (n int) {
	for ; node.Parent() != nil; node = node.Parent() {
		n++
	}
	return n
}

// oneLine is a paragraph of a single line, with its indentation and its line feed. So what follows a quotation is no part of it, and marks
// in different lines do not find each other.
type oneLine struct{ parser.BlockParser }

func (p oneLine) Open(parent ast.Node, r gtext.Reader, pc parser.Context) (ast.Node, parser.State) {
	if parent.Kind() == ast.KindList {
		return nil, parser.NoChildren
	}
	node, state := p.BlockParser.Open(parent, r, pc)
	if node != nil {
		line := node.Lines().At(0)
		node.Lines().Set(0, gtext.NewSegment(line.Start, line.Stop)) // without the blanks that stand for a part of a tab
	}
	return node, state
}

func (oneLine) Continue(ast.Node, gtext.Reader, parser.Context) parser.State { return parser.Close }
func (oneLine) Close(ast.Node, gtext.Reader, parser.Context)                 {}
func (oneLine) CanInterruptParagraph() bool                                  { return true }
func (oneLine) CanAcceptIndentedLine() bool                                  { return true }
