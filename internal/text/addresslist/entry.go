package addresslist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/mailaddr"
	"parley/internal/text/personname"
	"parley/internal/text/plain"
	"parley/internal/text/userinput"
	"parley/log/event"
)

const (
	maxAddressBytes = 254 // RFC 5321, section 4.5.3.1.3

	addressWord = `[^ <>()\[\]]*@[^ <>()\[\]]*`
)

var (
	addressInText = regexp.MustCompile(strings.ReplaceAll(`< ?A ?>|\(A\)|\[A\]|A`, "A", addressWord))
	nestedLink    = regexp.MustCompile(strings.ReplaceAll(`< ?(A) ?<((?i:mailto):A)> ?>`, "A", addressWord))
	// usualAddress is narrower than the RFC, which also allows what is nearly always a slip, such as a leading quote.
	usualAddress = regexp.MustCompile(
		`^\w([\w.+'&=-]{0,62}[\w-])?@([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+([a-z]{2,63}|xn--[a-z0-9-]+)$`)

	quotes        = [][2]string{{`"`, `"`}, {"'", "'"}, {"“", "”"}, {"‘", "’"}, {"„", "“"}}
	escapedQuotes = strings.NewReplacer(`""`, `"`, `\"`, `"`)
)

// parseEntry reads an address with its name, or addresses with only spaces between them.
func parseEntry(text string, readAddress func(string) (string, error)) (people []Person, err error) {
	text = strings.Join(strings.Fields(unquote(text)), " ")
	text = nestedLink.ReplaceAllString(text, "<$1> <$2>")
	bracketed := false
	for _, found := range addressInText.FindAllString(text, -1) {
		bare := strings.Trim(found, "<>()[] ")
		bracketed = bracketed || bare != found
		address, err := readAddress(bare)
		if err != nil {
			return nil, err
		}
		people = append(people, Person{Address: address})
	}
	people = slices.Compact(people) // Outlook repeats the address as a name or a link
	name := unquote(addressInText.ReplaceAllString(text, ""))
	switch {
	case len(people) == 0:
		return nil, noAddress(text)
	case len(people) > 1 && (name != "" || bracketed):
		return nil, fmt.Errorf("%.80q has several addresses; put a semicolon between people", text)
	case strings.HasPrefix(name, "(") && strings.Index(name, ")") == len(name)-1:
		name = name[1 : len(name)-1]
	case name != "" && !bracketed && !isFullName(name): // probably an address with a space in it
		return nil, noAddress(text)
	}
	if people[0].Name, err = parseName(name); err != nil {
		return nil, err
	}
	return people, nil
}

// isFullName reports whether a text has several words, of which the first and the last can begin a name.
func isFullName(text string) bool {
	beginsName := func(word string) bool {
		r, _ := utf8.DecodeRuneInString(word)
		return unicode.IsLetter(r) && !unicode.IsLower(r)
	}
	words := strings.Fields(text)
	return len(words) > 1 && beginsName(words[0]) && beginsName(words[len(words)-1])
}

func withoutScheme(text string) string {
	address := event.FoldName(unquote(userinput.Bare(text)))
	if link, isLink := strings.CutPrefix(address, "mailto:"); isLink {
		address, _, _ = strings.Cut(link, "?")
	}
	return strings.TrimPrefix(strings.TrimPrefix(address, "smtp:"), "sip:")
}

func parseAddress(text string) (string, error) {
	address := withoutScheme(text)
	isSymbol := func(r rune) bool { return r > unicode.MaxASCII && !unicode.In(r, unicode.L, unicode.M, unicode.Nd) }
	if len(address) > maxAddressBytes || strings.ContainsFunc(address, isSymbol) {
		return "", noAddress(text)
	}
	if ascii, _ := mailaddr.ASCII(address); !usualAddress.MatchString(ascii) {
		return "", noAddress(text)
	}
	return address, nil
}

func parseName(text string) (string, error) {
	name := personname.Tidy(text)
	paired := strings.Count(name, "(") == strings.Count(name, ")") && strings.Count(name, `"`)%2 == 0
	if !paired || strings.ContainsAny(name, "@<>\ufffd") || strings.ContainsFunc(name, plain.Steers) {
		return "", fmt.Errorf("%.80q is no name; write Ann Lee <ann@example.com>", name)
	}
	return name, nil
}

// unquote removes the quotes around a text. Outlook puts single quotes inside double ones.
func unquote(text string) string {
	text = userinput.Trim(text)
	for _, pair := range quotes {
		inner, opens := strings.CutPrefix(text, pair[0])
		inner, closes := strings.CutSuffix(inner, pair[1])
		if opens && closes {
			text = userinput.Trim(escapedQuotes.Replace(inner))
		}
	}
	return text
}
