package desk

// This file takes the reporter's name out of the notes on a report.

import (
	"regexp"
	"strings"
	"unicode"

	"parley/internal/admin/adminapi"
	"parley/internal/text/words"
	"parley/internal/views/reviews"
)

const reporterMask = "[reporter]"

var (
	wordPattern    = regexp.MustCompile(`[\pL\pM\pN]+`)
	addressPattern = regexp.MustCompile(`[\pL\pM\pN.+_-]+@[\pL\pM\pN.-]*[\pL\pN]`)
	// maskRun is one name of several words.
	maskRun = regexp.MustCompile(`\[reporter\](?:[ ,.'’_-]{0,2}\[reporter\])+`)
)

func (r *Review) maskReporter(out *adminapi.ReviewItem, report *reviews.Item) {
	reporter := r.actor(report.Reporter, report.QueuedAt)
	account, _ := r.State.User(reporter.By)
	names := []string{reporter.Name, account.Info.Email, report.Reporter.Address()}
	for _, address := range r.State.People().Find(reporter.By).Addresses() {
		names = append(names, address.Address())
	}
	for i := range out.Verdicts {
		out.Verdicts[i].Note = maskNames(out.Verdicts[i].Note, names)
		out.Note = out.Verdicts[i].Note
	}
}

// maskNames replaces some addresses, and each word of some names and of the addresses' local parts.
func maskNames(text string, names []string) string {
	secret := map[string]bool{}
	for _, name := range names {
		secret[words.FoldText(name)] = true
		local, _, _ := strings.Cut(name, "@")
		for _, word := range wordPattern.FindAllString(local, -1) {
			secret[words.FoldText(word)] = len(word) > 1 // an initial would mask the words "a" and "I"
			if strings.ContainsFunc(word, joinsNeighbours) {
				text = strings.ReplaceAll(text, word, reporterMask)
			}
		}
	}
	mask := func(found string) string {
		if secret[words.FoldText(found)] {
			return reporterMask
		}
		return found
	}
	text = wordPattern.ReplaceAllStringFunc(addressPattern.ReplaceAllStringFunc(text, mask), mask)
	return maskRun.ReplaceAllString(text, reporterMask)
}

// joinsNeighbours reports whether a letter is of a script without case, such as Chinese or Arabic. Many of these have
// no blank between a name and the next word.
func joinsNeighbours(letter rune) bool { return unicode.Is(unicode.Lo, letter) }
