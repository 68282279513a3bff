package filetext

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// blockElements begin and end a line. Other elements, also unknown ones, may be inside a word.
var blockElements = setOf(`address article aside blockquote body br button caption center dd desc details dialog div dl
	dt fieldset figcaption figure footer form h1 h2 h3 h4 h5 h6 head header hr html label legend li main menu nav
	noscript ol option p pre section select summary table text textarea title tr ul`)

// sourceLayout replaces the white space that only lays out the source of HTML or XML.
var sourceLayout = strings.NewReplacer("\n", " ", "\t", " ")

func setOf(names string) map[string]bool {
	set := map[string]bool{}
	for name := range strings.FieldsSeq(names) {
		set[name] = true
	}
	return set
}

// html reads the text of a page, also what is hidden. Comments, scripts, links and descriptions become labels.
func (r *reading) html(source string) {
	r.text.separate('\n')
	tokens := html.NewTokenizer(strings.NewReader(source))
	tokens.AllowCDATA(true)
	tokens.SetMaxBuf(maxToken)
	var opened string // the element that the previous token started
	for !r.text.full {
		kind := tokens.Next()
		inside := opened
		opened = ""
		switch kind {
		case html.ErrorToken:
			if !errors.Is(tokens.Err(), io.EOF) {
				r.miss(Failed)
			}
			return
		case html.CommentToken:
			r.htmlComment(string(tokens.Text()))
		case html.TextToken:
			r.htmlText(string(tokens.Text()), inside)
		case html.StartTagToken, html.SelfClosingTagToken, html.EndTagToken:
			name := r.htmlTag(tokens)
			if kind == html.StartTagToken {
				opened = name
			}
			if kind == html.SelfClosingTagToken || name == "noscript" || name == "iframe" {
				tokens.NextIsNotRawText()
			}
		}
	}
}

var (
	// conditionalComment matches the start of a comment whose HTML only Outlook and Word show.
	conditionalComment = regexp.MustCompile(`^\[(if [^\]]*|endif)\]>?`)
	// conditionalMarkup matches the tags and the settings in it.
	conditionalMarkup = regexp.MustCompile(`(?s)<xml>.*?(</xml>|$)|<style.*?(</style>|$)|<[^>]*(>|$)`)
	// styleContent matches the text that a style sheet adds to a page.
	styleContent = regexp.MustCompile(`content\s*:\s*["']([^"']*)`)
)

func (r *reading) htmlComment(comment string) {
	if start := conditionalComment.FindString(comment); start != "" {
		comment = html.UnescapeString(conditionalMarkup.ReplaceAllString(comment[len(start):], " "))
	}
	r.label(comment)
}

func (r *reading) htmlText(words, inside string) {
	switch inside {
	case "style":
		for _, match := range styleContent.FindAllStringSubmatch(words, -1) {
			r.labelIfWords(match[1])
		}
	case "script", "rt", "rp":
		r.label(words)
	default:
		r.text.write(sourceLayout.Replace(words))
	}
}

// htmlTag reads a start or an end tag, and returns its name.
func (r *reading) htmlTag(tokens *html.Tokenizer) string {
	tag, hasAttributes := tokens.TagName()
	name := string(tag)
	switch {
	case blockElements[name]:
		r.text.separate('\n')
	case name == "td", name == "th":
		r.text.separate('\t')
	case name == "img", name == "svg":
		r.pictures = true
	}
	for hasAttributes {
		var key, value []byte
		key, value, hasAttributes = tokens.TagAttr()
		r.htmlAttribute(name, string(key), string(value))
	}
	return name
}

func (r *reading) htmlAttribute(element, key, value string) {
	embeds := slices.Contains([]string{"a", "iframe", "embed", "object"}, element)
	switch {
	case key == "srcdoc", embeds && strings.HasPrefix(value, "data:"):
		r.miss(OtherType)
	case key == "alt", key == "title", key == "value", key == "placeholder", key == "label":
		r.label(value)
	case element == "a" && key == "href" && !strings.HasPrefix(value, "#"):
		r.label(value)
	}
}
