package slack

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/text/mrkdwn"
)

// joinCode makes one element of neighbouring pieces of code, in blocks or attachments. Slack's editor splits pasted
// code, also within a line, and each piece would get its own marks.
func joinCode(value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			joinCode(item)
		}
	case map[string]any:
		for _, field := range []string{"blocks", "message_blocks", "message", "elements"} {
			joinCode(v[field])
		}
		if elements, ok := v["elements"].([]any); ok && slices.ContainsFunc(elements, isCode) {
			v["elements"] = withCodeJoined(elements)
		}
	}
}

func withCodeJoined(elements []any) (joined []any) {
	for len(elements) > 0 {
		n := slices.IndexFunc(elements, func(element any) bool { return !isCode(element) })
		if n < 0 {
			n = len(elements)
		}
		if n < 2 {
			joined, elements = append(joined, elements[0]), elements[1:]
			continue
		}
		pieces := mrkdwn.Objects(elements[:n])
		var text strings.Builder
		for _, piece := range pieces {
			text.WriteString(cmp.Or(mrkdwn.Field(piece, "text"), linkAddress(piece)))
		}
		joined = append(joined, map[string]any{"type": "text", "text": text.String(), "style": pieces[0]["style"]})
		elements = elements[n:]
	}
	return joined
}

// isCode reports whether an element has the style of code and no other, and is text or a link that Slack has made of
// what was typed.
func isCode(item any) bool {
	element, _ := item.(map[string]any)
	style, _ := element["style"].(map[string]any)
	if len(style) != 1 || style["code"] != true {
		return false
	}
	label, address := mrkdwn.Field(element, "text"), linkAddress(element)
	_, withoutScheme, _ := strings.Cut(address, "://")
	return element["type"] == "text" ||
		element["type"] == "link" && (label == "" || label == address || label == withoutScheme)
}

func linkAddress(link map[string]any) string { return mrkdwn.Unescape(mrkdwn.Field(link, "url")) }
