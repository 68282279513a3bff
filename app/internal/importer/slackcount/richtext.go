package slackcount

import (
	"reflect"
	"strings"
	"unicode/utf8"

	"parley/internal/export/wordcheck"
)

// run is neighbouring elements of rich text, which may be parts of one word: all are text, or code of one style.
type run struct {
	text    []byte
	code    bool
	style   object
	inexact bool // it has something that a converter writes in its own way, such as a mention
}

// richText reads the elements of a paragraph.
func (w *walker) richText(elements []any, preformatted bool) {
	var runs []run
	for _, v := range elements {
		e, _ := v.(object)
		style := child(e, "style")
		next := run{code: preformatted || style["code"] == true}
		if next.code && !preformatted {
			next.style = style
		}
		if n := len(runs); n == 0 || runs[n-1].code != next.code || !reflect.DeepEqual(runs[n-1].style, next.style) {
			runs = append(runs, next)
		}
		r := &runs[len(runs)-1]
		url, label := withoutTokens(text(e, "url")), withoutTokens(text(e, "text"))
		switch kind := text(e, "type"); {
		case kind == "text":
			r.text = append(r.text, label...)
		case kind == "link" && r.code && wasTyped(url, label):
			r.text = append(r.text, typedLink(url, label)...)
		case kind == "link":
			r.text, r.inexact = append(r.text, linkWords(url, label)...), true
		default:
			r.text, r.inexact = append(r.text, ' '), true
			w.content("", v)
		}
	}
	for i, r := range runs {
		w.addWords(withoutEmoji(unescape.Replace(string(r.text))), false)
		switch {
		case !r.code || r.inexact:
		case preformatted:
			w.addCode(wordcheck.Piece{Text: strings.Trim(string(r.text), "\n")})
		default:
			w.inlineCode(runs[:i], string(r.text), runs[i+1:])
		}
	}
}

// inlineCode adds each line of code within a paragraph as a piece, because a converter may write them one by one.
func (w *walker) inlineCode(before []run, code string, after []run) {
	lines := strings.Split(code, "\n")
	for i, line := range lines {
		piece := wordcheck.Piece{Text: line}
		if i > 0 {
			piece.Before = "\n"
		}
		if i < len(lines)-1 {
			piece.After = "\n"
		}
		if i == 0 && len(before) > 0 {
			text := before[len(before)-1].text
			_, size := utf8.DecodeLastRune(text)
			piece.Before = string(text[len(text)-size:])
		}
		if i == len(lines)-1 && len(after) > 0 {
			_, size := utf8.DecodeRune(after[0].text)
			piece.After = string(after[0].text[:size])
		}
		w.addCode(piece)
	}
}
