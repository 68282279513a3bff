package bodies

import (
	"bytes"
	"cmp"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// fromHTML returns what a reader of the HTML sees, with the target after each link that does not show it.
func fromHTML(source string) string {
	var p page
	for z := html.NewTokenizer(strings.NewReader(source)); z.Next() != html.ErrorToken; {
		switch t := z.Token(); t.Type {
		case html.TextToken:
			p.write(t.Data)
		case html.StartTagToken, html.SelfClosingTagToken:
			p.open(&t)
		case html.EndTagToken:
			p.close(t.DataAtom)
		}
	}
	p.endLink()
	return string(p.text)
}

// page is the text of the HTML so far.
type page struct {
	text   []byte
	blank  bool // a blank is due before more text on this line
	hidden bool
	pre    bool
	link   string // target of the open link
	linkAt int    // where its text begins
}

func (p *page) atLineStart() bool { return len(p.text) == 0 || p.text[len(p.text)-1] == '\n' }

func (p *page) write(s string) {
	if p.hidden {
		return
	}
	for _, c := range []byte(s) {
		if !p.pre && strings.IndexByte(" \t\r\n\f", c) >= 0 {
			p.blank = true
			continue
		}
		if p.blank && !p.atLineStart() {
			p.text = append(p.text, ' ')
		}
		p.text, p.blank = append(p.text, c), false
	}
}

func (p *page) open(t *html.Token) {
	p.border(t.DataAtom, true)
	switch t.DataAtom {
	case atom.Br:
		p.text = append(p.text, '\n')
	case atom.Li:
		p.write("- ")
	case atom.Img:
		p.write(cmp.Or(attribute(t, "alt"), "[image]"))
	case atom.A:
		p.endLink()
		p.link, p.linkAt = attribute(t, "href"), len(p.text)
	}
}

func (p *page) close(a atom.Atom) {
	if p.border(a, false); a == atom.A {
		p.endLink()
	}
}

// border does what the start and the end of an element have in common.
func (p *page) border(a atom.Atom, start bool) {
	switch a {
	case atom.Script, atom.Style, atom.Title:
		p.hidden = start
	case atom.Td, atom.Th:
		p.blank = true
	case atom.Pre:
		p.pre = start
		fallthrough
	case atom.P, atom.Div, atom.Li, atom.Tr, atom.Dt, atom.Dd, atom.Hr, atom.Blockquote, atom.Table, atom.Ul, atom.Ol,
		atom.H1, atom.H2, atom.H3, atom.H4, atom.H5, atom.H6:
		if !p.atLineStart() {
			p.text = append(p.text, '\n')
		}
	}
}

func (p *page) endLink() {
	if shown := string(bytes.TrimSpace(p.text[p.linkAt:])); p.link != "" && shown != p.link && "mailto:"+shown != p.link {
		p.write(" (" + p.link + ")")
	}
	p.link, p.linkAt = "", len(p.text)
}

func attribute(t *html.Token, name string) string {
	for _, a := range t.Attr {
		if a.Key == name {
			return strings.TrimSpace(a.Val)
		}
	}
	return ""
}
