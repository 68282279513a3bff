package spans

import (
	"html"
	"regexp"
	"slices"
	"strings"

	"parley/log/event"
)

// anchorPattern matches a link of Persistent Chat. Its groups are the address in its quotation marks, and the label.
var anchorPattern = regexp.MustCompile(`(?i)<a (?:[^<>\n]* )?href=("[^"<>\n]*"|'[^'<>\n]*')[^<>\n]*>([^<\n]+)</a>`)

// WithAnchors returns the spans of an imported text, which may have links of the form <a href="…">label</a>. A link
// to a web page counts only if it is among the message's links. One to a room or a file shows its label. parse
// returns the spans of a text without such links.
func WithAnchors(text string, links []event.Link, parse func(text string) []Span) []Span {
	anchors := findAnchors(text, links)
	if len(anchors) == 0 {
		return parse(text)
	}
	masked := []byte(text)
	for _, a := range anchors {
		copy(masked[a.from:], strings.Repeat(`"`, a.to-a.from)) // no markup, link or mention has this character
	}
	parts := parse(string(masked))
	if parts == nil {
		parts = []Span{{Type: Text, Text: text}}
	}
	c, end := &cutter{text: text}, 0
	for _, s := range parts {
		end += len(s.Text)
		for ; len(anchors) > 0 && anchors[0].to <= end; anchors = anchors[1:] {
			if a := anchors[0]; s.Type == Text && a.from >= c.at && !slices.ContainsFunc(c.styles, literal) {
				c.cut(a.from, s)
				c.all, c.at = append(c.all, a.spans...), a.to
			}
		}
		c.cut(end, s)
	}
	return c.all
}

// anchor is an element <a> with its position in a text.
type anchor struct {
	from, to int
	spans    []Span
}

func findAnchors(text string, links []event.Link) (found []anchor) {
	const mostAnchors = 100
	for _, at := range anchorPattern.FindAllStringSubmatchIndex(text, mostAnchors) {
		address := html.UnescapeString(text[at[2]+1 : at[3]-1])
		startTag, typed, endTag := text[at[0]:at[4]], text[at[4]:at[5]], text[at[5]:at[1]]
		label := Span{Type: Text, Text: typed, Name: html.UnescapeString(typed)}
		isListed := func(l event.Link) bool { return l.URI == address && l.Name == label.Name }
		scheme, _, _ := strings.Cut(strings.ToLower(address), ":")
		url := target(strings.ReplaceAll(address, " ", "%20"))
		a := anchor{from: at[0], to: at[1]}
		switch {
		case scheme == "ma-chan" || scheme == "ma-filelink":
			a.spans = []Span{{Type: Markup, Text: startTag}, label, {Type: Markup, Text: endTag}}
		case url != "" && slices.ContainsFunc(links, isListed):
			a.spans = []Span{{Type: Open, Text: startTag, Style: Label, URL: url}, label, {Type: Close, Text: endTag},
				{Type: Link, URL: url}}
		default:
			continue
		}
		found = append(found, a)
	}
	return found
}
