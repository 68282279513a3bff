// Package guessable recognises the passwords that somebody who guesses would try first. It does not rate the others.
package guessable

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/ccojocar/zxcvbn-go/data"
)

// commonWords returns zxcvbn's passwords, sorted. The library keeps those that are first names in other lists. Its
// main package would unpack all its dictionaries whenever the program starts.
var commonWords = sync.OnceValues(func() (words []string, _ error) {
	for _, name := range []string{"Passwords", "FemaleNames", "MaleNames"} {
		var file struct{ List []string }
		text, err := data.Asset("data/" + name + ".json")
		if err == nil {
			err = json.Unmarshal(text, &file)
		}
		if err != nil {
			return nil, fmt.Errorf("read the list of common passwords: %w", err)
		}
		words = append(words, file.List...)
	}
	slices.Sort(words)
	return words, nil
})

var (
	usualEnding = regexp.MustCompile(`[!@#]?\d{0,4}[!?.]?$`)
	lookalikes  = strings.NewReplacer("@", "a", "0", "o", "3", "e", "$", "s")
)

// IsCommon reports whether many people use a password, perhaps with capitals, lookalikes or an ending such as "123!".
func IsCommon(password string) (bool, error) {
	words, err := commonWords()
	if err != nil {
		return false, err
	}
	whole := strings.ToLower(strings.TrimSpace(password))
	stem := usualEnding.ReplaceAllString(whole, "")
	isListed := func(word string) bool {
		_, found := slices.BinarySearch(words, word)
		return found
	}
	repeatsOneCharacter := len(slices.Compact([]rune(whole))) <= 1
	return repeatsOneCharacter || isListed(whole) || isListed(stem) || isListed(lookalikes.Replace(stem)), nil
}

// IsName reports whether a password is one of some names or addresses, apart from case, punctuation and such an ending.
func IsName(password string, names ...string) bool {
	forms := []string{lettersAndDigits(password), lettersAndDigits(usualEnding.ReplaceAllString(password, ""))}
	for _, name := range names {
		mailbox, _, _ := strings.Cut(name, "@")
		for _, part := range append(strings.Fields(name), name, mailbox) {
			if bare := lettersAndDigits(part); bare != "" && slices.Contains(forms, bare) {
				return true
			}
		}
	}
	return false
}

func lettersAndDigits(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, text)
}
