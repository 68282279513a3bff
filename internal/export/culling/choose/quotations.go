package choose

import (
	"regexp"
	"slices"
	"strings"

	"parley/compliance/proof/contents"
	"parley/internal/text/asread"
	"parley/internal/text/words"
	"parley/log/event"
)

// What the reason of a message begins with if it is withheld because of another one, as in "of event 7: advice".
const (
	quotesWithheld  = "Quotes the withheld message "
	hasWithheldFile = "Has a file of the withheld message "
)

// withheldContent has the words and files of the withheld messages.
type withheldContent struct {
	log      Log
	asRead   AsRead
	passages []*passage              // of the messages, for marked quotations
	runs     runIndex                // also of the files
	files    map[event.FileID]string // the reasons
	hashes   map[string]string       // the same, by the content
}

// newWithheldContent takes the runs of words that make no quotation.
func newWithheldContent(log Log, asRead AsRead, common map[run]bool) *withheldContent {
	return &withheldContent{log: log, asRead: asRead, runs: runIndex{places: map[run]place{}, common: common},
		files: map[event.FileID]string{}, hashes: map[string]string{}}
}

// add takes a version of a withheld message.
func (w *withheldContent) add(e *event.Envelope, reason string) error {
	m, _ := event.MessageOf(e)
	for _, text := range w.textsOf(&m, e.Offset) {
		if p := newPassage(text, m.At, reason); len(p.words) > 0 {
			w.passages = append(w.passages, p)
			w.runs.add(p)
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

// addFileTexts takes the texts of the files of a message that the exporter withholds. The files of a quotation add no
// words, because documents share so many phrases that one would withhold the next.
func (w *withheldContent) addFileTexts(e *event.Envelope, reason string) error {
	m, _ := event.MessageOf(e)
	for _, file := range contents.Linked(e) {
		text, err := w.log.FileText(file)
		if err != nil {
			return err
		}
		w.runs.add(newPassage(text, m.At, reason))
	}
	return nil
}

// learnCommon takes a message that the export produces, and reports whether it has further runs of withheld words.
// hasFile is Request.HasFile.
func (w *withheldContent) learnCommon(e *event.Envelope, hasFile func(event.RoomID, event.FileID) (bool, error),
) (hasNew bool, err error) {
	m, _ := event.MessageOf(e)
	for _, text := range w.textsOf(&m, e.Offset) {
		hasNew = w.runs.learnCommon(text) || hasNew
	}
	if hasFile == nil {
		return hasNew, nil
	}
	for _, file := range contents.Linked(e) {
		isProduced, err := hasFile(e.Room, file)
		if err != nil {
			return false, err
		}
		if !isProduced {
			continue
		}
		text, err := w.log.FileText(file)
		if err != nil {
			return false, err
		}
		hasNew = w.runs.learnCommon(text) || hasNew
	}
	return hasNew, nil
}

// reasonFor returns the reason of a withheld message that a message has something of, or "" if there is none. how is
// quotesWithheld or hasWithheldFile.
func (w *withheldContent) reasonFor(e *event.Envelope) (how, reason string, err error) {
	if len(w.passages)+len(w.files) == 0 {
		return "", "", nil
	}
	m, _ := event.MessageOf(e)
	for _, text := range w.textsOf(&m, e.Offset) {
		quoted := w.runs.pastedIn(text, m.At)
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
		if pasted := w.runs.pastedIn(text, posted); pasted != nil {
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
			end := strings.IndexFunc(afterSlash+" ", func(r rune) bool { return r != '-' && !words.IsLetter(r) })
			if reason := w.files[event.FileID(strings.ToLower(afterSlash[:end]))]; reason != "" {
				return reason, nil
			}
		}
	}
	return "", nil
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
		quoted := words.Split(quotation)
		for _, p := range w.passages {
			if p.posted <= posted && p.isQuotedBy(quoted) {
				return p
			}
		}
	}
	return nil
}

// textsOf returns the stored texts of a message and the shown ones, because people copy what their screen shows.
func (w *withheldContent) textsOf(m *event.ChatMessage, offset event.Offset) []string {
	message := asread.Of(m)
	message.Named = w.asRead(m.Text, m.By, offset, m.At)
	return message.Texts(asread.Title | asread.Body | asread.Named | asread.Shown | asread.Copied)
}
