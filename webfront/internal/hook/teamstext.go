package hook

import (
	"html"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/mrkdwn"
)

var (
	// teamsToken matches what is not copied from a text of Teams. Its groups are the constants below.
	teamsToken = regexp.MustCompile(`(?is)<(pre|code)(?:\s[^<>]*)?>` +
		`|<a\s[^<>]*href=["']([^"'<>]+)["'][^<>]*>` +
		`|<(/?\w+)(?:\s+[\w-]+=(?:"[^"<]*"|'[^'<]*'))*\s*/?>` +
		"|(`+)")
	// codeEnds matches the closing tags of code, by their names.
	codeEnds = map[string]*regexp.Regexp{
		"pre":  regexp.MustCompile(`(?i)(?:</code>)?</pre>`),
		"code": regexp.MustCompile(`(?i)</code>`),
	}
	codeTagAtStart = regexp.MustCompile(`(?i)^<code(?:\s[^<>]*)?>`)
	entity         = regexp.MustCompile(`&#?\w+;`)
	// tagMarks has what takes the place of the tags that Teams reads. Other tags stay as text.
	tagMarks = map[string]string{
		"b": "**", "strong": "**", "i": "*", "em": "*", "s": "~~", "strike": "~~", "del": "~~",
		"br": "\n", "p": "\n", "div": "\n", "h1": "\n", "h2": "\n", "h3": "\n", "tr": "\n", "td": " ", "th": " ",
		"li": "\n- ", "ul": "", "ol": "", "table": "", "span": "", "font": "", "u": "", "at": "",
	}
)

// The groups of teamsToken.
const (
	codeTagGroup = 1 + iota
	addressGroup
	tagGroup
	backticksGroup
)

// markdown returns a text of Teams, which is Markdown as here, and may have some HTML. Tags do not count in code.
func markdown(text string) string {
	var out mrkdwn.Markdown
	linkEnd := ""                 // of the link that has begun
	unclosed := map[string]bool{} // the tags of code that the rest of the text does not close
	for {
		at := teamsToken.FindStringSubmatchIndex(text)
		if at == nil {
			out.Text(unescapeEntities(text) + linkEnd)
			return out.String()
		}
		matched := func(group int) bool { return at[2*group] >= 0 }
		content := func(group int) string { return text[at[2*group]:at[2*group+1]] }
		before, token, rest := text[:at[0]], content(0), text[at[1]:]
		out.Text(unescapeEntities(before))
		switch {
		case matched(codeTagGroup):
			name := strings.ToLower(content(codeTagGroup))
			if !unclosed[name] {
				var closed bool
				rest, closed = writeCode(&out, name, rest)
				unclosed[name] = !closed
			}
			if unclosed[name] {
				out.Text(token)
			}
		case matched(addressGroup):
			out.Text(linkEnd + "[")
			linkEnd = "](" + unescapeEntities(content(addressGroup)) + ")"
		case matched(backticksGroup):
			size := codeSize(before, token, rest)
			out.Text(token + rest[:size])
			rest = rest[size:]
		case linkEnd != "" && strings.EqualFold(content(tagGroup), "/a"):
			out.Text(linkEnd)
			linkEnd = ""
		default:
			out.Text(markOfTag(strings.ToLower(content(tagGroup)), token))
		}
		text = rest
	}
}

// writeCode writes the code after the tag <pre> or <code>, and returns the text after the closing tag. Without a
// closing tag it writes nothing.
func writeCode(out *mrkdwn.Markdown, name, text string) (rest string, closed bool) {
	end := codeEnds[name].FindStringIndex(text)
	if end == nil {
		return text, false
	}
	code := text[:end[0]]
	if name == "pre" {
		code = codeTagAtStart.ReplaceAllString(code, "")
		out.CodeBlock(strings.TrimPrefix(unescapeEntities(code), "\n"))
	} else {
		out.Code(unescapeEntities(code))
	}
	return text[end[1]:], true
}

// markOfTag returns what takes the place of a tag. The name of a closing tag begins with a slash.
func markOfTag(name, tag string) string {
	mark, known := tagMarks[strings.TrimPrefix(name, "/")]
	switch {
	case !known:
		return tag
	case name == "/li":
		return ""
	}
	return mark
}

// codeSize returns how much of the text after opening backticks is code, with the closing backticks. It returns 0 if
// they begin no code, like an apostrophe in a word.
func codeSize(before, backticks, after string) int {
	last, _ := utf8.DecodeLastRuneInString(before)
	if unicode.IsLower(last) || unicode.IsUpper(last) {
		return 0
	}
	for at := 0; at < len(after) && after[at] != '\n'; {
		size := len(after[at:]) - len(strings.TrimLeft(after[at:], "`"))
		at += max(size, 1)
		if size == len(backticks) {
			return at
		}
	}
	if len(backticks) < len("```") {
		return 0
	}
	size := 0
	for line := range strings.Lines(after) {
		size += len(line)
		if strings.HasSuffix(strings.TrimSpace(line), backticks) {
			break
		}
	}
	return size
}

// unescapeEntities leaves an entity that names no character as it is.
func unescapeEntities(text string) string {
	return entity.ReplaceAllStringFunc(text, func(name string) string {
		if character := html.UnescapeString(name); character != "\uFFFD" {
			return character
		}
		return name
	})
}
