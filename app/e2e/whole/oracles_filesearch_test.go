package whole

// This file has the operation and the oracle for searches of the contents of files.

import (
	"net/url"
	"strings"
)

const (
	fileSearchOracle = "file search"
	userFindsOthers  = "a user finds other files than those of the history"
	officerMisses    = "the compliance search misses a file that can be downloaded"
)

// beginningOf returns a term that finds only one word. It is not the whole word, so an answer with that has an excerpt.
func beginningOf(text *word) string { return strings.TrimSuffix(text.text, "x") }

func searchInFile(w *world, m *message) {
	w.web(w.somebody())("GET /messages?%s", textQuery(beginningOf(m.file.content)))
}

// compareFileSearchWithDownloads checks that officers find the files that they can download, and users those of the
// messages in their history.
func compareFileSearchWithDownloads(w *world, complain complaint) {
	const most = 20 // hits on a page
	var asked []*message
	var terms []string
	for _, m := range w.messages {
		if m.file != nil && !m.room.removed && len(asked) < most {
			asked, terms = append(asked, m), append(terms, beginningOf(m.file.content))
		}
	}
	if len(asked) == 0 {
		return
	}
	anyOf := strings.Join(terms, " OR ")
	query := url.Values{"file_contents": {"true"}, "filter": {anyOf}}.Encode()
	byTime := w.officer().Must("GET /messages/page?result_size=500&%s", query)
	byOfficer, stored := w.wordsIn(byTime.Text, fileContent), w.storedMessages()
	if strings.Contains(byTime.Header.Get("Parley-File-Outcomes"), "waiting") {
		w.result.counts["skipped: searches of files while some wait to be read"]++
		return
	}
	byRoom := w.wordsIn(w.officer().Must("GET /messages?%s", query).Text, fileContent)
	if d := differences(byOfficer, byRoom); d != "" {
		complain("the two compliance searches find other files", "%s", d)
	}
	isAsked := wordSet{}
	for _, m := range asked {
		isAsked[m.file.content] = true
		if stored[m.versions[0]] && !m.versions[0].erased && !byOfficer[m.file.content] &&
			w.officer().Do("GET /rooms/%s/file?file=%s", m.room.id, m.file.ID).OK() {
			complain(officerMisses, "the file of %s in %s", m, m.room)
		}
	}
	for _, p := range w.online() {
		inHistory := wordSet{}
		for text := range w.wordsOfHistory(w.viewOf(p), func(m *shownMessage) bool { return len(m.Files) > 0 }) {
			if m := text.message; m != nil && m.file != nil && isAsked[m.file.content] {
				inHistory[m.file.content] = true
			}
		}
		inFiles := textQuery(anyOf)
		if w.isUpgrading() { // her node may have the previous release
			inFiles += "&file_contents=true"
		}
		found := w.wordsIn(p.browser.Do("GET /messages?%s", inFiles).Text, fileContent)
		if d := differences(found, inHistory); d != "" {
			complain(userFindsOthers, "for %s, %s", p, d)
		}
	}
}
