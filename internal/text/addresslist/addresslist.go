// Package addresslist reads lists of people with their mail addresses, as mail programs and spreadsheets write them.
// It does not guess: a line with a part that it cannot place yields nobody.
package addresslist

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/userinput"
)

// Person is one entry of a list.
type Person struct {
	Address string // in lower case
	Name    string // may be empty
}

// Line is a line that is neither empty nor a header. It has people or an error.
type Line struct {
	Number int // from 1
	Text   string
	People []Person
	Err    error

	raw    string
	header *columns
}

// separators divide a line, the strongest first.
const separators = "\t;,"

var (
	fieldName     = regexp.MustCompile(`(?i)^(to|cc|bcc|from|an|von):\s`)
	separatorHint = regexp.MustCompile(`^"?sep=.?"?$`) // Excel's first line
	brokenAddress = regexp.MustCompile(`\.[a-z]{2,}$`)

	errLineBreak = errors.New("a cell has several lines; add a header row with Name and Email")
	errColumns   = errors.New("it is unclear which column has the name; add a header row with Name and Email")
)

// Parse reads a list. After a header row, it reads only the columns of the name and the mail address.
func Parse(text string) (lines []Line) {
	var header *columns
	for number, raw := range rows(text) {
		line := Line{Number: number, Text: userinput.Trim(raw), raw: raw, header: header}
		if userinput.NamesNothing(strings.ReplaceAll(raw, `""`, "")) || separatorHint.MatchString(line.Text) {
			continue
		}
		if found := parseHeader(raw); found != nil {
			header = found
			continue
		}
		switch {
		case header != nil && header.count > 1 && strings.ContainsRune(raw, header.separator):
			line.People, line.Err = header.parseRow(raw)
		case strings.Contains(raw, "\n"):
			line.Err = errLineBreak
		default:
			line.People, line.Err = parseList(fieldName.ReplaceAllString(line.Text, ""), separators)
		}
		lines = append(lines, line)
	}
	return lines
}

func hasAddress(text string) bool { return strings.Contains(text, "@") }

func noAddress(text string) error { return fmt.Errorf("%.80q is no mail address", text) }

// parseList reads several people, or the cells of one person, between the first of some separators.
func parseList(text, separators string) (people []Person, err error) {
	if !hasAddress(text) {
		return nil, noAddress(text)
	}
	if separators == "" {
		return parseEntry(text)
	}
	parts := slices.DeleteFunc(split(text, rune(separators[0])), func(part string) bool { return unquote(part) == "" })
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
