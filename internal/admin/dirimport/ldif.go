package dirimport

import (
	"bufio"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strings"

	"parley/projections/chat"
)

// The parser reads these parts of LDIF (RFC 2849): content records, and change records that add or delete an entry.
// Values may be folded and in base64. It refuses values at a URL, other changes and controls, because their meaning
// depends on more than the file. Records may follow each other without an empty line, and the additional lines of
// ldapsearch are understood. The maintained libraries for LDIF read the whole file into memory.

// scanner reads entries.
type scanner struct {
	r      *bufio.Reader
	in     *bounded
	wanted map[string]bool      // the attributes that are used here, in lower case
	names  map[string]attribute // cache: names in the file with their attributes, without values
	spare  []attribute          // reused memory of the last entry

	line  uint32 // number of the last line that was read
	next  string // the next line, read ahead to check whether it is a continuation
	have  bool
	last  bool       // next is the last line
	first *attribute // name of an entry that started directly after another one
	begun uint32     // line of first

	search bool // the file starts like the output of ldapsearch
	ended  bool // the file has the end of the search after the last entry
}

// maxNames limits the names of attributes that a scanner caches: a directory has some hundreds.
const maxNames = 10_000

// physical reads one line of the file. It returns io.EOF after the last one.
func (s *scanner) physical() (string, error) {
	text, err := s.r.ReadString('\n')
	if err != nil && (!errors.Is(err, io.EOF) || text == "") {
		return "", err
	}
	s.line++
	text = strings.TrimSuffix(text, "\n")
	if strings.HasPrefix(text, " ") && strings.Trim(text, " \t") == "" { // treated as an empty line, unless the value continues after it
		if next, err := s.r.Peek(1); err != nil || next[0] != ' ' {
			return "", nil
		}
	}
	return text, nil
}

// logical reads one line with its continuation lines, and returns the number of its first line.
func (s *scanner) logical() (text string, line uint32, err error) {
	if !s.have {
		if s.last {
			return "", 0, io.EOF
		}
		if s.next, err = s.physical(); err != nil {
			return "", 0, err
		}
	}
	first := s.next
	var b strings.Builder
	s.have = false
	line = s.line
	for size := len(first); ; {
		s.next, err = s.physical()
		if errors.Is(err, io.EOF) {
			s.last = true
			break
		}
		if err != nil {
			return "", 0, err
		}
		if first == "" || !strings.HasPrefix(s.next, " ") {
			s.have = true
			break
		}
		if size += len(s.next); size > MaxRowBytes {
			return "", 0, ErrTooLarge
		}
		if b.Len() == 0 {
			b.WriteString(first)
		}
		b.WriteString(s.next[1:])
	}
	if b.Len() > 0 {
		return b.String(), line, nil
	}
	return first, line, nil
}

// entry reads the next record. After a *RowError the next record can be read.
func (s *scanner) entry() (*entry, error) {
	e := entry{attributes: s.spare[:0]}
	defer func() { s.spare = e.attributes }()
	var bad error
	if s.first != nil {
		e.line, e.attributes, s.first = s.begun, append(e.attributes, *s.first), nil
	}
	size := 0
	for {
		text, line, err := s.logical()
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		end := err != nil
		switch {
		case !end && strings.HasPrefix(text, "#"):
			if len(e.attributes) == 0 {
				s.in.since = 0 // the comments at the start may be long
			}
			s.search = s.search || text == "# extended LDIF"
			continue
		case end || text == "":
			if bad != nil {
				return nil, &RowError{e.line, bad}
			}
			if e.line != 0 {
				return &e, nil
			}
			s.in.since = 0
			if end {
				return nil, io.EOF
			}
			continue
		}
		if text == "-" { // ends a step of a modification, which is refused completely
			continue
		}
		if size += len(text); size > MaxRowBytes {
			return nil, ErrTooLarge
		}
		a, err := s.attribute(text)
		if e.line != 0 && a.name == "dn" { // the next entry starts without an empty line before it
			s.first, s.begun = &a, line
			if bad != nil {
				return nil, &RowError{e.line, bad}
			}
			return &e, nil
		}
		if e.line == 0 {
			e.line = line
		}
		if err != nil {
			if bad == nil {
				if bad = err; line != e.line { // the entry is known by its first line
					bad = fmt.Errorf("%w (line %d)", err, line)
				}
			}
			continue
		}
		if a.name == "version" && len(e.attributes) == 0 && line == e.line {
			if a.value != "1" {
				return nil, fmt.Errorf("line %d: LDIF version %q is not supported; only version 1 is", line, a.value)
			}
			e.line = 0
			continue
		}
		if len(e.attributes) == 0 || s.wanted[a.name] {
			e.attributes = append(e.attributes, a)
		}
	}
}

