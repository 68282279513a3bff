package display

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// typedLabel goes before text of a user that looks like a mark.
const typedLabel = "(typed) "

// markOpenings are the first letters of the marks, in lower case.
var markOpenings = []string{
	"editedthemessageof", "deletedthemessageof", "replytothemessageof", "replytoanearliermessage",
	"pinnedthemessageof", "pinnedanearliermessage", "unpinnedthemessageof", "unpinnedanearliermessage",
	"reactedwith", "tookbackthereaction", "replacedbyanadministrator", "removedbyanadministrator",
	"thismessagewasreplacedbythe", "youonanotherdevice",
}

// bracketOpenings are the same for marks that would be everyday words without their bracket.
var bracketOpenings = []string{"highimportance", "pinned", "theroom", "thetopic", "thedescription", "possiblerepeat"}

var (
	// reactionsLine is the last line of a message in the history, as in "[👍 3, 🎉 1]".
	reactionsLine = regexp.MustCompile(`^\[[#*\d]?[^\x00-\x7f]+ \d+[,\]]`)
	// timeStamp is how Pidgin begins the line of an author, as in "(09:00:05) carol@contoso.test: ".
	timeStamp = regexp.MustCompile(`^\([^()]{0,24}\d:\d\d[^()]{0,12}\)`)
)

// Disarm returns a user's text with a label before everything that could pass for a mark or for the line of another
// author. It looks at the start of each line, and at each square bracket. Other text is not changed.
func Disarm(text string) string {
	const storyMark = "[STORY]" // most clients get the text without it, so a line begins after it
	rest, isStory := strings.CutPrefix(text, storyMark)
	switch title, _, _ := strings.Cut(rest, "\n"); {
	case !isStory:
		return disarm(text)
	case strings.Contains(title, "\r"): // as a title, its lines would be joined
		return typedLabel + disarm(text)
	}
	return storyMark + disarm(rest)
}

func disarm(text string) string {
	var out strings.Builder
	copied := 0
	opening := 0 // start of the line or bracket, if no letter has come since; otherwise -1
	bracket := false
	label := func() {
		out.WriteString(text[copied:opening])
		out.WriteString(typedLabel)
		copied, opening = opening, -1
	}
	for i, r := range text {
		switch {
		case endsLine(r):
			opening, bracket = i+utf8.RuneLen(r), false
		case strings.ContainsRune("[［⁅⟦〚❲", r):
			if opening, bracket = i, true; reactionsLine.MatchString(head(text[i:])) {
				label()
			}
		case opening < 0:
		case r == '(' && opening > 0 && !bracket && timeStamp.MatchString(head(text[i:])):
			label()
		case !isLetter(r):
		case beginsLike(text[i:], markOpenings) || bracket && beginsLike(text[i:], bracketOpenings):
			label()
		default:
			opening = -1
		}
	}
	if out.Len() == 0 {
		return text
	}
	return out.String() + text[copied:]
}

// head bounds the work for each place in a text.
func head(text string) string { return text[:min(len(text), 64)] }

func endsLine(r rune) bool {
	return '\n' <= r && r <= '\r' || '\x1c' <= r && r <= '\x1e' || r == '\u0085' || r == '\u2028' || r == '\u2029'
}

// isLetter reports whether r is a letter that can be seen.
func isLetter(r rune) bool {
	return unicode.IsLetter(r) && (r < utf8.RuneSelf || !unicode.Is(unicode.Other_Default_Ignorable_Code_Point, r))
}

func beginsLike(text string, openings []string) bool {
	for _, letters := range openings {
		if looksLike(text, letters) {
			return true
		}
	}
	return false
}

// looksLike reports whether the first line of a text begins with some letters, or with characters that may look like
// them. Spaces, punctuation and invisible characters do not count. A letter outside ASCII passes for any letter, but a
// text that is wholly in another script passes for nothing. Nor does one that is mostly Chinese, Japanese or Korean,
// because these languages use single Latin letters in their words.
func looksLike(text, letters string) bool {
	latin, eastAsian, half := false, 0, len(letters)/2
	for _, r := range text {
		want := rune(letters[0])
		switch lower := unicode.ToLower(r); {
		case endsLine(r):
			return false
		case lower == want, strings.ContainsRune("il", want) && strings.ContainsRune("il", lower):
			latin = true
		case want == 'o' && r == '0', strings.ContainsRune("il", want) && r == '1': // every script uses digits
		case !isLetter(r):
			continue
		case r < utf8.RuneSelf:
			return false
		case r == 'ー' || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul):
			eastAsian++
		default:
			latin = latin || unicode.In(r, unicode.Latin, unicode.Common)
		}
		if letters = letters[1:]; letters == "" {
			return latin && eastAsian <= half
		}
	}
	return false
}
