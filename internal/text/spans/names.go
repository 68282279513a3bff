package spans

import (
	"iter"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"parley/log/event"
)

// AtSigns are the characters that can begin a mention.
const AtSigns = "@＠"

// FoldName takes away what differs between keyboards: case, normal form, width, the form of an apostrophe, and
// invisible characters. The result is decomposed, so that the beginning of a name folds to the beginning of its result.
func FoldName(name string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r <= unicode.MaxASCII:
			return unicode.ToLower(r)
		case Invisible(r):
			return -1
		case Apostrophe(r):
			return '\''
		}
		return unicode.ToLower(unicode.ToUpper(r)) // ς and σ, ı and i
	}, norm.NFKD.String(event.FoldName(norm.NFC.String(name))))
}

// Initials returns the first two characters of a folded name, or "" if the name has fewer.
func Initials(name string) string {
	const enough = 8 // visible characters: two letters with their accents
	visible := make([]rune, 0, enough)
	for _, r := range name {
		if len(visible) == enough {
			break
		}
		if !Invisible(r) {
			visible = append(visible, r)
		}
	}
	folded := []rune(FoldName(string(visible)))
	if len(folded) < 2 {
		return ""
	}
	return string(folded[:2])
}

// MentionInitials yields the Initials of whatever follows each at sign of a text. It needs no accounts: a text can
// mention a name only if the name has no Initials, or if they are among these.
func MentionInitials(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for i, r := range text {
			if isAt(r) && !yield(Initials(text[i+len(string(r)):])) {
				return
			}
		}
	}
}
