// Package content parses and writes stories and links in the text of a message. A story is a message with a title.
//
// The text of a message is plain text, except for stories and links. According to the published schema of Microsoft's
// content database (table of chats), a story starts with a marker, and a link is an HTML-like element, although the
// text is not HTML. The schema does not define the syntax of either, so parley uses its own:
//
//	[STORY]title
//	body
//
//	<a href="URI">what is shown</a>
//
// The scheme of a link determines its kind: ma-filelink is a file in the pool's store (the attribute "size" gives the
// file's size in bytes), ma-chan is another room, and http and https are web links. A URI with any other scheme is not
// a link. A plain URI with one of these four schemes is a link too. The package does no input or output, and its
// running time is linear in the length of the text.
package content

import (
	"html"
	"strconv"
	"strings"

	"parley/log/event"
)

const storyMark = "[STORY]"

// Split divides a message into title and body. If it is not a story, the title is empty and the body is the whole text.
func Split(text string) (title, body string) {
	rest, ok := strings.CutPrefix(text, storyMark)
	if !ok {
		return "", text
	}
	title, body, _ = strings.Cut(rest, "\n")
	if title = oneLine(title); title == "" {
		return "", text
	}
	return title, body
}

// Join is the inverse of Split. Line ends in a title become spaces.
func Join(title, body string) string {
	switch title = oneLine(title); {
	case title == "":
		return body
	case body == "":
		return storyMark + title
	}
	return storyMark + title + "\n" + body
}

var blanks = strings.NewReplacer("\n", " ", "\r", " ")

func oneLine(s string) string { return strings.TrimSpace(blanks.Replace(s)) }

// MaxLinks is how many links are found in a message. Further ones are plain text.
const MaxLinks = 100

// Links returns the links of a text in order.
func Links(text string) []event.Link {
	var all []event.Link
	for len(all) < MaxLinks {
		i := strings.IndexAny(text, "<:")
		if i < 0 {
			break
		}
		l, end := bare(text, i)
		if text[i] == '<' {
			l, end = element(text, i)
		}
		if end > 0 {
			all = append(all, l)
		}
		text = text[max(end, i+1):]
	}
	return all
}

// maxElement limits the size of an element in bytes, so that a text with many opening brackets does not need quadratic time.
const maxElement = 4096

// element parses the element that starts at i and returns the end of its content, or 0 if it is not a link.
func element(s string, i int) (event.Link, int) {
	s = s[:min(len(s), i+maxElement)]
	if len(s) < i+3 || !strings.EqualFold(s[i:i+3], "<a ") {
		return event.Link{}, 0
	}
	attrs, rest, ok := strings.Cut(s[i+3:], ">")
	shown, _, closed := strings.Cut(rest, "</")
	l := event.Link{URI: attribute(attrs, "href"), Name: html.UnescapeString(shown)}
	if l.Kind = kind(l.URI); !ok || !closed || l.Kind == "" {
		return event.Link{}, 0
	}
	if l.Kind == event.LinkFile {
		l.Size, _ = strconv.ParseUint(attribute(attrs, "size"), 10, 63)
	}
	return l, i + 3 + len(attrs) + 1 + len(shown)
}

// attribute returns the value of a quoted attribute.
func attribute(attrs, name string) string {
	for attrs != "" {
		key, rest, ok := strings.Cut(attrs, "=")
		if !ok || rest == "" || rest[0] != '"' && rest[0] != '\'' {
			return ""
		}
		value, next, ok := strings.Cut(rest[1:], rest[:1])
		if !ok {
			return ""
		}
		if strings.EqualFold(strings.TrimSpace(key), name) {
			return html.UnescapeString(value)
		}
		attrs = next
	}
	return ""
}

// bare parses the URI whose scheme ends at i and returns its end, or 0 if there is none.
func bare(s string, i int) (event.Link, int) {
	from := i
	for from > 0 && (isLetter(s[from-1]) || s[from-1] == '-') {
		from--
	}
	l := event.Link{Kind: kind(s[from : i+1])}
	start := i + len("://")
	if l.Kind == "" || !strings.HasPrefix(s[i:], "://") {
		return event.Link{}, 0
	}
	end := len(s)
	if n := strings.IndexFunc(s[start:], func(r rune) bool { return r <= ' ' || strings.ContainsRune(`<>"`, r) }); n >= 0 {
		end = start + n
	}
	if end = start + len(strings.TrimRight(s[start:end], ".,;:!?)'")); end == start {
		return event.Link{}, 0
	}
	l.URI = s[from:end]
	l.Name = l.URI
	return l, end
}

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

// kind returns the kind of link for the scheme of a URI, or "" if clients should not open it.
func kind(uri string) event.LinkKind {
	scheme, _, ok := strings.Cut(uri, ":")
	if !ok {
		return ""
	}
	switch strings.ToLower(scheme) {
	case "ma-filelink":
		return event.LinkFile
	case "ma-chan":
		return event.LinkRoom
	case "http", "https":
		return event.LinkURL
	}
	return ""
}

// Element returns a link in the form for a text.
func Element(l event.Link) string {
	var b strings.Builder
	b.WriteString(`<a href="` + html.EscapeString(l.URI) + `"`)
	if l.Size > 0 {
		b.WriteString(` size="` + strconv.FormatUint(l.Size, 10) + `"`)
	}
	b.WriteString(">" + html.EscapeString(l.Name) + "</a>")
	return b.String()
}
