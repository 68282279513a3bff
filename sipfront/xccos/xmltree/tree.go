// Package xmltree parses a small XML document from an untrusted sender. It limits the size and depth of the document,
// and returns an index of its elements.
//
// The parser is stricter than encoding/xml: it refuses duplicate attributes, a second root, processing instructions and
// document types. It also needs less memory, because the index stores only positions, and all strings share one copy of
// the document. The package does no input or output.
package xmltree

import (
	"fmt"
	"strings"
)

// Limits for a body. With them a body needs at most eight times its own size in memory, and time that is linear in its size.
const (
	MaxBytes    = 1 << 20 // of a body
	MaxDepth    = 32      // nested elements, the root included
	MaxElements = 20000   // in a body
	MaxAttrs    = 64      // of one element
	MaxName     = 128     // bytes of an element's or attribute's name, prefix included
)

// maxBindings limits the namespace prefixes in scope, so that finding one is fast.
const maxBindings = 64

// Error says why a body was refused. Text names elements and attributes, but never quotes their content.
type Error struct {
	Code int // 400 malformed, 413 over a limit
	Text string
}

// Error returns the text.
func (e *Error) Error() string { return e.Text }

// Malformed returns an error with code 400.
func Malformed(format string, args ...any) *Error {
	return &Error{Code: 400, Text: fmt.Sprintf(format, args...)}
}

// TooLarge returns an error with code 413.
func TooLarge(format string, args ...any) *Error {
	return &Error{Code: 413, Text: fmt.Sprintf(format, args...)}
}

// Node is an element of a tree: its position in document order. Root is the first.
type Node int

// Root is the root element. As the result of a search it means that nothing was found.
const Root Node = 0

// node is an element. Positions are offsets in Tree.s, so a node always needs only 24 bytes.
type node struct {
	name     uint32 // position of the local name
	inner    uint32 // position of the content between the tags
	innerEnd uint32
	attr     uint32 // index of the first attribute
	end      uint32 // index after the last node of this subtree; nodes are in document order
	nameLen  uint8
	attrs    uint8
	foreign  bool // belongs to another namespace, so it is ignored
}

type attr struct {
	name, val, valEnd uint32
	nameLen           uint8
}

// in returns the name of the attribute with its prefix. s is the text that was parsed.
func (a *attr) in(s string) string { return s[a.name : a.name+uint32(a.nameLen)] }

// Tree is a body that is well-formed.
type Tree struct {
	s     string
	nodes []node
	attrs []attr
}

// Parse checks a body and creates its index. Elements of another namespace than ns are foreign. Elements without a
// namespace are not, because not all clients declare it. A first pass only checks and counts. So an invalid body is
// refused before any allocation, and a valid one needs two allocations of the right size.
func Parse(body []byte, ns string) (*Tree, *Error) {
	if len(body) > MaxBytes {
		return nil, TooLarge("the body has %d bytes; the maximum is %d", len(body), MaxBytes)
	}
	if err := checkChars(body); err != nil {
		return nil, err
	}
	s := string(body)
	count := scanner{s: s, ns: ns}
	if err := count.run(); err != nil {
		return nil, err
	}
	t := &Tree{s: s, nodes: make([]node, 0, count.elements), attrs: make([]attr, 0, count.attributes)}
	fill := scanner{s: s, ns: ns, t: t}
	if err := fill.run(); err != nil {
		return nil, err
	}
	return t, nil
}

// Local returns the name of a node without its prefix.
func (t *Tree) Local(i Node) string {
	n := &t.nodes[i]
	return t.s[n.name : n.name+uint32(n.nameLen)]
}

// Foreign reports whether a node belongs to another namespace.
func (t *Tree) Foreign(i Node) bool { return t.nodes[i].foreign }

// End returns the node after the subtree of i: its next sibling, or the end of its parent.
func (t *Tree) End(i Node) Node { return Node(t.nodes[i].end) }

// Attr returns an attribute of a node.
func (t *Tree) Attr(i Node, name string) (string, bool) {
	for _, a := range t.list(i) {
		if a.in(t.s) == name {
			return unescape(t.s[a.val:a.valEnd], true), true
		}
	}
	return "", false
}

// Values calls visit with the value of each attribute of a node, including namespace declarations.
func (t *Tree) Values(i Node, visit func(value string)) {
	for _, a := range t.list(i) {
		visit(unescape(t.s[a.val:a.valEnd], true))
	}
}

func (t *Tree) list(i Node) []attr {
	n := &t.nodes[i]
	return t.attrs[n.attr : n.attr+uint32(n.attrs)]
}

// Child returns the first child of i with this name that is not foreign, or Root.
func (t *Tree) Child(i Node, name string) Node { return t.find(i+1, t.End(i), name) }

// Sibling returns the next child of parent after i with this name that is not foreign, or Root.
func (t *Tree) Sibling(parent, i Node, name string) Node {
	return t.find(t.End(i), t.End(parent), name)
}

func (t *Tree) find(at, end Node, name string) Node {
	for ; at < end; at = t.End(at) {
		if !t.nodes[at].foreign && t.Local(at) == name {
			return at
		}
	}
	return Root
}

// Text returns all text in a node, including nested elements.
func (t *Tree) Text(i Node) string {
	s := t.s[t.nodes[i].inner:t.nodes[i].innerEnd]
	lt := strings.IndexByte(s, '<')
	if lt < 0 {
		return unescape(s, false)
	}
	var b strings.Builder
	for ; lt >= 0; lt = strings.IndexByte(s, '<') {
		b.WriteString(unescape(s[:lt], false))
		switch s = s[lt:]; {
		case strings.HasPrefix(s, "<!--"):
			s = s[len("<!--"):] // its end may overlap its start: <!-->
			s = s[strings.Index(s, "-->")+len("-->"):]
		case strings.HasPrefix(s, "<![CDATA["):
			end := strings.Index(s, "]]>")
			raw := strings.ReplaceAll(s[len("<![CDATA["):end], "\r\n", "\n")
			b.WriteString(strings.ReplaceAll(raw, "\r", "\n"))
			s = s[end+len("]]>"):]
		default:
			s = s[tagLen(s):]
		}
	}
	b.WriteString(unescape(s, false))
	return b.String()
}

// tagLen returns the length of the tag at the start of s. A quoted value may contain '>'.
func tagLen(s string) int {
	var quote byte
	for i := range len(s) {
		switch c := s[i]; {
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '"' || c == '\'':
			quote = c
		case c == '>':
			return i + 1
		}
	}
	return len(s)
}
