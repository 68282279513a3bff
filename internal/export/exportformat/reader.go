package exportformat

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
	"reflect"
	"strings"
	"unicode"

	"parley/internal/text/jsonerror"
	"parley/internal/text/plain"
	"parley/internal/text/userinput"
	"parley/projections/chat"
)

// Reader reads an export file and checks the order and number of its rows and the hash. The file may be saved in UTF-16, with a
// byte order mark or with other line ends, before or after it was hashed.
type Reader struct {
	Header Header
	Counts map[string]int // of the rows so far
	Lines  uint32         // so far
	Totals []Total        // of the last row, once it is read

	in    *bufio.Reader
	buf   []byte    // the last line
	sum   hash.Hash // of the text in UTF-8 with line feeds; nil: hashes are not checked
	saved *saved
	last  string // kind of the last row that was in order
	ended bool

	skipFiles bool // pieces of files may come without a Value
}

// SkipFiles lets a reader return the pieces of files without decoding them: such a row may have no Value.
func SkipFiles(a *Reader) { a.skipFiles = true }

// ErrDamaged is the class of errors about files that are incomplete, altered, or no export files.
var ErrDamaged = errors.New("the export file is damaged")

func damaged(line uint32, format string, args ...any) error {
	return fmt.Errorf("line %d: %s: %w", line, fmt.Sprintf(format, args...), ErrDamaged)
}

// unreadable returns the error for a file that cannot be read, or is not text.
func unreadable(err error) error {
	if f, ok := errors.AsType[*userinput.Fault](err); ok {
		return fmt.Errorf("%w: %w", f, ErrDamaged)
	}
	return fmt.Errorf("read the export file: %w", err)
}

// noExport is the error for a file without the header of an export. It is of the class ErrDamaged.
type noExport struct{}

func (noExport) Error() string {
	return "this is not a file that `parley data export` or `parley data convert` has written, or its first line is damaged"
}

func (noExport) Is(class error) bool { return class == ErrDamaged }

// NewReader reads the header.
func NewReader(r io.Reader) (*Reader, error) {
	a := &Reader{sum: sha256.New(), saved: newSaved()}
	return a.begin(a.saved.watch(r))
}

// ReadAgain is NewReader for a file whose hash has been checked.
func ReadAgain(r io.ReadSeeker) (*Reader, error) {
	if _, err := r.Seek(0, io.SeekStart); err != nil {
		return nil, fmt.Errorf("read the export file again: %w", err)
	}
	return new(Reader).begin(r)
}

// CountRows returns the number of rows between the header and the last row. It checks only these two.
func CountRows(r io.Reader) (rows int64, err error) {
	a, err := new(Reader).begin(r)
	for ; err == nil; rows++ {
		var b []byte
		if b, err = a.line(); bytes.Contains(b, []byte(`"end"`)) && a.other(b).Kind == RowEnd {
			return rows, nil
		}
	}
	return 0, err
}

func (a *Reader) begin(r io.Reader) (*Reader, error) {
	text, err := userinput.NewReader(r, "")
	if _, ok := errors.AsType[*userinput.Fault](err); ok { // such as a zip
		return nil, noExport{}
	} else if err != nil {
		return nil, unreadable(err)
	}
	a.in, a.Counts = bufio.NewReaderSize(text, 256<<10), map[string]int{}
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
	a.take(b)
	return a, nil
}

// line reads a line, without its end. The last one may lack it: some programs save text so. The next call overwrites it.
func (a *Reader) line() ([]byte, error) {
	a.buf = a.buf[:0]
	a.Lines++
	for {
		part, err := a.in.ReadSlice('\n')
		a.buf = append(a.buf, part...)
		switch {
		case len(a.buf) > MaxLine:
			return nil, damaged(a.Lines, "it is longer than %d bytes", MaxLine)
		case err == nil:
			return a.buf[:len(a.buf)-1], nil
		case errors.Is(err, bufio.ErrBufferFull):
		case errors.Is(err, io.EOF) && len(a.buf) > 0:
			return a.buf, nil
		case errors.Is(err, io.EOF):
			return nil, damaged(max(a.Lines-1, 1), "the file ends too early, without its last row; it is truncated, so copy or write it again")
		default:
			return nil, unreadable(err)
		}
	}
}

// Row is a row of the file.
type Row struct {
	Line  uint32
	Kind  string
	Value any // *Unit, *User, ...; nil if Bad has an error
	Bad   string
	Key   string // of a row that cannot be decoded: its user, scope or id, if that can be read
}

