package spans

// Tables are those of GitHub, with these differences: a row keeps the cells that its header lacks, code keeps its bars,
// and a line that does not look like the header ends the table.

import (
	"bytes"
	"regexp"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	gtext "github.com/yuin/goldmark/text"
)

// escape is the text of the Markup before a bar that is part of a cell.
const escape = `\`

var (
	kindTable    = ast.NewNodeKind("SpansTable")
	delimiterRow = regexp.MustCompile(`^\|?[ \t]*:?-+:?[ \t]*(?:\|[ \t]*:?-+:?[ \t]*)*\|?$`)
)

// table is a node whose children are its cells, so that goldmark finds the markup in them.
type table struct {
	ast.BaseBlock
	rows   []row
	framed bool // its header begins with a bar
}

func (*table) Kind() ast.NodeKind              { return kindTable }
func (t *table) Dump(source []byte, level int) { ast.DumpHelper(t, source, level, nil, nil) }

// row is a line of a table. The header includes the delimiter row.
type row struct {
	from, to int
	cells    []gtext.Segment // without the blanks around them
	escapes  []int
}

// splitRow returns the cells of a line, none if it has no bar. It stops at more cells than a text can have spans.
func (n *notes) splitRow(source []byte, line gtext.Segment) row {
	text := trimmed(source, line.Start, line.Stop)
	r := row{from: text.Start, to: line.Stop}
	code, _ := n.pairBackticks(source, text.Start, text.Stop)
	start := text.Start
	for i := text.Start; i < text.Stop && len(r.cells) <= mostSpans; i++ {
		if len(code) > 0 && i == code[0].Stop {
			code = code[1:]
		}
		switch {
		case source[i] != '|':
		case i > text.Start && n.text[i-1] == escape[0]:
			r.escapes = append(r.escapes, i-1)
		case len(code) > 0 && i > code[0].Start:
		case i == text.Start:
			start = i + 1
		default:
			r.cells = append(r.cells, trimmed(source, start, i))
			start = i + 1
		}
	}
	if text.Start < start && start < text.Stop {
		r.cells = append(r.cells, trimmed(source, start, text.Stop))
	}
	return r
}

// trimmed returns a part of a text without the blanks at its ends.
func trimmed(source []byte, from, to int) gtext.Segment {
	from = to - len(bytes.TrimLeft(source[from:to], " \t"))
	return gtext.NewSegment(from, from+len(bytes.TrimRight(source[from:to], " \t\r\n")))
}

// addRow appends a row to a table.
func (n *notes) addRow(t *table, r row) {
	if n.cells > mostSpans {
		return // the text will be shown as it was typed
	}
	n.cells += len(r.cells)
	t.rows = append(t.rows, r)
	for _, content := range r.cells {
		cell := ast.NewTextBlock()
		cell.Lines().Append(content)
		t.AppendChild(t, cell)
	}
	for _, at := range r.escapes {
		n.add(at, at+1, Span{Type: Markup, Text: escape})
	}
}

// tableParser begins a table at its delimiter row, and takes the line before that for the header.
type tableParser struct{}

func (tableParser) Trigger() []byte                              { return []byte{'|', '-', ':'} }
func (tableParser) CanInterruptParagraph() bool                  { return true }
func (tableParser) CanAcceptIndentedLine() bool                  { return true }
func (tableParser) Close(ast.Node, gtext.Reader, parser.Context) {}

func (tableParser) Open(parent ast.Node, r gtext.Reader, pc parser.Context) (ast.Node, parser.State) {
	above := pc.LastOpenedBlock().Node
	line, _ := rest(r)
	if above == nil || !ast.IsParagraph(above) || above.Parent() != parent || !delimiterRow.Match(line) {
		return nil, parser.NoChildren
	}
	n, source := notesOf(pc), r.Source()
	_, seg := r.PeekLine()
	header := n.splitRow(source, above.Lines().At(0))
	if len(header.cells) == 0 || len(header.cells) != len(n.splitRow(source, seg).cells) {
		return nil, parser.NoChildren
	}
	above.Lines().Clear()
	header.to = seg.Stop
	t := &table{framed: source[header.from] == '|'}
	n.addRow(t, header)
	return t, parser.NoChildren
}

func (tableParser) Continue(node ast.Node, r gtext.Reader, pc parser.Context) parser.State {
	n, source := notesOf(pc), r.Source()
	line, _ := rest(r)
	t, ok := node.(*table)
	if !ok || t.framed && !bytes.HasPrefix(line, []byte("|")) || bytes.HasPrefix(line, []byte(shortestFence)) {
		return parser.Close
	}
	_, seg := r.PeekLine()
	next := n.splitRow(source, seg)
	if len(next.cells) == 0 {
		return parser.Close
	}
	n.addRow(t, next)
	r.AdvanceToEOL()
	return parser.Continue | parser.NoChildren
}

// table cuts a table.
func (c *cutter) table(t *table) {
	if len(t.rows) == 0 {
		return
	}
	c.gap(t.rows[0].from)
	c.cut(c.at, Span{Type: Open, Style: Table})
	for _, r := range t.rows {
		c.gap(r.from)
		for _, cell := range r.cells {
			c.cut(cell.Start, Span{Type: Cell})
			c.words(cell.Stop)
		}
		c.cut(r.to, Span{Type: Row})
	}
	c.cut(c.at, Span{Type: Close})
}
