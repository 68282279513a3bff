// Package manual gives access to the manual that is built into the program: as Markdown for `parley manual`, and as a
// site with navigation and search at /help. Nothing is parsed before it is asked for.
//
// A message points to the manual as 'parley manual PAGE#ANCHOR', and a web page as /help/PAGE#ANCHOR.
package manual

import (
	"io/fs"
	"path"
	"strings"
	"sync"

	"parley"
)

// Page is one Markdown file of the manual.
type Page struct {
	Name string // such as "operate/backup" or "changelog"; empty for the index

	file     string
	document func() *document
}

// pages returns all pages, sorted by file.
var pages = sync.OnceValue(func() (all []*Page) {
	err := fs.WalkDir(parley.Manual, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != ".md" {
			return err
		}
		source, err := parley.Manual.ReadFile(file)
		parseOnce := sync.OnceValue(func() *document { return parse(file, source) })
		all = append(all, &Page{Name: nameOf(file), file: file, document: parseOnce})
		return err
	})
	if err != nil {
		panic(err) // the files are in the program
	}
	return all
})

// nameOf returns the name of the page in a file. A README.md below docs has the name of its folder.
func nameOf(file string) string {
	name := strings.TrimSuffix(strings.ToLower(file), ".md")
	name = strings.TrimSuffix(name, "/readme")
	if name == "docs" {
		return ""
	}
	return strings.TrimPrefix(name, "docs/")
}

// pageNamed returns the page with exactly this name, or nil.
func pageNamed(name string) *Page {
	for _, page := range pages() {
		if page.Name == name {
			return page
		}
	}
	return nil
}

// Match is a page, and the anchor of the section that was asked for. The page may lack that section.
type Match struct {
	Page   *Page
	Anchor string
}

// Find returns what a person may mean by PAGE or PAGE#ANCHOR. PAGE is a name or a file, such as "operate/backup" or
// "docs/operate/backup.md", or the end of a name, such as "backup".
func Find(pointer string) (found []Match) {
	file, anchor, _ := strings.Cut(pointer, "#")
	name := nameOf(file)
	if page := pageNamed(name); page != nil {
		return []Match{{page, anchor}}
	}
	for _, page := range pages() {
		if path.Base(page.Name) == name {
			found = append(found, Match{page, anchor})
		}
	}
	return found
}

// Title returns the first heading of the page.
func (p *Page) Title() string { return p.document().sections[0].title }

// URL returns the path at which a node serves the page.
func (p *Page) URL() string { return path.Join(Path, p.Name) }

// Markdown returns the section with the anchor, including its subsections, or the whole page if anchor is empty.
// It returns false if the page has no such section.
func (p *Page) Markdown(anchor string) (string, bool) {
	doc := p.document()
	if anchor == "" {
		return string(doc.source), true
	}
	for i, wanted := range doc.sections {
		if wanted.anchor != anchor {
			continue
		}
		for _, next := range doc.sections[i+1:] {
			if next.level <= wanted.level {
				return string(doc.source[wanted.start:next.start]), true
			}
		}
		return string(doc.source[wanted.start:]), true
	}
	return "", false
}
