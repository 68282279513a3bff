package manual

import (
	_ "embed" // for the list of moves
	"path"
	"slices"
	"strings"
	"sync"
)

//go:embed moved.txt
var movedList string

// place is a page, or a section of it. It is written PAGE or PAGE#ANCHOR.
type place struct{ page, anchor string }

func parsePlace(pointer string) place {
	page, anchor, _ := strings.Cut(pointer, "#")
	return place{page, anchor}
}

// move says where the subject of an earlier release's page or section is now.
type move struct{ from, to place }

var moves = sync.OnceValue(func() (all []move) {
	for line := range strings.Lines(movedList) {
		if fields := strings.Fields(line); len(fields) == 2 && !strings.HasPrefix(line, "#") {
			all = append(all, move{from: parsePlace(fields[0]), to: parsePlace(fields[1])})
		}
	}
	return all
})

func movedFrom(earlier place) (now place, ok bool) {
	index := slices.IndexFunc(moves(), func(m move) bool { return m.from == earlier })
	if index < 0 {
		return place{}, false
	}
	return moves()[index].to, true
}

// locate returns the page and the anchor that a place leads to today. The page is nil if no release had that name.
func locate(wanted place) (page *Page, anchor string) {
	if now, ok := movedFrom(wanted); ok {
		return pageNamed(now.page), now.anchor
	}
	if now, ok := movedFrom(place{page: wanted.page}); ok {
		return pageNamed(now.page), wanted.anchor
	}
	return pageNamed(wanted.page), wanted.anchor
}

// earlierNamesEndingWith returns the names of moved pages that have this last part.
func earlierNamesEndingWith(last string) (names []string) {
	for _, m := range moves() {
		if m.from.anchor == "" && path.Base(m.from.page) == last {
			names = append(names, m.from.page)
		}
	}
	return names
}

// signpost leads from an earlier page to another page that has some of its sections now.
type signpost struct {
	Page    *Page
	Anchors []string // of the earlier page
}

// withEarlierAnchors returns the HTML of a page that was asked for under a name, with the anchors that this name had.
// Browsers do not send the anchor, so sections that are now on other pages get signposts.
func (p *Page) withEarlierAnchors(name string) (html string, signposts []signpost) {
	html = p.document().html
	for _, m := range moves() {
		if m.from.page != name || m.from.anchor == "" {
			continue
		}
		if m.to.page == p.Name {
			heading := ` id="` + m.to.anchor + `">`
			html = strings.Replace(html, heading, heading+`<span id="`+m.from.anchor+`"></span>`, 1)
			continue
		}
		index := slices.IndexFunc(signposts, func(s signpost) bool { return s.Page.Name == m.to.page })
		if index < 0 {
			index = len(signposts)
			signposts = append(signposts, signpost{Page: pageNamed(m.to.page)})
		}
		signposts[index].Anchors = append(signposts[index].Anchors, m.from.anchor)
	}
	return html, signposts
}