// values makes a value for each kind of row.
var values = map[string]func() any{
	RowUnit: func() any { return new(Unit) }, RowUser: func() any { return new(User) }, RowGroup: func() any { return new(Group) },
	RowFormerAddress: func() any { return new(FormerAddress) },
	RowPolicy:        func() any { return new(Policy) }, RowGrant: func() any { return new(Grant) }, RowConfiguration: func() any { return new(Configuration) },
	RowCompliance: func() any { return new(Compliance) }, RowEndpoint: func() any { return new(Endpoint) }, RowAddIn: func() any { return new(AddIn) },
	RowCategory: func() any { return new(Category) }, RowRoom: func() any { return new(Room) }, RowFile: func() any { return new(File) },
	RowMessage: func() any { return new(Message) }, RowSource: func() any { return new(Source) }, RowNote: func() any { return new(Note) },
	RowNotice:   func() any { return new(Notice) },
	RowExpected: func() any { return new(Expected) },
	RowStatus:   func() any { return new(Status) },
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
	row := Row{Line: a.Lines, Kind: a.last}
	if a.skipFiles && bytes.HasPrefix(b, []byte(`{"row":"file",`)) {
		row.Kind = RowFile
	} else if m := plainMessage(b); m != nil && a.last == RowMessage {
		row.Value = m
	} else if o := a.expected(b); o != nil {
		row.Kind, row.Value = RowExpected, o
	} else if row.Value, err = decode(b, a.last); err != nil { // most rows are like the one before, and are parsed once
		if row = a.other(b); row.Kind == RowEnd {
			return a.finish(b)
		}
	}
	if Stage(row.Kind) >= 0 {
		a.Counts[row.Kind]++
	}
	a.take(b)
	return row, nil
}

// expected reads a row of this kind between messages with one parse. It returns nil for any other line.
func (a *Reader) expected(b []byte) any {
	if a.last != RowMessage || !bytes.HasPrefix(b, []byte(`{"row":"expected",`)) {
		return nil
	}
	v, _ := decode(b, RowExpected) // other reports the error
	return v
}

// other reads a row of any kind.
func (a *Reader) other(b []byte) Row {
	var head struct {
		Row string `json:"row"`
	}
	err := json.Unmarshal(b, &head)
	row := Row{Line: a.Lines, Kind: head.Row}
	switch {
	case err != nil:
		row.Bad = "it is not a JSON object: " + jsonerror.Reword(err).Error()
	case head.Row == RowEnd:
	case Stage(head.Row) <= 0:
		row.Bad = fmt.Sprintf("%.40q is not a kind of rows", head.Row)
	case Stage(head.Row) < Stage(a.last):
		row.Bad = fmt.Sprintf("a row of kind %q comes after one of kind %q; keep the rows in the order of the export", head.Row, a.last)
	default:
		a.last = head.Row
		if row.Value, err = decode(b, head.Row); err != nil {
			row.Bad = plain.Truncate(strings.TrimPrefix(err.Error(), "json: "), MaxNoteBytes)
			row.Key = keyOf(b, head.Row)
		}
	}
	return row
}

// keyOf returns what other rows call the object of a malformed row, or "".
func keyOf(b []byte, kind string) string {
	var keys struct {
		ID    string `json:"id"`
		User  string `json:"user"`
		Scope string `json:"scope"`
	}
	_ = json.Unmarshal(b, &keys) // a field of the wrong type stays empty, and the others are read
	switch kind {
	case RowUser:
		return keys.User
	case RowPolicy:
		return keys.Scope
	}
	return keys.ID
}

var errOtherKind = errors.New("it is not one row of this kind")

// decode reads a line that must be a row of a kind.
func decode(b []byte, kind string) (any, error) {
	if values[kind] == nil {
		return nil, errOtherKind
	}
	v, d := values[kind](), json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return nil, jsonerror.Reword(err)
	}
	if reflect.ValueOf(v).Elem().Field(0).String() != kind || len(bytes.Trim(b[d.InputOffset():], " \t")) > 0 {
		return nil, errOtherKind
	}
	return v, nil
}

func (a *Reader) take(b []byte) {
	if a.sum != nil {
		a.sum.Write(append(b, '\n'))
	}
}

// finish compares the last row with what was read.
func (a *Reader) finish(b []byte) (Row, error) {
	var end End
	if err := json.Unmarshal(b, &end); err != nil {
		return Row{}, damaged(a.Lines, "the last row: %v", jsonerror.Reword(err))
	}
	for _, kind := range Order {
		if end.Counts[kind] != a.Counts[kind] {
			return Row{}, damaged(a.Lines, "the last row says that the file has %d rows of kind %q, but it has %d", end.Counts[kind], kind, a.Counts[kind])
		}
	}
	for { // editors may add empty lines at the end
		c, err := a.in.ReadByte()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return Row{}, unreadable(err)
		} else if !unicode.IsSpace(rune(c)) {
			return Row{}, damaged(a.Lines+1, "there is data after the last row")
		}
	}
	if err := a.checkSum(end.SHA256); err != nil {
		return Row{}, err
	}
	a.ended, a.Totals = true, end.Totals
	return Row{}, io.EOF
}

// checkSum compares the hash in the last row with that of the text, or else with that of the file as it is saved.
func (a *Reader) checkSum(want string) error {
	if a.sum == nil {
		return nil
	}
	sum := hex.EncodeToString(a.sum.Sum(nil))
	if strings.EqualFold(sum, want) {
		return nil
	}
	if err := a.saved.complete(); err != nil {
		return unreadable(err)
	}
	if a.saved.has(want) {
		return nil
	}
	return damaged(a.Lines, "wrong checksum: the rows have the SHA-256 %s, but the last row says %.80s", sum, want)
}
