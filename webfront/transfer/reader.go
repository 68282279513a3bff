package transfer

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"
	"unicode"

	"parley/projections/chat"
)

// Reader reads an export file and checks the order and number of its rows and the hash.
type Reader struct {
	Header Header
	Counts map[string]int // of the rows so far
	Lines  uint32         // so far

	in    *bufio.Reader
	sum   hash.Hash
	last  string // kind of the last row that was in order
	ended bool
}

// ErrDamaged is the class of errors about files that are incomplete, altered, or no export files.
var ErrDamaged = errors.New("the export file is damaged")

func damaged(line uint32, format string, args ...any) error {
	return fmt.Errorf("line %d: %s: %w", line, fmt.Sprintf(format, args...), ErrDamaged)
}

// noExport is the error for a file without the header of an export. It is of the class ErrDamaged.
type noExport struct{}

func (noExport) Error() string {
	return "this is not a file that `parley data export` has written, or its first line is damaged"
}

func (noExport) Is(class error) bool { return class == ErrDamaged }

// NewReader reads the header.
func NewReader(r io.Reader) (*Reader, error) {
	a := &Reader{in: bufio.NewReaderSize(r, 256<<10), sum: sha256.New(), Counts: map[string]int{}}
	b, err := a.line()
	if err != nil {
		return nil, err
	}
	if json.Unmarshal(b, &a.Header) != nil || a.Header.Row != RowHeader || a.Header.Format != Format {
		return nil, noExport{}
	}
	if a.Header.Version != Version {
		return nil, chat.Refuse(chat.CodeInvalid, "the export file has version %d of the format, and this program reads only version %d; use the version of parley that wrote it", a.Header.Version, Version)
	}
	a.sum.Write(b)
	a.sum.Write([]byte{'\n'})
	return a, nil
}

// line reads a line, without its end. The last one may lack it: some programs save text so.
func (a *Reader) line() ([]byte, error) {
	var b []byte
	a.Lines++
	for {
		part, err := a.in.ReadSlice('\n')
		b = append(b, part...)
		switch {
		case len(b) > MaxLine:
			return nil, damaged(a.Lines, "it is longer than %d bytes", MaxLine)
		case err == nil:
			return b[:len(b)-1], nil
		case errors.Is(err, bufio.ErrBufferFull):
		case errors.Is(err, io.EOF) && len(b) > 0:
			return b, nil
		case errors.Is(err, io.EOF):
			return nil, damaged(a.Lines, "the file ends too early")
		default:
			return nil, fmt.Errorf("read the export file: %w", err)
		}
	}
}

// Row is a row of the file.
type Row struct {
	Line  uint32
	Kind  string
	Value any // *Unit, *User, ...; nil if Bad has an error
	Bad   string
}

// values makes a value for each kind of row.
var values = map[string]func() any{
	RowUnit: func() any { return new(Unit) }, RowUser: func() any { return new(User) }, RowGroup: func() any { return new(Group) },
	RowFormerAddress: func() any { return new(FormerAddress) },
	RowPolicy:        func() any { return new(Policy) }, RowGrant: func() any { return new(Grant) }, RowConfiguration: func() any { return new(Configuration) },
	RowCompliance: func() any { return new(Compliance) }, RowEndpoint: func() any { return new(Endpoint) }, RowAddIn: func() any { return new(AddIn) },
	RowCategory: func() any { return new(Category) }, RowRoom: func() any { return new(Room) }, RowFile: func() any { return new(File) },
	RowMessage: func() any { return new(Message) }, RowSource: func() any { return new(Source) }, RowNote: func() any { return new(Note) },
}

// Next returns the next row, or io.EOF after the last one if the file is complete. An invalid row is returned with Bad,
// so that all bad rows can be reported. Damage of the file is an error.
func (a *Reader) Next() (Row, error) {
	if a.ended {
		return Row{}, io.EOF
	}
	b, err := a.line()
	if err != nil {
		return Row{}, err
	}
	row := Row{Line: a.Lines}
	var head struct {
		Row string `json:"row"`
	}
	if err := json.Unmarshal(b, &head); err != nil {
		row.Bad = "it is not a JSON object: " + err.Error()
		return row, a.take(b)
	}
	if head.Row == RowEnd {
		return a.finish(b)
	}
	row.Kind = head.Row
	switch {
	case stage(head.Row) <= 0:
		row.Bad = fmt.Sprintf("%q is not a kind of rows", head.Row)
	case stage(head.Row) < stage(a.last):
		row.Bad = fmt.Sprintf("a row of kind %q comes after one of kind %q; keep the rows in the order of the export", head.Row, a.last)
	default:
		a.last = head.Row
		row.Value = values[head.Row]()
		d := json.NewDecoder(bytes.NewReader(b))
		d.DisallowUnknownFields()
		if err := d.Decode(row.Value); err != nil {
			row.Value, row.Bad = nil, strings.TrimPrefix(err.Error(), "json: ")
		}
	}
	a.Counts[head.Row]++
	return row, a.take(b)
}

func (a *Reader) take(b []byte) error {
	a.sum.Write(b)
	a.sum.Write([]byte{'\n'})
	return nil
}

// finish compares the last row with what was read.
func (a *Reader) finish(b []byte) (Row, error) {
	var end End
	if err := json.Unmarshal(b, &end); err != nil {
		return Row{}, damaged(a.Lines, "the last row: %v", err)
	}
	for _, kind := range order {
		if end.Counts[kind] != a.Counts[kind] {
			return Row{}, damaged(a.Lines, "the last row says that the file has %d rows of kind %q, but it has %d", end.Counts[kind], kind, a.Counts[kind])
		}
	}
	if sum := hex.EncodeToString(a.sum.Sum(nil)); sum != end.SHA256 {
		return Row{}, damaged(a.Lines, "wrong checksum: the rows have the SHA-256 %s, but the last row says %s", sum, end.SHA256)
	}
	for { // editors may add empty lines at the end
		switch c, err := a.in.ReadByte(); {
		case errors.Is(err, io.EOF):
			a.ended = true
			return Row{}, io.EOF
		case err != nil:
			return Row{}, fmt.Errorf("read the export: %w", err)
		case !unicode.IsSpace(rune(c)):
			return Row{}, damaged(a.Lines+1, "there is data after the last row")
		}
	}
}
