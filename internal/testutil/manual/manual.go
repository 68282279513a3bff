// Package manual gives tests the Markdown pages of the project, and the code that the pages show.
package manual

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
)

// Page is a Markdown file.
type Page struct {
	Name string // the path from the top of the project, such as docs/start/tour.md
	Text string
}

// Code is a fenced block of a page, or a text in backticks.
type Code struct {
	Place    string // the page and the line, for messages
	Inline   bool
	Language string // of a block, such as sh or text
	Text     string
}

// Root returns the top directory of the project.
func Root(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	t.Fatal("the test does not run inside the project")
	return ""
}

// Read returns one page.
func Read(t testing.TB, name string) Page {
	t.Helper()
	content, err := fs.ReadFile(os.DirFS(Root(t)), name)
	if err != nil {
		t.Fatal(err)
	}
	return Page{Name: name, Text: string(content)}
}

// Pages returns all pages, in whichever folder of the source they are.
func Pages(t testing.TB) (pages []Page) {
	t.Helper()
	notSource := []string{"bin", "dist", "node_modules", "testdata"}
	err := fs.WalkDir(os.DirFS(Root(t)), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if entry.IsDir() && (slices.Contains(notSource, entry.Name()) || strings.HasPrefix(entry.Name(), ".")) {
			return fs.SkipDir
		}
		if path.Ext(name) == ".md" {
			pages = append(pages, Read(t, name))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

// Code returns all code of the page, from top to bottom.
func (p Page) Code() (all []Code) {
	source := []byte(p.Text)
	place := func(offset int) string {
		return fmt.Sprintf("%s:%d", p.Name, 1+bytes.Count(source[:offset], []byte("\n")))
	}
	var visit func(ast.Node)
	visit = func(node ast.Node) {
		if block, ok := node.(*ast.FencedCodeBlock); ok && block.Lines().Len() > 0 {
			all = append(all, Code{Place: place(block.Lines().At(0).Start),
				Language: string(block.Language(source)), Text: string(block.Lines().Value(source))})
		}
		for child := node.FirstChild(); child != nil; child = child.NextSibling() {
			if words, ok := child.(*ast.Text); ok && node.Kind() == ast.KindCodeSpan {
				all = append(all, Code{Place: place(words.Segment.Start), Inline: true,
					Text: string(words.Value(source))})
			}
			visit(child)
		}
	}
	visit(goldmark.DefaultParser().Parse(text.NewReader(source)))
	return all
}

// Generated compares the part of a page that has this name with want. With update, it writes want there.
func Generated(t testing.TB, page, name, want string, update bool) {
	t.Helper()
	start, end := "<!-- "+name+", written by a test -->\n", "<!-- end -->"
	before, rest, _ := strings.Cut(Read(t, page).Text, start)
	have, after, ok := strings.Cut(rest, end)
	switch {
	case !ok:
		t.Errorf("%s has no place for the %s", page, name)
	case have == want:
	case !update:
		t.Errorf("%s has other %s than the code; run make update", page, name)
	default:
		if err := os.WriteFile(filepath.Join(Root(t), page), []byte(before+start+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
