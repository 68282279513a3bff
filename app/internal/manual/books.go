package manual

import (
	"path"
	"strings"
	"sync"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
)

// A book is a part of the manual with its own readers. It is named by its index page, whose lists of links are its
// navigation.
type book string

const (
	mainBook         book = ""
	formatsBook      book = "spec"
	contributorsBook book = "develop"
)

// book returns the book that contains the page.
func (p *Page) book() book {
	folder, _, _ := strings.Cut(p.Name, "/")
	switch folder {
	case "spec":
		return formatsBook
	case "develop", "contributing", "log":
		return contributorsBook
	}
	return mainBook
}

func (p *Page) isIndex() bool { return p.Name == string(p.book()) }

// Chapter is a heading of an index, with the pages that are listed below it.
type Chapter struct {
	Title   string
	Entries []Entry
}

// Entry is a page, with the title that the index gives it.
type Entry struct {
	Page  *Page
	Title string
}

// Contents returns the chapters of all books, in the order of their indexes.
func Contents() (chapters []Chapter) {
	for _, b := range []book{mainBook, formatsBook, contributorsBook} {
		chapters = append(chapters, chaptersByBook()[b]...)
	}
	return chapters
}

var chaptersByBook = sync.OnceValue(func() map[book][]Chapter {
	chapters := map[book][]Chapter{}
	for _, page := range pages() {
		if page.isIndex() {
			chapters[page.book()] = chaptersOf(page)
		}
	}
	return chapters
})

func chaptersOf(index *Page) (chapters []Chapter) {
	source := index.document().source
	for _, node := range descendants(newMarkdown().Parser().Parse(text.NewReader(source))) {
		switch node := node.(type) {
		case *ast.Heading:
			if node.Level == 2 {
				chapters = append(chapters, Chapter{Title: plainText(node, source)})
			}
		case *ast.Link:
			page := pageNamed(nameOf(path.Join(path.Dir(index.file), string(node.Destination))))
			if page != nil && len(chapters) > 0 {
				chapter := &chapters[len(chapters)-1]
				chapter.Entries = append(chapter.Entries, Entry{Page: page, Title: plainText(node, source)})
			}
		}
	}
	return chapters
}
