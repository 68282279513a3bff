// Package mrkdwn turns Slack's markup into the text of a message, in which package spans finds the same links and mentions. Emphasis,
// quotations and code keep their marks, which people read as they are. Its time is linear in the text.
package mrkdwn

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/kyokomi/emoji/v2"

	"parley/internal/written/spans"
	"parley/log/event"
)

// Names returns the name for a reference with its mark: for "@U024BE7LH" an address, or the part before its @, and for "#C024BE7LR"
// the name of a room. It returns "" for one that it does not know; then the label in the markup counts, or else the id.
type Names func(reference string) string

// Text returns the text that markup stands for. What only looks like markup stays as it is. names may be nil.
func Text(markup string, names Names) string {
	if !strings.ContainsAny(markup, "<&:") {
		return markup
	}
	if names == nil {
		names = func(string) string { return "" }
	}
	return join(cut(nil, markup, names, false))
}

// Styled is Text for a message that is to look as in Slack: *this* is strong, ~this~ is struck, and a link hides behind its label.
func Styled(markup string) string {
	all := cut(nil, markup, func(string) string { return "" }, false)
	for i, p := range all {
		if label := strings.TrimSuffix(all[max(0, i-1)].text, " "); p.kind == spans.Link && p.text[0] == '<' {
			if both := "[" + label + "](" + parentheses.Replace(p.text[1:len(p.text)-1]) + ")"; spans.Plain(both) == spans.Plain(label) {
				all[i-1].text, all[i] = both[:1], piece{spans.Text, both[1:]}
			}
		}
	}
	text := join(all)
	var out strings.Builder
	code := false
	for _, s := range spans.Parse(text, nil) {
		switch {
		case s.Type == spans.Text && !code:
			s.Text = struck.ReplaceAllString(s.Text, "~$0~")
		case s.Type == spans.Open || s.Type == spans.Close:
			code = s.Style == spans.Code || s.Style == spans.Block
			if s.Text == "*" && s.Style != spans.Item {
				s.Text = "**"
			}
		}
		out.WriteString(s.Text)
	}
	if out.Len() == 0 {
		return struck.ReplaceAllString(text, "~$0~")
	}
	return out.String()
}

// Literal returns the markup for a field that Slack shows as it is. A message has no escapes, so a line that would lose marks or mention
// somebody becomes code, unless it has a backtick.
func Literal(field string) string {
	lines := strings.Split(field, "\n")
	for i, line := range lines {
		changes := strings.ContainsAny(line, "*_~[") && (spans.Plain(line) != line || struck.MatchString(line))
		if (changes || mention.MatchString(line)) && !strings.Contains(line, "`") {
			lines[i] = "`" + line + "`"
		}
	}
	return strings.Join(lines, "\n")
}

var (
	parentheses = strings.NewReplacer("(", "%28", ")", "%29")
	struck      = regexp.MustCompile(`\B~[^\s~/.](?:[^~\n]*[^\s~])?~\B`)
	mention     = regexp.MustCompile(`\B[@＠][\pL\pN]`)
)

// piece is a part of the result. Its kind is a type of spans. A link in angle brackets follows its label.
type piece struct{ kind, text string }

var (
	// marked matches what is in angle brackets, code, and a run of names of emoji.
	marked = regexp.MustCompile("<(?:[@#!]|[A-Za-z][A-Za-z0-9+.-]*:)[^<>]+>|```(?s:.*?)```|`[^`\n]+`|(?::[a-z0-9_+-]+:)+")
	// bracketed is marked inside of code, where Slack still makes links.
	bracketed = regexp.MustCompile("<(?:[@#!]|[A-Za-z][A-Za-z0-9+.-]*:)[^<>]+>")

	escaper   = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;") // Slack has no other entities
	unescaper = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">")
)

// Escape returns the markup for a plain text.
func Escape(text string) string { return escaper.Replace(text) }

// Unescape reverses Escape.
func Unescape(markup string) string { return unescaper.Replace(markup) }

// cut appends the pieces of markup.
func cut(all []piece, markup string, names Names, code bool) []piece {
	pattern, done := marked, 0
	if code {
		pattern = bracketed
	}
	for _, at := range pattern.FindAllStringIndex(markup, -1) {
		found := markup[at[0]:at[1]]
		if found[0] == ':' && at[0] > 0 && at[1] < len(markup) && inWord(markup[at[0]-1]) && inWord(markup[at[1]]) {
			continue // std::thread::spawn, fe80:a::1
		}
		all, done = withText(all, Unescape(markup[done:at[0]])), at[1]
		switch found[0] {
		case '<':
			all = reference(all, found[1:len(found)-1], names)
		case '`':
			all = cut(all, found, names, true)
		default:
			all = withText(all, emojis(found))
		}
	}
	return withText(all, Unescape(markup[done:]))
}

