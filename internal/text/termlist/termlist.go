// Package termlist reads the terms of a content policy from a file, as a text editor or a spreadsheet saves it.
package termlist

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/userinput"
)

// List is the content of a file.
type List struct {
	Lines  []string // the term in each line of the file, or ""
	Header int      // the line, from 1, that names the column; no line up to it is a term. 0: there is none
	// Quoted has the indexes of the Lines that were in quotes which a person may have typed, rather than a spreadsheet.
	Quoted []int
}

// maxHeaderLine is the last line in which a table can have its header.
const maxHeaderLine = 20

var (
	columnName = regexp.MustCompile(`(?i)^(term|keyword)s?$`)
	// Usual names of other columns. Such a first line is hardly ever a term.
	otherColumn = regexp.MustCompile(`(?i)^(id|name|reason|why|category|categories|type|group|policy|action|severity|` +
		`priority|comment|note|remark|notice|description|owner|source|status|date|added|word|phrase|pattern)s?$`)
	preamble = regexp.MustCompile(`(?i)^("?sep=.?"?[,;\t]*|#type .*|` + "```\\w*)$")
	pattern  = regexp.MustCompile(`^!?/.*/i?$`)
	// What a spreadsheet makes of a long number, and of a text that it takes for a formula.
	mangled = regexp.MustCompile(`^(\d[.,]\d+E\+\d\d|#NAME\?|#VALUE!|#REF!)$`)
)

// Read returns the terms of a file. That has one term a line, or is a table with a column "term" or "keyword".
// codePage is for a file that is neither UTF-8 nor UTF-16, and may be empty.
func Read(file []byte, codePage string) (List, error) {
	decoded, err := userinput.NewReader(bytes.NewReader(file), codePage)
	if err != nil {
		return List{}, err
	}
	text, err := io.ReadAll(decoded)
	if err != nil {
		return List{}, err
	}
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		if bare := userinput.Trim(line); userinput.NamesNothing(bare) || preamble.MatchString(bare) {
			lines[i] = ""
		}
	}
	list, err := readLines(lines)
	if i := slices.IndexFunc(list.Lines, mangled.MatchString); i >= 0 {
		return List{}, fmt.Errorf("line %d: a spreadsheet has changed the term to %s; format the column as text, "+
			"and enter the term again", i+1, list.Lines[i])
	}
	return list, err
}

func readLines(lines []string) (List, error) {
	for _, separator := range "\t;,|" {
		for i, line := range lines[:min(len(lines), maxHeaderLine)] {
			cells := cellsOf(line, separator)
			column := slices.IndexFunc(cells, columnName.MatchString)
			if column >= 0 && len(cells) > 1 && beginsTable(lines, i, separator) {
				return readTable(lines, i+1, separator, column)
			}
		}
	}
	separator := commonSeparator(lines)
	list := List{Lines: make([]string, len(lines))}
	for i, line := range lines {
		cells := slices.DeleteFunc(cellsOf(line, separator), isEmpty)
		if len(cells) > 1 {
			return List{}, fmt.Errorf(`line %d has %d cells, separated by %q, and no column is named "term"; add `+
				`a header with that name, write one term a line, or put a phrase in double quotes`,
				i+1, len(cells), separator)
		}
		if strings.HasPrefix(userinput.Trim(line), `"`) && strings.Count(line, `"`) == 1 {
			return List{}, fmt.Errorf("line %d does not close its double quote; a term cannot have a line break", i+1)
		}
		list.Lines[i] = strings.Join(cells, "")
		if userinput.Trim(line) == `"`+list.Lines[i]+`"` {
			list.Quoted = append(list.Quoted, i)
		}
	}
	return withoutHeader(list)
}

// withoutHeader takes the header out of a list with one column. It refuses a line that can be a header or a term.
func withoutHeader(list List) (List, error) {
	const ifAllAreTerms = `If all lines are terms, add a first line "term"`
	first := slices.IndexFunc(list.Lines, isFilled)
	header := slices.IndexFunc(list.Lines[:min(len(list.Lines), maxHeaderLine)], columnName.MatchString)
	switch {
	case first < 0:
	case columnName.MatchString(list.Lines[first]):
		list.Lines[first], list.Header = "", first+1
		if slices.Contains(list.Quoted, first) { // a program has quoted every cell
			list.Quoted = nil
		}
	case header >= 0:
		return List{}, fmt.Errorf("line %d, %q, looks like the header; delete the lines above it. %s",
			header+1, list.Lines[header], ifAllAreTerms)
	case otherColumn.MatchString(list.Lines[first]):
		return List{}, fmt.Errorf(`line %d, %q, looks like a header, but the terms need a column named "term". %s`,
			first+1, list.Lines[first], ifAllAreTerms)
	}
	return list, nil
}

// beginsTable tells a header from a phrase such as "price, terms": it is the first line, or the next one has cells too.
func beginsTable(lines []string, index int, separator rune) bool {
	if !slices.ContainsFunc(lines[:index], isFilled) {
		return true
	}
	below := lines[index+1:]
	next := slices.IndexFunc(below, isFilled)
	return next >= 0 && strings.ContainsAny(below[next], `"`+string(separator))
}

func isFilled(text string) bool { return text != "" }

func isEmpty(text string) bool { return text == "" }

// commonSeparator returns the comma or semicolon that divides every line. Otherwise they are parts of phrases, and only
// a tab separates.
func commonSeparator(lines []string) rune {
	for _, separator := range ";," {
		undivided := func(line string) bool { return len(cellsOf(line, separator)) == 1 }
		if !slices.ContainsFunc(lines, undivided) {
			return separator
		}
	}
	return '\t'
}

func newReader(text string, separator rune) *csv.Reader {
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma, reader.FieldsPerRecord, reader.TrimLeadingSpace = separator, -1, separator != '\t'
	return reader
}

// cellsOf returns the trimmed cells of a line. A pattern, and a line that no spreadsheet can have written, is one cell.
func cellsOf(line string, separator rune) []string {
	if line == "" {
		return nil
	}
	whole := userinput.Trim(line)
	if pattern.MatchString(whole) || !strings.ContainsAny(line, `"`+string(separator)) {
		return []string{whole}
	}
	cells, err := newReader(strings.Trim(line, " "), separator).Read()
	if err != nil {
		return []string{whole}
	}
	for i := range cells {
		cells[i] = userinput.Trim(cells[i])
	}
	return cells
}

// readTable returns one column of the rows after a header.
func readTable(lines []string, header int, separator rune, column int) (List, error) {
	list := List{Lines: make([]string, len(lines)), Header: header}
	names := cellsOf(lines[header-1], separator)
	reader := newReader(strings.Join(lines[header:], "\n"), separator)
	for {
		cells, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return list, nil
		}
		if fault, ok := errors.AsType[*csv.ParseError](err); ok {
			err = fmt.Errorf("line %d: %w", header+fault.StartLine, fault.Err)
		}
		if err != nil {
			return List{}, err
		}
		row, _ := reader.FieldPos(0)
		if len(cells) > len(names) && userinput.Trim(strings.Join(cells[len(names):], "")) != "" {
			return List{}, fmt.Errorf("line %d has more cells than the header; put a term with %q in double quotes",
				header+row, separator)
		}
		if column < len(cells) && !slices.Equal(cells, names) {
			list.Lines[header+row-1] = userinput.Trim(cells[column])
		}
	}
}
