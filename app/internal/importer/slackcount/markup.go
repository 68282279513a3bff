package slackcount

import (
	neturl "net/url"
	"regexp"
	"strings"

	"parley/internal/export/wordcheck"
)

var (
	// reference matches a mention or a link, with its target and its label.
	reference = regexp.MustCompile(`<((?:[@#!]|[A-Za-z][A-Za-z0-9+.-]*:)[^<>|]*)(?:\|([^<>]*))?>`)
	mention   = regexp.MustCompile(`<[@#!][^<>]*>`)
	code      = regexp.MustCompile("```(?s:.+?)```|`[^`\n]+`")
	emoji     = regexp.MustCompile(`(?::[a-z0-9_+'-]+:)+`)
	listMark  = regexp.MustCompile(`(?m)^(?:&gt;|\s)*(?:\d+|[a-z]{1,6})\. `)
	token     = regexp.MustCompile(`(?:\?|&amp;|&)(?:t|token)=xoxe-[\w-]+`)

	unescape = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">")
)

// withoutTokens removes the access tokens that an export adds to links. They must not get into the converted file.
func withoutTokens(text string) string {
	if !strings.Contains(text, "xoxe-") {
		return text
	}
	return token.ReplaceAllString(text, "")
}

// markup reads a text in Slack's markup. If the message has blocks, its text is a repetition in which Slack has
// numbered the lists, so only new words count. withCode: backticks mark code.
func (w *walker) markup(text string, repeats, withCode bool) {
	text = withoutTokens(text)
	if repeats && strings.Contains(text, ". ") {
		text = listMark.ReplaceAllString(text, "")
	}
	if withCode && !repeats && strings.Contains(text, "`") {
		w.codeOf(text)
	}
	w.addWords(withoutEmoji(unescape.Replace(resolve(text, linkWords))), repeats)
}

// codeOf adds the code of a text in Slack's markup.
func (w *walker) codeOf(text string) {
	var runs []run
	add := func(markup string, isCode bool) {
		if markup != "" {
			typed := unescape.Replace(resolve(markup, typedLink))
			runs = append(runs, run{text: []byte(typed), code: isCode, inexact: mention.MatchString(markup)})
		}
	}
	done := 0
	for _, at := range code.FindAllStringIndex(text, -1) {
		add(text[done:at[0]], false)
		done = at[1]
		if found := text[at[0]:at[1]]; !strings.HasPrefix(found, "```") {
			add(found[1:len(found)-1], true)
		} else if block := found[3 : len(found)-3]; !mention.MatchString(block) {
			w.addCode(wordcheck.Piece{Text: strings.Trim(unescape.Replace(resolve(block, typedLink)), "\n")})
		}
	}
	add(text[done:], false)
	for i, r := range runs {
		if r.code && !r.inexact {
			w.inlineCode(runs[:i], string(r.text), runs[i+1:])
		}
	}
}

// resolve replaces each link by what a function makes of it, and each mention by a blank.
func resolve(text string, link func(url, label string) string) string {
	if !strings.Contains(text, "<") {
		return text
	}
	return reference.ReplaceAllStringFunc(text, func(found string) string {
		target, label, _ := strings.Cut(found[1:len(found)-1], "|")
		if strings.ContainsAny(target[:1], "@#!") {
			return " "
		}
		return link(target, label)
	})
}

// typedLink returns what was typed where Slack has made a link in code.
func typedLink(url, label string) string {
	if label != "" {
		return label
	}
	return strings.TrimPrefix(url, "mailto:")
}

// wasTyped reports whether Slack has made a link of its label, by adding a scheme.
func wasTyped(url, label string) bool {
	url, label = unescaped(url), unescaped(label) // exports escape only one of the two
	_, rest, _ := strings.Cut(url, ":")
	return label == "" || label == url || label == strings.TrimPrefix(rest, "//")
}

func unescaped(address string) string {
	address = unescape.Replace(address)
	if decoded, err := neturl.PathUnescape(address); err == nil {
		return decoded
	}
	return address
}

// linkWords returns the label and the address of a link, but only one of them if Slack has made the link itself.
func linkWords(url, label string) string {
	switch {
	case wasTyped(url, label) && (label == "" || strings.Contains(label, "://")):
		return " " + typedLink(url, label) + " "
	case wasTyped(url, label): // it may be a part of a word, as in futures.as_completed
		return label
	}
	return " " + label + " " + strings.TrimPrefix(url, "mailto:") + " "
}

// withoutEmoji removes the names of emoji, which become pictures. Those between letters or digits are part of
// something else, such as 12:30:45.
func withoutEmoji(text string) string {
	if strings.Count(text, ":") < 2 {
		return text
	}
	var out strings.Builder
	done := 0
	for _, at := range emoji.FindAllStringIndex(text, -1) {
		if at[0] > 0 && at[1] < len(text) && isDigit(text[at[0]-1]) && isDigit(text[at[1]]) {
			continue
		}
		out.WriteString(text[done:at[0]] + " ")
		done = at[1]
	}
	return out.String() + text[done:]
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