func inWord(c byte) bool { return c == ':' || '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z' }

func withText(all []piece, text string) []piece {
	if text == "" {
		return all
	}
	return append(all, piece{spans.Text, text})
}

// reference appends what stands in angle brackets: a target, and perhaps a label after a bar.
func reference(all []piece, inside string, names Names) []piece {
	target, label, _ := strings.Cut(Unescape(inside), "|")
	switch target[0] {
	case '@':
		if name := names(target); name != "" {
			return append(all, piece{spans.Mention, "@" + name})
		}
		return withText(all, "@"+cmp.Or(strings.TrimPrefix(label, "@"), target[1:]))
	case '#':
		return withText(all, "#"+cmp.Or(names(target), label, target[1:]))
	case '!':
		switch word, id, _ := strings.Cut(target[1:], "^"); word {
		case "here", "channel", "everyone", "group", "subteam":
			return withText(all, "@"+cmp.Or(strings.TrimPrefix(label, "@"), id, word))
		}
		return withText(all, cmp.Or(label, "<"+target+">")) // a date has its text as the label
	}
	scheme, rest, _ := strings.Cut(target, ":")
	if label == target || label == strings.TrimPrefix(rest, "//") { // Slack has made the link of what was typed
		target, label = cmp.Or(link(target), label), ""
	} else if scheme == "mailto" && label == "" {
		target = rest
	}
	url := link(target)
	switch {
	case label != "":
		return append(withText(all, label+" "), piece{spans.Link, "<" + cmp.Or(url, target) + ">"})
	case url != "":
		return append(all, piece{spans.Link, url})
	case target != Unescape(inside) || strings.HasPrefix(rest, "//"):
		return withText(all, target)
	}
	return withText(all, "<"+target+">") // <xs:element>, from a program that does not escape
}

// link returns the address of a web page with the characters escaped that would end it, or "" for another target.
func link(target string) string {
	scheme, _, ok := strings.Cut(target, "://")
	if !ok || !strings.EqualFold(scheme, "https") && !strings.EqualFold(scheme, "http") {
		return ""
	}
	var url strings.Builder
	for _, r := range target {
		if !spans.Delimits(r) {
			url.WriteRune(r)
			continue
		}
		for _, c := range []byte(string(r)) {
			fmt.Fprintf(&url, "%%%02X", c)
		}
	}
	return url.String()
}

// emojis returns the characters for a run of names such as ":+1::skin-tone-3:". Those that a workspace has added keep their names.
func emojis(run string) string {
	var all []string
	for name := range strings.SplitSeq(run[1:len(run)-1], "::") {
		e := strings.TrimSuffix(emoji.Emojize(":"+name+":"), emoji.ReplacePadding)
		if n := len(all); n > 0 && strings.HasPrefix(name, "skin-tone-") && e[0] != ':' && all[n-1][0] != ':' {
			_, size := utf8.DecodeRuneInString(all[n-1]) // the tone follows the person, also in a sequence
			all[n-1], e = all[n-1][:size], e+strings.TrimPrefix(all[n-1][size:], "\ufe0f")
		}
		all = append(all, e)
	}
	return strings.Join(all, "")
}

// join puts the pieces together. Where a link or a mention would run into its neighbours, it gets brackets or blanks.
func join(all []piece) string {
	const near = 48 // bytes that can decide where a span begins or ends
	var out strings.Builder
	for i, p := range all {
		text := p.text
		if p.kind != spans.Text && text[0] != '<' {
			before, after := out.String()[max(0, out.Len()-near):], ""
			for _, next := range all[i+1 : min(len(all), i+1+near)] {
				after += next.text[:min(len(next.text), near-len(after))]
			}
			text = apart(before, p, after)
		}
		out.WriteString(text)
	}
	return out.String()
}

// apart returns the first form of a link or mention in which spans finds it between two texts.
func apart(before string, p piece, after string) string {
	if p.kind == spans.Link {
		if r, _ := utf8.DecodeLastRuneInString(before); (before == "" || unicode.IsSpace(r)) && found(" ", p, after) {
			return p.text
		}
		return "<" + p.text + ">"
	}
	text := p.text
	if !found(before, p, "") {
		text = " " + text
	}
	if !found("", p, after) {
		text += " "
	}
	return text
}

// found reports whether a piece is a span of its own between two texts.
func found(before string, p piece, after string) bool {
	name := p.text[1:]
	at := 0
	for _, s := range spans.Flat(before+p.text+after, func(typed string) (event.Principal, bool, bool) {
		return "sip:somebody", typed == name, strings.HasPrefix(name, typed)
	}) {
		if at == len(before) && s.Type == p.kind {
			return s.Text == p.text
		}
		at += len(s.Text)
	}
	return false
}
