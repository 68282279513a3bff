package manual

import (
	"path"
	"sync"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
)

// Chapter is a heading of the index, with the pages that are listed below it.
type Chapter struct {
	Title   string
	Entries []Entry
}

// Entry is a page, with the title that the index gives it.
type Entry struct {
	Page  *Page
	Title string
}

// Contents returns the chapters in the order of the index. The caller must not change them.
func Contents() []Chapter { return contents() }

var contents = sync.OnceValue(func() (chapters []Chapter) {
	source := pageNamed("").document().source
	for _, node := range descendants(newMarkdown().Parser().Parse(text.NewReader(source))) {
		switch node := node.(type) {
		case *ast.Heading:
			if node.Level == 2 {
				chapters = append(chapters, Chapter{Title: plainText(node, source)})
			}
		case *ast.Link:
			page := pageNamed(nameOf(path.Join(path.Dir(indexFile), string(node.Destination))))
			if page != nil && len(chapters) > 0 {
				chapter := &chapters[len(chapters)-1]
				chapter.Entries = append(chapter.Entries, Entry{Page: page, Title: plainText(node, source)})
			}
		}
	}
	return chapters
})
