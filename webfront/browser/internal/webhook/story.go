package webhook

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"parley/internal/text/mrkdwn"
	"parley/internal/text/spans"
)

// AsStory returns the text and the title of a story for a text that is too long for a message, and cuts it to limit
// bytes if need be. Monitoring systems do not repeat what is refused, and their longest notices come when most is
// broken.
func AsStory(long string, limit int) (text, title string) {
	text = cutWithNote(long, limit)
	line, _, _ := strings.Cut(strings.TrimSpace(spans.Plain(text)), "\n")
	words := strings.FieldsFunc(line, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
	return text, cmp.Or(shortened(strings.Join(words, " "), 120), "…")
}

// cutWithNote cuts a text to a limit in bytes. It closes the block of code that the cut leaves open, and says below
// that the text was cut.
func cutWithNote(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	note := fmt.Sprintf("\n[Cut: the whole text had %d bytes]", len(text))
	for room := limit - len(note); room > len("…"); {
		cut := mrkdwn.CloseFence(shortened(text, room)) + note
		if len(cut) <= limit {
			return cut
		}
		room -= len(cut) - limit
	}
	return shortened(text, limit)
}

func shortened(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	return strings.ToValidUTF8(text[:max(0, bytes-len("…"))], "") + "…"
}
