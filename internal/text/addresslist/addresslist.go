// Package addresslist reads addresses with their names, as mail programs write them and people paste them. It does not
// guess: a line with a part that it cannot place yields nobody. Package dirimport reads tables with a header.
package addresslist

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/sipaddr"
	"parley/internal/text/userinput"
	"parley/log/event"
)

// Person is one entry of a list.
type Person struct {
	Address string // in lower case
	Name    string // may be empty
}

// separators divide a line, the strongest first.
const separators = "\t;,"

var (
	fieldName        = regexp.MustCompile(`(?i)^(to|cc|bcc|from|an|von):\s`)
	bracketedAddress = regexp.MustCompile(`<` + addressWord + `>`)
	brokenAddress    = regexp.MustCompile(`\.[a-z]{2,}$`)
	// separatorAfterAddress matches up to a separator that follows an address, and is no part of it.
	separatorAfterAddress = regexp.MustCompile(`@\S*?(?:[>)\]]\s*[,;]|\s+[,;]|[,;]\s)`)

	errLineBreak = errors.New("a cell has several lines; add a header row with Name and Email")
	errColumns   = errors.New("it is unclear which column has the name; add a header row with Name and Email")
)

// ParseLine reads the people in one of the Rows of a list. It returns at least one, or an error.
func ParseLine(line string) ([]Person, error) {
	if strings.Contains(line, "\n") {
		return nil, errLineBreak
	}
	return parseList(fieldName.ReplaceAllString(userinput.Trim(line), ""), separators)
}

// Recipients divides a line into entries that ParseLine can read one by one. It returns nil for a single entry, and
// for what may be a row of a table, where an address could be that of somebody's manager.
func Recipients(line string) []string {
	text := fieldName.ReplaceAllString(userinput.Trim(line), "")
	if strings.ContainsAny(text, "\t\n") {
		return nil
	}
	entries := filledParts(text, ';')
	if len(entries) == 1 {
		entries = joinSurnames(filledParts(entries[0], ','))
	}
	hasName := slices.ContainsFunc(entries, func(entry string) bool { return !hasAddress(entry) })
	if len(entries) < 2 || hasName && !slices.ContainsFunc(entries, bracketedAddress.MatchString) {
		return nil
	}
	return entries
}

// ParseOne reads one mail address, which may have a name.
func ParseOne(text string) (Person, error) {
	people, err := parseEntry(text, parseAddress)
	if err != nil {
		return Person{}, err
	}
	if len(people) > 1 {
		return Person{}, fmt.Errorf("%.80q has several mail addresses", text)
	}
	return people[0], nil
}

// Unwrap reads one address with something around it, as in "Ann Lee <ann@example.com>" or "mailto:ann@example.com".
// It reports false for an address by itself, and for a text that it does not understand. Unlike ParseOne, it leaves
// it to the caller which addresses are valid.
func Unwrap(text string) (Person, bool) {
	if !hasAddress(text) {
		return Person{}, false
	}
	trimmed := strings.TrimRight(userinput.Trim(text), separators)
	if parts := split(trimmed, ';'); len(parts) > 1 && slices.ContainsFunc(parts[1:], hasAddress) {
		return Person{}, false
	}
	if hasEntryAfterAddress(trimmed) {
		return Person{}, false
	}
	people, err := parseEntry(trimmed, func(address string) (string, error) { return withoutScheme(address), nil })
	if err != nil || len(people) > 1 || strings.Count(people[0].Address, "@") != 1 {
		return Person{}, false
	}
	return people[0], people[0].Address != strings.TrimPrefix(event.FoldName(strings.TrimSpace(text)), "sip:")
}

// hasEntryAfterAddress reports whether a list goes on after an address. The rest must not pass for a person's name.
func hasEntryAfterAddress(text string) bool {
	found := separatorAfterAddress.FindStringIndex(text)
	if found == nil {
		return false
	}
	separator := strings.LastIndexAny(text[:found[1]], ",;")
	return !sipaddr.OnlyParameters(text[separator:])
}

// Bare returns the address that Unwrap finds, or else the text.
func Bare(text string) string {
	if person, isWrapped := Unwrap(text); isWrapped {
		return person.Address
	}
	return text
}

// Cells divides a row that is no valid CSV, because somebody has typed it. Quotes and parentheses may be anywhere in a
// cell, and protect the separators in them.
func Cells(row string, separator rune) []string {
	cells := split(row, separator)
	for i, cell := range cells {
		cells[i] = unquote(cell)
	}
	return cells
}

func hasAddress(text string) bool { return strings.Contains(text, "@") }

func noAddress(text string) error { return fmt.Errorf("%.80q is no mail address", text) }

// parseList reads several people, or the cells of one person, between the first of some separators.
func parseList(text, separators string) (people []Person, err error) {
	if !hasAddress(text) {
		return nil, noAddress(text)
	}
	if separators == "" {
		return parseEntry(text, parseAddress)
	}
	parts := filledParts(text, rune(separators[0]))
	if separators[0] == ',' {
		parts = joinSurnames(parts)
	}
	var names []string
	for _, part := range parts {
		if !hasAddress(part) {
			names = append(names, part)
			continue
		}
		more, err := parseList(part, separators[1:])
		if err != nil {
			return nil, err
		}
		people = append(people, more...)
	}
	if len(names) == 0 {
		return people, nil
	}
	// In a list of Outlook, a name alone is another recipient.
	fromOutlook := separators[0] == ';' && strings.Contains(text, "; ")
	if len(people) > 1 || people[0].Name != "" || fromOutlook {
		return nil, noAddress(names[0])
	}
	if people[0].Name, err = nameInCells(names); err != nil {
		return nil, err
	}
	return people, nil
}

// nameInCells reads the name in a row without a header: one cell, or two cells of one word each.
func nameInCells(cells []string) (string, error) {
	var words []string
	for _, cell := range cells {
		if brokenAddress.MatchString(cell) {
			return "", noAddress(cell)
		}
		words = append(words, strings.Fields(unquote(cell))...)
	}
	if len(cells) > 1 && len(words) > 2 {
		return "", errColumns
	}
	return parseName(strings.Join(words, " "))
}

// joinSurnames undoes the split of "Lee, Ann <ann@example.com>", which Outlook writes without quotes.
func joinSurnames(parts []string) (joined []string) {
	first := 0
	for i, part := range parts {
		if !hasAddress(part) {
			continue
		}
		if strings.IndexAny(part, "<[(") > 0 && !slices.ContainsFunc(parts[first:i], brokenAddress.MatchString) {
			joined = append(joined, strings.Join(parts[first:i+1], ", "))
		} else {
			joined = append(joined, parts[first:i+1]...)
		}
		first = i + 1
	}
	return append(joined, parts[first:]...)
}

// filledParts is split without the empty parts.
func filledParts(text string, separator rune) []string {
	return slices.DeleteFunc(split(text, separator), func(part string) bool { return unquote(part) == "" })
}

// split divides a text at a separator outside double quotes and parentheses, and trims the parts.
func split(text string, separator rune) (parts []string) {
	start, depth, quoted := 0, 0, false
	for i, r := range text {
		switch {
		case r == '"':
			quoted = !quoted
		case quoted:
		case r == '(':
			depth++
		case r == ')' && depth > 0:
			depth--
		case r == separator && depth == 0:
			parts = append(parts, userinput.Trim(text[start:i]))
			start = i + 1
		}
	}
	return append(parts, userinput.Trim(text[start:]))
}
