// Package sheet reads tables (RFC 4180) in the forms that spreadsheets, PowerShell and the consoles of directories and databases
// write: with one of several separators, and with titles before the header.
package sheet

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"parley/internal/text/userinput"
)

const (
	headRows    = 20       // before the header, at most
	maxRowBytes = 32 << 20 // 100,000 distinguished names fit
)

var separators = []rune{',', ';', '\t', '|'}

// RowError is about a row that cannot be divided into cells. The rows after it can be read.
type RowError struct {
	Line int
	Err  error
}

// Error returns the line and the cause.
func (e *RowError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

// Reader returns the header of a table, and then its rows.
type Reader struct {
	csv    *csv.Reader
	in     *source
	header int      // its line
	names  []string // nil before the header
	line   int      // of the last row
}

// NewReader finds the form of a text that written.NewReader has decoded. known tells the names of columns.
func NewReader(text io.Reader, known func(name string) bool) (*Reader, error) {
	buf := bufio.NewReaderSize(text, 64<<10)
	head, err := buf.Peek(32 << 10)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	f, in := formOf(head, known), &source{r: buf}
	r := &Reader{csv: f.reader(in), in: in, header: f.header}
	r.csv.ReuseRecord = true
	return r, nil
}

// HasHeader reports whether the start of a text names a known column.
func HasHeader(head []byte, known func(name string) bool) bool {
	n, _ := formOf(head, known).headerIn(head, known)
	return n > 0
}

// SeparatorOf returns the separator with which one line has the most known names of columns, and their number.
func SeparatorOf(header string, known func(name string) bool) (separator rune, most int) {
	separator = separators[0]
	for _, comma := range separators {
		names, _ := Cells(header, comma) // none, if the line has another separator between its quoted cells
		if len(names) == 1 && strings.ContainsAny(header, string(separators)) {
			continue
		}
		if n := len(slices.DeleteFunc(names, func(name string) bool { return !known(name) })); n > most {
			separator, most = comma, n
		}
	}
	return separator, most
}

// Cells divides one row.
func Cells(row string, separator rune) ([]string, error) {
	row = strings.TrimPrefix(row, "\ufeff")
	return form{comma: separator, spaced: separator != '\t'}.reader(strings.NewReader(row)).Read()
}

// IsBlank reports whether a line has no data, whatever its separator is.
func IsBlank(line string) bool {
	return blank([]string{strings.Trim(userinput.Trim(line), string(separators)+`" `)}, 0)
}

// Read returns the next cells, which are valid until the next call, and their line. At the end the error is io.EOF.
func (r *Reader) Read() (cells []string, line int, err error) {
	for {
		r.in.taken = 0
		cells, err := r.csv.Read()
		var faulty *csv.ParseError
		switch {
		case r.in.taken > maxRowBytes:
			return nil, 0, fmt.Errorf("the row after line %d has more than %d bytes; a quoted cell may not be closed", r.line, maxRowBytes)
		case errors.As(err, &faulty):
			return nil, 0, &RowError{faulty.StartLine, faultyCell(faulty)}
		case err != nil:
			return nil, 0, err
		}
		r.line, _ = r.csv.FieldPos(0)
		switch {
		case blank(cells, len(r.names)), r.line < r.header:
		case r.names == nil:
			for _, c := range cells {
				r.names = append(r.names, userinput.Trim(c))
			}
			return cells, r.line, nil
		case slices.EqualFunc(cells, r.names, func(a, b string) bool { return userinput.Trim(a) == b }): // two tables in one file
		default:
			return cells, r.line, nil
		}
	}
}

// EndsLine reports, after io.EOF, whether the text ends with a line end.
func (r *Reader) EndsLine() bool { return r.in.last == '\n' }

// source ends when a row is too long, and remembers the last byte.
type source struct {
	r     io.Reader
	taken int // for this row
	last  byte
}

// Read implements io.Reader.
func (s *source) Read(p []byte) (int, error) {
	if s.taken > maxRowBytes {
		return 0, io.ErrUnexpectedEOF
	}
	n, err := s.r.Read(p)
	if s.taken += n; n > 0 {
		s.last = p[n-1]
	}
	return n, err
}

// faultyCell explains why a row cannot be divided into cells.
func faultyCell(e *csv.ParseError) error {
	switch {
	case errors.Is(e.Err, csv.ErrQuote):
		return fmt.Errorf("a quoted cell is not closed, or the file is cut off (noticed in line %d, column %d); a quotation mark inside a quoted cell must be doubled", e.Line, e.Column)
	case errors.Is(e.Err, csv.ErrBareQuote):
		return fmt.Errorf("there is a quotation mark inside a cell (line %d, column %d); put the whole cell in quotation marks, and double those inside", e.Line, e.Column)
	}
	return e.Err
}

// form describes how a table is written.
type form struct {
	comma  rune
	spaced bool // there are spaces before quotation marks
	header int  // line of the header
}

func (f form) reader(r io.Reader) *csv.Reader {
	c := csv.NewReader(r)
	c.Comma, c.FieldsPerRecord, c.TrimLeadingSpace = f.comma, -1, f.spaced
	return c
}

// formOf finds the separator and the header at the start of a table: those with the most known columns.
func formOf(head []byte, known func(string) bool) form {
	first, _, _ := bytes.Cut(head, []byte("\n"))
	said := strings.ToLower(strings.Trim(string(first), "\" ,;\t"))
	best, most := form{comma: ',', header: 1}, 0
	for _, comma := range separators {
		if said == "sep=" && strings.Count(string(first), string(comma)) == 0 || strings.HasPrefix(said, "sep=") && len(said) == 5 && rune(said[4]) != comma {
			continue
		}
		for _, spaced := range []bool{false, true} {
			if spaced && comma == '\t' {
				continue // it would treat empty cells as spaces
			}
			f := form{comma: comma, spaced: spaced}
			if n, line := f.headerIn(head, known); n > most {
				best, most = f, n
				best.header = line
			}
		}
	}
	if most == 0 { // the header may have only one known column among others
		best.comma, _ = SeparatorOf(string(first), known)
	}
	if line := bytes.Split(head, []byte("\n"))[best.header-1]; best.comma != '\t' && bytes.ContainsRune(line, best.comma) &&
		bytes.Count(line, []byte{byte(best.comma), ' '}) == bytes.Count(line, []byte{byte(best.comma)}) {
		best.spaced = true
	}
	return best
}

// headerIn returns the largest number of known columns in a possible header of this form, and its line.
func (f form) headerIn(head []byte, isColumn func(string) bool) (most, line int) {
	r := f.reader(bytes.NewReader(head))
	for range headRows {
		record, err := r.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			continue
		}
		known, filled := 0, 0
		for _, c := range record {
			if c = userinput.Trim(c); c != "" {
				filled++
			}
			if isColumn(c) {
				known++
			}
		}
		if known > most && (known > 1 || filled == 1 || known == filled) {
			at, _ := r.FieldPos(0)
			most, line = known, at
		}
		if most > 1 && known < most { // rows after a header have values
			break
		}
	}
	return most, line
}

// blank reports whether a row has no data: it is empty, or a line that PowerShell, a spreadsheet or a copied web page
// has added. A row with all its columns may begin like such a line.
func blank(record []string, columns int) bool {
	first := strings.ToLower(userinput.Trim(record[0]))
	if strings.HasPrefix(first, "#type ") || strings.HasPrefix(first, "sep=") || strings.HasPrefix(first, "```") {
		if len(record) != columns {
			return true
		}
		record = record[1:]
	}
	return !slices.ContainsFunc(record, func(c string) bool { return userinput.Trim(c) != "" })
}
