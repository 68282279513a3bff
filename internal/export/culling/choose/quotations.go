package choose

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"parley/compliance/proof/contents"
	"parley/internal/text/rtf"
	"parley/internal/text/words"
	"parley/log/event"
)

// How many consecutive words of a withheld text make a later message a quotation. Fewer words are often the same by
// chance, and a privilege log must not claim such messages.
const (
	pastedWords     = 8 // anywhere in the message
	pastedWholeText = 5 // anywhere, if the withheld text has no more
	quotedWords     = 4 // in a marked quotation, or all words of that quotation or of the withheld text
	fewestQuoted    = 3 // the least in a marked quotation, unless that is the whole withheld text
)

// charactersPerWord is for scripts without spaces, such as Japanese, in which wordsOf takes each character for a word.
const charactersPerWord = 3

// What the reason of a message begins with if it is withheld because of another one, as in "of event 7: advice".
const (
	quotesWithheld  = "Quotes the withheld message "
	hasWithheldFile = "Has a file of the withheld message "
)

// passage is a text of a withheld message.
type passage struct {
	posted event.Time
	words  []string
	joined string // the words, with a blank before and after each
	scale  int    // by which the numbers of words are multiplied: 1, or charactersPerWord
	reason string
}

func newPassage(text string, posted event.Time, reason string) *passage {
	p := &passage{posted: posted, words: wordsOf(text), scale: 1, reason: reason}
	p.joined = joinWords(p.words)
	unspaced := 0
	for _, word := range p.words {
		if strings.ContainsFunc(word, words.Unspaced) {
			unspaced++
		}
	}
	if unspaced > len(p.words)/2 {
		p.scale = charactersPerWord
	}
	return p
}

// pastedLength returns how many of its words a message must repeat unmarked. A short passage does not have so many.
func (p *passage) pastedLength() int {
	return min(pastedWords*p.scale, max(pastedWholeText*p.scale, len(p.words)))
}

// place is a position in a passage.
type place struct {
	*passage
	word int
}

// withheldContent has the words and files of the withheld messages.
type withheldContent struct {
	log      Log
	asRead   AsRead
	passages []*passage
	places   map[[pastedWholeText]string][]place // by the words that begin there
	files    map[event.FileID]string             // the reasons
	hashes   map[string]string                   // the same, by the content
}

func newWithheldContent(log Log, asRead AsRead) *withheldContent {
	return &withheldContent{log: log, asRead: asRead, places: map[[pastedWholeText]string][]place{},
		files: map[event.FileID]string{}, hashes: map[string]string{}}
}

// add takes a version of a withheld message.
func (w *withheldContent) add(e *event.Envelope, reason string) error {
	m, _ := event.MessageOf(e)
	for _, text := range w.textsOf(&m, e.Offset) {
		p := newPassage(text, m.At, reason)
		if len(p.words) == 0 {
			continue
		}
		w.passages = append(w.passages, p)
		for i := 0; i+p.pastedLength() <= len(p.words); i++ {
			beginning := [pastedWholeText]string(p.words[i:])
			w.places[beginning] = append(w.places[beginning], place{p, i})
		}
	}
	for _, file := range contents.Linked(e) {
		hash, err := w.log.FileHash(file)
		if err != nil {
			return err
		}
		w.files[file] = reason
		if hash != "" {
			w.hashes[hash] = reason
		}
	}
	return nil
}

// reasonFor returns the reason of a withheld message that a message has something of, or "" if there is none. how is
// quotesWithheld or hasWithheldFile.
func (w *withheldContent) reasonFor(e *event.Envelope) (how, reason string, err error) {
	if len(w.passages)+len(w.files) == 0 {
		return "", "", nil
	}
	m, _ := event.MessageOf(e)
	for _, text := range w.textsOf(&m, e.Offset) {
		quoted := w.pastedIn(text, m.At)
		if quoted == nil {
			quoted = w.quotedIn(text, m.At)
		}
		if quoted != nil {
			return quotesWithheld, quoted.reason, nil
		}
	}
	if reason, err = w.reasonOfFiles(e, &m); reason != "" || err != nil {
		return hasWithheldFile, reason, err
	}
	reason, err = w.reasonOfFileTexts(e, m.At)
	return quotesWithheld, reason, err
}

// reasonOfFileTexts looks for a passage that was pasted into a file. Marks of quotation do not count there, because a
// long document shares three words with many messages.
func (w *withheldContent) reasonOfFileTexts(e *event.Envelope, posted event.Time) (string, error) {
	for _, file := range contents.Linked(e) {
		text, err := w.log.FileText(file)
		if err != nil {
			return "", err
		}
		if pasted := w.pastedIn(text, posted); pasted != nil {
			return pasted.reason, nil
		}
	}
	return "", nil
}

