package desk

// This file takes people's names out of the notes on a report. It treats everybody but the author alike, because a mask
// on the reporter alone would identify them, as in "her assistant [name]".

import (
	"regexp"
	"strings"
	"unicode"

	"parley/internal/admin/adminapi"
	"parley/internal/text/words"
	"parley/internal/views/reviews"
	"parley/log/event"
)

const (
	nameMask = "[name]"
	// maxJoinedName is the most letters of a name that is sought inside a word.
	maxJoinedName = 12
)

var (
	addressOrWord = regexp.MustCompile(`[\pL\pM\pN.+_-]+@[\pL\pM\pN.-]*[\pL\pN]|[\pL\pM\pN]+`)
	// maskRun is one name of several words.
	maskRun = regexp.MustCompile(`\[name\](?:[ ,.'’_-]{0,2}\[name\])+`)
)

// nameSet has folded addresses and words of names. The value says whether one counts in lower case too: an account's
// name does, but "will" is not Will.
type nameSet map[string]bool

// add takes display names and addresses.
func (s nameSet) add(names ...string) nameSet {
	for _, name := range names {
		local, _, isAddress := strings.Cut(name, "@")
		parts := strings.FieldsFunc(local, func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) })
		if isAddress {
			s[words.FoldText(name)] = true
		}
		for _, word := range append(parts, strings.Join(parts, "")) {
			if len(word) > 1 { // an initial would mask the words "A" and "I"
				folded := words.FoldText(word)
				s[folded] = s[folded] || isAddress && word == local
			}
		}
	}
	return s
}

func (s nameSet) has(word string) bool {
	inLowerCase, known := s[words.FoldText(word)]
	return inLowerCase || known && strings.ContainsFunc(word, func(r rune) bool {
		return unicode.IsUpper(r) || joinsNeighbours(r)
	})
}

// namesOf also knows a person's former addresses, and people who have left.
func (r *Review) namesOf(who event.Principal, at event.Time) nameSet {
	person := r.actor(who, at)
	account, _ := r.State.User(person.By)
	names := nameSet{}.add(person.Name, account.Info.Email, who.Address())
	for _, address := range r.State.People().Find(person.By).Addresses() {
		names.add(address.Address())
	}
	return names
}

func (r *Review) namesOfAccounts() nameSet {
	if r.accountNames == nil {
		r.accountNames = nameSet{}
		for user := range r.State.Users() {
			if !r.State.IsDeclaredBot(user.URI) {
				r.accountNames.add(user.Info.DisplayName, user.Info.Email, user.URI.Address())
			}
		}
	}
	return r.accountNames
}

func (r *Review) maskNotes(out *adminapi.ReviewItem, report *reviews.Item) {
	author, reporter := r.namesOf(report.Author, report.WrittenAt), r.namesOf(report.Reporter, report.QueuedAt)
	isSecret := func(word string) bool {
		return (reporter.has(word) || r.namesOfAccounts().has(word)) && !author.has(word)
	}
	for i := range out.Verdicts {
		out.Verdicts[i].Note = maskNames(out.Verdicts[i].Note, isSecret)
		out.Note = out.Verdicts[i].ShownNote()
	}
}

func maskNames(text string, isSecret func(word string) bool) string {
	text = addressOrWord.ReplaceAllStringFunc(text, func(word string) string {
		if isSecret(word) {
			return nameMask
		}
		if local, domain, isAddress := strings.Cut(word, "@"); isAddress { // such as a private one
			return maskNames(local, isSecret) + "@" + domain
		}
		if strings.ContainsFunc(word, joinsNeighbours) {
			return maskInside([]rune(word), isSecret)
		}
		return word
	})
	return maskRun.ReplaceAllString(text, nameMask)
}

// maskInside replaces names of at least two letters anywhere in a word.
func maskInside(word []rune, isSecret func(string) bool) string {
	var masked strings.Builder
	for len(word) > 0 {
		length := min(len(word), maxJoinedName)
		for length > 1 && !isSecret(string(word[:length])) {
			length--
		}
		if length > 1 {
			masked.WriteString(nameMask)
		} else {
			masked.WriteRune(word[0])
		}
		word = word[length:]
	}
	return masked.String()
}

// joinsNeighbours reports whether a letter is of a script without case, such as Chinese or Arabic. Many of these have
// no blank between a name and the next word.
func joinsNeighbours(letter rune) bool { return unicode.Is(unicode.Lo, letter) }
