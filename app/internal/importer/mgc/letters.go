package mgc

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"parley/app/internal/importer/convert"
)

// The script ends each header with the canary, a column with empty cells. A program that saves the file as ASCII, such as Export-Csv of
// Windows PowerShell, puts question marks there as it does in the texts.
const (
	canaryPrefix = "unicode_"
	canary       = canaryPrefix + "\u00fc\u65e5"
	lostLetters  = "the file was saved in an encoding that lacks letters, such as ASCII, and its texts have lost them too; use the file as the script has written it"
)

// letters looks for such a loss in a table without the canary.
type letters struct {
	whole   bool
	suspect int // texts
}

var markInWord = regexp.MustCompile(`\?\?\?|[A-Za-z]\?+[a-z]+(?:[ .,]|$)`)

func (l *letters) add(text string, guarded bool) {
	if l.whole = l.whole || guarded || utf8.RuneCountInString(text) < len(text); !l.whole && hasMark(text) {
		l.suspect++
	}
}

func hasMark(text string) bool { return strings.Contains(text, "?") && markInWord.MatchString(text) }

func (l *letters) check(w *convert.Writer) {
	if !l.whole && l.suspect > 0 {
		w.Note("%s.csv has only ASCII, and %d messages have question marks in the place of letters or in a row; perhaps %s", tblChat.name, l.suspect, lostLetters)
	}
}
