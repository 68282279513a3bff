package usermail

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"parley/log/event"
)

// Language is one of the web client's languages. The zero value is unknown, and gets English.
type Language string

const (
	english Language = "en"
	german  Language = "de"
	arabic  Language = "ar"
)

// Recipient is who reads a mail.
type Recipient struct {
	Address  string
	Language Language

	Guest Guest // for an invitation; zero for staff
}

// Guest is what an invitation tells a guest.
type Guest struct {
	Until       event.Time // the end of the access
	Rooms       []string   // their names; may be empty
	Inviter     string     // a display name; may be empty
	HasPassword bool       // so the link is only for a guest who has forgotten it
}

// To returns a recipient with some preferences. fallback is for somebody who has never used the web client.
func To(address string, preferences event.Preferences, fallback Language) Recipient {
	language := cmp.Or(known(preferences.Language), known(preferences.ClientLanguage), fallback)
	return Recipient{Address: address, Language: language}
}

// RequesterLanguage returns the language of somebody who asks for a mail, from the header Accept-Language of the
// request and from their preferences, which may be empty.
func RequesterLanguage(acceptLanguage string, preferences event.Preferences) Language {
	accepted, best := Language(""), 0.0
	for entry := range strings.SplitSeq(strings.ReplaceAll(acceptLanguage, " ", ""), ",") {
		tag, quality, _ := strings.Cut(entry, ";q=")
		weight, err := strconv.ParseFloat(cmp.Or(quality, "1"), 64)
		if err == nil && weight > best && known(tag) != "" {
			accepted, best = known(tag), weight
		}
	}
	return cmp.Or(known(preferences.Language), accepted, known(preferences.ClientLanguage))
}

// known returns the language of a tag such as de-CH, or "" if mails are not written in it.
func known(tag string) Language {
	primary, _, _ := strings.Cut(strings.ToLower(tag), "-")
	if l := Language(primary); l == english || l == german || l == arabic {
		return l
	}
	return ""
}

// say translates an English text, and puts values in the places of its %s.
func (r Recipient) say(text string, values ...any) string {
	translated := translations[text][r.Language]
	if translated == "" {
		return fmt.Sprintf(text, values...)
	}
	if r.Language == arabic { // isolates keep the parts of an address in their order
		translated = strings.ReplaceAll(translated, "%s", "\u2068%s\u2069")
	}
	return fmt.Sprintf(translated, values...)
}

// count is say for a number of things.
func (r Recipient) count(n int, one, several string) string {
	if n == 1 {
		return cmp.Or(translations[one][r.Language], one)
	}
	return r.say(several, strconv.Itoa(n))
}
