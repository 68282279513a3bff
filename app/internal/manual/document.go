package manual

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// document is a parsed page.
type document struct {
	source   []byte
	html     string
	sections []section // never empty
}

// section is a heading with the text up to the next heading.
type section struct {
	title, anchor string
	level         int
	start         int    // offset of the heading's line in the source
	text          string // without markup
}

// newMarkdown returns a converter that omits raw HTML, and writes no style attributes, which the policy forbids.
func newMarkdown() goldmark.Markdown {
	tables := extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))
	return goldmark.New(goldmark.WithExtensions(tables, extension.Strikethrough))
}

func parse(file string, source []byte) *document {
	markdown := newMarkdown()
	root := markdown.Parser().Parse(text.NewReader(source))
	sections := splitSections(root, source)
	if len(sections) == 0 {
		sections = []section{{title: file}}
	}
	rewriteLinks(root, file)
	var html strings.Builder
	if err := markdown.Renderer().Render(&html, source, root); err != nil {
		panic(err) // a builder does not fail
	}
	return &document{source: source, html: html.String(), sections: sections}
}

// splitSections returns the sections of a page, and gives each heading its anchor as id.
func splitSections(root ast.Node, source []byte) (sections []section) {
	anchors := anchorSet{}
	for block := root.FirstChild(); block != nil; block = block.NextSibling() {
		content := plainText(block, source)
		if heading, ok := block.(*ast.Heading); ok && content != "" {
			anchor := anchors.add(content)
			heading.SetAttributeString("id", []byte(anchor))
			start := bytes.LastIndexByte(source[:heading.Lines().At(0).Start], '\n') + 1
			sections = append(sections, section{title: content, anchor: anchor, level: heading.Level, start: start})
		} else if len(sections) > 0 {
			sections[len(sections)-1].text += content + " "
		}
	}
	return sections
}

// anchorSet counts the uses of each anchor in a page.
type anchorSet map[string]int

var notInAnchor = regexp.MustCompile(`[^\pL\pN_ -]`)

// add returns the anchor that GitHub gives the next heading with this title.
func (used anchorSet) add(title string) string {
	anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
	earlier := used[anchor]
	used[anchor]++
	if earlier > 0 {
		return fmt.Sprintf("%s-%d", anchor, earlier)
	}
	return anchor
}

// plainText returns the words of a node without markup, on one line.
func plainText(node ast.Node, source []byte) string {
	var out strings.Builder
	for _, n := range descendants(node) {
		if n.Type() == ast.TypeBlock {
			out.WriteByte(' ')
		}
		switch n := n.(type) {
		case *ast.FencedCodeBlock, *ast.CodeBlock:
			out.Write(n.Lines().Value(source))
		case *ast.AutoLink:
			out.Write(n.Label(source))
		case *ast.Text:
			value := n.Value(source)
			if !n.IsRaw() {
				value = util.UnescapePunctuations(value)
			}
			out.Write(value)
			if n.SoftLineBreak() || n.HardLineBreak() {
				out.WriteByte(' ')
			}
		}
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

// descendants returns a node and all nodes below it, in the order of the text.
func descendants(node ast.Node) []ast.Node {
	all := []ast.Node{node}
	for child := node.FirstChild(); child != nil; child = child.NextSibling() {
		all = append(all, descendants(child)...)
	}
	return all
}
