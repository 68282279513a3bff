package exportformat

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash"
	"io"
	"reflect"
)

// Writer writes an export file.
type Writer struct {
	emit   func(line []byte) error
	sum    hash.Hash
	counts map[string]int
	last   string // kind of the last row of Put
}

// NewWriter returns a writer that passes each line, without its end, to emit.
func NewWriter(emit func(line []byte) error) *Writer {
	return &Writer{emit: emit, sum: sha256.New(), counts: map[string]int{}}
}

// Put writes a row, which is a *Header, *Unit, *User and so on. It sets the field Row, and a header's format and version.
func (w *Writer) Put(row any) error {
	kind, ok := kindOf[reflect.TypeOf(row)]
	if !ok {
		return fmt.Errorf("write a row: %T is no kind of rows", row)
	}
	if Stage(kind) < Stage(w.last) || (kind == RowHeader) != (w.last == "") {
		return fmt.Errorf("write a row: one of kind %q cannot follow %q", kind, w.last)
	}
	w.last = kind
	if h, ok := row.(*Header); ok {
		h.Format, h.Version = Format, Version
	}
	reflect.ValueOf(row).Elem().Field(0).SetString(kind)
	return PutKind(w, kind, row)
}

var kindOf = func() map[reflect.Type]string {
	kinds := map[reflect.Type]string{reflect.TypeFor[*Header](): RowHeader}
	for kind, value := range values {
		kinds[reflect.TypeOf(value())] = kind
	}
	return kinds
}()

// PutFile writes the pieces of a shared file. f has its id, room, extension, size and hash.
func (w *Writer) PutFile(f File, content io.Reader) error {
	buf := make([]byte, min(f.Size, pieceBytes))
	for f.Offset = 0; ; {
		f.Content = buf[:min(f.Size-f.Offset, pieceBytes)]
		if _, err := io.ReadFull(content, f.Content); err != nil {
			return err
		}
		if err := w.Put(&f); err != nil {
			return err
		}
		if f.Offset += uint64(len(f.Content)); f.Offset == f.Size {
			return nil
		}
	}
}

// PutKind writes a row as it is: it neither sets the field Row nor checks the order.
func PutKind(w *Writer, kind string, row any) error {
	b, err := encode(row)
	if err != nil {
		return err
	}
	w.sum.Write(b)
	w.sum.Write([]byte{'\n'})
	if kind != RowHeader {
		w.counts[kind]++
	}
	return w.emit(b)
}

// End writes the last row.
func (w *Writer) End() error { return w.EndWithTotals(nil) }

// EndWithTotals writes the last row of a converted file.
func (w *Writer) EndWithTotals(totals []Total) error {
	b, err := encode(End{Row: RowEnd, Counts: w.counts, SHA256: hex.EncodeToString(w.sum.Sum(nil)), Totals: totals})
	if err != nil {
		return err
	}
	return w.emit(b)
}

func encode(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, fmt.Errorf("write a row: %w", err)
	}
	return bytes.TrimSuffix(b.Bytes(), []byte{'\n'}), nil
}

// pieceBytes is the size of a piece of a file. Its row must fit into a line.
const pieceBytes = 4 << 20
