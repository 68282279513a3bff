package render

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"text/template"
	"text/template/parse"
	"unicode/utf8"
)

// Transform turns a document into text of another form with a template in the language of Go's text/template. The
// output depends only on the template and the document, and every run ends. So the language is restricted:
//
//   - What an action prints is escaped for XML and HTML, unless its pipeline ends with xml, csv, json or raw.
//   - There are no functions but those in transformFuncs and the template language's own and, or, not, len, index,
//     slice, eq, ne, lt, le, gt and ge. Functions and printing actions accept only texts, numbers and truth values: a
//     printed list or object would show how this program stores it, and even at which address.
//   - Every turn of a range, every call of a template and every function is counted, also by the size of its result. A
//     template that exceeds the limits fails.
type Transform struct {
	root    *template.Template
	guarded bool
}

// Guarded returns the transform with a function csv that applies Guard to texts.
func (t *Transform) Guarded() *Transform { return &Transform{t.root, true} }

// Limits of a transform.
const (
	MaxTransform   = 64 << 10  // bytes of the template
	MaxSteps       = 5_000_000 // of one document: seconds
	trialSteps     = 20_000    // for a small document
	MaxTransformed = 256 << 20 // bytes of output of one document
	maxMade        = 1 << 20   // bytes of a text that a function returns
	stepBytes      = 256       // bytes of text that count as one step
)

// ErrLimit says that a template uses too many steps or writes too much.
var ErrLimit = errors.New("the template exceeds its limits")

// stepFunc counts steps. A template that calls it only counts more of them.
const stepFunc = "step__"

// endings are the functions that turn off escaping.
var endings = map[string]bool{"xml": true, "html": true, "csv": true, "json": true, "raw": true}

// NewTransform parses a template.
func NewTransform(text string) (*Transform, error) {
	switch {
	case len(text) > MaxTransform:
		return nil, fmt.Errorf("the template has %d bytes; the maximum is %d", len(text), MaxTransform)
	case !utf8.ValidString(text):
		return nil, errors.New("template is not UTF-8")
	}
	t, err := template.New("template").Funcs(new(running).funcs()).Parse(text)
	if err != nil {
		return nil, err
	}
	if t.Tree == nil || t.Root == nil {
		return nil, errors.New("template is empty")
	}
	for _, one := range t.Templates() {
		if one.Tree == nil || one.Root == nil {
			continue
		}
		guard(one.Tree, one.Root)
		count(one.Tree, one.Root)
	}
	return &Transform{root: t}, nil
}

// Execute writes the output of the template for a document. ErrLimit and errors of the template are the same each time.
// Other errors are from w and ctx.
func (t *Transform) Execute(ctx context.Context, w io.Writer, document any, steps int) error {
	c, err := t.root.Clone()
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(w, 64<<10) // a template writes a few bytes at a time
	r := &running{ctx: ctx, steps: steps, w: out, left: MaxTransformed, guarded: t.guarded}
	err = c.Funcs(r.funcs()).Execute(r, document)
	if err == nil {
		r.err = out.Flush()
	}
	if r.err != nil { // an error of w or ctx is no error of the template
		return r.err
	}
	if err != nil {
		return &TemplateError{err}
	}
	return nil
}

// TemplateError is an error of the template. It is the same for the same document.
type TemplateError struct{ Err error }

// The messages of text/template that end with a Go type, which the author of a template does not know.
var (
	unknownField = regexp.MustCompile(`can't evaluate field (\S+) in type .*|(\S+) is an unexported field of .*`)
	absentObject = regexp.MustCompile(`nil pointer evaluating .*\.(\S+)`)
	wrongType    = regexp.MustCompile(`(wrong type for value; expected \w+); got .*`)
)

// Error returns one line.
func (e *TemplateError) Error() string {
	line := unknownField.ReplaceAllString(e.Err.Error(), "there is no field $1$2 here")
	line = absentObject.ReplaceAllString(line, "the object with the field $1 is absent; check for it with {{if}}")
	return wrongType.ReplaceAllString(line, "$1")
}

// Unwrap returns the reason.
func (e *TemplateError) Unwrap() error { return e.Err }

// guard adds escaping to the end of each pipeline that prints something.
func guard(tree *parse.Tree, n parse.Node) {
	walk(n, func(n parse.Node) {
		a, ok := n.(*parse.ActionNode)
		if !ok || len(a.Pipe.Decl) > 0 {
			return
		}
		last := a.Pipe.Cmds[len(a.Pipe.Cmds)-1]
		if id, ok := last.Args[0].(*parse.IdentifierNode); ok && endings[id.Ident] {
			return
		}
		a.Pipe.Cmds = append(a.Pipe.Cmds, command(tree, a.Pos, "xml"))
	})
}

// count adds a step before each action of a template or loop.
func count(tree *parse.Tree, root *parse.ListNode) {
	step := func(l *parse.ListNode) {
		pipe := &parse.PipeNode{NodeType: parse.NodePipe, Pos: l.Pos, Cmds: []*parse.CommandNode{command(tree, l.Pos, stepFunc)}}
		l.Nodes = append([]parse.Node{&parse.ActionNode{NodeType: parse.NodeAction, Pos: l.Pos, Pipe: pipe}}, l.Nodes...)
	}
	var lists []*parse.ListNode
	walk(root, func(n parse.Node) {
		if r, ok := n.(*parse.RangeNode); ok {
			lists = append(lists, r.List)
		}
	})
	for _, l := range lists {
		step(l)
	}
	step(root)
}