// reasonOfFiles looks for a withheld file, a copy of one, and a web address of one, which has the file's name.
func (w *withheldContent) reasonOfFiles(e *event.Envelope, m *event.ChatMessage) (string, error) {
	if len(w.files) == 0 {
		return "", nil
	}
	for _, file := range contents.Linked(e) {
		if reason := w.files[file]; reason != "" {
			return reason, nil
		}
		hash, err := w.log.FileHash(file)
		if reason := w.hashes[hash]; reason != "" || err != nil {
			return reason, err
		}
	}
	addresses := []string{m.Text}
	for _, link := range m.Links {
		addresses = append(addresses, link.URI)
	}
	for _, address := range addresses {
		for _, afterSlash := range strings.Split(address, "/")[1:] {
			end := strings.IndexFunc(afterSlash+" ", func(r rune) bool { return r != '-' && !isInWord(r) })
			if reason := w.files[event.FileID(strings.ToLower(afterSlash[:end]))]; reason != "" {
				return reason, nil
			}
		}
	}
	return "", nil
}

// pastedIn returns a passage that a text repeats, with or without a mark of quotation.
func (w *withheldContent) pastedIn(text string, posted event.Time) *passage {
	for rest := wordsOf(text); len(rest) >= pastedWholeText; rest = rest[1:] {
		for _, p := range w.places[[pastedWholeText]string(rest)] {
			n := p.pastedLength()
			if p.posted <= posted && len(rest) >= n && slices.Equal(rest[:n], p.words[p.word:p.word+n]) {
				return p.passage
			}
		}
	}
	return nil
}

// markedQuotations match the kinds of marked quotations. One pattern for all would let a match hide another, as after a
// stray quotation mark.
var markedQuotations = []*regexp.Regexp{
	regexp.MustCompile(`(?m)^[\t\pZ]*>.*`),                  // a line that begins with >
	regexp.MustCompile(`(?m)(^[\t\pZ]*>.*\n?){2,}`),         // several such lines
	regexp.MustCompile(`["“”„«»「『][^"“”„«»」』\n]+["“”«»」』]`), // in double quotation marks, within a line
	regexp.MustCompile(`["“”„«»「『][^"“”„«»」』]+["“”«»」』]`),   // the same, also across lines

	regexp.MustCompile(`(^|[^\pL\pN])"[^"]+"`), // the same, after a mark for inches, as in 5"
}

// quotedIn returns a passage that a marked quotation repeats.
func (w *withheldContent) quotedIn(text string, posted event.Time) *passage {
	if !strings.ContainsAny(text, `>"“”«»」』`) { // much faster than the regular expression
		return nil
	}
	var quotations []string
	for _, pattern := range markedQuotations {
		quotations = append(quotations, pattern.FindAllString(text, -1)...)
	}
	for _, quotation := range slices.Compact(quotations) {
		quoted := wordsOf(quotation)
		for _, p := range w.passages {
			if p.posted <= posted && p.isQuotedBy(quoted) {
				return p
			}
		}
	}
	return nil
}

func (p *passage) isQuotedBy(line []string) bool {
	n := min(quotedWords*p.scale, len(line), len(p.words))
	if n == 0 || n < fewestQuoted*p.scale && len(line) != len(p.words) {
		return false
	}
	for ; len(line) >= n; line = line[1:] {
		if strings.Contains(p.joined, line[0]) && strings.Contains(p.joined, joinWords(line[:n])) {
			return true
		}
	}
	return false
}

func joinWords(all []string) string { return " " + strings.Join(all, " ") + " " }

// textsOf returns the stored texts of a message and the shown ones, because people copy what their screen shows.
func (w *withheldContent) textsOf(m *event.ChatMessage, offset event.Offset) []string {
	texts := []string{m.Title, m.Text}
	if read := w.asRead(m.Text, m.By, offset, m.At); read != m.Text {
		texts = append(texts, read)
	}
	if m.RTF != "" {
		texts = append(texts, rtf.Shown(m.RTF))
	}
	return texts
}

// wordsOf returns the words of a text without case, accents, punctuation and formatting. A web address is one word,
// because different ones often begin alike. So is each character of a script without spaces.
func wordsOf(text string) (all []string) {
	for field := range strings.FieldsSeq(words.Fold(strings.ToValidUTF8(text, " "))) {
		if strings.Contains(field, "://") {
			all = append(all, strings.TrimFunc(field, func(r rune) bool { return !isInWord(r) }))
			continue
		}
		start := 0
		for at, r := range field + " " {
			if isInWord(r) && !words.Unspaced(r) {
				continue
			}
			if start < at {
				all = append(all, field[start:at])
			}
			if words.Unspaced(r) {
				all = append(all, string(r))
			}
			start = at + len(string(r))
		}
	}
	return all
}

func isInWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) }
