package spans

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	gtext "github.com/yuin/goldmark/text"
)

func position(r gtext.Reader) int {
	_, seg := r.Position()
	return seg.Start
}

// inWord reports whether a mark beside a character is inside of a word. Scripts without spaces have marks anywhere.
func inWord(r rune) bool { return alphanumeric(r) && !joined(r) }

// codeSpan is code in a line.
type codeSpan struct{ parser.InlineParser }

func (p codeSpan) Parse(parent ast.Node, r gtext.Reader, pc parser.Context) ast.Node {
	n, from := notesOf(pc), position(r)
	if isApostrophe(n.text, from) {
		return nil
	}
	node := p.InlineParser.Parse(parent, r, pc)
	if node.Kind() == ast.KindCodeSpan {
		to := position(r)
		ticks := to - from - len(strings.TrimLeft(n.text[from:to], "`"))
		if padded(n.text[from+ticks : to-ticks]) {
			ticks++
		}
		n.add(from, from+ticks, Span{Type: Open, Style: Code})
		n.add(to-ticks, to, Span{Type: Close})
	}
	return node
}

// padded reports whether code has a blank at both ends, to keep a backtick at its edge from those around it.
func padded(code string) bool {
	inner := strings.Trim(code, " ")
	return strings.HasPrefix(code, " ") && strings.HasSuffix(code, " ") && strings.Trim(inner, "`") != inner
}

// labelled is [label](address). With an address that is no target, a title or an empty label it stays text, so it can hide nothing.
type labelled struct{ parser.InlineParser }

func (labelled) Trigger() []byte { return []byte{'[', ']'} }

func (p labelled) CloseBlock(parent ast.Node, r gtext.Reader, pc parser.Context) {
	p.InlineParser.(parser.CloseBlocker).CloseBlock(parent, r, pc)
}

func (p labelled) Parse(parent ast.Node, r gtext.Reader, pc parser.Context) ast.Node {
	n, middle := notesOf(pc), position(r)
	node := p.InlineParser.Parse(parent, r, pc)
	if node == nil || node.Kind() != ast.KindLink {
		return node
	}
	from, to := node.Pos(), position(r)
	if url := target(n.text[middle+2 : to-1]); url != "" && strings.TrimSpace(n.text[from+1:middle]) != "" {
		n.add(from, from+1, Span{Type: Open, Style: Label, URL: url})
		n.add(middle, middle+2, Span{Type: Close})
		n.add(middle+2, to-1, Span{Type: Link, URL: url})
		n.add(to-1, to, Span{Type: Markup})
	}
	return node
}

// autolink is an address in angle brackets.
type autolink struct{}

func (autolink) Trigger() []byte { return []byte{'<'} }

func (autolink) Parse(_ ast.Node, r gtext.Reader, pc parser.Context) ast.Node {
	n, from := notesOf(pc), position(r)+1
	to := from + strings.IndexFunc(n.text[from:], Delimits)
	if to < from || n.text[to] != '>' || target(n.text[from:to]) == "" {
		return nil
	}
	n.add(from-1, from, Span{Type: Markup})
	n.add(from, to, Span{Type: Link, URL: target(n.text[from:to])})
	n.add(to, to+1, Span{Type: Markup})
	r.Advance(to + 2 - from)
	return ast.NewString(nil)
}

// emphasis is *, _ and ~~ at the edges of words. In 2*3*4, (a)*(b)*(c), /*this*/ and src/*/*.go they are text.
type emphasis struct{}

// special matches a name such as __init__.
var special = regexp.MustCompile(`^__\w+__`)

func (emphasis) Trigger() []byte { return []byte{'*', '_', '~'} }

func (emphasis) Parse(parent ast.Node, r gtext.Reader, pc parser.Context) ast.Node {
	line, seg := r.PeekLine()
	marks := &run{notes: notesOf(pc), from: seg.Start}
	d := parser.ScanDelimiter(line, r.PrecendingCharacter(), 1, marks)
	marks.to = marks.from + d.Length
	d.Segment = gtext.NewSegment(marks.from, marks.to)
	within := parent.Lines().At(0) // a line, or a cell of a table
	before := last(marks.text[within.Start:marks.from])
	after := first(strings.TrimLeft(marks.text[marks.to:within.Stop], "*_~"))
	may := (d.Char != '~' || d.Length == 2) && !(d.Char == '_' && special.Match(line[:min(len(line), 64)]))
	d.CanOpen = d.CanOpen && may && edge(before, `([{"'`) && !strings.ContainsRune(`/\.,)]`, after)
	d.CanClose = d.CanClose && may && edge(after, `)]}"'.,;:!?-`) && !strings.ContainsRune(`/\([`, before)
	r.Advance(d.Length)
	pc.PushDelimiter(d)
	return d
}

// edge reports whether a word can begin or end beside a character. Of the punctuation of ASCII, only some can be there.
func edge(r rune, punctuation string) bool {
	if r < utf8.RuneSelf {
		return unicode.IsSpace(r) || strings.ContainsRune("*_~", r) || strings.ContainsRune(punctuation, r)
	}
	return !inWord(r)
}

// run is a row of equal marks. goldmark pairs them, and run notes where the pairs are.
type run struct {
	*notes
	from, to int  // of the marks that are not used yet
	closer   *run // which goldmark has last asked about
}

func (*run) IsDelimiter(byte) bool { return true }

// CanOpenCloser leaves faces such as *-* alone.
func (r *run) CanOpenCloser(opener, closer *parser.Delimiter) bool {
	r.closer = closer.Processor.(*run)
	inside := r.text[r.to:r.closer.from]
	return opener.Char == closer.Char && (len(inside) > 3 || strings.Trim(inside, "*_~-^") != "")
}

func (r *run) OnMatch(n int) ast.Node {
	style := Emphasis
	if r.text[r.to-1] == '~' {
		style = Struck
	} else if n == 2 {
		style = Strong
	}
	r.add(r.to-n, r.to, Span{Type: Open, Style: style})
	r.add(r.closer.from, r.closer.from+n, Span{Type: Close})
	r.to, r.closer.from = r.to-n, r.closer.from+n
	return ast.NewEmphasis(n)
}