// attribute parses a line. It does not decode the values of attributes that are not used here.
func (s *scanner) attribute(text string) (attribute, error) {
	name, value, ok := strings.Cut(text, ":")
	if !ok || name == "" {
		return attribute{}, errors.New("this is not an attribute in the form NAME: VALUE")
	}
	a, known := s.names[name]
	if !known {
		if strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r >= 0x7f }) {
			return attribute{}, errors.New("this is not an attribute in the form NAME: VALUE")
		}
		a.name, a.option, _ = strings.Cut(strings.ToLower(name), ";")
		if a.option == "binary" { // describes the transfer, not the value
			a.option = ""
		}
		if len(s.names) < maxNames {
			s.names[strings.Clone(name)] = a
		}
	}
	switch {
	case !s.wanted[a.name]:
		a.value = strings.TrimLeft(value, " ")
	case strings.HasPrefix(value, ":"):
		raw, err := base64.StdEncoding.DecodeString(strings.TrimSpace(value[1:]))
		if err != nil {
			return a, fmt.Errorf("%s: %w", a.name, err)
		}
		a.value = string(raw)
	case strings.HasPrefix(value, "<"):
		return a, fmt.Errorf("%s: values at a URL cannot be read; ldapsearch writes them only with -t", a.name)
	default:
		a.value = strings.Trim(value, " ") // a value that ends with a space is in base64
	}
	return a, nil
}

func readLDIF(in *reading) {
	text, err := in.text()
	if err != nil {
		in.yield(chat.ImportRow{}, err)
		return
	}
	s := &scanner{r: bufio.NewReaderSize(text, 64<<10), in: in.r, wanted: in.wanted(), names: map[string]attribute{}}
	for {
		e, err := s.entry()
		var re *RowError
		switch {
		case errors.Is(err, io.EOF):
			if s.line == 0 {
				in.yield(chat.ImportRow{}, errors.New("read LDIF: the file is empty"))
				return
			}
			if s.search && !s.ended {
				in.yield(chat.ImportRow{}, errors.New("the file is incomplete: the ldapsearch output is cut off. Export it again"))
				return
			}
			in.finish()
			return
		case errors.As(err, &re):
			in.entries++
			if !in.give(chat.ImportRow{}, err) {
				return
			}
			continue
		case err != nil:
			in.yield(chat.ImportRow{}, in.failed(fmt.Sprintf("read LDIF after line %d", s.line), err))
			return
		}
		switch first := e.attributes[0]; first.name {
		case "dn":
			s.ended = false
			if !in.take(e, first.value) {
				return
			}
		case "search", "result": // result of the search
			if code := e.first("result"); !strings.HasPrefix(code, "0") {
				in.yield(chat.ImportRow{}, fmt.Errorf("line %d: the search ended with %q, so the file is incomplete; ldapsearch -E pr=1000/noprompt finds all entries", e.line, code))
				return
			}
			s.ended = true
		case "ref":
			in.note(e.line, "a reference to another directory, whose entries are not in the file", first.value)
		default:
			in.entries++
			if !in.give(chat.ImportRow{}, &RowError{e.line, fmt.Errorf("the record begins with %q, not with its distinguished name", first.name)}) {
				return
			}
		}
	}
}
