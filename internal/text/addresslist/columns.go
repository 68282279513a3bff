package addresslist

import (
	"errors"
	"slices"
	"strings"
	"unicode"
)

// The headings of columns, without spaces and punctuation. Of several in one row, the earliest here counts.
const (
	mailHeadings = "email emailaddress mail mailaddress emailadresse mailadresse primarysmtpaddress primaryemail " +
		"workemail emails emailaddresses mailaddresses address adresse"
	nameHeadings    = "displayname fullname anzeigename name"
	givenHeadings   = "firstname givenname vorname first"
	surnameHeadings = "lastname surname familyname nachname last"
)

// columns is what a header row says.
type columns struct {
	text                       string
	separator                  rune
	count                      int
	mail, name, given, surname int // -1: there is no such column
}

// parseHeader returns nil if a line is no header row.
func parseHeader(line string) *columns {
	if hasAddress(line) {
		return nil
	}
	for _, separator := range separators + "|" {
		headings := split(line, separator)
		if len(headings) == 1 && strings.ContainsAny(line, separators) {
			continue
		}
		for i, heading := range headings {
			words := strings.FieldsFunc(heading, func(r rune) bool { return !unicode.In(r, unicode.L, unicode.N) })
			headings[i] = strings.ToLower(strings.Join(words, ""))
		}
		if mail := findColumn(headings, mailHeadings); mail >= 0 {
			return &columns{
				separator: separator, count: len(headings), mail: mail, name: findColumn(headings, nameHeadings),
				given: findColumn(headings, givenHeadings), surname: findColumn(headings, surnameHeadings), text: line,
			}
		}
	}
	return nil
}

func findColumn(headings []string, known string) int {
	for heading := range strings.FieldsSeq(known) {
		if i := slices.Index(headings, heading); i >= 0 {
			return i
		}
	}
	return -1
}

func (c *columns) parseRow(line string) ([]Person, error) {
	cells := split(line, c.separator)
	cell := func(i int) string {
		if i < 0 || i >= len(cells) {
			return ""
		}
		return unquote(cells[i])
	}
	if len(cells) > c.count && strings.Join(cells[c.count:], "") != "" {
		return nil, errors.New("the row has more cells than the header; put a name with a comma in double quotes")
	}
	if cell(c.mail) == "" {
		return nil, errors.New("the row has no mail address")
	}
	people, err := parseEntry(cell(c.mail))
	if err != nil {
		return nil, err
	}
	if len(people) > 1 {
		return nil, errors.New("the row has several mail addresses in one cell")
	}
	name := cell(c.name)
	switch {
	case name == "":
		name = cell(c.given) + " " + cell(c.surname)
	case c.surname < 0 && !strings.Contains(name+" ", cell(c.given)+" "): // "Name" heads the surnames
		name = cell(c.given) + " " + name
	case c.given < 0 && !strings.Contains(name, cell(c.surname)): // "Name" heads the given names
		name += " " + cell(c.surname)
	}
	if name = strings.TrimSpace(name); name == "" || strings.EqualFold(name, people[0].Address) {
		return people, nil
	}
	if people[0].Name, err = parseName(name); err != nil {
		return nil, err
	}
	return people, nil
}
