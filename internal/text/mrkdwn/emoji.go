package mrkdwn

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/kyokomi/emoji/v2"
)

// emojis returns the characters for names such as ":+1::skin-tone-3:". A workspace's own emoji keep their names.
func emojis(names string) string {
	var all []string
	for name := range strings.SplitSeq(names[1:len(names)-1], "::") {
		e := strings.TrimSuffix(emoji.Emojize(":"+name+":"), emoji.ReplacePadding)
		if n := len(all); n > 0 && strings.HasPrefix(name, "skin-tone-") && e[0] != ':' && all[n-1][0] != ':' {
			_, size := utf8.DecodeRuneInString(all[n-1]) // the tone follows the person, also in a sequence
			all[n-1], e = all[n-1][:size], e+strings.TrimPrefix(all[n-1][size:], "\ufe0f")
		}
		all = append(all, e)
	}
	return strings.Join(all, "")
}

// withEmojis replaces the names of emoji in a text.
func withEmojis(text string) string {
	var out strings.Builder
	done := 0
	for _, at := range emojiNames.FindAllStringIndex(text, -1) {
		if !betweenWords(text, at[0], at[1]) {
			out.WriteString(text[done:at[0]] + emojis(text[at[0]:at[1]]))
			done = at[1]
		}
	}
	return out.String() + text[done:]
}

// emojiName returns what was typed for an emoji element.
func emojiName(element map[string]any) string {
	name := ":" + Field(element, "name") + ":"
	if tone := Field(element, "skin_tone"); tone != "" {
		name += ":skin-tone-" + tone + ":"
	}
	return name
}

// emojiOf returns the characters for an emoji element. Its code points count if its name is not known.
func emojiOf(element map[string]any) string {
	name := emojiName(element)
	if known := withEmojis(name); known[0] != ':' {
		return known
	}
	var characters []rune
	for hex := range strings.SplitSeq(Field(element, "unicode"), "-") {
		point, err := strconv.ParseInt(hex, 16, 32)
		if err != nil || point < ' ' || !utf8.ValidRune(rune(point)) {
			return name
		}
		characters = append(characters, rune(point))
	}
	return string(characters)
}