func command(tree *parse.Tree, pos parse.Pos, name string) *parse.CommandNode {
	id := parse.NewIdentifier(name).SetTree(tree).SetPos(pos)
	return &parse.CommandNode{NodeType: parse.NodeCommand, Pos: pos, Args: []parse.Node{id}}
}

func walk(n parse.Node, visit func(parse.Node)) {
	list := func(l *parse.ListNode) {
		if l != nil {
			for _, n := range l.Nodes {
				walk(n, visit)
			}
		}
	}
	branch := func(b *parse.BranchNode) { list(b.List); list(b.ElseList) }
	visit(n)
	switch n := n.(type) {
	case *parse.ListNode:
		list(n)
	case *parse.IfNode:
		branch(&n.BranchNode)
	case *parse.RangeNode:
		branch(&n.BranchNode)
	case *parse.WithNode:
		branch(&n.BranchNode)
	}
}

// running has the remaining limits of one execution.
type running struct {
	ctx     context.Context
	steps   int
	w       io.Writer
	left    int   // remaining bytes of output
	err     error // of w or ctx
	guarded bool
}

// Write implements io.Writer.
func (r *running) Write(p []byte) (int, error) {
	if r.left -= len(p); r.left < 0 {
		return 0, fmt.Errorf("%w: more than %d bytes of output", ErrLimit, MaxTransformed)
	}
	n, err := r.w.Write(p)
	if err != nil {
		r.err = err
	}
	return n, err
}

func (r *running) step(n int) error {
	if r.steps -= n; r.steps < 0 {
		return fmt.Errorf("%w: too many steps", ErrLimit)
	}
	if r.ctx != nil && r.steps&0xff < n {
		if err := r.ctx.Err(); err != nil {
			r.err = err
			return err
		}
	}
	return nil
}

// made counts a text that a function returned.
func (r *running) made(s string) (string, error) {
	if len(s) > maxMade {
		return "", fmt.Errorf("%w: a text of %d bytes", ErrLimit, len(s))
	}
	return s, r.step(1 + len(s)/stepBytes)
}

// plain refuses values that would not print the same everywhere.
func plain(values ...any) error {
	for _, v := range values {
		switch v.(type) {
		case string, bool, int, int64, uint64, nil:
		default:
			return errors.New("a list or an object cannot be printed: take one of its fields")
		}
	}
	return nil
}

func text(v any) (string, error) {
	if v == nil {
		return "", nil
	}
	if s, ok := v.(string); ok {
		return s, nil
	}
	return fmt.Sprint(v), plain(v)
}

// funcs are the functions of a template. Some replace those of the language.
func (r *running) funcs() template.FuncMap {
	// Escaping makes a text at most six times longer, and a message has at most 64,000 bytes, so only texts that
	// templates build can exceed maxMade.
	of := func(f func(string) string) func(any) (string, error) {
		return func(v any) (string, error) {
			s, err := text(v)
			if err != nil {
				return "", err
			}
			return r.made(f(s))
		}
	}
	gone := func(...any) (string, error) { return "", errors.New("this function is not available in templates") }
	xml := of(func(s string) string {
		return strings.ReplaceAll(string(AppendXML(nil, s)), "'", "&#39;")
	})
	cell := of(func(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` })
	sprint := func(f func(...any) string) func(...any) (string, error) {
		return func(v ...any) (string, error) {
			if err := plain(v...); err != nil {
				return "", err
			}
			return r.made(f(v...))
		}
	}
	return template.FuncMap{
		stepFunc: func() (string, error) { return "", r.step(1) },
		"xml":    xml,
		"html":   xml,
		"csv": func(v any) (string, error) {
			if s, ok := v.(string); ok && r.guarded {
				v = Guard(s)
			}
			return cell(v)
		},
		"json": func(v any) (string, error) {
			if err := plain(v); err != nil {
				return "", err
			}
			b, err := json.Marshal(v)
			if err != nil {
				return "", err
			}
			return r.made(string(b))
		},
		"raw":   of(func(s string) string { return s }),
		"lower": of(strings.ToLower),
		"upper": of(strings.ToUpper),
		"trim":  of(strings.TrimSpace),
		"replace": func(old, to, s string) (string, error) {
			if n := len(s) + strings.Count(s, old)*(len(to)-len(old)); n > maxMade {
				return "", fmt.Errorf("%w: a text of %d bytes", ErrLimit, n)
			}
			return r.made(strings.ReplaceAll(s, old, to))
		},
		"contains": func(part, s string) (bool, error) {
			return strings.Contains(s, part), r.step(1 + len(s)/stepBytes)
		},
		"add":     func(a, b int) int { return a + b },
		"print":   sprint(fmt.Sprint),
		"println": sprint(fmt.Sprintln),
		"printf": func(format string, v ...any) (string, error) {
			if err := plain(v...); err != nil {
				return "", err
			}
			// Each verb may ask for a million blanks.
			if strings.Count(format, "%") > 32 {
				return "", errors.New("printf: more than 32 verbs")
			}
			return r.made(fmt.Sprintf(format, v...))
		},
		"js": gone, "urlquery": gone, "call": gone,
	}
}

// Length returns the number of bytes that a template writes for a document.
func (t *Transform) Length(ctx context.Context, document any) (int, error) {
	var n counter
	err := t.Execute(ctx, &n, document, MaxSteps)
	return int(n), err
}

type counter int

func (c *counter) Write(p []byte) (int, error) {
	*c += counter(len(p))
	return len(p), nil
}

// Trial runs a template on a small document, with low limits.
func (t *Transform) Trial(document any) ([]byte, error) {
	var out bytes.Buffer
	err := t.Execute(context.Background(), &out, document, trialSteps)
	return out.Bytes(), err
}
